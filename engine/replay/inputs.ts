// SPDX-License-Identifier: Apache-2.0
// Writes and reads the stored inputs of an evaluation: its objects, request and settings, without the values of Secrets. `countersign
// replay` evaluates them again. Old records refer to this format by digest, so its field names never change.

import { hash } from 'node:crypto';
import { at } from '../../base/json/fields.ts';
import { parseJson } from '../../base/json/parse.ts';
import type { StatementsInForce } from '../approvals/apply.ts';
import type { ChangeOrigin } from '../approvals/approval.ts';
import type { Lineage } from '../controllers/index.ts';
import type { Actor } from '../delivery/actor/index.ts';
import type { Delivery } from '../delivery/outcome.ts';
import { EngineError } from '../error.ts';
import type { Change, Placement, Requester, ScaledObject, StoredInputs } from '../evaluate/change.ts';
import type { Decision, Operation, Phase } from '../evaluate/decide/decision.ts';
import type { Finding, Severity } from '../evaluate/decide/finding.ts';
import { namedPart } from '../evaluate/decide/parts.ts';
import { oldOf } from '../evaluate/previous.ts';
import type { EnvironmentRules, EvaluatedEnvironment } from '../evaluate/rules.ts';
import { isSopsSecret } from '../evaluate/sops.ts';
import type { Document, JsonObject, JsonValue, ObjectId, Remark } from '../manifest/document.ts';
import { type FileType, fileContent, fragmentsOf } from '../manifest/index.ts';
import { isNative } from '../policy/rule.ts';
import type { ProcessFacts } from '../process/state.ts';
import { harmlessValuesOf } from '../record/harmless.ts';
import type { SetHeading } from '../record/listing.ts';
import type { Unrepeatable } from '../record/predicate.ts';
import { isHidden } from '../record/redact.ts';
import { isSecret } from '../record/secret.ts';
import { maskSecret } from './mask.ts';

const API_VERSION = 'countersign.dev/v1alpha1';

/** The rules and settings of an evaluation, without its policies. The record lists the policies. */
interface StoredRules
  extends Pick<
    EnvironmentRules,
    'enforcement' | 'existing' | 'exemptions' | 'isEvaluatedAsBefore' | 'actors' | 'binding' | 'process'
  > {
  readonly environment?: EvaluatedEnvironment;
  /** The severity from which denials blocked. Absent if all of them did, as in inputs of earlier versions. */
  readonly failOn?: Severity;
  readonly projectDigest?: string;
  readonly strictErrors?: true;
  /** The minor version of Kubernetes whose schema was used. Absent if no schema was checked. */
  readonly schemaMinor?: number;
  /** The finding for a namespace without an environment. */
  readonly unmapped?: Omit<Finding, 'object'>;
  /** The signed statements that were in force: waivers, locks, approvals and break-glass. */
  readonly standing?: StatementsInForce;
}

/** Stored inputs after reading. */
export interface ParsedInputs {
  readonly change: Change;
  readonly rules: StoredRules;
}

/** A change, the rules that evaluated it, and the decision. */
interface EvaluatedChange {
  readonly change: Change;
  readonly rules: EnvironmentRules;
  readonly decision: Decision;
  readonly unmapped: StoredRules['unmapped'];
  readonly freezes: ProcessFacts['freezes'];
}

interface StoredDocument {
  readonly json: string;
  readonly id?: ObjectId;
  readonly file: string;
  readonly line: number;
  readonly index: number;
  readonly pointer: string;
  readonly remarks?: readonly Remark[];
  readonly fileType?: FileType;
  readonly sops?: JsonValue;
  /** Set for a Secret of SOPS. Absent in inputs of earlier versions, which denied such a Secret. */
  readonly isSops?: true;
  /** The values of a Secret that were no credentials. Absent if there were none, as in inputs of earlier versions. */
  readonly harmless?: NonNullable<Document['harmless']>;
  /** Set if rules saw fragments of the object. Those of earlier versions saw none. */
  readonly hasFragments?: true;
}

/** The stored JSON. */
interface StoredInputsJson {
  readonly apiVersion: typeof API_VERSION;
  readonly kind: 'KeptInput';
  readonly phase: Phase;
  readonly operation: Operation;
  readonly namespace?: string;
  readonly requester?: Requester;
  /** Absent in inputs of earlier versions, whose rules saw no actor. */
  readonly actor?: Actor;
  readonly request?: string;
  readonly oldObject?: string;
  /** The verified facts from the requester's id tokens, never a token itself. */
  readonly oidc?: readonly JsonObject[];
  /** The requester and the authors of a checked set. */
  readonly asked?: ChangeOrigin;
  /** The verified attestations by image digest, each as JSON text. */
  readonly claims?: readonly (readonly [string, readonly string[]])[];
  /** Digest of the trust settings that were used. A replay does not verify signatures and tokens again. */
  readonly trustDigest?: string;
  readonly documents: readonly StoredDocument[];
  readonly deletes?: readonly StoredDocument[];
  readonly heading?: SetHeading;
  /** The parts that were not checked. Their reasons are not stored, because they may quote values. */
  readonly unchecked?: readonly string[];
  /** Marks that custom kinds were searched for images too. Without the mark, a replay reads the objects as earlier versions did. */
  readonly workloads?: 'all';
  /**
   * Marks that Kubernetes' own controllers were recognised. Without the mark, an admission or audit is replayed as earlier versions did.
   */
  readonly controllers?: 'known';
  readonly placement?: Placement;
  readonly lineage?: Lineage;
  readonly scaled?: ScaledObject;
  /** The result of the comparison with approved sets. A replay does not compare again. */
  readonly delivery?: Delivery;
  /** The soaks, metrics and freezes. A replay asks nobody again. */
  readonly process?: ProcessFacts;
  /** The rules and settings. */
  readonly bench: StoredRules;
}

