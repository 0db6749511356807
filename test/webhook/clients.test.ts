// SPDX-License-Identifier: Apache-2.0
// A server that requires a client certificate for admissions, with and without reader threads.
import { Agent, type RequestOptions, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, describe, expect, it } from '@jest/globals';
import { packEnvironmentRules } from '../../engine/evaluate/packed.ts';
import { jobWarnings } from '../../webhook/api/warnings.ts';
import { DEFAULT_LIMITS } from '../../webhook/http/limits.ts';
import { certificatesIn, openClientGuard } from '../../webhook/server/connections/clients.ts';
import { httpsServer, listen } from '../../webhook/server/connections/https.ts';
import { openReaders } from '../../webhook/server/connections/readers.ts';
import { openClientCa } from './client_certificates.ts';
import { CA, reviewOf, start, stopAll, TLS } from './harness.ts';

const [own, foreign] = [await openClientCa(), await openClientCa()];
const [apiServer, stranger] = [await own.issue('apiserver'), await foreign.issue('apiserver')];
afterAll(stopAll);

/** Sends an admission, or a GET for another path. Returns the status, and the message of a refusal. */
function ask(port: number, options: RequestOptions = {}): Promise<string> {
  const isAdmission = options.path === undefined;
  const admission = { path: '/v1/admit', method: 'POST', headers: { 'content-type': 'application/json' } };
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', port, ca: CA, agent: false, ...(isAdmission && admission), ...options })
      .on('response', async (response) => {
        const { error } = JSON.parse(await text(response));
        resolve([response.statusCode, ...(error === undefined ? [] : [error.message])].join(' '));
      })
      .on('error', reject)
      .end(isAdmission ? JSON.stringify(reviewOf()) : undefined);
  });
}

const NONE = '401 the caller sent no client certificate';
const UNVERIFIED = expect.stringMatching(/^401 the client certificate does not verify against --client-ca: /);

describe.each([0, 1])('--client-ca with %d readers', (count) => {
  it('admits only a valid certificate with a listed name, and keeps other paths open', async () => {
    const readers = count === 0 ? undefined : openReaders(count, { version: '0', opa: '0' });
    readers?.use({ rules: packEnvironmentRules({ policies: [], enforcement: {} }) });
    const { server, recorded } = await start({
      readers,
      clients: () => ({ ca: own.ca, names: ['apiserver'] }),
    });
    while (readers?.isWarm() === false) await sleep(20);
    // This agent resumes the TLS session of its first connection.
    const agent = new Agent();
    const refused = async () => [
      await ask(server.port, { agent }),
      await ask(server.port, { agent }),
      await ask(server.port, stranger),
      await ask(server.port, await own.issue('apiserver', -1)),
      await ask(server.port, await own.issue('system:node:a')),
    ];
    const wanted = [
      ...[NONE, NONE, UNVERIFIED, UNVERIFIED],
      '401 the client certificate is for "system:node:a", which no --client-name lists',
    ];
    expect([await refused(), recorded]).toEqual([wanted, []]);
    // A renewal of the server's own certificate must keep the CAs of the clients.
    server.useCertificate(TLS);
    expect(await refused()).toEqual(wanted);
    expect([await ask(server.port, apiServer), await ask(server.port, { path: '/healthz' })]).toEqual([
      '200',
      '200',
    ]);
  });
});

it('--client-ca without names admits every certificate of the CA, but no resumed session without one', async () => {
  const { port } = (await start({ clients: () => ({ ca: own.ca, names: [] }) })).server;
  const agent = new Agent();
  expect([
    await ask(port, await own.issue('anybody')),
    await ask(port, { agent }),
    await ask(port, { agent }),
  ]).toEqual(['200', NONE, NONE]);
});

it('a connection ends after a minute, so that its certificate is verified again', async () => {
  const clients = { ca: own.ca, names: [] };
  const state = { nowMs: 0, connections: 0 };
  const mayAdmit = openClientGuard(
    clients,
    () => undefined,
    () => state.nowMs,
  );
  const server = httpsServer({ ...TLS, clients }, DEFAULT_LIMITS)
    .on('secureConnection', () => state.connections++)
    .on('request', (request, response) => mayAdmit(request, response) && response.end('{}'));
  const [port, agent] = [await listen(server, '127.0.0.1', 0), new Agent({ keepAlive: true, maxSockets: 1 })];
  const counts: number[] = [];
  for (state.nowMs of [0, 60_000, 60_001, 60_002]) {
    await ask(port, { ...apiServer, agent });
    counts.push(state.connections);
  }
  agent.destroy();
  server.close();
  expect(counts).toEqual([1, 1, 1, 2]);
});

it('a file of client CAs counts only if each certificate in it is intact', () => {
  const texts = [
    `# two\n${own.ca}${foreign.ca}`,
    '',
    own.ca + foreign.ca.slice(0, 200),
    own.ca.replace('MI', 'AA'),
  ];
  expect(texts.map(certificatesIn)).toEqual([own.ca + foreign.ca, undefined, undefined, undefined]);
});

it('the warnings for jobs give details only to a verified caller', () => {
  const warnings = jobWarnings(
    () => 'a syntax error',
    () => ({ message: 'no new set starts' }),
    () => [
      { group: 'shop.example', resource: 'caches', namespace: 'shop', why: 'forbidden' },
      { group: '', resource: 'pods', namespace: 'shop', why: 'unavailable' },
    ],
  );
  const open =
    'the server cannot load its newest Project and uses an earlier one, so a namespace that only the newest protects is open';
  expect([warnings(true), warnings(false)]).toEqual([
    [`${open}: a syntax error`, 'no new set starts'],
    [open],
  ]);
  expect(warnings(true, 'production').slice(2)).toEqual([
    'the server cannot read caches.shop.example, so it confirms no change that has them: run countersign install again, or grant the right that countersign doctor prints',
  ]);
});
