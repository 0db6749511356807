// SPDX-License-Identifier: Apache-2.0
// People who are known by their address or by a group of the provider, and a Project that has no keys of the provider.
import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { decodeJwt } from 'jose';
import { loginPrefix } from '../../../attest/requests/index.ts';
import { generateKeyPair, readPublicKey, readSigner } from '../../../attest/sign/index.ts';
import { verifyToken } from '../../../attest/tokens/index.ts';
import { parseCommand } from '../../../cli/args.ts';
import type { Io } from '../../../cli/io.ts';
import { approve } from '../../../cli/people/approve.ts';
import { serverLogin } from '../../../cli/server/credential.ts';
import { loginToken } from '../../../cli/sign/login.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../../project/installation.ts';
import { issuersOf } from '../../../project/people/issuers.ts';
import { vouchForLogin } from '../../../project/people/login.ts';
import { provedFile } from '../../../project/people/standing.ts';
import { findProject, type LoadedProject } from '../../../project/project.ts';
import { countersign, worldOf } from '../world.ts';
import { ISSUER, type LocalProvider, startProvider } from './provider.ts';
import { checked, predicateOf, type Shop, shopOf } from './shop.ts';

jest.setTimeout(120_000);

const NOW = new Date('2026-11-24T11:00:00Z');
const server = generateKeyPair();
let provider: LocalProvider;
let here: Shop;