const utf8 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();

/**
 * Makes the stored inputs of a change: the JSON bytes, their digest, and the reasons why a replay may differ (`because`). Every value of a
 * Secret is replaced by one of the same length and class, such as text or base64.
 */
export function writeStoredInputs({
  change,
  rules,
  decision,
  unmapped,
  freezes,
}: EvaluatedChange): StoredInputs {
  const { phase, operation, namespace, requester, request, oidc, asked, claims, placement, lineage } = change;
  const old = oldOf(change);
  const written: StoredInputsJson = {
    apiVersion: API_VERSION,
    kind: 'KeptInput',
    phase,
    operation,
    ...(namespace === undefined ? {} : { namespace }),
    ...(requester === undefined ? {} : { requester }),
    ...(change.actor === undefined ? {} : { actor: change.actor }),
    ...(request === undefined ? {} : { request: utf8(request()) }),
    ...(old === undefined ? {} : { oldObject: utf8(maskSecret(old)) }),
    ...(oidc === undefined ? {} : { oidc }),
    ...(asked === undefined ? {} : { asked }),
    ...(claims === undefined ? {} : { claims: [...claims] }),
    ...(decision.trustDigest === undefined ? {} : { trustDigest: decision.trustDigest }),
    documents: change.documents.map(documentToStore),
    ...(change.deletes === undefined ? {} : { deletes: change.deletes.map(documentToStore) }),
    ...(change.heading === undefined ? {} : { heading: change.heading }),
    ...(change.unchecked?.length ? { unchecked: change.unchecked.map(({ part }) => part) } : {}),
    workloads: 'all',
    ...(phase === 'check' ? {} : { controllers: 'known' }),
    ...(placement === undefined ? {} : { placement }),
    ...(lineage === undefined ? {} : { lineage }),
    ...(change.scaled === undefined ? {} : { scaled: change.scaled }),
    ...(change.delivery === undefined ? {} : { delivery: change.delivery }),
    ...(rules.process && { process: { ...change.process, ...(freezes && { freezes }) } }),
    bench: {
      ...rulesToStore(rules, { unmapped, standing: standingAt(rules, decision) }),
      ...(phase === 'check' && rules.binding && { binding: rules.binding }),
    },
  };
  // `Buffer.from` may return a slice of Node's shared pool, and the whole pool would then be sent to another thread.
  const bytes = new TextEncoder().encode(JSON.stringify(written));
  const values = [...change.documents.map(({ value }) => value), ...(old === undefined ? [] : [old.value])];
  const seesValues = rules.policies.some(({ styles }) => !styles.every(isNative));
  const hasFiles = change.documents.some(({ fileType }) => fileType !== undefined);
  // A replay may differ if rules saw secrets that are masked here, a path quoted a secret, or schemas of custom kinds were used.
  const because: Unrepeatable[] = [
    ...(seesValues && (values.some(isSecret) || hasFiles) ? (['secret-values'] as const) : []),
    ...(decision.findings.some(isHidden) ? (['hidden-path'] as const) : []),
    ...((rules.schema?.references ?? []).length > 0 ? (['custom-kinds'] as const) : []),
  ];
  return { digest: hash('sha256', bytes, 'hex'), bytes, because };
}

/** The signed statements that could affect the decision. Expired ones are left out. Approvals are stored only for a check. */
function standingAt(
  { standing }: EnvironmentRules,
  { environment, phase, time }: Decision,
): StatementsInForce | undefined {
  if (standing === undefined) return undefined;
  const { approvals, ...others } = standing;
  const isLive = (one: { readonly environment: string }, end: string): boolean =>
    one.environment === environment && Date.parse(end) > Date.parse(time);
  return {
    ...others,
    waivers: others.waivers.filter((waiver) => isLive(waiver, waiver.expires)),
    breakGlass: others.breakGlass.filter((glass) => isLive(glass, glass.until)),
    ...(approvals === undefined || phase !== 'check' ? {} : { approvals }),
  };
}

