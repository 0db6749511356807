// SPDX-License-Identifier: Apache-2.0
// An approved set is a verified change bundle: the objects that one record allows into an environment. The webhook compares admissions with
// these plain values.
import type { Liftable } from '../../config/process.ts';
import type { Freeze, Promotion, PromotionEvidence } from '../../process/facts.ts';
import type { SetHeading } from '../../record/listing.ts';

/** The steps of the check for a deliverer, in their order. A finding has the rule `delivery.<step>`. */
export type DeliveryStep = 'candidates' | 'record' | 'content' | 'secret' | 'images' | 'delete' | 'on-call';

/** Why a record does not count. Each message is a whole clause, such as `it is for cluster "eu-1"`. */
export interface Refusal {
  readonly message: string;
  readonly remedy?: string;
  /** The rule of the denial, if it is not `delivery.record`. Only a rejection has one. */
  readonly rule?: string;
}

/** An object of a change bundle. Its digest has been compared with the listing. */
export interface ApprovedObject {
  /** SHA-256 (hex), as in `set.txt`. */
  readonly digest: string;
  /** The normal form as JSON. In a Secret, `data` and `stringData` are lists of key names. */
  readonly json: Uint8Array;
}

/** An exception with the people who have signed it: in a `role`, or in the break-glass for an `incident`. */
export interface VerifiedLift {
  readonly what: Liftable;
  readonly role?: string;
  readonly incident?: string;
  readonly people: readonly string[];
}

/** A change bundle after verification, valid or not: see `refusal`, `startRefusal` and `revoked`. Times are RFC 3339 in UTC. */
export interface ApprovedSet {
  /** SHA-256 (hex) of the listing. Several records can be about the same set. */
  readonly digest: string;
  /** SHA-256 (hex) of the record's statement. */
  readonly record: string;
  /** The id of the decision. */
  readonly id: string;
  readonly environment: string;
  readonly time: string;
  /** The deadline for the first admission of one of its objects, which puts the set in force. */
  readonly startBy?: string;
  /** `scope.application` of the record. Sets of different applications never replace each other as a whole. */
  readonly application?: string;
  /** The commit or chart version that the set was made from, as the record states it. */
  readonly revision?: string;
  /** Only a set of version 2 has one. Its approvers have signed `application` and `revision`, and it drops no object implicitly. */
  readonly heading?: SetHeading;
  /** The patterns of `scope.namespaces`. Absent: any namespace of the environment. */
  readonly namespaces?: readonly string[];
  readonly objects: ReadonlyMap<string, ApprovedObject>;
  readonly deletes: ReadonlySet<string>;
  /** The references of the record's images. */
  readonly images: ReadonlySet<string>;
  /** The people whose approvals counted. */
  readonly approvers: readonly string[];
  /** The exceptions that people have signed for this set. */
  readonly lifts?: readonly VerifiedLift[];
  /** The occurrences of freezes that signed approvals or a break-glass lift for this set. */
  readonly liftedFreezes?: readonly Freeze[];
  /** The promotion as the verifier has computed it. A server drops it after the verification. */
  readonly promotion?: Promotion;
  /** The sets and records that the promotion rests on. The set does not start once one of them is revoked. */
  readonly restsOn?: PromotionEvidence['revoked'];
  /** The signed bytes of the record. Only a server has them, for its web UI. */
  readonly statement?: Uint8Array;
  /** Set if the record never counts here: signature, ledger, verdict, scope, or objects that do not match. Nothing else in the set is proved then. */
  readonly refusal?: Refusal;
  /** Set if the set may not be applied for the first time: a rejection, another Project or other policies, missing approvals, an ended key,
   * no promotion. */
  readonly startRefusal?: Refusal;
  /** Set if somebody has revoked the record, or an approval, waiver or break-glass that it needs. */
  readonly revoked?: Refusal;
}

/** A signed permission of people to put earlier sets in force again. `id` is SHA-256 (hex) of the statement. */
export type Order = { readonly id: string; readonly environment: string; readonly time: string } & (
  | {
      /** Allows the return to a set that was effective before, from `time` until `until`. */
      readonly kind: 'rollback';
      readonly set: string;
      readonly until: string;
      readonly person: string;
    }
  | {
      /** Makes sets effective in a rebuilt cluster, or after the ledger was lost. The quorum is complete. */
      readonly kind: 'reinstate';
      readonly sets: readonly string[];
      /** The uid of the cluster's namespace kube-system. */
      readonly clusterUid: string;
      readonly until: string;
      readonly people: readonly string[];
    }
);

/** Everything that the record sources hold for the protected environments of one server. */
export interface Approvals {
  readonly sets: readonly ApprovedSet[];
  readonly orders: readonly Order[];
}
