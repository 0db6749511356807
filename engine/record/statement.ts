// SPDX-License-Identifier: Apache-2.0
// Writes an evaluation as the in-toto Statement that is signed and becomes its record. The text is canonical JSON, so that a replay can
// repeat it byte for byte. predicate.ts has the types of its fields.
import { hash } from 'node:crypto';
import { parseJson } from '../../base/json/parse.ts';
import { EngineError } from '../error.ts';
import type { Evaluation, Requester, StoredInputs } from '../evaluate/change.ts';
import type { PolicyReference } from '../evaluate/decide/decision.ts';
import { type Finding, objectId } from '../evaluate/decide/finding.ts';
import { recordedProcess } from '../process/recorded.ts';
import { KUBERNETES_MINOR } from '../schema/table.ts';
import { canonicalText, isAscending } from './canonical.ts';
import { evidenceOf } from './evidence.ts';
import { headingOf, LARGE_PREDICATE_TYPE, type Sha256 } from './listing.ts';
import { DECISION_PREDICATE_TYPE, type RecordedProof, refuseMalformed } from './predicate.ts';

const STATEMENT_TYPE = 'https://in-toto.io/Statement/v1';
const MAX_BYTES = 256 * 1024;
/**
 * If a record is too large, it lists only this many findings of each rule and attestations of each type, and counts the rest. The first
 * limit that fits is used. If none does, all are only counted.
 */
const LISTED_OF_EACH = [300, 100, 30, 10, 3, 1];
/** The fewest bytes that a finding takes in a statement. */
const LEAST_OF_FINDING = 64;

/** The versions of the program that decided, for the record. */
export interface EngineIdentity {
  readonly version: string;
  readonly opa: string;
}

const sha256 = (digest: string): Sha256 => ({ sha256: digest });

/**
 * Refuses rules that are too many for a record, which lists each of them. A check calls this before it evaluates anything.
 * @throws {EngineError} RECORD_TOO_LARGE
 */
export function refuseTooManyRules(codes: readonly string[]): void {
  // `"code":0,` is the least that a rule takes in `passed`.
  const bytes = codes.reduce((sum, code) => sum + Buffer.byteLength(JSON.stringify(code)) + 3, 0);
  if (bytes > MAX_BYTES) throw tooLarge(`the ${codes.length} rules would take ${bytes} bytes in the record`);
}

/** A statement, and the lists that it names by their digests. */
export interface RecordText {
  /** Deterministic JSON (RFC 8785). Its UTF-8 bytes are signed. It is text, because text is cheaper to pass to another thread. */
  readonly text: string;
  /** For a large set: `set.txt`, and the list of images if not all are in the statement. They must be stored before the statement. */
  readonly lists: readonly string[];
}

/**
 * Writes the in-toto Statement of an evaluation. The same evaluation gives the same text. Unknown fields are absent.
 *
 * If the text is larger than 256 KiB, further findings and evidence are counted instead of listed. So even a denial with very many findings
 * has a record. If the objects alone are too many, the statement has only the digest of their listing, and the type of a large record.
 * @param inputs the inputs that are stored beside the record, which then contains their digest
 * @throws {EngineError} RECORD_TOO_LARGE if the text is still too large, since nothing is cut silently; RECORD_SHAPE for a fault in Countersign
 * @see https://github.com/in-toto/attestation/blob/main/spec/v1/statement.md
 */
export function writeStatement(
  evaluation: Evaluation,
  engine: EngineIdentity,
  inputs?: StoredInputs,
): RecordText {
  const context = {
    engine,
    inputs,
    images: evaluation.images().map(({ ref, digest }) => ({ digest: digestMap(digest), ref })),
  };
  // An admission is about one object, which needs no listing of its own.
  const isAdmission = evaluation.decision.phase === 'admission';
  if (isAdmission || mayBeSmall(evaluation)) {
    const small = fitting(evaluation, (most) => smallOf(evaluation, context, most));
    if (small.bytes <= MAX_BYTES) return checked(small, []);
    if (isAdmission) throw tooLarge(`the record would be ${small.bytes} bytes`);
  }
  const large = fitting(evaluation, (most) => largeOf(evaluation, context, most));
  if (large.bytes > MAX_BYTES) throw tooLarge(`the record would be ${large.bytes} bytes`);
  return checked(large, [evaluation.set.listing, ...large.lists]);
}

