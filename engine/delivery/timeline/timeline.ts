// SPDX-License-Identifier: Apache-2.0
// The timeline is the webhook's memory of one protected environment: which approved sets are in force, which set decides each object, and
// which content was last admitted. It is built from events, and the latest event for each key wins.
import type { Drift } from '../drift/predicates.ts';
import { idInCluster } from '../ids.ts';
import { type DeliveryEvent, type EventOf, GONE } from './events.ts';

/** The set that decides the content of an object. `digest` is `GONE` if the object should not exist. */
interface ObjectClaim extends Pick<EventOf<'claimed'>, 'set' | 'time' | 'approvedAt'> {
  readonly digest: string;
}

interface LastKnownContent {
  readonly digest: string;
  readonly time: string;
}

/** The latest event of each kind for each set, object, record and Helm release of one environment in one cluster. */
export interface Timeline {
  /** `started`, `replaced` and `reported` (the last report on completeness) are keyed by the digest of the set. */
  readonly started: Map<string, EventOf<'started'>>;
  /** By the digest of the record. These records count for as long as their set is in force. */
  readonly confirmed: Map<string, EventOf<'confirmed'>>;
  readonly replaced: Map<string, EventOf<'replaced'>>;
  /** By object id: `claims` has the content that an object should have, and `seen` the content that it was last admitted with. */
  readonly claims: Map<string, ObjectClaim>;
  readonly seen: Map<string, LastKnownContent>;
  readonly revoked: Map<string, EventOf<'revoked'>>;
  readonly helmRollbacks: Map<string, EventOf<'helm-rollback'>>;
  readonly reported: Map<string, EventOf<'reported'>>;
  /** By the digest of the set. */
  readonly admitted: Map<string, EventOf<'admitted'>>;
  /** `stored`, `permitted`, `overridden` and `drift` are keyed by object id. events.ts says what they hold. */
  readonly stored: Map<string, LastKnownContent>;
  readonly permitted: Map<string, LastKnownContent>;
  readonly overridden: Map<string, EventOf<'overridden'>>;
  readonly drift: Map<string, EventOf<'drift'>>;
  /** By the digest of the record. */
  readonly listed: Map<string, EventOf<'listed'>>;
  /** By `runKey`: the runs that go on, and the `until` of the last one that has ended. Replicas may have begun two at once. */
  readonly runs: Map<string, readonly EventOf<'ran'>[]>;
  readonly endedRuns: Map<string, string>;
  watching?: EventOf<'watching'>;
  /** The latest comparison of everything. Absent if the cluster was never compared, so that drift is unknown. */
  compared?: EventOf<'compared'>;
  /** Set once people have signed a reinstatement for this cluster, so that records count here although the Project does not list it. */
  enrolled?: EventOf<'enrolled'>;
  /** The time of the latest event. */
  latest: string;
}

export const emptyTimeline = (): Timeline => ({
  started: new Map(),
  confirmed: new Map(),
  replaced: new Map(),
  claims: new Map(),
  seen: new Map(),
  revoked: new Map(),
  helmRollbacks: new Map(),
  reported: new Map(),
  admitted: new Map(),
  stored: new Map(),
  permitted: new Map(),
  overridden: new Map(),
  drift: new Map(),
  listed: new Map(),
  runs: new Map(),
  endedRuns: new Map(),
  latest: '',
});

/** Stores a value unless the map has a later one. Values of the same time are ordered by their text, so that all replicas choose alike. */
function keepLatest<T extends { readonly time: string }>(map: Map<string, T>, key: string, value: T): void {
  const known = map.get(key);
  if (
    known === undefined ||
    value.time > known.time ||
    (value.time === known.time && sortedJson(value) > sortedJson(known))
  )
    map.set(key, value);
}

const sortedJson = (value: object): string => JSON.stringify(value, Object.keys(value).sort());

export function applyEvent(timeline: Timeline, event: DeliveryEvent): void {
  const { time } = event;
  if (time > timeline.latest) timeline.latest = time;
  switch (event.kind) {
    case 'started':
      keepLatest(timeline.started, event.set, event);
      applyEvent(timeline, { kind: 'confirmed', set: event.set, record: event.record, time });
      break;
    case 'confirmed':
      keepLatest(timeline.confirmed, event.record, event);
      break;
    case 'replaced':
      keepLatest(timeline.replaced, event.set, event);
      break;
    case 'claimed':
      // Earlier releases claimed an object under the id of its listing.
      for (const [id, digest] of event.objects)
        keepLatest(timeline.claims, idInCluster(id), {
          digest,
          set: event.set,
          time,
          approvedAt: event.approvedAt,
        });
      break;
    case 'seen':
    case 'stored':
    case 'permitted':
      for (const [id, digest] of event.objects) keepLatest(timeline[event.kind], id, { digest, time });
      break;
    case 'admitted':
      keepLatest(timeline.admitted, event.set, event);
      break;
    case 'overridden':
      keepLatest(timeline.overridden, event.id, event);
      break;
    case 'drift':
      keepLatest(timeline.drift, event.id, event);
      break;
    case 'compared':
      if (time >= (timeline.compared?.time ?? '')) timeline.compared = event;
      break;
    case 'revoked':
      keepLatest(timeline.revoked, event.record, event);
      break;
    case 'helm-rollback':
      keepLatest(timeline.helmRollbacks, `${event.release} ${event.user}`, event);
      break;
    case 'reported':
      keepLatest(timeline.reported, event.set, event);
      break;
    case 'listed':
      keepLatest(timeline.listed, event.record, event);
      break;
    case 'ran':
      applyRun(timeline, event);
      break;
    case 'watching':
      if (time >= (timeline.watching?.time ?? '')) timeline.watching = event;
      break;
    case 'enrolled':
      timeline.enrolled = event;
  }
}

