// SPDX-License-Identifier: Apache-2.0
// Verifies the record in a change bundle before the webhook trusts it: type, signature, ledger entry, verdict, scope and listing of
// objects. Revocations and changes of the Project are checked elsewhere, because their result can change later.
import { hash } from 'node:crypto';
import type { Trust } from '../../../attest/trust/index.ts';
import { MAX_RECORD_BYTES, verifyRecord } from '../../../attest/verify/record.ts';
import type { RefusalCode } from '../../../attest/verify/refusal.ts';
import { decodeAnyBase64 } from '../../../base/base64.ts';
import { SKEW_MS } from '../../../base/clock.ts';
import { at, textAt } from '../../../base/json/fields.ts';
import { parseFile, parseStrict } from '../../../base/json/strict.ts';
import { quotedList } from '../../../base/text.ts';
import { fitsAny } from '../../config/names.ts';
import { EngineError } from '../../error.ts';
import { writeHeading } from '../../record/listing.ts';
import { DECISION_TYPES, type DecisionPredicate, decisionOf } from '../../record/predicate.ts';
import type { ChangeContent } from './files.ts';
import type { Refusal } from './set.ts';

/** The unverified content of a record. */
export interface ClaimedRecord {
  /** SHA-256 (hex) of its statement. */
  readonly digest: string;
  readonly id: string | undefined;
  readonly environment: string | undefined;
  readonly time: string | undefined;
  readonly projectDigest: string | undefined;
  /** The digest of the record that this one revokes. */
  readonly revokes: string | undefined;
}

/** The statement of a record, unverified. Returns undefined if the bytes have no envelope with a payload. */
export function claimedStatement(bytes: Uint8Array): Uint8Array | undefined {
  const encoded =
    bytes.length > MAX_RECORD_BYTES ? undefined : textAt(parseFile(bytes)?.value, 'dsseEnvelope', 'payload');
  return encoded === undefined ? undefined : decodeAnyBase64(encoded);
}

/** Reads a record without verifying it. Returns undefined if the bytes have no envelope with a payload. */
export function claimedRecord(bytes: Uint8Array): ClaimedRecord | undefined {
  const payload = claimedStatement(bytes);
  if (payload === undefined) return undefined;
  const predicate = at(parseStrict(payload)?.value, 'predicate');
  const time = Date.parse(textAt(predicate, 'time') ?? '');
  const isRevoking = at(predicate, 'previous', 'relation') === 'revokes';
  return {
    digest: hash('sha256', payload),
    id: /^[0-9a-f-]{36}$/.exec(textAt(predicate, 'id') ?? '')?.[0],
    environment: textAt(predicate, 'scope', 'environment'),
    time: Number.isNaN(time) ? undefined : new Date(time).toISOString(),
    projectDigest: textAt(predicate, 'projectDigest', 'sha256'),
    revokes: isRevoking ? textAt(predicate, 'previous', 'digest', 'sha256') : undefined,
  };
}

/** What a record is verified against: the keys and ledgers in `trust` must be trusted for `environment` at the time `at`. */
export interface RecordTrust {
  readonly trust: Trust;
  readonly environment: string;
  readonly at: Date;
}

export const CHECK_AGAIN =
  'run countersign check --record FILE --bundle DIR again, and publish the new bundle';
const TRUST_KEY =
  'sign with a key that trust.keys of the Project lists with the use "record" for this environment';

const REMEDIES: Readonly<Partial<Record<RefusalCode, string>>> = {
  KEY_UNKNOWN: TRUST_KEY,
  KEY_USE: TRUST_KEY,
  KEY_ENVIRONMENT: TRUST_KEY,
  LOG_UNKNOWN: 'add the log to trust.logs of the Project; countersign records trusted-root prints it',
};