/** Like `writeStatement`, but returns only the text, for callers that store no separate lists. It throws the same errors. */
export const statementOf = (evaluation: Evaluation, engine: EngineIdentity, inputs?: StoredInputs): string =>
  writeStatement(evaluation, engine, inputs).text;

/** Whether the objects may fit into a statement. Each of them takes more room there than in the listing. */
const mayBeSmall = ({ set: { listing, entries } }: Evaluation): boolean =>
  Buffer.byteLength(listing) - entries.length <= MAX_BYTES;

/** A statement, not yet compared with the limit. */
interface Draft {
  readonly type: string;
  readonly predicate: unknown;
  readonly text: string;
  readonly bytes: number;
  /** The lists that the predicate names, without `set.txt`. */
  readonly lists: readonly string[];
}

/** Returns the most complete draft that fits the size limit, or else the shortest draft. `most` limits the listed findings of each rule. */
function fitting({ decision }: Evaluation, draft: (most: number) => Draft): Draft {
  if (decision.findings.length * LEAST_OF_FINDING <= MAX_BYTES) {
    const whole = draft(Number.POSITIVE_INFINITY);
    if (whole.bytes <= MAX_BYTES) return whole;
  }
  const shortest = draft(0);
  if (shortest.bytes > MAX_BYTES) return shortest;
  for (const most of LISTED_OF_EACH) {
    const one = draft(most);
    if (one.bytes <= MAX_BYTES) return one;
  }
  return shortest;
}

function checked({ type, predicate, text }: Draft, lists: readonly string[]): RecordText {
  refuseMalformed(predicate, type);
  return { text, lists };
}

const tooLarge = (what: string): EngineError =>
  new EngineError('RECORD_TOO_LARGE', `${what}, more than ${MAX_BYTES}`, {
    hint: 'use fewer rules or policies in one check',
  });

interface RecordContext {
  readonly engine: EngineIdentity;
  readonly inputs: StoredInputs | undefined;
  readonly images: readonly unknown[];
}

/** The fields of a predicate that depend on its version. */
interface Version {
  readonly type: string;
  readonly set: unknown;
  readonly images: readonly unknown[];
  readonly omittedImages?: unknown;
}

/** The statement that lists all objects and images. */
const smallOf = (evaluation: Evaluation, context: RecordContext, most: number): Draft =>
  draftOf(evaluation, context, {
    most,
    version: { type: DECISION_PREDICATE_TYPE, set: setPart(evaluation), images: context.images },
  });

/** The statement that has only the digest of the listing and counts what it does not list. */
function largeOf(evaluation: Evaluation, context: RecordContext, most: number): Draft {
  const count = Math.max(0, context.images.length - most);
  const list = count === 0 ? undefined : JSON.stringify(context.images);
  const version = {
    type: LARGE_PREDICATE_TYPE,
    set: countedPart(evaluation),
    images: context.images.slice(0, most),
    omittedImages: list === undefined ? undefined : { count, list: sha256(hash('sha256', list)) },
  };
  return { ...draftOf(evaluation, context, { most, version }), lists: list === undefined ? [] : [list] };
}

function draftOf(
  evaluation: Evaluation,
  context: RecordContext,
  { most, version }: { readonly most: number; readonly version: Version },
): Draft {
  const predicate = predicateOf(evaluation, context, { most, version });
  const text = statementText(evaluation, predicate, version.type);
  return { type: version.type, predicate, text, bytes: Buffer.byteLength(text), lists: [] };
}

/**
 * Builds the predicate. Every object here names its fields in canonical order, so `JSON.stringify` writes canonical JSON and nothing is
 * sorted for a record. `JSON.stringify` leaves out fields that are undefined.
 */
