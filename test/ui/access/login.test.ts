// SPDX-License-Identifier: Apache-2.0
// Logging in and signing, against a real provider.
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { loginEvidence, nonceOf, verifyLogin } from '../../../attest/login/index.ts';
import { fixedKeyring } from '../../../attest/tokens/index.ts';
import { type Client, openClient, type PageResponse } from '../client.ts';
import { ISSUER, startProvider, type TestProvider } from '../provider.ts';
import { headingOf, type Served, serveApp } from './fixture.ts';

const GROUPS = Array.from(
  { length: 600 },
  (_, index) => `0192f1c4-0000-7000-8000-${String(index).padStart(12, '0')}`,
);
const HOSTILE = '<b>"eve"</b>';
const accounts = {
  alice: { email: 'alice@shop.example', groups: ['shop'] },
  carol: { email: 'carol@shop.example', groups: GROUPS },
  dave: { roles: GROUPS },
  [HOSTILE]: {},
};
const person = (name: string): string =>
  `{name: ${name}, identities: [{issuer: '${ISSUER}', subject: ${name}}]}`;
const VIEWER = 'viewers: [{from: [alice], environments: [staging]}]';
const CALLBACK = /\/ui\/callback/;

let served: Served;
let provider: TestProvider;
let client: Client;

function useProject({ ui = VIEWER, people = ['alice', 'carol'], from = provider } = {}): void {
  served.put('jwks.json', from.jwks);
  served.useProject(`${from.yaml}
environments:
  - {name: staging, tier: staging}
  - {name: production, tier: production, approvals: [{role: security, count: 1, from: [carol]}]}
people: [${people.map(person)}]
ui: {${ui}}`);
}

beforeAll(async () => {
  [served, provider] = await Promise.all([serveApp(), startProvider({ accounts })]);
});
beforeEach(() => {
  served.state.laterMs = 0;
  served.restart();
  useProject();
  client = openClient(served.url);
});
afterAll(() => Promise.all([served.close(), provider.close()]));

const visitor = async () => JSON.parse((await client.get('/v1/echo')).text).visitor;
const queryOf = (address: string | null) => new URL(address ?? '').searchParams;
/** Logs in at the provider, and stops before the browser returns. */
const atProvider = async (begun: PageResponse, account: string, browser = client): Promise<string> => {
  browser.account = account;
  return (await browser.follow(begun, CALLBACK)).url;
};
const redirected = (to: string): PageResponse => ({
  status: 303,
  headers: new Headers({ location: to }),
  text: '',
  url: to,
});

