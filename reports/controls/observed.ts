// SPDX-License-Identifier: Apache-2.0
// Works out from one decision record what one rule did: how many objects it evaluated, and whether its findings were denied, waived or let
// through. The compliance report adds these figures up to decide whether a control, such as one of SOC 2, is covered.
//
// The targets of a rule are the objects that it is meant for, such as Ingresses. A rule lists their kinds as `evidence_from` in its
// metadata. A record counts every object without a finding as passed, so only a pass by a target is evidence that the rule works.

import { sum } from '../../base/numbers.ts';
import { objectsOf } from '../../engine/record/listing.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import type { Figures } from '../html/controls/assessment.ts';
import type { DecisionRecord } from '../ledger/recorded.ts';
import type { KnownRules } from '../rules/known.ts';
import { isWaived } from '../rules/waived.ts';
import { isLiftedByRole } from './lifts.ts';

/** A decision with the number of its objects of each Kubernetes kind. */
export interface CountedDecision {
  readonly decision: DecisionPredicate;
  readonly kinds: ReadonlyMap<string, number>;
  /** Whether the Project declares the decision's environment as development, testing or staging. */
  readonly isBeforeProduction?: boolean;
}

/** The figures of one rule in one decision. */
export interface Observation extends Figures {
  readonly code: string;
  /** Whether the rule ran in this decision. */
  readonly isUsed: boolean;
  /** Whether the rule applies in the decision's phase. Some rules apply only in a pipeline, others only at admission. */
  readonly acts: boolean;
  /** The number of the rule's targets in the decision, even if the rule did not run. */
  readonly targets: number;
  /** Whether the decision shows that the rule works: a target passed, or the rule denied the change. */
  readonly isProof: boolean;
}

export type RuleFacts = Pick<KnownRules, 'metadata' | 'actsAtAdmission'>;

/** The kinds that `evidence_from: [workloads]` stands for. */
export const WORKLOADS = [
  'CronJob',
  'DaemonSet',
  'Deployment',
  'Job',
  'Pod',
  'PodTemplate',
  'ReplicaSet',
  'ReplicationController',
  'StatefulSet',
];

/** Whether a decision blocked its change. An audit blocks nothing, because its objects already run. */
export const isStopped = ({ phase, verdict, enforced }: DecisionPredicate): boolean =>
  phase !== 'audit' && (verdict === 'error' || (verdict === 'deny' && enforced));

/** Counts objects by the kind in their id, `<group>/<Kind>/<namespace>/<name>`. @throws {EngineError} RECORD_LIST */
export function withKindCounts({
  decision,
  lists,
}: Pick<DecisionRecord, 'decision' | 'lists'>): CountedDecision {
  const kinds = new Map<string, number>();
  for (const { id } of objectsOf(decision.set, lists).objects) {
    const kind = id.split('/')[1] ?? '';
    kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
  }
  return { decision, kinds };
}

/** Counts the objects that are a target of at least one of these rules. Without `evidence_from`, every object is a target. */
export function countTargets(
  { decision, kinds }: CountedDecision,
  codes: readonly string[],
  { metadata }: RuleFacts,
): number {
  const stated = codes.flatMap((code) => metadata.get(code)?.evidenceFrom ?? ['*']);
  if (stated.includes('*')) return decision.evaluated.objects;
  const wanted = new Set(stated.flatMap((kind) => (kind === 'workloads' ? WORKLOADS : [kind])));
  const count = sum([...wanted].map((kind) => kinds.get(kind) ?? 0));
  // A record does not say which custom kinds run containers. Its images prove that at least one object does.
  const hasWorkload = stated.includes('workloads') && decision.images.length > 0 && kinds.size > 0;
  // Files such as CI pipelines are evaluated too. They are the objects that the record counts but does not list.
  const files = stated.includes('files') ? decision.evaluated.objects - sum([...kinds.values()]) : 0;
  return Math.max(count, Number(hasWorkload)) + Math.max(files, 0);
}

