// SPDX-License-Identifier: Apache-2.0
// The detector of stuck controllers.
import { setTimeout as sleep } from 'node:timers/promises';

/** A controller counts as stuck if a goal stays open for longer than this, not counting the time of blocking faults. */
export const STUCK_SECONDS = 30;

/** A state that Kubernetes' controllers must bring about. Both steps are repeated until they succeed. */
export interface Goal {
  readonly ask: () => Promise<unknown>;
  readonly isReached: () => Promise<boolean>;
}

/** How long one goal took. */
export interface Wait {
  readonly name: string;
  /** Without the time of blocking faults. */
  readonly seconds: number;
  /** With that time. */
  readonly wholeSeconds: number;
  /** The last round of faults that began before the goal was reached or given up. */
  readonly round: number;
  readonly lastError: string | undefined;
}

/** Times goals by a clock that stands still during blocking faults. */
export interface Progress {
  readonly pursue: (name: string, goal: Goal) => Promise<void>;
  /** Stops the clock while `fault` lasts. */
  readonly excuse: (fault: Promise<void>) => Promise<void>;
  readonly beginRound: (round: number) => void;
  /** Waits for the goals that are open now. */
  readonly settle: () => Promise<void>;
  readonly waits: readonly Wait[];
}

/** Starts the clock. A goal is given up after `giveUpSeconds`, which must be above the limit. */
export function startProgress(giveUpSeconds: number): Progress {
  const waits: Wait[] = [];
  const open = new Set<Promise<void>>();
  let [faults, counted, since, round] = [0, 0, performance.now(), 0];
  const now = (): number => (counted + (faults > 0 ? 0 : performance.now() - since)) / 1000;
  const countFault = (step: number): void => {
    [counted, since] = [now() * 1000, performance.now()];
    faults += step;
  };
  const time = async (name: string, goal: Goal): Promise<void> => {
    const [began, wholeBegan] = [now(), performance.now()];
    let lastError: string | undefined;
    for (const step of [() => goal.ask().then(() => true), goal.isReached]) {
      const attempt = (): Promise<boolean> =>
        step().catch((error: unknown) => {
          lastError = String(error);
          return false;
        });
      while (!(await attempt()) && now() - began <= giveUpSeconds) await sleep(500);
    }
    waits.push({
      name,
      seconds: now() - began,
      wholeSeconds: (performance.now() - wholeBegan) / 1000,
      round,
      lastError,
    });
  };
  return {
    waits,
    pursue: async (name, goal) => {
      const timed = time(name, goal);
      open.add(timed);
      await timed;
      open.delete(timed);
    },
    excuse: (fault) => {
      countFault(1);
      return fault.finally(() => countFault(-1));
    },
    beginRound: (next) => {
      round = next;
    },
    settle: async () => void (await Promise.all(open)),
  };
}

/** One line for each goal that took too long. */
export function stuckGoals(waits: readonly Wait[]): string[] {
  return waits
    .filter(({ seconds }) => seconds > STUCK_SECONDS)
    .map(
      ({ name, seconds, round, lastError }) =>
        `${name}: ${seconds.toFixed(1)} s in round ${round}${lastError === undefined ? '' : `; ${lastError}`}`,
    );
}
