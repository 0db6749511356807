// SPDX-License-Identifier: Apache-2.0
// The parts of a WHERE clause that lists and counts share. Values are always bound, never written into the text.
import type { SQLInputValue } from 'node:sqlite';
import type { Scope } from '../site/index.ts';
import { type Groups, membersOf } from './owners.ts';

export type Condition = readonly [text: string, ...values: SQLInputValue[]];

/** Joins conditions by AND. Undefined ones are left out. */
export function whereOf(conditions: readonly (Condition | undefined)[]): Condition {
  const given = conditions.filter((condition) => condition !== undefined);
  return [
    given.map(([text]) => `(${text})`).join(' AND ') || 'true',
    ...given.flatMap(([, ...values]) => values),
  ];
}

/** The plus keeps SQLite from looking each value up; the caller has chosen the index. */
export const scopeCondition = (scope: Scope): Condition | undefined =>
  scope === 'all' ? undefined : ['+environment IN (SELECT value FROM json_each(?))', JSON.stringify(scope)];

/** A record without a repository belongs to the first group of its requester. */
export const groupCondition = (group: string | undefined, groups: Groups): Condition | undefined =>
  group === undefined
    ? undefined
    : [
        `+repository_group = ? OR coalesce(repository_group, '') = '' AND +requester IN (SELECT value FROM json_each(?))`,
        group,
        JSON.stringify(membersOf(groups, group)),
      ];
