// SPDX-License-Identifier: Apache-2.0
// Decides what happens when an approved set comes into force: which earlier sets it replaces as a new version of the same application, and
// which of their objects may then be deleted. A set of version 2 (one with a `heading`) lets go only of its own deletes, and in a rollback
// of what the later sets have added.
import type { ApprovedObject, ApprovedSet } from '../bundle/set.ts';
import { deletedTogetherWith, isHook, isNamespace, isWorkload } from '../ids.ts';
import { ADOPTED, type Situation } from '../situation.ts';
import { type DeliveryEvent, type Digests, GONE, type Start } from './events.ts';
import { endOfSet, isInForce, nextTime } from './timeline.ts';

/** A set without the content of its objects. */
export interface SetOutline extends Pick<ApprovedSet, 'digest' | 'application' | 'deletes' | 'heading'> {
  readonly objects: ReadonlyMap<string, Pick<ApprovedObject, 'digest'>>;
}

/** The digest that a set wants for an object, or `GONE` if it deletes the object. Undefined if it does not list the object. */
export const wantedBy = (set: SetOutline, id: string): string | undefined =>
  set.objects.get(id)?.digest ?? (set.deletes.has(id) ? GONE : undefined);

export const idsOf = (set: SetOutline): readonly string[] => [...set.objects.keys(), ...set.deletes];

/**
 * Whether a set is a new version of an earlier one, and so replaces it as a whole. It must have the same application name, and list half of
 * the earlier objects or all of the workloads. The name alone is not enough, because approvers do not sign it in version 1.
 */
export function replaces(next: SetOutline, earlier: SetOutline): boolean {
  if (next.digest === earlier.digest || next.application !== earlier.application) return false;
  // A server adds the deletes of version 2. They must not make it harder to replace that set.
  const own =
    earlier.heading === undefined || earlier.objects.size === 0
      ? idsOf(earlier)
      : [...earlier.objects.keys()];
  const ids = own.filter((id) => !isNamespace(id));
  const isListed = (id: string): boolean => wantedBy(next, id) !== undefined;
  const shared = ids.filter(isListed).length;
  if (shared === 0) return false;
  const workloads = ids.filter(isWorkload);
  return shared * 2 >= ids.length || (workloads.length > 0 && workloads.every(isListed));
}

/** The other sets in force that list an object, once for each valid record that has been in force (`confirmed`). */
export function inForceWith(
  id: string,
  set: ApprovedSet,
  { catalogue, timeline }: Situation,
): readonly ApprovedSet[] {
  const listing = catalogue
    .listing(id)
    .filter(
      ({ digest, record }) =>
        digest !== set.digest && timeline.confirmed.has(record) && isInForce(timeline, digest),
    );
  return listing.filter(({ refusal }) => refusal === undefined);
}

/** The sets in force that a set would end as a whole. */
export function replacedBy(set: ApprovedSet, situation: Situation): readonly ApprovedSet[] {
  const neighbours = idsOf(set)
    .filter((id) => !isNamespace(id))
    .flatMap((id) => inForceWith(id, set, situation));
  const distinct = new Map([...heirsOf(set, situation), ...neighbours].map((one) => [one.digest, one]));
  return [...distinct.values()].filter((other) => ends(set, other, situation));
}

/** A set of version 2 ends another set only if no object would lose its approval by that. Otherwise the other set stays in force for them. */
function ends(set: ApprovedSet, other: ApprovedSet, situation: Situation): boolean {
  if (set.application !== other.application) return false;
  const isUndone = undoes(set, other, situation);
  if (set.heading === undefined) return replaces(set, other) || (isUndone && other.heading !== undefined);
  return [...other.objects].every(
    ([id, object]) =>
      wantedBy(set, id) !== undefined ||
      situation.timeline.claims.get(id)?.digest !== object.digest ||
      isHook(object) ||
      isShared(id, other, situation) ||
      (isUndone && !predates(id, set, situation)),
  );
}

/** Whether a set in force of another application wants an object as this set has it. An adopted set only describes what ran. */
const isShared = (id: string, set: ApprovedSet, situation: Situation): boolean =>
  inForceWith(id, set, situation).some(
    (other) =>
      other.application !== set.application &&
      other.application !== ADOPTED &&
      wantedBy(other, id) === wantedBy(set, id),
  );

