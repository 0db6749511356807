// SPDX-License-Identifier: Apache-2.0
// Decides when a set comes into force on a server that reads its cluster. An allowed request only announces the start (the event
// `admitted`), because the API server may still refuse the write, and the request may not come from the API server at all.
import type { ApprovedSet } from '../bundle/set.ts';
import { type Inspection, isSecretId, isStored } from '../drift/inspection.ts';
import { isApplied, isStoredAs, versionOf } from '../drift/matching.ts';
import { isHook, isJob } from '../ids.ts';
import { ADOPTED, type Situation } from '../situation.ts';
import type { DeliveryVerdict } from '../verdict.ts';
import { type DeliveryEvent, type EventOf, failedRun, GONE, type Start } from './events.ts';
import { thawed } from './frozen.ts';
import { droppedBy, idsOf, replacedBy, startEvents, wantedBy } from './succession.ts';
import { nextTime, type Timeline } from './timeline.ts';
import { startFault, validityOf } from './validity.ts';

/** A set that the cluster shows to be applied, at least in part. */
export interface DueStart {
  readonly set: ApprovedSet;
  readonly how: Start;
}

/** An announced start lapses if nothing is read back within this time. A server that was down may need it to come back. */
const ANNOUNCED_MS = 3_600_000;

/** The announcements whose set has not started since. */
export const openAnnouncements = (
  timeline: Timeline,
  now: Date,
  withinMs = ANNOUNCED_MS,
): readonly EventOf<'admitted'>[] =>
  [...timeline.admitted.values()].filter(
    ({ set, time }) =>
      time > (timeline.started.get(set)?.time ?? '') && now.getTime() - Date.parse(time) < withinMs,
  );

/** The write that follows an admission is stored or refused within this time. */
const WRITE_MS = 2_000;

/** Whether another set than the matching one has this object, and was admitted a moment ago. Its start would change the verdict. */
export const hasStartingRival = (
  id: string,
  { match }: DeliveryVerdict,
  { timeline, catalogue, now }: Situation,
): boolean =>
  openAnnouncements(timeline, now, WRITE_MS).some(
    ({ set }) => set !== match?.set.digest && catalogue.listing(id).some(({ digest }) => digest === set),
  );

/** The announced sets of which the cluster stores an admitted change, the earliest announcement first. */
export function announcedStarts(inspection: Inspection, withinMs?: number): readonly DueStart[] {
  const { situation } = inspection;
  const { timeline, catalogue } = situation;
  return openAnnouncements(timeline, situation.now, withinMs)
    .toSorted((a, b) => (a.time < b.time ? -1 : 1))
    .flatMap(({ set: digest, record, how, since, time }) => {
      const set = catalogue.recordsOf(digest).find((one) => one.record === record);
      if (set === undefined) return [];
      // The record was valid when the request was allowed. A revocation or a newer set since then still stops it.
      // A freeze does not, because the object is stored: the freeze was lifted for that request, or the server did not know it yet.
      const then: Situation = {
        ...situation,
        environment: thawed(situation.environment),
        now: new Date(time),
      };
      const mayStart = (id: string | undefined): boolean =>
        ['start', 'rollback'].includes(validityOf(set, id, then, { mayRollBack: how === 'rolled-back' }).is);
      // Hooks do not start a set that has other changes. If a hook fails, the cluster still runs the earlier set, which must stay in force.
      const changed = changedBy(set, situation);
      const lasting = changed.filter((id) => !isHookFor(set, id, situation));
      const isProof = (id: string): boolean =>
        timeline.seen.get(id)?.digest === (wantedBy(set, id) ?? GONE) &&
        // An object that was gone before, such as the hook of the earlier set, shows nothing of this set.
        (set.objects.has(id) || (timeline.seen.get(id)?.time ?? '') >= since) &&
        // Without the right to read, the order of sets is kept by admissions. The set then never becomes complete.
        (isConfirmed(id, set, inspection) || inspection.cluster.read(id) === 'forbidden') &&
        mayStart(wantedBy(set, id) === undefined ? undefined : id);
      const isDue =
        (lasting.length > 0 ? lasting : changed).some(isProof) ||
        (mayStart(undefined) && isWhole(set, inspection));
      return isDue ? [{ set, how }] : [];
    });
}

/**
 * The sets that start without any request, the oldest first, because the cluster stores them already: as a whole, or for a set from
 * `countersign adopt`, in one of the objects that it would take over.
 */
export function storedStarts(inspection: Inspection): readonly DueStart[] {
  const { situation } = inspection;
  const { timeline, catalogue } = situation;
  return catalogue.sets
    .filter((set) => !timeline.started.has(set.digest) && startFault(set, situation) === undefined)
    .filter((set) => {
      const isPresent = (id: string): boolean => set.objects.has(id) && isConfirmed(id, set, inspection);
      if (set.application === ADOPTED) return changedBy(set, situation).some(isPresent);
      const isUndone = (id: string): boolean => (timeline.claims.get(id)?.digest ?? GONE) !== GONE;
      return isWhole(set, inspection) && (idsOf(set).some(isPresent) || [...set.deletes].some(isUndone));
    })
    .filter((set) => validityOf(set, undefined, situation, { mayRollBack: false }).is === 'start')
    .reverse()
    .map((set) => ({ set, how: set.application === ADOPTED ? 'adopted' : 'applied' }));
}

