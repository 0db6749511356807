// SPDX-License-Identifier: Apache-2.0
// Finds in a ledger the few `applied/v1` statements that decide the soak of an image. The search index has a term for each image, and
// covers closed parts too.
import type { LedgerRow, LedgerSearch } from '../../attest/index.ts';
import { at } from '../../base/json/fields.ts';
import { parseJsonBytes } from '../../base/json/parse.ts';
import { APPLIED_TYPE } from '../../engine/delivery/timeline/applied.ts';
import { lengthMs } from '../../engine/delivery/timeline/runs.ts';
import { EVENT_TYPE } from '../../engine/delivery/timeline/statements.ts';
import { appliedImagesOf } from '../../engine/process/evidence.ts';
import { environmentsIn, revokedIn } from '../../engine/record/delivery.ts';
import { isSignedBy } from './timeline.ts';

/** The images of one environment to search for. */
export interface EvidenceQuery {
  readonly environment: string;
  /** Digests. A space and a name after a digest limit its search to that application. */
  readonly images: readonly string[];
  /** The keys (SPKI DER) of the environment's server. */
  readonly keys: readonly Uint8Array[];
  /** The revoked sets and records that the caller knows. */
  readonly revoked: readonly string[];
  /** The longest soak that is wanted. Undefined if no environment promotes from this one. */
  readonly soakMs: number | undefined;
}

/** The newest statements about an image show whether its run goes on, or why it has ended. */
const NEWEST = 3;

/** The statements about the images, and all revocations: those of the query, and those that the server has noted in the ledger. */
export async function searchEvidence(
  query: EvidenceQuery,
  search: LedgerSearch,
): Promise<{ readonly rows: readonly LedgerRow[]; readonly revoked: readonly string[] }> {
  const revoked = new Set(query.revoked);
  for await (const row of rowsOf(query, { type: EVENT_TYPE, event: 'revoked' }, search)) {
    const statement: unknown = parseJsonBytes(row.payload);
    if (environmentsIn(statement).includes(query.environment))
      for (const record of revokedIn(at(statement, 'predicate'))) revoked.add(record);
  }
  const found = new Map<number, LedgerRow>();
  for (const image of query.images)
    for await (const row of aboutImage(image, query, revoked, search)) found.set(row.number, row);
  return { rows: [...found.values()], revoked: [...revoked] };
}

/**
 * Yields the newest statements that list an image with and without lasting pods, the newest ones with its runs, and each older run that is
 * longer than all newer ones. These include the latest finished soak of every length.
 */
async function* aboutImage(
  wanted: string,
  query: EvidenceQuery,
  revoked: ReadonlySet<string>,
  search: LedgerSearch,
): AsyncGenerator<LedgerRow> {
  const [image = '', application] = wanted.split(' ');
  const counts = (...digests: readonly string[]): boolean => !digests.some((one) => revoked.has(one));
  const longestMs = { ready: -1, stored: -1 };
  const isListed = { ready: false, stored: false };
  let newest = 0;
  for await (const row of rowsOf(query, { type: APPLIED_TYPE, image }, search)) {
    const applied = appliedImagesOf(row.payload);
    if (applied?.environment !== query.environment) continue;
    if (application !== undefined && applied.application !== application) continue;
    const runs = applied.runs.filter((run) => run.image === image);
    const how = applied.storedOnly?.includes(image) ? 'stored' : 'ready';
    const lists = !isListed[how] && applied.images.includes(image) && counts(applied.set, applied.record);
    const longer = runs.filter(
      (run) => counts(...run.sets, ...run.records) && lengthMs(run) > longestMs[run.how],
    );
    for (const run of longer) longestMs[run.how] = Math.max(longestMs[run.how], lengthMs(run));
    isListed[how] ||= lists;
    newest += Number(runs.length > 0);
    if (lists || longer.length > 0 || (runs.length > 0 && newest <= NEWEST)) yield row;
    if (isListed.ready && (query.soakMs === undefined || longestMs.ready >= query.soakMs)) return;
  }
}

/** The rows with these terms that the environment's server has signed, the newest first. */
async function* rowsOf(
  { environment, keys }: EvidenceQuery,
  wanted: Readonly<Record<string, string>>,
  search: LedgerSearch,
): AsyncGenerator<LedgerRow> {
  const terms = Object.entries({ ...wanted, environment }).map(([name, value]) => [{ name, value }]);
  for await (const rows of search.candidates({ terms }))
    for (const row of rows) if (isSignedBy(row, keys)) yield row;
}
