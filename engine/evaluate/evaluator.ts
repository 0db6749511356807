// SPDX-License-Identifier: Apache-2.0
// The evaluator: it selects the environment of a change, evaluates each object, applies the signed statements, and makes the Decision. The
// command line, the webhook, audits and replays all go through `review`.
import { hash } from 'node:crypto';
import { parseJson } from '../../base/json/parse.ts';
import { type PreparedStatements, prepareStatements } from '../approvals/apply.ts';
import { digestOfAll } from '../config/binding.ts';
import { environmentOfNamespace, needsCluster } from '../config/namespaces.ts';
import type { Project } from '../config/project.ts';
import { EngineError } from '../error.ts';
import { withInventory } from '../inventory/index.ts';
import { type Document, distinctImages, type JsonObject, locate, type Source } from '../manifest/index.ts';
import type { RuleInputOptions } from '../policy/input.ts';
import { type ProcessState, processStateOf } from '../process/state.ts';
import { canonicalText } from '../record/canonical.ts';
import { inputDigest } from '../record/inputs.ts';
import { reduceSecret } from '../record/secret.ts';
import { listedDigest, listSet, type ObjectSet } from '../record/set.ts';
import { writeStoredInputs } from '../replay/inputs.ts';
import { actorToRecord, withActor } from './actor.ts';
import { recordedBinding } from './binding.ts';
import type { Change, Evaluation, Evaluator, ReviewFacts } from './change.ts';
import { countRulesRun, internLists, passedOf } from './decide/builtin.ts';
import { type Decision, decide } from './decide/decision.ts';
import { exemptUntil } from './decide/exempt.ts';
import type { Finding } from './decide/finding.ts';
import { uncheckedFindings } from './decide/parts.ts';
import { reviewDeletes } from './deletes.ts';
import { type ObjectContext, type ReviewedObject, reviewObject } from './object.ts';
import { oldOf, redactorFor } from './previous.ts';
import { hindrancesOf, processFindings, processOutcome, promotionByObject } from './process.ts';
import {
  codesOf,
  type EnvironmentRules,
  type EvaluatedEnvironment,
  generalEnforcement,
  marksMilder,
  unionOf,
  unmappedFinding,
} from './rules.ts';
import { reviewSet } from './set.ts';

/** Opens the evaluator of one environment. The functions of this file follow the evaluation from top to bottom. */
export function openEvaluator(rules: EnvironmentRules): Evaluator {
  return { review: (change, facts) => review(rules, change, facts) };
}

/**
 * Opens the evaluator of a whole Project. The namespace of a request determines its environment. An object without a namespace belongs to the
 * environment with `clusterScoped`.
 *
 * If no environment matches, the Project's `unmapped` decides, and its default is deny. With `unmapped: warn`, the rules of all environments
 * evaluate an object without a namespace. Such an object affects every namespace: a ClusterRole that allows everything is one example.
 */
export function openProjectEvaluator(
  project: Project,
  environments: ReadonlyMap<string, EnvironmentRules>,
): Evaluator {
  const everywhere = unionOf([...environments.values()], project);
  const cluster = environmentOfNamespace(project, undefined)?.name;
  // A set can bring an object without a namespace into its own environment. That must not evade the rules of the `clusterScoped` one.
  const refusalByCluster = ({ delivery: _, ...change }: Change, facts: ReviewFacts) => {
    const rules = cluster === undefined ? undefined : environments.get(cluster);
    if (rules === undefined) return undefined;
    const evaluation = review(rules, change, facts);
    return evaluation.decision.verdict === 'allow' ? undefined : evaluation;
  };
  return {
    review: (change, facts) => {
      const { namespace } = change;
      // The webhook's check for an approving record (`delivery`) can overrule the namespace. A sync of Argo CD, for example, is evaluated
      // in the environment that it deploys to. `unionOf` merges the rules of environments, so `unionOf([], …)` has no policies.
      const placed = change.delivery?.placement;
      const environment = placed === undefined ? environmentOf(change, project) : placed.environment;
      const rules = environment === undefined ? undefined : environments.get(environment);
      const isTaken = namespace === undefined && environment !== cluster && change.operation !== 'DELETE';
      if (rules !== undefined)
        return (isTaken ? refusalByCluster(change, facts) : undefined) ?? review(rules, change, facts);
      if (placed !== undefined && environment === undefined)
        return review(unionOf([], project), change, facts);
      const isReaching = namespace === undefined && project.unmapped === 'warn';
      const unmapped = unmappedFinding(namespace, project.unmapped);
      return review(isReaching ? everywhere : unionOf([], project), change, facts, unmapped);
    },
  };
}

