// SPDX-License-Identifier: Apache-2.0
// `countersign protect` with accounts and jobs of GitLab and GitHub, and with the organisation's login.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { forgeNamed, jobIssuer } from '../../../cli/protect/hosts.ts';
import { UI_CALLBACK } from '../../../cli/protect/issuers.ts';
import { CALLBACK_PATH } from '../../../ui/access/paths.ts';
import { ensureCertificate } from '../../../webhook/registration/tls/certificate.ts';
import { fixedLine, lineOf } from '../../attest/ssh/openssh.ts';
import { openScene, refusal } from './scene.ts';

const { forge, home, run, text, stated } = await openScene();
const BOB = 'protect shop --approvers gitlab:bob --need 1';
const keysOfBob = (): unknown => stated().people?.[0]?.ssh;

describe('an account', () => {
  it('keeps its pinned keys until --refresh-keys, which leaves the keys from files', async () => {
    await run('protect shop --approvers gitlab:bob,bob=dave.pub --need 1');
    forge.accounts.set('bob', { id: 41, keys: [fixedLine('new')] });
    await run(BOB);
    expect(keysOfBob()).toEqual([`${fixedLine('bob')} gitlab.com`, fixedLine('dave')]);
    await run(`${BOB} --refresh-keys`);
    expect(keysOfBob()).toEqual([fixedLine('dave'), `${fixedLine('new')} gitlab.com`]);
  });

  it('is refused if its user name has passed to another account', async () => {
    await run(BOB);
    forge.accounts.set('bob', { id: 99, keys: [fixedLine('new')] });
    expect(refusal(await run(`${BOB} --refresh-keys`))).toEqual([
      2,
      '"gitlab:bob" is now account 99, which is not the pinned account',
    ]);
  });

  it('is not mistaken for another whose user name gives the same name', async () => {
    forge.accounts.set('bob_', { id: 99, keys: [fixedLine('new')] });
    await run(BOB);
    expect(refusal(await run('protect shop --approvers gitlab:bob_ --need 1'))).toEqual([
      2,
      'bob already has another account on gitlab.com, so "gitlab:bob_" may be somebody else',
    ]);
  });

  it('loses expired keys and DSA keys in GitLab, and gains signing keys in GitHub', async () => {
    const keys = [
      { key: fixedLine('old'), expires: '2026-11-24T00:00:00.000Z' },
      lineOf('ssh-dss', 'p'),
      fixedLine('bob'),
    ];
    forge.accounts.set('bob', { id: 41, keys });
    forge.accounts.set('carol', { id: 42, keys: [], signingKeys: [fixedLine('carol')] });
    const { err } = await run('protect shop --approvers gitlab:Bob,bob=github:carol --need 1');
    expect(keysOfBob()).toEqual([`${fixedLine('bob')} gitlab.com`, `${fixedLine('carol')} github.com`]);
    expect(err).toMatch(/^note: key .* expired on 2026-11-24; it is left out\nnote: a key .* DSA .*\n$/);
  });

  it('is fetched from your own forge with its token, after a short rate limit', async () => {
    forge.refusals.push({ status: 429, headers: { 'retry-after': '1' } });
    await run(BOB, { GITLAB_HOST: forge.url, GITLAB_TOKEN: 'secret' });
    expect([stated().people?.[0]?.identities, forge.requests]).toEqual([
      [{ issuer: forge.url, subject: '41', username: 'bob' }],
      ['/api/v4/users Bearer secret', '/api/v4/users Bearer secret', '/api/v4/users/41/keys Bearer secret'],
    ]);
  });

  it.each([
    [{ status: 401 }, /answers 401.*\nhint: set GITLAB_HOST, and GITLAB_TOKEN/],
    [{ status: 429, headers: { 'retry-after': '900' } }, /asks to wait 900 s.*\nhint: try again later/],
  ])('that the forge withholds is an error that names the token (%#)', async (response, message) => {
    forge.refusals.push(response);
    expect(await run(BOB)).toEqual({ exit: 5, out: '', err: expect.stringMatching(message) });
  });
});

describe('the forge of a prefix', () => {
  const TOKENS = { GITLAB_TOKEN: 'lab', GH_TOKEN: 'hub', GH_ENTERPRISE_TOKEN: 'own' };
  const OWN = 'https://git.example';

  it.each([
    ['gitlab', {}, 'https://gitlab.com/api/v4', 'lab', 'https://gitlab.com'],
    ['gitlab', { CI_SERVER_URL: `${OWN}/lab/` }, `${OWN}/lab/api/v4`, 'lab', `${OWN}/lab`],
    ['git.example', { GITLAB_HOST: 'git.example' }, `${OWN}/api/v4`, 'lab', OWN],
    ['gitlab.example', {}, 'https://gitlab.example/api/v4', undefined, 'https://gitlab.example'],
    ['github', {}, 'https://api.github.com', 'hub', 'https://token.actions.githubusercontent.com'],
    ['github', { GH_HOST: 'git.example' }, `${OWN}/api/v3`, 'own', `${OWN}/_services/token`],
    ['github', { GITHUB_API_URL: `${OWN}/api/v3` }, `${OWN}/api/v3`, 'own', `${OWN}/_services/token`],
    ['shop.ghe.com', {}, 'https://api.shop.ghe.com', undefined, 'https://token.actions.shop.ghe.com'],
  ])('%s with %j is %s, and only a configured one gets a token', (prefix, env, api, token, jobs) => {
    const found = forgeNamed(prefix, { ...TOKENS, ...env }, []);
    expect([found.api, found.token, jobIssuer(found).issuer]).toEqual([api, token, jobs]);
  });
});

