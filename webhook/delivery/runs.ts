// SPDX-License-Identifier: Apache-2.0
// Watches the runs of images in the environments that others promote from, and finds the `applied/v1` statements that are due for them.
// The watched runs live in memory only, so a restart ends them, unless another replica has watched meanwhile.
import { type Inspection, patienceMs } from '../../engine/delivery/drift/inspection.ts';
import type { Situation } from '../../engine/delivery/situation.ts';
import {
  type DueReport,
  type Evidence,
  repeatedReport,
  type StartedSet,
  startedSets,
  wasReady,
} from '../../engine/delivery/timeline/progress.ts';
import { isRevoked, sightingsOf } from '../../engine/delivery/timeline/running.ts';
import { stepRun, type WatchedRun } from '../../engine/delivery/timeline/runs.ts';
import { batchesOf } from '../../engine/delivery/timeline/statements.ts';
import { runKey } from '../../engine/delivery/timeline/timeline.ts';
import type { ImageRun } from '../../engine/process/facts.ts';

export interface RunWatcherOptions {
  /** Whether other replicas share the ledger. */
  readonly isShared: boolean;
  /** A clock that never jumps, in milliseconds. */
  readonly steadyMs: () => number;
}

interface DueRuns {
  readonly reports: readonly DueReport[];
  /** Whether to ask the other replicas, with the event `watching`, to sign their runs. */
  readonly asksOthers: boolean;
}

export interface RunWatcher {
  /** Looks at the images of an environment. It must be called every few seconds. */
  look(situation: Situation, evidence: Evidence, soaksMs: readonly number[]): DueRuns;
  /** Makes the next look sign all runs, so that a replica that has just started can continue them. */
  handOver(now: Date): void;
}

/** A watched run, and since when its replica has waited for another one to close a gap. */
interface Tracked {
  readonly watched: WatchedRun;
  readonly askedMs: number | undefined;
}

/** A process that has not looked for this long may have been suspended, and its watches with it. */
const BLIND_MS = 60_000;
const ANSWER_MS = 15_000;

export function openRunWatcher({ isShared, steadyMs }: RunWatcherOptions): RunWatcher {
  const looks = new Map<string, { readonly atMs: number; readonly runs: ReadonlyMap<string, Tracked> }>();
  let leavingAt = '';

  function step(sets: readonly StartedSet[], inspection: Inspection, soaksMs: readonly number[]) {
    const { situation } = inspection;
    const { environment, timeline, now } = situation;
    const [atMs, last] = [steadyMs(), looks.get(environment.name)];
    const before = last !== undefined && atMs - last.atMs < BLIND_MS ? last.runs : undefined;
    const sightings = sightingsOf(
      sets.map((one) => ({ set: one.set, wasReady: wasReady(one) })),
      inspection,
    );
    const [runs, due] = [new Map<string, Tracked>(), new Map<string, readonly ImageRun[]>()];
    const asked = timeline.watching?.time ?? '';
    let asksOthers = false;
    for (const key of new Set([...sightings.keys(), ...timeline.runs.keys()])) {
      const { watched, askedMs } = before?.get(key) ?? {};
      const next = stepRun({
        ...{ sighting: sightings.get(key), watched, now, soaksMs, patienceMs: patienceMs(situation) },
        open: (timeline.runs.get(key) ?? []).map(({ run }) => run),
        endedUntil: timeline.endedRuns.get(key),
        isRevoked: (record) => timeline.revoked.has(record),
        mayBeWatched: isShared && (askedMs === undefined || atMs - askedMs < ANSWER_MS),
        wantedUntil: asked > leavingAt ? asked : leavingAt,
      });
      if (next.watched) runs.set(key, { watched: next.watched, askedMs: next.hasGap && (askedMs ?? atMs) });
      if (next.due.length > 0) due.set(key, next.due);
      asksOthers ||= next.hasGap === true && askedMs === undefined;
    }
    looks.set(environment.name, { atMs, runs });
    return { due, asksOthers };
  }

  return {
    handOver(now) {
      if (isShared) leavingAt = now.toISOString();
    },
    look(situation, evidence, soaksMs) {
      const sets = startedSets(situation);
      const { inspection } = evidence;
      const stepped = inspection && soaksMs.length > 0 ? step(sets, inspection, soaksMs) : undefined;
      const reports = [...bySubject(stepped?.due ?? new Map(), sets, situation)].flatMap(
        ([started, runs]) => {
          const report = repeatedReport(started, situation, evidence);
          if (report === undefined) return [];
          return batchesOf(runs).map((batch) => ({
            ...report,
            applied: { ...report.applied, ...(batch.length > 0 && { runs: batch }) },
          }));
        },
      );
      return { reports, asksOthers: stepped?.asksOthers === true };
    },
  };
}

/**
 * Gives each run to a reported set in force of its application, if possible one of its own. A set whose images no statement lists yet
 * is in the result too.
 */
function bySubject(
  due: ReadonlyMap<string, readonly ImageRun[]>,
  sets: readonly StartedSet[],
  situation: Situation,
): ReadonlyMap<StartedSet, readonly ImageRun[]> {
  const reported = sets
    .filter(({ summary }) => summary !== undefined)
    .sort((a, b) => (a.start.time < b.start.time ? 1 : -1));
  const unlisted = reported.filter(
    ({ set }) => !situation.timeline.listed.has(set.record) && !isRevoked(set, situation),
  );
  const subjects = new Map<StartedSet, readonly ImageRun[]>(unlisted.map((one) => [one, []]));
  for (const [key, runs] of due)
    for (const run of runs) {
      const own = reported.filter(({ set }) => runKey(set.application, run.image) === key);
      const subject = own.find(({ set }) => run.sets.includes(set.digest)) ?? own[0];
      if (subject !== undefined) subjects.set(subject, [...(subjects.get(subject) ?? []), run]);
    }
  return subjects;
}
