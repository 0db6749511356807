// SPDX-License-Identifier: Apache-2.0
// For `status` and `audit`: fetches the overview from the Project's server, or from the web UI that `--server` names.
import { AttestError } from '../../attest/error.ts';
import { parseStrict } from '../../base/json/strict.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { History } from '../../reports/summary/history.ts';
import { isHistory, isSummary } from '../../reports/summary/shape.ts';
import type { OverviewWithOrganisation } from '../../reports/summary/summary.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { openAskedServer } from '../server/asked.ts';
import { namedServer } from '../server/named.ts';
import type { ServerCalls } from '../server/server.ts';

const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/;
const TIMEOUT_MS = 30_000;

/** `found` is the Project whose server is asked, and undefined with `--server`. */
export interface ReportSource {
  readonly found: LoadedProject | undefined;
  readonly args: Args;
  readonly io: Io;
}

/** Fetches the summary. Rejects with {UsageError}, or {AttestError} SERVER_* | TOKEN_UNREADABLE */
export const serverSummary = (source: ReportSource): Promise<OverviewWithOrganisation> =>
  fetchReport(source, 'summary', isSummary);

/** Fetches the state at a time in the past. Rejects as `serverSummary` does */
export const serverHistory = (source: ReportSource, at: Date): Promise<History> =>
  fetchReport(source, 'history', isHistory, { at: at.toISOString() });

async function fetchReport<T>(
  { found, args, io }: ReportSource,
  what: string,
  isValid: (value: unknown) => value is T,
  parameters: Readonly<Record<string, string>> = {},
): Promise<T> {
  const server = found === undefined ? namedUi(args, io) : await openAskedServer(found, args, io);
  const environment = args.text('env');
  const query = new URLSearchParams({ ...(environment !== undefined && { environment }), ...parameters });
  const path = `/v1/reports/${what}${query.size === 0 ? '' : `?${query}`}`;
  const report = parseStrict(
    await server.call({ path, resultName: what, timeoutMs: TIMEOUT_MS }).finally(server.close),
  )?.value;
  if (isValid(report)) return report;
  throw new AttestError('SERVER_ANSWER', `the answer of ${JSON.stringify(server.host)} is not a ${what}`, {
    hint: 'name the address of a Countersign server, or of its web UI (--ui-listen)',
  });
}

/** The token must not cross a network unencrypted, so plain HTTP is only for this machine. */
function namedUi(args: Args, io: Io): ServerCalls {
  const text = args.text('server') ?? '';
  const url = URL.parse(text);
  const isSafe = url?.protocol === 'https:' || (url?.protocol === 'http:' && LOOPBACK.test(url.hostname));
  if (url === null || !isSafe || url.username !== '' || url.password !== '' || /[?#]/.test(text))
    throw new UsageError(
      '--server must be an https URL, or an http URL on this machine, without user, query and fragment',
      'use the address of the web UI that countersign serve prints',
    );
  if (!args.has('id-token'))
    throw new UsageError(
      '--server needs the id token of a job',
      'add --id-token ENV|FILE, or leave out --server to read the ledger itself',
    );
  url.pathname = url.pathname.replace(/(?:\/ui)?\/*$/, '');
  return namedServer(args, io, url);
}
