// SPDX-License-Identifier: Apache-2.0
// Counts the lifts of promotions and freezes for the compliance report.
import { liftIn } from '../../engine/process/recorded.ts';
import { FREEZE_RULE, liftedAs } from '../../engine/process/rules.ts';
import type { Lift } from '../../engine/process/state.ts';
import type { DecisionPredicate, RecordedFinding } from '../../engine/record/predicate.ts';
import type { CountedLift } from '../html/controls/assessment.ts';
import { MOST_CASES } from './cases.ts';

/** Adds the lifts of a decision to the counts, which have one entry for each subject and role. A denied change has used no lift. */
export function withLifts(
  counts: readonly CountedLift[],
  { id, verdict, process, findings }: DecisionPredicate,
): readonly CountedLift[] {
  // The record of an admission has no `process`. Only its finding shows that a break-glass has let the request through a freeze.
  const isThawed = findings.some(({ rule, waiver }) => rule === FREEZE_RULE && waiver !== undefined);
  const lifted: readonly Lift[] | undefined =
    process?.lifted ?? (isThawed ? [{ what: 'freezes' }] : undefined);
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
