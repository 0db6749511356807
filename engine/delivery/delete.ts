// SPDX-License-Identifier: Apache-2.0
// Checks a DELETE in a protected environment. An approved set must list the deletion, or replace the set that had the object. Pods with a
// controller, hooks of Helm or Argo CD, and Jobs may be deleted without that, because they are created again.
// `timeline.claims` says which set decides each object, and has the digest `GONE` for an object that should be deleted.

import { ownerOf } from '../controllers/index.ts';
import type { ApprovedSet } from './bundle/set.ts';
import { denied, passed, recordDenied } from './findings.ts';
import { deletedTogetherWith, isHook, isJob } from './ids.ts';
import { whyRecreated } from './immutable.ts';
import { shortSetDigest } from './situation.ts';
import { GONE } from './timeline/events.ts';
import { droppedBy, replacedBy, replaces } from './timeline/succession.ts';
import { isInForce, type Timeline } from './timeline/timeline.ts';
import { recordFault, validityOf } from './timeline/validity.ts';
import {
  byLeastChange,
  type DeliveryContext,
  type DeliveryVerdict,
  matchFindings,
  type RecordMatch,
} from './verdict.ts';

/**
 * Allows the deletion of a replaceable object, or one that an approved set lists or drops. Otherwise it denies. `validityOf` says how a set
 * counts now, for one object id or as a whole (`undefined`). The set that changes least wins: one in force, a new one, then a rollback.
 * In the result, `match` is that set, `seen` the object's state afterwards, and `mayBeStale` asks to retry with other replicas' events.
 */
export function checkDelete(context: DeliveryContext): DeliveryVerdict {
  const { id } = context.request;
  const replaceable = whyReplaceable(context);
  if (replaceable !== undefined) return { findings: [passed('replaceable', replaceable)], seen: GONE };
  const candidates = [...listingDeletion(context), ...droppingSets(context)];
  const counting = candidates.flatMap(({ set, validity }) =>
    validity.is === 'refused' ? [] : [{ set, validity }],
  );
  const ordered = [...[alreadyDropped(context) ?? []].flat(), ...counting.sort(byLeastChange)];
  const insideOf = ({ set }: RecordMatch): string | undefined => set.heading && takenAlong(set, context);
  const match = ordered.find((one) => insideOf(one) === undefined);
  const [inside] = match === undefined ? ordered.map(insideOf) : [];
  if (inside !== undefined) return { findings: [contentDenied(id, inside)], seen: GONE, mayBeStale: true };
  if (match !== undefined) return { findings: matchFindings(match), match, seen: GONE };
  const recreated = whyRecreated(context);
  if (recreated !== undefined) return { findings: [passed('replaceable', recreated)], seen: GONE };
  const holder = context.situation.timeline.claims.get(id);
  const message =
    holder === undefined || holder.digest === GONE
      ? `no record approves deleting ${id}`
      : `${id} belongs to set ${shortSetDigest(holder.set)}, and no record approves deleting it`;
  const isImplicit =
    context.situation.environment.implicitDeletes !== 'deny' &&
    context.situation.catalogue.recordsOf(holder?.set ?? '')[0]?.heading === undefined;
  const remedy = isImplicit
    ? 'have a set without the object approved, or list it with countersign check --delete FILE'
    : 'have a change approved that lists the deletion: countersign check --server lists what a change removes, and --delete FILE adds to that';
  const reasons = candidates
    .slice(0, 1)
    .flatMap(({ set, validity }) => (validity.is === 'refused' ? [recordDenied(set, validity.refusal)] : []));
  return { findings: [denied('delete', { message, remedy }), ...reasons], seen: GONE, mayBeStale: true };
}

/** Why an object may be deleted without a record: something creates it again, or it only runs once. Undefined if it needs a record. */
function whyReplaceable({ request, situation, deliverers, intent }: DeliveryContext): string | undefined {
  const { id, old } = request;
  // The stored object was admitted with this owner, and a deliverer cannot add one.
  if (id.startsWith('/Pod/') && ownerOf(old?.value) !== undefined)
    return 'the controller of this pod replaces it';
  if (deliverers.length === 0) return undefined;
  const versions = situation.catalogue.listing(id).flatMap((set) => {
    const object = set.objects.get(id);
    return object === undefined ? [] : [{ set, runsOnce: isJob(id) || isHook(object) }];
  });
  // A hook of an earlier set may be a permanent object of a set in force. The earlier set then counts only during a Helm rollback.
  const isLasting = versions.some(
    ({ set, runsOnce }) => !runsOnce && isInForce(situation.timeline, set.digest),
  );
  const mayRollBack = !isLasting || intent.isRollingBack === true;
  const isTransient = versions.some(
    ({ set, runsOnce }) => runsOnce && validityOf(set, id, situation, { mayRollBack }).is !== 'refused',
  );
  return isTransient ? 'a deliverer deletes approved hooks and Jobs in order to run them again' : undefined;
}

