// SPDX-License-Identifier: Apache-2.0
// Stores the timeline of each protected environment: the history of which approved sets are in force. A timeline is held in memory, and
// each of its events is signed into the ledger. A restarted server and other replicas rebuild the timeline by reading that ledger.
import { isDeepStrictEqual } from 'node:util';
import { sharedRuns } from '../../base/async.ts';
import { failureOf } from '../../base/error.ts';
import type { DeliveryEvent } from '../../engine/delivery/timeline/events.ts';
import { eventStatements, type TimelineScope } from '../../engine/delivery/timeline/statements.ts';
import {
  applyEvent,
  emptyTimeline,
  eventsOf,
  type Timeline,
} from '../../engine/delivery/timeline/timeline.ts';
import { type EventsRead, timelineScopeKey } from '../../project/ledger/timeline.ts';
import { uuidv7 } from '../../project/uuid.ts';
import type { Log } from '../observability/log.ts';
import type { EventReader } from './event_reader.ts';

export interface TimelineJournal {
  /** Sets the timelines to maintain (by environment and cluster), and the public keys whose events count. A change forces a full read. */
  follow(timelineIds: readonly TimelineScope[], keys: readonly Uint8Array[]): void;
  /** Undefined until the timeline has been read. */
  timelineOf(timelineId: TimelineScope): Timeline | undefined;
  /** Reads the new entries of the ledger. Never rejects: `trouble` says why it failed. */
  catchUp(): Promise<void>;
  trouble(): string | undefined;
  /** Writes events to the ledger, and then adds them to the timeline in memory. Rejects as `record` does */
  commit(timelineId: TimelineScope, events: readonly DeliveryEvent[]): Promise<void>;
  /** Adds an event to the timeline in memory at once. The next `flush` writes it to the ledger. */
  note(timelineId: TimelineScope, event: DeliveryEvent): void;
  /**
   * Records the noted events, and a snapshot if one is due. Rejects as `record` does
   * @param since a snapshot leaves out the sets that ended before this time
   */
  flush(timelineId: TimelineScope, since: string): Promise<void>;
}

export interface TimelineJournalOptions {
  readonly reader: Pick<EventReader, 'read'>;
  /** Signs a statement and resolves when it is durable. */
  readonly record: (statement: string) => Promise<unknown>;
  readonly log: Log;
  readonly now: () => Date;
}

/** A timeline, its events that are not in the ledger yet (`noted`), and the ledger position and time of its latest snapshot. */
interface TrackedTimeline {
  readonly timeline: Timeline;
  noted: DeliveryEvent[];
  snapshot: { readonly entry: number; readonly timeMs: number };
}

// A snapshot restates a whole timeline, so that a starting replica reads fewer entries. It also keeps the timeline among the recent
// entries, which are never archived or removed.
const SNAPSHOT_ENTRIES = 20_000;
const SNAPSHOT_MS = 6 * 3_600_000;

export function openTimelineJournal({ reader, record, log, now }: TimelineJournalOptions): TimelineJournal {
  const tracked = new Map<string, TrackedTimeline>();
  /** The arguments of the last `follow`. `places` are the timeline ids. */
  let followed: { readonly places: readonly TimelineScope[]; readonly keys: readonly Uint8Array[] } = {
    places: [],
    keys: [],
  };
  /** The next entry to read. Undefined: the timelines must be read from their snapshots. */
  let next: number | undefined;
  let trouble: string | undefined;

  /** Applies the events that were read. `size` is the ledger's number of entries, and `ignored` counts statements of unknown keys. */
  function applyRead({ statements, size, ignored }: EventsRead, timelineIds: readonly TimelineScope[]): void {
    for (const key of timelineIds.map(timelineScopeKey))
      if (!tracked.has(key))
        tracked.set(key, { timeline: emptyTimeline(), noted: [], snapshot: { entry: 0, timeMs: 0 } });
    for (const statement of statements) {
      const one = tracked.get(timelineScopeKey(statement));
      if (one === undefined) continue;
      for (const event of statement.events) applyEvent(one.timeline, event);
      if (statement.snapshot !== undefined && statement.entry >= one.snapshot.entry)
        one.snapshot = { entry: statement.entry, timeMs: Date.parse(statement.time) };
    }
    if (next === undefined && ignored > 0)
      log({ level: 'warn', event: 'delivery', message: foreignKeys(ignored) });
    next = size;
  }

  async function read(): Promise<void> {
    const requested = followed;
    if (requested.places.length === 0) return;
    try {
      const found = await reader.read({ ...requested, ...(next === undefined ? {} : { from: next }) });
      // If `follow` changed the timelines or keys meanwhile, this result is dropped, and the next read starts from the snapshots.
      if (requested === followed) applyRead(found, requested.places);
      if (trouble !== undefined)
        log({ level: 'info', event: 'delivery', message: 'the ledger can be read again' });
      trouble = undefined;
    } catch (error) {
      const { message } = failureOf(error);
      if (trouble === undefined)
        log({
          level: 'warn',
          event: 'delivery',
          message: `the sets in force cannot be read from the ledger: ${message}`,
        });
      trouble = message;
    }
  }

  const write = async (statements: readonly string[]): Promise<void> => {
    for (const statement of statements) await record(statement);
  };
  const about = (timelineId: TimelineScope) => ({ ...timelineId, time: now().toISOString() });

  return {
    follow(timelineIds, keys) {
      if (isDeepStrictEqual({ places: timelineIds, keys }, followed)) return;
      followed = { places: timelineIds, keys };
      next = undefined;
    },
    timelineOf: (timelineId) => tracked.get(timelineScopeKey(timelineId))?.timeline,
    catchUp: sharedRuns(read),
    trouble: () => trouble,
    async commit(timelineId, events) {
      await write(eventStatements(events, about(timelineId)));
      const timeline = tracked.get(timelineScopeKey(timelineId))?.timeline;
      if (timeline !== undefined) for (const event of events) applyEvent(timeline, event);
    },
    note(timelineId, event) {
      const one = tracked.get(timelineScopeKey(timelineId));
      if (one === undefined) return;
      applyEvent(one.timeline, event);
      one.noted.push(event);
    },
    async flush(timelineId, since) {
      const one = tracked.get(timelineScopeKey(timelineId));
      if (one === undefined) return;
      const count = one.noted.length;
      if (count > 0) await write(eventStatements(one.noted, about(timelineId)));
      one.noted = one.noted.slice(count);
      const isDue =
        (next ?? 0) - one.snapshot.entry > SNAPSHOT_ENTRIES ||
        now().getTime() - one.snapshot.timeMs > SNAPSHOT_MS;
      if (next === undefined || trouble !== undefined || !isDue) return;
      // `covers` tells later readers how many ledger entries the snapshot includes. `eventsOf` restates the timeline as events.
      const covers = next;
      await write(
        eventStatements(eventsOf(one.timeline, since), about(timelineId), { id: uuidv7(now()), covers }),
      );
      one.snapshot = { entry: covers, timeMs: now().getTime() };
    },
  };
}

const foreignKeys = (count: number): string =>
  `${count} statements about applied sets are ignored, because another key signed them; if it was this webhook's key, list it under "webhookKeys" in the Project`;
