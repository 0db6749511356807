// SPDX-License-Identifier: Apache-2.0
// Builds the WHERE clauses that lists and counts of the web UI's index share. Values are always bound, never written into the SQL.
import type { SQLInputValue } from 'node:sqlite';
import { type CountFilter, NO_OWNER, type Scope } from '../site/index.ts';
import { type Groups, membersOf } from './owners.ts';

export type SqlCondition = readonly [text: string, ...values: SQLInputValue[]];

/** Joins conditions by AND. Undefined ones are left out. */
export function whereOf(conditions: readonly (SqlCondition | undefined)[]): SqlCondition {
  const all: [text: string, ...values: SQLInputValue[]] = ['true'];
  for (const condition of conditions) {
    if (condition === undefined) continue;
    all[0] += ` AND (${condition[0]})`;
    all.push(...condition.slice(1));
  }
  return all;
}

/** The unary plus stops SQLite from using an index for this column, because the caller has chosen the index. */
function scopeCondition(scope: Scope): SqlCondition | undefined {
  if (scope === 'all') return undefined;
  // For a list, SQLite builds a table at each call. An overview asks thousands of times for one environment.
  return scope.length === 1
    ? ['+environment = ?', ...scope]
    : ['+environment IN (SELECT value FROM json_each(?))', JSON.stringify(scope)];
}

/** A record without a repository belongs to the first group of its requester. */
function groupCondition(group: string, groups: Groups): SqlCondition {
  const requester = `coalesce(repository_group, '') = '' AND coalesce(requester, '')`;
  return group === NO_OWNER
    ? [`${requester} NOT IN (SELECT value FROM json_each(?))`, JSON.stringify([...groups.keys()])]
    : [
        `+repository_group = ? OR ${requester} IN (SELECT value FROM json_each(?))`,
        group,
        JSON.stringify(membersOf(groups, group)),
      ];
}

/** The conditions on columns that the tables `record` and `tally` both have. */
export const sharedConditions = (
  filter: CountFilter,
  groups: Groups,
): readonly (SqlCondition | undefined)[] => [
  scopeCondition(filter.scope),
  filter.group === undefined ? undefined : groupCondition(filter.group, groups),
  filter.withoutAudits && [`phase IS NOT 'audit'`],
  ...(['phase', 'project', 'team'] as const).map((name): SqlCondition | undefined => {
    const value = filter[name];
    return value === undefined ? undefined : [`coalesce(${name}, '') = ?`, value === NO_OWNER ? '' : value];
  }),
];
