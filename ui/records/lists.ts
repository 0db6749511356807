// SPDX-License-Identifier: Apache-2.0
// Lists records from the web UI's index. Each query walks the SQL index of its most selective filter in ledger order, and stops when the
// page is full.

import type { IndexFile } from '../../attest/ledger/indexes/file.ts';
import type { IndexedRecord, RecordFilter, RecordIndex } from '../site/index.ts';
import { withGroup } from './columns.ts';
import { type SqlCondition, sharedConditions, whereOf } from './conditions.ts';
import { dayOf } from './days.ts';
import type { Groups } from './owners.ts';
import { accessPathsOf } from './query_plans.ts';
import { columnsIn } from './stored.ts';

/** The filters that are compared with a column, as `[filter, column]`. */
const COLUMNS = [
  ...(
    [
      'id',
      'digest',
      'previous',
      'approval',
      'object',

      'application',

      'requester',
      'kind',
    ] as const
  ).map((name) => [name, name] as const),
  ['verdict', 'outcome'],
] as const;

const TAGGED =
  'EXISTS (SELECT 1 FROM tag AS own WHERE own.name = ? AND own.value = ? AND own.tagged = entry)';

function conditionsOf(filter: RecordFilter, groups: Groups): readonly (SqlCondition | undefined)[] {
  const when = <Value>(
    value: Value | undefined,
    make: (given: Value) => SqlCondition,
  ): SqlCondition | undefined => (value === undefined ? undefined : make(value));
  return [
    ...sharedConditions(filter, groups),
    ...COLUMNS.map(([name, column]) => when(filter[name], (value) => [`+${column} = ?`, value])),
    when(filter.set, (set) => [`+set_digest = ? OR ${TAGGED}`, set, 'set', set]),
    when(filter.text, (text) => [
      `instr(lower(concat_ws(char(10), application, project, requester, set_digest, id)), ?)`,
      text,
    ]),
    when(filter.rule, (rule) => [TAGGED, 'rule', rule]),
    when(filter.exception, (key) => [TAGGED, 'exception', key]),
    when(filter.isLatestCheck, () => ['is_latest = 1']),
    when(filter.from, (from) => ['at >= ?', from]),
    when(filter.to, (to) => ['at <= ?', to]),
  ];
}

/** The entries between which all records of a period lie. Clocks differ, so other records may lie between them too. */
function entriesOf({ sql }: IndexFile, { from, to }: RecordFilter): readonly [first: number, last: number] {
  if (from === undefined && to === undefined) return [0, Number.MAX_SAFE_INTEGER];
  const row = sql('SELECT min(first) AS first, max(last) AS last FROM day WHERE day BETWEEN ? AND ?').get(
    dayOf(from ?? -Infinity),
    dayOf(to ?? Infinity),
  );
  return [Number(row?.['first'] ?? 0), Number(row?.['last'] ?? -1)];
}

/**
 * One page of records, the newest first, or with `after` the oldest first. An access path is one SQL index to walk; a filter may need
 * several, such as one for each environment, and their results are merged. A `+` before a column keeps SQLite from using its index.
 */
export function selectRecords(
  file: IndexFile,
  groups: Groups,
  filter: RecordFilter,
  page: Parameters<RecordIndex['list']>[1],
): readonly IndexedRecord[] {
  const { limit, before = Infinity, after } = page;
  const direction = after === undefined ? 'DESC' : 'ASC';
  let [first, last] = entriesOf(file, filter);
  [first, last] = [Math.max(first, (after ?? -1) + 1), Math.min(last, before - 1)];
  const conditions = conditionsOf(filter, groups);
  let entries: readonly number[] = [];
  for (const { from, order, condition } of accessPathsOf(file, filter, groups)) {
    const [where, ...values] = whereOf([condition, [`${order} BETWEEN ? AND ?`, first, last], ...conditions]);
    // With a bare parameter as its limit, SQLite would plan the statement again for each call.
    const found = file
      .sql(`SELECT entry FROM ${from} WHERE ${where} ORDER BY ${order} ${direction} LIMIT +?`)
      .all(...values, limit);
    entries = [...new Set([...entries, ...found.map(({ entry }) => Number(entry))])]
      .sort((a, b) => (direction === 'ASC' ? a - b : b - a))
      .slice(0, limit);
    // Once the page is full, further paths need only look for records that belong on it.
    const edge = entries[limit - 1];
    if (edge !== undefined) [first, last] = direction === 'ASC' ? [first, edge] : [edge, last];
  }
  return recordsAt(file, groups, entries);
}

const ALLOWED = `FROM record INDEXED BY by_allowed WHERE phase = 'check' AND outcome = 'allow' AND environment = ?1`;
const NAME = `coalesce(application, project, '')`;

/** Jumps from one application to the next in the index, so the number of checks does not matter. */
const LAST_ALLOWED = `
  WITH RECURSIVE names(name) AS (
    SELECT min(${NAME}) ${ALLOWED}
    UNION ALL SELECT (SELECT min(${NAME}) ${ALLOWED} AND ${NAME} > name) FROM names WHERE name IS NOT NULL)
  SELECT (SELECT max(entry) ${ALLOWED} AND ${NAME} = name) AS entry FROM names WHERE name IS NOT NULL ORDER BY 1 DESC`;

export function lastAllowed(file: IndexFile, groups: Groups, environment: string): readonly IndexedRecord[] {
  const entries = file.sql(LAST_ALLOWED).all(environment);
  return recordsAt(
    file,
    groups,
    entries.map(({ entry }) => Number(entry)),
  );
}

function recordsAt({ sql }: IndexFile, groups: Groups, entries: readonly number[]): readonly IndexedRecord[] {
  return entries
    .flatMap((entry) => sql('SELECT * FROM record WHERE entry = ?').all(entry))
    .map((row) => withGroup(columnsIn(row).record, groups));
}
