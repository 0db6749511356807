// SPDX-License-Identifier: Apache-2.0
// Finds out how far each approved set in force has been applied, and which `applied/v1` statements the webhook must sign. A server that
// reads its cluster goes by the stored objects. A server without a connection knows only what it has admitted, and says no more than that.
import type { ApprovedObject, ApprovedSet } from '../bundle/set.ts';
import { type Inspection, isSecretId, isStored, patienceMs } from '../drift/inspection.ts';
import { isApplied, readBack, versionOf } from '../drift/matching.ts';
import { isHook, isJob, splitObjectId } from '../ids.ts';
import type { Situation } from '../situation.ts';
import { type AppliedPredicate, appliedSummary } from './applied.ts';
import { type EventOf, failedRun, GONE } from './events.ts';
import { imagesOfSet, isRevoked, storedOnlyIn } from './running.ts';
import { isInForce } from './timeline.ts';

/** A statement that is due. */
export interface DueReport {
  readonly set: ApprovedSet;
  readonly applied: Omit<AppliedPredicate, 'cluster'>;
}

/** What a server knows of its cluster. */
export interface Evidence {
  /** Whether the API server sends this object's writes to the webhook, in this environment. */
  readonly isSent: (id: string) => boolean;
  /** Absent on a server without a connection. */
  readonly inspection?: Inspection | undefined;
  /** Whether the environment takes part in a promotion, so that reports list their images. */
  readonly listsImages?: boolean;
}

/** `unready` is applied too. `unconfirmed` does not block a set, while `missing` and `unreadable` do. */
type ObjectState = 'applied' | 'unready' | 'unconfirmed' | 'missing' | 'unreadable';

/** A set in force, with the parts of its last report since it started. */
export interface StartedSet {
  readonly set: ApprovedSet;
  readonly start: EventOf<'started'>;
  readonly summary: string | undefined;
}

const MOST_IDS = 500;
/** Deliverers prune after they have applied, so leftovers are reported only after this pause. */
const PRUNING_MS = 30_000;

/** Returns a report for each set in force whose state differs from its last report. A set is followed until it is ready. */
export function dueReports(situation: Situation, evidence: Evidence): readonly DueReport[] {
  const isFinal = (started: StartedSet): boolean =>
    evidence.inspection === undefined
      ? /^(?:complete|admitted)/.test(started.summary ?? '')
      : wasReady(started);
  let leftovers: ReadonlyMap<string, readonly string[]> | undefined;
  return startedSets(situation)
    .filter((started) => !isFinal(started))
    .flatMap((started) => {
      leftovers ??= leftoversIn(situation, evidence);
      const applied = appliedOf(started, leftovers.get(started.set.digest) ?? [], situation, evidence);
      return applied === undefined || appliedSummary(applied) === started.summary
        ? []
        : [{ set: started.set, applied }];
    });
}

/** Whether the last report about a set has `readyAt`. */
export const wasReady = ({ summary = '' }: StartedSet): boolean => summary.split(' ').length > 4;

/** The last report about a set once more, with its images. Undefined if that report is outdated, so that a new one is due. */
export function repeatedReport(
  started: StartedSet,
  situation: Situation,
  evidence: Evidence,
): DueReport | undefined {
  const { set, summary = '' } = started;
  const repeats = situation.timeline.reported.get(set.digest)?.time;
  const [status, , , completeAt, readyAt] = summary.split(' ');
  const time = situation.now.toISOString();
  const { unready, unconfirmed } = objectStates(started, situation, evidence);
  const lists = { missing: [], extra: [], unreadable: [], unconfirmed, unready: readyAt ? [] : unready };
  const applied: DueReport['applied'] | undefined =
    status === 'complete' || status === 'admitted'
      ? {
          ...{ ...aboutSet(set, lists, situation, evidence), time, status },
          ...{ ...(completeAt && { completeAt }), ...(readyAt && { readyAt }) },
        }
      : appliedOf(started, leftoversIn(situation, evidence).get(set.digest) ?? [], situation, evidence);
  return repeats === undefined || applied === undefined || appliedSummary(applied) !== summary
    ? undefined
    : { set, applied: { ...applied, repeats } };
}

