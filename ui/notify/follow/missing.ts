// SPDX-License-Identifier: Apache-2.0
// Says what a change still needs, from when it can pass, and who can give or lift it.
import { textAt } from '../../../base/json/fields.ts';
import { plural } from '../../../base/text.ts';
import { environmentAnywhere } from '../../../engine/config/environments.ts';
import { type ApprovalRule, isAmong, type Person } from '../../../engine/config/people.ts';
import type { Liftable } from '../../../engine/config/process.ts';
import type { Project } from '../../../engine/config/project.ts';
import { freezesAt, unfrozenAt } from '../../../engine/process/freeze.ts';
import { FREEZE_RULE, METRIC_RULE, SOAK_RULE } from '../../../engine/process/rules.ts';
import type { DecisionPredicate } from '../../../engine/record/predicate.ts';
import { listedNames } from '../../changes/names.ts';
import type { ApprovalState } from '../../site/index.ts';
import type { Missing } from '../message.ts';

export function missingOf(
  project: Project | undefined,
  decision: DecisionPredicate,
  { roles }: ApprovalState,
): readonly Missing[] {
  const environment = project && environmentAnywhere(project, decision.scope.environment ?? '');
  const { approvals = [], promotion, freezes } = environment ?? {};
  const able = (rules: readonly ApprovalRule[]): readonly string[] =>
    namesIn(rules, project?.people ?? []).filter((name) => name !== decision.requester?.id);
  const lifters = (what: Liftable) => able(approvals.filter(({ lifts }) => lifts?.includes(what)));
  const failed = (rule: string) =>
    decision.findings.filter((one) => one.rule === rule && one.result === 'fail');

  const missing = roles.flatMap(({ role, count, given, able: who, lifts }): Missing[] => {
    const rules = approvals.filter((one) => one.role === role);
    // A role that lifts is an alternative to waiting, and is named with the finding that it lifts.
    if (given.length >= count || lifts !== undefined) return [];
    const others = able(rules).filter((name) => !given.some(({ person }) => person === name));
    const text = `${plural(count - given.length, 'approval')} as ${role}`;
    return [{ kind: 'approval', text, who: who.length > 0 ? who : others }];
  });
  const from = listedNames(promotion?.from ?? ['an earlier environment']);
  if (failed(SOAK_RULE).length > 0) {
    const ends = failed(SOAK_RULE).flatMap((one) => textAt(one, 'notBefore') ?? []);
    const notBefore = ends.length === failed(SOAK_RULE).length ? ends.sort().at(-1) : undefined;
    const text =
      promotion?.soak === undefined ? `a run in ${from}` : `a soak of ${promotion.soak} in ${from}`;
    missing.push({ kind: 'soak', text, who: lifters('promotion'), notBefore });
  }
  if (failed(METRIC_RULE).length > 0)
    missing.push({
      kind: 'metric',
      text: `metrics of ${from} within their limits`,
      who: lifters('promotion'),
    });
  if (failed(FREEZE_RULE).length > 0) {
    const time = new Date(decision.time);
    const reasons = listedNames(freezesAt(freezes, time).map(({ reason }) => `"${reason}"`));
    const notBefore = reasons === '' ? undefined : unfrozenAt(freezes, time)?.toISOString();
    const text = `the end of the freeze ${reasons}`.trim();
    missing.push({ kind: 'freeze', text, who: lifters('freezes'), notBefore });
  }
  return missing;
}

/** The people of these roles. A group without listed people, such as one of a login provider, stands for itself. */
function namesIn(rules: readonly ApprovalRule[], people: readonly Person[]): readonly string[] {
  const names = rules.flatMap(({ from }) =>
    from.flatMap((entry) => {
      const members = people.filter((person) => isAmong(person, [entry]));
      return members.length === 0 ? entry : members.map(({ name }) => name);
    }),
  );
  return [...new Set(names)];
}