function rulesToStore(
  rules: EnvironmentRules,
  { unmapped, standing }: { readonly [name in 'unmapped' | 'standing']: StoredRules[name] },
): StoredRules {
  const { enforcement, failOn, environment, projectDigest, schema, strictErrors, existing, exemptions } =
    rules;
  return {
    enforcement,
    // The Project's list of actors (known senders) is stored empty. A replay only needs to know that there was one: the record then names
    // the actor.
    ...(rules.actors === undefined ? {} : { actors: {} }),
    ...(existing === undefined ? {} : { existing }),
    ...(exemptions === undefined ? {} : { exemptions }),
    ...(failOn === undefined ? {} : { failOn }),
    ...(environment === undefined ? {} : { environment }),
    ...(rules.process && { process: rules.process }),
    ...(projectDigest === undefined ? {} : { projectDigest }),
    ...(strictErrors === undefined ? {} : { strictErrors }),
    ...(schema === undefined ? {} : { schemaMinor: schema.minor }),
    ...(unmapped === undefined ? {} : { unmapped }),
    ...(standing === undefined ? {} : { standing }),
  };
}

const harmlessToStore = (harmless: NonNullable<Document['harmless']>): Pick<StoredDocument, 'harmless'> =>
  Object.keys(harmless).length === 0 ? {} : { harmless };

const documentToStore = (document: Document): StoredDocument => ({
  ...(document.fileType === undefined
    ? { json: utf8(maskSecret(document)) }
    : { json: JSON.stringify(fileContent(document)), fileType: document.fileType }),
  ...(document.sops === undefined ? {} : { sops: document.sops }),
  ...(isSopsSecret(document.value) ? { isSops: true } : {}),
  ...harmlessToStore(harmlessValuesOf(document)),
  ...(fragmentsOf(document).length > 0 && { hasFragments: true }),
  ...(document.id === undefined ? {} : { id: document.id }),
  file: document.recordedFile ?? document.file,
  line: document.line,
  index: document.index,
  pointer: document.pointer,
  ...(document.remarks === undefined ? {} : { remarks: document.remarks }),
});

/**
 * Reads stored inputs back into a change and its rules. If the marks `workloads` or `controllers` are missing, it sets the flags that
 * imitate older versions (`…AsBefore`). `sources` is empty, because the files are not stored. The caller must have compared the digest of
 * the bytes with a signed record, so Countersign itself wrote them.
 * @throws {EngineError} RECORD_SHAPE if another version wrote them
 */
export function readStoredInputs(bytes: Uint8Array): ParsedInputs {
  const value: unknown = parseJson(utf8(bytes));
  if (!isStoredInputsJson(value))
    throw new EngineError(
      'RECORD_SHAPE',
      'the stored inputs were written by another version of Countersign',
      {
        hint: 'use the version of countersign that wrote them, or a newer one',
      },
    );
  const {
    phase,
    operation,
    namespace,
    requester,
    request,
    oldObject,
    documents,
    bench: rules,
    oidc,
    asked,
    claims,
    trustDigest,
    workloads,
    controllers,
    placement,
    lineage,
  } = value;
  return {
    rules: phase === 'check' || controllers === 'known' ? rules : { ...rules, isEvaluatedAsBefore: true },
    change: {
      phase,
      operation,
      documents: documents.map((one) => ({
        ...documentOf(one),
        ...(workloads === undefined ? { isReadAsBefore: true } : {}),
      })),
      sources: [],
      ...(value.deletes === undefined ? {} : { deletes: value.deletes.map(documentOf) }),
      ...(value.heading === undefined ? {} : { heading: value.heading }),
      ...(value.unchecked === undefined ? {} : { unchecked: value.unchecked.map(namedPart) }),
      ...(placement === undefined ? {} : { placement }),
      ...(lineage === undefined ? {} : { lineage }),
      ...(value.scaled === undefined ? {} : { scaled: value.scaled }),
      ...(value.delivery === undefined ? {} : { delivery: value.delivery }),
      ...(value.process && { process: value.process }),
      ...(namespace === undefined ? {} : { namespace }),
      ...(requester === undefined ? {} : { requester }),
      ...(value.actor === undefined ? {} : { actor: value.actor }),
      ...(oidc === undefined ? {} : { oidc }),
      ...(asked === undefined ? {} : { asked }),
      ...(claims === undefined ? {} : { claims: new Map(claims) }),
      ...(trustDigest === undefined ? {} : { trustDigest }),
      ...(request === undefined ? {} : { request: () => Buffer.from(request) }),
      ...(oldObject === undefined ? {} : { oldObject: Buffer.from(oldObject) }),
    },
  };
}

const isStoredInputsJson = (value: unknown): value is StoredInputsJson =>
  at(value, 'apiVersion') === API_VERSION && at(value, 'kind') === 'KeptInput';

function documentOf({ json, id, isSops, hasFragments, ...position }: StoredDocument): Document {
  const value: JsonValue = parseJson(json);
  const document: Document = {
    ...(isSecret(value) && { harmless: {} }),
    ...(hasFragments === undefined && { isReadWithoutFragments: true }),
    ...{ ...position, json: Buffer.from(json), value, id },
  };
  return isSops === undefined && isSopsSecret(value) ? { ...document, isSopsDenied: true } : document;
}
