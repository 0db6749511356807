// SPDX-License-Identifier: Apache-2.0
// The events from which the webhook knows which approved sets are in force. Times are RFC 3339 in UTC with milliseconds, so they compare as
// text. Applying an event twice, or events in another order, gives the same timeline. Replicas therefore need no agreement about their
// order.
import type { ImageRun } from '../../process/facts.ts';
import type { Comparison, Drift, Override } from '../drift/predicates.ts';

/** Used instead of a digest for an object that is deleted, or that should be. */
export const GONE = '-';
/** Used instead of a digest for an object whose content no record approves. */
export const UNAPPROVED = '?';

/** Used in a `stored` event instead of the digest of a Job that has failed. */
export const failedRun = (digest: string): string => `!${digest}`;

/** Pairs of an object's id and its digest, `GONE` or `UNAPPROVED`. */
export type Digests = readonly (readonly [id: string, digest: string])[];

/** How a set came into force. */
export type Start = 'applied' | 'rolled-back' | 'adopted' | 'reinstated';

/** One event. `approvedAt` is the time of the record that approves the set. */
export type DeliveryEvent = { readonly time: string } & (
  | {
      readonly kind: 'started';
      readonly set: string;
      readonly record: string;
      readonly approvedAt: string;
      readonly how: Start;
      /** From the record, so that the ledger tells them after its change bundle is gone. Earlier releases state none of them. */
      readonly approvers?: readonly string[];
      readonly application?: string | undefined;
      readonly revision?: string | undefined;
    }
  /** A further record about a set that is in force. */
  | { readonly kind: 'confirmed'; readonly set: string; readonly record: string }
  | { readonly kind: 'replaced'; readonly set: string; readonly by: string; readonly approvedAt: string }
  /** From now on, a set decides the content of these objects. */
  | { readonly kind: 'claimed'; readonly set: string; readonly approvedAt: string; readonly objects: Digests }
  /** These objects were admitted, or found in the cluster, with this content. */
  | { readonly kind: 'seen'; readonly objects: Digests }
  | { readonly kind: 'revoked'; readonly record: string; readonly message: string }
  /** Helm rolls a release (`namespace/name`) back as this user, until the given time. */
  | {
      readonly kind: 'helm-rollback';
      readonly user: string;
      readonly release: string;
      readonly until: string;
    }
  /** The webhook has allowed a request that would start this set. The set starts when such an object is read back. */
  | {
      readonly kind: 'admitted';
      readonly set: string;
      readonly record: string;
      readonly how: Start;
      /** When the first of these requests was allowed. */
      readonly since: string;
    }
  /** These Jobs and hooks were read back with this content. They may be gone a moment later. */
  | { readonly kind: 'stored'; readonly objects: Digests }
  /** A declared operator or an approved hook wrote these objects. In place of a digest, each has the fingerprints of that content. */
  | { readonly kind: 'permitted'; readonly objects: Digests }
  /** A person changed an object without an approval. `changes` has each path with the fingerprints of its value before and after. */
  | ({
      readonly kind: 'overridden';
      readonly id: string;
      readonly changes: readonly (readonly [path: string, before: string, after: string])[];
    } & Override)
  /** A `drift/v1` statement was written. Without `drift`, the drift of this object has ended. */
  | { readonly kind: 'drift'; readonly id: string; readonly drift?: Drift }
  /** A `comparison/v1` statement was written. */
  | { readonly kind: 'compared'; readonly comparison: Comparison }
  /** People have reinstated sets in this cluster, so it counts as enrolled. */
  | { readonly kind: 'enrolled' }
  /** An `applied/v1` statement was written. `summary` tells whether a new one would say the same. */
  | { readonly kind: 'reported'; readonly set: string; readonly summary: string }
  /** An `applied/v1` statement has listed the images of a set under this record. */
  | { readonly kind: 'listed'; readonly set: string; readonly record: string }
  /** An `applied/v1` statement has stated this run. */
  | { readonly kind: 'ran'; readonly application?: string | undefined; readonly run: ImageRun }
  /** A replica has begun to watch. The others sign their runs once more, so that it can continue them. */
  | { readonly kind: 'watching' }
);

export type EventOf<K extends DeliveryEvent['kind']> = Extract<DeliveryEvent, { readonly kind: K }>;
