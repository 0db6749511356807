// SPDX-License-Identifier: Apache-2.0
// Turns verified milestones into the things that the figures count: changes with their times and exceptions, uses of break-glass, and drift.
import { teamOf } from '../../../engine/config/environments.ts';
import { splitObjectId } from '../../../engine/delivery/ids.ts';
import type { CheckMilestone, Milestone, StartMilestone } from '../../site/index.ts';

/** One thing that happened. It adds 1 to each figure in `counts`. The lengths of time are in milliseconds. */
export interface Occurrence {
  readonly environment: string;
  readonly at: number;
  readonly team: string | undefined;
  readonly counts: readonly (
    | CheckMilestone['exceptions'][number]
    | 'changes'
    | 'rollbacks'
    | 'drift'
    | 'withoutRecord'
    | 'unverified'
  )[];
  readonly toProduction?: number | undefined;
  readonly toApproval?: number | undefined;
}

/** What the Project and its people's statements add to the milestones. */
export interface Surroundings {
  /** Whether the environment requires records, so that its server states when a set starts. */
  isProtected(environment: string): boolean;
  /** Whether an image in the environment `earlier` is on its way to `environment`. */
  isBefore(earlier: string, environment: string): boolean;
  /** When an approval was signed, by its id. */
  approvedAt(id: string): number | undefined;
}

/** Each replica dates a drift by the moment at which it has noticed it. */
const SAME_DRIFT_MS = 60_000;

const keyOf = (...parts: readonly (string | number | undefined)[]): string => parts.join('\n');

/** Everything that happened, given the milestones in the order of their times. */
export function occurrencesOf(milestones: readonly Milestone[], around: Surroundings): readonly Occurrence[] {
  const checks = milestones.filter((one) => one.kind === 'check');
  const byRecord = new Map(checks.map((one) => [keyOf(one.environment, one.record), one]));
  const bySet = Map.groupBy(checks, ({ environment, set }) => keyOf(environment, set));
  const sinceFirst = followImages(around);
  const changes = changesIn(milestones, around).map(
    ({ environment, at, record, set, isRollback }): Occurrence => {
      const check = byRecord.get(keyOf(environment, record));
      const place = { environment, at, team: teamOf({ name: environment }) ?? check?.team };
      const toProduction = sinceFirst(environment, at, check?.images ?? []);
      // A rollback returns to an earlier record, whose wait and exceptions were counted then.
      if (isRollback) return { ...place, counts: ['changes', 'rollbacks'] };
      if (check === undefined) return { ...place, counts: ['changes', 'withoutRecord'] };
      const toApproval = waitOf(check, bySet.get(keyOf(environment, set)) ?? [], around);
      return { ...place, counts: ['changes', ...check.exceptions], toProduction, toApproval };
    },
  );
  // Each replica states a drift, and a break-glass lets many writes in.
  const others: Occurrence[] = [];
  const counted = new Map<string, number>();
  for (const one of milestones) {
    if (one.kind !== 'drift' && one.kind !== 'break-glass') continue;
    const { environment, at } = one;
    const [key, team, count] =
      one.kind === 'drift'
        ? ([
            keyOf(environment, one.object),
            bySet.get(keyOf(environment, one.set))?.[0]?.team ??
              (splitObjectId(one.object).namespace || undefined),
            'drift',
          ] as const)
        : ([keyOf(environment, one.id, one.team), one.team, 'breakGlass'] as const);
    const before = counted.get(key);
    if (before !== undefined && (one.kind === 'break-glass' || at - before < SAME_DRIFT_MS)) continue;
    counted.set(key, at);
    others.push({ environment, at, team: teamOf({ name: environment }) ?? team, counts: [count] });
  }
  return [...changes, ...others];
}

/**
 * Each change once, although every replica and cluster states its start. Where no record is required, nothing states a start, so the first
 * check that allows a set stands for it.
 */
function changesIn(
  milestones: readonly Milestone[],
  { isProtected }: Surroundings,
): readonly (StartMilestone | CheckMilestone)[] {
  const starts = milestones.filter((one) => one.kind === 'start');
  const started = new Set(starts.map(({ environment, set }) => keyOf(environment, set)));
  const seen = new Set<string>();
  const latest = new Map<string, string>();
  return milestones
    .filter((one) => one.kind === 'start' || one.kind === 'check')
    .filter((one) => {
      const { environment, set, record, application, isRollback } = one;
      const isCheck = one.kind === 'check';
      if (isCheck && (!one.isAllow || isProtected(environment) || started.has(keyOf(environment, set))))
        return false;
      const [own, line] = [keyOf(environment, isCheck ? set : record), keyOf(environment, application)];
      if (latest.get(line) === set || (seen.has(own) && !isRollback)) return false;
      seen.add(own);
      latest.set(line, set);
      return true;
    });
}

/**
 * Returns the function that takes each change in the order of time. It gives the time since an earlier environment first had one of the
 * change's new images. The soaks in the record tell this for environments of other clusters.
 */
function followImages({ isBefore }: Surroundings) {
  const arrivals = new Map<string, Map<string, number>>();
  return (environment: string, at: number, images: CheckMilestone['images']): number | undefined => {
    let first = Infinity;
    for (const { digest, since = Infinity, isKnown } of images) {
      const own = arrivals.get(digest) ?? new Map<string, number>();
      if (own.has(environment)) continue;
      arrivals.set(digest, own.set(environment, at));
      if (isKnown) continue;
      first = Math.min(first, since);
      for (const [earlier, time] of own) if (isBefore(earlier, environment)) first = Math.min(first, time);
    }
    return first <= at ? at - first : undefined;
  };
}

/**
 * The time from the first check that lacked an approval to the last approval that the record counts. A soak or a freeze after that is no
 * wait for approval. If an approval's file is gone, the first check that lacked none gives the end.
 */
function waitOf(
  release: CheckMilestone,
  checks: readonly CheckMilestone[],
  { approvedAt }: Surroundings,
): number | undefined {
  const earlier = checks.filter(({ at }) => at <= release.at);
  // An earlier release of the same set had a wait of its own.
  const own = earlier.slice(
    earlier.findLastIndex((one) => one.isAllow && one !== release && one.at < release.at) + 1,
  );
  const asked = (own.some((one) => one.lacksApproval) ? own : earlier).find((one) => one.lacksApproval);
  if (asked === undefined || release.approvals.length === 0) return undefined;
  const counted = earlier.find((one) => one.at >= asked.at && !one.lacksApproval) ?? release;
  const given = Math.max(...release.approvals.map((id) => approvedAt(id) ?? counted.at));
  return Math.max(0, Math.min(given, release.at) - asked.at);
}
