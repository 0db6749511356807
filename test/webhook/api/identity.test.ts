// SPDX-License-Identifier: Apache-2.0
// Who a request comes from: real SSH signatures and id tokens, and what is refused.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { bodyDigest, loginPrefix, requestMessage, signatureHeader } from '../../../attest/requests/index.ts';
import { fixedKeyring } from '../../../attest/tokens/index.ts';
import { messageOf } from '../../../base/error.ts';
import type { Project } from '../../../engine/config/project.ts';
import { verifyReader } from '../../../webhook/api/check/caller.ts';
import { type IdentityOptions, identify, type RequestHead } from '../../../webhook/api/identity.ts';
import { makeKey, signed } from '../../attest/ssh/openssh.ts';
import { memoryUses } from '../../attest/tokens/memory.ts';
import { AUDIENCE, ISSUER, jwksOf, providerKey, sign } from '../../attest/tokens/provider.ts';
import { projectOf } from '../../engine/evaluator.ts';

const folder = mkdtempSync(join(tmpdir(), 'countersign-identity-'));
afterAll(() => rmSync(folder, { recursive: true }));
const keyFile = join(folder, 'alice');
const line = makeKey(keyFile);
const alice = { name: 'alice', ssh: [line], identities: [{ issuer: ISSUER, subject: 'a-1' }] };
const issuerKey = await providerKey('one', 'ES256');
const [NOW, serverKey, BODY] = [new Date('2026-11-24T12:00:00Z'), Buffer.from('the key'), Buffer.from('{}')];
const time = NOW.getTime() / 1_000;
const issuer = { name: 'login', issuer: ISSUER, audience: AUDIENCE, kind: 'generic' } as const;
const project = projectOf({
  people: [alice],
  issuers: [{ ...issuer, jwks: { file: 'jwks.json' } }],
  login: { issuer: 'login', uses: ['approval'], environments: ['*'] },
  server: { key: '', log: {}, url: 'https://cs.example' },
  environments: [
    { name: 'production', tier: 'production', namespaces: ['shop'], deployers: ['alice'] },
    { name: 'other', tier: 'production', namespaces: ['other'], callers: 'any' },
  ],
});
const optionsOf = (more: Partial<IdentityOptions> = {}): IdentityOptions => ({
  ...{ project, serverKey, uses: memoryUses(), now: NOW, ...more },
  issuers: [{ ...issuer, keyring: fixedKeyring(jwksOf(issuerKey.jwk)) }],
});

function requestOf(method: string, path: string, namespace = 'countersign-request'): RequestHead {
  const fields = { serverKey, method, path, time, nonce: '0'.repeat(32), digest: bodyDigest(BODY) };
  return {
    method,
    url: path,
    headers: { authorization: signatureHeader(fields, signed(keyFile, requestMessage(fields), namespace)) },
  };
}
const [READ, WRITE] = [
  requestOf('GET', '/v1/changes?environment=production'),
  requestOf('POST', '/v1/changes'),
];
const outcome = (request: RequestHead, options = optionsOf()): Promise<string | undefined> =>
  identify(request, options).then(
    ({ person }) => person?.name,
    (error) => messageOf(error).replace('the caller is refused: ', ''),
  );
const after = (seconds: number) => optionsOf({ now: new Date(NOW.getTime() + seconds * 1_000) });

