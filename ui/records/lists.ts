// SPDX-License-Identifier: Apache-2.0
// Lists of records. Each list walks the index of its most selective filter in the order of the ledger, and stops when the page is full.
import type { IndexedRecord, RecordFilter } from '../site/index.ts';
import { member } from './columns.ts';
import { type Condition, groupCondition, scopeCondition, whereOf } from './conditions.ts';
import { dayOf } from './days.ts';
import type { IndexFile } from './file.ts';
import { type Groups, membersOf } from './owners.ts';
import { columnsIn, type StoredRow } from './stored.ts';

/** Filters that are compared with a column, the most selective first. */
const COLUMNS = [
  ['id', 'id'],
  ['digest', 'digest'],
  ['previous', 'previous'],
  ['approval', 'approval'],
  ['project', 'project'],
  ['application', 'application'],
  ['team', 'team'],
  ['requester', 'requester'],
  ['verdict', 'outcome'],
  ['kind', 'kind'],
  ['phase', 'phase'],
] as const;

/** One way to candidates: the tables to read, the column that orders them, and the condition that uses their index. */
interface Path {
  readonly from: string;
  readonly order: 'entry' | 'tagged';
  readonly condition?: Condition;
}

const byColumn = (column: string, value: string): Path => ({
  from: `record INDEXED BY by_${column}`,
  order: 'entry',
  condition: [`${column} = ?`, value],
});

const byTag = (name: string, value: string): Path => ({
  from: 'tag CROSS JOIN record ON entry = tagged',
  order: 'tagged',
  condition: ['name = ? AND value = ?', name, value],
});

const byLatest = (outcome: string): Path => ({ ...byColumn('outcome', outcome), from: 'record INDEXED BY by_latest' });

/** The paths that together reach every record of a filter. */
function pathsOf(filter: RecordFilter, groups: Groups): readonly Path[] {
  const { scope, set, rule, group, verdict, kind, phase } = filter;
  const firstOf = (columns: readonly (typeof COLUMNS)[number][]): readonly Path[] | undefined => {
    const [name, column] = columns.find(([one]) => filter[one] !== undefined) ?? [];
    return name === undefined || column === undefined ? undefined : [byColumn(column, filter[name] ?? '')];
  };
  const exact = firstOf(COLUMNS.slice(0, 4));
  if (exact !== undefined) return exact;
  if (set !== undefined) return [...bySet(set, scope), byTag('set', set)];
  const owned = firstOf(COLUMNS.slice(4, 8));
  if (owned !== undefined) return owned;
  if (filter.isLatestCheck && verdict !== undefined && verdict !== 'allow') return [byLatest(verdict)];
  if (verdict === 'error' || verdict === 'pending') return [byColumn('outcome', verdict)];
  if (group !== undefined)
    return [byColumn('repository_group', group), ...membersOf(groups, group).map((person) => byColumn('requester', person))];
  if (rule !== undefined) return [byTag('rule', rule)];
  if (verdict === 'deny') return [byColumn('outcome', verdict)];
  if (kind !== undefined && kind !== 'decision') return [byColumn('kind', kind)];
  if (filter.isLatestCheck) return ['allow', 'deny', 'pending', 'error'].map(byLatest);
  if (phase !== undefined && phase !== 'admission') return [byColumn('phase', phase)];
  if (scope !== 'all') return scope.map((environment) => byColumn('environment', environment));
  return firstOf(COLUMNS.slice(8)) ?? [{ from: 'record', order: 'entry' }];
}

const bySet = (set: string, scope: RecordFilter['scope']): readonly Path[] => {
  const path = byColumn('set_digest', set);
  return scope === 'all'
    ? [path]
    : scope.map((name) => ({ ...path, condition: ['set_digest = ? AND environment = ?', set, name] }));
};

const TAGGED = 'EXISTS (SELECT 1 FROM tag AS own WHERE own.name = ? AND own.value = ? AND own.tagged = entry)';

function conditionsOf(filter: RecordFilter, groups: Groups): readonly (Condition | undefined)[] {
  const when = <Value>(value: Value | undefined, make: (given: Value) => Condition): Condition | undefined =>
    value === undefined ? undefined : make(value);
  return [
    scopeCondition(filter.scope),
    groupCondition(filter.group, groups),
    ...COLUMNS.map(([name, column]) => when(filter[name], (value) => [`${column} = ?`, value])),
    when(filter.set, (set) => [`+set_digest = ? OR ${TAGGED}`, set, 'set', set]),
    when(filter.rule, (rule) => [TAGGED, 'rule', rule]),
    when(filter.isLatestCheck, () => [`is_latest = 1 AND phase = 'check'`]),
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

/** Which of the matching records are wanted. */
export interface Window {
  readonly limit: number;
  readonly before?: number | undefined;
  readonly direction: 'ASC' | 'DESC';
}

export function select(file: IndexFile, groups: Groups, filter: RecordFilter, window: Window): readonly IndexedRecord[] {
  const { limit, before = Infinity, direction } = window;
  let [first, last] = entriesOf(file, filter);
  last = Math.min(last, before - 1);
  const conditions = conditionsOf(filter, groups);
  let entries: readonly number[] = [];
  for (const { from, order, condition } of pathsOf(filter, groups)) {
    const [where, ...values] = whereOf([condition, [`${order} BETWEEN ? AND ?`, first, last], ...conditions]);
    const found = file.sql(`SELECT entry FROM ${from} WHERE ${where} ORDER BY ${order} ${direction} LIMIT ?`).all(...values, limit);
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
  return recordsAt(file, groups, entries.map(({ entry }) => Number(entry)));
}

function recordsAt({ sql }: IndexFile, groups: Groups, entries: readonly number[]): readonly IndexedRecord[] {
  const withGroup = (row: StoredRow): IndexedRecord => {
    const { record } = columnsIn(row);
    return { ...member('group', groups.get(record.requester ?? '')), ...record };
  };
  return entries.flatMap((entry) => sql('SELECT * FROM record WHERE entry = ?').all(entry).map(withGroup));
}
