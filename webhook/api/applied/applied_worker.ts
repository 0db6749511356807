// SPDX-License-Identifier: Apache-2.0
// The worker thread behind `POST /v1/applied`, with which a CI job asks whether its approved set of objects has reached the cluster. It
// searches the ledger for the records about that set, one search at a time, and leaves the ledger open between searches.
import { workerData } from 'node:worker_threads';
import { ATTEST_ERRORS } from '../../../attest/error.ts';
import { messageOf } from '../../../base/error.ts';
import { serveCalls } from '../../../base/threads/thread.ts';
import { type AppliedLedger, type AppliedQuery, openApplied } from '../../../project/ledger/applied.ts';
import type { LedgerLocation } from '../../../project/ledger/location.ts';

/** The records that a search found, or the reason why it failed. */
export type AppliedSearchResult = { readonly records: readonly object[] } | { readonly failure: string };

const place: LedgerLocation = workerData;
let ledger: AppliedLedger | undefined;

async function find(awaited: AppliedQuery): Promise<AppliedSearchResult> {
  try {
    ledger ??= await openApplied(place);
    return { records: await ledger.about(awaited) };
  } catch (error) {
    return { failure: messageOf(error) };
  }
}

serveCalls(find, { errors: ATTEST_ERRORS });
