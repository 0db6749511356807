// SPDX-License-Identifier: Apache-2.0
// Looks up in the search index whether one record is revoked. revocations.ts says which revocations count.
import type { LedgerReader, LedgerRow, LedgerSearch } from '../../attest/index.ts';
import { EngineError } from '../../engine/index.ts';
import type { FindList } from '../../engine/record/listing.ts';
import { decisionOf } from '../../engine/record/predicate.ts';
import { digestOfStatement } from '../../engine/record/revocation.ts';
import { bundleOf, type TrustAtTime } from './ended.ts';
import { revocationsIn } from './revocations.ts';

/** A ledger with its index and the lists of its large sets, and the keys and logs that are trusted. */
export interface SearchedLedger {
  readonly reader: LedgerReader;
  readonly search: LedgerSearch;
  readonly lists: FindList;
  readonly trusted: TrustAtTime;
}

/** Whether a valid record of the same environment revokes this one. Rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_CORRUPT */
export async function isRevoked(
  { payload }: LedgerRow,
  { reader, search, lists, trusted }: SearchedLedger,
): Promise<boolean> {
  const digest = digestOfStatement(payload);
  // All candidates are read, so that forged revocations cannot push a valid one off a page.
  for await (const rows of search.candidates({ terms: [[{ name: 'revokes', value: digest }]] }))
    for (const row of rows) {
      const [own, decision] = [decisionOf(payload), decisionOf(row.payload)];
      if (own instanceof EngineError || decision instanceof EngineError) continue;
      const record = {
        decision,
        statement: row.payload,
        bundle: await bundleOf(reader, row, trusted),
        lists,
      };
      if (revocationsIn([record], trusted).has(own.scope.environment, digest)) return true;
    }
  return false;
}
