// SPDX-License-Identifier: Apache-2.0
// The predicate of a decision record: its type, and the checks for writing and reading it. Its schema is published in `docs/schemas/`.
// Version 1 lists all objects. Version 2 is for large sets: their objects are only in `set.txt`. Programs that know only version 1 refuse
// version 2 by its type, so that they never take it for a record without objects.

import { hash } from 'node:crypto';
import { at, isRecord } from '../../base/json/fields.ts';
import { parseJsonBytes } from '../../base/json/parse.ts';
import type { LiftingRole } from '../approvals/lifts.ts';
import { faultsBy, type SchemaFault } from '../config/schema.ts';
import type { RecordedActor } from '../delivery/actor/recorded.ts';
import { EngineError } from '../error.ts';
import type { Operation, Phase, Verdict } from '../evaluate/decide/decision.ts';
import type { Enforcement } from '../evaluate/decide/enforcement.ts';
import type { ExemptionUsed, FindingResult, Severity } from '../evaluate/decide/finding.ts';
import type { RecordedProcess } from '../process/recorded.ts';
import { validate } from './decision.validate.js';
import { validate as validateLarge } from './large.validate.js';
import {
  isLarge,
  LARGE_PREDICATE_TYPE,
  type RecordedSet,
  type Sha256,
  type SmallSet,
  writeListing,
} from './listing.ts';
import type { Purpose } from './purpose.ts';

/** The predicate type of a decision record. An allow and a deny have the same type, so a verified record is not always an allow. */
export const DECISION_PREDICATE_TYPE = 'https://countersign.dev/attestation/deployment-decision/v1';

/** The predicate types of decision records. */
export const DECISION_TYPES: readonly string[] = [DECISION_PREDICATE_TYPE, LARGE_PREDICATE_TYPE];

/** The predicate type of the record that has this predicate. */
export const decisionTypeOf = ({ set }: Pick<DecisionPredicate, 'set'>): string =>
  isLarge(set) ? LARGE_PREDICATE_TYPE : DECISION_PREDICATE_TYPE;

/** Whether a statement with this predicate type records a decision. */
export const isDecisionType = (type: unknown): boolean => DECISION_TYPES.some((one) => one === type);

/** Whether a fact was proved (`verified`) or only claimed (`asserted`). */
export type TrustLevel = 'verified' | 'asserted';

/** Why a replay of the stored inputs may differ. */
export type Unrepeatable = 'secret-values' | 'hidden-path' | 'custom-kinds' | 'people' | 'inventory';

/** How a record is related to the record that it names as the previous one. */
export type Relation = 'supersedes' | 'promoted-from' | 'rollback-to' | 'revokes';

/** One finding in a record. It has no message, because a message may quote the object. */
export interface RecordedFinding {
  readonly rule: string;
  readonly result: FindingResult;
  readonly severity: Severity;
  /** `<group>/<Kind>/<namespace>/<name>` */
  readonly object: string;
  readonly path?: string;
  readonly controls: readonly string[];
  readonly waiver?: string;
  /** For a finding about the process: the earliest time at which the change can pass. */
  readonly notBefore?: string;
  readonly inherited?: true;
  readonly wouldDeny?: true;
  readonly exemption?: ExemptionUsed;
}

/** An object of the cluster that already had a finding. `digest` is its digest as in `set.txt`. */
export interface RecordedProof {
  /** The version before an update, the owner that a controller made the object from, or an earlier object of the same workload. */
  readonly relation: 'previous-version' | 'owner' | 'predecessor';
  /** `<group>/<Kind>/<namespace>/<name>` */
  readonly object: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly digest: Sha256;
}

/** A verified statement about an image. `digest` is the digest of its signed bytes. */
export interface RecordedStatement {
  readonly subject: Sha256;
  readonly predicateType: string;
  readonly digest: Sha256;
  readonly signer: {
    readonly kind: 'keyless' | 'key' | 'login';
    readonly name?: string;
    readonly issuer?: string;
    readonly identity?: string;
    readonly keyId?: string;
  };
  /** The time of signing, if it was proved. */
  readonly at?: string;
}