/** The number of sets whose last report is `partial` or `extra`. A set that only lacks objects which later sets took over is left out. */
export const countIncomplete = (situation: Situation, evidence: Evidence): number =>
  startedSets(situation).filter(
    (started) =>
      /^(?:extra|partial \d+ [1-9])/.test(started.summary ?? '') ||
      (started.summary?.startsWith('partial') === true &&
        [...started.set.objects].some(
          ([id, object]) =>
            situation.timeline.claims.get(id)?.digest === object.digest &&
            isBlocking(stateOf(id, object, started, situation, evidence)),
        )),
  ).length;

const isBlocking = (state: ObjectState): boolean => state === 'missing' || state === 'unreadable';

export const startedSets = ({ timeline, catalogue }: Situation): readonly StartedSet[] =>
  [...timeline.started.values()].flatMap((start) => {
    if (!isInForce(timeline, start.set)) return [];
    const set = catalogue.recordsOf(start.set).find(({ record }) => timeline.confirmed.has(record));
    const reported = timeline.reported.get(start.set);
    const summary = reported !== undefined && reported.time >= start.time ? reported.summary : undefined;
    return set === undefined ? [] : [{ set, start, summary }];
  });

/** The state of a set; undefined while it is too early to call it incomplete, and while a complete set is not ready. */
function appliedOf(
  started: StartedSet,
  leftovers: readonly string[],
  situation: Situation,
  evidence: Evidence,
): DueReport['applied'] | undefined {
  const { set, start, summary = '' } = started;
  const [before, , , completeAt] = summary.split(' ');
  const { unready, unconfirmed, unreadable, missing } = objectStates(started, situation, evidence);
  // A later difference is drift. It does not take back that the set was complete.
  if (before === 'complete' && (missing.length > 0 || (unready.length > 0 && completeAt !== undefined)))
    return undefined;
  const done = evidence.inspection === undefined ? 'admitted' : 'complete';
  // The kinds that a complete set has removed may not be watched any more.
  const extra = completeAt === undefined ? leftovers : [];
  const status = missing.length > 0 ? 'partial' : extra.length > 0 ? 'extra' : done;
  if ((before === 'complete' && status !== done) || !isDue(status, started, situation)) return undefined;
  const time = new Date(Math.max(situation.now.getTime(), Date.parse(start.time))).toISOString();
  return {
    ...aboutSet(set, { missing, extra, unconfirmed, unreadable, unready }, situation, evidence),
    ...{ time, status },
    ...(status === 'complete' && { completeAt: completeAt ?? time }),
    ...(status === 'complete' && unready.length === 0 && { readyAt: time }),
  };
}

type ObjectLists = Readonly<Record<Exclude<ObjectState, 'applied'> | 'extra', readonly string[]>>;

/** The ids of a set's objects by their state. `missing` includes the unreadable ones. */
function objectStates(
  started: StartedSet,
  situation: Situation,
  evidence: Evidence,
): Omit<ObjectLists, 'extra'> {
  const states = Map.groupBy(started.set.objects, ([id, object]) =>
    stateOf(id, object, started, situation, evidence),
  );
  const ids = (state: ObjectState): readonly string[] => (states.get(state) ?? []).map(([id]) => id);
  return {
    ...{ unready: ids('unready'), unconfirmed: ids('unconfirmed'), unreadable: ids('unreadable') },
    missing: [...ids('missing'), ...ids('unreadable')],
  };
}

/** The fields of a report that describe the set and its objects. */
function aboutSet(
  set: ApprovedSet,
  { missing, extra, unconfirmed, unreadable, unready }: ObjectLists,
  situation: Situation,
  { listsImages }: Evidence,
): Omit<DueReport['applied'], 'time' | 'status'> {
  const listed = (ids: readonly string[]): readonly string[] => ids.toSorted().slice(0, MOST_IDS);
  const { application, revision } = set;
  const storedOnly = listsImages && !isRevoked(set, situation) ? storedOnlyIn(set) : [];
  return {
    ...{ environment: situation.environment.name, record: { sha256: set.record } },
    counts: {
      ...{ objects: set.objects.size, missing: missing.length, extra: extra.length },
      ...{ unconfirmed: unconfirmed.length, unseen: unconfirmed.length },
      ...{ unreadable: unreadable.length, unready: unready.length },
    },
    ...{ missing: listed(missing), extra: listed(extra), unconfirmed: listed(unconfirmed) },
    ...{ unseen: listed(unconfirmed), unreadable: listed(unreadable), unready: listed(unready) },
    ...(listsImages && {
      ...{ ...(application !== undefined && { application }), ...(revision !== undefined && { revision }) },
      images: isRevoked(set, situation) ? [] : imagesOfSet(set),
    }),
    ...(storedOnly.length > 0 && { storedOnly }),
  };
}

