// SPDX-License-Identifier: Apache-2.0
// Opens the ledger and its search index for the commands that only read records.

import { type LedgerReader, type LedgerSearch, openLedgerReader } from '../../attest/index.ts';
import { messageOf } from '../../base/error.ts';
import { oneLine } from '../../base/escape/log.ts';
import { listsIn } from '../../project/ledger/lists.ts';
import { openRows } from '../../project/ledger/location.ts';
import { openLedgerSearch } from '../../project/ledger/search.ts';
import { searchingLists } from '../../reports/ledger/artefacts.ts';
import type { Args } from '../args.ts';
import type { Io } from '../io.ts';
import { withProgress } from '../output/progress.ts';
import { findLedger } from './locate.ts';

/** Opens the ledger that the flags name, for reading, and closes it when the work is done. */
export async function withReader<T>(
  args: Args,
  work: (reader: LedgerReader, state: string) => Promise<T>,
): Promise<T> {
  const { place } = findLedger(args);
  const rows = await openRows(place);
  try {
    return await work(await openLedgerReader(rows), place.state);
  } finally {
    await rows.close();
  }
}

interface SearchPlace {
  readonly reader: LedgerReader;
  readonly state: string;
  readonly io: Io;
}

/**
 * Opens the search index beside the ledger, and updates it. If the folder cannot be written, the index is kept in memory.
 * `searchingLists` also searches the object lists of large records, which are stored in files of their own.
 */
export async function currentSearch({ reader, state, io }: SearchPlace): Promise<LedgerSearch> {
  const search = await openLedgerSearch(reader.rows, state, (error) =>
    io.err(
      `note: the index is built in memory, because it cannot be stored beside the ledger: ${oneLine(messageOf(error))}\n`,
    ),
  );
  try {
    await withProgress(io, 'indexing', (onProgress) => search.catchUp(onProgress));
    return searchingLists(search, listsIn(state));
  } catch (error) {
    search.close();
    throw error;
  }
}

/** Calls `work` with the updated index, and closes it. */
export async function withSearch<T>(
  place: SearchPlace,
  work: (search: LedgerSearch) => Promise<T>,
): Promise<T> {
  const search = await currentSearch(place);
  return work(search).finally(() => search.close());
}
