// SPDX-License-Identifier: Apache-2.0
// Decides the status of one control in one environment. A control starts as a gap, and "covered" must be earned.

import {
  type ControlAssessment,
  type ControlStatus,
  type Figures,
  type RuleAssessment,
  statusOfAll,
} from '../../pages/controls/assessment.ts';
import { type CountedExemption, exemptionsIn } from '../../pages/report/exemptions.ts';
import { plural } from '../../pages/report/words.ts';
import { isWaived } from '../rules/waived.ts';
import type { MappedControl } from './mapping.ts';
import {
  type CountedDecision,
  isStopped,
  type Observation,
  observe,
  type RuleFacts,
  statesKinds,
  subjectsOf,
  sum,
} from './observed.ts';
import { assessProcess, type ProcessEvidence } from './processes.ts';

/** The records of one environment. */
export interface EnvironmentRecords {
  readonly verified: readonly CountedDecision[];
  /** The ids of decisions whose records do not verify. */
  readonly invalid: readonly string[];
}

/** A decision, with one observation for each rule of the control. */
interface ObservedDecision extends CountedDecision {
  readonly observations: readonly Observation[];
}

/** What the records, the rules or one process contribute to the status. */
interface Conclusion {
  readonly status: ControlStatus;
  readonly reason: string;
  readonly causes?: readonly string[];
}

const MOST_CAUSES = 5;

export function assessControl(
  control: MappedControl,
  { verified, invalid }: EnvironmentRecords,
  facts: RuleFacts,
): ControlAssessment {
  // A change that ended in an error proves nothing. The findings of an audit still count, because its objects run.
  const rows = verified
    .filter(({ decision }) => decision.verdict !== 'error' || decision.phase === 'audit')
    .map((one) => ({ ...one, observations: control.codes.map((code) => observe(one, code, facts)) }));
  const processes = control.processes.map((name) =>
    assessProcess(
      name,
      rows.map(({ decision }) => decision),
    ),
  );
  const rules = control.codes.map((code, index) =>
    ruleOf(
      code,
      rows.flatMap(({ observations }) => observations[index] ?? []),
      facts,
    ),
  );
  const conclusions = fromRecords(rows, invalid) ?? [
    ...processes.map(fromProcess),
    fromRules(control, rules, { rows, facts }),
  ];
  const status = statusOfAll(conclusions);
  const deciding = conclusions.filter((one) => one.status === status);
  const exemptions = exemptionsOf(control, rows);
  return {
    id: control.id,
    title: control.title,
    status,
    reason: [...new Set(deciding.map(({ reason }) => reason))].join('; '),
    notCovered: control.notCovered,
    ...figuresOf(rows, processes, facts),
    rules,
    processes: processes.map(({ name, isShown, reason }) => ({ name, isShown, reason })),
    ...(exemptions.length === 0 ? {} : { exemptions }),
    causes: [...new Set(deciding.flatMap(({ causes = [] }) => causes))].slice(0, MOST_CAUSES),
  };
}

/** An exemption is not signed, so its findings count as let through. The control names it, to explain that gap. */
function exemptionsOf(
  { codes, processes }: MappedControl,
  rows: readonly CountedDecision[],
): readonly CountedExemption[] {
  const isAboutAllRules = processes.includes('policy-checks');
  const findings = rows.flatMap(({ decision }) => (isStopped(decision) ? [] : decision.findings));
  return exemptionsIn(findings.filter(({ rule }) => isAboutAllRules || codes.includes(rule)));
}

const gap = (reason: string, rows: readonly CountedDecision[] = []): Conclusion => ({
  status: 'gap',
  reason,
  causes: rows.map(({ decision }) => decision.id),
});

/** An invalid record could hide a violation of any control. */
function fromRecords(
  rows: readonly ObservedDecision[],
  invalid: readonly string[],
): readonly Conclusion[] | undefined {
  if (invalid.length > 0)
    return [
      { status: 'gap', reason: `${plural(invalid.length, 'record')} could not be verified`, causes: invalid },
    ];
  return rows.length === 0 ? [gap('nothing was allowed or denied in this period')] : undefined;
}

const fromProcess = ({ isShown, reason, missed }: ProcessEvidence): Conclusion => ({
  status: isShown ? 'covered' : 'gap',
  reason,
  causes: missed.map(({ id }) => id),
});

