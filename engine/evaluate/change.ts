// SPDX-License-Identifier: Apache-2.0
// The input (`Change`) and the output (`Evaluation`) of the evaluator. The command line, the webhook, audits and replays all use them.

import type { ApprovalCount, ChangeOrigin } from '../approvals/approval.ts';
import type { Lineage } from '../controllers/index.ts';
import type { Actor, RecordedActor, UserInfo } from '../delivery/actor/index.ts';
import type { Delivery } from '../delivery/outcome.ts';
import type { InventoryUsed } from '../inventory/inventory.ts';
import type { Document, JsonObject, JsonValue, Source } from '../manifest/index.ts';
import type { Claims } from '../policy/input.ts';
import type { ProcessFacts, ProcessOutcome } from '../process/state.ts';
import type { SetHeading } from '../record/listing.ts';
import type { RecordedProof, TrustLevel, Unrepeatable } from '../record/predicate.ts';
import type { Purpose } from '../record/purpose.ts';
import type { ObjectSet } from '../record/set.ts';
import type { RecordedBinding } from './binding.ts';
import type { Decision, Operation, Phase } from './decide/decision.ts';
import type { Enforcement } from './decide/enforcement.ts';
import type { UncheckedPart } from './decide/parts.ts';

/** One change that is to be evaluated, in the form that the command line and the webhook pass to the engine. */
export interface Change {
  readonly phase: Phase;
  readonly operation: Operation;
  /** The objects to evaluate. For a DELETE this is the old object, for a CONNECT its options. */
  readonly documents: readonly Document[];
  /** In a check: objects that are to be deleted. Absent if there are none. */
  readonly deletes?: readonly Document[];
  /** In a check: what will be deployed with these objects, but could not be rendered. */
  readonly unchecked?: readonly UncheckedPart[];
  /** In a check: the application and the revision of a set of version 2. */
  readonly heading?: SetHeading;
  /** The files that the documents were read from, used to find positions. Empty at admission. */
  readonly sources: readonly Source[];
  /** Returns the JSON bytes of the AdmissionRequest without `object` and `oldObject`. Only native rules and stored inputs need them. */
  readonly request?: () => Uint8Array;
  /** JSON bytes of `oldObject` on UPDATE. */
  readonly oldObject?: Uint8Array;
  /** The parsed value of `oldObject`, if the caller already has it. */
  readonly oldValue?: JsonValue;
  readonly requester?: Requester;
  /** The full `userInfo` of an admission, of which `requester` has only the name. The evaluator makes `actor` from it. */
  readonly user?: UserInfo;
  /** The sender, classified as a CI job, person or controller. Rules see it as `input.context.actor`. Absent in older stored inputs. */
  readonly actor?: Actor;
  /** The verified id tokens of the requester, in the form of `input.context.oidc`. Absent if there were none. */
  readonly oidc?: readonly JsonObject[];
  /** The namespace of the request. It determines the environment. */
  readonly namespace?: string;
  /** The environment of the namespace, if its labels or a list in the cluster decide that. */
  readonly placement?: Placement;
  /** For an object that a controller of Kubernetes creates: its owner, and an earlier object of the same workload. */
  readonly lineage?: Lineage;
  /** For a write to the subresource `scale`: the object that it scales. Absent in inputs of earlier versions. */
  readonly scaled?: ScaledObject;
  /** At admission: whether the change is what a record approved. Absent if the environment neither requires nor expects a record. */
  readonly delivery?: Delivery;
  /** In a check: the requester and the authors of the set. An admission uses `requester` instead. */
  readonly asked?: ChangeOrigin;
  /** The soaks and metrics of a checked set. Without them, an environment with `promotion` denies every image. */
  readonly process?: ProcessFacts;
  /** The verified attestations of the images. Absent if the environment does not look for attestations. */
  readonly claims?: Claims;
  /**
   * SHA-256 (hex) of the trust settings that `claims` and `oidc` were verified against. If absent, `EnvironmentRules.trustDigest` is used.
   */
  readonly trustDigest?: string;
}

/** The object behind a Scale. */
export interface ScaledObject {
  /** JSON text. Absent if no rule reads the number of replicas of such an object. */
  readonly object?: string;
  /** The keys that lead to the number of replicas. Default: `spec` and `replicas`. */
  readonly field?: readonly string[];
  /** Set if the object has only its kind, name and namespace, because the rules about replicas read nothing else. */
  readonly isPartial?: true;
  /** Set if a rule is written for the Scale itself. */
  readonly isScaleNamed?: true;
}

