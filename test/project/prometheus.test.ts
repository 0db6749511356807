// SPDX-License-Identifier: Apache-2.0
// The client for Prometheus, against a server on loopback that answers as it is told.
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { afterAll, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { at } from '../../base/json/fields.ts';
import type { MetricQuery } from '../../engine/process/facts.ts';
import { measure, type PrometheusOptions } from '../../project/process/prometheus.ts';

let answer: (response: ServerResponse) => unknown;
let asked: { readonly url: string | undefined; readonly authorization: string | undefined }[];
const server = createServer(({ url, headers }, response) => {
  asked.push({ url, authorization: headers.authorization });
  answer(response);
});
let address = '';
beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  address = `http://127.0.0.1:${at(server.address(), 'port')}`;
});
afterAll(() => void server.close().closeAllConnections());
beforeEach(() => {
  asked = [];
  answer = sending(vector('1'));
});

const sending =
  (body: unknown, status = 200) =>
  (response: ServerResponse) =>
    response.writeHead(status).end(JSON.stringify(body));
const result = (resultType: string, value: unknown) => ({
  status: 'success',
  data: { resultType, result: value },
});
const vector = (...values: readonly string[]) =>
  result(
    'vector',
    values.map((one) => ({ metric: {}, value: [1, one] })),
  );
const queryOf = (more: Partial<MetricQuery> = {}): MetricQuery => ({
  ...{ name: 'errors', environment: 'staging', workload: 'apps/Deployment/stage/web', prometheus: address },
  ...{ query: 'a+b{c="&"}', time: '2026-11-24T12:00:00.000Z', ...more },
});
const ask = (more: Partial<MetricQuery> = {}, options: Partial<PrometheusOptions> = {}) =>
  measure([queryOf(more)], { env: {}, ...options });

it('asks for the end of the soak below the address, and sends equal queries once', async () => {
  const queries = ['a', 'b'].map((workload) => queryOf({ workload, prometheus: `${address}/prom/` }));
  expect(await measure(queries, { env: {} })).toEqual(queries.map((one) => ({ ...one, values: ['1'] })));
  expect(asked.map(({ url }) => url)).toEqual([
    '/prom/api/v1/query?query=a%2Bb%7Bc%3D%22%26%22%7D&time=2026-11-24T12%3A00%3A00.000Z',
  ]);
});

it.each([
  [vector('0.5', 'NaN', '+Inf', '-1e-09'), ['0.5', 'NaN', '+Inf', '-1e-09']],
  [vector(), []],
  [result('scalar', [1, '3']), ['3']],
  [{ ...vector('2'), infos: ['the metric may not be a counter'] }, ['2']],
])('reads the values of %j', async (body, values) => {
  answer = sending(body);
  expect(await ask()).toEqual([{ ...queryOf(), values }]);
});

it.each<[string, typeof answer, string]>([
  ['a fault in the query', sending({ status: 'error', error: 'parse error' }, 400), 'PROMETHEUS_ANSWER'],
  ['a warning', sending({ ...vector('0'), warnings: ['a store is down'] }), 'PROMETHEUS_ANSWER'],
  ['a partial answer', sending({ ...vector('0'), isPartial: true }), 'PROMETHEUS_ANSWER'],
  ['a matrix', sending(result('matrix', [])), 'PROMETHEUS_ANSWER'],
  ['a histogram', sending(result('vector', [{ histogram: [1, {}] }])), 'PROMETHEUS_ANSWER'],
  ['a value that is a text', sending(vector('')), 'PROMETHEUS_ANSWER'],
  ['101 series', sending(vector(...Array.from({ length: 101 }, () => '0'))), 'PROMETHEUS_ANSWER'],
  ['more than 1 MiB', sending('x'.repeat(1024 * 1024)), 'PROMETHEUS_ANSWER'],
  ['a login page', (response) => response.end('<html>'), 'PROMETHEUS_ANSWER'],
  ['a redirect', (response) => response.writeHead(302, { location: '/other' }).end(), 'PROMETHEUS_ANSWER'],
  ['a missing credential', sending({}, 401), 'PROMETHEUS_UNAVAILABLE'],
  ['a status of 503', sending(vector('0'), 503), 'PROMETHEUS_UNAVAILABLE'],
  ['a closed connection', (response) => response.destroy(), 'PROMETHEUS_UNAVAILABLE'],
])('takes %s for an error', async (_, given, code) => {
  answer = given;
  await expect(ask()).rejects.toMatchObject({
    code,
    hint: expect.any(String),
    message: expect.stringContaining('metric "errors"'),
  });
  expect(asked).toHaveLength(1);
});

it('takes silence for an error', async () => {
  answer = () => undefined;
  await expect(ask({}, { timeoutMs: 20 })).rejects.toMatchObject({ code: 'PROMETHEUS_UNAVAILABLE' });
});

it('sends a credential only to the address in its variable', async () => {
  const env = {
    COUNTERSIGN_PROMETHEUS_PAY: `${address}/pay/ Bearer secret\n`,
    OTHER: `${address} Bearer other`,
  };
  for (const path of ['/pay', '', '/pay/deeper', '/payments', '/pay/../shop'])
    await ask({ prometheus: address + path }, { env });
  expect(asked.map(({ authorization }) => authorization)).toEqual([
    'Bearer secret',
    undefined,
    undefined,
    undefined,
    undefined,
  ]);
});

it('sends the header of a tenant beside the credential', async () => {
  const env = {
    COUNTERSIGN_PROMETHEUS_TENANT: `${address} X-Scope-OrgID: pay`,
    COUNTERSIGN_PROMETHEUS_TOKEN: `${address} Bearer a:b`,
  };
  let headers: unknown;
  answer = (response) => {
    headers = response.req.headers;
    sending(vector('1'))(response);
  };
  await ask({}, { env });
  expect(headers).toMatchObject({ 'x-scope-orgid': 'pay', authorization: 'Bearer a:b' });
});
