// SPDX-License-Identifier: Apache-2.0
// Counts decisions for the web UI. The table `tally` holds precomputed sums, so no query reads the records themselves.
// The sums are stored at eight levels of detail ("layers"): by day or by week, with or without owners, with or without rules. A query reads
// the smallest layer that fits. Days are numbered from 1 January 1970, a Thursday.
import type { SQLInputValue } from 'node:sqlite';
import type { IndexFile } from '../../attest/ledger/indexes/file.ts';
import type { CountFilter, CountKey, DecisionCount, IndexedRecord } from '../site/index.ts';
import type { RecordColumns } from './columns.ts';
import { type SqlCondition, sharedConditions, whereOf } from './conditions.ts';
import { dateOf, dayOf, mondayOf } from './days.ts';
import type { Groups } from './owners.ts';
import { millisecondsOf, type StoredRow } from './stored.ts';

/** The bits of a layer's number. Owners are project, group, requester and team. */
const [WEEKS, OWNERS, RULES] = [1, 2, 4];
const NUMBERS = ['decisions', 'denied', 'pending', 'errors', 'warned', 'waived'] as const;
const KEY = [
  'layer',
  'day',
  'environment',
  'phase',
  'project',
  'repository_group',
  'requester',
  'team',
  'rule',
];

const ADD = `INSERT INTO tally VALUES (${[...KEY, ...NUMBERS].map(() => '?')})
  ON CONFLICT DO UPDATE SET ${NUMBERS.map((name) => `${name} = ${name} + excluded.${name}`)}`;
const DROP = `DELETE FROM tally WHERE decisions = 0 AND ${KEY.map((name) => `${name} = ?`).join(' AND ')}`;

export const firedRulesOf = ({ failed, warned, waived }: IndexedRecord): readonly string[] => [
  ...new Set([...failed, ...warned, ...waived]),
];

/** Adds decisions to the counts, or subtracts them. */
export function tally({ sql }: IndexFile, records: readonly RecordColumns[], sign: 1 | -1): void {
  const sums = new Map<string, { readonly key: readonly SQLInputValue[]; numbers: readonly number[] }>();
  for (const { record } of records)
    for (const { key, numbers } of cellsOf(record)) {
      const name = key.join('\0');
      const sum = sums.get(name);
      if (sum === undefined) sums.set(name, { key, numbers });
      else sum.numbers = sum.numbers.map((count, index) => count + (numbers[index] ?? 0));
    }
  for (const { key, numbers } of sums.values()) {
    sql(ADD).run(...key, ...numbers.map((count) => sign * count));
    if (sign < 0) sql(DROP).run(...key);
  }
}

/** The rows of `tally` that a decision adds to: one in each layer without rules, and one for each of its rules in the other layers. */
function* cellsOf(record: IndexedRecord) {
  const time = millisecondsOf(record);
  if (record.kind !== 'decision' || time === undefined) return;
  const { environment = '', phase = '', project = '', group = '', team = '', requester = '' } = record;
  // The requester only serves to find a group, and service accounts are in none.
  const person = group !== '' || requester.startsWith('system:') ? '' : requester;
  const day = dayOf(time);
  for (const rule of ['', ...firedRulesOf(record)]) {
    const numbers = numbersOf(record, rule);
    for (const layer of [0, WEEKS, OWNERS, OWNERS | WEEKS]) {
      const owners = layer & OWNERS ? [project, group, person, team] : ['', '', '', ''];
      const start = layer & WEEKS ? mondayOf(day) : day;
      yield {
        key: [rule === '' ? layer : layer | RULES, start, environment, phase, ...owners, rule],
        numbers,
      };
    }
  }
}

/** A 0 or 1 for each column of NUMBERS. The rule `''` stands for the decision as a whole. */
function numbersOf(
  { verdict, isPending, failed, warned, waived }: IndexedRecord,
  rule: string,
): readonly number[] {
  const has = (rules: readonly string[]): boolean => (rule === '' ? rules.length > 0 : rules.includes(rule));
  const isCause = rule === '' || has(failed);
  const isDenied = verdict === 'deny' && !isPending;
  return [
    true,
    isCause && isDenied,
    isCause && isPending,
    isCause && verdict === 'error',
    has(warned),
    has(waived),
  ].map(Number);
}

/** The SQL for each key. That for `week` gives the number of the day's Monday, also for days before 1970. */
const GROUPED: Readonly<Record<CountKey, string>> = {
  day: 'day',
  week: 'day - ((day + 3) % 7 + 7) % 7',
  environment: 'environment',
  phase: 'phase',
  project: 'project',
  group: 'repository_group',
  team: 'team',
  rule: 'rule',
};
/** Days before and after every real date. The first is a Monday and the last a Sunday. */
const [EARLIEST, LATEST] = [mondayOf(-1e9), mondayOf(1e9) - 1];

