// SPDX-License-Identifier: Apache-2.0
// Collects all findings of one object, in this order: the delivery check, the policies, release locks and the namespace. Findings that are
// older than the request then become warnings, and the Project's exemptions are applied last.

import type { PreparedStatements } from '../approvals/apply.ts';
import type { Document } from '../manifest/index.ts';
import type { RuleInputOptions } from '../policy/input.ts';
import type { RecordedProof } from '../record/predicate.ts';
import { objectOf } from '../record/set.ts';
import type { Change, ScaledObject } from './change.ts';
import { applyExemptions } from './decide/exempt.ts';
import type { Finding } from './decide/finding.ts';
import { inheritedOf } from './decide/inherited.ts';
import { setNotices } from './decide/notices.ts';
import { hasNewHolders } from './decide/roles.ts';
import { type DocumentResult, reviewDocument } from './document.ts';
import { MOVED_RULE, movedFindings, ownWriteFinding } from './environment.ts';
import { settleExisting } from './existing.ts';
import { earlierOf, type PreviousVersion } from './previous.ts';
import { codesOf, type EnvironmentRules, UNMAPPED_RULE } from './rules.ts';
import { reviewScale } from './scale.ts';
import type { WithSet } from './set.ts';

/** The rules and facts that all objects of one change are evaluated with. */
export interface ObjectContext {
  readonly rules: EnvironmentRules;
  readonly change: Change;
  readonly inputOptions: RuleInputOptions;
  readonly time: Date;
  /** The signed statements. Their `ofDocument` gives the findings of release locks, which pin images and objects to digests. */
  readonly statements: PreparedStatements;
  /** Adds an object's findings from the rules that compare all objects of a check. */
  readonly withSet: WithSet;
  /** The finding for a namespace without an environment. */
  readonly unmapped: Omit<Finding, 'object'> | undefined;
}

/** The result for one object. An inherited finding only warns, because an older object in the cluster had it too: `proofs` names those. */
export interface ReviewedObject extends DocumentResult {
  readonly proofs: readonly RecordedProof[];
}

/**
 * Evaluates one object of a change. `delivery` is the webhook's finished check whether a record approves the object. It sets `skipsRules`
 * if the policies need not run, as in an environment that requires only the record.
 */
export function reviewObject(document: Document, context: ObjectContext): ReviewedObject {
  const { delivery } = context.change;
  if (delivery === undefined) return reviewByRules(document, context);
  const reviewed = delivery.skipsRules ? reviewByLocks(document, context) : reviewByRules(document, context);
  const object = objectOf(document);
  return {
    ...reviewed,
    findings: [...delivery.findings.map((finding) => ({ ...finding, object })), ...reviewed.findings],
    ran: [...reviewed.ran, ...new Set(delivery.findings.map(({ rule }) => rule))],
  };
}

/** Evaluates an object without the policies. Release locks and the bounds of the environment still hold. */
const reviewByLocks = (document: Document, context: ObjectContext): ReviewedObject =>
  reviewByRules(document, { ...context, rules: { ...context.rules, policies: [] } });

/** Runs the policies and locks, turns older faults into warnings, denies labels that leave the environment, and applies exemptions. */
function reviewByRules(document: Document, context: ObjectContext): ReviewedObject {
  const { rules, change, inputOptions, time } = context;
  // Writes that Kubernetes itself needs skip all rules, except in a replay of a record from before this exception.
  const own = rules.isEvaluatedAsBefore === true ? undefined : ownWriteFinding(change, document);
  if (own !== undefined) return { findings: [own], inputs: [], ran: [own.rule], proofs: [] };
  if (change.scaled !== undefined) return reviewScaled(document, context, change.scaled);
  const reviewed = evaluate(document, context, unchangedVersion(document, context));
  const findingsOn = (older: Document, itsOptions: RuleInputOptions): readonly Finding[] =>
    evaluate(older, { ...context, inputOptions: itsOptions }, () => undefined).findings;
  // Denials that the previous version, the owner or an earlier object of the workload had too can become warnings here.
  const { findings, proofs } = settleExisting(document, reviewed.findings, {
    rules,
    change,
    inputOptions,
    findingsOn,
  });
  const notices = change.phase === 'check' ? setNotices(document, rules.environment?.protects) : [];
  return {
    ...reviewed,
    proofs,
    findings: exempted([...findings, ...movedFindings(rules, change, document, time), ...notices], context),
  };
}

/**
 * Evaluates a write to the subresource `scale`. `reviewScale` runs the policies, so the second pass has `policies: []` and adds only the
 * findings of release locks and the namespace. The scaled object exists already, so a namespace without an environment only warns.
 */
function reviewScaled(document: Document, context: ObjectContext, scaled: ScaledObject): ReviewedObject {
  const byRules = reviewScale(document, scaled, context);
  const others = evaluate(
    document,
    { ...context, rules: { ...context.rules, policies: [] } },
    () => undefined,
  );
  const placed = others.findings.map((one) =>
    one.rule === UNMAPPED_RULE && one.result === 'fail' ? inheritedOf(one) : one,
  );
  return {
    ...byRules,
    findings: exempted([...placed, ...byRules.findings], context),
    ran: [...others.ran, ...byRules.ran],
  };
}

/**
 * Gives the previous version if the update changes nothing substantial. A new label that aggregates an RBAC role is substantial, because it
 * spreads rights.
 */
function unchangedVersion(
  document: Document,
  { rules, change }: ObjectContext,
): () => PreviousVersion | undefined {
  const earlier = earlierOf(change, document);
  if (rules.isEvaluatedAsBefore === true) return earlier;
  return () => {
    const found = earlier();
    return found && hasNewHolders(document.value, found.document.value) ? undefined : found;
  };
}

/** The findings of policies, release locks and the namespace. If `earlier` gives a previous version, the faults that it had only warn. */
function evaluate(
  document: Document,
  { rules, inputOptions, time, statements, withSet, unmapped }: ObjectContext,
  earlier: () => PreviousVersion | undefined,
): DocumentResult {
  const one = withSet(reviewDocument(rules, document, { ...inputOptions, earlier }, time), document);
  const findings = [...one.findings, ...statements.ofDocument(document, () => earlier() !== undefined)];
  if (unmapped === undefined) return { ...one, findings };
  const finding = { ...unmapped, object: objectOf(document) };
  // An UPDATE cannot change the namespace, so an unchanged object had the same finding before.
  const isInherited = finding.result === 'fail' && earlier() !== undefined;
  return {
    ...one,
    findings: [isInherited ? inheritedOf(finding) : finding, ...findings],
    ran: [finding.rule, ...one.ran],
  };
}

/**
 * Applies the Project's exemptions. They can lift denials of policies and of the two rules about a namespace's environment, and no others.
 */
function exempted(findings: readonly Finding[], { rules, change, time }: ObjectContext): readonly Finding[] {
  if (rules.exemptions === undefined || findings.length === 0) return findings;
  const isCovered = (rule: string): boolean =>
    rule === UNMAPPED_RULE || rule === MOVED_RULE || codesOf(rules).includes(rule);
  return applyExemptions(findings, rules.exemptions, { user: change.requester?.username, time, isCovered });
}