/**
 * The name of the environment of a change; undefined if it has none.
 * @throws {EngineError} ENVIRONMENT_UNKNOWN if the environment depends on the cluster and is not known yet; the namespace would pass as unmapped
 */
function environmentOf({ namespace, placement }: Change, project: Project): string | undefined {
  if (!needsCluster(project, namespace)) return environmentOfNamespace(project, namespace)?.name;
  const isKnown = (name: string | undefined): boolean =>
    name === undefined || project.environments.some((one) => one.name === name);
  if (placement !== undefined && isKnown(placement.environment)) return placement.environment;
  throw new EngineError(
    'ENVIRONMENT_UNKNOWN',
    `the environment of namespace ${JSON.stringify(namespace)} is not known yet`,
    {
      hint: 'try again; namespaceSelector and namespacesFrom require serve --in-cluster or --kubeconfig FILE',
    },
  );
}

/**
 * Evaluates one change, with `data.inventory` (the other objects of the cluster) brought up to date first. `unmapped` is the finding for a
 * namespace without an environment.
 */
export function review(
  rules: EnvironmentRules,
  change: Change,
  facts: ReviewFacts,
  unmapped?: Omit<Finding, 'object'>,
): Evaluation {
  return withInventory(rules, change, facts.time, (supplied) =>
    reviewWith(supplied, withActor(change, rules), facts, unmapped),
  );
}

/**
 * The evaluation itself. It prepares the signed statements (waivers, release locks, approvals, break-glass), and runs the rules that see
 * all objects at once (`reviewSet`). Then it evaluates each object (`reviewObject`), and makes the Decision from all findings.
 */
function reviewWith(
  rules: EnvironmentRules,
  change: Change,
  { time, id, onProgress }: ReviewFacts,
  unmapped: Omit<Finding, 'object'> | undefined,
): Evaluation {
  const state = processStateOf(rules.process, change, time);
  const context = contextOf(rules, change, time, state);
  const inputOptions = inputOptionsOf(change, context);
  const addLocations = findingLocator(change);
  const intern = internLists();
  // `standing` has the signed statements in force. Only they need the digest of the whole set before the objects are evaluated.
  const binding = change.phase === 'check' ? rules.binding : undefined;
  const listed = rules.standing === undefined ? undefined : setOf(change);
  const at = {
    environment: rules.environment?.name,
    change,
    setDigest: listed?.digest ?? '',
    set: listed,
    time,
  };
  const statements = prepareStatements(rules.standing, {
    ...at,
    hindrances: hindrancesOf(state, change),
    ...(binding && { policiesDigest: digestOfAll(binding.policies), loadedMs: rules.loadedMs }),
  });
  const withSet = reviewSet(rules, change.documents, inputOptions, time);
  const about = { rules, change, inputOptions, time, statements, withSet, unmapped };
  const partOf = state.promotion && promotionByObject(state.promotion);
  const aboutOne = (document: Document): ObjectContext => {
    if (partOf === undefined) return about;
    const own = contextOf(rules, change, time, { ...state, promotion: partOf(document) });
    return { ...about, inputOptions: { ...inputOptions, context: own } };
  };
  const reviewed = change.documents.map((document, index) => {
    const one = reviewObject(document, aboutOne(document));
    // A document of a large input (`isHeld`) is read from its file again on each use, so its digest is computed while it is in memory.
    if (document.isHeld === true && change.operation !== 'DELETE') listedDigest(document);
    onProgress?.(index + 1, change.documents.length);
    return { ...one, findings: addLocations(one.findings, document), ran: intern(one.ran) };
  });
  const codes = codesOf(rules);
  return evaluationOf(rules, change, {
    time,
    id,
    context,
    reviewed: change.deletes === undefined ? reviewed : [...reviewed, ...reviewDeletes(rules, at)],
    codes: unmapped === undefined ? codes : [...codes, unmapped.rule].sort(),
    set: listed ?? setOf(change),
    statements,
    unmapped,
    state,
    ofProcess: processFindings(rules.process, {
      change,
      state,
      time,
      count: statements.approvalRule,
      addLocations,
    }),
  });
}

