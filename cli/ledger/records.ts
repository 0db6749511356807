// SPDX-License-Identifier: Apache-2.0
// The records that commands list, show and export: those of a ledger that this machine can open, or those of the Project's server.
import type { LedgerReader, LedgerRow, LedgerSearch } from '../../attest/index.ts';
import { keptCheckpoint } from '../../attest/ledger/reading/reader.ts';
import { readSource } from '../../project/files/read.ts';
import { listsIn } from '../../project/ledger/lists.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { askedProject, withAskedServer } from '../server/asked.ts';
import { findLedger } from './locate.ts';
import { currentSearch, withReader } from './reading.ts';
import { serverRecords } from './served.ts';
import { type Records, unknownRecord } from './source.ts';

/** Opens the Project's server if no flag names a ledger, and otherwise that ledger. Closes it when the work is done. */
export async function withRecords<T>(args: Args, io: Io, work: (records: Records) => Promise<T>): Promise<T> {
  const found = askedProject(args, findLedger(args).found);
  if (found === undefined) return withLocalRecords(args, io, work);
  return withAskedServer(found, args, io, (server) => work(serverRecords(server)));
}

/** Opens the ledger that the flags or the Project name. Its search index is opened with the first search. */
export function withLocalRecords<T>(args: Args, io: Io, work: (records: Records) => Promise<T>): Promise<T> {
  return withReader(args, async (reader, state) => {
    let search: LedgerSearch | undefined;
    const records: Records = {
      page: async (query) => {
        search ??= await currentSearch({ reader, state, io });
        return search.page(query);
      },
      entry: (index) => entryOf(reader, index),
      bundle: async ({ number }, checkpoint) => {
        const kept =
          typeof checkpoint === 'object' ? savedCheckpoint(number, checkpoint.file, reader) : undefined;
        return reader.bundle(
          await entryOf(reader, number),
          checkpoint === 'newest' ? await reader.newest() : kept,
        );
      },
      lists: async () => listsIn(state),
    };
    return work(records).finally(() => search?.close());
  });
}

async function entryOf(reader: LedgerReader, index: number): Promise<LedgerRow> {
  const [row] = await reader.rows.entries(index, index + 1);
  if (row !== undefined) return row;
  const rule = (await reader.removedBy())(index);
  throw unknownRecord(
    rule === undefined
      ? `there is no entry ${index}`
      : `entry ${index} was removed by the rule ${JSON.stringify(rule)}`,
  );
}

/** Reads a kept checkpoint that covers the record. @throws {UsageError} if it is not of this ledger, or is older than the record */
function savedCheckpoint(index: number, file: string, reader: LedgerReader) {
  const kept = keptCheckpoint(Buffer.from(readSource(file).bytes).toString('utf8'), reader);
  if (kept === undefined)
    throw new UsageError(
      `${JSON.stringify(file)} is not a checkpoint of this ledger`,
      'countersign records checkpoint prints the newest one',
    );
  if (index < kept.size) return kept;
  throw new UsageError(
    `entry ${index} is not among the ${kept.size} that ${JSON.stringify(file)} covers`,
    'name a checkpoint that was signed after the record',
  );
}
