// SPDX-License-Identifier: Apache-2.0
// Adds ledger records to the web UI's SQLite index, and removes them. It keeps the other tables in step: `tag` finds records by rule, set
// or exception, `day` by date, `tally` has the counts, and `hole` has the entries that could not be read.

import type { IndexFile, IndexPosition } from '../../attest/ledger/indexes/file.ts';
import { changeAt } from '../../attest/ledger/indexes/follow.ts';
import { inTransaction } from '../../base/sqlite/transaction.ts';
import type { SignedMilestones } from '../site/index.ts';
import type { RecordColumns } from './columns.ts';
import { firedRulesOf, tally } from './counts.ts';
import { dayOf } from './days.ts';
import { insertMilestones } from './milestones.ts';
import { columnsIn, millisecondsOf, rowValuesOf } from './stored.ts';

/** Entries from `first` up to but not including `until` that could not be read. */
export interface Hole {
  readonly first: number;
  readonly until: number;
  readonly why: string;
}

/** The result of reading the entries from `first` up to but not including `until`. */
export interface Slice {
  readonly first: number;
  readonly until: number;
  readonly records: readonly RecordColumns[];
  readonly signed: readonly SignedMilestones[];
  readonly holes: readonly Hole[];
}

export const holesOf = ({ sql }: IndexFile): readonly Hole[] =>
  sql('SELECT * FROM hole ORDER BY first')
    .all()
    .map(({ first, until, why }) => ({ first: Number(first), until: Number(until), why: String(why) }));

/** Adds the next entries, or entries that were a hole. Call it within a transaction. */
export function addSlice(file: IndexFile, { first, until, records, signed, holes }: Slice): void {
  const added = records.filter((columns) => insert(file, columns));
  tally(file, added, 1);
  markLatest(file, added);
  for (const one of signed) insertMilestones(file, one);
  file.sql('DELETE FROM hole WHERE first >= ? AND until <= ?').run(first, until);
  for (const hole of holes)
    file.sql('INSERT OR REPLACE INTO hole VALUES (?, ?, ?)').run(hole.first, hole.until, hole.why);
}

/** Removes the records from `first` up to but not including `until`, and their counts. */
export const removeRange = (file: IndexFile, first: number, until: number): void =>
  inTransaction(file.database, () => {
    const removed = file
      .sql('DELETE FROM record WHERE entry >= ? AND entry < ? RETURNING *')
      .all(first, until)
      .map(columnsIn);
    for (const tag of removed.flatMap(tagsOf))
      file.sql('DELETE FROM tag WHERE name = ? AND value = ? AND tagged = ?').run(...tag);
    file.sql('DELETE FROM milestone WHERE entry >= ? AND entry < ?').run(first, until);
    tally(file, removed, -1);
    markLatest(file, removed);
  });

/** Stores how many of the ledger's notes about retention the index has applied. */
export const noteRemovals = (file: IndexFile, at: IndexPosition, removals: number): void =>
  changeAt(file, at, () => void file.sql('UPDATE state SET removals = ?').run(removals));

const tagsOf = ({ record, otherSets, exceptions }: RecordColumns) => [
  ...exceptions.map((key) => ['exception', key, record.entry] as const),
  ...firedRulesOf(record).map((rule) => ['rule', rule, record.entry] as const),
  ...otherSets.map((set) => ['set', set, record.entry] as const),
];

/** The 23 values are those of `rowValuesOf`. The last column, `is_latest`, starts as NULL and is set by `markLatest`. */
const INSERT = `INSERT OR IGNORE INTO record VALUES (${'?, '.repeat(23)}NULL)`;

/** Returns false if the index has the record already. */
function insert({ sql }: IndexFile, columns: RecordColumns): boolean {
  if (sql(INSERT).run(...rowValuesOf(columns)).changes === 0) return false;
  for (const tag of tagsOf(columns)) sql('INSERT OR IGNORE INTO tag VALUES (?, ?, ?)').run(...tag);
  const time = millisecondsOf(columns.record);
  if (time !== undefined)
    sql(
      'INSERT INTO day VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET first = min(first, excluded.first), last = max(last, excluded.last)',
    ).run(dayOf(time), columns.record.entry, columns.record.entry);
  return true;
}

const CHECKS = `FROM record INDEXED BY by_set_digest WHERE set_digest = ? AND environment IS ? AND phase = 'check'`;

/** Sets `is_latest` on the newest check of each set and environment that these added or removed records belong to, and clears the old. */
function markLatest({ sql }: IndexFile, changed: readonly RecordColumns[]): void {
  const checks = changed.flatMap(({ record }) => (record.phase === 'check' ? [record] : []));
  for (const own of Map.groupBy(checks, ({ set, environment }) => `${set} ${environment}`).values()) {
    const { set = null, environment = null } = own[0] ?? {};
    // The previously marked check comes directly before the added ones, so one more row than those is enough.
    const newest = sql(`SELECT entry, is_latest ${CHECKS} ORDER BY entry DESC LIMIT +?`).all(
      set,
      environment,
      own.length + 1,
    );
    for (const [index, { entry = null, is_latest }] of newest.entries())
      if ((index === 0) !== (is_latest === 1))
        sql('UPDATE record SET is_latest = ? WHERE entry = ?').run(index === 0 ? 1 : null, entry);
  }
}
