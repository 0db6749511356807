// SPDX-License-Identifier: Apache-2.0
// Commands that find the server by the Project alone: a real server with its web UI, and real SSH keys.
import { mkdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { generateKeyPair } from '../../../attest/sign/key.ts';
import { messageOf } from '../../../base/error.ts';
import { parseCommand } from '../../../cli/args.ts';
import { requestChange } from '../../../cli/server/changes.ts';
import { chooseCredential } from '../../../cli/server/credential.ts';
import { openServer } from '../../../cli/server/index.ts';
import { status } from '../../../cli/status/status.ts';
import { readDocuments } from '../../../engine/manifest/index.ts';
import { listSet } from '../../../engine/record/set.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../../project/installation.ts';
import { findProject } from '../../../project/project.ts';
import { openConnection } from '../../../project/server/connection.ts';
import { ENV, makeKey } from '../../attest/ssh/openssh.ts';
import { AUDIENCE, ISSUER } from '../../attest/tokens/provider.ts';
import { CA, reviewOf } from '../../webhook/harness.ts';
import { countersign, worldOf } from '../world.ts';
import { podOf, type Running, remove, serve, shopOf } from './shop.ts';

jest.setTimeout(120_000);

const shop = await shopOf();
const reader = openYamlReader(findInstallation().toolchain);
const people = ['alice', 'bob', 'tom', 'stranger'].map((name) => {
  mkdirSync(shop.path(`${name}/.ssh`), { recursive: true });
  return { name, ssh: [makeKey(shop.path(`${name}/.ssh/id_ed25519`))] };
});
const stated = {
  ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', policies: [{ path: 'policy' }] },
  issuers: [
    { name: 'shop', issuer: ISSUER, audience: AUDIENCE, kind: 'gitlab', jwks: { file: 'jwks.json' } },
  ],
  environments: [
    {
      ...{ name: 'production', tier: 'production', namespaces: ['shop'], require: ['policy', 'record'] },
      deployers: ['alice', { issuer: 'shop', project: 'shop/web' }],
      approvals: [{ role: 'approver', count: 1, from: ['bob'] }],
      breakGlass: { from: ['bob'] },
    },
    { name: 'testing', tier: 'testing', namespaces: ['open'], deployers: ['tom'] },
  ],
  waivers: { from: ['bob'] },
  people: people.slice(0, 3),
};
let running: Running;
let pinned: { readonly key: string; readonly log: object; readonly ca: string };

/** Writes a caller's copy of the Project, which also lists the stranger. */
const projectWith = (name: string, server: object = {}): string =>
  shop.put(
    `server/${name}.yaml`,
    JSON.stringify({ ...stated, people, server: { ...pinned, url: running.url, ...server } }),
  );
const worldFor = (name: string, env: object = {}) => ({
  homeDirectory: shop.path(name),
  env: { ...ENV, ...env },
  now: () => new Date(),
});
const as = (name: string, argv: readonly string[], project = projectWith('own'), env: object = {}) =>
  countersign([...argv, '--project', project], worldFor(name, env));
const contextOf = (name: string, env: object = {}) => {
  const found = findProject(projectWith('own'), reader);
  if (found === undefined) throw new Error('the Project is missing');
  return { found, args: parseCommand(status, []), io: worldOf(worldFor(name, env)) };
};

beforeAll(async () => {
  shop.put('server/countersign.yaml', JSON.stringify(stated));
  await (await serve(shop)).stop();
  const { keys, logs } = JSON.parse(readFileSync(shop.path('state/trust.json'), 'utf8'));
  pinned = { key: keys[0].publicKey, log: logs[0], ca: readFileSync(shop.path('state/ca.crt'), 'utf8') };
  shop.put(
    'server/countersign.yaml',
    JSON.stringify({ ...stated, server: { ...pinned, url: 'https://countersign.example' } }),
  );
  running = await serve(shop, '--ui-listen', '0');
});
afterAll(async () => {
  await running.stop();
  remove(shop);
});

/** Has the webhook deny a privileged pod, and returns the id at the end of the denial. */
async function denial(): Promise<string> {
  const object = readDocuments([{ name: 'bad.yaml', bytes: Buffer.from(podOf('bad', true)) }], reader)[0]
    ?.value;
  const pod = {
    kind: { group: '', version: 'v1', kind: 'Pod' },
    resource: { group: '', version: 'v1', resource: 'pods' },
  };
  const body = Buffer.from(JSON.stringify(reviewOf({ ...pod, object, name: 'bad', namespace: 'shop' })));
  const connection = openConnection({ url: new URL(running.url), ca: pinned.ca, hint: '' });
  const answer = await connection
    .send({ path: '/v1/admit', body, resultName: 'answer' })
    .finally(connection.close);
  return JSON.parse(Buffer.from(answer).toString()).response.auditAnnotations.decision;
}

describe('the server of the Project', () => {
  it('makes status and approvers suggest deploy while it has no decision', async () => {
    for (const argv of [['status'], ['approvers', '--env', 'production']]) {
      const { out } = await as('alice', argv);
      expect(out).toContain('countersign deploy PATH…');
      expect(out).not.toContain('--record');
    }
  });

  it('is refused if it has another key, whether or not its CA is the pinned one', async () => {
    const key = generateKeyPair().publicKeyPem;
    for (const server of [{ key }, { key, ca: CA }])
      expect(await as('alice', ['status'], projectWith('other', server))).toMatchObject({
        exit: 5,
        out: '',
        err: expect.stringContaining(
          'has another key than server.key in the Project, so nothing was sent to it',
        ),
      });
  });

  it('is still found after its CA has changed', async () => {
    expect(await as('alice', ['records', 'list', '--rule', 'none'], projectWith('old', { ca: CA }))).toEqual({
      exit: 0,
      out: '',
      err: 'note: the server has a new CA, which its key has signed; countersign install updates countersign.yaml\nnote: no record matches\n',
    });
  });

  it('refuses a key that only the caller lists, and the command says if there is no credential', async () => {
    expect(await as('stranger', ['status'])).toMatchObject({
      exit: 5,
      err: expect.stringContaining('belongs to nobody in the Project of the server'),
    });
    expect(await as('nobody', ['status'])).toMatchObject({
      exit: 2,
      err: expect.stringContaining('the server must know who asks'),
    });
  });
});

describe('without --server, --state or --trust', () => {
  it('explain shows a fresh denial of the webhook with its messages, to those who have a role', async () => {
    const id = await denial();
    const { exit, out, err } = await as('alice', ['explain', id]);
    expect({ exit, err }).toEqual({ exit: 0, err: '' });
    expect(out.replace(/\s+/g, ' ')).toContain('bad is privileged');
    expect(out).toContain('countersign deploy PATH --env production');
    expect(await as('tom', ['explain', id])).toMatchObject({
      out: '',
      err: expect.stringContaining('RECORD_UNKNOWN'),
    });
  });

  it('records list, show, export and prove print what they print beside the ledger', async () => {
    const id = await denial();
    await as('bob', ['records', 'show', id]);
    const commands = [
      [
        'list',
        '--env',
        'production',
        '--verdict',
        'deny',
        '--from',
        '2020-01-01',
        '--limit',
        '1',
        '--format',
        'jsonl',
      ],
      ['show', id],
      ['show', id, '--format', 'set'],
      ['export', '--verdict', 'deny'],
    ];
    for (const argv of commands) {
      const served = await as('bob', ['records', ...argv]);
      expect(served).toEqual(await as('nobody', ['records', ...argv, '--state', shop.path('state')]));
      expect(served).toMatchObject({ exit: 0, out: expect.stringMatching(/./) });
    }
    const file = shop.path('record.json');
    const kept = shop.put(
      'checkpoint',
      (await as('nobody', ['records', 'checkpoint', '--state', shop.path('state')])).out,
    );
    for (const more of [[], ['--checkpoint', kept]]) {
      expect(await as('bob', ['records', 'prove', id, '-o', file, ...more])).toEqual({
        exit: 0,
        out: '',
        err: '',
      });
      expect((await as('nobody', ['verify', 'record', file, '--format', 'json'])).out).toContain('"decided"');
    }
    const here = process.cwd();
    shop.put('folder/countersign.yaml', readFileSync(projectWith('own'), 'utf8'));
    process.chdir(shop.path('folder'));
    const verified = await countersign(
      ['verify', 'record', file, '--format', 'json'],
      worldFor('nobody'),
    ).finally(() => process.chdir(here));
    expect(JSON.parse(verified.out).decided.id).toBe(id);
    const { index } = JSON.parse((await as('bob', ['records', ...(commands[0] ?? [])])).out);
    expect(await as('tom', ['records', 'show', String(index)])).toMatchObject({
      out: '',
      err: expect.stringContaining('RECORD_UNKNOWN'),
    });
    expect(await as('tom', ['records', 'list', '--env', 'production'])).toEqual({
      exit: 0,
      out: '',
      err: 'note: no record matches\n',
    });
  });

  it('status shows each person and job the environments of their roles', async () => {
    const seen = async (name: string, env = {}) =>
      JSON.parse((await as(name, ['status', '--format', 'json'], undefined, env)).out).environments.map(
        (one: { name: string }) => one.name,
      );
    const job = { COUNTERSIGN_ID_TOKEN: (await shop.token()).ID_TOKEN };
    expect([await seen('alice'), await seen('tom'), await seen('tom', job)]).toEqual([
      ['production'],
      ['testing'],
      ['production'],
    ]);
  });

  it('check --server is decided for the owner of the SSH key', async () => {
    const file = shop.path('checked.json');
    const { exit, out } = await as('alice', [
      'check',
      shop.path('job/web.yaml'),
      '--server',
      '--record',
      file,
    ]);
    expect({ exit, out }).toEqual({ exit: 1, out: expect.stringContaining('approval.missing') });
    const { predicate } = JSON.parse(atob(JSON.parse(readFileSync(file, 'utf8')).dsseEnvelope.payload));
    expect(predicate.requester).toEqual({ id: 'alice', how: 'key', trust: 'verified' });
  });

  it('wait follows a change by its id, and publish sends the statement that ends it', async () => {
    const server = await openServer(contextOf('alice'));
    const source = { name: 'web.yaml', bytes: Buffer.from(podOf('web')) };
    const { set } = await requestChange(server, 'production', {
      ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'CheckRequest', application: 'web' },
      setDigest: listSet(readDocuments([source], reader), false).digest,
      files: [{ name: source.name, content: source.bytes.toString('base64') }],
    }).finally(server.close);
    const [id, file] = [set.slice(0, 12), shop.path('approval.json')];
    expect(await as('alice', ['wait', id, '--timeout', '0s'])).toMatchObject({
      exit: 7,
      out: expect.stringContaining('bob'),
    });
    const waiting = as('alice', ['wait', id, '--timeout', '8s']);
    expect(await as('bob', ['approve', id, '--yes', '--out', file])).toMatchObject({ exit: 0 });
    expect(await as('bob', ['publish', file])).toMatchObject({
      exit: 0,
      out: expect.stringContaining(`change ${id}`),
    });
    // The change is released, and nobody applies it.
    expect(await waiting).toMatchObject({ exit: 7, out: expect.not.stringContaining('bob') });
    expect(await as('alice', ['wait', '--timeout', '0s'])).toMatchObject({
      exit: 7,
      err: expect.stringContaining('following the newest allowed check'),
    });
  });

  it('waivers and reviews read the server', async () => {
    expect(await as('alice', ['records', 'waivers', '--env', 'production'])).toEqual({
      exit: 0,
      out: '0 waivers\n',
      err: '',
    });
    expect(await as('bob', ['break-glass', '--incident', 'INC-1', '--for', '1h', '--yes'])).toMatchObject({
      exit: 0,
    });
    expect(await as('alice', ['reviews'])).toEqual({
      exit: 0,
      out: expect.stringContaining('used by 0 of the records'),
      err: '',
    });
  });

  it('a command that needs the files of the ledger says how to get them', async () => {
    expect(await as('alice', ['records', 'verify'])).toMatchObject({
      exit: 5,
      err: expect.stringMatching(
        /needs the ledger's files, which are on the server.*\nhint: run it in the server's pod/,
      ),
    });
    expect(
      await as('alice', ['records', 'list', '--state', shop.path('state'), '--login', 'browser']),
    ).toMatchObject({
      exit: 2,
      err: expect.stringContaining("--login has no effect: the Project's server is not asked"),
    });
  });
});

