// SPDX-License-Identifier: Apache-2.0
// Rebuilds, for the web UI, the timeline of a protected environment in each cluster: which approved sets started, were applied or were
// replaced. The webhook signs these events into the ledger. It also writes periodic snapshots, which replace all earlier events.
import { setImmediate as turn } from 'node:timers/promises';
import { HOUR_MS } from '../../base/units.ts';
import { type Events, readEvents } from '../../engine/delivery/timeline/statements.ts';
import { applyEvent, emptyTimeline } from '../../engine/delivery/timeline/timeline.ts';
import { isSignedBy, openSnapshots, timelineScopeKey } from '../../project/ledger/timeline.ts';
import { ALIVE_MS, type ClusterTimeline } from '../../reports/summary/drift.ts';
import type { RecordIndex } from '../site/index.ts';
import type { TrustedRecordKeys } from './keys.ts';

const PAGE = 100;
/** The kinds of statements that a timeline is built from. Snapshots are among the first. */
export const TIMELINE_KINDS = ['delivery-event', 'applied', 'drift', 'comparison'] as const;

/** The events in the webhook's statement at a ledger entry. Undefined unless a key of the webhook has signed it. */
export async function eventsAt(
  records: RecordIndex,
  entry: number,
  keys: TrustedRecordKeys,
): Promise<Events | undefined> {
  const row = await records.row(entry);
  return row !== undefined && isSignedBy(row, keys.webhook) ? readEvents(row.payload) : undefined;
}

interface TimelineState {
  readonly keys: TrustedRecordKeys;
  readonly since: number;
  readonly clusters: Map<string, ClusterTimeline>;
  /** The last entry that was read. */
  readonly last: number;
}

/** Returns the function that reads the new statements of one environment. Calls must not overlap. */
export function followTimelines(records: RecordIndex, environment: string) {
  let followed: TimelineState | undefined;
  let hadNoHoles = false;
  return async (
    keys: TrustedRecordKeys,
    now: number,
    hasNoHoles: boolean,
  ): Promise<readonly ClusterTimeline[]> => {
    // Rebuilds from nothing if the keys changed, if unreadable ledger entries ("holes") are back, and daily, which drops old sets.
    if (followed?.keys !== keys || now - followed.since > 24 * HOUR_MS || (hasNoHoles && !hadNoHoles))
      followed = { keys, since: now, clusters: new Map(), last: -1 };
    hadNoHoles = hasNoHoles;
    followed = { ...followed, last: await readNewStatements(records, environment, followed) };
    return currentOf([...followed.clusters.values()]);
  };
}

/** The timelines as they were at an earlier time. Rejects with {AttestError} LEDGER_* | ARCHIVE_* */
export async function timelinesAt(
  records: RecordIndex,
  environment: string,
  keys: TrustedRecordKeys,
  time: Date,
): Promise<readonly ClusterTimeline[]> {
  const clusters = new Map<string, ClusterTimeline>();
  await readNewStatements(records, environment, { keys, clusters, last: -1 }, time.getTime());
  return currentOf([...clusters.values()]);
}

/**
 * Applies the webhook's new statements to the timelines in `clusters`, and returns the newest ledger entry. Each of the `TIMELINE_KINDS` is
 * read backwards, down to `last` or until snapshots cover every cluster. Applying an event twice or out of order is harmless. The entry -1
 * means none.
 * @param to leaves out the statements after this time, in milliseconds
 */
async function readNewStatements(
  records: RecordIndex,
  environment: string,
  { keys, clusters, last }: Omit<TimelineState, 'since'>,
  to?: number,
) {
  const scope = [environment];
  const newestOf = TIMELINE_KINDS.map(
    (kind) => records.list({ scope, kind }, { limit: 1 }).records[0]?.entry ?? -1,
  );
  const top = Math.max(last, ...newestOf);
  const snapshots = openSnapshots();
  let newest: number | undefined;
  // Entries up to this one are skipped: they were read before, or a snapshot replaces them.
  let lowestEntry = last;
  for (const kind of TIMELINE_KINDS.filter((_, index) => (newestOf[index] ?? -1) > last))
    for (let before: number | undefined = top + 1; before !== undefined && before > lowestEntry + 1; ) {
      const page = records.list({ scope, kind, to }, { limit: PAGE, before });
      for (const { entry } of page.records) {
        const read = entry > lowestEntry ? await eventsAt(records, entry, keys) : undefined;
        if (read?.environment !== environment) continue;
        const { timeline = emptyTimeline(), heardAt = '' } = clusters.get(timelineScopeKey(read)) ?? {};
        const latest = read.time > heardAt ? read.time : heardAt;
        clusters.set(timelineScopeKey(read), { cluster: read.cluster, timeline, heardAt: latest });
        for (const one of read.events) applyEvent(timeline, one);
        snapshots.add(read);
        newest ??= Date.parse(read.time);
        // Every live cluster has appeared by now, so the entries that their snapshots replace need not be read.
        if (Date.parse(read.time) < newest - ALIVE_MS)
          lowestEntry = Math.max(lowestEntry, snapshots.covered(new Set(clusters.keys())) - 1);
      }
      before = page.next;
      if (before !== undefined) await turn();
    }
  return top;
}

/**
 * A cluster that was rebuilt has a new uid under its old name. Only the latest one counts. A server that was started again without a
 * connection signs under that name without a uid.
 */
function currentOf(clusters: readonly ClusterTimeline[]): readonly ClusterTimeline[] {
  const ordered = clusters.toSorted((a, b) => (a.timeline.latest < b.timeline.latest ? 1 : -1));
  const isDisconnected = ({ cluster: { name }, heardAt }: ClusterTimeline): boolean =>
    clusters.some(
      (one) => one.cluster.name === name && one.cluster.uid === undefined && one.heardAt > heardAt,
    );
  return ordered
    .filter(
      ({ cluster }, index) => ordered.findIndex((other) => other.cluster.name === cluster.name) === index,
    )
    .map((one) => ({ ...one, isDisconnected: isDisconnected(one) }));
}
