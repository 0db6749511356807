// SPDX-License-Identifier: Apache-2.0
// Chooses the indexes that a list walks. SQLite has no statistics for a file that grows all the time, and would often choose badly.
import { NO_OWNER, type RecordFilter } from '../site/index.ts';
import { type Condition, whereOf } from './conditions.ts';
import { type Groups, membersOf } from './owners.ts';

/** One way to candidates: the tables to read, the column that orders them, and the condition that uses their index. */
export interface Path {
  readonly from: string;
  readonly order: 'entry' | 'tagged';
  readonly condition?: Condition;
}

const OUTCOMES = ['allow', 'deny', 'pending', 'error'];
const PHASES = ['check', 'admission', 'audit'];

const along = (index: string, values: Readonly<Record<string, string | null>>): Path => ({
  from: `record INDEXED BY by_${index}`,
  order: 'entry',
  condition: whereOf(
    Object.entries(values).map(([column, value]) =>
      value === null ? [`${column} IS NULL`] : [`${column} = ?`, value],
    ),
  ),
});

const byColumn = (column: string, value: string): Path => along(column, { [column]: value });

const byTag = (name: string, value: string): Path => ({
  from: 'tag CROSS JOIN record ON entry = tagged',
  order: 'tagged',
  condition: ['name = ? AND value = ?', name, value],
});

/** The paths that together reach every record of a filter. The most selective filter decides. */
export function pathsOf(filter: RecordFilter, groups: Groups): readonly Path[] {
  const { scope, set, object, rule, group, verdict, kind, phase, isLatestCheck } = filter;
  const firstOf = (
    ...names: readonly (
      | 'id'
      | 'digest'
      | 'previous'
      | 'approval'
      | 'project'
      | 'application'
      | 'team'
      | 'requester'
    )[]
  ) =>
    names
      .flatMap((name) =>
        filter[name] === undefined || filter[name] === NO_OWNER ? [] : [byColumn(name, filter[name])],
      )
      .slice(0, 1);
  /** One path for each environment of the scope, or the path `whole` if the scope is everything. */
  const inScope = (whole: Path, each: (environment: string) => readonly Path[]): readonly Path[] =>
    scope === 'all' ? [whole] : scope.flatMap(each);
  /** These indexes go on with environment and phase, and are in the order of the ledger only if both are given. */
  const narrowed = (column: string, value: string): readonly Path[] =>
    inScope(byColumn(column, value), (environment) => [
      along(column, { [column]: value, environment, ...(phase === undefined ? {} : { phase }) }),
    ]);
  const byOutcome = (outcome: string): readonly Path[] =>
    // Most records are allows, so a phase selects better.
    inScope(
      outcome === 'allow' && phase !== undefined ? byColumn('phase', phase) : byColumn('outcome', outcome),
      (environment) =>
        (phase === undefined ? PHASES : [phase]).map((one) =>
          along('outcome_in', { outcome, environment, phase: one }),
        ),
    );

  const exact = firstOf('id', 'digest', 'previous', 'approval');
  if (exact.length > 0) return exact;
  if (set !== undefined) return [...narrowed('set_digest', set), byTag('set', set)];
  if (filter.exception !== undefined) return [byTag('exception', filter.exception)];
  if (object !== undefined) return narrowed('object', object);
  const owned = firstOf('project', 'application', 'team', 'requester');
  if (owned.length > 0) return owned;
  if (isLatestCheck)
    return (verdict === undefined ? OUTCOMES : [verdict]).map((outcome) => along('latest', { outcome }));
  if (verdict === 'error' || verdict === 'pending') return byOutcome(verdict);
  if (group !== undefined && group !== NO_OWNER)
    return [
      byColumn('repository_group', group),
      ...membersOf(groups, group).map((one) => byColumn('requester', one)),
    ];
  if (rule !== undefined) return [byTag('rule', rule)];
  if (verdict !== undefined) return byOutcome(verdict);
  if (phase !== undefined)
    return inScope(byColumn('phase', phase), (environment) => [along('phase_in', { phase, environment })]);
  if (kind !== undefined && kind !== 'decision')
    return inScope(byColumn('kind', kind), (environment) => [
      along('kind_in', { kind, environment, phase: null }),
    ]);
  return inScope({ from: 'record', order: 'entry' }, (environment) => [byColumn('environment', environment)]);
}
