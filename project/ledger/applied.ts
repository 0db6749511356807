// SPDX-License-Identifier: Apache-2.0
// Searches a ledger for evidence of how far an approved set of objects has been applied, for a command that waits for a deployment. The
// webhook writes four kinds: status reports about a set, delivery events (a set started, was replaced or revoked), drift, and denials. The
// caller verifies and interprets them.
import {
  drainJournal,
  type LedgerRow,
  type LedgerSearch,
  openLedgerReader,
  type SearchTerm,
  type SigstoreBundle,
} from '../../attest/index.ts';
import { DRIFT_TYPE } from '../../engine/delivery/drift/predicates.ts';
import { type AwaitedSet, deniedIds } from '../../engine/delivery/gitops/progress/ledger.ts';
import { APPLIED_TYPE } from '../../engine/delivery/timeline/applied.ts';
import type { DeliveryEvent, EventOf } from '../../engine/delivery/timeline/events.ts';
import { EVENT_TYPE, readEvents } from '../../engine/delivery/timeline/statements.ts';
import { type EvidenceQuery, searchEvidence } from './evidence.ts';
import { type LedgerLocation, openStoredRows } from './location.ts';
import { openLedgerSearch } from './search.ts';

/** The set to search for. Commands of earlier releases do not ask for drift, because they refuse statements of unknown types. */
export interface AppliedQuery extends AwaitedSet {
  readonly withDrift?: boolean;
}

/** A ledger that stays open while the caller polls it. */
export interface AppliedLedger {
  /** The reports, events and denials about a set so far, with their proofs. Rejects with {AttestError} LEDGER_* */
  about(awaited: AppliedQuery): Promise<readonly SigstoreBundle[]>;
  /** The statements about some images, and the revocations of their environment. Rejects as `about` does */
  evidence(
    query: EvidenceQuery,
  ): Promise<{ readonly records: readonly SigstoreBundle[]; readonly revoked: readonly string[] }>;
  close(): Promise<void>;
}

/** The most statements of each kind in one result. */
const MOST = 20;

/**
 * Opens a ledger and its search index. Each poll first takes in a running server's newest records and updates the index.
 * Rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_CORRUPT
 */
export async function openApplied(place: LedgerLocation): Promise<AppliedLedger> {
  const rows = await openStoredRows(place);
  try {
    const reader = await openLedgerReader(rows);
    const search = await openLedgerSearch(rows, place.state);
    const catchUp = async (): Promise<void> => {
      if (place.url === undefined) await drainJournal(place.state);
      await search.catchUp();
    };
    const evidence: AppliedLedger['evidence'] = async (query) => {
      await catchUp();
      const { rows: found, revoked } = await searchEvidence(query, search);
      return { records: await Promise.all(found.map((row) => reader.bundle(row))), revoked };
    };
    const about: AppliedLedger['about'] = async (awaited) => {
      await catchUp();
      const found = [...(await timelineOf(awaited, search)), ...(await denialsOf(awaited, search))];
      return Promise.all(found.map((row) => reader.bundle(row)));
    };
    return { about, evidence, close: () => rows.close().finally(() => search.close()) };
  } catch (error) {
    await rows.close();
    throw error;
  }
}

/** Search terms that must all match. */
const all = (terms: Readonly<Record<string, string>>): readonly (readonly SearchTerm[])[] =>
  Object.entries(terms).map(([name, value]) => [{ name, value }]);

/**
 * Finds the two newest status reports about the set from each cluster. Then adds the delivery events that may have outdated them: those
 * about this set (`own`), and those in which another set took over one of its objects (`other`). Snapshots of events are skipped.
 */
