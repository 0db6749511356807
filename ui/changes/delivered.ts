// SPDX-License-Identifier: Apache-2.0
// Finds the stage of a change in a protected environment. The webhook signs a timeline of the sets of objects that started, were applied
// and were replaced in its cluster, and this file reads the stage from those timelines.
import type { EventOf } from '../../engine/delivery/timeline/events.ts';
import { endOfSet, isInForce, type Timeline } from '../../engine/delivery/timeline/timeline.ts';
import { plural } from '../../reports/html/report/words.ts';
import type { ClusterTimeline } from '../../reports/summary/drift.ts';
import type { ChangeStep } from '../site/index.ts';
import type { ChangeContext } from './context.ts';
import { listedNames } from './names.ts';
import { reportOf, type TimelineReport } from './reports.ts';
import type { StageResult } from './stage_result.ts';
import { eventsAt } from './timelines.ts';

const APPLIED: Readonly<Record<EventOf<'started'>['how'], string>> = {
  applied: 'applied',
  'rolled-back': 'applied again by a rollback',
  adopted: 'adopted',
  reinstated: 'reinstated',
};

function appliedSteps(timeline: Timeline, set: string): readonly ChangeStep[] {
  const [start, report] = [timeline.started.get(set), reportOf(timeline, set)];
  if (start === undefined) return [];
  if (report === undefined) return [{ step: 'applied', time: start.time, text: 'started' }];
  const { status, time, completeAt, readyAt } = report;
  if (status === 'partial') return [{ step: 'applied', time, text: 'partly applied' }];
  if (status === 'admitted') return [{ step: 'applied', time, text: 'admitted, not confirmed' }];
  const isUnconfirmed = status === 'complete' && completeAt === undefined;
  return [
    {
      step: 'applied',
      time: completeAt ?? time,
      text: `${APPLIED[start.how]}${isUnconfirmed ? ', not confirmed' : ''}`,
    },
    ...(readyAt === undefined ? [] : [{ step: 'ready', time: readyAt, text: 'ready' } as const]),
  ];
}

/** The stage of a set that is in force in one cluster: `applying` until the webhook reports that every object has arrived. */
function inForce(timeline: Timeline, set: string): StageResult {
  const [report, steps] = [reportOf(timeline, set), appliedSteps(timeline, set)];
  if (report === undefined)
    return { stage: 'applying', note: 'The webhook has admitted its first objects.', steps };
  if (report.status === 'partial') {
    const note = `It is partly applied: ${plural(report.missing, 'object')} did not arrive as approved.`;
    return {
      stage: 'applying',
      note,
      remedy: 'apply the whole set again, and read the denials if that fails',
      steps,
    };
  }
  if (report.status === 'admitted')
    return {
      stage: 'admitted',
      note: 'The webhook has admitted all its objects, but nothing confirms that the cluster has stored them.',
      remedy: 'start countersign serve with --in-cluster or --kubeconfig, so that it can read objects back',
      steps,
    };
  if (report.status === 'extra') {
    const note = `All its objects have arrived, but ${plural(report.extra, 'object')} should be gone.`;
    return { stage: 'applied', note, remedy: 'delete the objects that are left over', steps };
  }
  return {
    stage: 'applied',
    note: completeNote(report, timeline.started.get(set)?.how === 'adopted'),
    steps,
  };
}

function completeNote({ completeAt, readyAt }: TimelineReport, isAdopted: boolean): string {
  if (completeAt === undefined)
    return `${isAdopted ? 'It was adopted as it ran' : 'The webhook has admitted all its objects as approved'}. An earlier release said so, and read nothing back.`;
  const ready = readyAt === undefined ? 'Its workloads are not ready yet.' : 'It became ready.';
  return `It is complete: the server has read its objects back from the cluster, as approved. ${ready}`;
}

/** The stage of a set that the set `by` has replaced. It is a rollback if `by` started as one, or was approved before this set. */
function ended(timeline: Timeline, { set, by, time, approvedAt }: EventOf<'replaced'>): StageResult {
  const next = timeline.started.get(by);
  const isRollback =
    (next?.how === 'rolled-back' && next.time === time) ||
    approvedAt < (timeline.started.get(set)?.approvedAt ?? '');
  const [stage, text, note] = isRollback
    ? (['rolled-back', 'rolled back', 'It was rolled back to an earlier change.'] as const)
    : (['superseded', 'superseded', 'A newer change has replaced it in the cluster.'] as const);
  const steps = [...appliedSteps(timeline, set), { step: stage, time, text }];
  return { stage, note, steps, successor: by, endedAt: Date.parse(time) };
}

const namesOf = (timelines: readonly ClusterTimeline[]): string =>
  listedNames(timelines.map(({ cluster }) => cluster.name ?? 'a cluster without a name'));

/** The stage of a set; undefined if it never started. If it is in force in several clusters, the least advanced one counts. */
export async function stageFromTimelines(
  context: ChangeContext,
  set: string,
): Promise<StageResult | undefined> {
  const { timelines } = context;
  const live = timelines.filter(({ timeline }) => isInForce(timeline, set));
  const results = live.map(({ timeline }) => inForce(timeline, set));
  const result =
    results.find(({ stage }) => stage === 'applying') ??
    results.find(({ stage }) => stage === 'admitted') ??
    results[0];
  const others = timelines.filter((one) => !live.includes(one));
  if (result !== undefined && others.length > 0)
    return {
      ...result,
      note: `${result.note} It is in force in ${namesOf(live)}, and not in ${namesOf(others)}.`,
    };
  if (result !== undefined) return result;
  for (const { timeline } of timelines) {
    const end = endOfSet(timeline, set);
    if (end !== undefined) return ended(timeline, end);
  }
  return endedLongAgo(context, set);
}

/** A timeline drops a set once a rollback to it is no longer allowed. The statement of its start stays in the ledger. */
async function endedLongAgo(
  { site, environment, keys }: ChangeContext,
  set: string,
): Promise<StageResult | undefined> {
  const { records } = site.records.list({ scope: [environment], kind: 'delivery-event', set }, { limit: 5 });
  for (const { entry } of records) {
    const events = (await eventsAt(site.records, entry, keys))?.events ?? [];
    const time = events.find((event) => event.kind === 'started' && event.set === set)?.time;
    if (time === undefined) continue;
    const steps: readonly ChangeStep[] = [
      { step: 'applied', time, text: 'started' },
      { step: 'superseded', text: 'superseded' },
    ];
    const note = 'It was in force once, and has ended long ago or with its cluster.';
    return { stage: 'superseded', note, steps, endedAt: Date.parse(time) };
  }
  return undefined;
}
