// SPDX-License-Identifier: Apache-2.0
// Asks Prometheus for the metrics of a promotion. Only a complete answer gives values; every other outcome is an error.
// See https://prometheus.io/docs/prometheus/latest/querying/api/#instant-queries
import { isIP } from 'node:net';
import { AttestError } from '../../attest/error.ts';
import { checkAddress, checkedLookup, rulesForService } from '../../attest/oci/address.ts';
import { exchange, type HttpResponse, httpFailureReason, isTooLarge } from '../../attest/oci/http.ts';
import { at, listAt, textAt } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { MIB } from '../../base/units.ts';
import type { Measurement, MetricQuery } from '../../engine/process/facts.ts';

export interface PrometheusOptions {
  /** The variables, among which are the credentials. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The time for all queries together. Default: 30 seconds. */
  readonly timeoutMs?: number;
}

const CREDENTIALS = 'COUNTERSIGN_PROMETHEUS_';
const TIMEOUT_MS = 30_000;
const AT_ONCE = 8;
/** The record lists the value of each series. */
const MOST_SERIES = 100;

/**
 * The answer to each query. Equal queries are sent once.
 * Rejects with {AttestError} PROMETHEUS_UNAVAILABLE | PROMETHEUS_ANSWER
 */
export async function measure(
  queries: readonly MetricQuery[],
  { env, timeoutMs = TIMEOUT_MS }: PrometheusOptions,
): Promise<readonly Measurement[]> {
  const options = { env, timeoutMs, signal: AbortSignal.timeout(Math.max(Math.ceil(timeoutMs), 0)) };
  const answers = new Map<string, Promise<readonly string[]>>();
  const ask = async (one: MetricQuery): Promise<Measurement> => {
    const key = JSON.stringify([one.prometheus, one.query, one.time]);
    const answer = answers.get(key) ?? send(one, options).then((response) => valuesIn(response, one));
    answers.set(key, answer);
    return { ...one, values: await answer };
  };
  const measured: Measurement[] = [];
  for (let from = 0; from < queries.length; from += AT_ONCE)
    measured.push(...(await Promise.all(queries.slice(from, from + AT_ONCE).map(ask))));
  return measured;
}

const baseOf = (address: string): string | undefined => URL.parse(address)?.href.replace(/\/+$/, '');

/**
 * A variable holds an address and one header: `NAME: VALUE`, or only the value of `Authorization`. So no Project can have a credential
 * sent anywhere else.
 */
function headersFor(base: string | undefined, env: PrometheusOptions['env']): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const name of Object.keys(env).sort()) {
    const [, address = '', header = 'authorization', value] =
      (name.startsWith(CREDENTIALS) && /^\s*(\S+)\s+(?:([\w-]+):\s+)?(\S.*?)\s*$/.exec(env[name] ?? '')) ||
      [];
    if (value !== undefined && baseOf(address) === base) headers[header.toLowerCase()] ??= value;
  }
  return headers;
}

async function send(
  metric: MetricQuery,
  { env, timeoutMs, signal }: Required<PrometheusOptions> & { readonly signal: AbortSignal },
): Promise<HttpResponse> {
  const { prometheus, query, time } = metric;
  const base = baseOf(prometheus);
  try {
    const url = new URL(`${base}/api/v1/query?${new URLSearchParams({ query, time })}`);
    // Prometheus is often a Service of the cluster without TLS. Link-local addresses stay refused.
    const rules = { ...rulesForService(url), plainHttp: false };
    const [host = ''] = rules.privateHosts;
    if (isIP(host) !== 0) checkAddress(host, host, rules);
    const headers = { accept: 'application/json', ...headersFor(base, env) };
    const request = { method: 'GET', url, headers, maxBytes: MIB, timeoutMs } as const;
    return await exchange(request, { signal, lookup: checkedLookup(host, rules) });
  } catch (cause) {
    if (isTooLarge(cause)) throw unusable(metric, 'its answer is larger than 1 MiB', AGGREGATE);
    throw unavailable(metric, httpFailureReason(cause), TRY_AGAIN);
  }
}

const TRY_AGAIN =
  'check the address and the network, and try again; set NODE_EXTRA_CA_CERTS for a private CA';
const AGGREGATE = 'make the query return few numbers, for example with sum(…) or max(…)';

/** The values in a result: one for each series of a vector, or one for a scalar. */
function valuesIn({ status, body }: HttpResponse, metric: MetricQuery): readonly string[] {
  const answer: unknown = parseStrict(body)?.value;
  if (status !== 200 || at(answer, 'status') !== 'success') throw refusal(status, answer, metric);
  // A store that does not answer causes only a warning, and the values then lack its samples.
  const [warning] = listAt(answer, 'warnings');
  if (warning !== undefined || at(answer, 'isPartial') === true)
    throw unusable(
      metric,
      `its answer is incomplete${warning === undefined ? '' : `: ${quoted(warning)}`}`,
      'try again when all stores of Prometheus answer, or fix the query',
    );
  const [type, result] = [at(answer, 'data', 'resultType'), at(answer, 'data', 'result')];
  if (!Array.isArray(result) || (type !== 'vector' && type !== 'scalar'))
    throw unusable(metric, 'its result is neither a vector nor a scalar', AGGREGATE);
  const samples: readonly unknown[] = type === 'scalar' ? [result] : result.map((one) => at(one, 'value'));
  if (samples.length > MOST_SERIES)
    throw unusable(metric, `its result has ${samples.length} series, more than ${MOST_SERIES}`, AGGREGATE);
  return samples.map((sample) => {
    const value: unknown = Array.isArray(sample) ? sample[1] : undefined;
    if (typeof value === 'string' && VALUE.test(value)) return value;
    throw unusable(metric, 'a series of its result is not a number', AGGREGATE);
  });
}

/** Prometheus writes a scalar without an exponent, so it can have hundreds of digits. */
const VALUE = /^(?:NaN|[-+]Inf|-?\d{1,310}(?:\.\d{1,350})?(?:e[-+]?\d{1,3})?)$/;

function refusal(status: number, answer: unknown, metric: MetricQuery): AttestError {
  const error = textAt(answer, 'error');
  const why = `it answered HTTP ${status}${error === undefined ? '' : `: ${quoted(error)}`}`;
  if (status === 401 || status === 403)
    return unavailable(
      metric,
      why,
      `set a variable such as ${CREDENTIALS}MAIN to "${metric.prometheus} Bearer TOKEN" where the record is signed`,
    );
  if (status === 429 || status >= 500) return unavailable(metric, why, 'try again');
  return error === undefined
    ? unusable(
        metric,
        `${why} without a result`,
        'write the address before /api/v1/query; redirects are not followed',
      )
    : unusable(metric, why, `fix the query: ${metric.query}`);
}

const quoted = (text: unknown): string => JSON.stringify(String(text).slice(0, 300));

const about = ({ name, prometheus }: MetricQuery, why: string): string =>
  `Prometheus at ${prometheus} gave no value for metric ${JSON.stringify(name)}: ${why}`;

const unavailable = (metric: MetricQuery, why: string, hint: string): AttestError =>
  new AttestError('PROMETHEUS_UNAVAILABLE', about(metric, why), { hint });

const unusable = (metric: MetricQuery, why: string, hint: string): AttestError =>
  new AttestError('PROMETHEUS_ANSWER', about(metric, why), { hint });
