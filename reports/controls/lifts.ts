// SPDX-License-Identifier: Apache-2.0
// Counts the lifts of promotions and freezes for the compliance report.
import { liftIn } from '../../engine/process/recorded.ts';
import { liftedAs } from '../../engine/process/rules.ts';
import type { DecisionPredicate, RecordedFinding } from '../../engine/record/predicate.ts';
import type { CountedLift } from '../html/controls/assessment.ts';
import { MOST_CASES } from './cases.ts';

/** Adds the lifts of a decision to the counts, which have one entry for each subject and role. A denied change has used no lift. */
export function withLifts(
  counts: readonly CountedLift[],
  { id, verdict, process }: DecisionPredicate,
): readonly CountedLift[] {
  const lifted = process?.lifted;
  if (verdict !== 'allow' || lifted === undefined) return counts;
  const all = new Map(counts.map((one) => [`${one.what} ${one.role ?? ''}`, one]));
  for (const { what, role } of lifted) {
    const key = `${what} ${role ?? ''}`;
    const { count = 0, decisions = [] } = all.get(key) ?? {};
    const first = [...decisions, id].slice(0, MOST_CASES);
    all.set(key, { what, ...(role !== undefined && { role }), count: count + 1, decisions: first });
  }
  return [...all.values()];
}

/** Whether approvers have lifted a finding. Like a waiver, that is a signed exception. */
export function isLiftedByRole(
  { rule }: Pick<RecordedFinding, 'rule'>,
  { process }: Pick<DecisionPredicate, 'process'>,
): boolean {
  const what = liftedAs(rule);
  return what !== undefined && liftIn(process, what)?.role !== undefined;
}