describe('an SSH signature', () => {
  it('names the owner of the key, and covers the body', async () => {
    const caller = await identify(WRITE, optionsOf());
    expect(caller).toEqual({
      person: alice,
      oidc: [],
      sshKey: line.split(' ', 2).join(' '),
      checkBody: expect.any(Function),
    });
    caller.checkBody(BODY);
    expect(() => caller.checkBody(Buffer.from('[]'))).toThrow('the SSH signature is for another body');
  });

  it('is refused for another server, method, query or namespace', async () => {
    const all = [
      outcome(READ, optionsOf({ serverKey: Buffer.from('another key') })),
      outcome({ ...READ, method: 'POST' }),
      outcome({ ...READ, url: '/v1/changes?environment=other' }),
      outcome(requestOf('GET', '/v1/changes', 'countersign')),
    ];
    expect(await Promise.all(all)).toEqual(
      all.map(() => 'the SSH signature is not for this request to this server'),
    );
    expect(await outcome({ ...READ, headers: { authorization: 'SSHSIG 1.2' } })).toBe(
      'the SSH signature is malformed',
    );
  });

  it('counts once for a change, and again and again for a read', async () => {
    const [options, applied] = [optionsOf(), requestOf('POST', '/v1/applied?environment=production')];
    const results = [];
    for (const request of [WRITE, WRITE, READ, READ, applied, applied])
      results.push(await outcome(request, options));
    expect(results).toEqual([
      'alice',
      'the SSH signature was used before',
      'alice',
      'alice',
      'alice',
      'alice',
    ]);
    expect(await outcome(WRITE, optionsOf({ uses: { use: async () => 'full' } }))).toBe(
      'too many signatures are remembered to accept another one',
    );
  });

  it('lasts 5 minutes for a change and 10 for a read, and may be a minute early', async () => {
    const holds = (request: RequestHead, seconds: readonly number[]) =>
      Promise.all(seconds.map(async (one) => (await outcome(request, after(one))) === 'alice'));
    expect(await holds(WRITE, [-61, -60, 299, 300])).toEqual([false, true, true, false]);
    expect(await holds(READ, [599, 600])).toEqual([true, false]);
  });

  it('is refused as soon as its key is removed or has ended', async () => {
    const key = {
      name: 'k',
      publicKey: line,
      uses: ['approval'],
      environments: ['*'],
      notAfter: '2026-11-24T11:00:00Z',
    };
    const projects: readonly Project[] = [
      { ...project, people: [{ name: 'alice' }] },
      { ...project, people: [{ name: 'alice', keys: ['k'] }], trust: { keys: [key] } },
    ];
    for (const one of projects)
      expect(await outcome(READ, optionsOf({ project: one }))).toMatch(
        /^the key SHA256:\S+ belongs to nobody in the Project of the server, or has ended$/,
      );
  });
});

it('accepts the token of a login only if its nonce names this server', async () => {
  const withNonce = async (nonce: string | undefined) => {
    const token = await sign(issuerKey, {
      iss: ISSUER,
      sub: 'a-1',
      aud: AUDIENCE,
      iat: time,
      exp: time + 60,
      nonce,
    });
    return outcome({ ...READ, headers: { authorization: `Bearer ${token}` } });
  };
  for (const address of ['', 'https://cs.example'])
    expect(await withNonce(`${loginPrefix(serverKey, address)}random`)).toBe('alice');
  const others = [loginPrefix(Buffer.from('another key')), loginPrefix(serverKey, 'https://relay.example')];
  for (const nonce of [...others.map((prefix) => `${prefix}random`), 'a'.repeat(43), undefined])
    expect(await withNonce(nonce)).toBe(
      'the token comes from the login of a person, and was not issued for this server',
    );
});

it('requires a role for /v1/applied if the Project has a server, and hides which environments exist', async () => {
  const environments = new Map([
    ['production', 'verified'],
    ['other', 'any'],
  ] as const);
  const ask = (request: RequestHead, name: string) =>
    verifyReader(request, name, { ...optionsOf(), environments }).then(() => 'read', messageOf);
  const refusal = 'the caller is refused: it has no role in an environment of that name';
  expect(await Promise.all(['production', 'other', 'missing'].map((name) => ask(READ, name)))).toEqual([
    'read',
    refusal,
    refusal,
  ]);
  expect(await ask({ headers: {} }, 'other')).toBe(
    'the caller is refused: an id token or an SSH signature is required',
  );
});