describe('a login', () => {
  it('returns to the requested page, with the roles of the person', async () => {
    const refused = await client.get('/ui/echo/a?b=c');
    expect(headingOf(refused)).toBe('401 Log in to continue');
    client.account = 'alice';
    const { url } = await client.get(/href="([^"]+)">Log in</.exec(refused.text)?.[1] ?? '');
    expect(url).toBe(`${served.url}/ui/echo/a?b=c`);
    expect(await visitor()).toEqual({
      how: 'login',
      name: 'alice',
      person: 'alice',
      scope: ['staging'],
      approves: [],
      isAdministrator: false,
    });
  });

  it('can switch to another account', async () => {
    await client.logIn('alice');
    client.account = 'carol';
    expect(headingOf(await client.get('/ui/login'))).toBe('200 Hello alice');
    expect(headingOf(await client.get('/ui/login?other=account'))).toBe('200 Hello carol');
  });

  it('is finished and kept by another replica, and its secrets reach no log', async () => {
    served.logs.length = 0;
    const back = await atProvider(await client.send('/ui/login'), 'alice');
    served.restart();
    await client.send(back);
    served.restart();
    expect(headingOf(await client.get('/ui'))).toBe('200 Hello alice');
    expect(served.logs).toEqual([{ level: 'info', event: 'ui', action: 'login', person: 'alice' }]);
  });

  it('works only in the browser that began it, once, and for 15 minutes', async () => {
    const back = await atProvider(await client.send('/ui/login'), 'alice');
    const stale = '401 This login has expired, or began in another browser';
    const other = openClient(served.url);
    expect(headingOf(await other.get(back))).toBe(stale);
    await other.send('/ui/login');
    expect(headingOf(await other.get(back))).toBe(stale);
    served.state.laterMs = 15 * 60_000;
    expect(headingOf(await client.get(back))).toBe(stale);
    served.state.laterMs = 0;
    expect(headingOf(await client.get(back))).toBe('200 Hello alice');
    expect(headingOf(await client.get(back))).toBe(
      '401 The login failed: the provider answered "invalid_grant: grant request is invalid"',
    );
  });

  it('refuses a token with another nonce, an expired token, and a response from another provider', async () => {
    const to = (await client.send('/ui/login')).headers.get('location') ?? '';
    const back = (address: string) => atProvider(redirected(address), 'alice');
    expect(headingOf(await client.get(await back(to.replace('nonce=', 'nonce=a'))))).toBe(
      '401 The login failed: the provider issued the token for another request',
    );
    expect(headingOf(await client.get((await back(to)).replace(/iss=[^&]*/, 'iss=a')))).toBe(
      '401 The login failed: the response comes from another provider',
    );
    served.state.laterMs = 14 * 60_000;
    expect(headingOf(await client.get(await back(to)))).toMatch(
      /^401 The login failed: the token expired at /,
    );
  });

  it('that the provider refuses shows the reason', async () => {
    expect(headingOf(await client.logIn('nobody'))).toBe(
      '401 The login failed: the provider answered "access_denied: no such account"',
    );
  });

  it('begins at the address that the provider returns to', async () => {
    const { headers } = await served.raw('/ui/login?next=%2Fui%2Fa', { host: 'localhost' });
    expect(headers.location).toBe(`${served.url}/ui/login?next=%2Fui%2Fa`);
  });

  it('sets a host-only cookie on https', async () => {
    served.restart({ address: { url: 'https://site.example', isLocal: false } });
    const { headers } = await served.raw('/ui/login', {
      host: 'site.example',
      'user-agent': 'AppleWebKit/605',
    });
    expect(headers['set-cookie']).toEqual([
      expect.stringMatching(
        /^__Host-countersign-login=[\w-]{43}; Max-Age=900; Path=\/; HttpOnly; Secure; SameSite=Lax$/,
      ),
    ]);
    expect(queryOf(headers.location).get('redirect_uri')).toBe('https://site.example/ui/callback');
  });

  it('says so if the provider is down', async () => {
    const from = await startProvider({ accounts });
    await from.close();
    useProject({ from });
    expect(headingOf(await client.logIn('alice'))).toMatch(/^503 The login provider cannot be used: /);
  });

  it.each(['client_secret_basic', 'client_secret_post'] as const)(
    'sends a secret from a file by %s',
    async (method) => {
      const from = await startProvider({ accounts, secret: { value: 'a+b:c%d', method } });
      try {
        useProject({ from });
        expect((await client.logIn('alice')).text).toContain(
          'COUNTERSIGN_LOGIN_SECRET_FILE must name its file',
        );
        served.env['COUNTERSIGN_LOGIN_SECRET_FILE'] = served.put('secret', 'a+b:c%d\n');
        expect(headingOf(await client.logIn('alice'))).toBe('200 Hello alice');
      } finally {
        delete served.env['COUNTERSIGN_LOGIN_SECRET_FILE'];
        await from.close();
      }
    },
  );

  it('maps claims to a user of the cluster, also with 600 groups', async () => {
    useProject({
      ui: `${VIEWER}, clusterUser: {username: {claim: email, prefix: ''}, groups: {claim: groups, prefix: ''}, scopes: [email, groups]}`,
    });
    await client.logIn('alice');
    expect((await visitor()).clusterUser).toEqual({ user: 'alice@shop.example', groups: ['shop'] });
    await client.logIn('carol');
    expect((await visitor()).clusterUser).toEqual({ user: 'carol@shop.example', groups: GROUPS });
    expect(Math.max(...[...client.cookies.values()].map(({ length }) => length))).toBeLessThan(4000);
  });
});

describe('a login without a role', () => {
  it('sees the lines to add, as text, and nothing from the Project', async () => {
    const page = await client.logIn(HOSTILE);
    expect(headingOf(page)).toBe('403 You have no access yet');
    expect(page.text).toContain('subject: &quot;&lt;b&gt;\\&quot;eve\\&quot;&lt;/b&gt;&quot;');
    expect(page.text).not.toMatch(/staging|production|carol/);
    expect(JSON.parse((await client.get('/v1/echo')).text).error.message).toBe(
      'the Project lists no person with this login',
    );
    expect(headingOf(await client.post('/ui/logout'))).toBe('401 Log in to continue');
  });

  it('gets in as soon as the Project gives the person a role', async () => {
    useProject({ ui: '' });
    expect((await client.logIn('alice')).text).toContain('- from: [alice]');
    useProject();
    expect(headingOf(await client.get('/ui'))).toBe('200 Hello alice');
  });

  it('replaces the access of a removed person at once, also on an open stream', async () => {
    await client.logIn('alice');
    const cookie = [...client.cookies].map((pair) => pair.join('=')).join('; ');
    const stream = await fetch(`${served.url}/ui/stream`, { headers: { cookie } });
    const ended = stream.text().catch(() => 'cut');
    useProject({ ui: '', people: ['carol'] });
    expect(await ended).toBe('cut');
    expect(headingOf(await client.get('/ui'))).toBe('403 You have no access yet');
  });
});

