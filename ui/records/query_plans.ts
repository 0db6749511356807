// SPDX-License-Identifier: Apache-2.0
// Chooses the SQL indexes with which the web UI lists records from its SQLite copy of the ledger. SQLite has no statistics for a file that
// grows all the time, and would often choose badly. The table `tag` links a record (`tagged`) to its rules, sets and exceptions.

import type { IndexFile } from '../../attest/ledger/indexes/file.ts';
import { NO_OWNER, type RecordFilter } from '../site/index.ts';
import { type SqlCondition, whereOf } from './conditions.ts';
import { type Groups, membersOf } from './owners.ts';

/** One access path: the tables to read, the column that orders them, and the condition that uses their index. */
export interface AccessPath {
  readonly from: string;
  readonly order: 'entry' | 'tagged';
  readonly condition?: SqlCondition;
}

const OUTCOMES = ['allow', 'deny', 'pending', 'error'];
const PHASES = ['check', 'admission', 'audit'];

/** The path through the SQL index `by_<index>`, for the rows whose columns have these values. */
const along = (index: string, values: Readonly<Record<string, string | null>>): AccessPath => ({
  from: `record INDEXED BY by_${index}`,
  order: 'entry',
  condition: whereOf(
    Object.entries(values).map(([column, value]) =>
      value === null ? [`${column} IS NULL`] : [`${column} = ?`, value],
    ),
  ),
});

const byColumn = (column: string, value: string): AccessPath => along(column, { [column]: value });

/** SQLite uses a partial index only if its condition is written out. */
const byLatest = (outcome: string): AccessPath => ({
  ...along('latest', {}),
  condition: ['is_latest = 1 AND outcome = ?', outcome],
});

/** Ids and digests are ASCII, so each one with the prefix sorts before the prefix with a tilde. */
const byPrefix = (column: string, prefix: string): AccessPath => ({
  ...along(column, {}),
  condition: [`${column} >= ? AND ${column} < ?`, prefix, `${prefix}~`],
});

const byTag = (name: string, value: string): AccessPath => ({
  from: 'tag CROSS JOIN record ON entry = tagged',
  order: 'tagged',
  condition: ['name = ? AND value = ?', name, value],
});

/** Filters whose column has an index of its own, the most selective first. */
const EXACT = ['id', 'digest', 'previous', 'approval'] as const;
const OWNERS = ['project', 'application', 'team', 'requester'] as const;

/** A choice with fewer candidates than this is good enough. */
const FEW = 1_000;

/**
 * The paths that together reach every record of a filter. Each field of the filter offers one "choice", a list of paths. The first choice
 * with few rows wins, or else the most selective field. Without any choice, the visitor's environments (`scope`) are read.
 */
export function accessPathsOf(
  { sql }: IndexFile,
  filter: RecordFilter,
  groups: Groups,
): readonly AccessPath[] {
  const exact = exactPaths(filter);
  if (exact !== undefined) return exact;
  const choices = choicesOf(filter, groups).filter((paths) => paths !== undefined);
  const sizeOf = ({ from, order, condition }: AccessPath): number => {
    const [where, ...values] = whereOf([condition]);
    const table = order === 'tagged' ? 'tag' : from;
    return Number(
      sql(`SELECT count(*) AS size FROM (SELECT 1 FROM ${table} WHERE ${where} LIMIT ${FEW})`).get(
        ...values,
      )?.['size'],
    );
  };
  const isSmall = (paths: readonly AccessPath[]): boolean =>
    paths.reduce((size, path) => (size < FEW ? size + sizeOf(path) : size), 0) < FEW;
  return (
    (choices.length > 1 ? choices.find(isSmall) : undefined) ??
    choices[0] ??
    inScope(filter, { from: 'record', order: 'entry' }, (environment) => [
      byColumn('environment', environment),
    ])
  );
}

/** One path for each environment of the scope, or the path `whole` if the scope is everything. */
const inScope = (
  { scope }: RecordFilter,
  whole: AccessPath,
  each: (environment: string) => readonly AccessPath[],
): readonly AccessPath[] => (scope === 'all' ? [whole] : scope.flatMap(each));

/** The paths for a filter that names one record, set, object or exception. */
function exactPaths(filter: RecordFilter): readonly AccessPath[] | undefined {
  const { set, setPrefix, idPrefix, object, exception, phase } = filter;
  /** These indexes continue with environment and phase, and are in ledger order only if both are given. */
  const narrowed = (column: string, value: string): readonly AccessPath[] =>
    inScope(filter, byColumn(column, value), (environment) => [
      along(column, { [column]: value, environment, ...(phase === undefined ? {} : { phase }) }),
    ]);
  if (setPrefix !== undefined) return [byPrefix('set_digest', setPrefix)];
  if (idPrefix !== undefined) return [byPrefix('id', idPrefix)];
  for (const name of EXACT) if (filter[name] !== undefined) return [byColumn(name, filter[name])];
  if (set !== undefined) return [...narrowed('set_digest', set), byTag('set', set)];
  if (exception !== undefined) return [byTag('exception', exception)];
  return object === undefined ? undefined : narrowed('object', object);
}

/** For each field of a filter, the paths to its records; undefined if the field is not set. The most selective fields come first. */
function choicesOf(filter: RecordFilter, groups: Groups): readonly (readonly AccessPath[] | undefined)[] {
  const { rule, group, verdict, kind, phase, isLatestCheck } = filter;
  const when = (value: string | undefined, paths: (given: string) => readonly AccessPath[]) =>
    value === undefined || value === NO_OWNER ? undefined : paths(value);
  const byOutcome = when(verdict, (outcome) =>
    inScope(filter, byColumn('outcome', outcome), (environment) =>
      (phase === undefined ? PHASES : [phase]).map((one) =>
        along('outcome_in', { outcome, environment, phase: one }),
      ),
    ),
  );
  // Most decisions are allows, so that verdict narrows little and comes late in the list. So does the kind `decision`, which is left out.
  const isRare = verdict !== 'allow';
  return [
    ...OWNERS.map((name) => when(filter[name], (value) => [byColumn(name, value)])),
    when(group, (name) => [
      byColumn('repository_group', name),
      ...membersOf(groups, name).map((one) => byColumn('requester', one)),
    ]),
    isRare ? byOutcome : undefined,
    when(rule, (id) => [byTag('rule', id)]),
    when(kind === 'decision' ? undefined : kind, (one) =>
      inScope(filter, byColumn('kind', one), (environment) => [
        along('kind_in', { kind: one, environment, phase: null }),
      ]),
    ),
    isLatestCheck && (verdict === undefined ? OUTCOMES : [verdict]).map(byLatest),
    isRare || filter.scope === 'all' ? undefined : byOutcome,
    // Within environments, the paths of a verdict have the phase too.
    when(byOutcome !== undefined && filter.scope !== 'all' ? undefined : phase, (one) =>
      inScope(filter, byColumn('phase', one), (environment) => [
        along('phase_in', { phase: one, environment }),
      ]),
    ),
  ];
}