function predicateOf(
  evaluation: Evaluation,
  { engine, inputs }: RecordContext,
  { most, version }: { readonly most: number; readonly version: Version },
): unknown {
  const { decision, requester, delivery, binding } = evaluation;
  const { projectDigest, trustDigest, environment } = decision;
  const { evidence, omittedEvidence } = evidenceOf(evaluation.proved ?? {}, most);
  const { findings, omittedFindings } = findingPart(decision.findings, most);
  return {
    actor: actorPart(evaluation),
    approval: delivery?.approval === undefined ? undefined : sha256(delivery.approval),
    approvalRule: approvalOf(evaluation),
    approversDigest: binding?.approversDigest === undefined ? undefined : sha256(binding.approversDigest),
    basis: decision.basis ?? 'policy',
    change: changePart(evaluation),
    contextDigest: sha256(decision.contextDigest),
    enforce: evaluation.enforce,
    enforced: decision.enforced,
    engine: enginePart(engine),
    evaluated: { objects: decision.evaluated.objects, rules: decision.evaluated.rules },
    evidence,
    existing: evaluation.existing?.map(proofPart),
    findings,
    id: decision.id,
    images: version.images,
    inputDigest: sha256(decision.inputDigest),
    inputs: inputsPart(inputs),
    inventory: evaluation.inventory && {
      ageSeconds: evaluation.inventory.ageSeconds,
      objects: evaluation.inventory.objects,
    },
    omittedEvidence,
    omittedFindings,
    // Version 1 does not know this field, not even without a value.
    ...(version.omittedImages === undefined ? {} : { omittedImages: version.omittedImages }),
    passed: decision.passed,
    phase: decision.phase,
    policies: decision.policies.map(policyPart),
    policiesDigest: binding && sha256(binding.policiesDigest),
    previous: previousPart(evaluation),
    process: evaluation.process && inCanonicalOrder(recordedProcess(evaluation.process, most)),
    projectDigest: projectDigest === undefined ? undefined : sha256(projectDigest),
    request: requester && requestPart(requester),
    requester: requesterOf(evaluation),
    scope: {
      application: evaluation.application,
      clusters: evaluation.scope?.clusters,
      environment,
      namespaces: evaluation.scope?.namespaces,
      operations: decision.operations,
    },
    set: version.set,
    settingsDigest: binding && sha256(binding.settingsDigest),
    startBy: evaluation.startBy,
    time: decision.time,
    trustDigest: trustDigest === undefined ? undefined : sha256(trustDigest),
    verdict: decision.verdict,
  };
}

function statementText({ decision }: Evaluation, predicate: unknown, type: string): string {
  const text = JSON.stringify({
    _type: STATEMENT_TYPE,
    predicate,
    predicateType: type,
    subject: [{ digest: sha256(decision.setDigest), name: 'set.txt' }],
  });
  // The keys of `passed` (rule codes) are the only ones whose order this file does not fix. If they are out of order, the text is sorted.
  return isAscending(Object.keys(decision.passed)) ? text : canonicalText(parseJson(text));
}

const inCanonicalOrder = (value: object): unknown =>
  parseJson(canonicalText(parseJson(JSON.stringify(value))));

/** The actor of an admission, with its fields in canonical order. */
function actorPart({ delivery, decision, actor: sender }: Evaluation): unknown {
  const found = delivery?.actor ?? sender;
  if (found === undefined) return undefined;
  const actor = { ...found, ...(decision.basis === 'break-glass' && { class: 'break-glass' }) };
  return parseJson(canonicalText(actor));
}

/** The record that this one revokes, replaces or returns to. A denied admission changes nothing, so it has none. */
function previousPart({ revokes, delivery, decision }: Evaluation): unknown {
  if (revokes !== undefined) return { digest: sha256(revokes), relation: 'revokes' };
  const previous = decision.verdict === 'allow' ? delivery?.previous : undefined;
  return previous && { digest: sha256(previous.digest), relation: previous.relation };
}

function inputsPart(inputs: StoredInputs | undefined): unknown {
  if (inputs === undefined) return undefined;
  const { digest, because } = inputs;
  const isRepeatable = because.length === 0;
  return { because: isRepeatable ? undefined : because, digest: sha256(digest), replayable: isRepeatable };
}

const enginePart = (engine: EngineIdentity): unknown => ({
  id: 'https://countersign.dev/engine',
  kubernetes: `1.${KUBERNETES_MINOR}`,
  opa: engine.opa,
  version: engine.version,
});

function changePart({ revision, purpose }: Evaluation): unknown {
  const { links, reason, ticket } = purpose ?? {};
  if ((revision ?? links ?? reason ?? ticket) === undefined) return undefined;
  return {
    id: revision?.id,
    links: links && { commit: links.commit, mergeRequest: links.mergeRequest, pipeline: links.pipeline },
    reason,
    system: revision?.system,
    ticket,
    trust: revision?.trust,
  };
}

const policyPart = ({ name, revision, digest, sources, content }: PolicyReference): unknown => ({
  content: content === undefined ? undefined : sha256(content),
  digest: sha256(digest),
  name,
  revision,
  sources: sha256(sources),
});

