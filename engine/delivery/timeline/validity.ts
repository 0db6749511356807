// SPDX-License-Identifier: Apache-2.0
// Decides whether the record of an approved set counts now: the set is in force, may start, may be rolled back to, or is refused. An older
// set must not silently undo a newer one, so a return to it requires a declared rollback.

import { SKEW_MS } from '../../../base/clock.ts';
import { durationMs } from '../../config/delivery.ts';
import { fitsAny } from '../../config/names.ts';
import type { PromotionEvidence } from '../../process/facts.ts';
import type { ApprovedSet, Order, Refusal } from '../bundle/set.ts';
import { splitObjectId } from '../ids.ts';
import { minuteOf, type Situation, shortSetDigest } from '../situation.ts';
import { stoppingFreezes } from './frozen.ts';
import { idsOf, inForceWith, replacedBy, wantedBy } from './succession.ts';
import { endOfSet, isInForce } from './timeline.ts';

/** How a record counts. With `start` and `rollback`, the first admitted object brings its set into force. */
export type Validity =
  | { readonly is: 'in-force' | 'start' }
  /** `from` is the set that the rollback leaves. */
  | { readonly is: 'rollback'; readonly from: string }
  | { readonly is: 'refused'; readonly refusal: Refusal };

/** Whether the requester of an admission may roll back without a signed statement. */
export interface Intent {
  readonly mayRollBack: boolean;
  /** Set while Helm rolls back the release of the object. */
  readonly isRollingBack?: boolean;
}

const DEFAULT_WINDOW = '90d';

/** For how many milliseconds after its end a set may be rolled back to. */
export const rollbackMs = ({ rollback }: Situation['environment']): number =>
  durationMs(rollback?.within ?? DEFAULT_WINDOW);

const refused = (refusal: Refusal): Validity => ({ is: 'refused', refusal });

/** Why a record is invalid (`refusal`), is revoked, or cannot count because no record does now (`outage`). Undefined if it counts. */
export function recordFault(set: ApprovedSet, { timeline, outage }: Situation): Refusal | undefined {
  const revoked = timeline.revoked.get(set.record);
  return set.refusal ?? set.revoked ?? (revoked && { message: revoked.message }) ?? outage;
}

/**
 * Decides whether a set may be applied now, for the object `id` or, with `undefined`, as a whole. The first case that fits wins:
 * 1. `refused` if the record is invalid or revoked, or does not cover the object's namespace.
 * 2. `in-force` if the set is in force, and no other set has changed the object since.
 * 3. `rollback` or `refused` (see `returnTo`) if the set would undo a newer one.
 * 4. `start` if the set may be applied for the first time, or again after a rollback has left it, and no freeze stops it. Otherwise `refused`.
 * @param situation has the environment's approved sets (`catalogue`) and the history of those in force (`timeline`)
 */
export function validityOf(
  set: ApprovedSet,
  id: string | undefined,
  situation: Situation,
  intent: Intent,
): Validity {
  const fault =
    recordFault(set, situation) ?? (id === undefined ? undefined : foreignNamespaceFault(set, id));
  if (fault !== undefined) return refused(fault);
  const { timeline } = situation;
  // `confirmed` has the records that have been in force, and `claims` the content that each object should have now.
  const wasInForce = timeline.confirmed.has(set.record);
  const isClaimed = id === undefined || timeline.claims.get(id)?.digest === wantedBy(set, id);
  if (wasInForce && isInForce(timeline, set.digest) && isClaimed) return { is: 'in-force' };
  const successor = successorOf(set, situation);
  if (successor !== undefined) return returnTo(set, successor, situation, intent);
  const late = startFault(set, situation);
  if (late === undefined) return startUnlessFrozen(set, situation, intent);
  if (!wasInForce) return refused(late);
  // The record has been in force, but could not start today. It may be a later check of a set that was running already. So the search for a
  // newer set is repeated with the time of the record that started the set.
  const time = timeline.started.get(set.digest)?.approvedAt ?? set.time;
  const overtaker = successorOf({ ...set, time }, situation);
  if (overtaker !== undefined) return returnTo(set, overtaker, situation, intent);
  // A set that was left by a rollback may be applied again: it is the newest that people approved.
  const end = endOfSet(timeline, set.digest);
  return end === undefined || isRecent(end.time, situation)
    ? startUnlessFrozen(set, situation, intent)
    : refused(late);
}

/** A declared rollback may also lead to a newer set, which an earlier rollback has left. No freeze stops that either. */
function startUnlessFrozen(set: ApprovedSet, situation: Situation, { isRollingBack }: Intent): Validity {
  const [freeze] = stoppingFreezes(set, situation);
  if (freeze === undefined) return { is: 'start' };
  const { timeline } = situation;
  const end = timeline.confirmed.has(set.record) ? endOfSet(timeline, set.digest) : undefined;
  return end !== undefined &&
    isRecent(end.time, situation) &&
    (isRollingBack || isRollbackSigned(set, end.time, situation))
    ? { is: 'start' }
    : refused({ message: `the environment is frozen for ${JSON.stringify(freeze.reason)}` });
}

function foreignNamespaceFault({ namespaces }: ApprovedSet, id: string): Refusal | undefined {
  const { namespace } = splitObjectId(id);
  if (namespaces === undefined || namespace === '' || fitsAny(namespaces, namespace)) return undefined;
  return { message: `it is not for namespace ${JSON.stringify(namespace)}` };
}