/**
 * Sums the rows of `tally` that fit the filter, grouped by the keys `by`. It runs one query for each span of days or weeks. The keys are
 * selected as `k0`, `k1`, …. Grouping by `group` adds the requester, whom `groups` maps to a group if the row has none.
 */
export function countDecisions(
  file: IndexFile,
  groups: Groups,
  filter: CountFilter,
  by: readonly CountKey[],
): readonly DecisionCount[] {
  const uses = (key: 'project' | 'group' | 'team' | 'rule'): boolean =>
    by.includes(key) || filter[key] !== undefined;
  const layer = (uses('project') || uses('group') || uses('team') ? OWNERS : 0) | (uses('rule') ? RULES : 0);
  const columns = [...by.map((key) => GROUPED[key]), ...(by.includes('group') ? ['requester'] : [])];
  const selected = [
    ...columns.map((column, index) => `${column} AS k${index}`),
    ...NUMBERS.map((name) => `sum(${name}) AS ${name}`),
  ];
  const sums = new Map<string, DecisionCount>();
  for (const [span, first, last] of spansOf(filter, by.includes('day'))) {
    const [where, ...values] = whereOf([
      ['layer = ?', layer | span],
      periodCondition(filter, span, first, last),
      ...conditionsOf(filter, groups),
    ]);
    const grouping = columns.length === 0 ? 'HAVING count(*) > 0' : `GROUP BY ${columns}`;
    for (const row of file.sql(`SELECT ${selected} FROM tally WHERE ${where} ${grouping}`).all(...values)) {
      const keys = keysOf(row, by, groups);
      const name = JSON.stringify(keys);
      const known = sums.get(name);
      const sum = (column: (typeof NUMBERS)[number]): number => Number(row[column]) + (known?.[column] ?? 0);
      sums.set(name, {
        keys,
        decisions: sum('decisions'),
        denied: sum('denied'),
        pending: sum('pending'),
        errors: sum('errors'),
        warned: sum('warned'),
        waived: sum('waived'),
      });
    }
  }
  return [...sums.values()];
}

const FEW_ENVIRONMENTS = 20;

/** The rows of a few environments are looked up day by day. A range of days would also read those of all other teams. */
const periodCondition = ({ scope }: CountFilter, span: number, first: number, last: number): SqlCondition =>
  scope === 'all' || scope.length > FEW_ENVIRONMENTS
    ? ['day BETWEEN ? AND ?', first, last]
    : [
        `day IN (SELECT ${span === WEEKS ? GROUPED.week : GROUPED.day} FROM day WHERE day BETWEEN ? AND ?)
          AND environment IN (SELECT value FROM json_each(?))`,
        ...[first, last, JSON.stringify(scope)],
      ];

/** Splits a period into whole weeks and the days at both ends. `span` is the layer's bit: `WEEKS`, or 0 for days. */
function spansOf(
  { from, to }: CountFilter,
  isByDay: boolean,
): readonly (readonly [span: number, first: number, last: number])[] {
  const [first, last] = [from === undefined ? EARLIEST : dayOf(from), to === undefined ? LATEST : dayOf(to)];
  const [start, end] = [mondayOf(first + 6), mondayOf(last + 1)];
  if (isByDay || start >= end) return [[0, first, last]];
  return [
    [0, first, start - 1],
    [WEEKS, start, end - 1],
    [0, end, last],
  ];
}

const conditionsOf = (filter: CountFilter, groups: Groups): readonly (SqlCondition | undefined)[] => [
  ...sharedConditions(filter, groups),
  filter.rule === undefined ? undefined : ['rule = ?', filter.rule],
  filter.onlyDenials && ['denied > 0'],
];

/**
 * Reads the keys `k0`, `k1`, … of a row. A number is a day, and the column after the last key is the requester. Empty keys are left out.
 */
function keysOf(row: StoredRow, by: readonly CountKey[], groups: Groups): DecisionCount['keys'] {
  const keys: Partial<Record<CountKey, string>> = {};
  for (const [index, key] of by.entries()) {
    const stored = row[`k${index}`];
    const text = typeof stored === 'number' ? dateOf(stored) : String(stored);
    const value = key === 'group' && text === '' ? groups.get(String(row[`k${by.length}`])) : text;
    if (value !== undefined && value !== '') keys[key] = value;
  }
  return keys;
}