function fromRules(
  control: MappedControl,
  rules: readonly RuleAssessment[],
  { rows, facts }: { readonly rows: readonly ObservedDecision[]; readonly facts: RuleFacts },
): Conclusion {
  const where = (test: (one: Observation) => boolean): readonly ObservedDecision[] =>
    rows.filter(({ observations }) => observations.some(test));
  const open = rules.filter(({ letThrough }) => letThrough > 0);
  if (open.length > 0)
    return gap(
      `${plural(total(open).letThrough, 'finding')} went through without a waiver: ${codesOf(open)}`,
      where(({ letThrough }) => letThrough > 0),
    );
  const used = new Set(rules.filter(({ isUsed }) => isUsed).map(({ code }) => code));
  const unchecked = where(({ code, subjects }) => subjects > 0 && used.has(code)).filter(
    ({ decision, observations }) => !isStopped(decision) && observations.every(({ judged }) => judged === 0),
  );
  if (unchecked.length > 0)
    return gap(
      `${plural(unchecked.length, 'change')} went through without the rules of this control`,
      unchecked,
    );
  const judging = rules.filter(({ judged }) => judged > 0);
  if (where(({ isProof }) => isProof).length > 0)
    return {
      status: 'covered',
      reason: `${judging.length} of ${plural(rules.length, 'rule')} judged objects, and no finding went through without a waiver`,
    };
  const vague = judging.filter(({ code }) => !statesKinds(code, facts));
  if (vague.length > 0)
    return gap(`rules need evidence_from to say which objects they are about: ${codesOf(vague)}`);
  if (judging.length > 0)
    return gap(`no object passed, and these rules stopped nothing: ${codesOf(judging)}`);
  return withoutEvidence(control, rules, where(({ subjects }) => subjects > 0).length > 0);
}

/** The status if no rule judged an object. */
function withoutEvidence(
  control: MappedControl,
  rules: readonly RuleAssessment[],
  hasSubjects: boolean,
): Conclusion {
  const unused = rules.filter(({ isUsed }) => !isUsed);
  const restsOnProcesses = control.processes.length > 0 && control.rules.length === 0;
  if (!hasSubjects && (unused.length < rules.length || restsOnProcesses))
    return { status: 'not applicable', reason: 'no decision had an object that the rules are about' };
  if (rules.length === 0) return gap('no known rule gives evidence for this control');
  return gap(unused.length === 0 ? 'the rules judged no object' : `rules not in use: ${codesOf(unused)}`);
}

const MOST_CODES = 3;

function codesOf(rules: readonly RuleAssessment[]): string {
  const shown = rules
    .slice(0, MOST_CODES)
    .map(({ code }) => code)
    .join(', ');
  return rules.length > MOST_CODES ? `${shown} and ${rules.length - MOST_CODES} more` : shown;
}

const total = (all: readonly Figures[]): Figures => ({
  judged: sum(all.map(({ judged }) => judged)),
  denials: sum(all.map(({ denials }) => denials)),
  waivers: sum(all.map(({ waivers }) => waivers)),
  letThrough: sum(all.map(({ letThrough }) => letThrough)),
});

const ruleOf = (
  code: string,
  observations: readonly Observation[],
  { metadata }: RuleFacts,
): RuleAssessment => ({
  code,
  title: metadata.get(code)?.title ?? code,
  isUsed: observations.some(({ isUsed }) => isUsed),
  ...total(observations),
});

/** An object or a denial counts once, however many rules and processes of the control saw it. */
function figuresOf(
  rows: readonly ObservedDecision[],
  processes: readonly ProcessEvidence[],
  facts: RuleFacts,
): Figures {
  const concerned = new Set(processes.flatMap((one) => one.concerned));
  const denied = new Set(processes.flatMap((one) => one.denied));
  const missed = new Set(processes.flatMap((one) => one.missed));
  const isAboutAllRules = processes.some(({ name }) => name === 'policy-checks');
  return total(
    rows.map((row) => {
      const { decision, observations } = row;
      const own = total(observations);
      const judging = observations.filter(({ judged }) => judged > 0);
      const distinct = Math.max(
        subjectsOf(
          row,
          judging.map(({ code }) => code),
          facts,
        ),
        ...judging.map(({ judged }) => judged),
      );
      return {
        judged: concerned.has(decision) ? decision.evaluated.objects : Math.min(own.judged, distinct),
        denials: Number(own.denials > 0 || denied.has(decision)),
        waivers:
          isAboutAllRules && !isStopped(decision) ? decision.findings.filter(isWaived).length : own.waivers,
        letThrough: own.letThrough + Number(missed.has(decision)),
      };
    }),
  );
}