beforeAll(async () => {
  provider = await startProvider(() => NOW);
  provider.faults.scope = 'openid email groups';
  here = shopOf(
    'approvals: [{role: security, count: 2, from: [security]}]',
    `issuers: [{name: work, issuer: '${ISSUER}', audience: countersign, kind: generic}]
login: {issuer: work, discovery: '${provider.url}', uses: [approval], environments: ['*'], scopes: [groups], groups: {map: {sre: [security], all: [staff]}}}
webhookKeys: [server]
`,
  );
  const key = {
    name: 'server',
    uses: ['record'],
    environments: ['production'],
    publicKey: server.publicKeyPem,
  };
  const project = here
    .read('countersign.yaml')
    .replace(
      /\{name: (\w+), groups/g,
      `{name: $1, email: $1@shop.example, identities: [{issuer: '${ISSUER}', subject: $1}], groups`,
    );
  here.put('countersign.yaml', project.replace('trust: {keys: [', `trust: {keys: [${JSON.stringify(key)},`));
});
afterAll(async () => {
  await provider.close();
  rmSync(here.folder, { recursive: true });
});

function found(): LoadedProject {
  const loaded = findProject(here.path('countersign.yaml'), openYamlReader(findInstallation().toolchain));
  if (loaded === undefined) throw new Error('there is no Project');
  return loaded;
}

const vouch = (text: string, key = server.privateKeyPem): Promise<string> =>
  vouchForLogin(text, { project: found().project, signer: readSigner(key), now: NOW });

/** Signs an approval by login, with no voucher yet. Returns the file, or the error. */
async function signed(subject: string, email: string, claims: object = {}): Promise<string> {
  provider.subject = subject;
  provider.faults.claims = { email, email_verified: true, groups: ['sre'], ...claims };
  rmSync(here.path('new.json'), { force: true });
  const flags = ['--env', 'production', '--login', 'browser', '--out', here.path('new.json')];
  let err = '';
  const { exit } = await countersign(
    ['approve', here.path('deploy'), ...flags, '--project', here.path('countersign.yaml')],
    {
      now: () => NOW,
      err: (text) => {
        err += text;
        const url = /log in at (http:\S+)/.exec(text)?.[1];
        if (url !== undefined) void fetch(url);
      },
    },
  );
  return exit === 0 ? here.read('new.json') : err;
}

async function countedFor(files: readonly string[]): Promise<unknown> {
  rmSync(here.path('signed'), { recursive: true });
  mkdirSync(here.path('signed'));
  for (const [index, text] of files.entries()) here.put(`signed/${index}.json`, text);
  const { exit } = await checked(here, 'alice');
  return { exit, rule: predicateOf(here)['approvalRule'] };
}

it('a listed address and a member of a group approve across a change of keys, and verify offline ten years later', async () => {
  const bob = await vouch(await signed('1', 'Bob@Shop.example', { groups: [] }));
  await provider.rotate();
  const erin = await vouch(await signed('2', 'Erin@shop.example'));
  await provider.rotate();
  expect(await vouch(erin)).toBe(erin);
  expect(await countedFor([bob, erin])).toMatchObject({ exit: 0 });
  here.put(
    'countersign.yaml',
    here.read('countersign.yaml').replace(provider.url, 'http://127.0.0.1:1/gone'),
  );
  const audit = await countersign(
    [
      ...['verify', 'record', here.path('r.json'), '--trust', here.path('state/trust.json')],
      ...[
        '--project',
        here.path('countersign.yaml'),
        '--approvals',
        here.path('signed'),
        '--at',
        '2026-11-24T12:00:00Z',
      ],
    ],
    { now: () => new Date('2036-11-24T12:00:00Z') },
  );
  here.put(
    'countersign.yaml',
    here.read('countersign.yaml').replace('http://127.0.0.1:1/gone', provider.url),
  );
  expect(audit).toMatchObject({ exit: 0, err: '' });
  expect(audit.out).toContain('2 of 2 as "security" by bob (by login), erin@shop.example (by login)\n');
});

it.each([
  ['3', 'ERIN+2@shop.example'],
  ['2', 'erin2@shop.example'],
  ['4', 'alice@shop.example'],
])(
  'neither a second name of an approver nor the requester counts: account %s as %s',
  async (subject, email) => {
    const files = [
      await vouch(await signed('2', 'erin@shop.example')),
      await vouch(await signed(subject, email)),
    ];
    expect(await countedFor(files)).toMatchObject({
      exit: 1,
      rule: { got: [{ person: expect.stringMatching(/^erin/) }] },
    });
  },
);

it.each([
  ['erin@shop.example', { email_verified: 'true' }, 'its token has no verified address'],
  ['bob@shop.example', { email_verified: false, groups: [] }, 'its token has no verified address'],
  ['\u212Aim@shop.example', {}, 'its token has no verified address'],
  ['bob+2@shop.example', {}, 'could be mistaken for a listed person or group'],
  ['erin@shop.example', { groups: ['security', 'constructor'] }, 'its token names no group of login.groups'],
  ['erin@shop.example', { groups: 'all' }, 'erin@shop.example may not approve as "security"'],
])('%s with %j cannot approve', async (email, claims, reason) => {
  expect(await signed('9', email, claims)).toContain(reason);
});

it("only the server's own voucher for this very token counts", async () => {
  const [text, other] = [
    await signed('2', 'erin@shop.example'),
    await vouch(await signed('3', 'finn@shop.example')),
  ];
  const reasonOf = async (file: string): Promise<unknown> =>
    (await provedFile({ name: 'f', bytes: Buffer.from(file), isOwn: false }, found().project, NOW)).proof;
  const moved = JSON.stringify({ ...JSON.parse(text), voucher: JSON.parse(other).voucher });
  expect(await Promise.all([text, await vouch(text, here.read('ci.pem')), moved].map(reasonOf))).toEqual([
    { ok: false, reason: expect.stringContaining("no server has vouched for the provider's key") },
    { ok: false, reason: expect.stringContaining('is not by the server: no trusted key has the id') },
    { ok: false, reason: 'the server has vouched for another token' },
  ]);
  await provider.rotate();
  await expect(vouch(text)).rejects.toMatchObject({
    code: 'LOGIN_REFUSED',
    message: expect.stringContaining('has no key'),
  });
  expect(await vouch('{}')).toBe('{}');
});

it('a login for requests names the address that gets it, so a relay with the real key gains nothing', async () => {
  provider.faults.claims = {};
  const args = parseCommand(approve, ['--login', 'device']);
  const io = worldOf({ now: () => NOW, homeDirectory: here.path('relayed'), wait: async () => undefined });
  const key = server.publicKeyPem;
  const token = await serverLogin({ found: found(), args, io }, { key, url: 'https://relay.example' });
  const prefix = loginPrefix(readPublicKey(key).publicKeyDer, 'https://relay.example');
  expect(String(decodeJwt(token)['nonce']).slice(0, prefix.length)).toBe(prefix);
});

it("a login for requests is kept for the user until it expires, and a statement's token is no such login", async () => {
  const issuers = issuersOf(found().project);
  const statement = JSON.parse(await signed('2', 'erin@shop.example'));
  const args = parseCommand(approve, ['--login', 'device']);
  const tokenAt = (minutes: number, prefix: string): Promise<string> => {
    const now = (): Date => new Date(NOW.getTime() + minutes * 60_000);
    const io: Io = {
      ...{
        now,
        env: {},
        homeDirectory: here.path('home'),
        userId: process.getuid?.(),
        wait: async () => undefined,
      },
      ...{
        out: () => undefined,
        err: () => undefined,
        stdin: async () => new Uint8Array(),
        onStop: () => undefined,
      },
      ...{ outIsTerminal: false, errIsTerminal: false },
    };
    return loginToken({ found: found(), args, io }, prefix);
  };
  const first = await tokenAt(0, 'one.');
  const later = [await tokenAt(4, 'one.'), await tokenAt(4, 'two.'), await tokenAt(5, 'one.')];
  expect(later.map((token) => token === first)).toEqual([true, false, false]);
  const folder = here.path('home/.cache/countersign/logins');
  expect(readdirSync(folder).map((name) => statSync(`${folder}/${name}`).mode & 0o777)).toEqual([
    0o600, 0o600,
  ]);
  expect(await verifyToken(first, issuers, NOW)).toMatchObject({
    token: { claims: { nonce: expect.stringMatching(/^one\./) } },
  });
  expect(await verifyToken(statement.idToken, issuers, NOW)).toMatchObject({ ok: false, code: 'CLAIMS' });
});