describe('a signature', () => {
  let token = '';
  beforeEach(async () => {
    token = /name="form-token" value="([^"]+)"/.exec((await client.logIn('carol')).text)?.[1] ?? '';
  });
  const begin = () =>
    client.send('/ui/sign', { method: 'POST', body: new URLSearchParams({ 'form-token': token }) });
  const UNKNOWN = /^409 This signature is no longer open$/;

  it("verifies offline, and its token is not accepted as a job's token", async () => {
    const { file, name } = JSON.parse((await client.post('/ui/sign')).text);
    const { payload, idToken } = JSON.parse(file);
    const statement = Buffer.from(payload, 'base64');
    expect([name, file]).toEqual(['carol', loginEvidence(statement, idToken)]);
    const keyring = fixedKeyring(Buffer.from(provider.jwks));
    const issuer = {
      name: 'work',
      issuer: ISSUER,
      audience: provider.clientId,
      kind: 'generic',
      keyring,
    } as const;
    const verdict = await verifyLogin(Buffer.from(file), issuer, {
      statedAt: () => new Date(),
      now: new Date(),
    });
    expect(verdict).toEqual({
      ok: true,
      issuer: ISSUER,
      subject: 'carol',
      payload: statement,
      idToken,
      token: expect.objectContaining({ subject: 'carol' }),
    });
    expect((await client.get('/v1/decisions/1', { authorization: `Bearer ${idToken}` })).status).toBe(401);
  });

  it('works with a provider that lists 600 roles in every token', async () => {
    useProject({ ui: 'administrators: [dave]', people: ['carol', 'dave'] });
    await client.logIn('dave');
    expect(JSON.parse((await client.post('/ui/sign')).text).file.length).toBeGreaterThan(30_000);
  });

  it("and a login never accept each other's authorization code", async () => {
    const login = await client.send('/ui/login');
    expect(queryOf(login.headers.get('location')).get('nonce')).toMatch(/^login\./);
    expect(nonceOf(Buffer.from('any statement'))).toMatch(/^[\w-]{43}$/);
    const [ofLogin, ofSignature] = [
      await atProvider(login, 'carol'),
      await atProvider(await begin(), 'carol'),
    ];
    const withCode = (address: string, from: string) =>
      address.replace(/code=[^&]*/, `code=${queryOf(from).get('code')}`);
    expect((await client.get(withCode(ofSignature, ofLogin))).status).toBe(401);
    expect((await client.get(withCode(ofLogin, ofSignature))).status).toBe(401);
  });

  it('is refused if another person logs in at the provider', async () => {
    const back = await atProvider(await begin(), 'alice', openClient(served.url));
    expect(headingOf(await client.get(back))).toBe(
      '403 The provider logged in another person than this session belongs to',
    );
  });

  it('is finished once, in its own session, within 15 minutes', async () => {
    const back = await atProvider(await begin(), 'carol');
    const other = openClient(served.url);
    await other.logIn('carol');
    expect(headingOf(await other.get(back))).toMatch(UNKNOWN);
    served.state.laterMs = 15 * 60_000;
    expect(headingOf(await client.get(back))).toMatch(UNKNOWN);
    served.state.laterMs = 0;
    expect((await client.get(back)).status).toBe(200);
    expect(headingOf(await client.get(back))).toMatch(UNKNOWN);
  });

  it('is dropped while unfinished if the same person begins eight more', async () => {
    const [first, second] = [await begin(), await begin()];
    for (let count = 0; count < 7; count++) await begin();
    expect(headingOf(await client.follow(first))).toMatch(UNKNOWN);
    expect((await client.follow(second)).status).toBe(200);
  });

  it('with a new key of the provider adds that key to the Project, unless the Project is a published one', async () => {
    const from = await startProvider({ accounts });
    try {
      from.rotate();
      useProject({ from });
      const own = served.state.found;
      const stored = () => JSON.parse(readFileSync(`${own?.directory}/jwks.json`, 'utf8')).keys;
      const [old] = stored();
      served.state.found = own && { ...own, home: own.directory };
      expect(headingOf(await client.logIn('carol'))).toBe('200 Hello carol');
      const refused = await client.post('/ui/sign');
      expect(headingOf(refused)).toMatch(
        /^409 Nothing was signed, because nobody could verify it: the provider signs with the new key ".*", which this server cannot store: the Project is a published one/,
      );
      expect(refused.text).toContain('jwks_uri to the jwks file of issuer &quot;work&quot;');
      expect(stored()).toEqual([old]);
      served.state.found = own;
      await client.get('/ui');
      expect(JSON.parse((await client.post('/ui/sign')).text)).toMatchObject({
        name: 'carol',
        isKeyNew: true,
      });
      expect(stored()).toEqual([old, expect.objectContaining({ kty: 'EC' })]);
      expect(served.logs.filter(({ message }) => String(message).includes('commit that file'))).toHaveLength(
        1,
      );
      await client.get('/ui');
      expect(JSON.parse((await client.post('/ui/sign')).text)).toMatchObject({
        name: 'carol',
        isKeyNew: false,
      });
    } finally {
      await from.close();
    }
  });
});
