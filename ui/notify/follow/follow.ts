// SPDX-License-Identifier: Apache-2.0
// Moves the position of a receiver to the end of the ledger, and queues the messages on the way.
import { DAY_MS, MINUTE_MS } from '../../../base/units.ts';
import { openChecks } from '../../changes/checks.ts';
import { followKeys } from '../../changes/keys.ts';
import { openOverviews } from '../../overview/index.ts';
import type { IndexedRecord, RecordFilter, RecordIndex, Site } from '../../site/index.ts';
import type { HeldProgress, Position } from '../progress.ts';
import type { Receiver } from '../receivers.ts';
import { compareChanges, learnEnvironment } from './current.ts';
import { beginPass, type Pass } from './pass.ts';
import { readRecord } from './records.ts';
import { compareStanding } from './standing.ts';

const PAGE = 200;
/** With this many unsent messages the position waits, so the ledger holds the rest. */
const MOST_QUEUED = 500;
/** Older records get no message. */
const OLDEST_MS = 7 * DAY_MS;
/** Time alone changes stages and the overview, so both are compared this often. */
const COMPARE_MS = 30_000;
/** The index is asked for each environment of a scope, which pays only for a few. */
const FEW_ENVIRONMENTS = 8;

const FILTERS: readonly Omit<RecordFilter, 'scope'>[] = [
  { phase: 'check' },
  { phase: 'admission', verdict: 'deny' },
  { kind: 'delivery-event' },
  { kind: 'applied' },
  { kind: 'drift' },
];

/** One pass for a receiver. Resolves with true if more records can be read at once. */
export type Follow = (receiver: Receiver) => Promise<boolean>;

export interface Followers {
  /** @param sinceMs from when a receiver without a stored position gets messages */
  of(held: HeldProgress, sinceMs: number): Follow;
  close(): void;
}

export function openFollowers(site: Site): Followers {
  const [keysNow, check, overviews] = [followKeys(site), openChecks(site), openOverviews(site)];
  let version = 0;
  const close = site.updates.listen((subject) => {
    if (subject === 'statements' || subject === 'project') version += 1;
  });

  function of(held: HeldProgress, sinceMs: number): Follow {
    // `entry` runs ahead of the stored position over records that cause nothing, so admissions cause no writes.
    const last = { version: -1, comparedMs: -Infinity, storedMs: -Infinity, entry: 0 };
    return async (receiver) => {
      const { position: stored, queue } = held.current();
      const { done, total, trouble } = site.records.progress();
      const isIndexBehind = done < (stored?.entry ?? total);
      // A ledger that is shorter than the position was restored from a backup.
      const isRestored = isIndexBehind && done === total && trouble === undefined;
      if (queue.length >= MOST_QUEUED || (isIndexBehind && !isRestored)) return false;
      const from = stored ?? firstPosition(site.records, sinceMs);
      const first = Math.min(done, Math.max(from.entry, last.entry));
      const pass = beginPass({ site, receiver, keys: await keysNow(), check }, from);
      const [nowMs, seenVersion] = [pass.now.getTime(), version];
      const environments = [...receiver.wants.keys()];
      const learnt = new Set(from.environments);
      for (const name of environments) if (!learnt.has(name)) await learnEnvironment(pass, name, first);
      const { entry, count } = await readRecords(pass, first, done);
      const isDue = Math.abs(nowMs - last.comparedMs) >= COMPARE_MS;
      const isNews = isDue || count > 0;
      let { standing } = from;
      if (entry === done && (isNews || seenVersion !== last.version))
        await compareChanges(pass, { ...from, entry }, isDue);
      // An overview is costly, so a statement of one team does not start one for every receiver.
      if (entry === done && isNews) standing = await compareStanding(pass, overviews, standing);
      const position: Position = { ...from, ...pass.result(), environments, standing };
      const isChanged = pass.messages.length > 0 || JSON.stringify(position) !== JSON.stringify(stored);
      if (isChanged || isRestored || (entry !== from.entry && nowMs - last.storedMs >= MINUTE_MS)) {
        const queued = pass.messages.map((message) => ({ message, queuedMs: nowMs }));
        await held.update((now) => ({
          ...now,
          position: { ...position, entry },
          queue: [...now.queue, ...queued],
        }));
        last.storedMs = nowMs;
      }
      Object.assign(last, { entry, version: seenVersion }, isDue && { comparedMs: nowMs });
      return entry < done;
    };
  }

  return { of, close };
}

function firstPosition(records: RecordIndex, sinceMs: number): Position {
  const [first] = records.list({ scope: 'all', from: sinceMs }, { limit: 1, after: -1 }).records;
  return {
    entry: first?.entry ?? records.progress().done,
    sinceMs,
    environments: [],
    changes: [],
    recent: [],
  };
}

/** Reads a page of the entries from `first` to before `end`. Returns the next entry, and how many records were for this receiver. */
async function readRecords(pass: Pass, first: number, end: number) {
  const { wants } = pass.receiver;
  const scope = wants.size > FEW_ENVIRONMENTS ? 'all' : [...wants.keys()];
  const window = { limit: PAGE, after: first - 1, before: end };
  const pages = first < end ? FILTERS.map((one) => pass.site.records.list({ scope, ...one }, window)) : [];
  const entry = Math.min(end, ...pages.map(({ next = end }) => next + 1));
  const isWanted = (one: IndexedRecord): boolean =>
    one.entry < entry &&
    wants.has(one.environment ?? '') &&
    pass.now.getTime() - Date.parse(one.time ?? '') < OLDEST_MS;
  const records = pages.flatMap((page) => page.records.filter(isWanted)).sort((a, b) => a.entry - b.entry);
  for (const record of records) await readRecord(pass, record, record.environment ?? '');
  return { entry, count: records.filter(({ phase }) => phase !== 'admission').length };
}
