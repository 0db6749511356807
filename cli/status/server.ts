// SPDX-License-Identifier: Apache-2.0
// `status --server`: fetches the overview from the web UI of a running server.
import { AttestError } from '../../attest/error.ts';
import { parseStrict } from '../../base/json/strict.ts';
import type { History } from '../../reports/summary/history.ts';
import { isHistory, isSummary } from '../../reports/summary/shape.ts';
import type { OverviewWithOrganisation } from '../../reports/summary/summary.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { namedServer } from '../server/named.ts';

const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/;
const TIMEOUT_MS = 30_000;

/** Fetches the summary. Rejects with {UsageError}, or {AttestError} SERVER_* | TOKEN_UNREADABLE */
export const serverSummary = (args: Args, io: Io): Promise<OverviewWithOrganisation> =>
  fetchReport(addressOf(args, 'summary'), { what: 'summary', isValid: isSummary }, args, io);

/** Fetches the state at a time in the past. Rejects as `serverSummary` does */
export function serverHistory(args: Args, io: Io, at: Date): Promise<History> {
  const url = addressOf(args, 'history');
  url.searchParams.set('at', at.toISOString());
  return fetchReport(url, { what: 'history', isValid: isHistory }, args, io);
}

async function fetchReport<T>(
  url: URL,
  { what, isValid }: { readonly what: string; readonly isValid: (value: unknown) => value is T },
  args: Args,
  io: Io,
): Promise<T> {
  const name = args.text('id-token');
  if (name === undefined)
    throw new UsageError(
      '--server needs the id token of a job',
      'add --id-token ENV|FILE, or leave out --server to read the ledger itself',
    );
  const server = namedServer(args, io, new URL(url.href.replace(/\/v1\/reports\/.*/, '')));
  const body = await server
    .call({ path: `/v1/reports/${what}${url.search}`, resultName: what, timeoutMs: TIMEOUT_MS })
    .finally(server.close);
  const report = parseStrict(body)?.value;
  if (isValid(report)) return report;
  throw new AttestError('SERVER_ANSWER', `the answer of ${JSON.stringify(url.host)} is not a ${what}`, {
    hint: 'name the address of the web UI (--ui-listen), which is not the port for admissions',
  });
}

/** The token must not cross a network unencrypted, so plain HTTP is only for this machine. */
function addressOf(args: Args, report: string): URL {
  const text = args.text('server') ?? '';
  const url = URL.parse(text);
  const isSafe = url?.protocol === 'https:' || (url?.protocol === 'http:' && LOOPBACK.test(url.hostname));
  if (url === null || !isSafe || url.username !== '' || url.password !== '' || /[?#]/.test(text))
    throw new UsageError(
      '--server must be an https URL, or an http URL on this machine, without user, query and fragment',
      'use the address of the web UI that countersign serve prints',
    );
  url.pathname = `${url.pathname.replace(/(?:\/ui)?\/*$/, '')}/v1/reports/${report}`;
  const environment = args.text('env');
  if (environment !== undefined) url.searchParams.set('environment', environment);
  return url;
}