/** The events of a start. Objects that were stored without an admission are noted too, so that later updates know their version. */
export function readBackEvents({ set, how }: DueStart, inspection: Inspection): readonly DeliveryEvent[] {
  const { timeline, now } = inspection.situation;
  const objects = [...set.objects]
    .filter(
      ([id, { digest }]) => timeline.seen.get(id)?.digest !== digest && isConfirmed(id, set, inspection),
    )
    .map(([id, { digest }]) => [id, digest] as const);
  return [
    ...(objects.length === 0 ? [] : [{ kind: 'seen', time: nextTime(timeline, now), objects } as const]),
    ...startEvents(set, how, inspection.situation),
  ];
}

const isHookOf = ({ objects }: ApprovedSet, id: string): boolean =>
  [objects.get(id) ?? []].flat().some(isHook);

/** Whether an object is a hook of this set, or a hook of another set that this one drops. */
const isHookFor = (set: ApprovedSet, id: string, { catalogue }: Situation): boolean =>
  (set.objects.has(id) ? [set] : catalogue.listing(id)).some((one) => isHookOf(one, id));

/** The objects that a set would change, add, delete or drop. */
const changedBy = (set: ApprovedSet, situation: Situation): readonly string[] => [
  ...idsOf(set).filter((id) => situation.timeline.claims.get(id)?.digest !== wantedBy(set, id)),
  ...droppedBy(set, replacedBy(set, situation), situation),
];

/** Whether the cluster has an object as the set wants it: in the approved version, or else not at all. */
function isConfirmed(id: string, set: ApprovedSet, inspection: Inspection): boolean {
  const { situation, cluster } = inspection;
  const digest = set.objects.get(id)?.digest;
  if (digest !== undefined)
    return (
      isApplied(versionOf(id, digest, situation), inspection) ||
      // A hook may be gone before its set is looked at.
      (situation.timeline.stored.get(id)?.digest === digest && isJustStored(id, set, situation.timeline))
    );
  const stored = cluster.read(id);
  return stored === 'absent' || (isStored(stored) && stored.content.isEnding);
}

const isJustStored = (id: string, { digest }: ApprovedSet, { stored, admitted }: Timeline): boolean =>
  (stored.get(id)?.time ?? '') >= (admitted.get(digest)?.since ?? '~');

/**
 * Whether the cluster has all of a set. A Secret must have been admitted, and an unchanged hook or Job need not exist. Neither need a
 * changed hook if the set changes other objects, because a hook may be gone already, or run only for a test.
 */
function isWhole(set: ApprovedSet, inspection: Inspection): boolean {
  const { situation } = inspection;
  const { claims, seen } = situation.timeline;
  const isDone = (id: string): boolean => {
    const object = set.objects.get(id);
    const wanted = object?.digest ?? GONE;
    if (isSecretId(id)) return (seen.get(id)?.digest ?? GONE) === wanted || isIdleHook(id);
    return isIdleHook(id) || isConfirmed(id, set, inspection);
  };
  const isIdleHook = (id: string): boolean => {
    const object = set.objects.get(id);
    if (object === undefined) return false;
    return isChanged(id) ? isHook(object) && changesOthers() : isJob(id) || isHook(object);
  };
  const isChanged = (id: string): boolean => claims.get(id)?.digest !== wantedBy(set, id);
  const changesOthers = (): boolean =>
    [...set.objects].some(([id, object]) => isChanged(id) && !isHook(object));
  return idsOf(set).every(isDone) && droppedBy(set, replacedBy(set, situation), situation).every(isDone);
}

/** The event that notes a hook or Job that was read back, because it may be gone a moment later. Undefined for all other objects. */
export function storedEvent(id: string, inspection: Inspection): DeliveryEvent | undefined {
  const { situation } = inspection;
  const { timeline, now } = situation;
  const version = [timeline.seen, timeline.claims]
    .flatMap((known) => versionOf(id, known.get(id)?.digest, situation) ?? [])
    .find((one) => (isJob(id) || isHook(one.object)) && isStoredAs(one, inspection));
  const [stored, admitted] = [timeline.stored.get(id), timeline.seen.get(id)];
  if (version === undefined) return undefined;
  const read = inspection.cluster.read(id);
  const hasFailed = isStored(read) && read.hasFailed && !isHook(version.object);
  const digest = hasFailed ? failedRun(version.object.digest) : version.object.digest;
  const isKnown = stored?.digest === digest && stored.time >= (admitted?.time ?? '');
  return isKnown ? undefined : { kind: 'stored', time: nextTime(timeline, now), objects: [[id, digest]] };
}
