// SPDX-License-Identifier: Apache-2.0
// Evaluates one set of manifests that a CI job has sent to `POST /v1/check`, by the server's own rules. It runs in a worker thread, and
// returns the Decision and a statement that the main thread then signs and records.
import { type ImageDigest, type ImageProverOptions, openImageProver } from '../../../attest/image/index.ts';
import { namesUsers } from '../../../engine/approvals/index.ts';
import type { Signer } from '../../../engine/approvals/signers.ts';
import { attestedImages, readClaims } from '../../../engine/attestations/attested.ts';
import type { PromotionRule } from '../../../engine/config/process.ts';
import type { CustomKind } from '../../../engine/config/project.ts';
import { restsOnDecision } from '../../../engine/delivery/bundle/behind.ts';
import { type HeldSet, removalsOf } from '../../../engine/delivery/timeline/removals.ts';
import { recordFor } from '../../../engine/evaluate/conclude.ts';
import { isWeaker } from '../../../engine/evaluate/decide/fail_on.ts';
import { namedPart } from '../../../engine/evaluate/decide/parts.ts';
import { nameOnly } from '../../../engine/evaluate/deletes.ts';
import { type EnvironmentRules, openEvaluator } from '../../../engine/evaluate/index.ts';
import { withChangeMetadata } from '../../../engine/evaluate/metadata.ts';
import type { PackedRules } from '../../../engine/evaluate/packed.ts';
import { codesOf } from '../../../engine/evaluate/rules.ts';
import { type SetVersionOptions, withSetVersion } from '../../../engine/evaluate/set_version.ts';
import type { Change, Decision, Evaluation } from '../../../engine/index.ts';
import { type Document, type JsonObject, readDocuments } from '../../../engine/manifest/index.ts';
import type { Claims } from '../../../engine/policy/input.ts';
import type { SetImage } from '../../../engine/process/facts.ts';
import { setImagesOf } from '../../../engine/process/images.ts';
import type { ProcessFacts } from '../../../engine/process/state.ts';
import { inNamespace, refuseUnrecordable, scopesOf } from '../../../engine/record/listable.ts';
import type { SetHeading } from '../../../engine/record/listing.ts';
import { listSet } from '../../../engine/record/set.ts';
import { type EngineIdentity, refuseTooManyRules } from '../../../engine/record/statement.ts';
import { isDefinition, KUBERNETES_MINOR, openSchema, readCustomKinds } from '../../../engine/schema/index.ts';
import type { YamlReader } from '../../../engine/toolchain/yaml.ts';
import { type UnsignedChange, unsignedChange } from '../../../project/changes/unsigned.ts';
import { WebhookError } from '../../error.ts';
import { type CheckRequest, parseCheckRequest, withUnsentParts } from './request.ts';
import { type FirstCheck, type RequestedSet, requestedSetOf } from './requested.ts';

/** The requester and the authors of a change. */
type RequesterAndAuthors = NonNullable<Change['asked']>;

/** The rules and settings of one environment, as plain values that can be passed to a thread. */
export interface EnvironmentCheckSettings {
  readonly rules: PackedRules;
  /** Minor version of Kubernetes 1 in the cluster. By default the version of the built-in schemas. */
  readonly minor?: number;
  /** The attestations that images require; absent if none are. */
  readonly attestations?: { readonly parts: ImageProverOptions; readonly registries: readonly string[] };
  /** Whether people must approve a change. The requester then matters. */
  readonly requiresApprovals: boolean;
  /** Set if the environment refuses sets of version 1 (`implicitDeletes: deny`). */
  readonly requiresVersion2?: true;
  /** Set if a change bundle is stored beside the ledger for each allow. */
  readonly storesChangeBundles?: true;
  /** Set if `deploy` may ask for changes: the server stores change bundles, and the Project has `server` or `deployers`. */
  readonly takesRequests?: true;
  /** Digest of the trust settings that tokens and attestations are verified against. */
  readonly trustDigest: string;
}

/** The settings of all environments, and the custom kinds of the Project. */
export interface CheckPolicies {
  readonly environments: ReadonlyMap<string, EnvironmentCheckSettings>;
  readonly customKinds: readonly CustomKind[];
}

/**
 * The facts of a check that do not come from its body. The server itself has verified all of them but `unsent` and `acceptsVersion2`,
 * which the caller states.
 */