/** The key of an image of an application. */
export const runKey = (application: string | undefined, image: string): string =>
  `${image} ${application ?? ''}`;

/** Of two statements about one run, the one that reaches further counts. An end counts for every run that had begun by then. */
function applyRun({ runs, endedRuns }: Timeline, event: EventOf<'ran'>): void {
  const { image, from, until, ended } = event.run;
  const key = runKey(event.application, image);
  if (ended !== undefined && until > (endedRuns.get(key) ?? '')) endedRuns.set(key, until);
  const known = runs.get(key) ?? [];
  const isKnown = known.some(({ run }) => run.from === from && run.until >= until);
  const all = isKnown ? known : [...known.filter(({ run }) => run.from !== from), event];
  const open = all.filter(({ run }) => run.from > (endedRuns.get(key) ?? ''));
  if (open.length > 0) runs.set(key, open);
  else runs.delete(key);
}

/** The event that ended a set. Undefined if the set is in force, or never was. */
export function endOfSet({ started, replaced }: Timeline, set: string): EventOf<'replaced'> | undefined {
  const [start, end] = [started.get(set), replaced.get(set)];
  return end !== undefined && (start === undefined || end.time >= start.time) ? end : undefined;
}

/** Whether a set has started, and no other set has replaced it since. */
export const isInForce = (timeline: Timeline, set: string): boolean =>
  timeline.started.has(set) && endOfSet(timeline, set) === undefined;

/** The drift that has begun and not ended, by the ids of its objects. */
export const openDrift = ({ drift }: Timeline): readonly Drift[] =>
  [...drift.values()].flatMap((event) => event.drift ?? []).sort((a, b) => (a.id < b.id ? -1 : 1));

/** The time for a new event. It is later than all known ones, even if the clock of another replica is ahead. */
export const nextTime = ({ latest }: Timeline, now: Date): string =>
  new Date(Math.max(now.getTime(), latest === '' ? 0 : Date.parse(latest) + 1)).toISOString();

/**
 * Turns a timeline back into the fewest events that rebuild it.
 * @param since sets that ended before this time are left out, and so are objects that were deleted before it
 */
export function eventsOf(timeline: Timeline, since: string): readonly DeliveryEvent[] {
  const isKept = (set: string): boolean => (endOfSet(timeline, set)?.time ?? since) >= since;
  // A deleted StatefulSet is remembered, because it explains the claims that it leaves behind.
  const isForgotten = (id: string): boolean =>
    !id.startsWith('apps/StatefulSet/') &&
    [timeline.claims.get(id), timeline.seen.get(id)].every((one) => one?.digest === GONE && one.time < since);
  const { started, confirmed, replaced, reported, admitted, revoked, helmRollbacks, drift } = timeline;
  const ofSets = [started, confirmed, replaced, reported, timeline.listed].flatMap((events) => [
    ...events.values(),
  ]);
  const isDrifted = (id: string): boolean => drift.get(id)?.drift !== undefined;
  const claims = [...timeline.claims].filter(([id]) => !isForgotten(id));
  const contents = (kind: 'seen' | 'stored' | 'permitted'): readonly DeliveryEvent[] => {
    const isObsolete = (id: string, { digest, time }: LastKnownContent): boolean =>
      isForgotten(id) || (digest === GONE && time < since && !timeline.claims.has(id));
    const kept = [...timeline[kind]].filter(([id, content]) => !isObsolete(id, content));
    return grouped(kept, ({ time }) => time).map(([{ time }, objects]) => ({ kind, time, objects }));
  };
  return [
    ...ofSets.filter(({ set }) => isKept(set)),
    ...grouped(claims, ({ set, time }) => `${time} ${set}`).map(
      ([{ set, time, approvedAt }, objects]): DeliveryEvent => ({
        kind: 'claimed',
        set,
        time,
        approvedAt,
        objects,
      }),
    ),
    ...(['seen', 'stored', 'permitted'] as const).flatMap(contents),
    ...[...admitted.values()].filter(({ set, time }) => time >= since || isInForce(timeline, set)),
    ...[...timeline.overridden.values(), ...drift.values()].filter(
      ({ id, time }) => time >= since || isDrifted(id),
    ),
    ...revoked.values(),
    ...[...timeline.runs.values()].flat(),
    ...[...helmRollbacks.values()].filter(({ time }) => time >= since),
    ...[timeline.enrolled, timeline.compared].filter((event) => event !== undefined),
  ];
}

/** Groups objects, and returns one value of each group with the digests of its objects. */
function grouped<T extends LastKnownContent>(
  entries: readonly (readonly [string, T])[],
  keyOf: (value: T) => string,
): readonly (readonly [T, readonly (readonly [string, string])[]])[] {
  const groups = new Map<string, readonly [T, [string, string][]]>();
  for (const [id, value] of entries) {
    const group = groups.get(keyOf(value)) ?? [value, []];
    group[1].push([id, value.digest]);
    groups.set(keyOf(value), group);
  }
  return [...groups.values()];
}
