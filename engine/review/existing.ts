// SPDX-License-Identifier: Apache-2.0
// Keeps what already runs from being denied. A finding is inherited only if an object that the API server has stored has it too.
import { at, textAt } from '../../attest/members.ts';
import { parseJson } from '../../attest/parse.ts';
import { isController, type Lineage, makerOf, ownerOf, typeOf } from '../cluster/index.ts';
import {
  agreeIn,
  keptByUpdate,
  keptFromOwner,
  keptFromPredecessor,
  keptInAdded,
  type Reported,
} from '../decide/existing.ts';
import { denies, type Finding, objectId } from '../decide/finding.ts';
import { inheritedOf, valueAt } from '../decide/inherited.ts';
import type { Document, JsonValue } from '../manifest/index.ts';
import type { InputFrame } from '../policy/input.ts';
import { parseExact } from '../record/canonical.ts';
import { readObject } from '../record/normal.ts';
import type { RecordedProof } from '../record/predicate.ts';
import { objectOf } from '../record/set.ts';
import type { Change } from './change.ts';
import { oldOf } from './earlier.ts';
import type { EnvironmentRules } from './rules.ts';

/** The admission whose findings are compared with older objects. */
export interface ExistingFrame {
  readonly rules: EnvironmentRules;
  readonly change: Change;
  readonly frame: InputFrame;
  /** Evaluates the rules on another object, without inheritance and exemptions. */
  readonly findingsOn: (document: Document, frame: InputFrame) => readonly Finding[];
}

/** Findings of which the existing ones no longer deny, and the objects that prove it. */
export interface Settled {
  readonly findings: readonly Finding[];
  readonly proofs: readonly RecordedProof[];
}

/** Marks the findings of an admission that existed before it as inherited. */
export function settleExisting(
  document: Document,
  findings: readonly Finding[],
  about: ExistingFrame,
): Settled {
  const { rules, change } = about;
  if (findings.length === 0 || rules.isJudgedAsBefore === true) return { findings, proofs: [] };
  const old = oldOf(change);
  if (old !== undefined)
    return afterUpdate(document, findings, { ...about, before: { ...document, ...old } });
  if (change.lineage === undefined) return { findings, proofs: [] };
  return afterCreation(document, findings, { ...about, lineage: change.lineage });
}

const reported = ({ json }: Document, findings: readonly Finding[]): Reported => ({
  object: parseExact(json),
  findings,
});

const inheriting = (findings: readonly Finding[], kept: ReadonlySet<Finding>): readonly Finding[] =>
  findings.map((finding) => (kept.has(finding) ? inheritedOf(finding) : finding));

function afterUpdate(
  document: Document,
  found: readonly Finding[],
  { rules, change, frame, findingsOn, before }: ExistingFrame & { readonly before: Document },
): Settled {
  const isByController = isController(change.requester?.username);
  const isCompared = isByController || rules.existing === 'warn';
  const open = found.filter(
    (one) => isCompared && denies(one) && (isByController || isAboutObject(one, rules)),
  );
  const kept =
    open.length === 0
      ? new Set<Finding>()
      : keptByUpdate(reported(document, open), reported(before, findingsOn(before, frame)));
  const findings = inheriting(found, kept);
  const isProof = findings.some(({ inherited }) => inherited === true);
  return { findings, proofs: isProof ? [proofOf('previous-version', before)] : [] };
}

/**
 * Whether a finding is about the object and not about the request. A rule that judges the requester or the time reports the same for the
 * previous version, but a person's change must not pass it for that reason.
 */
function isAboutObject({ rule: code, path }: Finding, { policies }: EnvironmentRules): boolean {
  const rule = policies.flatMap(({ rules }) => rules).find((one) => one.code === code);
  if (rule?.actsAt === 'admission') return false;
  return path !== undefined || (rule !== undefined && rule.style !== 'native');
}