export interface CheckFacts {
  readonly environment: string;
  readonly time: Date;
  /** UUIDv7 of the Decision. */
  readonly id: string;
  /** The verified claims of the caller's token; empty without a token. */
  readonly oidc: readonly JsonObject[];
  /** The person or login that the token names. */
  readonly requester?: RequesterAndAuthors['requester'];
  /** The types of the files that the caller found but did not send, such as Dockerfiles, and the parts that it could not render. */
  readonly unsent?: readonly string[];
  /** Set if the caller takes a set of version 2 in place of the one whose digest it has stated (`set=2` in the URL). */
  readonly acceptsVersion2?: true;
  /** The sets in force of the environment, if this server knows them. */
  readonly inForce?: readonly HeldSet[] | undefined;
  /** The people who have asked for objects before, by `setDigest` of the request. They count as authors. */
  readonly askedBefore?: ReadonlyMap<string, readonly Signer[]> | undefined;
  /** Set for `POST /v1/changes`, and for the server's second check of such a change. */
  readonly requested?: FirstCheck;
  /** The soaks and metrics of the set's images, once the main thread has gathered them. */
  readonly process?: ProcessFacts;
}

/** What the thread returns in place of a result if it lacks `process`. It does not wait for Prometheus, so that other checks go on. */
export interface PromotionQuestion {
  readonly images: readonly SetImage[];
  readonly application: string | undefined;
  readonly rule: PromotionRule;
}

/** The result of a checked set, as plain values. */
export interface CheckResult {
  readonly decision: Decision;
  /** The titles of the rules, for reports. */
  readonly titles: readonly { readonly code: string; readonly title: string; readonly remedy?: string }[];
  /** If the caller builds a change bundle: the ids of the approvals and waivers that the allow depends on. */
  readonly restsOn?: readonly string[];
  /** The files of the `applied/v1` statements that the promotion rests on. The main thread adds them. */
  readonly evidence?: readonly Uint8Array[];
  /** For a set of version 2: what the caller must add to its objects to get the listing. `deletes` has all of them, by their ids. */
  readonly set?: { readonly heading: SetHeading; readonly deletes: readonly string[] };
  /** The change bundle to store beside the ledger. It still lacks its signed record. */
  readonly change?: UnsignedChange;
  /** For `POST /v1/changes`: what the server stores to check the change again. */
  readonly requested?: RequestedSet;
  /** The statement to sign and record before the answer is sent. */
  readonly statement: string;
  /** The record of a large set holds only digests of its lists of objects and images. These are the lists, to store before the record. */
  readonly lists: readonly string[];
  /** The evaluated input, to store for replays. Absent unless the Project stores inputs. */
  readonly storedInput?: {
    readonly digest: string;
    readonly bytes: Uint8Array;
    readonly environment: string;
    readonly time: string;
  };
}

/** The opened rules of an environment, with everything else that a check uses. */
export interface CheckSetOptions {
  readonly rules: EnvironmentRules;
  readonly environment: EnvironmentCheckSettings;
  readonly customKinds: readonly CustomKind[];
  readonly engine: EngineIdentity;
  readonly reader: YamlReader;
}

/**
 * Parses the request, checks the digest of its set, verifies the attestations of its images, and runs the environment's rules and the
 * Kubernetes schema on it. The command `countersign check --record` does the same. Returns the Decision and the unsigned statement.
 * Rejects with {WebhookError} REQUEST_*; {EngineError} INPUT_* | the errors of the evaluator and of creating the statement; {AttestError}
 * REGISTRY_* | TRUST_*
 */
