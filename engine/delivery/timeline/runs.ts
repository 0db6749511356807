// SPDX-License-Identifier: Apache-2.0
// Joins the sightings of one image to a run, and says when that run must be signed: at its start, when it reaches a soak, and at its end.
// Only observed time counts. A replica therefore continues a signed run only if it has watched since before that run's `until`.
import type { ImageRun } from '../../process/facts.ts';
import type { Sighting } from './running.ts';

/** A run that this replica watches. */
export interface WatchedRun {
  readonly run: ImageRun;
  /** When this replica first saw the image run. The run may be older, if another replica has signed it. */
  readonly since: string;
  readonly streak: string;
}

/** What is known about one image of one application at one moment. */
export interface RunMoment {
  /** Undefined if no set in force wants the image. */
  readonly sighting: Sighting | undefined;
  readonly watched: WatchedRun | undefined;
  /** The signed runs that have not ended, and the `until` of the last one that has. */
  readonly open: readonly ImageRun[];
  readonly endedUntil: string | undefined;
  readonly now: Date;
  /** The soaks that later environments want. */
  readonly soaksMs: readonly number[];
  /** How long an update or a scaling may take. */
  readonly patienceMs: number;
  readonly isRevoked: (record: string) => boolean;
  /** Whether another replica may be watching. A run that this one cannot vouch for then stays open. */
  readonly mayBeWatched: boolean;
  /** Another replica needs to know that the run went on until this time. */
  readonly wantedUntil: string | undefined;
}

export interface RunStep {
  readonly watched?: WatchedRun;
  /** The runs to sign. */
  readonly due: readonly ImageRun[];
  /** Set if a signed run ends before this replica's watch began. Another replica may know more. */
  readonly hasGap?: true;
}

/** A run lists its sets, so a new one begins after this many. A run that is still soaking may have more. */
const MOST_SETS = { soaked: 20, soaking: 500 } as const;

/** The next state of a run. */
export function stepRun(moment: RunMoment): RunStep {
  const { sighting, open, endedUntil = '', mayBeWatched } = moment;
  // Another replica may have seen a break.
  const before =
    moment.watched !== undefined && moment.watched.run.from > endedUntil ? moment.watched : undefined;
  const ended = endOf(before, moment);
  if (ended === 'unobserved' && mayBeWatched) return { due: [] };
  if (ended !== undefined || sighting === undefined) {
    const extended = (run: ImageRun): ImageRun =>
      before !== undefined && continues(before, run, moment) ? joined(run, before.run) : run;
    return { due: open.map((run) => ({ ...extended(run), ended: ended ?? 'replaced' })) };
  }
  const watched = advanced(before ?? begun(sighting, moment), sighting, moment.now);
  const [signed] = open
    .filter((run) => continues(watched, run, moment))
    .sort((a, b) => (a.from < b.from ? -1 : 1));
  if (signed !== undefined) {
    const run = joined(signed, watched.run);
    return { watched: { ...watched, run }, due: isDue(signed, run, moment) ? [run] : [] };
  }
  if (open.length > 0 && mayBeWatched) return { watched, due: [], hasGap: true };
  return { watched, due: [...open.map((run) => ({ ...run, ended: 'unobserved' }) as const), watched.run] };
}

/** Why the image has no run now, or why the watched run is over. */
function endOf(watched: WatchedRun | undefined, moment: RunMoment): ImageRun['ended'] {
  const { sighting, now, patienceMs, soaksMs, isRevoked } = moment;
  if (sighting === undefined) return 'replaced';
  const { state } = sighting;
  if (state !== 'ready' && state !== 'changing') return state;
  if (watched === undefined) return state === 'changing' ? 'unobserved' : undefined;
  const { run } = watched;
  const mostSets = lengthMs(run) >= Math.max(...soaksMs) ? MOST_SETS.soaked : MOST_SETS.soaking;
  if (!isAlike(run, sighting) || run.records.some(isRevoked) || run.records.length > mostSets)
    return 'replaced';
  const isStuck = state === 'changing' && now.getTime() - Date.parse(run.until) > patienceMs;
  return isStuck || sighting.streak !== watched.streak ? 'unready' : undefined;
}

function begun({ image, workloads, how, streak }: Sighting, { now, endedUntil }: RunMoment): WatchedRun {
  const earliestMs = endedUntil === undefined ? 0 : Date.parse(endedUntil) + 1;
  const from = new Date(Math.max(now.getTime(), earliestMs)).toISOString();
  return { since: from, streak, run: { image, workloads, how, from, until: from, sets: [], records: [] } };
}

/** The time of an update or a scaling counts only once all pods are available again. */
function advanced(watched: WatchedRun, { state, sets, records }: Sighting, now: Date): WatchedRun {
  const until = state === 'ready' ? now.toISOString() : watched.run.until;
  return { ...watched, run: joined(watched.run, { until, sets, records }) };
}

const continues = ({ run, since }: WatchedRun, signed: ImageRun, { isRevoked }: RunMoment): boolean =>
  signed.until >= since && isAlike(signed, run) && !signed.records.some(isRevoked);

const joined = (run: ImageRun, more: Pick<ImageRun, 'until' | 'sets' | 'records'>): ImageRun => ({
  ...run,
  until: more.until > run.until ? more.until : run.until,
  sets: [...new Set([...run.sets, ...more.sets])],
  records: [...new Set([...run.records, ...more.records])],
});

type RunKind = Pick<ImageRun, 'how' | 'workloads'>;

const isAlike = (a: RunKind, b: RunKind): boolean =>
  a.how === b.how && a.workloads.join('\n') === b.workloads.join('\n');

export const lengthMs = ({ from, until }: ImageRun): number => Date.parse(until) - Date.parse(from);

const isDue = (signed: ImageRun, run: ImageRun, { soaksMs, wantedUntil = '' }: RunMoment): boolean =>
  soaksMs.some((ms) => lengthMs(signed) < ms && ms <= lengthMs(run)) ||
  (signed.until < wantedUntil && wantedUntil <= run.until);
