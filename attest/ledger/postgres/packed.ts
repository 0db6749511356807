// SPDX-License-Identifier: Apache-2.0
// Packs the records of one commit into rows, as a ledger file does, and reads such rows.
import { hash } from 'node:crypto';
import { dictionaryOver, RECENT } from '../file/dictionary.ts';
import { compress, decompress, packedRow, ROW, textOf, unpack } from '../file/packed.ts';
import { UNREADABLE } from '../file/packed_rows.ts';
import type { Row } from '../reading/rows.ts';
import type { StoredEntry } from '../stored.ts';
import { bytesOf, numberOf } from './columns.ts';
import type { Ask, Columns, Statement } from './connection.ts';

/** A dictionary. Its id comes from its content, so the id means the same to all servers, also after the database was restored. */
interface SharedDictionary {
  readonly id: Uint8Array;
  readonly bytes: Uint8Array;
  readonly packed: Uint8Array;
}

/** A row that is not in the log yet. */
export interface PackedRow {
  /** The place of its first record in the batch. */
  readonly offset: number;
  readonly count: number;
  readonly dictionary: SharedDictionary;
  readonly packed: Uint8Array;
}

/** Packs a batch of records. */
export type Pack = (batch: readonly StoredEntry[]) => readonly PackedRow[];

const ID_BYTES = 16;
const NEWEST: Statement = {
  text: `SELECT id, packed FROM countersign.dictionary ORDER BY since DESC LIMIT ${RECENT}`,
};
const ROWS: Statement = {
  text: `
  SELECT first, count, records.packed, dictionary.packed AS dictionary
  FROM countersign.records LEFT JOIN countersign.dictionary ON id = records.dictionary
  WHERE first > $1::bigint - ${ROW} AND first + count > $1 AND first < $2 ORDER BY first`,
};

/** Starts with the newest dictionaries of the database, so that a command which adds one record needs none of its own. */
export async function openPacking(ask: Ask): Promise<Pack> {
  const newest = (await ask(NEWEST)).flatMap(intactDictionary);
  const dictionary = dictionaryOver({ newest: () => newest, read: ({ bytes }) => bytes, add: shared });
  return (batch) =>
    Array.from({ length: Math.ceil(batch.length / ROW) }, (_, row) => {
      const entries = batch.slice(row * ROW, (row + 1) * ROW);
      const { id, compressed } = dictionary.compress(textOf(entries));
      return {
        offset: row * ROW,
        count: entries.length,
        dictionary: id,
        packed: packedRow(entries, compressed),
      };
    });
}

const shared = (bytes: Uint8Array): SharedDictionary => ({
  id: hash('sha256', bytes, 'buffer').subarray(0, ID_BYTES),
  bytes,
  packed: compress(bytes),
});

/** A damaged dictionary is not used for new records. `records verify` reports the records that need it. */
function intactDictionary({ id, packed }: Columns): readonly SharedDictionary[] {
  try {
    const dictionary = shared(decompress(bytesOf(packed)));
    return Buffer.compare(dictionary.id, bytesOf(id)) === 0 ? [dictionary] : [];
  } catch {
    return [];
  }
}

/** The packed records from `from` up to but not including `to`, in order. */
export const packedEntriesIn = async (ask: Ask, from: number, to: number): Promise<readonly Row[]> =>
  (await ask(ROWS, [from, to])).flatMap(recordsOf).filter(({ number }) => number >= from && number < to);

function recordsOf(row: Columns): readonly Row[] {
  const [first, entries] = [numberOf(row['first']), readable(row)];
  return Array.from({ length: Math.min(numberOf(row['count']), ROW) }, (_, at) => ({
    number: first + at,
    ...(entries[at] ?? UNREADABLE),
  }));
}

function readable({ packed, dictionary }: Columns): readonly StoredEntry[] {
  try {
    return unpack(bytesOf(packed), decompress(bytesOf(dictionary)));
  } catch {
    // An audit must go on, and name each record of a damaged row.
    return [];
  }
}