export async function checkSet(
  body: Uint8Array,
  options: CheckSetOptions,
  facts: CheckFacts,
): Promise<CheckResult | PromotionQuestion> {
  const { environment, engine } = options;
  const request = withUnsentParts(parseCheckRequest(body), facts.unsent ?? []);
  const rules = withRequestedFailOn(options.rules, request);
  refuseUnsent(rules, facts);
  refuseVersion1(environment, facts);
  // An object that the set deletes becomes a document with nothing but its name.
  const deletes = request.deletes?.map(nameOnly);
  const documents = readVerifiedSet(request, deletes, options);
  const rule = rules.process?.promotion;
  if (rule !== undefined && facts.process === undefined)
    return { images: setImagesOf(documents), application: request.application, rule };
  const claims = await verifyAttestations(documents, environment, facts);
  const { minor = KUBERNETES_MINOR } = environment;
  // Custom resource definitions in the set describe the other objects in it, as in `check`.
  const customKinds = documents.some(isDefinition) ? { customKinds: readCustomKinds(documents) } : {};
  const schema = openSchema({ minor, enforcement: rules.enforcement, ...customKinds });
  const change: Change = {
    phase: 'check',
    operation: 'CREATE',
    documents,
    ...(deletes && { deletes }),
    ...(request.unchecked && { unchecked: request.unchecked.map(namedPart) }),
    // The stored objects have lost the lines of their files.
    sources: facts.requested?.removals === undefined ? request.files : [],
    ...(facts.oidc.length === 0 ? {} : { oidc: facts.oidc }),
    ...(environment.requiresApprovals || namesUsers(rules.standing?.breakGlass)
      ? { asked: requesterAndAuthorsOf(request, facts) }
      : {}),
    ...(facts.process && { process: facts.process }),
    ...(claims === undefined ? {} : { claims }),
    ...(claims === undefined && facts.oidc.length === 0 ? {} : { trustDigest: environment.trustDigest }),
  };
  // A record lists every rule and has a size limit, so this fails before the work of evaluating.
  refuseTooManyRules(codesOf(rules));
  // `withChangeMetadata` adds the application and the revision to the record.
  const chosen = facts.acceptsVersion2
    ? withSetVersion(change, rules, versionOptionsOf(request, environment, facts))
    : change;
  const evaluator = openEvaluator({ ...rules, schema });
  const { binding, ...unbound } = evaluator.review(chosen, facts);
  // An earlier countersign refuses a record with a field that it does not know, so its records bind the whole Project.
  const evaluation = withChangeMetadata(
    { ...unbound, ...(facts.acceptsVersion2 && binding && { binding }) },
    request,
  );
  const { heading, entries } = evaluation.set;
  const { decision } = evaluation;
  const isBundled =
    (request.bundle === true || facts.requested !== undefined) && decision.verdict === 'allow';
  const checkMasked = (masked: string): Decision => {
    const stored = readVerifiedSet(parseCheckRequest(Buffer.from(masked)), deletes, options);
    if (!documents.some(({ id }) => id?.kind === 'Secret')) return decision;
    return evaluator.review({ ...chosen, documents: stored, sources: [] }, facts).decision;
  };
  return {
    decision,
    titles: titlesOf(rules),
    ...(heading && {
      set: { heading, deletes: entries.flatMap(({ id, digest }) => (digest === undefined ? [id] : [])) },
    }),
    ...(isBundled && { restsOn: [...restsOnDecision(evaluation)] }),
    ...(environment.storesChangeBundles &&
      decision.verdict === 'allow' && { change: unsignedChange(evaluation, documents) }),
    ...(facts.requested && {
      requested: requestedSetOf(
        { request, documents, evaluation, asked: requesterAndAuthorsOf(request, facts) },
        checkMasked,
      ),
    }),
    ...unsignedRecordOf(evaluation, engine, facts),
  };
}

function refuseVersion1(
  { requiresVersion2 }: EnvironmentCheckSettings,
  { acceptsVersion2 }: CheckFacts,
): void {
  if (requiresVersion2 && !acceptsVersion2)
    throw new WebhookError(
      'REQUEST_SHAPE',
      'the request is for a set of version 1, and the environment has implicitDeletes: deny',
      {
        hint: 'update countersign in the job; other callers add set=2 to the URL',
      },
    );
}

function versionOptionsOf(
  stated: CheckRequest,
  { requiresVersion2 }: EnvironmentCheckSettings,
  { inForce, time, requested }: CheckFacts,
): SetVersionOptions {
  if (requested !== undefined)
    return {
      stated,
      time,
      isRequired: true,
      isExact: true,
      removalsOf: (set) => requested.removals ?? removalsOf(set, inForce ?? [], true),
    };
  const isRequired = requiresVersion2 === true;
  return { stated, isRequired, time, removalsOf: inForce && ((set) => removalsOf(set, inForce, isRequired)) };
}

/** A caller may ask for a stricter check than the environment requires, never for a weaker one. */
function withRequestedFailOn(rules: EnvironmentRules, { failOn }: CheckRequest): EnvironmentRules {
  if (failOn === undefined) return rules;
  if (!isWeaker(failOn, rules.failOn)) return { ...rules, failOn };
  throw new WebhookError(
    'REQUEST_SHAPE',
    `"failOn" is ${failOn}, but denials block from severity ${rules.failOn ?? 'low'} in this environment`,
    { hint: 'leave failOn out (--fail-on of check), or have it changed in the Project of the server' },
  );
}