/** The environment that the cluster gives a namespace. */
export interface Placement {
  /** Absent if the namespace belongs to no environment. */
  readonly environment?: string;
  /** Set for an update of a Namespace whose new labels take it out of that environment. */
  readonly isLeaving?: true;
}

/** The requester of an admission, as the AdmissionRequest describes it. */
export interface Requester {
  /** `userInfo.username`. Absent if the request names nobody. */
  readonly username?: string;
  readonly uid: string;
  readonly subResource?: string;
  /** Whether the connection was proved to come from the API server. If not, the caller could have invented the other fields. */
  readonly isAuthenticated: boolean;
}

/** A Decision with everything else that its record needs. */
export interface Evaluation {
  readonly decision: Decision;
  /** The evaluated objects. `set.listing` is the text of `set.txt`, and its SHA-256 is the set digest. */
  readonly set: ObjectSet;
  /** Returns every image of the objects, each reference once. The search runs only when this is called, since only a record needs it. */
  readonly images: () => readonly { readonly ref: string; readonly digest?: string }[];
  readonly requester?: Requester;
  /** The sender of an admission. Absent if the Project does not use deliveries. */
  readonly actor?: RecordedActor;
  /** At admission and in an audit: how strictly the environment enforced its rules at that time, apart from packs and single rules. */
  readonly enforce?: Enforcement;
  /** The objects of the cluster that prove that inherited findings are older than the request. Absent if there are none. */
  readonly existing?: readonly RecordedProof[];
  readonly delivery?: Delivery;
  /** The inventory that policies were evaluated with. Absent if none of them reads it. */
  readonly inventory?: InventoryUsed;
  /** The verified attestations and tokens, which the record lists. */
  readonly proved?: Pick<Change, 'claims' | 'oidc'>;
  /** The clusters and namespaces that the verdict is limited to. */
  readonly scope?: { readonly clusters?: readonly string[]; readonly namespaces?: readonly string[] };
  /** The application that a checked set belongs to. */
  readonly application?: string;
  /** The commit or version that a checked set was made from. */
  readonly revision?: Revision;
  /** What the requester has said about a checked set. */
  readonly purpose?: Purpose;
  /** For an allow: the latest time at which the set may be applied for the first time. RFC 3339 in UTC. */
  readonly startBy?: string;
  /** Returns the inputs that are stored beside the record, so that `replay` can evaluate them again. Absent if inputs are not stored. */
  readonly storedInputs?: () => StoredInputs;
  readonly asked?: ChangeOrigin;
  /** How approvals were counted. Absent if the environment requires none. */
  readonly approvalRule?: ApprovalCount;
  /** For a check in an environment with `promotion` or `freezes`: how they stood, and what was lifted. */
  readonly process?: ProcessOutcome;
  /** For a check in an environment with approvals or protection: the digests that tie it to that environment. */
  readonly binding?: RecordedBinding;
  /** SHA-256 (hex) of the statement of the allow that this evaluation revokes. */
  readonly revokes?: string;
}

/** The commit or version of a set. It is `verified` only if an id token names the commit. */
export interface Revision {
  /** `git` for a commit, else `revision`. */
  readonly system: string;
  readonly id: string;
  readonly trust: TrustLevel;
}

/** The stored inputs of one evaluation. The record refers to them by `digest`, a SHA-256 in hex. */
export interface StoredInputs {
  readonly digest: string;
  /** JSON text. Each object is a string in it, byte for byte as it was evaluated, but without the values of Secrets. */
  readonly bytes: Uint8Array;
  /** Why a replay may differ. Empty if the same policies must give the same result. */
  readonly because: readonly Unrepeatable[];
}

/** Evaluates changes against loaded policies. An evaluation is synchronous, and a limit of steps ends it instead of a clock. */
export interface Evaluator {
  review(change: Change, facts: ReviewFacts): Evaluation;
}

/** The time and id of an evaluation. */
export interface ReviewFacts {
  readonly time: Date;
  /** UUIDv7 of the Decision. */
  readonly id: string;
  /** Called after each document. The evaluation is synchronous, so no other code runs between two documents. */
  readonly onProgress?: (done: number, total: number) => void;
}