/** Why a set may not be applied for the first time now. */
export function startFault(set: ApprovedSet, situation: Situation): Refusal | undefined {
  const [{ startRefusal, startBy }, { now, staleSource }] = [set, situation];
  if (startRefusal !== undefined) return startRefusal;
  const remedy = 'run countersign check again, and publish the new bundle';
  // Every allow for an environment has a latest start. A record without one would never expire.
  if (startBy === undefined) return { message: 'it has no time by which it must be applied', remedy };
  if (now.getTime() <= Date.parse(startBy)) return staleSource ?? promotionFault(set, situation);
  return { message: `it had to be applied by ${minuteOf(startBy)}`, remedy };
}

/** Why the soaks of a set no longer count: one of their sets has been revoked since the record was made, or the server cannot tell. */
function promotionFault(
  { restsOn = [] }: ApprovedSet,
  { environment, earlier }: Situation,
): Refusal | undefined {
  if (restsOn.length === 0) return undefined;
  if (earlier === undefined) return { message: 'the revocations of the earlier environments are unknown' };
  const restsOnEarlier = restsOn.some((one) => one.environment !== environment.name);
  return (
    lostPromotion({ restsOn }, earlier.known(environment)) ??
    (restsOnEarlier ? earlier.stale(environment) : undefined)
  );
}

/** The refusal of a set whose promotion rests on a revoked one. */
export function lostPromotion(
  { restsOn = [] }: Pick<ApprovedSet, 'restsOn'>,
  { revoked }: Pick<PromotionEvidence, 'revoked'>,
): Refusal | undefined {
  const lost = restsOn.find((one) =>
    revoked.some(({ environment, digest }) => digest === one.digest && environment === one.environment),
  );
  return (
    lost && {
      message: `its promotion rests on a set that was revoked in ${JSON.stringify(lost.environment)}`,
      remedy: 'let a version pass the earlier environments again, and deploy that one',
    }
  );
}

/** A set with a newer record, and when it came into force. */
interface Successor {
  readonly set: string;
  readonly time: string;
}

/** The newer set that a set would undo, as a whole or in one object. Of several, this is the one that started first. */
export function successorOf(set: ApprovedSet, situation: Situation): Successor | undefined {
  const { timeline } = situation;
  const isNewer = ({ approvedAt }: { readonly approvedAt: string }): boolean =>
    Date.parse(approvedAt) > Date.parse(set.time);
  const end = endOfSet(timeline, set.digest);
  if (end !== undefined && isNewer(end)) return { set: end.by, time: end.time };
  const claims = idsOf(set).flatMap((id) => {
    const claim = timeline.claims.get(id);
    if (claim === undefined || claim.digest === wantedBy(set, id)) return [];
    // A claim names the set that changed the object last. Later sets may want the same content.
    const agreeing = inForceWith(id, set, situation).filter((other) => wantedBy(other, id) === claim.digest);
    return [claim, ...agreeing.flatMap(({ digest }) => timeline.started.get(digest) ?? [])];
  });
  const starts = replacedBy(set, situation).flatMap(({ digest }) => timeline.started.get(digest) ?? []);
  return [...claims, ...starts].filter(isNewer).sort((a, b) => (a.time < b.time ? -1 : 1))[0];
}

/** Whether a set that ended at this time is still within the environment's window for rollbacks. */
const isRecent = (time: string, { environment, now }: Situation): boolean =>
  now.getTime() - Date.parse(time) < rollbackMs(environment) && rollbackMs(environment) > 0;

/** How a record counts whose set would undo a newer one. Only a declared rollback allows that, so that no stale job downgrades silently. */
function returnTo(
  set: ApprovedSet,
  successor: Successor,
  situation: Situation,
  { mayRollBack }: Intent,
): Validity {
  const { timeline, environment } = situation;
  const superseded = `the newer set ${shortSetDigest(successor.set)} superseded it at ${minuteOf(successor.time)}`;
  const again = 'run countersign check again for a newer record';
  if (!timeline.confirmed.has(set.record)) return refused({ message: superseded, remedy: again });
  const endedAt = endOfSet(timeline, set.digest)?.time ?? successor.time;
  if (!isRecent(endedAt, situation)) {
    const within = environment.rollback?.within ?? DEFAULT_WINDOW;
    return refused({
      message: `${superseded}, and rollbacks are allowed for ${within}`,
      remedy: `have the set approved again, and ${again}`,
    });
  }
  if (mayRollBack || isRollbackSigned(set, endedAt, situation))
    return { is: 'rollback', from: successor.set };
  return refused({
    message: superseded,
    remedy: `to go back, sign and publish: countersign rollback sha256:${set.digest} --env ${environment.name}`,
  });
}

/** Whether a person has declared a rollback to a set after the set ended. An earlier declaration has been used up. */
const isRollbackSigned = (set: ApprovedSet, endedAt: string, { catalogue, now }: Situation): boolean =>
  catalogue.orders.some(
    (order) =>
      order.kind === 'rollback' &&
      order.set === set.digest &&
      Date.parse(order.time) >= Date.parse(endedAt) &&
      isCurrent(order, now),
  );

/** Whether a signed rollback or reinstatement is valid now. Its start is checked too, so that a future date cannot lengthen it. */
export const isCurrent = ({ time, until }: Order, now: Date): boolean =>
  Date.parse(time) <= now.getTime() + SKEW_MS && now.getTime() < Date.parse(until);
