// SPDX-License-Identifier: Apache-2.0
// Small helpers for background work: time limits on waiting, a queue, and repetition.
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Waits for work, but at most `ms`. Rejects if the work fails within that time. The work is not cancelled, and the timer never keeps the
 * process alive.
 */
export const waitAtMost = <T>(work: Promise<T> | undefined, ms: number): Promise<T | undefined> =>
  Promise.race([work, sleep(ms, undefined, { ref: false })]);

/** Waits for work, and rejects with `late()` if that takes longer than `ms`. The work is not cancelled. */
export function failAfter<T>(work: Promise<T>, ms: number, late: () => Error): Promise<T> {
  const { promise: deadline, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(late()), ms);
  return Promise.race([work, deadline]).finally(() => clearTimeout(timer));
}

/** Returns a function that runs tasks one after the other, in the order of the calls. A task that fails does not stop the next one. */
export function oneAtATime(): <T>(task: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (task) => {
    const next = last.then(task);
    last = next.catch(() => undefined);
    return next;
  };
}

/**
 * Runs `turn` again and again, first after `firstMs`. Each turn returns the pause before the next one, and must not reject. The timer never
 * keeps the process alive. Returns a function that ends the repetition.
 */
export function repeat(firstMs: number, turn: () => Promise<number>): () => void {
  let isStopped = false;
  let timer: NodeJS.Timeout | undefined;
  const next = (ms: number): void => {
    if (!isStopped) timer = setTimeout(() => void turn().then(next), ms).unref();
  };
  next(firstMs);
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}

/** Runs work one call at a time. All calls during a run share the next run, so each caller sees what happened before its call. */
export function sharedRuns(work: () => Promise<void>): () => Promise<void> {
  let running: Promise<void> = Promise.resolve();
  let waiting: Promise<void> | undefined;
  return () => {
    waiting ??= running.then(() => {
      waiting = undefined;
      const run = work();
      // A failure belongs to the callers of this run, and must not keep the next one from starting.
      running = run.catch(() => undefined);
      return run;
    });
    return waiting;
  };
}
