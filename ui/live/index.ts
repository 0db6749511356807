// SPDX-License-Identifier: Apache-2.0
// The stream that tells live pages to load their content again. Its events carry no data, so they reveal nothing outside a scope.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Section, Site, StreamEvent, Updates } from '../site/index.ts';

export const EVENTS_PATH = '/ui/events';
const PAUSE_MS = 3_000;

export const liveSection = ({ updates }: Pick<Site, 'updates'>, pauseMs = PAUSE_MS): Section => ({
  routes: [
    {
      method: 'GET',
      path: EVENTS_PATH,
      handle: async ({ signal }) => ({ kind: 'events', events: changesOf(updates, pauseMs, signal) }),
    },
  ],
});

/** Yields one event for any number of changes, and then pauses. */
async function* changesOf(
  updates: Updates,
  pauseMs: number,
  signal: AbortSignal,
): AsyncGenerator<StreamEvent> {
  let next = Promise.withResolvers<void>();
  const wake = (): void => next.resolve();
  const stop = updates.listen(wake);
  signal.addEventListener('abort', wake);
  try {
    while (!signal.aborted) {
      await next.promise;
      if (signal.aborted) return;
      next = Promise.withResolvers();
      yield { event: 'changed', data: '' };
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
    }
  } finally {
    stop();
    signal.removeEventListener('abort', wake);
  }
}
