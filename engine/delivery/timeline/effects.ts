// SPDX-License-Identifier: Apache-2.0
// Computes the new events of the timeline, which tracks the approved sets that are in force. Some events follow from an allowed request,
// whose object starts its set (puts it in force) or announces that start. Others follow from new change bundles, revocations and reinstatements: signed orders to
// put earlier sets in force in a rebuilt cluster.

import { REJECTED_RULE } from '../../approvals/rejection.ts';
import type { WriteRequest } from '../actor/request.ts';
import type { ApprovedSet } from '../bundle/set.ts';
import { isSecretId } from '../drift/inspection.ts';
import type { Delivery } from '../outcome.ts';
import { ADOPTED, type Situation } from '../situation.ts';
import type { DeliveryContext, DeliveryVerdict, RecordMatch } from '../verdict.ts';
import { type DeliveryEvent, GONE } from './events.ts';
import { openAnnouncements } from './starts.ts';
import { replacedBy, startEvents } from './succession.ts';
import { isInForce, nextTime } from './timeline.ts';
import { isCurrent, recordFault, startFault, successorOf, validityOf } from './validity.ts';

/** A request for a set that has not started repeats the announcement after this time, so that its age tells whether a write is under way. */
const REANNOUNCE_MS = 1_000;

/**
 * The events that follow from an allowed request: the verdict's own `event` (a Helm rollback), or the start of the matching set. Empty if
 * that set is in force already.
 * @param readsCluster whether the server reads objects back. The request then only announces the start (starts.ts).
 */
export function effectsOf(
  verdict: DeliveryVerdict,
  { request, situation }: DeliveryContext,
  readsCluster: boolean,
): readonly DeliveryEvent[] {
  const { match, event, seen } = verdict;
  if (!isEvidence(request, verdict, readsCluster)) return [];
  if (event !== undefined) return [event];
  if (match === undefined || match.validity.is === 'in-force') return [];
  const how = match.validity.is === 'rollback' ? 'rolled-back' : 'applied';
  if (!readsCluster) return startEvents(match.set, how, situation);
  const { timeline, now } = situation;
  const { digest: set, record } = match.set;
  const open = openAnnouncements(timeline, now).find((one) => one.record === record && one.how === how);
  if (open !== undefined && now.getTime() - Date.parse(open.time) < REANNOUNCE_MS) return [];
  const time = nextTime(timeline, now);
  return [
    ...(seen === undefined ? [] : [{ kind: 'seen', time, objects: [[request.id, seen]] } as const]),
    { kind: 'admitted', set, record, how, since: open?.since ?? time, time },
  ];
}

/**
 * Whether an allowed request says anything about the cluster. A dry run does so only if the cluster already stores the approved object
 * (`isStored`), and only where the server cannot read that object itself.
 */
export const isEvidence = (
  { id, dryRun }: WriteRequest,
  { isStored }: Pick<DeliveryVerdict, 'isStored'>,
  readsCluster: boolean,
): boolean => !dryRun || (isStored === true && (!readsCluster || isSecretId(id)));

/** The event that notes the content of an admitted object. Undefined if it is known already, or if no set has the object. */
export function sightingOf(
  id: string,
  digest: string,
  { timeline, catalogue, now }: Situation,
): DeliveryEvent | undefined {
  const isListed = timeline.claims.has(id) || catalogue.listing(id).length > 0;
  if (!isListed || timeline.seen.get(id)?.digest === digest) return undefined;
  return { kind: 'seen', time: nextTime(timeline, now), objects: [[id, digest]] };
}

/** The record of the set that an admission replaces or rolls back to. Undefined unless the admission starts a set. */
export function previousOf({ set, validity }: RecordMatch, situation: Situation): Delivery['previous'] {
  if (validity.is === 'in-force') return undefined;
  if (validity.is === 'rollback') return { digest: set.record, relation: 'rollback-to' };
  const [ended] = replacedBy(set, situation);
  return ended && { digest: ended.record, relation: 'supersedes' };
}

