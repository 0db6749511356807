// SPDX-License-Identifier: Apache-2.0
// The steps in the web UI's history of a change, such as `approved 1 of 2`, up to its "release": the check that allows it.

import { sum } from '../../base/numbers.ts';
import { requiredRules } from '../../engine/approvals/index.ts';
import { liftsText } from '../../engine/process/waiting.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { recordedApprovals } from '../people/index.ts';
import type { ApprovalState, ChangeStep } from '../site/index.ts';
import type { CheckRecord } from './checks.ts';

/**
 * The approvals that the record of a release counted, even if they have expired since. `now` is today's state, which adds the times and
 * sources that the record lacks.
 */
export function approvalsAtRelease(decision: DecisionPredicate, now: ApprovalState): ApprovalState {
  const recorded = recordedApprovals(decision);
  const roles = recorded.roles.map((role) => {
    const known = now.roles.find((one) => one.role === role.role)?.given ?? [];
    return {
      ...role,
      given: role.given.map((one) => known.find(({ person }) => person === one.person) ?? one),
    };
  });
  return { ...recorded, roles };
}

export function approvalSteps({ roles, rejections }: ApprovalState): readonly ChangeStep[] {
  const required = requiredRules(roles);
  const needed = sum(required.map(({ count }) => count));
  const got = sum(required.map(({ given, count }) => Math.min(given.length, count)));
  const given = required.flatMap((role) => role.given);
  const time = given.flatMap((one) => one.time ?? []).sort((a, b) => Date.parse(b) - Date.parse(a))[0];
  const by = [...new Set(given.map(({ person }) => person))].join(', ');
  const approved: ChangeStep = {
    step: 'approved',
    text: `approved ${got} of ${needed}`,
    by,
    ...(time && { time }),
  };
  return [
    ...(got === 0 ? [] : [approved]),
    ...roles.flatMap(({ lifts, count, given: signed }): readonly ChangeStep[] => {
      if (lifts === undefined || signed.length < count) return [];
      const [people, time] = [signed.map(({ person }) => person).join(', '), signed.at(-1)?.time];
      return [{ step: 'approved', text: `lifted ${liftsText(lifts)}`, by: people, ...(time && { time }) }];
    }),
    ...rejections.map(
      ({ person, time }): ChangeStep => ({ step: 'rejected', text: 'rejected', time, by: person }),
    ),
  ];
}

const RELEASED = {
  policy: 'released',
  waiver: 'released with a waiver',
  'break-glass': 'released by break-glass',
};

export const releaseStep = ({ decision: { time, basis } }: CheckRecord): ChangeStep => ({
  step: 'released',
  time,
  text: RELEASED[basis],
});