const setOf = ({ documents, deletes, heading, operation, phase }: Change): ObjectSet =>
  listSet(documents, operation === 'DELETE', { shouldCache: phase !== 'admission', deletes, heading });

/** The operations that a verdict covers. A check cannot know whether an object exists already, so it covers both CREATE and UPDATE. */
function operationsOf({ phase, operation, deletes }: Change): Decision['operations'] {
  if (phase !== 'check') return [operation];
  return deletes === undefined ? ['CREATE', 'UPDATE'] : ['CREATE', 'UPDATE', 'DELETE'];
}

/** The results of all objects (`reviewed`), with the facts that the Decision is made from. `codes` names every rule that could run. */
interface ReviewResults {
  readonly time: Date;
  readonly id: string;
  /** `input.context`, as JSON text. */
  readonly context: string;
  readonly reviewed: readonly ReviewedObject[];
  readonly codes: readonly string[];
  readonly set: ObjectSet;
  readonly statements: PreparedStatements;
  readonly state: ProcessState;
  readonly ofProcess: readonly Finding[];
  readonly unmapped: Omit<Finding, 'object'> | undefined;
}

/** Hides the values of Secrets in the findings, computes the verdict (`decide`), and adds the facts that the record needs. */
function evaluationOf(rules: EnvironmentRules, change: Change, results: ReviewResults): Evaluation {
  const { time, id, context, reviewed, codes, set, statements, unmapped, state, ofProcess } = results;
  const found = reviewed.flatMap(({ findings }) => findings);
  const redacted = rules.isMasked || found.length === 0 ? found : found.map(redactorFor(change));
  // `settle` adds missing approvals, and applies waivers and break-glass.
  const settled = statements.settle(ofProcess.length === 0 ? redacted : [...redacted, ...ofProcess]);
  const decision = decide({
    id,
    phase: change.phase,
    operations: operationsOf(change),
    enforced: true,
    findings: change.unchecked === undefined ? settled : [...settled, ...uncheckedFindings(change.unchecked)],
    passed: passedOf(codes, reviewed),
    evaluated: {
      objects: reviewed.length,
      rules: countRulesRun(reviewed),
    },
    policies: [...rules.policies.map((policy) => policy.reference), ...(rules.schema?.references ?? [])],
    ...digests(rules, change, { context, reviewed }),
    setDigest: set.digest,
    time: time.toISOString(),
  });
  const { requester, asked } = change;
  // Records of an environment without such settings stay as earlier versions wrote and read them.
  const hasEnforcement = Object.keys(rules.enforcement).length > 0;
  const existing = reviewed.flatMap(({ proofs }) => proofs);
  const endsAt = Math.min(statements.endsAt(decision.findings), exemptUntil(decision.findings));
  return {
    decision,
    set,
    images: () => (change.operation === 'DELETE' ? [] : distinctImages(change.documents)),
    ...(requester && { requester }),
    ...actorToRecord(change, rules),
    proved: change,
    ...(asked && { asked }),
    ...(change.delivery && { delivery: change.delivery }),
    ...(statements.approvalRule && { approvalRule: statements.approvalRule }),
    ...(change.phase === 'check' &&
      rules.binding && {
        binding: recordedBinding(rules.binding, statements.approvalRule, asked?.requester),
      }),
    ...(change.phase === 'check' &&
      rules.process && { process: processOutcome(state, statements.approvalRule, decision.findings) }),
    ...boundsOf(rules.environment, decision, { time, endsAt }),
    ...(hasEnforcement && marksMilder(rules, change.phase) && { enforce: generalEnforcement(rules, time) }),
    ...(existing.length > 0 && { existing }),
    ...(rules.storesInputs && {
      storedInputs: () => writeStoredInputs({ change, rules, decision, unmapped, freezes: state.freezes }),
    }),
  };
}

