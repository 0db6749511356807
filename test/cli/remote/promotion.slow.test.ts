// SPDX-License-Identifier: Apache-2.0
// The signed checks of a promotion: by a real server and by `check --record`, with a soak in the ledger and a Prometheus on loopback.
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { readSigner, signStatement } from '../../../attest/index.ts';
import { generateKeyPair } from '../../../attest/sign/index.ts';
import { at } from '../../../base/json/fields.ts';
import { APPLIED_TYPE } from '../../../engine/delivery/timeline/applied.ts';
import { openState } from '../../../project/ledger/state.ts';
import { countersign } from '../world.ts';
import { podOf, type Running, remove, serve, shopOf } from './shop.ts';

jest.setTimeout(180_000);

const shop = await shopOf();
const [SOAKED, SOAKING] = [`sha256:${'a'.repeat(64)}`, `sha256:${'b'.repeat(64)}`];
const STARTED = Date.now();
const ago = (minutes: number): string => new Date(STARTED - minutes * 60_000).toISOString();
const project = shop.path('server/countersign.yaml');
const read = (name: string): string => readFileSync(shop.path(name), 'utf8');
const run = (argv: readonly string[], env: Record<string, string> = {}) =>
  countersign(argv, { now: () => new Date(), env });

const CLOSE_RULE = `# METADATA
# scope: package
# title: "Errors stay well below their limit"
# description: "No metric of a promotion is 4."
# custom:
#   severity: low
#   controls: []
#   remedy: "look at the errors"
package countersign.rules.errors.close

import rego.v1

warn contains {"msg": "the errors are close to their limit"} if input.context.promotion.metrics[_].values == ["4"]
`;

/** The values of the next answers. Undefined: Prometheus is down. */
let values: readonly string[] | undefined;
let queries: string[] = [];
const prometheus = createServer(({ url = '' }, response) => {
  queries.push([...new URLSearchParams(url.split('?')[1]).values()].join(' at '));
  const result = values?.map((value) => ({ metric: {}, value: [0, value] }));
  if (result === undefined) response.destroy();
  else response.end(JSON.stringify({ status: 'success', data: { resultType: 'vector', result } }));
});
let server: Running;

/** Appends what the server would have signed after it had watched staging. */
async function signRuns(): Promise<void> {
  const digest = { sha256: '5'.repeat(64) };
  const runs = Object.entries({ [SOAKED]: 130, [SOAKING]: 60 }).map(([image, minutes]) => ({
    ...{ image, workloads: ['/Pod/stage/web'], how: 'ready', from: ago(minutes), until: ago(0) },
    ...{ sets: [digest.sha256], records: [digest.sha256] },
  }));
  const predicate = { environment: 'staging', time: ago(0), record: digest, images: [SOAKED, SOAKING], runs };
  const statement = {
    ...{ _type: 'https://in-toto.io/Statement/v1', predicateType: APPLIED_TYPE },
    ...{ subject: [{ name: 'set.txt', digest }], predicate },
  };
  const signer = readSigner(read('state/key.pem'));
  const ledger = openState(shop.path('state'), signer, { now: () => new Date() });
  await ledger.append(await signStatement(Buffer.from(JSON.stringify(statement)), signer), signer);
  await ledger.close();
}

beforeAll(async () => {
  await once(prometheus.listen(0, '127.0.0.1'), 'listening');
  await (await serve(shop)).stop();
  await signRuns();
  const own = JSON.parse(read('state/trust.json'));
  const [pipeline, maria] = [generateKeyPair(), generateKeyPair()];
  shop.put('maria.pem', maria.privateKeyPem);
  shop.put('server/signed/.keep', '');
  shop.put('server/policy/close.rego', CLOSE_RULE);
  shop.put('pipeline.pem', pipeline.privateKeyPem);
  shop.put('job/young.yaml', podOf('web').replace(SOAKED, SOAKING));
  const metric = {
    ...{ name: 'errors', prometheus: `http://127.0.0.1:${at(prometheus.address(), 'port')}` },
    ...{ query: 'sum(errors{namespace="$namespace",job="$workload"}[$soak])', below: 5 },
  };
  const keys = Object.entries({ server: own.keys[0].publicKey, pipeline: pipeline.publicKeyPem });
  const stated = {
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', policies: [{ path: 'policy' }] },
    environments: [
      { name: 'staging', tier: 'staging', namespaces: ['stage'], require: ['record'] },
      {
        ...{
          name: 'production',
          tier: 'production',
          namespaces: ['shop'],
          require: ['record'],
          callers: 'any',
        },
        promotion: { from: ['staging'], soak: '2h', metrics: [metric] },
        approvals: [{ role: 'release', count: 1, from: ['maria'], lifts: ['promotion'] }],
      },
    ],
    ...{ recordSources: [{ ledger: 'own' }], webhookKeys: ['server'] },
    people: [
      { name: 'alice', keys: ['pipeline'] },
      { name: 'maria', keys: ['maria'] },
    ],
    statements: { directory: 'signed' },
    trust: {
      keys: [
        ...keys.map(([name, publicKey]) => ({ name, publicKey, uses: ['record'], environments: ['*'] })),
        { name: 'maria', publicKey: maria.publicKeyPem, uses: ['approval'], environments: ['*'] },
      ],
      logs: own.logs,
    },
  };
  shop.put('server/countersign.yaml', JSON.stringify(stated));
});
afterAll(() => {
  prometheus.close();
  remove(shop);
});