/** Whether starting a set is a rollback from another: its record has been in force, and the other set started with a newer record. */
function undoes(set: ApprovedSet, other: ApprovedSet, situation: Situation): boolean {
  const { confirmed, started } = situation.timeline;
  if (
    !confirmed.has(set.record) ||
    Date.parse(started.get(other.digest)?.approvedAt ?? '') <= Date.parse(set.time)
  )
    return false;
  // Sets without a name may be different applications that share an object.
  return (
    set.application !== undefined ||
    replaces(other, set) ||
    heirsOf(set, situation).some(({ digest }) => digest === other.digest)
  );
}

/** The records of the set in force that has taken the place of an ended set, directly or through others. The two may share no object. */
function heirsOf(set: ApprovedSet, { catalogue, timeline }: Situation): readonly ApprovedSet[] {
  const line = new Set([set.digest]);
  for (const digest of line) line.add(endOfSet(timeline, digest)?.by ?? digest);
  return [...line]
    .filter((digest) => digest !== set.digest && isInForce(timeline, digest))
    .flatMap((digest) => catalogue.recordsOf(digest))
    .filter(
      ({ record, heading }) => timeline.confirmed.has(record) && (heading ?? set.heading) !== undefined,
    );
}

/** Whether an earlier set still held an object while this set was in force. A rollback to this set then leaves the object alone. */
function predates(id: string, set: ApprovedSet, { catalogue, timeline }: Situation): boolean {
  const isOlder = (time: string): boolean => Date.parse(time) <= Date.parse(set.time);
  const last = catalogue
    .listing(id)
    .find(({ record, time }) => timeline.confirmed.has(record) && isOlder(time));
  if (last?.objects.has(id) !== true) return false;
  const end = endOfSet(timeline, last.digest);
  return end === undefined || !isOlder(end.approvedAt);
}

/**
 * The ids of the objects that may be deleted when `set` replaces the `ended` sets: those that `set` no longer lists. An object stays if
 * another set in force still wants it, or has changed it since (`timeline.claims` has the digest that each object should have). A Namespace
 * or a CustomResourceDefinition stays while approved objects would be deleted with it. A set of version 2 drops only in a rollback.
 */
export function droppedBy(
  set: ApprovedSet,
  ended: readonly ApprovedSet[],
  situation: Situation,
): readonly string[] {
  const isEnded = ({ digest }: ApprovedSet): boolean => ended.some((one) => one.digest === digest);
  const isNeeded = (id: string, digest: string): boolean =>
    inForceWith(id, set, situation).some(
      (other) => !isEnded(other) && other.application !== ADOPTED && wantedBy(other, id) === digest,
    );
  const dropped = new Map(
    ended
      .filter((other) => set.heading === undefined || undoes(set, other, situation))
      .flatMap(({ objects }) => [...objects])
      .filter(
        ([id]) =>
          wantedBy(set, id) === undefined && (set.heading === undefined || !predates(id, set, situation)),
      )
      .filter(
        ([id, { digest }]) => situation.timeline.claims.get(id)?.digest === digest && !isNeeded(id, digest),
      ),
  );
  const staying = (): readonly string[] => [
    ...[...situation.timeline.claims]
      .filter(([id, { digest }]) => digest !== GONE && !dropped.has(id) && !set.deletes.has(id))
      .map(([id]) => id),
    ...set.objects.keys(),
  ];
  const takesNothingAlong = ([id, object]: readonly [string, ApprovedObject]): boolean => {
    const isInside = deletedTogetherWith(id, object);
    return isInside === undefined || !staying().some(isInside);
  };
  return [...dropped].filter(takesNothingAlong).map(([id]) => id);
}

/**
 * The events with which a set comes into force: it claims (now decides) its objects, and replaces earlier sets. `started` is the last
 * event, so that an interrupted start can be repeated.
 */
export function startEvents(set: ApprovedSet, how: Start, situation: Situation): readonly DeliveryEvent[] {
  const { timeline, now } = situation;
  const about = { time: nextTime(timeline, now), approvedAt: new Date(set.time).toISOString() };
  const ended = replacedBy(set, situation);
  const wanted: Digests = [
    ...idsOf(set).map((id) => [id, wantedBy(set, id) ?? GONE] as const),
    ...droppedBy(set, ended, situation).map((id) => [id, GONE] as const),
  ];
  const objects = wanted.filter(([id, digest]) => timeline.claims.get(id)?.digest !== digest);
  return [
    ...(objects.length === 0 ? [] : [{ kind: 'claimed', set: set.digest, objects, ...about } as const]),
    ...ended.map(({ digest }) => ({ kind: 'replaced', set: digest, by: set.digest, ...about }) as const),
    {
      ...{ kind: 'started', set: set.digest, record: set.record, how, ...about },
      ...{ approvers: set.approvers, application: set.application, revision: set.revision },
    },
  ];
}