/** Refuses the check if rules apply to files that the job did not send, such as Dockerfiles. An allow without them could hide a denial. */
function refuseUnsent({ policies }: EnvironmentRules, { unsent = [] }: CheckFacts): void {
  const evaluated = new Set(
    policies.flatMap(({ rules }) => rules.flatMap(({ fileTypes = [] }) => fileTypes)),
  );
  const types = [...evaluated].filter((type) => unsent.includes(type));
  if (types.length === 0) return;
  throw new WebhookError(
    'REQUEST_SHAPE',
    `the environment has rules for the job's files of type ${types.join(', ')}, but a server evaluates only Kubernetes objects`,
    { hint: 'check these files without --server; with --server, name only the manifests or use --exclude' },
  );
}

/** Parses the files, and verifies that they are the set whose digest the caller stated. Otherwise the record would cover other objects. */
function readVerifiedSet(
  request: CheckRequest,
  deletes: readonly Document[] | undefined,
  { reader, customKinds }: CheckSetOptions,
): readonly Document[] {
  const { files, namespace, setDigest } = request;
  const read = files.length === 0 ? [] : readDocuments(files, reader);
  const scopes = scopesOf(read, { stated: customKinds });
  const documents = inNamespace(read, namespace, scopes);
  // A record names each object, so each needs its final name, and a namespace if its kind is namespaced (`scopes` knows which are).
  refuseUnrecordable(documents, scopes);
  // `false`: the documents are to be applied. Only those in `deletes` are to be deleted.
  const { digest } = listSet(documents, false, { deletes });
  if (digest === setDigest) return documents;
  throw new WebhookError(
    'REQUEST_SET',
    `the files are the set sha256:${digest}, but the request states sha256:${setDigest}`,
    {
      hint: 'nothing was signed: use the same version of countersign and the same customKinds on both sides',
    },
  );
}

/**
 * The people who may not approve this change. If the token names a person, that is the requester, and a requester in the body counts as an
 * author. Otherwise the body's requester is used, marked as unverified (`asserted`).
 */
function requesterAndAuthorsOf(
  { requester, authors: stated, setDigest }: CheckRequest,
  { requester: proved, askedBefore, requested }: CheckFacts,
): RequesterAndAuthors {
  if (requested?.asked !== undefined) return requested.asked;
  const others = (askedBefore?.get(setDigest) ?? []).filter(
    ({ person, account }) => person !== proved?.id || account !== proved.account,
  );
  const authors = [...stated, ...others.map(({ person }) => person).filter((name) => name !== proved?.id)];
  const origin = { authors, ...(others.length > 0 && { askedBefore: others }) };
  const named = requester === undefined ? [] : [requester];
  const starter = proved?.starter === undefined ? [] : [proved.starter];
  if (proved !== undefined)
    return { ...origin, requester: proved, authors: [...authors, ...starter, ...named] };
  if (requester === undefined) return origin;
  return { ...origin, requester: { id: requester, how: 'flag', trust: 'asserted' } };
}

/** The number of images that are verified at the same time. The deadline of the check limits the total time. */
const AT_ONCE = 4;
const IMAGE_TIMEOUT_MS = 30_000;

/** Verifies the attestations that the environment requires. A registry that does not answer is an error. */
async function verifyAttestations(
  documents: readonly Document[],
  { attestations }: EnvironmentCheckSettings,
  { time }: CheckFacts,
): Promise<Claims | undefined> {
  if (attestations === undefined) return undefined;
  const prover = openImageProver(attestations.parts);
  const prove = async (image: ImageDigest) => {
    const signal = AbortSignal.timeout(IMAGE_TIMEOUT_MS);
    return { ...(await prover.prove(image, { now: time, signal })), digest: image.digest };
  };
  const images = attestedImages(documents, attestations.registries);
  const proved = [];
  for (let from = 0; from < images.length; from += AT_ONCE)
    proved.push(...(await Promise.all(images.slice(from, from + AT_ONCE).map(prove))));
  return readClaims(proved).claims;
}

const titlesOf = ({ policies }: EnvironmentRules): CheckResult['titles'] =>
  policies
    .flatMap(({ rules }) => rules)
    .map(({ code, title, remedy }) => ({ code, title, ...(remedy === undefined ? {} : { remedy }) }));

/** The statement about an evaluation, with the lists and the input that must be stored with it. */
function unsignedRecordOf(
  evaluation: Evaluation,
  engine: EngineIdentity,
  { environment }: CheckFacts,
): Pick<CheckResult, 'statement' | 'lists' | 'storedInput'> {
  const kept = evaluation.storedInputs?.();
  const { text: statement, lists } = recordFor(evaluation, engine, kept);
  if (kept === undefined) return { statement, lists };
  const { time } = evaluation.decision;
  return { statement, lists, storedInput: { digest: kept.digest, bytes: kept.bytes, environment, time } };
}
