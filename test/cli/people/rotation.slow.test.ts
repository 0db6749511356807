// SPDX-License-Identifier: Apache-2.0
// A real server and a real provider: members of a group approve in the browser and on the command line, while the provider changes its keys.
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { readDocuments } from '../../../engine/manifest/index.ts';
import { listSet } from '../../../engine/record/set.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../../project/installation.ts';
import { openConnection } from '../../../project/server/connection.ts';
import { ADDRESSES } from '../../../ui/site/index.ts';
import { ISSUER as GITLAB } from '../../attest/tokens/provider.ts';
import { freePort } from '../../postgres/server.ts';
import { plain } from '../../ui/approvals/world.ts';
import { openClient } from '../../ui/client.ts';
import { CLIENT_ID, ISSUER, startProvider, type TestProvider } from '../../ui/provider.ts';
import { podOf, type Running, remove, type Shop, serve, shopOf } from '../remote/shop.ts';
import { countersign } from '../world.ts';

jest.setTimeout(120_000);

const now = (): Date => new Date();
const member = (name: string) => ({ email: `${name}@shop.example`, email_verified: true, groups: ['sre'] });
const read = (name: string): string => readFileSync(shop.path(name), 'utf8');
let provider: TestProvider;
let shop: Shop;
let server: Running;
let pages: string;

beforeAll(async () => {
  const accounts = {
    alice: member('alice'),
    erin: member('erin'),
    finn: member('finn'),
    gus: { ...member('gus'), groups: [] },
  };
  provider = await startProvider({ accounts });
  shop = await shopOf(
    ', require: [policy, record], deployers: [{issuer: shop, project: shop/web}], approvals: [{role: approver, count: 2, from: [approvers]}], breakGlass: {from: [approvers]}',
    `  - {name: work, issuer: '${ISSUER}', audience: ${CLIENT_ID}, kind: generic}
login: {issuer: work, discovery: '${provider.discovery}', uses: [approval, break-glass], environments: ['*'], scopes: [groups], groups: {map: {sre: [approvers]}}}
people:
  - {name: alice, email: alice@shop.example, identities: [{issuer: '${GITLAB}', subject: '1'}, {issuer: '${ISSUER}', subject: alice}]}
`,
  );
  const project = read('server/countersign.yaml');
  // The first start only creates the server's keys.
  shop.put('server/countersign.yaml', project.replace('require: [policy, record], ', ''));
  await (await serve(shop)).stop();
  const { keys, logs } = JSON.parse(read('state/trust.json'));
  const name = (url: string): string => {
    const own = { url, ca: read('state/ca.pem'), key: keys[0].publicKey, log: logs[0] };
    return shop.put('server/countersign.yaml', `${project}server: ${JSON.stringify(own)}\n`);
  };
  name('https://countersign.example');
  const port = await freePort();
  server = await serve(shop, '--ui-listen', String(port));
  name(server.url);
  pages = `http://127.0.0.1:${port}`;
});
afterAll(async () => {
  await Promise.all([server?.stop(), provider.close()]);
  remove(shop);
});

const project = (): readonly string[] => ['--project', shop.path('server/countersign.yaml')];

/** Sends a request with a bearer token. */
function send(path: string, token: string, body?: object): Promise<Uint8Array> {
  const connection = openConnection({ url: new URL(server.url), ca: read('state/ca.pem'), hint: '' });
  const request = { path, resultName: 'change', ...(body && { body: Buffer.from(JSON.stringify(body)) }) };
  return connection.send(request, `Bearer ${token}`).finally(connection.close);
}

/** Runs a command as a person who completes each login. `logins` counts them. */
async function command(account: string, ...argv: readonly string[]) {
  const browser = openClient(pages);
  browser.account = account;
  let [err, logins] = ['', 0];
  const outcome = await countersign([...argv, ...project()], {
    ...{ now, homeDirectory: shop.path(account), env: {} },
    err: (text) => {
      err += text;
      const url = /log in at (http:\S+)/.exec(text)?.[1];
      if (url === undefined) return;
      logins += 1;
      void browser.get(url);
    },
  });
  return { ...outcome, err, logins };
}

