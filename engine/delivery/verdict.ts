// SPDX-License-Identifier: Apache-2.0
// The input and the result of the delivery check, which compares a write to a protected environment with the approved sets.

import type { Deliverer, Mutations, ProjectDelivery } from '../config/delivery.ts';
import type { OnCall } from '../config/on_call.ts';
import type { WriteRequest } from './actor/request.ts';
import type { ApprovedSet } from './bundle/set.ts';
import type { Definitions } from './compare/index.ts';
import { approvedBy, type DeliveryFinding, rollbackWarning } from './findings.ts';
import type { Situation } from './situation.ts';
import type { DeliveryEvent } from './timeline/events.ts';
import type { Intent, Validity } from './timeline/validity.ts';

/**
 * A request with all that it is checked against: the approved sets and their history (`situation`), the cluster's CRDs (`definitions`), and
 * the requester's right to roll back (`intent`).
 */
export interface DeliveryContext {
  readonly request: WriteRequest;
  readonly situation: Situation;
  readonly project: ProjectDelivery;
  /** The entries of the Project that list the requester. */
  readonly deliverers: readonly Deliverer[];
  /** The entries of `onCall` that list the requester. */
  readonly onCall: readonly OnCall[];
  /** The allowed differences from an approved object, such as sidecars, for this environment and these deliverers. */
  readonly mutations: readonly Mutations[];
  readonly definitions: Definitions | undefined;
  readonly intent: Intent;
}

/** A record that counts for a request. */
export interface RecordMatch {
  readonly set: ApprovedSet;
  readonly validity: Exclude<Validity, { readonly is: 'refused' }>;
}

/** The result of checking a request, and the changes to the timeline (the history of the sets in force) if the request is allowed. */
export interface DeliveryVerdict {
  readonly findings: readonly DeliveryFinding[];
  /** The approving record. Absent for a denial, and for an allow that needs no record. */
  readonly match?: RecordMatch;
  /** The digest that the object has afterwards, `GONE` or `UNAPPROVED`. Absent if the request leaves that as it is. */
  readonly seen?: string;
  /** Set if the stored object already is what the record approves. That is true even if the request is a dry run. */
  readonly isStored?: true;
  /** Set if only the Project's `onCall` allows the request. The change then shows as drift, with its person. */
  readonly isOnCall?: true;
  /** The beginning or the end of a Helm rollback, to be added to the timeline. */
  readonly event?: DeliveryEvent;
  /** Set for a denial that another replica could lift, with an event that has not arrived here yet. */
  readonly mayBeStale?: true;
}

/** The findings of an allow by a record. */
export const matchFindings = ({ set, validity }: RecordMatch): readonly DeliveryFinding[] => [
  approvedBy(set),
  ...(validity.is === 'rollback' ? [rollbackWarning(set, validity.from)] : []),
];

const ORDER: Readonly<Record<RecordMatch['validity']['is'], number>> = {
  'in-force': 0,
  start: 1,
  rollback: 2,
};

/**
 * Orders the records that allow a request by how little they change. A set in force comes first. Of the waiting sets the oldest comes
 * first, because starting a newer one would supersede it. A rollback goes back as little as possible.
 */
export function byLeastChange(a: RecordMatch, b: RecordMatch): number {
  const age = Date.parse(a.set.time) - Date.parse(b.set.time);
  const isOldestFirst = a.validity.is === 'start' && a.set.digest !== b.set.digest;
  return ORDER[a.validity.is] - ORDER[b.validity.is] || (isOldestFirst ? age : -age);
}
