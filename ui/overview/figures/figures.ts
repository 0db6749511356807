// SPDX-License-Identifier: Apache-2.0
// Computes the figures about delivery for one visitor: it chooses the environments, and adds up their occurrences by team and by week.
import { DAY_MS } from '../../../base/units.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import { allEnvironments, environmentAnywhere, teamOf } from '../../../engine/config/environments.ts';
import type { Project } from '../../../engine/config/project.ts';
import type { Figures, FigureValues, PeriodFigures } from '../../../reports/summary/figures.ts';
import { isBeforeProduction, orderOf } from '../../../reports/tiers.ts';
import { followKeys } from '../../changes/index.ts';
import { dateOf, dayOf, field, mondayOf, visibleEnvironments } from '../../records/index.ts';
import { type Milestone, NO_OWNER, type Scope, type Site } from '../../site/index.ts';
import { truncationOf } from '../summary/health.ts';
import { byName } from '../summary/organisation.ts';
import { unreadIn } from '../summary/summaries.ts';
import { type Occurrence, occurrencesOf, type Surroundings } from './occurrences.ts';
import { verifiedMilestones } from './verified.ts';

/** The way of a change may have begun this long before the first week. */
const EARLIER_MS = 90 * DAY_MS;

export interface FiguresOptions {
  /** Everything that the visitor may see, also if `environment` is set: the way of an image begins in another one. */
  readonly scope: Scope;
  readonly environment: string | undefined;
  readonly team: string | undefined;
  readonly weeks: number;
  readonly now: Date;
}

/** Rejects with {UiError} UI_UNAVAILABLE while the index is rebuilt */
export async function figuresOf(site: Site, options: FiguresOptions): Promise<Figures> {
  const { scope, environment, team, weeks, now } = options;
  const keys = await followKeys(site)();
  const incomplete = unreadIn(site, await truncationOf(site));
  const visible = visibleEnvironments(site, scope);
  const chosen = environment === undefined ? lastOf(visible, keys.project) : [environment];
  const counted = new Set(chosen.filter((name) => team === undefined || (teamOf({ name }) ?? team) === team));
  const mondays = Array.from(
    { length: weeks },
    (_, week) => mondayOf(dayOf(now.getTime())) - 7 * (weeks - 1 - week),
  );
  const from = (mondays[0] ?? 0) * DAY_MS;
  const { verified, unverified } = await verifiedMilestones(site.records, keys, {
    environments: new Set(visible),
    from: from - EARLIER_MS,
    to: now.getTime(),
  });
  const around = await surroundingsOf(site, keys.project, verified, counted);
  const all = [...occurrencesOf(verified, around), ...unverified.map(leftOut)].filter(
    (one) =>
      one.at >= from &&
      counted.has(one.environment) &&
      (team === undefined || team === (one.team ?? NO_OWNER)),
  );
  const teams = [...Map.groupBy(all, (one) => one.team)]
    .map(([name, own]) => ({ ...field('name', name), ...periodOf(own, mondays) }))
    .sort((a, b) => b.total.changes - a.total.changes || byName(a, b));
  return {
    time: now.toISOString(),
    incomplete,
    environments: [...counted],
    ...periodOf(all, mondays),
    teams,
  };
}

/** An environment as a list of one, because the functions about tiers search their list. */
const declared = (project: Project | undefined, name: string) =>
  [(project && environmentAnywhere(project, name)) ?? []].flat();

/** The environments that may serve customers. A visitor who sees none of them gets the figures of all that they see. */
function lastOf(visible: readonly string[], project: Project | undefined): readonly string[] {
  const last = visible.filter((name) => !isBeforeProduction(name, declared(project, name)));
  return last.length > 0 ? last : visible;
}

async function surroundingsOf(
  { people }: Site,
  project: Project | undefined,
  milestones: readonly Milestone[],
  counted: ReadonlySet<string>,
): Promise<Surroundings> {
  const approved = milestones.filter(
    (one) => one.kind === 'check' && counted.has(one.environment) && one.approvals.length > 0,
  );
  const times = new Map<string, number>();
  for (const name of new Set(approved.map(({ environment }) => environment)))
    for (const one of (await people.gathered(name)).signed)
      if (one.kind === 'approval') times.set(one.id, Date.parse(one.statement.predicate.time));
  const order = orderOf(project ? allEnvironments(project) : []);
  return {
    isProtected: (name) => declared(project, name).some(isProtected),
    // Teams may run the same image, such as a database. Another team's environment therefore does not count as an earlier step.
    isBefore: (earlier, name) =>
      declared(project, name).some(({ promotion }) => promotion?.from.includes(earlier)) ||
      (teamOf({ name: earlier }) === teamOf({ name }) && order(earlier) < order(name)),
    approvedAt: (id) => times.get(id),
  };
}

/** Nothing that an unverified statement says is believed, not even its team. */
const leftOut = ({ environment, at }: Milestone): Occurrence => ({
  ...{ environment, at, team: teamOf({ name: environment }) },
  counts: ['unverified'],
});

function periodOf(occurrences: readonly Occurrence[], mondays: readonly number[]): PeriodFigures {
  const byWeek = Map.groupBy(occurrences, ({ at }) => mondayOf(dayOf(at)));
  return {
    total: valuesOf(occurrences),
    weeks: mondays.map((monday) => ({ from: dateOf(monday), ...valuesOf(byWeek.get(monday) ?? []) })),
  };
}

function valuesOf(occurrences: readonly Occurrence[]): FigureValues {
  const counts = {
    changes: 0,
    rollbacks: 0,
    waivers: 0,
    breakGlass: 0,
    lifts: 0,
    drift: 0,
    withoutRecord: 0,
    unverified: 0,
  };
  for (const one of occurrences) for (const name of one.counts) counts[name] += 1;
  const toProduction = occurrences.flatMap((one) => one.toProduction ?? []);
  const toApproval = occurrences.flatMap((one) => one.toApproval ?? []);
  return {
    ...counts,
    ...(counts.changes > 0 && { rollbackShare: counts.rollbacks / counts.changes }),
    promoted: toProduction.length,
    ...field('secondsToProduction', medianSeconds(toProduction)),
    approved: toApproval.length,
    ...field('secondsToApproval', medianSeconds(toApproval)),
  };
}

/** Of an even number of values, the median is the mean of the two in the middle. */
function medianSeconds(lengths: readonly number[]): number | undefined {
  const sorted = lengths.toSorted((a, b) => a - b);
  const [low, high] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return low === undefined || high === undefined ? undefined : Math.round((low + high) / 2_000);
}
