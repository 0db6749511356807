// SPDX-License-Identifier: Apache-2.0
// With `POST /v1/applied`, a CI job asks whether its approved set of objects has reached the cluster. This file runs the ledger searches
// for that, and for promotions, one after the other in a worker thread, so that they never delay admissions.
import { ATTEST_ERRORS, AttestError } from '../../../attest/error.ts';
import { oneAtATime } from '../../../base/async.ts';
import { messageOf } from '../../../base/error.ts';
import { openThread } from '../../../base/threads/thread.ts';
import { workerFile } from '../../../base/threads/worker.ts';
import type { AppliedLedger, AppliedQuery } from '../../../project/ledger/applied.ts';
import type { LedgerLocation } from '../../../project/ledger/location.ts';
import type { AppliedSearch, AppliedSearchResult } from './applied_worker.ts';

/** Searches a ledger. The thread starts with the first search, and ends after it has been idle for a while. */
export interface AppliedThread {
  /** Returns the signed records about the set that a job waits for. Rejects with {AttestError} LEDGER_UNAVAILABLE */
  about(awaited: AppliedQuery): Promise<readonly object[]>;
  readonly evidence: AppliedLedger['evidence'];
  close(): Promise<void>;
}

const IDLE_MS = 30_000;
/** The first search may have to index an hour of records. If it times out, the next search continues with its index. */
const SEARCH_MS = 60_000;

export function openAppliedThread(place: LedgerLocation): AppliedThread {
  const thread = openThread<AppliedSearch, AppliedSearchResult>({
    file: workerFile('applied_worker.ts', import.meta.url),
    data: place,
    // The clients of a database and of an object store find their credentials in the environment.
    env: 'copied',
    errors: ATTEST_ERRORS,
    ended: (cause) => cause,
  });
  let idle: NodeJS.Timeout | undefined;
  const inTurn = oneAtATime();
  const closed = new AbortController();
  const end = (): Promise<void> => {
    clearTimeout(idle);
    return thread.end();
  };

  /** Runs one search, and ends the thread if it takes longer than SEARCH_MS. The thread starts again with the next call. */
  async function search(awaited: AppliedSearch): Promise<AppliedSearchResult> {
    closed.signal.throwIfAborted();
    clearTimeout(idle);
    const deadline = AbortSignal.timeout(SEARCH_MS);
    deadline.onabort = end;
    try {
      const result = await thread.call(awaited);
      idle = setTimeout(end, IDLE_MS).unref();
      return result;
    } catch (error) {
      throw deadline.aborted ? new Error(`the search took longer than ${SEARCH_MS / 1000} seconds`) : error;
    } finally {
      deadline.onabort = null;
    }
  }

  async function find(awaited: AppliedSearch): ReturnType<AppliedLedger['evidence']> {
    const found = await search(awaited).catch((error: unknown) => ({ failure: messageOf(error) }));
    if ('records' in found) return found;
    // After a failure the thread is ended, so that the next search opens the ledger afresh.
    await end();
    throw new AttestError('LEDGER_UNAVAILABLE', `the ledger cannot be searched: ${found.failure}`);
  }

  return {
    about: async (awaited) => (await inTurn(() => find(awaited))).records,
    evidence: (query) => inTurn(() => find(query)),
    close: () => {
      closed.abort();
      return end();
    },
  };
}