async function timelineOf(awaited: AppliedQuery, search: LedgerSearch): Promise<readonly LedgerRow[]> {
  const found = new Map<number, LedgerRow>();
  const counts = new Map<string, number>();
  // Keeps at most `most` rows in each group (`sort`). Rows arrive newest first.
  const keep = (row: LedgerRow, sort: string, most: number): boolean => {
    const count = counts.get(sort) ?? 0;
    if (count === most) return false;
    counts.set(sort, count + 1);
    found.set(row.number, row);
    return true;
  };
  // Events are searched from the time of the set's record, or from the oldest report that was kept if that is earlier.
  let from = Date.parse(awaited.time);
  for await (const rows of search.candidates({ terms: all({ type: APPLIED_TYPE, artefact: awaited.set }) }))
    for (const row of rows) {
      const report = readEvents(row.payload);
      if (
        report?.environment === awaited.environment &&
        keep(row, `report ${JSON.stringify(report.cluster)}`, 2)
      )
        from = Math.min(from, Date.parse(report.time));
    }
  for await (const rows of search.candidates({ terms: all({ type: EVENT_TYPE }), from }))
    for (const row of rows) {
      const read = readEvents(row.payload);
      if (read?.environment !== awaited.environment || read.snapshot !== undefined) continue;
      const cluster = JSON.stringify(read.cluster);
      // Keep each cluster's newest statement, whatever it is about. From it the caller can tell that a cluster of that name was rebuilt.
      keep(row, `newest ${cluster}`, 1);
      if (read.events.some((event) => isAbout(event, awaited))) keep(row, `own ${cluster}`, MOST);
      else if (read.events.some((event) => touches(event, awaited))) keep(row, `other ${cluster}`, MOST);
    }
  for (const row of awaited.withDrift ? await driftOf(awaited, search, from) : []) found.set(row.number, row);
  return [...found.values()].sort((a, b) => a.number - b.number);
}

/** Finds the latest statement about the drift of each object of the set in each cluster. Empty if all that drift has ended. */
async function driftOf(
  { environment, objects }: AwaitedSet,
  search: LedgerSearch,
  from: number,
): Promise<readonly LedgerRow[]> {
  const latest = new Map<string, { readonly row: LedgerRow; readonly event: EventOf<'drift'> }>();
  for await (const rows of search.candidates({ terms: all({ type: DRIFT_TYPE }), from }))
    for (const row of rows) {
      const read = readEvents(row.payload);
      for (const event of read?.environment === environment ? read.events : []) {
        if (event.kind !== 'drift' || !objects.has(event.id)) continue;
        const key = JSON.stringify([read?.cluster, event.id]);
        if (event.time > (latest.get(key)?.event.time ?? '')) latest.set(key, { row, event });
      }
    }
  const found = [...latest.values()];
  return found.some(({ event }) => event.drift !== undefined) ? found.map(({ row }) => row) : [];
}

const isAbout = (event: DeliveryEvent, { set, record }: AwaitedSet): boolean =>
  event.kind === 'revoked' ? event.record === record : 'set' in event && event.set === set;

/** Whether a set has taken over (claimed) one of the awaited objects. */
const touches = (event: DeliveryEvent, { objects }: AwaitedSet): boolean =>
  event.kind === 'claimed' && event.objects.some(([id]) => objects.has(id));

/**
 * Finds the newest denial of each object of the set since the set's record was made. A denial is dropped if a later ledger entry (a higher
 * `number`) admitted that object. The search term `artefact` is the id of an object here, and the digest of a set above.
 */
async function denialsOf(awaited: AwaitedSet, search: LedgerSearch): Promise<readonly LedgerRow[]> {
  const admissions = { phase: 'admission', environment: awaited.environment };
  const from = Date.parse(awaited.time);
  const known = new Set<string>();
  const found: LedgerRow[] = [];
  for await (const rows of search.candidates({ terms: all({ ...admissions, verdict: 'deny' }), from }))
    for (const row of rows) {
      const [artefact] = deniedIds(row.payload, awaited);
      if (artefact === undefined || known.has(artefact)) continue;
      known.add(artefact);
      const terms = all({ ...admissions, verdict: 'allow', artefact });
      const [allowed] = (await search.page({ terms, from, limit: 1 })).rows;
      if ((allowed?.number ?? -1) < row.number && found.push(row) === MOST) return found;
    }
  return found;
}