it('a project becomes a deployer with its issuer, and approvers whom its jobs cannot recognise are named', async () => {
  const { err } = await run(
    'protect shop --approvers github:bob,carol.pub --need 2 --deployers github:shop/web',
  );
  const issuer = 'https://token.actions.githubusercontent.com';
  expect([stated().environments[0]?.deployers, stated().issuers]).toEqual([
    [{ issuer: 'github', project: 'shop/web' }],
    [
      {
        name: 'github',
        issuer,
        audience: 'countersign',
        kind: 'github',
        jwks: { url: `${issuer}/.well-known/jwks` },
      },
    ],
  ]);
  expect(err.match(/^warning: .*/gm)).toEqual([
    expect.stringContaining(`jobs of ${issuer} cannot recognise "carol", who`),
    expect.stringContaining('a job that is started by one of "bob", "carol" can never get its approvals'),
  ]);
});

describe('--login', () => {
  const roots = getCACertificates();
  const provider = createServer((request, response) => {
    response.statusCode = request.url === '/.well-known/openid-configuration' ? 200 : 404;
    const [authorization_endpoint, token_endpoint, jwks_uri] = ['auth', 'token', 'keys'].map(
      (path) => issuer + path,
    );
    response.end(
      JSON.stringify({
        issuer,
        authorization_endpoint,
        token_endpoint,
        jwks_uri,
        scopes_supported: ['openid', 'groups'],
      }),
    );
  });
  let issuer = '';
  beforeAll(async () => {
    const { key, cert, caCert } = await ensureCertificate({
      directory: join(home, 'tls'),
      names: ['localhost'],
      now: new Date(),
    });
    provider.setSecureContext({ key, cert });
    setDefaultCACertificates([caCert]);
    await once(provider.listen(0, '127.0.0.1'), 'listening');
    const address = provider.address();
    issuer = `https://localhost:${typeof address === 'object' ? address?.port : ''}/`;
    writeFileSync(join(home, '.gitconfig'), '[user]\nemail = Alice@shop.example\n');
  });
  afterAll(() => {
    setDefaultCACertificates(roots);
    provider.closeAllConnections();
    provider.close();
  });
  const login = (approvers: string, url = issuer.slice(0, -1)): string =>
    `protect shop --approvers ${approvers} --need 2 --login ${url} --client-id cs`;

  it('names people by address and by group, makes the caller known by Git, and prints the redirect addresses', async () => {
    const { out } = await run(login('bob@shop.example,group:sre'));
    const before = text();
    expect(stated()).toMatchObject({
      environments: [{ deployers: ['alice'] }],
      issuers: [{ name: 'login', issuer, audience: 'cs', kind: 'generic' }],
      login: {
        issuer: 'login',
        environments: ['*'],
        scopes: ['groups'],
        groups: { map: { sre: ['production-approvers'] } },
      },
      people: [
        { name: 'bob', groups: ['production-approvers'], email: 'bob@shop.example' },
        { name: 'alice', email: 'alice@shop.example' },
      ],
    });
    expect(out).toMatch(
      /command line {2}http:\/\/127.0.0.1:18250\/callback\n {2}browser +https:\/\/SERVER\/ui\/callback/,
    );
    expect(UI_CALLBACK).toBe(CALLBACK_PATH);
    await run(login('bob@shop.example,group:sre'));
    expect(text()).toBe(before);
    await run('protect shop --approvers bob,carol@shop.example --need 2');
    expect(stated().login?.groups).toBeUndefined();
  });

  it('pins the account at the provider of somebody who also has a key', async () => {
    await run(login('bob.pub,bob=login:auth0|41,group:sre'));
    const before = text();
    expect(stated().people?.[0]).toMatchObject({
      name: 'bob',
      identities: [{ issuer, subject: 'auth0|41' }],
    });
    await run(login('bob.pub,bob=login:auth0|41,group:sre'));
    expect(text()).toBe(before);
  });

  it.each([
    ['alice+x@shop.example,bob@shop.example', /changes of alice could never get that many/],
    ['bob@shop.example,bob@other.example', /^bob already has another e-mail address/],
    ['bob.pub,group:sre', /^bob has no account at the provider, and could count again/],
    ['bob.pub,bob@shop.example,group:sre', /^bob has no account at the provider, and could count again/],
    ['bob=login:1,carol=login:1', /^"carol=login:1" names somebody whom the Project lists as bob/],
  ])('refuses the approvers %s', async (approvers, message) => {
    expect(refusal(await run(login(approvers)))).toEqual([2, expect.stringMatching(message)]);
  });

  it('refuses an address without a discovery document, and one without https', async () => {
    expect([
      refusal(await run(login('group:sre', `${issuer}other`))),
      refusal(await run(login('group:sre', forge.url))),
    ]).toEqual([
      [5, expect.stringMatching(/^cannot use the login .* answered 404/)],
      [2, `issuer "${forge.url}" must be an https URL without a query`],
    ]);
  });
});