async function approveInBrowser(account: string, address: string): Promise<string> {
  const client = openClient(pages);
  await client.logIn(account, address);
  const preview = await client.post(address, { answer: 'approve', role: 'approver' });
  const fields = [...preview.text.matchAll(/<input type="hidden" name="([^"]+)" value="([^"]*)">/g)];
  if (preview.status !== 200) return preview.text;
  return (
    await client.post(address, Object.fromEntries(fields.map(([, name, value = '']) => [name, plain(value)])))
  ).text;
}

it('members approve while the keys change, the requester does not, and the change verifies without the provider', async () => {
  // Alice starts the job. She is in the group of approvers, and is listed because her job and her login have different issuers.
  const source = { name: 'web.yaml', bytes: Buffer.from(podOf('web')) };
  const request = {
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'CheckRequest', application: 'web' },
    setDigest: listSet(readDocuments([source], openYamlReader(findInstallation().toolchain)), false).digest,
    files: [{ name: source.name, content: source.bytes.toString('base64') }],
  };
  const asJob = async (path: string, body?: object) =>
    JSON.parse(
      Buffer.from(
        await send(`${path}?environment=production`, (await shop.token()).ID_TOKEN, body),
      ).toString(),
    );
  const { set, ...asked } = await asJob('/v1/changes', request);
  expect(asked).toMatchObject({ state: 'waiting', requester: 'alice' });
  const address = ADDRESSES.change('production', set);
  expect((await openClient(pages).logIn('gus')).status).toBe(403);
  expect(await approveInBrowser('alice', address)).toContain('alice requested the change');
  expect(await command('alice', 'approve', set, '--yes')).toMatchObject({
    exit: 2,
    err: expect.stringContaining('nobody approves their own change'),
  });
  expect(await approveInBrowser('erin', address)).toContain('Your approval is signed');

  provider.rotate();
  // The server fetches the keys at most once in two seconds.
  await sleep(2_100);
  expect(await command('finn', 'approve')).toMatchObject({
    exit: 0,
    logins: 1,
    out: expect.stringContaining(set.slice(0, 12)),
  });
  expect(await command('finn', 'approve', set, '--yes')).toMatchObject({ exit: 0, logins: 1 });
  expect(await asJob(`/v1/changes/${set}`)).toMatchObject({ state: 'released' });

  const glass = [
    'break-glass',
    '--env',
    'production',
    '--incident',
    'INC-7',
    '--user',
    'finn',
    '--for',
    '1h',
    '--yes',
  ];
  expect(await command('finn', ...glass, '--out', shop.path('glass.json'))).toMatchObject({
    exit: 0,
    err: expect.stringContaining('counts only when the server has it'),
  });
  expect(await command('finn', 'publish', shop.path('glass.json'))).toMatchObject({ exit: 0, logins: 0 });

  const { idToken } = JSON.parse(read('glass.json'));
  for (const route of ['check', 'applied', 'changes', 'statements', 'rollbacks'])
    await expect(send(`/v1/${route}?environment=production`, idToken, {})).rejects.toThrow(
      / 401 .*the login of a person/,
    );
  for (const route of ['changes', 'statements', 'applications/web', 'decisions'])
    await expect(send(`/v1/${route}?environment=production`, idToken)).rejects.toThrow(
      / 401 .*the login of a person/,
    );
  expect((await openClient(pages).get('/v1/decisions', { authorization: `Bearer ${idToken}` })).status).toBe(
    401,
  );

  await provider.close();
  const bundle = readdirSync(shop.path('state/changes')).find((name) => name.startsWith('change-'));
  const verify = ['verify', 'change', shop.path(`state/changes/${bundle}`), '--env', 'production'];
  expect(await command('auditor', ...verify)).toMatchObject({
    exit: 0,
    err: '',
    out: expect.stringContaining('erin@shop.example'),
  });
});
