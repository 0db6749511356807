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
  return (verdict === 'allow' ? (process?.lifted ?? []) : []).reduce((all, { what, role }) => {
    const known = all.find((one) => one.what === what && one.role === role);
    const decisions = [...(known?.decisions ?? []), id].slice(0, MOST_CASES);
    const counted = { what, ...(role !== undefined && { role }), count: (known?.count ?? 0) + 1, decisions };
    return known === undefined ? [...all, counted] : all.map((one) => (one === known ? counted : one));
  }, counts);
}

/** Whether approvers have lifted a finding. Like a waiver, that is a signed exception. */
export function isLiftedByRole(
  { rule }: Pick<RecordedFinding, 'rule'>,
  { process }: Pick<DecisionPredicate, 'process'>,
): boolean {
  const what = liftedAs(rule);
  return what !== undefined && liftIn(process, what)?.role !== undefined;
}
