// SPDX-License-Identifier: Apache-2.0
// Finds the one record that `records show`, `records prove` and `explain` are about.
import { codeOf } from '../../base/error.ts';
import { summarizeStatement } from '../../engine/record/summary.ts';
import { hasLedgerFiles } from '../../project/ledger/location.ts';
import { type Args, onlyArgument } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { findLedger } from '../ledger/locate.ts';
import { withLocalRecords, withRecords } from '../ledger/records.ts';
import { type RecordRow, type Records, unknownRecord } from '../ledger/source.ts';
import { askedProject, refuseServerFlags } from '../server/asked.ts';

/** The positional argument of a command about one record: its index in the ledger, or the id of its decision. @throws {UsageError} */
export function recordName(args: Args, command: string): string {
  const name = onlyArgument(
    args,
    'exactly one record is required',
    `countersign ${command} INDEX, or the id of its decision`,
  );
  return name;
}

const INDEX = /^\d{1,15}$/;

/**
 * Finds a record by its index or its id, and calls `work` with it. `used` are the flags for a server that the command also reads otherwise.
 * Rejects with {AttestError} RECORD_UNKNOWN, or with {UsageError} if several records state that id, as anybody who may sign can
 * state any id.
 */
export async function withRecord<T>(
  name: string,
  { args, io, used }: { readonly args: Args; readonly io: Io; readonly used?: readonly string[] },
  work: (row: RecordRow, records: Records) => Promise<T>,
): Promise<T> {
  const find = async (records: Records): Promise<T> => work(await rowNamed(name, records), records);
  const { place, found } = findLedger(args);
  if (askedProject(args, found) === undefined) refuseServerFlags(args, used);
  // `check --record` writes to a ledger on this machine, also if the Project has a server.
  else if (!INDEX.test(name) && place.url === undefined && hasLedgerFiles(place))
    try {
      return await withLocalRecords(args, io, find);
    } catch (error) {
      if (codeOf(error) !== 'RECORD_UNKNOWN') throw error;
    }
  return withRecords(args, io, find);
}

async function rowNamed(name: string, records: Records): Promise<RecordRow> {
  if (INDEX.test(name)) return records.entry(Number(name));
  const terms = [[{ name: 'id', value: name }]];
  const { rows } = await records.page({ terms, limit: 10 });
  const [row, second] = rows.filter(({ payload }) => summarizeStatement(payload).id === name);
  if (second !== undefined)
    throw new UsageError(
      `several records have the id ${JSON.stringify(name)}`,
      `name one by its index: ${rows.map(({ number }) => number).join(', ')}`,
    );
  if (row !== undefined) return row;
  throw unknownRecord(
    `no record ${records.server === undefined ? '' : 'that you may see on the server '}has the id ${JSON.stringify(name)}`,
  );
}
