// SPDX-License-Identifier: Apache-2.0
// The findings of the delivery check, which admits only objects that a signed record approves. The rule of a denial names the step that
// failed, such as `delivery.content`.

import { requiredRules } from '../approvals/lifts.ts';
import type { OnCallAct } from '../config/on_call.ts';
import type { Environment } from '../config/project.ts';
import { enforcementAt } from '../evaluate/decide/enforcement.ts';
import type { Finding } from '../evaluate/decide/finding.ts';
import type { ApprovedSet, DeliveryStep, Refusal } from './bundle/set.ts';
import type { Difference } from './compare/index.ts';
import { shortSetDigest } from './situation.ts';

/** A finding about the object of the admission. */
export type DeliveryFinding = Omit<Finding, 'object'>;

/** The reasons for which a request passes. */
type Pass =
  | 'approved'
  | 'kept'
  | 'unchanged'
  | 'helm-release'
  | 'reader'
  | 'helm-namespace'
  | 'replaceable'
  | 'connect'
  | 'unprotected'
  | `on-call.${OnCallAct}`;

export const passed = (why: Pass, message: string, path?: string): DeliveryFinding => ({
  rule: `delivery.${why}`,
  result: 'skip',
  message,
  severity: 'low',
  controls: [],
  ...(path === undefined ? {} : { path }),
});

export const denied = (step: DeliveryStep, { message, remedy }: Refusal, path?: string): DeliveryFinding => ({
  rule: `delivery.${step}`,
  result: 'fail',
  message,
  severity: 'high',
  controls: [],
  ...(remedy === undefined ? {} : { remedy }),
  ...(path === undefined ? {} : { path }),
});

export const isDenial = ({ result }: DeliveryFinding): boolean => result === 'fail';

export const approvedBy = ({ digest, approvers }: ApprovedSet): DeliveryFinding =>
  passed(
    'approved',
    `set ${shortSetDigest(digest)} is approved${approvers.length === 0 ? '' : ` by ${approvers.join(', ')}`}`,
  );

/** The denial for a record that does not count. */
export const recordDenied = (set: ApprovedSet, { message, remedy, rule }: Refusal): DeliveryFinding => ({
  ...denied('record', {
    message: `the record of set ${shortSetDigest(set.digest)} does not count: ${message}`,
    ...(remedy === undefined ? {} : { remedy }),
  }),
  ...(rule === undefined ? {} : { rule }),
});

/** The warning that makes a rollback visible to the person who causes it. */
export const rollbackWarning = (set: ApprovedSet, from: string): DeliveryFinding => ({
  rule: 'delivery.rollback',
  result: 'warn',
  message: `this change rolls back from set ${shortSetDigest(from)} to ${shortSetDigest(set.digest)}`,
  severity: 'medium',
  controls: [],
});

/** The warning for an environment whose approvals count only in the pipeline. */
export const UNCHECKED_APPROVALS: DeliveryFinding = {
  rule: 'delivery.unchecked',
  result: 'warn',
  message: 'approvals are not checked here: set "require: [policy, record]" in the Project',
  severity: 'medium',
  controls: [],
};

/** The warning for an environment without `require`, if it requires approvals. */
export const uncheckedWarning = ({ require, approvals }: Environment): DeliveryFinding | undefined =>
  require === undefined && (approvals?.length === 0 || requiredRules(approvals).length > 0)
    ? UNCHECKED_APPROVALS
    : undefined;

/** A record has room for this many differences, and an admission response shows fewer. */
const MOST_DIFFERENCES = 100;

/** The denial that names the nearest set, and one denial for each path with its approved and its given value. */
export function differenceFindings(
  step: DeliveryStep,
  set: ApprovedSet,
  differences: readonly Difference[],
): readonly DeliveryFinding[] {
  const listed = differences
    .slice(0, MOST_DIFFERENCES)
    .map(({ path, approved, given }) =>
      denied(step, { message: `approved ${approved ?? 'nothing'}, given ${given ?? 'nothing'}` }, path),
    );
  const places = differences.length === 1 ? '1 place' : `${differences.length} places`;
  return [
    denied(step, {
      message: `the object differs from approved set ${shortSetDigest(set.digest)} in ${places}`,
    }),
    ...listed,
  ];
}

/**
 * Adds to the first denial the command that shows who can approve. If a change bundle that has not arrived yet could lift the denial, it
 * also adds `sourcesAge`: a sentence that says when the webhook last read its record sources. With deployers or a server, it names `deploy`.
 */
export function withNextSteps(
  findings: readonly DeliveryFinding[],
  { name, deployers }: Environment,
  sourcesAge: () => string,
  hasServer = false,
): readonly DeliveryFinding[] {
  const first = findings.find(isDenial);
  if (first === undefined) return findings;
  const mayArrive = !['delivery.record', 'delivery.derived'].includes(first.rule);
  const steps =
    hasServer || deployers !== undefined
      ? deploySteps(first, name)
      : [
          first.remedy,
          `to see who can approve, run: countersign approvers --env ${name}`,
          mayArrive ? sourcesAge() : undefined,
        ];
  const remedy = steps.filter((step) => step !== undefined).join('; ');
  return findings.map((one) => (one === first ? { ...one, remedy } : one));
}

/** Advice about the single steps that `deploy` takes by itself. */
const BY_HAND = /countersign (?:check|approve|rollback)\b/;

function deploySteps(
  { rule, remedy = '' }: DeliveryFinding,
  environment: string,
): readonly (string | undefined)[] {
  const step = remedy.includes('countersign rollback')
    ? 'to go back, run: countersign deploy --rollback'
    : rule === 'delivery.delete'
      ? 'to have it deleted, leave it out of the manifests and run: countersign deploy PATH'
      : 'to have a change approved and applied, run: countersign deploy PATH';
  return [remedy === '' || BY_HAND.test(remedy) ? undefined : remedy, `${step} --env ${environment}`];
}

const MILDER = { warn: 'warn', audit: 'skip' } as const;

/** Turns denials into warnings, or skips them, while an environment does not enforce records yet. */
export function asEnforced(
  findings: readonly DeliveryFinding[],
  { enforceRecord = 'deny' }: Environment,
  time: Date,
): readonly DeliveryFinding[] {
  const mode = enforcementAt(enforceRecord, time);
  if (mode === 'deny') return findings;
  return findings.map((one) =>
    one.result === 'fail' ? { ...one, result: MILDER[mode], wouldDeny: true } : one,
  );
}