function isDue(
  status: AppliedPredicate['status'],
  { set, start }: StartedSet,
  situation: Situation,
): boolean {
  const [startMs, nowMs] = [Date.parse(start.time), situation.now.getTime()];
  if (status === 'partial') return nowMs >= startMs + patienceMs(situation);
  if (status !== 'extra') return true;
  const lastMs = [...set.objects.keys()].reduce(
    (latest, id) => Math.max(latest, Date.parse(situation.timeline.seen.get(id)?.time ?? start.time)),
    startMs,
  );
  return nowMs >= lastMs + Math.min(PRUNING_MS, patienceMs(situation));
}

function stateOf(
  id: string,
  object: ApprovedObject,
  started: StartedSet,
  situation: Situation,
  { isSent, inspection }: Evidence,
): ObjectState {
  const { seen, claims } = situation.timeline;
  const admitted = seen.get(id);
  if (inspection !== undefined && !isSecretId(id)) return storedState(id, object, started, inspection);
  if (inspection !== undefined)
    return admitted?.digest === object.digest || isHook(object) ? 'unconfirmed' : 'missing';
  // The pipeline says that an adopted set already runs. The webhook has admitted none of it, and must not sign that it has.
  if (started.start.how === 'adopted') return 'unconfirmed';
  const hasRun = isJob(id) && admitted?.digest === GONE && admitted.time >= started.start.time;
  if (admitted?.digest === object.digest || hasRun || claims.get(id)?.digest !== object.digest)
    return 'applied';
  return !isSent(id) || isHook(object) ? 'unconfirmed' : 'missing';
}

function storedState(
  id: string,
  object: ApprovedObject,
  { set, summary }: StartedSet,
  inspection: Inspection,
): ObjectState {
  const { timeline } = inspection.situation;
  const version = versionOf(id, object.digest, inspection.situation);
  const stored = version === undefined ? 'unknown' : readBack(version, inspection);
  if (stored === 'unknown' || stored === 'forbidden') return 'unreadable';
  if (isStored(stored) && isApplied(version, inspection))
    return stored.isAvailable || isHook(object) ? 'applied' : 'unready';
  const wasStored = timeline.stored.get(id)?.digest === object.digest;
  if (isHook(object)) {
    // A hook that was admitted for this set, and never read back, was refused afterwards. Any other hook has finished, or has not run.
    const admitted = timeline.seen.get(id);
    const since = timeline.admitted.get(set.digest)?.since;
    const isRefused = since !== undefined && admitted?.digest === object.digest && admitted.time >= since;
    return isRefused && !wasStored ? 'missing' : 'unconfirmed';
  }
  if (stored === 'absent' && timeline.stored.get(id)?.digest === failedRun(object.digest)) return 'unready';
  // An earlier release did not note the Jobs of its complete sets.
  const hasExpired = stored === 'absent' && (wasStored || summary?.startsWith('complete') === true);
  return isJob(id) && hasExpired ? 'unconfirmed' : 'missing';
}

/** The objects that should be gone and may still exist, by the set that removes them. Jobs and hooks count only if it lists their deletion. */
function leftoversIn(
  situation: Situation,
  { isSent, inspection }: Evidence,
): ReadonlyMap<string, readonly string[]> {
  const { timeline, catalogue } = situation;
  const { claims, seen } = timeline;
  const isLeft = (id: string, isListed: boolean): boolean => {
    const runsOnce = (): boolean =>
      isJob(id) || catalogue.listing(id).some(({ objects }) => [objects.get(id) ?? []].flat().some(isHook));
    if (inspection !== undefined && !isSecretId(id))
      return inspection.cluster.read(id) !== 'absent' && (isListed || !runsOnce());
    const namespace = `/Namespace//${splitObjectId(id).namespace}`;
    const isDeleted = [id, namespace].some((one) => seen.get(one)?.digest === GONE);
    return isSent(id) && !isDeleted && (isListed || (seen.has(id) && !runsOnce()));
  };
  const left = [...claims].filter(
    ([id, { digest, set }]) =>
      digest === GONE && isLeft(id, catalogue.recordsOf(set)[0]?.deletes.has(id) === true),
  );
  return new Map(
    [...Map.groupBy(left, ([, { set }]) => set)].map(([set, ids]) => [set, ids.map(([id]) => id)]),
  );
}
