// SPDX-License-Identifier: Apache-2.0
// A real server during an incident's freeze: without records, and with a lift that an auditor verifies from an evidence pack.
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { json } from 'node:stream/consumers';
import { afterEach, expect, it, jest } from '@jest/globals';
import { generateKeyPair } from '../../../attest/sign/index.ts';
import { at, textAt } from '../../../base/json/fields.ts';
import { expectObjects } from '../../../engine/delivery/compare/index.ts';
import { findInstallation } from '../../../project/installation.ts';
import { POD, reviewOf } from '../../webhook/harness.ts';
import { countersign } from '../world.ts';
import { type Running, remove, type Shop, serve, shopOf } from './shop.ts';

jest.setTimeout(120_000);

const FREEZE = ', freezes: [{reason: incident, start: "2020-01-01T00:00"}]';
let shop: Shop;
let server: Running | undefined;
afterEach(async () => {
  await server?.stop();
  remove(shop);
});

const read = (name: string): string => readFileSync(shop.path(name), 'utf8');
const run = (...argv: readonly string[]) => countersign(argv, { now: () => new Date() });

/** Resolves with `allowed`, or with the rule about the process in the denial. */
function admit(fields: Record<string, unknown>): Promise<string | undefined> {
  const options = {
    method: 'POST',
    ca: read('state/ca.pem'),
    headers: { 'content-type': 'application/json' },
    agent: false,
  };
  return new Promise((resolve, reject) => {
    request(`${server?.url}/v1/admit`, options, async (reply) => {
      const response = at(await json(reply), 'response');
      const message = textAt(response, 'status', 'message') ?? '';
      resolve(
        at(response, 'allowed') === true ? 'allowed' : (/^- (process\.\w+):/m.exec(message)?.[1] ?? message),
      );
    })
      .on('error', reject)
      .end(JSON.stringify(reviewOf(fields)));
  });
}

it('a freeze without records stops a person, and lets Kubernetes and other environments go on', async () => {
  shop = await shopOf(`, enforce: warn${FREEZE}`);
  server = await serve(shop);
  const elsewhere = { ...POD, metadata: { name: 'web', namespace: 'open' } };
  expect({
    create: await admit({}),
    delete: await admit({ operation: 'DELETE', object: null, oldObject: POD }),
    unchanged: await admit({ operation: 'UPDATE', oldObject: POD }),
    healing: await admit({
      userInfo: { username: 'system:serviceaccount:kube-system:replicaset-controller' },
    }),
    elsewhere: await admit({ namespace: 'open', object: elsewhere }),
  }).toEqual({
    create: 'process.freeze',
    delete: 'process.freeze',
    unchanged: 'allowed',
    healing: 'allowed',
    elsewhere: 'allowed',
  });
});

it('a lift lets its set start, and an evidence pack proves who gave it', async () => {
  shop = await shopOf();
  await (await serve(shop)).stop();
  const own = JSON.parse(read('state/trust.json'));
  const keys = Object.entries({ alice: 'record', maria: 'approval' }).map(([name, use]) => {
    const { privateKeyPem, publicKeyPem: publicKey } = generateKeyPair();
    shop.put(`${name}.pem`, privateKeyPem);
    return { name, uses: [use], environments: ['production'], publicKey };
  });
  const lifting =
    ', require: [record], approvals: [{role: release, count: 1, from: [maria], lifts: [freezes]}]';
  const project = shop.put(
    'server/countersign.yaml',
    `${read('server/countersign.yaml').replace('[shop]', `[shop]${lifting}${FREEZE}`)}
people: [{name: alice, keys: [alice]}, {name: maria, keys: [maria]}]
statements: {directory: signed}
recordSources: [{ledger: own}]
trust: ${JSON.stringify({ keys, logs: own.logs })}
`,
  );
  shop.put('server/signed/.keep', '');
  const change = [shop.path('job/web.yaml'), '--project', project, '--env', 'production'];
  const state = ['--state', shop.path('state')];
  const check = () =>
    run('check', ...change, ...state, '--key', shop.path('alice.pem'), '--record', shop.path('record.json'));
  expect(await check()).toMatchObject({ exit: 1, out: expect.stringContaining('process.freeze') });
  expect(await run('approve', ...change, '--role', 'release', '--key', shop.path('maria.pem'))).toMatchObject(
    { exit: 0 },
  );
  expect(await check()).toMatchObject({ exit: 0 });

  server = await serve(shop);
  const container = {
    name: 'a',
    image: `registry.example/a@sha256:${'a'.repeat(64)}`,
    securityContext: { privileged: false },
  };
  const [{ defaulted: object } = {}] = await expectObjects(
    [Buffer.from(JSON.stringify({ ...POD, spec: { containers: [container] } }))],
    findInstallation(),
  );
  expect([
    await admit({ object }),
    await admit({ name: 'other', object: { ...POD, metadata: { name: 'other', namespace: 'shop' } } }),
  ]).toEqual(['allowed', 'process.freeze']);
  await server.stop();

  const trust = shop.put('trust.json', JSON.stringify({ ...own, keys: [...own.keys, ...keys] }));
  const out = shop.path('sample');
  const period = ['--from', '2020-01-01', '--to', '2100-01-01', '--trust', trust];
  expect(
    await run(
      'report',
      'sample',
      ...state,
      ...period,
      '--env',
      'production',
      '--count',
      '9',
      '--seed',
      's',
      '--out',
      out,
    ),
  ).toMatchObject({ exit: 0 });
  expect(await run('verify', 'report', out, '--trust', trust, '--unsigned')).toMatchObject({ exit: 0 });
  const [, bundle = '', flags = ''] =
    /`countersign verify change (\S+) (.*) --project \S+`/.exec(read('sample/index.md')) ?? [];
  const verified = await run(
    'verify',
    'change',
    shop.path(`sample/${bundle}`),
    ...flags.split(' '),
    '--project',
    project,
  );
  expect([
    verified.exit,
    verified.out.split('\n').filter((line) => /freeze/.test(line) && line.startsWith('ok')),
  ]).toEqual([
    0,
    [
      'ok  freeze: lifted: "incident" lasts from 2020-01-01T00:00:00Z without an end',
      'ok  lift: freezes, by maria as "release"',
    ],
  ]);
});
