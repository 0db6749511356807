// SPDX-License-Identifier: Apache-2.0
// What people have signed counts at a server as in a check: the statements of its own Project, and who asks by the token.
import { chmodSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { afterEach, expect, it, jest } from '@jest/globals';
import { generateKeyPair } from '../../../attest/sign/index.ts';
import { readChangeContent } from '../../../engine/delivery/bundle/files.ts';
import { readDecision } from '../../../engine/record/predicate.ts';
import { readChange } from '../../../project/changes/read.ts';
import { GITLAB_JOB, ISSUER } from '../../attest/tokens/provider.ts';
import { countersign, type Outcome } from '../world.ts';
import { podOf, type Running, remove, type Shop, serve, shopOf } from './shop.ts';

jest.setTimeout(120_000);

let server: Running | undefined;
let shop: Shop;
afterEach(async () => {
  await server?.stop();
  remove(shop);
});

const NOW = { now: () => new Date() };

async function shopWithPeople(): Promise<Shop> {
  const [alice, bob] = [generateKeyPair(), generateKeyPair()];
  const keys = [
    ['alice', alice],
    ['bob', bob],
  ] as const;
  const trusted = keys.map(([name, { publicKeyPem }]) => ({
    name,
    uses: ['approval', 'break-glass'],
    environments: ['production'],
    publicKey: publicKeyPem,
  }));
  const made = await shopOf(
    ', approvals: [{role: security, count: 1, from: [security]}], breakGlass: {from: [security]}',
    `statements: {directory: signed}
people:
  - {name: alice, groups: [security], keys: [alice], identities: [{issuer: "${ISSUER}", subject: "project_path:shop/web"}, {issuer: "${ISSUER}", subject: "1"}]}
  - {name: bob, groups: [security], keys: [bob]}
trust: {keys: ${JSON.stringify(trusted)}}
`,
  );
  for (const [name, { privateKeyPem }] of keys) chmodSync(made.put(`${name}.pem`, privateKeyPem), 0o600);
  mkdirSync(made.path('server/signed'));
  return made;
}

const sign = (who: string, argv: readonly string[]): Promise<Outcome> =>
  countersign(
    [
      ...argv,
      '--env',
      'production',
      '--key',
      shop.path(`${who}.pem`),
      '--project',
      shop.path('server/countersign.yaml'),
    ],
    NOW,
  );

async function ask(
  file: string,
  more: readonly string[] = [],
): Promise<Outcome & { readonly rules: string[] }> {
  const argv = ['check', shop.path(file), '--env', 'production', '--id-token', 'ID_TOKEN', ...more];
  const at = ['--server', server?.url ?? '', '--server-ca', shop.path('state/ca.pem'), '--format', 'json'];
  const trust = ['--trust', shop.path('state/trust.json')];
  const outcome = await countersign([...argv, ...at, ...trust], { ...NOW, env: await shop.token() });
  const { findings } = JSON.parse(outcome.out);
  return { ...outcome, rules: findings.map(({ rule }: { rule: string }) => rule) };
}

const predicateIn = (file: string) =>
  readDecision(Buffer.from(JSON.parse(readFileSync(shop.path(file), 'utf8')).dsseEnvelope.payload, 'base64'));

it("a check server counts the approvals in its own statements, but not the requester's approval", async () => {
  shop = await shopWithPeople();
  server = await serve(shop);
  expect(await ask('job/web.yaml')).toMatchObject({ exit: 1, rules: ['approval.missing'] });
  expect((await sign('alice', ['approve', shop.path('job/web.yaml')])).exit).toBe(0);
  await server.stop();
  server = await serve(shop);
  expect(await ask('job/web.yaml')).toMatchObject({ exit: 1, rules: ['approval.missing'] });
  expect((await sign('bob', ['approve', shop.path('job/web.yaml')])).exit).toBe(0);
  await server.stop();
  server = await serve(shop);
  // Said to have written it, bob counts no more; nothing that a job says makes more people count.
  expect(await ask('job/web.yaml', ['--author', 'bob'])).toMatchObject({ exit: 1 });
  expect(await ask('job/web.yaml', ['--requester', 'bob'])).toMatchObject({ exit: 1 });
  expect(await ask('job/web.yaml')).toMatchObject({ exit: 0, rules: [], err: '' });
  // The approval is in the server's folder, and reaches the job's bundle with the answer.
  const bundle = ['--record', shop.path('r.json'), '--bundle', shop.path('change'), '--application', 'web'];
  expect(await ask('job/web.yaml', bundle)).toMatchObject({ exit: 0 });
  const files = readChange(shop.path('change'));
  expect([...files.keys()]).toEqual([
    'objects.jsonl',
    'record.json',
    'set.txt',
    expect.stringMatching(/^statements/),
  ]);
  expect(readChangeContent(files).mismatch).toBeUndefined();
  expect(predicateIn('r.json')).toMatchObject({
    scope: { application: 'web' },
    change: { system: 'git', id: GITLAB_JOB.sha, trust: 'verified' },
  });
  expect(await ask('job/web.yaml', [...bundle, '--delete', shop.path('job/bad.yaml')])).toMatchObject({
    exit: 1,
    rules: ['approval.missing'],
  });
  expect([predicateIn('r.json').set, existsSync(shop.path('change'))]).toMatchObject([
    { deletes: ['/Pod/shop/bad'] },
    false,
  ]);
});

it('a job with an earlier countersign gets a record without new fields, which verifies and replays', async () => {
  shop = await shopWithPeople();
  await sign('bob', ['approve', shop.path('job/web.yaml')]);
  server = await serve(shop);
  // An earlier countersign does not send `set=2`.
  const spy = jest.spyOn(URLSearchParams.prototype, 'set').mockImplementation(function (
    this: URLSearchParams,
    name,
    value,
  ) {
    if (name !== 'set') this.append(name, value);
  });
  const record = shop.path('r.json');
  expect(await ask('job/web.yaml', ['--record', record]).finally(() => spy.mockRestore())).toMatchObject({
    exit: 0,
  });
  const { settingsDigest, policiesDigest, approversDigest } = predicateIn('r.json');
  expect([settingsDigest, policiesDigest, approversDigest]).toEqual([undefined, undefined, undefined]);
  const project = ['--project', shop.path('server/countersign.yaml')];
  const trust = ['--trust', shop.path('state/trust.json'), '--approvals', shop.path('server/signed')];
  expect(await countersign(['verify', 'record', record, ...trust, ...project], NOW)).toMatchObject({
    exit: 0,
  });
  expect(await countersign(['replay', record, '--state', shop.path('state')], NOW)).toMatchObject({
    exit: 0,
  });
});

it('a check server denies an approved set that somebody has rejected', async () => {
  shop = await shopWithPeople();
  await sign('bob', ['approve', shop.path('job/web.yaml')]);
  await sign('alice', ['reject', shop.path('job/web.yaml'), '--reason', 'not today']);
  server = await serve(shop);
  expect(await ask('job/web.yaml')).toMatchObject({
    exit: 1,
    rules: ['approval.rejected'],
    out: expect.stringMatching(/alice rejected .*not today/),
  });
});

it('a check server allows a change during a break-glass, and warns about it', async () => {
  shop = await shopWithPeople();
  const broken = await sign('bob', ['break-glass', '--incident', 'INC-1', '--for', '1h', '--reason', 'down']);
  expect(broken.exit).toBe(0);
  server = await serve(shop);
  shop.put('job/bad.yaml', podOf('bad', true));
  const { exit, err } = await ask('job/bad.yaml');
  expect({ exit, err }).toEqual({
    exit: 0,
    err: 'warning: break-glass at the server: 2 denials go through\n',
  });
});

it('a job learns that the server may be out of date only if their Projects differ', async () => {
  shop = await shopWithPeople();
  server = await serve(shop);
  const project = shop.path('server/countersign.yaml');
  expect(await ask('job/web.yaml', ['--project', project])).toMatchObject({ exit: 1, err: '' });
  shop.put('server/countersign.yaml', `${readFileSync(project, 'utf8')}exclude: [old]\n`);
  expect(await ask('job/web.yaml', ['--project', project])).toMatchObject({
    exit: 1,
    err: expect.stringMatching(/the server's Project is out of date\nhint: reload the Project/),
  });
});
