// SPDX-License-Identifier: Apache-2.0

import { unpackNote } from '../file/notes.ts';
import { neverUsed, type Row, type Rows } from '../reading/rows.ts';
import type { Identity, StoredCheckpoint } from '../store.ts';
import { bytesOf, numberOf, textOf } from './columns.ts';
import type { Ask, Columns, Database, Statement } from './connection.ts';
import { nodesIn } from './nodes.ts';
import { packedEntriesIn } from './packed.ts';

const IDENTITY: Statement = { text: 'SELECT origin, created, public_key FROM countersign.identity' };
/** Entries that the tree does not cover yet cannot be proved, so readers do not see them. */
const SIZE: Statement = { text: 'SELECT size FROM countersign.tree' };
const FIRST_SIZE: Statement = { text: 'SELECT size FROM countersign.head' };
/** The entries that earlier versions added. They are not compressed. */
const ENTRIES: Statement = {
  text: 'SELECT number, payload_type, payload, signature, public_key FROM countersign.entry WHERE number >= $1 AND number < $2 ORDER BY number',
};
const CHECKPOINTS =
  'SELECT *, (SELECT origin FROM countersign.identity) AS origin FROM countersign.checkpoint';
const LAST: Statement = { text: `${CHECKPOINTS} ORDER BY size DESC LIMIT 1` };
const AFTER: Statement = { text: `${CHECKPOINTS} WHERE size > $1 ORDER BY size LIMIT $2` };

/** The rows of a ledger in PostgreSQL; closing them closes the database. */
export function rowsOver(database: Database): Rows {
  const checkpointsAfter = async (size: number, most: number): Promise<readonly StoredCheckpoint[]> =>
    (await database.ask(AFTER, [size, most])).map(checkpointOf);
  return {
    identity: async () => (await identityIn(database.ask)) ?? Promise.reject(neverUsed()),
    size: async () => numberOf((await database.ask(SIZE))[0]?.['size']),
    entries: (from, to) => entriesIn(database.ask, from, to),
    nodes: (positions) => nodesIn(database.ask, positions),
    lastCheckpoint: async () => (await database.ask(LAST)).map(checkpointOf)[0],
    checkpointOver: async (index) => (await checkpointsAfter(index, 1))[0],
    checkpointsAfter,
    firstHere: async () => 0,
    removals: async () => [],
    close: () => database.close(),
  };
}

/** The rows of a ledger whose tables still have the first version. */
export const firstVersionRows = (database: Database): Rows => ({
  ...rowsOver(database),
  size: async () => numberOf((await database.ask(FIRST_SIZE))[0]?.['size']),
  entries: (from, to) => plainEntriesIn(database.ask, from, to),
});

/** The identity of the ledger; undefined if it has no name yet. */
export async function identityIn(ask: Ask): Promise<Identity | undefined> {
  const [row] = await ask(IDENTITY);
  if (row === undefined) return undefined;
  return {
    origin: textOf(row['origin']),
    created: textOf(row['created']),
    publicKey: bytesOf(row['public_key']),
  };
}

/** The entries from `from` up to but not including `to`, in order, also those that the tree does not cover. */
export const entriesIn = async (ask: Ask, from: number, to: number): Promise<readonly Row[]> =>
  [...(await plainEntriesIn(ask, from, to)), ...(await packedEntriesIn(ask, from, to))].sort(
    (a, b) => a.number - b.number,
  );

const plainEntriesIn = async (ask: Ask, from: number, to: number): Promise<readonly Row[]> =>
  (await ask(ENTRIES, [from, to])).map(rowOf);

const rowOf = (row: Columns): Row => ({
  number: numberOf(row['number']),
  payloadType: textOf(row['payload_type']),
  payload: bytesOf(row['payload']),
  signature: bytesOf(row['signature']),
  publicKey: bytesOf(row['public_key']),
});

function checkpointOf(row: Columns): StoredCheckpoint {
  const size = numberOf(row['size']);
  const stored = row['note'] === null ? bytesOf(row['packed']) : textOf(row['note']);
  return { size, note: unpackNote(stored, { origin: textOf(row['origin']), size }) };
}