/** A verified id token. `digest` is the digest of the token as it was sent. */
export interface RecordedToken {
  readonly token: {
    readonly issuer: string;
    readonly subject: string;
    readonly audience: readonly string[];
    readonly jti?: string;
    readonly kid: string;
    readonly issuedAt: string;
    readonly expiresAt: string;
    /** The commit that the job ran for, if the issuer is a forge. */
    readonly commit?: string;
  };
  readonly digest: Sha256;
}

/** The predicate of a decision record (`decision.schema.json`, and `large.schema.json` for large sets). Unknown fields are absent. Times are RFC 3339 in UTC. */
export interface DecisionPredicate {
  readonly id: string;
  readonly phase: Phase;
  readonly verdict: Verdict;
  /** How strictly the environment enforced its rules. Absent in checks, without `enforce` and `rules`, and in versions without `wouldDeny`. */
  readonly enforce?: Enforcement;
  /** Whether the verdict took effect. Unlike `enforce`, this is always true in the records that this version writes. */
  readonly enforced: boolean;
  readonly basis: 'policy' | 'waiver' | 'break-glass';
  readonly engine: {
    readonly id: string;
    readonly version: string;
    readonly opa: string;
    readonly kubernetes: string;
  };
  readonly time: string;
  readonly startBy?: string;
  readonly scope: {
    /** The name that `check --application` gave the set. */
    readonly application?: string;
    readonly environment?: string;
    readonly clusters?: readonly string[];
    readonly namespaces?: readonly string[];
    readonly operations: readonly Operation[];
  };
  readonly set: RecordedSet;
  readonly images: readonly { readonly ref: string; readonly digest?: Readonly<Record<string, string>> }[];
  /** Only for large sets: how many images are not listed, and the digest of the list of all images. */
  readonly omittedImages?: { readonly count: number; readonly list: Sha256 };
  readonly inputDigest: Sha256;
  readonly inputs?: {
    readonly digest: Sha256;
    readonly replayable: boolean;
    readonly because?: readonly Unrepeatable[];
  };
  readonly projectDigest?: Sha256;
  /** With this digest of its environment's settings, a record outlives edits of the Project that cannot affect the environment. */
  readonly settingsDigest?: Sha256;
  /** The content of the policies that the Project lists, which the counted approvals bind. */
  readonly policiesDigest?: Sha256;
  /** The keys and logins by which the check knew the counted approvers and the proved requester. */
  readonly approversDigest?: Sha256;
  readonly trustDigest?: Sha256;
  readonly contextDigest: Sha256;
  readonly policies: readonly {
    readonly name: string;
    readonly revision: string;
    readonly digest: Sha256;
    readonly sources: Sha256;
    /** Only in environments with approvals or protection. See `PolicyReference`. */
    readonly content?: Sha256;
  }[];
  readonly evaluated: { readonly objects: number; readonly rules: number };
  readonly findings: readonly RecordedFinding[];
  /** In the record of an admission: the objects that prove that its inherited findings are older than the request. */
  readonly existing?: readonly RecordedProof[];
  /** The age and size of the `data.inventory` that policies were evaluated with. */
  readonly inventory?: { readonly ageSeconds: number; readonly objects: number };
  readonly omittedFindings?: readonly {
    readonly rule: string;
    readonly result: FindingResult;
    readonly count: number;
  }[];
  readonly passed: Readonly<Record<string, number>>;
  /** Who made the request, and how that is known. `request` identifies the AdmissionRequest itself. */
  readonly requester?: { readonly id: string; readonly how: string; readonly trust: TrustLevel };
  readonly request?: { readonly uid: string; readonly caller: string; readonly subResource?: string };
  /** The approvals of people that were required and counted, and the people whose approvals could not count. */
  readonly approvalRule?: {
    readonly required: readonly { readonly role: string; readonly count: number }[];
    readonly got: readonly {
      readonly digest: Sha256;
      readonly person: string;
      readonly role: string;
      /** Absent in records of earlier versions. `forge` means that the approval was imported and covers a change number, not this set. */
      readonly how?: 'key' | 'login' | 'forge';
    }[];
    /** The roles that could have lifted a promotion or a freeze, but lacked approvals. A role that has lifted one is under `required`. */
    readonly lifting?: readonly LiftingRole[];
    readonly excluded: readonly { readonly person: string; readonly why: string }[];
  };
  /** For a check in an environment with `promotion` or `freezes`: the statements, the values and the lifts. */
  readonly process?: RecordedProcess;
  /** The commit or version that the set was made from (`id`), and what the requester of `deploy` has said about it. */
  readonly change?: Purpose & {
    readonly system?: string;
    readonly id?: string;
    readonly state?: string;
    readonly fetchedAt?: string;
    readonly trust?: TrustLevel;
  };
  readonly evidence?: readonly (RecordedStatement | RecordedToken)[];
  readonly omittedEvidence?: readonly { readonly predicateType: string; readonly count: number }[];
  /** In the record of an admission: the record that allowed it, by the digest of its statement. */
  readonly approval?: Sha256;
  /** In the record of an admission: the job, person or tool behind the requester. */
  readonly actor?: RecordedActor;
  readonly coverageGap?: { readonly from: string; readonly to: string };
  readonly previous?: { readonly digest: Sha256; readonly relation: Relation };
}