/**
 * The events of the next thing that is due without a request: a revocation, a further record, an adopted or a reinstated set. Empty if
 * nothing is due. Apply the events before the next call.
 * @param clusterUid the uid of the namespace kube-system; undefined if the server cannot read it
 * @param readsCluster whether the server reads objects back. An adopted set then starts by what is stored (starts.ts).
 */
export function dueEvents(
  situation: Situation,
  clusterUid: string | undefined,
  readsCluster: boolean,
): readonly DeliveryEvent[] {
  const time = nextTime(situation.timeline, situation.now);
  const remembered = [...revocations(situation, time), ...confirmations(situation, time)];
  if (remembered.length > 0) return remembered;
  return (
    reinstatement(situation, clusterUid, time) ?? (readsCluster ? undefined : adoption(situation, time)) ?? []
  );
}

/** A revocation is remembered, so that deleting its file from a source does not undo it. */
const revocations = ({ catalogue, timeline }: Situation, time: string): readonly DeliveryEvent[] =>
  catalogue.sets.flatMap(({ record, revoked, refusal }) =>
    revoked === undefined || refusal !== undefined || timeline.revoked.has(record)
      ? []
      : [{ kind: 'revoked', record, message: revoked.message, time } as const],
  );

/**
 * A set in force may be checked again. The event `confirmed` lets that further record count for as long as the first one, if the record is
 * valid (`recordFault`) and could still start the set (`startFault`).
 */
const confirmations = (situation: Situation, time: string): readonly DeliveryEvent[] =>
  situation.catalogue.sets
    .filter(
      (set) => isInForce(situation.timeline, set.digest) && !situation.timeline.confirmed.has(set.record),
    )
    .filter((set) => (recordFault(set, situation) ?? startFault(set, situation)) === undefined)
    .map(({ digest, record }) => ({ kind: 'confirmed', set: digest, record, time }));

/**
 * Starts the oldest set from `countersign adopt` that may start as a whole; undefined if there is none. Such a set describes what already
 * runs, so nobody applies it, and its objects are noted as present (`seen`).
 */
function adoption(situation: Situation, time: string): readonly DeliveryEvent[] | undefined {
  const set = situation.catalogue.sets.findLast(
    (one) =>
      one.application === ADOPTED &&
      !situation.timeline.started.has(one.digest) &&
      validityOf(one, undefined, situation, { mayRollBack: false }).is === 'start',
  );
  if (set === undefined) return undefined;
  const objects = [...set.objects].map(([id, { digest }]) => [id, digest] as const);
  return [{ kind: 'seen', time, objects }, ...startEvents(set, 'adopted', situation)];
}

/**
 * Marks the cluster as accepted (`enrolled`) if a reinstatement names it. Each later call starts the oldest reinstated set that is valid
 * and would undo no newer one (`successorOf`). Undefined if nothing is due.
 */
function reinstatement(
  situation: Situation,
  clusterUid: string | undefined,
  time: string,
): readonly DeliveryEvent[] | undefined {
  const { catalogue, timeline, now } = situation;
  const orders = catalogue.orders
    .filter((order) => order.kind === 'reinstate')
    .filter((order) => order.clusterUid === clusterUid && isCurrent(order, now));
  if (orders.length === 0) return undefined;
  if (timeline.enrolled === undefined) return [{ kind: 'enrolled', time }];
  const isDue = (set: ApprovedSet): boolean =>
    orders.some(({ sets }) => sets.includes(set.digest)) &&
    !timeline.started.has(set.digest) &&
    recordFault(set, situation) === undefined &&
    set.startRefusal?.rule !== REJECTED_RULE &&
    situation.staleSource === undefined &&
    successorOf(set, situation) === undefined;
  const set = catalogue.sets.findLast(isDue);
  if (set === undefined) return undefined;
  // A rebuilt cluster never had the objects that the set deletes.
  const objects = [...set.deletes].map((id) => [id, GONE] as const);
  return [
    ...(objects.length === 0 ? [] : [{ kind: 'seen', time, objects } as const]),
    ...startEvents(set, 'reinstated', situation),
  ];
}