function setPart({ decision, set }: Evaluation): unknown {
  const objects: unknown[] = [];
  const deletes: string[] = [];
  for (const { id, apiVersion, digest } of set.entries)
    if (digest === undefined) deletes.push(id);
    else objects.push({ apiVersion, digest: sha256(digest), id });
  return {
    deletes: deletes.length === 0 ? undefined : deletes,
    digest: sha256(decision.setDigest),
    heading: set.heading && headingOf(set.heading),
    objects,
  };
}

function countedPart({ decision, set: { entries, heading } }: Evaluation): unknown {
  const objects = entries.filter(({ digest }) => digest !== undefined).length;
  return {
    counts: { deletes: entries.length - objects, objects },
    digest: sha256(decision.setDigest),
    heading: heading && headingOf(heading),
  };
}

/** `sha256:<hex>` as in-toto writes it. */
function digestMap(digest: string | undefined): Record<string, string> | undefined {
  if (digest === undefined) return undefined;
  const colon = digest.indexOf(':');
  return { [digest.slice(0, colon)]: digest.slice(colon + 1) };
}

/** The request of an admission. Its caller is authenticated only if the connection proved that it is the API server. */
const requestPart = ({ isAuthenticated, subResource, uid }: Requester): unknown => ({
  caller: isAuthenticated ? 'authenticated' : 'unauthenticated',
  subResource,
  uid,
});

/**
 * The requester for the record. A check takes the one that its origin names (`asked`), or without an origin the subject of its first id
 * token. An admission takes the user that the API server names. `trust` is `verified` only if that was proved, else `asserted`.
 */
function requesterOf({ requester, asked, proved }: Evaluation): unknown {
  if (asked?.requester !== undefined) {
    const { how, id, trust } = asked.requester;
    return { how, id, trust };
  }
  if (requester === undefined) {
    const [token] = asked === undefined ? (proved?.oidc ?? []) : [];
    return token && { how: 'oidc', id: `${token['issuer']} ${token['subject']}`, trust: 'verified' };
  }
  const { username: id, isAuthenticated } = requester;
  return id === undefined
    ? undefined
    : { how: 'userInfo', id, trust: isAuthenticated ? 'verified' : 'asserted' };
}

/** How approvals were counted. */
function approvalOf({ approvalRule }: Evaluation): unknown {
  if (approvalRule === undefined) return undefined;
  const { excluded, got, lifting, required } = approvalRule;
  return {
    excluded: excluded.map(({ person, why }) => ({ person, why })),
    got: got.map(({ digest, how, person, role }) => ({ digest: sha256(digest), how, person, role })),
    lifting: lifting?.map(({ count, lifts, role }) => ({ count, lifts, role })),
    required: required.map(({ count, role }) => ({ count, role })),
  };
}

/**
 * Lists findings without their messages, because a message may quote the object and the record outlives the object. At most `most` findings
 * of each rule and result are listed, and `omittedFindings` counts the others.
 */
function findingPart(
  findings: readonly Finding[],
  most: number,
): { readonly findings: readonly unknown[]; readonly omittedFindings?: readonly unknown[] } {
  if (findings.length <= most) return { findings: findings.map(findingOf) };
  const counts = new Map<string, { count: number; result: string; rule: string }>();
  const listed = findings.filter(({ rule, result }) => {
    const key = `${result} ${rule}`;
    const { count } = counts.get(key) ?? { count: 0 };
    counts.set(key, { count: count + 1, result, rule });
    return count < most;
  });
  const omitted = [...counts.values()]
    .filter(({ count }) => count > most)
    .map(({ count, result, rule }) => ({ count: count - most, result, rule }));
  return { findings: listed.map(findingOf), ...(omitted.length === 0 ? {} : { omittedFindings: omitted }) };
}

const findingOf = (finding: Finding): unknown => ({
  controls: finding.controls,
  exemption: finding.exemption && { reason: finding.exemption.reason, until: finding.exemption.until },
  inherited: finding.inherited,
  notBefore: finding.notBefore,
  object: objectId(finding.object),
  path: finding.path,
  result: finding.result,
  rule: finding.rule,
  severity: finding.severity,
  waiver: finding.waiver,
  wouldDeny: finding.wouldDeny,
});

const proofPart = ({ digest, object, relation, resourceVersion, uid }: RecordedProof): unknown => ({
  digest,
  object,
  relation,
  resourceVersion,
  uid,
});
