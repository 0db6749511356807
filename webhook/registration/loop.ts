// SPDX-License-Identifier: Apache-2.0
// Runs one pass after the other: at once when something has changed, and otherwise at intervals.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Progress } from './keeper.ts';

export interface Loop {
  /** Asks for a pass soon. */
  wake(): void;
  /** Resolves when the running pass has ended, or after two seconds. */
  stop(): Promise<void>;
}

/** The pause after a pass. The one for `settled` is how long a new CustomResourceDefinition may go unnoticed. */
const PAUSE_MS: Readonly<Record<Progress | 'failed', number>> = {
  stale: 0,
  waiting: 1000,
  failed: 2000,
  settled: 15_000,
};
/** The least pause, so that a flood of changes cannot become a flood of requests. */
const LEAST_MS = 50;
const STOP_MS = 2000;

export function startLoop(pass: () => Promise<Progress>, onError: (error: unknown) => void): Loop {
  let isStopped = false;
  let woken = new AbortController();
  const run = async (): Promise<void> => {
    while (!isStopped) {
      woken = new AbortController();
      const progress = await pass().catch((error: unknown) => {
        if (!isStopped) onError(error);
        return 'failed' as const;
      });
      await sleep(PAUSE_MS[progress], undefined, { signal: woken.signal }).catch(() => undefined);
      await sleep(LEAST_MS);
    }
  };
  const running = run();
  return {
    wake: () => woken.abort(),
    stop: () => {
      isStopped = true;
      woken.abort();
      return briefly(running);
    },
  };
}

/** Waits for work, but not for long and without its error. A server must be able to stop while the API server is down. */
export async function briefly(work: Promise<unknown>): Promise<void> {
  await Promise.race([work.catch(() => undefined), sleep(STOP_MS, undefined, { ref: false })]);
}
