// SPDX-License-Identifier: Apache-2.0
// The web UI of two replicas over one ledger in PostgreSQL, with a real login provider.
import { appendFileSync, copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { requestChange } from '../../cli/server/changes.ts';
import type { ChangeView } from '../../engine/delivery/request/view.ts';
import { readDocuments } from '../../engine/manifest/index.ts';
import { listSet } from '../../engine/record/set.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { openConnection } from '../../project/server/connection.ts';
import { ISSUER as JOBS } from '../attest/tokens/provider.ts';
import { type Running, remove, type Shop, serve, shopOf } from '../cli/remote/shop.ts';
import { countersign, type Outcome } from '../cli/world.ts';
import { plain } from '../ui/approvals/world.ts';
import { type Client, openClient } from '../ui/client.ts';
import { CLIENT_ID, ISSUER, startProvider, type TestProvider } from '../ui/provider.ts';
import { freePort, HAS_POSTGRES, type Server, startServer } from './server.ts';

jest.setTimeout(120_000);

interface Replica extends Running {
  /** The origin of its pages. */
  readonly pages: string;
  /** The file with the certificate of its CA. */
  readonly ca: string;
}

const suite = HAS_POSTGRES ? describe : describe.skip;
const now = (): Date => new Date();
let database: Server;
let provider: TestProvider;
let shop: Shop;
let first: Replica;
let second: Replica;

/** Each replica has its own state folder, and all sign with one key. */
async function startReplica(name: string, ledger: string): Promise<Replica> {
  const port = await freePort();
  const own = { ...shop, path: (path: string) => shop.path(path === 'state' ? name : path) };
  const flags = ['--ledger', ledger, '--key', shop.path('keys/.countersign/key.pem')];
  const running = await serve(own, ...flags, '--ui-listen', String(port));
  return { ...running, pages: `http://127.0.0.1:${port}`, ca: shop.path(`${name}/ca.pem`) };
}

beforeAll(async () => {
  if (!HAS_POSTGRES) return;
  [database, provider] = [await startServer(), await startProvider({ accounts: { bob: {} } })];
  shop = await shopOf(
    `, approvals: [{role: security, count: 1, from: [bob]}]}
  - {name: live, tier: production, namespaces: [live], require: [policy, record], deployers: [alice], approvals: [{role: security, count: 1, from: [bob]}]`,
    `  - {name: work, issuer: '${ISSUER}', audience: ${CLIENT_ID}, kind: generic, jwks: {file: login.json}}
login: {issuer: work, discovery: '${provider.discovery}', uses: [approval], environments: [production, live]}
people:
  - {name: alice, identities: [{issuer: '${JOBS}', subject: '1'}]}
  - {name: bob, identities: [{issuer: '${ISSUER}', subject: bob}]}
recordSources: [{ledger: own}]
`,
  );
  shop.put('server/login.json', provider.jwks);
  await countersign(['init', shop.path('keys')]);
  const ledger = await database.database();
  // The first start makes the ledger, which the Project must trust before the server accepts its own change bundles.
  await (await startReplica('first', ledger)).stop();
  const { keys, logs } = JSON.parse(readFileSync(shop.path('first/trust.json'), 'utf8'));
  appendFileSync(shop.path('server/countersign.yaml'), `trust: ${JSON.stringify({ keys, logs })}\n`);
  first = await startReplica('first', ledger);
  mkdirSync(shop.path('second'), { mode: 0o700 });
  copyFileSync(shop.path('first/ledger.key'), shop.path('second/ledger.key'));
  second = await startReplica('second', ledger);
});
afterAll(async () => {
  if (!HAS_POSTGRES) return;
  await Promise.all([first?.stop(), second?.stop(), provider.close()]);
  await database.stop();
  remove(shop);
});

async function check({ url, ca }: Replica): Promise<Outcome> {
  const job = ['check', shop.path('job/web.yaml'), '--env', 'production', '--id-token', 'ID_TOKEN'];
  const server = ['--server', url, '--server-ca', ca, '--unverified'];
  return countersign([...job, ...server], { env: await shop.token(), now });
}

/** Requests a ConfigMap as `deploy` does. */
async function request({ url, ca }: Replica, colour: string): Promise<ChangeView> {
  const bytes = Buffer.from(
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: live}\ndata: {colour: ${colour}}\n`,
  );
  const documents = readDocuments(
    [{ name: 'web.yaml', bytes }],
    openYamlReader(findInstallation().toolchain),
  );
  const body = {
    ...{
      apiVersion: 'countersign.dev/v1alpha1',
      kind: 'CheckRequest',
      application: 'web',
      reason: 'A new colour',
    },
    ...{
      setDigest: listSet(documents, false).digest,
      files: [{ name: 'web.yaml', content: bytes.toString('base64') }],
    },
  };
  const connection = openConnection({ url: new URL(url), ca: readFileSync(ca, 'utf8'), hint: '' });
  const bearer = `Bearer ${(await shop.token()).ID_TOKEN}`;
  return requestChange({ call: (one) => connection.send(one, bearer) }, 'live', body).finally(
    connection.close,
  );
}

/** The HTTP status, the status of the decision and the next step, as a job gets them. */
async function poll({ pages }: Replica, id: string): Promise<string> {
  const authorization = `Bearer ${(await shop.token()).ID_TOKEN}`;
  const answer = await openClient(pages).send(`/v1/decisions/${id}`, { headers: { authorization } });
  const { status, next } = JSON.parse(answer.text);
  return [answer.status, status, next].join(' ').trim();
}

/** Another replica learns of a statement, and of a database that is back, within seconds. */
async function pollUntil(wanted: string, replica: Replica, id: string): Promise<void> {
  for (let tries = 0; tries < 150 && (await poll(replica, id)) !== wanted; tries++) await sleep(200);
  expect(await poll(replica, id)).toBe(wanted);
}

async function approve(bob: Client, address: string): Promise<string> {
  await bob.get(address);
  const preview = await bob.post(address, { answer: 'approve', role: 'security' });
  const fields = [...preview.text.matchAll(/<input type="hidden" name="([^"]+)" value="([^"]*)">/g)];
  const form = Object.fromEntries(fields.map(([, name, value = '']) => [name, plain(value)]));
  return (await bob.post(address, form)).text;
}

suite('the web UI of replicas that share a ledger in PostgreSQL', () => {
  let id = '';
  let bob: Client;

  it('counts on one replica an approval that was signed on the other', async () => {
    const denied = await check(first);
    id = /\/ui\/decisions\/([\w-]+)\n$/.exec(denied.out)?.[1] ?? '';
    expect([denied.exit, await poll(second, id)]).toEqual([1, '200 pending wait']);

    bob = openClient(second.pages);
    const page = await bob.logIn('bob', `/ui/decisions/${id}`);
    expect(await approve(bob, page.url)).toContain('Your approval is signed');

    await pollUntil('200 pending check-again', first, id);
    expect((await check(first)).exit).toBe(0);
    expect([await poll(first, id), await poll(second, id)]).toEqual(['200 allow apply', '200 allow apply']);
  });

  it('shows on one replica what was requested on the other, and releases it after an approval in the browser', async () => {
    const [older, newer] = [await request(first, 'one'), await request(first, 'two')];
    const pathOf = ({ page = '' }: ChangeView): string => new URL(page).pathname;
    const shows = async (view: ChangeView, text: string): Promise<string> => {
      const read = async () => (await bob.get(pathOf(view))).text;
      for (let tries = 0; tries < 150 && !(await read()).includes(text); tries++) await sleep(200);
      expect(await read()).toContain(text);
      return read();
    };
    expect(pathOf(newer)).toBe(`/ui/changes/live/${newer.set.slice(0, 12)}`);
    expect(await shows(older, 'A newer request has superseded it')).not.toContain('value="approve"');
    expect(await shows(newer, `countersign approve ${newer.set.slice(0, 12)}`)).toMatch(
      /A new colour.*colour: two/s,
    );
    expect(await approve(bob, `/ui/changes/live/${newer.set}`)).toContain('Your approval is signed');
    expect(await shows(newer, 'is released in live')).not.toMatch(/check again|new check/i);
  });

  it('serves every other page and list', async () => {
    const pages = ['', '/deployments', '/deployments/production', '/decisions', '/approvals', '/policies'];
    const lists = ['deployments', 'approvals', 'records', 'records/0', 'reports/summary'];
    for (const address of [...pages.map((one) => `/ui${one}`), ...lists.map((one) => `/v1/${one}`)])
      expect([address, (await bob.get(address)).status]).toEqual([address, 200]);
  });

  it('offers the files that verify a record of the other replica', async () => {
    const { allowedBy } = JSON.parse((await bob.get(`/v1/decisions/${id}`)).text);
    const address = `/ui/decisions/${allowedBy.id}`;
    for (const name of ['record.json', 'set.txt', 'trust.json'])
      shop.put(`proof/${name}`, (await bob.get(`${address}/${name}`)).text);
    const [, command = ''] = /countersign (verify record [^<\n]+)/.exec((await bob.get(address)).text) ?? [];
    const words = command
      .split(' ')
      .map((word) => (word.endsWith('.json') ? shop.path(`proof/${word}`) : word));
    expect(await countersign(words)).toMatchObject({
      exit: 0,
      out: expect.stringContaining('verified, allowed'),
    });
  });

  it('shows no allow while the database is down, and recovers when it is back', async () => {
    await database.crash();
    expect(await poll(second, id)).toBe('503');
    await database.start();
    await pollUntil('200 allow apply', second, id);
  });
});
