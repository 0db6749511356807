// SPDX-License-Identifier: Apache-2.0
// Adds entries to the log in one commit, and grows the tree over them later, many at once. Two rows say how far both are. Their locks keep
// the log in order. A transaction that needs both rows locks the row of the tree first.
import { frontierOf, type Hash, positionOf } from '../../log/index.ts';
import { corrupt } from '../failure.ts';
import { packNote } from '../file/notes.ts';
import { type Added, grow, type Log } from '../grow.ts';
import type { GrowingStore, StoredCheckpoint } from '../store.ts';
import { numberOf } from './columns.ts';
import type { Ask, Database, Statement } from './connection.ts';
import { isStored, nodesIn } from './nodes.ts';
import type { PackedRow } from './packed.ts';
import { entriesIn } from './rows.ts';

/** Whatever the server's default is, an acknowledged record must be on its disk. */
const SYNCHRONOUS: Statement = {
  text: "SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') IN ('off', 'local')",
};
/**
 * Moves the end of the log, which locks it, and adds the rows in front of the new end. Their dictionaries are sent every time, because a
 * database that was restored may lack them.
 */
const ADD_ENTRIES: Statement = {
  text: `
  WITH moved AS (
    UPDATE countersign.log SET size = size + $1 RETURNING size - $1 AS first
  ), added AS (
    INSERT INTO countersign.records
    SELECT first + place, count, dictionary, packed
    FROM moved, unnest($2::integer[], $3::integer[], $4::bytea[], $5::bytea[]) AS new (place, count, dictionary, packed)
  ), shared AS (
    INSERT INTO countersign.dictionary
    SELECT id, first, packed FROM moved, unnest($6::bytea[], $7::bytea[]) AS new (id, packed) ON CONFLICT DO NOTHING
  )
  SELECT first FROM moved`,
};
const LENGTH: Statement = { text: 'SELECT size FROM countersign.log' };
const LOCK_TREE: Statement = { text: 'SELECT size FROM countersign.tree FOR UPDATE' };
const ADD_NODES: Statement = {
  text: 'INSERT INTO countersign.node SELECT * FROM unnest($1::bigint[], $2::bytea[])',
};
const ADD_CHECKPOINT: Statement = { text: 'INSERT INTO countersign.checkpoint VALUES ($1, $2, $3)' };
const ADVANCE: Statement = { text: 'UPDATE countersign.tree SET size = $1' };
/** The number of entries that the tree grows over in one transaction. */
const BATCH = 1_024;

/** Adds a batch to the log in one transaction. Resolves with the index of its first entry after the commit. */
export const enterBatch = (database: Database, batch: readonly PackedRow[]): Promise<number> =>
  database.transact(async (ask) => {
    await ask(SYNCHRONOUS);
    return addEntries(ask, batch);
  });

/** Adds a batch and grows the tree over it, in one transaction. */
export async function appendBatch(
  database: Database,
  log: Log,
  batch: readonly PackedRow[],
): Promise<Added[]> {
  // Entries of servers come first, so that the transaction below is short.
  await growTree(database, log);
  return database.transact(async (ask) => {
    await ask(SYNCHRONOUS);
    const size = await lockTree(ask);
    const end = (await addEntries(ask, batch)) + countOf(batch);
    return (await growOver(ask, log, { size, end })).slice(-countOf(batch));
  });
}

/** Grows the tree over all entries that it does not cover yet. Several servers may do this at once. */
export async function growTree(database: Database, log: Log): Promise<void> {
  const next = (): Promise<number> =>
    database.transact(async (ask) => {
      const size = await lockTree(ask);
      return (await growOver(ask, log, { size, end: size + BATCH })).length;
    });
  while ((await next()) === BATCH);
}

/** The number of entries in the log. */
export const lengthOf = async (ask: Ask): Promise<number> => numberOf((await ask(LENGTH))[0]?.['size']);

const lockTree = async (ask: Ask): Promise<number> => numberOf((await ask(LOCK_TREE))[0]?.['size']);

async function addEntries(ask: Ask, batch: readonly PackedRow[]): Promise<number> {
  const dictionaries = [...new Set(batch.map(({ dictionary }) => dictionary))];
  const [row] = await ask(ADD_ENTRIES, [
    countOf(batch),
    batch.map(({ offset }) => offset),
    batch.map(({ count }) => count),
    bytes(batch.map(({ dictionary }) => dictionary.id)),
    bytes(batch.map(({ packed }) => packed)),
    bytes(dictionaries.map(({ id }) => id)),
    bytes(dictionaries.map(({ packed }) => packed)),
  ]);
  return numberOf(row?.['first']);
}

const countOf = (batch: readonly PackedRow[]): number => batch.reduce((sum, { count }) => sum + count, 0);

const bytes = (list: readonly Uint8Array[]): Buffer[] => list.map((one) => Buffer.from(one));

/** Grows the tree from `size` up to `end`, or to the end of the log. The caller has locked the tree. */
async function growOver(
  ask: Ask,
  log: Log,
  { size, end }: { readonly size: number; readonly end: number },
): Promise<Added[]> {
  const entries = await entriesIn(ask, size, Math.min(end, await lengthOf(ask)));
  if (entries.length === 0) return [];
  if (entries.some(({ number }, offset) => number !== size + offset))
    throw corrupt(`an entry from ${size} on is missing`);
  const unreadable = entries.find(({ signature }) => signature.length === 0);
  if (unreadable !== undefined) throw corrupt(`entry ${unreadable.number} cannot be read`);
  const memory = memoryStore(size, await frontier(ask, size));
  const added = grow(memory.store, log, entries);
  await write(ask, memory.added, size + entries.length);
  return added;
}

async function frontier(ask: Ask, size: number): Promise<ReadonlyMap<number, Hash>> {
  const positions = frontierOf(size).map(positionOf);
  const nodes = await nodesIn(ask, positions);
  if (nodes.size !== positions.length) throw corrupt('a node of its tree is missing');
  return nodes;
}

/** What the tree grows by. */
interface Grown {
  readonly nodes: (readonly [number, Hash])[];
  readonly checkpoints: StoredCheckpoint[];
}

/** The part of a store that `grow` needs. It reads the known nodes and collects the new ones. The entries are in their table already. */
function memoryStore(
  size: number,
  known: ReadonlyMap<number, Hash>,
): { readonly store: GrowingStore; readonly added: Grown } {
  const added: Grown = { nodes: [], checkpoints: [] };
  return {
    added,
    store: {
      size: () => size,
      node: (id) => {
        const hash = known.get(positionOf(id));
        if (hash === undefined) throw corrupt(`node ${id.level}/${id.index} of the tree is missing`);
        return hash;
      },
      addEntry: () => undefined,
      addNode: (id, hash) => {
        if (isStored(id)) added.nodes.push([positionOf(id), hash]);
      },
      addCheckpoint: (checkpoint) => added.checkpoints.push(checkpoint),
    },
  };
}

async function write(ask: Ask, { nodes, checkpoints }: Grown, size: number): Promise<void> {
  await ask(ADD_NODES, [nodes.map(([position]) => position), bytes(nodes.map(([, hash]) => hash))]);
  for (const { size: covered, note } of checkpoints) {
    const packed = packNote(note);
    await ask(ADD_CHECKPOINT, typeof packed === 'string' ? [covered, packed, null] : [covered, null, packed]);
  }
  await ask(ADVANCE, [size]);
}