function afterCreation(
  document: Document,
  findings: readonly Finding[],
  about: ExistingFrame & { readonly lineage: Lineage },
): Settled {
  const { change, lineage } = about;
  const owner = storedDocument(lineage.owner, document);
  const pointer = makerOf(document.value, change.requester?.username)?.makes[typeOf(document.value)];
  if (pointer === undefined || textAt(owner.value, 'metadata', 'uid') !== ownerOf(document.value)?.uid)
    return { findings, proofs: [] };
  const byOwner = keptFromOwner(
    reported(document, findings),
    reported(owner, deniedOn(owner, about)),
    pointer,
  );
  const settled = {
    findings: inheriting(findings, byOwner),
    proofs: byOwner.size === 0 ? [] : [proofOf('owner', owner)],
  };
  if (lineage.predecessor === undefined || !settled.findings.some(denies)) return settled;
  const predecessor = storedDocument(lineage.predecessor, document);
  const template = valueAt(parseExact(owner.json), pointer.split('/').slice(1));
  const kept = keptSince(predecessor, reported(document, settled.findings), { ...about, template });
  if (kept.size === 0) return settled;
  return {
    findings: inheriting(settled.findings, kept),
    proofs: [proofOf('owner', owner), proofOf('predecessor', predecessor)],
  };
}

/**
 * The findings that an owner would be denied for, however it were written. A rule that lets an update of the owner pass proves nothing
 * about the owner's age, so only findings that a creation and an update both get count.
 */
function deniedOn(owner: Document, { frame, findingsOn }: ExistingFrame): readonly Finding[] {
  const keyOf = ({ rule, path, message }: Finding): string => JSON.stringify([rule, path, message]);
  const ofUpdate = new Set(
    findingsOn(owner, frameFor(owner, frame, 'UPDATE'))
      .filter(denies)
      .map(keyOf),
  );
  return findingsOn(owner, frameFor(owner, frame, 'CREATE')).filter((one) => ofUpdate.has(keyOf(one)));
}

/** Rules for pods alone, and containers that the cluster adds, leave no finding on the owner. An earlier object shows these findings. */
function keptSince(
  predecessor: Document,
  made: Reported,
  { rules, frame, findingsOn, template }: ExistingFrame & { readonly template: unknown },
): ReadonlySet<Finding> {
  const before = reported(predecessor, findingsOn(predecessor, frame));
  const stated = {
    metadata: { annotations: at(template, 'metadata', 'annotations') ?? {} },
    spec: at(template, 'spec'),
  };
  const isUnchanged = agreeIn(stated, made.object, before.object);
  if (!isUnchanged) return rules.existing === 'warn' ? keptFromPredecessor(made, before) : new Set();
  return new Set([...keptFromPredecessor(made, before), ...keptInAdded(made, before, template)]);
}

/** The frame of a request that writes the owner itself. Rules that select by the kind of the request must see the owner's kind. */
function frameFor(owner: Document, frame: InputFrame, operation: 'CREATE' | 'UPDATE'): InputFrame {
  const { apiVersion, kind, name } = objectOf(owner);
  const [version, group = ''] = apiVersion.split('/').reverse();
  const [kinds, resources] = [
    { group, version, kind },
    { group, version, resource: `${kind.toLowerCase()}s` },
  ];
  const asked: unknown = frame.request && parseJson(Buffer.from(frame.request()).toString());
  const request = {
    ...Object(asked),
    kind: kinds,
    requestKind: kinds,
    resource: resources,
    requestResource: resources,
    name,
    operation,
  };
  const old = operation === 'UPDATE' ? { oldObject: owner.json, wholeOldObject: owner.json } : {};
  return { ...frame, operation, request: () => Buffer.from(JSON.stringify(request)), ...old };
}

/** A stored object as a document in the namespace of the new one. */
function storedDocument(json: string, made: Document): Document {
  const value: JsonValue = parseJson(json);
  const [apiVersion = '', kind = ''] = [textAt(value, 'apiVersion'), textAt(value, 'kind')];
  const id = { ...made.id, apiVersion, kind, name: textAt(value, 'metadata', 'name') ?? '' };
  return { ...made, json: Buffer.from(json), value, id };
}

function proofOf(relation: RecordedProof['relation'], document: Document): RecordedProof {
  const [uid, resourceVersion] = ['uid', 'resourceVersion'].map((key) =>
    textAt(document.value, 'metadata', key),
  );
  return {
    relation,
    object: objectId(objectOf(document)),
    ...(uid === undefined ? {} : { uid }),
    ...(resourceVersion === undefined ? {} : { resourceVersion }),
    digest: { sha256: readObject(document, false).digest },
  };
}
