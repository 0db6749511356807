// SPDX-License-Identifier: Apache-2.0
// Decides whether a freeze keeps a set from starting. The webhook goes by its own Project and its own clock, so it does not matter when the
// set was allowed, or which time its record states.
import { HOUR_MS } from '../../../base/units.ts';
import type { Environment } from '../../config/project.ts';
import type { Freeze } from '../../process/facts.ts';
import { freezesAt } from '../../process/freeze.ts';
import type { ApprovedSet } from '../bundle/set.ts';
import { isSecretId } from '../drift/inspection.ts';
import { isHook } from '../ids.ts';
import type { Situation } from '../situation.ts';

type Moment = Pick<Situation, 'environment' | 'timeline' | 'now'>;

/** The freezes in force that stop a set: no lift covers them, and the set was not under way when they began. */
export const stoppingFreezes = (set: ApprovedSet, situation: Moment): readonly Freeze[] =>
  freezesAt(situation.environment.freezes, situation.now).filter(
    (freeze) => !isLifted(freeze, set) && !wasUnderWay(set, freeze, situation),
  );

/** Whether a verified lift of the set covers exactly this occurrence of a freeze. */
export const isLifted = ({ reason, start, end }: Freeze, { liftedFreezes = [] }: ApprovedSet): boolean =>
  liftedFreezes.some((one) => one.reason === reason && one.start === start && one.end === end);

/** An environment as it would be without its freezes. */
export function thawed(environment: Environment): Environment {
  if (environment.freezes === undefined) return environment;
  const { freezes: _, ...rest } = environment;
  return rest;
}

/** An admission is recorded at most this long after it was checked. */
const RECORDING_MS = 2_000;
/** An admitted object is read back within this time, unless the API server has refused it. */
const READ_BACK_MS = 60_000;
/** The hooks of a set may run this far into a freeze. */
const HOOKS_MS = HOUR_MS;

/**
 * Whether a set that has not started yet was being applied when a freeze began: an object had just been admitted, or a hook had been stored.
 * Both are limited in time, so that repeating a write which the API server refuses keeps no way open.
 */
function wasUnderWay(set: ApprovedSet, freeze: Freeze, { timeline, now }: Moment): boolean {
  const admitted = timeline.admitted.get(set.digest);
  if (admitted === undefined || admitted.time <= (timeline.started.get(set.digest)?.time ?? '')) return false;
  const startMs = Date.parse(freeze.start);
  if (Date.parse(admitted.since) >= startMs + RECORDING_MS) return false;
  const ageMs = now.getTime() - Math.min(startMs, Date.parse(admitted.time));
  const hasRun = (id: string, digest: string): boolean => {
    const last = (isSecretId(id) ? timeline.seen : timeline.stored).get(id);
    return last?.digest === digest && last.time >= admitted.since;
  };
  return (
    ageMs < READ_BACK_MS ||
    (ageMs < HOOKS_MS && [...set.objects].some(([id, one]) => hasRun(id, one.digest) && isHook(one)))
  );
}