/** The decision of a record that a trusted key has signed and a trusted log contains, or the reason for the refusal. */
export function provedDecision(
  record: Uint8Array,
  { trust, ...scope }: RecordTrust,
): DecisionPredicate | Refusal {
  const verdict = verifyRecord(record, trust, { use: 'record', predicateType: DECISION_TYPES, ...scope });
  if (!verdict.ok) return { message: verdict.reason, remedy: REMEDIES[verdict.code] ?? CHECK_AGAIN };
  const { statement, subjects } = verdict.value;
  const decided = decisionOf(statement);
  if (decided instanceof EngineError)
    return {
      message: decided.message,
      remedy: 'use the same version of countersign in the pipeline and in the cluster',
    };
  const isSubject = subjects.length === 1 && subjects[0]?.digest['sha256'] === decided.set.digest.sha256;
  return isSubject ? decided : { message: 'its subject is not its set', remedy: CHECK_AGAIN };
}

export const isRefusal = (value: DecisionPredicate | Refusal): value is Refusal => 'message' in value;

/**
 * Why a verified decision does not allow the objects of its change bundle in the cluster of this name; undefined if it does.
 * `content.mismatch` names an object that differs from the bundle's listing of digests.
 */
export function decisionRefusal(
  decided: DecisionPredicate,
  content: ChangeContent,
  cluster: string | undefined,
): Refusal | undefined {
  const message =
    verdictFault(decided) ??
    clusterFault(decided, cluster) ??
    (decided.set.digest.sha256 === content.digest
      ? content.mismatch
      : 'the listing in its bundle is not the one that was signed') ??
    headingFault(decided, content) ??
    scopeFault(decided, content);
  return message === undefined ? undefined : { message, remedy: CHECK_AGAIN };
}

/** A large record only repeats the heading of its listing. Approvers have signed the listing, so the two must agree. */
const headingFault = ({ set }: DecisionPredicate, { heading }: ChangeContent): string | undefined =>
  writeHeading(set.heading) === writeHeading(heading)
    ? undefined
    : 'its application or revision is not that of its listing';

/** The allow of an admission or an audit requires no approvals, so only a check can approve a set. */
function verdictFault({ verdict, phase }: DecisionPredicate): string | undefined {
  if (verdict !== 'allow') return `its verdict is ${verdict}, not allow`;
  return phase === 'check' ? undefined : `it is the record of an ${phase}, not of a check`;
}

function clusterFault(
  { scope: { clusters } }: DecisionPredicate,
  cluster: string | undefined,
): string | undefined {
  if (clusters === undefined || (cluster !== undefined && clusters.includes(cluster))) return undefined;
  const here =
    cluster === undefined ? 'and this cluster has no name (--cluster)' : `not for ${JSON.stringify(cluster)}`;
  return `it is for cluster ${quotedList(clusters)}, ${here}`;
}

/** The record's scope must cover every operation and namespace that the bundle needs. Without `namespaces`, it covers all of them. */
function scopeFault({ scope }: DecisionPredicate, { objects, deletes }: ChangeContent): string | undefined {
  const { namespaces, operations } = scope;
  const needed = [...(objects.size > 0 ? ['CREATE', 'UPDATE'] : []), ...(deletes.size > 0 ? ['DELETE'] : [])];
  if (needed.length === 0) return 'it lists no objects';
  const missing = needed.find((operation) => !operations.some((one) => one === operation));
  if (missing !== undefined) return `it allows only ${operations.join(', ')}, not ${missing}`;
  if (namespaces === undefined) return undefined;
  const outsider = [...objects.keys(), ...deletes].find((id) => {
    const namespace = namespaceInId(id);
    return namespace !== '' && !fitsAny(namespaces, namespace);
  });
  return outsider && `it is for namespace ${quotedList(namespaces)}, but lists ${JSON.stringify(outsider)}`;
}

/** The namespace in the id of an object. Empty for a cluster-scoped object. */
export const namespaceInId = (id: string): string => id.split('/')[2] ?? '';

/** Refuses a record from the future. Otherwise a signer could choose a time that outlasts later records and revocations. */
export function earlyRefusal({ time }: DecisionPredicate, now: Date): Refusal | undefined {
  if (Date.parse(time) <= now.getTime() + SKEW_MS) return undefined;
  return {
    message: `it is not valid yet: it is dated ${time}`,
    remedy: 'correct the clock of the machine that ran the check',
  };
}