/**
 * The clusters, namespaces and latest start that the verdict of a check is limited to. An admission verdict covers only its own request.
 * @param endsAt the earliest end of the signed statements and exemptions that the verdict depends on, as Unix time in milliseconds; Infinity for none
 */
function boundsOf(
  environment: EvaluatedEnvironment | undefined,
  { phase, verdict }: Decision,
  { time, endsAt }: { readonly time: Date; readonly endsAt: number },
): Pick<Evaluation, 'scope' | 'startBy'> {
  if (phase !== 'check' || environment === undefined) return {};
  const { cluster, namespaces, startWithin } = environment;
  const startBy =
    verdict === 'allow' && startWithin !== undefined
      ? new Date(Math.min(time.getTime() + startWithin * 1000, endsAt)).toISOString()
      : undefined;
  return {
    scope: {
      ...(cluster === undefined ? {} : { clusters: [cluster] }),
      ...(namespaces === undefined ? {} : { namespaces }),
    },
    ...(startBy === undefined ? {} : { startBy }),
  };
}

/** `input.context` as JSON text: the sender, the time, the environment, its process and the tokens. Rego sees no other clock. */
function contextOf(
  rules: EnvironmentRules,
  { actor, oidc }: Change,
  time: Date,
  state: ProcessState,
): string {
  const { environment } = rules;
  const process: JsonObject = rules.process === undefined ? {} : parseJson(JSON.stringify(state));
  return canonicalText({
    ...process,
    ...(actor === undefined ? {} : { actor }),
    time: time.toISOString(),
    ...(oidc === undefined ? {} : { oidc }),
    ...(environment === undefined ? {} : { environment: shownToRules(environment) }),
  });
}

const shownToRules = ({ name, tier, kubernetes }: EvaluatedEnvironment): Record<string, string> =>
  kubernetes === undefined ? { name, tier } : { kubernetes, name, tier };

/** The parts of `input` that all objects share. `oldObject` lacks the values of a Secret, and `wholeOldObject` has them. */
function inputOptionsOf(change: Change, context: string): RuleInputOptions {
  const old = oldOf(change);
  return {
    phase: change.phase,
    operation: change.operation,
    context,
    ...(change.request === undefined ? {} : { request: change.request }),
    ...(old === undefined ? {} : { oldObject: reduceSecret(old), wholeOldObject: old.json }),
    ...(change.claims === undefined ? {} : { claims: change.claims }),
  };
}

/** Returns a function that adds to each finding its location in the source file. */
function findingLocator(
  change: Change,
): (findings: readonly Finding[], document: Document) => readonly Finding[] {
  const sources = new Map<string, Source>(change.sources.map((source) => [source.name, source]));
  return (findings, document) => {
    const source = sources.get(document.file);
    if (source === undefined || findings.length === 0) return findings;
    return findings.map((finding) => ({
      ...finding,
      location: locate(source, document, finding.path ?? ''),
    }));
  };
}

function digests(
  rules: EnvironmentRules,
  change: Change,
  { context, reviewed }: Pick<ReviewResults, 'context' | 'reviewed'>,
): Pick<Decision, 'inputDigest' | 'contextDigest' | 'projectDigest' | 'trustDigest' | 'environment'> {
  const trustDigest = change.trustDigest ?? rules.trustDigest;
  return {
    inputDigest: inputDigest(reviewed.flatMap(({ inputs }) => inputs)),
    contextDigest: hash('sha256', context, 'hex'),
    ...(rules.projectDigest === undefined ? {} : { projectDigest: rules.projectDigest }),
    ...(trustDigest === undefined ? {} : { trustDigest }),
    ...(rules.environment === undefined ? {} : { environment: rules.environment.name }),
  };
}
