// SPDX-License-Identifier: Apache-2.0
// The worker thread behind `POST /v1/applied`, with which a CI job asks whether its approved set of objects has reached the cluster. It
// searches the ledger for the records about that set, one search at a time, and leaves the ledger open between searches.
import { workerData } from 'node:worker_threads';
import { ATTEST_ERRORS } from '../../../attest/error.ts';
import { messageOf } from '../../../base/error.ts';
import { serveCalls } from '../../../base/threads/thread.ts';
import { type AppliedLedger, type AppliedQuery, openApplied } from '../../../project/ledger/applied.ts';
import type { EvidenceQuery } from '../../../project/ledger/evidence.ts';
import type { LedgerLocation } from '../../../project/ledger/location.ts';

/** The records that a search found, or the reason why it failed. */
export type AppliedSearchResult =
  | Awaited<ReturnType<AppliedLedger['evidence']>>
  | { readonly failure: string };

/** A search for one set, or for the images of a promotion. */
export type AppliedSearch = AppliedQuery | EvidenceQuery;

const place: LedgerLocation = workerData;
let ledger: AppliedLedger | undefined;

async function find(query: AppliedSearch): Promise<AppliedSearchResult> {
  try {
    ledger ??= await openApplied(place);
    return 'images' in query
      ? await ledger.evidence(query)
      : { records: await ledger.about(query), revoked: [] };
  } catch (error) {
    return { failure: messageOf(error) };
  }
}

serveCalls(find, { errors: ATTEST_ERRORS });