const target = ['--env', 'production', '--project', project];

it('an unsigned check only warns, and asks nobody', async () => {
  queries = [];
  const { exit, out } = await run(['check', shop.path('job/young.yaml'), ...target]);
  expect([exit, out.includes('[process.soak]'), queries]).toEqual([0, true, []]);
});

describe.each(['--record', '--server'])('check %s', (way) => {
  if (way === '--server') {
    beforeAll(async () => {
      server = await serve(shop);
    });
    afterAll(() => server.stop());
  }
  const [record, bundle] = [shop.path(`record${way}.json`), shop.path(`bundle${way}`)];
  function check(file: string, given: typeof values) {
    [values, queries] = [given, []];
    const flags =
      way === '--server'
        ? [
            '--env',
            'production',
            '--server',
            server.url,
            '--server-ca',
            shop.path('state/ca.pem'),
            '--trust',
            shop.path('state/trust.json'),
          ]
        : [...target, '--state', shop.path('state'), '--key', shop.path('pipeline.pem')];
    return run(['check', shop.path(`job/${file}.yaml`), ...flags, '--record', record, '--bundle', bundle]);
  }

  it('gives an error and no record if Prometheus is down', async () => {
    const { exit, err } = await check('web', undefined);
    expect({ exit, err, isWritten: existsSync(record) }).toEqual({
      exit: 5,
      err: expect.stringContaining('PROMETHEUS_UNAVAILABLE'),
      isWritten: false,
    });
  });

  it('denies a running soak before it asks Prometheus', async () => {
    const { exit, out } = await check('young', ['0']);
    const passes = `the change can pass from ${ago(-60).slice(0, 19)}Z`;
    expect({ exit, out, queries }).toEqual({ exit: 1, out: expect.stringContaining(passes), queries: [] });
  });

  it('denies an empty metric', async () => {
    expect(await check('web', [])).toMatchObject({
      exit: 1,
      out: expect.stringContaining('[process.metric]'),
    });
  });

  it('allows after the soak, with a change bundle that verifies offline', async () => {
    expect(await check('web', ['4'])).toMatchObject({
      exit: 0,
      out: expect.stringContaining('[errors.close]'),
    });
    expect(queries).toEqual([`sum(errors{namespace="stage",job="web"}[2h]) at ${ago(10)}`]);
    values = undefined;
    const lines = {
      exit: 0,
      out: expect.stringMatching(/soak: .* ran in "staging".*\n.*metric: "errors" .* was 4 /),
    };
    expect(await run(['verify', 'change', bundle, ...target])).toMatchObject(lines);
    expect(await run(['verify', 'record', record, ...target])).toMatchObject(lines);
  });
});

it('a lift lets a young image through, and the views and the compliance report show it', async () => {
  const [change, state] = [
    [shop.path('job/young.yaml'), ...target],
    ['--state', shop.path('state')],
  ];
  await run(['approve', ...change, '--role', 'release', '--key', shop.path('maria.pem')]);
  const signing = ['--key', shop.path('pipeline.pem'), '--record', shop.path('lifted.json')];
  const checked = await run(['check', ...change, ...state, ...signing, '--format', 'json']);
  const { id, verdict } = JSON.parse(checked.out);
  expect(verdict).toBe('allow');
  const about = [...state, '--project', project];
  const lift = 'promotion, by maria as "release"';
  expect((await run(['records', 'show', id, ...about])).out).toContain(`lift           ${lift}`);
  expect((await run(['explain', id, ...about])).out).toContain(`Lift: ${lift}`);
  const report = ['report', 'controls', '--framework', 'soc2', '--from', '2020-01-01', '--to', '2100-01-01'];
  expect((await run([...report, ...about])).out).toContain(`1 lift of a promotion by role "release": ${id}`);
});

it('a replay repeats all these decisions without Prometheus', async () => {
  [values, queries] = [undefined, []];
  const { exit, out, err } = await run([
    'replay',
    '--from',
    '2020-01-01',
    '--state',
    shop.path('state'),
    '--project',
    project,
  ]);
  expect({ exit, out, err, queries }).toMatchObject({
    exit: 0,
    out: expect.stringContaining('7 records: 7 the same, 0 differ'),
    queries: [],
  });
});