/** An approved object that Kubernetes would delete together with this Namespace or definition, although the set does not delete it. */
function takenAlong(
  set: ApprovedSet,
  { request: { id }, situation: { catalogue, timeline } }: DeliveryContext,
): string | undefined {
  const contentOf = (one: string) =>
    catalogue
      .listing(one)
      .find(({ objects, refusal }) => refusal === undefined && objects.has(one))
      ?.objects.get(one);
  const isInside = deletedTogetherWith(id, contentOf(id) ?? { digest: '', json: Buffer.from('{}') });
  if (isInside === undefined) return undefined;
  const isLasting = (other: string): boolean => {
    const object = contentOf(other);
    return object !== undefined && !isHook(object);
  };
  return [...timeline.claims]
    .flatMap(([other, { digest }]) => (digest === GONE ? [] : [other]))
    .find((other) => isInside(other) && !set.deletes.has(other) && isLasting(other));
}

const contentDenied = (id: string, inside: string) =>
  denied('delete', {
    message: `deleting ${id} would also delete ${inside}, and no record approves that`,
    remedy: 'have its content deleted first, or list that too with countersign check --delete FILE',
  });

/** The set that dropped the object when it came into force, if its record still counts. A later set need not repeat that deletion. */
function alreadyDropped({ request, situation }: DeliveryContext): RecordMatch | undefined {
  const claim = situation.timeline.claims.get(request.id);
  if (claim?.digest !== GONE) return undefined;
  const set = situation.catalogue
    .recordsOf(claim.set)
    .find((one) => situation.timeline.confirmed.has(one.record) && recordFault(one, situation) === undefined);
  return set && { set, validity: { is: 'in-force' } };
}

const listingDeletion = ({ request: { id }, situation, intent }: DeliveryContext) =>
  situation.catalogue
    .listing(id)
    .filter(({ deletes }) => deletes.has(id))
    .map((set) => ({ set, validity: validityOf(set, id, situation, intent) }));

/** The sets that replace a set in force and lack this object. Argo CD prunes first, so a deletion can be the first request of a set. */
function droppingSets({ request: { id }, situation, intent }: DeliveryContext) {
  const holders = situation.catalogue
    .listing(id)
    .filter((set) => set.objects.has(id) && validityOf(set, id, situation, intent).is === 'in-force');
  const drops = (set: ApprovedSet): boolean =>
    !set.objects.has(id) &&
    holders.some((holder) => mayReplace(set, holder) && mayFollow(set, holder, situation.timeline)) &&
    droppedBy(set, replacedBy(set, situation), situation).includes(id);
  return situation.catalogue.sets.filter(drops).map((set) => {
    // A mistaken prune must not roll back to just any old set. So, outside a Helm rollback, a sender that may roll back can return only to
    // the set that a holder (a set in force with this object) has directly replaced.
    const before = situation.timeline.replaced.get(set.digest)?.by;
    const mayRollBack =
      intent.isRollingBack || (intent.mayRollBack && holders.some(({ digest }) => digest === before));
    return { set, validity: validityOf(set, undefined, situation, { mayRollBack }) };
  });
}

/** A quick test before `replacedBy`. A rollback to or from a set of version 2 needs no objects in common. */
const mayReplace = (set: ApprovedSet, holder: ApprovedSet): boolean =>
  (set.heading ?? holder.heading) === undefined
    ? replaces(set, holder)
    : set.application === holder.application;

/** A set in force drops only objects of earlier sets. It lacks the objects of later sets because they did not exist yet. */
function mayFollow(set: ApprovedSet, holder: ApprovedSet, timeline: Timeline): boolean {
  const [own, other] = [set, holder].map(({ digest }) => timeline.started.get(digest));
  if (own === undefined || other === undefined || !isInForce(timeline, set.digest)) return true;
  return own.time > other.time && own.approvedAt > other.approvedAt;
}
