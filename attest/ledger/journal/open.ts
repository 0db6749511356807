// SPDX-License-Identifier: Apache-2.0
// Opens a ledger's journal for a server. An admission waits only for one append to the journal file. About a second later, a thread (the
// feeder) adds the records to the Merkle tree and the tables.

import { type Lag, openBacklog } from '../../../base/backlog.ts';
import { AttestError } from '../../error.ts';
import { isTransient } from '../failure.ts';
import type { StoredEntry } from '../store.ts';
import { openFeeder } from './feeder.ts';
import { openJournalWriter } from './writer.ts';

export interface OpenJournal {
  /**
   * Writes the entries as one group. Resolves once all are on disk, with the index of the first one.
   * Rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_FULL | LEDGER_CORRUPT
   */
  append(entries: readonly StoredEntry[]): Promise<number>;
  /** Resolves once all entries so far are in the tables. Rejects as `append` does. */
  settle(): Promise<void>;
  /** The entries that are not in the tables yet. */
  lag(): Lag;
  /** Moves everything into the tables and removes the journal. If the tables fail, the journal stays for the next process. */
  close(): Promise<void>;
}

const FEED_MS = 1_000;
/** A journal that is longer than this is emptied after its records were added to the tables. */
const LONG_BYTES = 32 * 1024 * 1024;

/**
 * Opens the journal of an existing ledger for a process that records for long.
 * @param onBacklog called when records begin to stay in the journal because the tables fail
 */
export function openJournal(directory: string, onBacklog?: (error: unknown) => void): OpenJournal {
  const feeder = openFeeder(directory);
  const writer = openJournalWriter(directory, feeder.start);
  // Counts the records that are only in the journal, for `lag`.
  const backlog = openBacklog();
  let timer: NodeJS.Timeout | undefined;
  /** Whether the last copy into the tables failed. `onBacklog` is called only for the first failure in a row. */
  let isBehind = false;
  /** The first record creates the journal, so there is nothing to copy before. */
  let hasRecords = false;

  /** Copies the journal's records into the tables. If the feeder stopped early, or the journal has grown long, the journal is emptied. */
  async function feed(): Promise<void> {
    const caughtUp = backlog.begin();
    const isFed = await feeder.feed(writer.length());
    if (!isFed || writer.length() > LONG_BYTES) await writer.empty();
    isBehind = false;
    caughtUp();
  }

  /** Schedules the next copy into the tables. If the tables fail, the records are safe in the journal, and the copy is retried. */
  function feedSoon(): void {
    timer ??= setTimeout(() => {
      timer = undefined;
      feed().catch((error: unknown) => {
        if (!isBehind) onBacklog?.(error);
        isBehind = true;
        if (isTransient(error)) feedSoon();
        // After a permanent error, emptying fails too and resets the writer. The next record then reports the error.
        else writer.empty().catch(() => undefined);
      });
    }, FEED_MS).unref();
  }

  return {
    append: async (entries) => {
      const first = await writer.append(entries);
      hasRecords = true;
      backlog.add(entries.length);
      feedSoon();
      return first;
    },
    settle: async () => (hasRecords ? feed() : undefined),
    lag: backlog.lag,
    close: async () => {
      clearTimeout(timer);
      try {
        await writer.close(feeder.end);
      } catch (error) {
        if (!(error instanceof AttestError)) throw error;
        onBacklog?.(error);
      } finally {
        await feeder.close();
      }
    },
  };
}
