// SPDX-License-Identifier: Apache-2.0
// Reads the webhook's delivery events, which say which approved sets are in force, from old records of a ledger. Those records have moved
// to separate files (closed parts), which may be in a remote archive.
import type { LedgerRow, RowReader } from '../../attest/ledger/reading/index.ts';
import type { SearchPage } from '../../attest/ledger/search/index.ts';
import { TIMELINE_TYPES } from '../../engine/delivery/timeline/statements.ts';
import { openLedgerSearch } from './search.ts';

const PAGE = 16;

/**
 * Yields the statements from which timelines are built, before entry number `end`, the newest first. The search index in the
 * state folder finds them, so only the archived parts that hold one are fetched. Terms in one inner list are alternatives.
 * Rejects with {AttestError} LEDGER_* | ARCHIVE_*
 */
export async function* closedEvents(rows: RowReader, state: string, end: number): AsyncGenerator<LedgerRow> {
  const search = await openLedgerSearch(rows, state);
  try {
    await search.catchUp();
    const terms = [TIMELINE_TYPES.map((value) => ({ name: 'type', value }))];
    for (let before: number | undefined = end; before !== undefined; ) {
      const page: SearchPage = await search.page({ terms, before, limit: PAGE });
      yield* page.rows;
      before = page.next;
    }
  } finally {
    search.close();
  }
}