/** Works out what the rule with this code did in one decision. */
export function observeRule(counted: CountedDecision, code: string, rules: RuleFacts): Observation {
  const { decision } = counted;
  const findings = countFindings(decision, code);
  const acts = actsIn(decision, code, rules);
  const targets = acts ? targetsOfRule(counted, code, findings.objects, rules) : 0;
  // The record also counts a ConfigMap as passing a rule about Ingresses. Only a target without findings is a real pass.
  const cleanTargets = targets - findings.objects - findings.omitted;
  const passed = Math.max(0, Math.min(decision.passed[code] ?? 0, cleanTargets));
  const stopped = isStopped(decision);
  const denials = Number(stopped && findings.hasFailure);
  return {
    code,
    isUsed: findings.total > 0 || (acts && Object.hasOwn(decision.passed, code)),
    acts,
    targets,
    isProof: (passed > 0 && hasEvidenceFrom(code, rules)) || denials > 0,
    judged: passed + findings.objects,
    denials,
    // A stopped change deployed nothing, so none of its findings counts as waived or let through.
    waivers: stopped ? 0 : findings.waived,
    letThrough: stopped ? 0 : findings.total - findings.waived,
  };
}

/** The findings of one rule in one decision. */
interface FindingCounts {
  readonly total: number;
  /** The findings that the record only counts, because it had too many to list. */
  readonly omitted: number;
  readonly waived: number;
  /** The objects that are known to have a finding. Omitted findings name no object, but prove that there is one. */
  readonly objects: number;
  readonly hasFailure: boolean;
}

function countFindings(decision: DecisionPredicate, code: string): FindingCounts {
  const { findings, omittedFindings = [] } = decision;
  const listed = findings.filter(
    ({ rule, result }) => rule === code && !(result === 'skip' && NOTICE_RULES.includes(rule)),
  );
  const omittedGroups = omittedFindings.filter(({ rule }) => rule === code);
  const omitted = sum(omittedGroups.map(({ count }) => count));
  const total = listed.length + omitted;
  return {
    total,
    omitted,
    waived: isLiftedByRole({ rule: code }, decision) ? total : listed.filter(isWaived).length,
    objects: Math.max(new Set(listed.map(({ object }) => object)).size, Math.min(total, 1)),
    hasFailure: [...listed, ...omittedGroups].some(({ result }) => result === 'fail'),
  };
}

/** Counts the targets of one rule. `failed` is the number of objects in which the rule found something. */
function targetsOfRule(counted: CountedDecision, code: string, failed: number, rules: RuleFacts): number {
  const fileTypes = rules.metadata.get(code)?.fileTypes;
  if (fileTypes === undefined) return countTargets(counted, [code], rules);
  // A rule about files, such as Dockerfiles, runs only on files of its own types. So every file that passed or failed is a target.
  const { passed } = counted.decision;
  const files = (passed[code] ?? 0) + failed;
  // A change may have no Dockerfile, but every change can be scanned. So a missing scan report counts as a target that was not evaluated.
  const needsReport = fileTypes.includes('gitlab-report') && Object.hasOwn(passed, code);
  return needsReport ? Math.max(files, 1) : files;
}

/** Whether a rule has `evidence_from`. Otherwise a pass may only mean that the rule ignored the object. */
export const hasEvidenceFrom = (code: string, { metadata }: RuleFacts): boolean =>
  metadata.get(code)?.evidenceFrom !== undefined;

/** The engine reports notices as skipped findings of these rules. A notice is not a violation. */
export const NOTICE_RULES: readonly string[] = ['lock.role', 'policy.not-applicable'];

function actsIn(decision: DecisionPredicate, code: string, rules: RuleFacts): boolean {
  if (rules.metadata.get(code)?.actsAt === 'check') return decision.phase === 'check';
  return decision.phase === 'admission' || !rules.actsAtAdmission(decision, code);
}
