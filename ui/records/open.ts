// SPDX-License-Identifier: Apache-2.0
// Implements `RecordIndex`, the SQLite index of the ledger from which the web UI lists and counts records. It catches up with the ledger
// every second, and rebuilds the file if it is damaged.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AttestError } from '../../attest/error.ts';
import { isBusy, isDamaged } from '../../attest/ledger/failure.ts';
import { DATABASE } from '../../attest/ledger/files.ts';
import { deleteIndexFile, type IndexFile, indexPosition } from '../../attest/ledger/indexes/file.ts';
import { messageOf } from '../../base/error.ts';
import { plural } from '../../reports/html/parts/index.ts';
import { type RecordIndex, type Sources, UiError } from '../site/index.ts';
import { field } from './columns.ts';
import { countDecisions } from './counts.ts';
import { indexPath, openRecordsFile } from './file.ts';
import { followLedger } from './follow.ts';
import { lastAllowed, selectRecords } from './lists.ts';
import { selectMilestones } from './milestones.ts';
import { groupsOf, openTeams } from './owners.ts';
import { holesOf } from './store.ts';

const EVERY_MS = 1_000;
/** Entries that could not be read ("holes") are retried once in this many passes. */
const HOLES_EVERY = 300;
/** How often a pass is tried while another process writes the index. */
const TRIES = 50;
/** Up to this many records are read before the index is handed out. */
const AT_ONCE = 1_000;

/**
 * Opens the index, and follows the ledger until `close`. Resolves once the ledger has been read, or has failed.
 * If many records are new, it resolves at once and they arrive later: see `progress`.
 */
export async function openRecordIndex(sources: Sources): Promise<RecordIndex> {
  const { place, updates, log } = sources;
  const teams = openTeams(place.state);
  const stop = new AbortController();
  const begun = Promise.withResolvers<void>();
  let file = openRecordsFile(place);
  let [total, passes, isBroken] = [0, 0, false];
  // `failure` says why the last pass failed, and `gaps` which entries could not be read.
  let failure: string | undefined;
  let gaps: string | undefined;
  let announced = '';

  async function pass(): Promise<void> {
    if (isBroken) {
      deleteIndexFile(indexPath(place));
      const damaged = file;
      [file, isBroken] = [openRecordsFile(place), false];
      damaged.database.close();
    }
    const onProgress = (size: number): void => {
      [total, failure] = [size, undefined];
      if (size - indexPosition(file).indexed > AT_ONCE) begun.resolve();
    };
    const rows = await sources.rows();
    await followLedger({
      file,
      rows,
      teamOf: teams.teamOf,
      retriesHoles: passes++ % HOLES_EVERY === 0,
      signal: stop.signal,
      onProgress,
    });
    gaps = gapsOf(file);
  }

  /** A folder in which nothing was ever recorded is empty, not faulty. */
  const isUnused = (error: unknown): boolean =>
    error instanceof AttestError &&
    error.code === 'LEDGER_UNAVAILABLE' &&
    place.url === undefined &&
    !existsSync(join(place.state, DATABASE)) &&
    indexPosition(file).indexed === 0;

  /**
   * Runs a pass. A busy file is tried up to `tries` times, and a damaged one once more, which rebuilds it. Other errors become `failure`.
   */
  async function attempt(tries: number): Promise<void> {
    try {
      await pass();
    } catch (error) {
      if (stop.signal.aborted) return;
      isBroken ||= isDamaged(error);
      if (tries > 1 && (isBusy(error) || isBroken))
        return sleep(20).then(() => attempt(isBroken ? 1 : tries - 1));
      const message = isUnused(error) ? undefined : messageOf(error);
      if (message !== undefined && message !== failure)
        log({ level: 'warn', event: 'ui', message: `the web UI cannot follow the ledger: ${message}` });
      failure = message;
    }
  }

  function progress(): ReturnType<RecordIndex['progress']> {
    const done = isBroken ? 0 : read(indexPosition).indexed;
    return { done, total: Math.max(done, total), ...field('trouble', failure ?? gaps) };
  }

  function announce(): void {
    const now = JSON.stringify([isBroken || indexPosition(file), failure, gaps]);
    if (now !== announced) updates.announce('records');
    announced = now;
  }

  // `catchUp` queues one pass behind the running one, and its callers share it. The running pass may miss a record that was just written.
  let running: Promise<void> = Promise.resolve();
  let next: Promise<void> | undefined;
  function catchUp(): Promise<void> {
    next ??= running
      .then(async () => {
        next = undefined;
        if (stop.signal.aborted) return;
        await attempt(TRIES);
        announce();
      })
      .catch((error: unknown) => {
        failure = messageOf(error);
      })
      .finally(begun.resolve);
    running = next;
    return next;
  }

  function read<T>(work: (from: IndexFile) => T): T {
    try {
      return work(file);
    } catch (cause) {
      isBroken ||= isDamaged(cause);
      if (!isBroken && !isBusy(cause)) throw cause;
      throw new UiError(
        'UI_UNAVAILABLE',
        'the index of the ledger is being rebuilt',
        'try again in a moment',
        { cause },
      );
    }
  }

  const timer = setInterval(catchUp, EVERY_MS).unref();
  void catchUp();
  await begun.promise;
  return {
    progress,
    catchUp,
    hasHoleAfter: (entry) => read(holesOf).some(({ until }) => until - 1 > entry),
    list: (filter, { limit, ...window }) => {
      const found = read((from) =>
        selectRecords(from, groupsOf(sources), filter, { ...window, limit: limit + 1 }),
      );
      const records = found.slice(0, limit);
      return { records, ...field('next', found.length > limit ? records.at(-1)?.entry : undefined) };
    },
    lastAllowed: (environment) => read((from) => lastAllowed(from, groupsOf(sources), environment)),
    count: (filter, by) => read((from) => countDecisions(from, groupsOf(sources), filter, by)),
    milestones: (page) => read((from) => selectMilestones(from, page)),
    row: async (entry) => (await (await sources.rows()).entries(entry, entry + 1))[0],
    close: async () => {
      if (stop.signal.aborted) return;
      clearInterval(timer);
      stop.abort();
      await running;
      teams.close();
      file.database.close();
    },
  };
}

function gapsOf(file: IndexFile): string | undefined {
  const holes = holesOf(file);
  const missing = holes.reduce((sum, { first, until }) => sum + until - first, 0);
  const [first] = holes;
  return (
    first && `${plural(missing, 'record')} could not be read, the first at entry ${first.first}: ${first.why}`
  );
}
