// SPDX-License-Identifier: Apache-2.0
import { hash } from 'node:crypto';
import { environmentOfNamespace, type Project } from '../context/project.ts';
import { type Decision, decide } from '../decide/decision.ts';
import type { Finding } from '../decide/finding.ts';
import { inheritedOf } from '../decide/inherited.ts';
import { listsOnce, passedOf, rulesOf } from '../decide/standing.ts';
import { type Document, distinctImages, locate, type Source } from '../manifest/index.ts';
import { type Stand, standAt } from '../people/standing.ts';
import type { InputFrame } from '../policy/input.ts';
import { canonicalText } from '../record/canonical.ts';
import { inputDigest } from '../record/inputs.ts';
import { reduceSecret } from '../record/secret.ts';
import { listedDigest, listSet, type ObjectSet, objectOf } from '../record/set.ts';
import { keep } from '../replay/kept.ts';
import type { Change, Judge, Judgement, ReviewFacts } from './change.ts';
import { type Reviewed, reviewDocument } from './document.ts';
import { earlierOf, oldOf, redactorFor } from './earlier.ts';
import { codesOf, type EnvironmentRules, type JudgedEnvironment, unionOf, unmappedFinding } from './rules.ts';
import { reviewSet } from './set.ts';

/** Opens the judge of one environment. The functions of this file follow the evaluation from top to bottom. */
export function openJudge(rules: EnvironmentRules): Judge {
  return { review: (change, facts) => review(rules, change, facts) };
}

/**
 * Opens the judge of a whole Project. The namespace of a request determines its environment. An object without a namespace belongs to the
 * environment with `clusterScoped`.
 *
 * If no environment matches, the Project's `unmapped` decides, and its default is deny. With `unmapped: warn`, the rules of all environments
 * judge an object without a namespace. Such an object affects every namespace: a ClusterRole that allows everything is one example.
 */
export function openProjectJudge(
  project: Project,
  environments: ReadonlyMap<string, EnvironmentRules>,
): Judge {
  const everywhere = unionOf([...environments.values()], project.digest);
  return {
    review: (change, facts) => {
      const { namespace } = change;
      const environment = environmentOfNamespace(project, namespace);
      const rules = environment === undefined ? undefined : environments.get(environment.name);
      if (rules !== undefined) return review(rules, change, facts);
      const isReaching = namespace === undefined && project.unmapped === 'warn';
      const unmapped = unmappedFinding(namespace, project.unmapped);
      return review(isReaching ? everywhere : unionOf([], project.digest), change, facts, unmapped);
    },
  };
}

/** Judges one change. `unmapped` is the finding for a namespace without an environment. */
export function review(
  rules: EnvironmentRules,
  change: Change,
  { time, id, onProgress }: ReviewFacts,
  unmapped?: Omit<Finding, 'object'>,
): Judgement {
  const context = contextOf(rules, change, time);
  const frame = frameOf(change, context);
  const place = placer(change);
  const same = listsOnce();
  // Only signed statements need the digest of the whole set before the objects are reviewed.
  const listed = rules.standing === undefined ? undefined : setOf(change);
  const at = { environment: rules.environment?.name, change, setDigest: listed?.digest ?? '', time };
  const stand = standAt(rules.standing, at);
  const withSet = reviewSet(rules, change.documents, frame, time);
  const reviewed = change.documents.map((document, index) => {
    const earlier = earlierOf(change, document);
    const one = withSet(reviewDocument(rules, document, { ...frame, earlier }, time), document);
    // A held document is read from its file again on each use, so its digest is computed while its content is in memory.
    if (document.isHeld === true && change.operation !== 'DELETE') listedDigest(document);
    onProgress?.(index + 1, change.documents.length);
    const found = [...one.findings, ...stand.ofDocument(document, () => earlier() !== undefined)];
    if (unmapped === undefined) return { ...one, findings: place(found, document), ran: same(one.ran) };
    // An UPDATE cannot change the namespace, so an unchanged object had the same finding before.
    const finding = unmapped.result === 'fail' && earlier() !== undefined ? inheritedOf(unmapped) : unmapped;
    return {
      ...one,
      findings: place([{ ...finding, object: objectOf(document) }, ...found], document),
      ran: same([finding.rule, ...one.ran]),
    };
  });
  const codes = codesOf(rules);
  return judgementOf(rules, change, {
    time,
    id,
    context,
    reviewed,
    codes: unmapped === undefined ? codes : [...codes, unmapped.rule].sort(),
    set: listed ?? setOf(change),
    stand,
    unmapped,
  });
}

