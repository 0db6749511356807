// SPDX-License-Identifier: Apache-2.0
// Some compliance controls require a process, such as approvals or separation of duties, and not a rule about objects. This file tells from
// a decision record whether a change followed each process. A new process is a new row of PROCESSES.

import type { DecisionPredicate, RecordedFinding } from '../../engine/record/predicate.ts';
import type { ProcessAssessment } from '../html/controls/assessment.ts';
import { plural } from '../html/report/words.ts';
import { isLiftedByRole } from './lifts.ts';
import { type CountedDecision, isStopped, NOTICE_RULES } from './observed.ts';

type Test = (decision: DecisionPredicate) => boolean;

interface Process {
  /** Words for the report: "3 of 4 <change>s had <requirement>". */
  readonly words: readonly [change: string, requirement: string];
  /** Whether the process applies to this kind of decision at all. */
  readonly concerns: Test;
  readonly isFollowed: Test;
  /** Whether this process is the reason why a change was denied. */
  readonly isCause: Test;
  /** Whether a change that followed the process still had findings that nobody signed for. */
  readonly hasWarnings?: Test;
  /** Set if development, testing and staging need this process only where the environment requires approvals. */
  readonly needsApprovals?: true;
}

const isChange: Test = ({ phase }) => phase !== 'audit';
/** Only the records of pipelines name approvals. */
const isPipeline: Test = ({ phase }) => phase === 'check';

const fails =
  (code: string): Test =>
  ({ findings }) =>
    findings.some(({ rule, result }) => rule === code && result === 'fail');

const asksForApprovals: Test = ({ approvalRule }) =>
  (approvalRule?.required ?? []).some(({ count }) => count > 0);

/** Whether the environment requires approvals, and the record lists enough of them (`got`) for each required role. */
function isApproved(decision: DecisionPredicate): boolean {
  const { required = [], got = [] } = decision.approvalRule ?? {};
  return (
    asksForApprovals(decision) &&
    required.every(({ role, count }) => got.filter((one) => one.role === role).length >= count)
  );
}

/** Whether a finding only notes why the webhook admitted a request in a protected environment. Such a note is not a warning. */
const isPass = ({ rule, result }: RecordedFinding): boolean =>
  result === 'skip' &&
  /^delivery\.(?:approved|kept|unchanged|derived|helm-release|replaceable|connect|unprotected)$/.test(rule);

const PROCESSES = new Map<string, Process>([
  [
    'policy-checks',
    {
      words: ['allowed change', 'a passed policy check'],
      concerns: isChange,
      // At least one rule ran, and no denial was avoided by break-glass, an exemption or a rule that is not enforced yet (`wouldDeny`).
      isFollowed: ({ verdict, basis, passed, findings }) =>
        verdict === 'allow' &&
        basis !== 'break-glass' &&
        findings.every(({ exemption, wouldDeny }) => exemption === undefined && wouldDeny === undefined) &&
        (Object.values(passed).some((count) => count > 0) ||
          findings.some(({ rule }) => Object.hasOwn(passed, rule))),
      isCause: () => true,
      hasWarnings: ({ findings, omittedFindings = [], ...decision }) =>
        omittedFindings.length > 0 ||
        findings.some(
          (one) =>
            one.waiver === undefined &&
            !NOTICE_RULES.includes(one.rule) &&
            !isPass(one) &&
            !isLiftedByRole(one, decision),
        ),
    },
  ],
  [
    'approvals',
    {
      words: ['allowed pipeline change', 'full approval'],
      concerns: isPipeline,
      needsApprovals: true,
      isFollowed: isApproved,
      isCause: fails('approval.missing'),
    },
  ],
  [
    'separation-of-duties',
    {
      words: ['allowed pipeline change', 'a verified requester and a different approver'],
      concerns: isPipeline,
      needsApprovals: true,
      isFollowed: ({ requester, approvalRule }) =>
        requester?.trust === 'verified' &&
        (approvalRule?.got ?? []).some(({ person }) => person !== requester.id),
      isCause: (decision) =>
        fails('approval.requester')(decision) ||
        (fails('approval.missing')(decision) &&
          (decision.approvalRule?.excluded ?? []).some(({ why }) => why === 'requester' || why === 'author')),
    },
  ],
  [
    'records',
    {
      words: ['allowed change', 'a signed record in the ledger'],
      concerns: isChange,
      // Only verified records arrive here. An invalid record makes every control a gap.
      isFollowed: () => true,
      isCause: () => false,
    },
  ],
]);

export const PROCESS_NAMES: readonly string[] = [...PROCESSES.keys()];

/**
 * How a change relates to a process:
 * - `unconcerned`: the process does not apply to this kind of decision
 * - `denied`, `stopped`: this process, or something else, blocked the change
 * - `excused`: the change needed no approval, because its environment is before production
 * - `missed`, `followed`: the change was allowed without, or with, the process
 * - `warned`: the change followed the process, but had findings that nobody signed for
 */
export type ProcessOutcome =
  | 'unconcerned'
  | 'stopped'
  | 'denied'
  | 'excused'
  | 'missed'
  | 'followed'
  | 'warned';

export function outcomeIn(name: string, { decision, isBeforeProduction }: CountedDecision): ProcessOutcome {
  const known = PROCESSES.get(name);
  if (known === undefined || !known.concerns(decision)) return 'unconcerned';
  if (isStopped(decision)) return known.isCause(decision) ? 'denied' : 'stopped';
  if (isBeforeProduction && known.needsApprovals && !asksForApprovals(decision)) return 'excused';
  if (!known.isFollowed(decision)) return 'missed';
  return known.hasWarnings?.(decision) === true ? 'warned' : 'followed';
}

/** The numbers of allowed changes by their `ProcessOutcome`. `followed` includes the `warned` ones. */
export interface ProcessCounts {
  readonly followed: number;
  readonly warned: number;
  readonly missed: number;
  readonly excused: number;
}

/** Assesses a process. It counts as demonstrated (`isShown`) if at least one change was allowed, and every allowed change followed it. */
export function assessProcess(
  name: string,
  { followed, warned, missed, excused }: ProcessCounts,
  isBeforeProduction: boolean,
): ProcessAssessment {
  const known = PROCESSES.get(name);
  if (known === undefined) return { name, isShown: false, reason: `unknown process ${JSON.stringify(name)}` };
  if (isBeforeProduction && known.needsApprovals && missed === 0 && (excused > 0 || followed === 0))
    return {
      name,
      isShown: false,
      isOptional: true,
      reason: 'development, testing and staging need no approvals',
    };
  const [change, requirement] = known.words;
  const allowed = followed + missed;
  const share = `${followed.toLocaleString('en-US')} of ${plural(allowed, change)}`;
  const limit = warned === 0 ? '' : `, ${warned.toLocaleString('en-US')} of them with warnings`;
  return {
    name,
    isShown: allowed > 0 && missed === 0,
    reason: allowed === 0 ? `no ${change} was recorded` : `${share} had ${requirement}${limit}`,
  };
}
