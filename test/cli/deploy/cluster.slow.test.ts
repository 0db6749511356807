// SPDX-License-Identifier: Apache-2.0
// `deploy` and `adopt` with a real server, and an API server that has only a namespace with two ConfigMaps.
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { CA, TLS } from '../../webhook/harness.ts';
import { type Office, openOffice } from '../people/office.ts';

const ANSWERS: Readonly<Record<string, object>> = {
  '/apis': { groups: [] },
  '/api/v1': {
    resources: [{ kind: 'ConfigMap', name: 'configmaps', namespaced: true, verbs: ['list', 'create'] }],
  },
  '/api/v1/namespaces': { items: [{ metadata: { name: 'shop' } }] },
  '/api/v1/namespaces/shop': { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
  '/api/v1/namespaces/shop/configmaps': {
    items: ['web', 'stray'].map((name) => ({ metadata: { name, namespace: 'shop' } })),
  },
};
const api = createServer(TLS, ({ url = '' }, response) => {
  const answer = ANSWERS[url.replace(/\?.*/, '')];
  response.writeHead(answer === undefined ? 404 : 200).end(JSON.stringify(answer ?? {}));
});

let office: Office;
beforeAll(async () => {
  office = await openOffice();
  await once(api.listen(0, '127.0.0.1'), 'listening');
  const server = `https://127.0.0.1:${Object(api.address()).port}`;
  const kubeconfig = {
    ...{ apiVersion: 'v1', kind: 'Config', 'current-context': 'a' },
    clusters: [{ name: 'a', cluster: { server, 'certificate-authority-data': btoa(CA) } }],
    users: [{ name: 'a', user: { token: 'TESTtoken' } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
  };
  writeFileSync(office.path('kubeconfig'), JSON.stringify(kubeconfig));
});
afterAll(async () => {
  api.closeAllConnections();
  api.close();
  await office.close();
});

const run = (...argv: readonly string[]) =>
  office.as('alice', [...argv, '--kubeconfig', office.path('kubeconfig')]);

it('deploy asks nobody for a chart whose namespace is missing, because no change would have that Namespace', async () => {
  mkdirSync(office.path('chart'));
  writeFileSync(office.path('chart', 'Chart.yaml'), 'apiVersion: v2\nname: web\nversion: 1.0.0\n');
  expect(await run('deploy', office.path('chart'), '--env', 'bank', '--no-wait')).toMatchObject({
    exit: 5,
    err: expect.stringContaining('the namespace "bank" does not exist, so nobody is asked [CLUSTER_REFUSED]'),
  });
});

it('adopt leaves out the objects of an application', async () => {
  const set = await office.ask('web', { web: 'one' });
  for (const person of ['bob', 'carol']) await office.as(person, ['approve', set]);
  expect(await office.admit('web', 'one')).toBe(true);
  const { out, err } = await run('adopt', '--env', 'production', '--out', office.path('adopted'));
  expect(out + err).toContain('2 objects; left out (deployed as "web": 1)');
  expect(readFileSync(office.path('adopted', 'namespace-shop.yaml'), 'utf8').match(/name: \w+/g)).toEqual([
    'name: shop',
    'name: stray',
  ]);
});