describe('a credential', () => {
  const SERVER = { key: generateKeyPair().publicKeyPem, url: 'https://cs.example/' };
  const [read, write] = [
    { path: '/v1/changes', resultName: '' },
    { path: '/v1/changes', resultName: '', body: Buffer.from('{}') },
  ];

  it('signs a read once in 8 minutes, and each change anew', async () => {
    const context = contextOf('alice');
    let nowMs = Date.now();
    const sign = await chooseCredential(
      { ...context, io: { ...context.io, now: () => new Date(nowMs) } },
      SERVER,
    );
    const headers = [await sign(read), await sign(read), await sign(write), await sign(write)];
    nowMs += 8 * 60_000;
    headers.push(await sign(read));
    expect(headers.map((one) => headers.indexOf(one))).toEqual([0, 0, 2, 3, 4]);
  });

  it.each([
    [AUDIENCE, { service: 'countersign/countersign' }, true],
    [AUDIENCE, { url: 'https://127.0.0.1:8443' }, true],
    [`${AUDIENCE}@https://cs.example`, { url: 'https://cs.example/' }, true],
    [`${AUDIENCE}@tools/countersign`, { service: 'tools/countersign' }, true],
    [AUDIENCE, { url: 'https://other.example', service: 'countersign/countersign' }, false],
    [AUDIENCE, { service: 'other/countersign' }, false],
    [`${AUDIENCE}@https://cs.example`, { url: 'https://other.example' }, false],
  ])('of a job goes only to an address that the job has chosen: %s to %j', async (aud, address, isSent) => {
    const token = (await shop.token({ aud })).ID_TOKEN;
    const context = contextOf('nobody', { COUNTERSIGN_ID_TOKEN: token, OWN: token });
    for (const args of [context.args, parseCommand(status, ['--id-token', 'OWN'])]) {
      const bearer = await chooseCredential({ ...context, args }, { key: SERVER.key, ...address });
      expect(await bearer(read).catch(messageOf)).toEqual(
        isSent ? `Bearer ${token}` : expect.stringContaining('so nothing was sent'),
      );
    }
  });

  it('of a job asks for the change even if a key is named, so that its starter is known', async () => {
    const args = parseCommand(status, ['--key', shop.path('alice/.ssh/id_ed25519')]);
    const context = contextOf('alice', { COUNTERSIGN_ID_TOKEN: (await shop.token()).ID_TOKEN });
    const credential = await chooseCredential({ ...context, args }, { ...SERVER, url: 'https://127.0.0.1' });
    const headers = await Promise.all([read, write, { ...write, path: '/v1/check?set=2' }].map(credential));
    expect(headers.map((one) => one.split(' ')[0])).toEqual(['SSHSIG', 'Bearer', 'Bearer']);
  });

  it('is not requested from GitHub Actions for the audience of another service', async () => {
    const { found, args, io } = contextOf('nobody', {
      ACTIONS_ID_TOKEN_REQUEST_URL: 'https://actions.example/token',
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'secret',
    });
    const issuers = [
      { name: 'github', issuer: ISSUER, audience: 'sts.cloud.example', kind: 'github', jwks: { file: '' } },
    ] as const;
    const context = { found: { ...found, project: { ...found.project, issuers } }, args, io };
    await expect(chooseCredential(context, SERVER)).rejects.toThrow(
      'the audience "sts.cloud.example" in the Project may be that of another service',
    );
  });

  it('comes from GitHub Actions for the address of the server, and is renewed before it expires', async () => {
    let nowMs = Date.now();
    const asked: unknown[] = [];
    const github = createServer(({ url }, response) => {
      asked.push(url);
      response.end(
        JSON.stringify({
          value: `a.${Buffer.from(JSON.stringify({ exp: nowMs / 1_000 + 300 })).toString('base64url')}.c`,
        }),
      );
    });
    await new Promise<void>((resolve) => github.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${Object(github.address()).port}/token`;
    const { found, args, io } = contextOf('nobody', {
      ACTIONS_ID_TOKEN_REQUEST_URL: url,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'secret',
    });
    const issuers = [
      { name: 'github', issuer: ISSUER, audience: 'our-countersign', kind: 'github', jwks: { file: '' } },
    ] as const;
    const context = {
      found: { ...found, project: { ...found.project, issuers } },
      args,
      io: { ...io, now: () => new Date(nowMs) },
    };
    const bearer = await chooseCredential(context, SERVER);
    const headers = [await bearer(read), await bearer(write)];
    nowMs += 200_000;
    headers.push(await bearer(read).finally(() => github.close()));
    expect([headers.map((one) => headers.indexOf(one)), asked]).toEqual([
      [0, 0, 2],
      Array(2).fill(`/token?audience=${encodeURIComponent('our-countersign@https://cs.example')}`),
    ]);
  });
});

it('says so if the server has no web UI', async () => {
  await running.stop();
  running = await serve(shop);
  expect(await as('alice', ['status'])).toMatchObject({
    exit: 5,
    err: expect.stringContaining('the server runs without a web UI'),
  });
});