const setOf = ({ documents, operation, phase }: Change): ObjectSet =>
  listSet(documents, operation === 'DELETE', { isAskedAgain: phase !== 'admission' });

interface Outcome {
  readonly time: Date;
  readonly id: string;
  /** `input.context`, as JSON text. */
  readonly context: string;
  readonly reviewed: readonly Reviewed[];
  readonly codes: readonly string[];
  readonly set: ObjectSet;
  readonly stand: Stand;
  readonly unmapped: Omit<Finding, 'object'> | undefined;
}

function judgementOf(rules: EnvironmentRules, change: Change, outcome: Outcome): Judgement {
  const { time, id, context, reviewed, codes, set, stand, unmapped } = outcome;
  const found = reviewed.flatMap(({ findings }) => findings);
  const said = rules.isMasked || found.length === 0 ? found : found.map(redactorFor(change));
  const decision = decide({
    id,
    phase: change.phase,
    operations: change.phase === 'check' ? ['CREATE', 'UPDATE'] : [change.operation],
    enforced: true,
    findings: stand.settle(said),
    passed: passedOf(codes, reviewed),
    evaluated: {
      objects: change.documents.length,
      rules: rulesOf(reviewed),
    },
    policies: [...rules.policies.map((policy) => policy.reference), ...(rules.schema?.references ?? [])],
    ...digests(rules, change, { context, reviewed }),
    setDigest: set.digest,
    time: time.toISOString(),
  });
  const { requester, asked } = change;
  return {
    decision,
    set,
    images: () => (change.operation === 'DELETE' ? [] : distinctImages(change.documents)),
    ...(requester && { requester }),
    proved: change,
    ...(asked && { asked }),
    ...(stand.approvalRule && { approvalRule: stand.approvalRule }),
    ...boundsOf(rules.environment, decision, { time, endsAt: stand.endsAt(decision.findings) }),
    ...(rules.keepsInputs && { kept: () => keep({ change, rules, decision, unmapped }) }),
  };
}

/**
 * The clusters, namespaces and latest start that the verdict of a check is limited to. An admission verdict covers only its own request.
 * @param endsAt the earliest end of the signed statements that the verdict depends on, as Unix time in milliseconds; Infinity for none
 */
function boundsOf(
  environment: JudgedEnvironment | undefined,
  { phase, verdict }: Decision,
  { time, endsAt }: { readonly time: Date; readonly endsAt: number },
): Pick<Judgement, 'scope' | 'startBy'> {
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

/** `input.context` as JSON text: the time, the environment and the tokens. Rego sees no other clock. */
function contextOf(rules: EnvironmentRules, { oidc }: Change, time: Date): string {
  const { environment } = rules;
  return canonicalText({
    time: time.toISOString(),
    ...(oidc === undefined ? {} : { oidc }),
    ...(environment === undefined ? {} : { environment: shownToRules(environment) }),
  });
}

const shownToRules = ({ name, tier, kubernetes }: JudgedEnvironment): Record<string, string> =>
  kubernetes === undefined ? { name, tier } : { kubernetes, name, tier };

function frameOf(change: Change, context: string): InputFrame {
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

/** Returns a function that adds to each finding its place in the source file. */
function placer(change: Change): (findings: readonly Finding[], document: Document) => readonly Finding[] {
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
  { context, reviewed }: Pick<Outcome, 'context' | 'reviewed'>,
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