const smallFaults = faultsBy(validate);
const ownFaults = faultsBy(validateLarge);
/** Stands in for the set of a large record, so that the schema of version 1 can check the other fields. */
const NO_OBJECTS: SmallSet = { digest: { sha256: '0'.repeat(64) }, objects: [] };

/** The faults of a predicate for its type. Empty if it is valid. */
export function decisionFaults(predicate: unknown, type = DECISION_PREDICATE_TYPE): readonly SchemaFault[] {
  if (type !== LARGE_PREDICATE_TYPE || !isRecord(predicate)) return smallFaults(predicate);
  // All other fields are the same in both versions.
  const { set, omittedImages, ...others } = predicate;
  const own = { set, ...(omittedImages === undefined ? {} : { omittedImages }) };
  return [...ownFaults(own), ...smallFaults({ ...others, set: NO_OBJECTS })];
}

/**
 * Reads the predicate of a statement. The caller must have verified the signature. The content is still untrusted, because the key may have
 * signed anything.
 * @throws {EngineError} RECORD_SHAPE if the predicate does not match the schema, or its objects do not match the set digest
 */
export function readDecision(statement: Uint8Array): DecisionPredicate {
  const decision = decisionOf(statement);
  if (decision instanceof EngineError) throw decision;
  return decision;
}

/** Reads the predicate as {@link readDecision} does, and returns the error instead of throwing it. */
export function decisionOf(statement: Uint8Array): DecisionPredicate | EngineError {
  const value: unknown = parseJsonBytes(statement);
  const [predicate, stated] = [at(value, 'predicate'), at(value, 'predicateType')];
  const type = stated === LARGE_PREDICATE_TYPE ? stated : DECISION_PREDICATE_TYPE;
  if (!isDecision(predicate, type)) return malformed(decisionFaults(predicate, type), type);
  const { set, scope, change } = predicate;
  // Approvers sign the heading, so the signer of the record must not be able to state anything else.
  if (
    set.heading !== undefined &&
    (set.heading.application !== scope.application || set.heading.revision !== change?.id)
  )
    return new EngineError(
      'RECORD_SHAPE',
      'the application or the revision of the record is not that of its set',
    );
  if (isLarge(set) || hash('sha256', writeListing(set), 'hex') === set.digest.sha256) return predicate;
  return new EngineError('RECORD_SHAPE', 'the objects in the record do not match its set digest');
}

const isDecision = (value: unknown, type: string): value is DecisionPredicate =>
  decisionFaults(value, type).length === 0;

const MOST_FAULTS = 3;

function malformed(faults: readonly SchemaFault[], type: string): EngineError {
  const version = type === LARGE_PREDICATE_TYPE ? 2 : 1;
  const shown = faults
    .slice(0, MOST_FAULTS)
    .map(({ pointer, message }) => `${JSON.stringify(pointer)} ${message}`);
  return new EngineError(
    'RECORD_SHAPE',
    `the predicate does not match version ${version} of the decision record: ${shown.join('; ')}`,
    {
      hint: `a newer version of countersign may be able to read it; docs/schemas/deployment-decision-v${version}.json lists every field`,
    },
  );
}

/**
 * Checks a predicate before it is signed.
 * @throws {EngineError} RECORD_SHAPE
 */
export function refuseMalformed(predicate: unknown, type = DECISION_PREDICATE_TYPE): void {
  const faults = decisionFaults(predicate, type);
  if (faults.length > 0) throw malformed(faults, type);
}
