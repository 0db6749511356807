// SPDX-License-Identifier: Apache-2.0
// Runs the web UI in a worker thread, and restarts it with a growing pause when it ends. No failure of the thread reaches the webhook.

import type { Worker } from 'node:worker_threads';
import { errorField } from '../../base/error.ts';
import { startWorker, workerFile } from '../../base/threads/worker.ts';
import { unpackError } from '../../webhook/admission/packed_error.ts';
import { failureEvent, type Log } from '../../webhook/observability/log.ts';
import { SPARE_MIB, watchMemory } from '../jobs/memory.ts';
import type { FromSite, ListeningAddress, SiteData, ToSite } from './messages.ts';

const PAUSE_MS = { first: 250, most: 30_000 } as const;
/** After a thread has run this long, the pause before a restart is reset. */
const STEADY_MS = 60_000;
const CLOSE_MS = 5_000;
const YOUNG_MIB = 24;

export interface SiteThreadOptions {
  /** The current state of the server, for each start. */
  readonly data: () => SiteData;
  readonly heapMib: number;
  readonly log: Log;
  readonly onMessage: (message: FromSite) => void;
  /** Called when a later thread listens. */
  readonly onRestart: (listening: ListeningAddress) => void;
  readonly file?: URL;
}

export interface SiteThread extends ListeningAddress {
  tell(message: ToSite): void;
  close(): Promise<void>;
}

/** Resolves when the first thread listens. Rejects with its error if it cannot. */
export async function startThread(options: SiteThreadOptions): Promise<SiteThread> {
  const { log, file = workerFile('site_worker.ts', import.meta.url) } = options;
  let worker: Worker | undefined;
  let timer: NodeJS.Timeout | undefined;
  let pauseMs: number = PAUSE_MS.first;
  let isClosed = false;

  /** Resolves when the thread listens. `ended` resolves with the cause of its end. */
  function start(
    data: SiteData,
  ): Promise<{ readonly listening: ListeningAddress; readonly ended: Promise<unknown> }> {
    return new Promise((resolve, reject) => {
      const ended = Promise.withResolvers<unknown>();
      let cause: unknown = new Error('the thread has ended');
      const limits = { heapMib: options.heapMib + SPARE_MIB, youngHeapMib: YOUNG_MIB };
      // The driver of PostgreSQL reads PGPASSWORD and its other settings from the environment.
      const started = startWorker(file, { data, env: 'shared', ...limits });
      worker = started;
      watchMemory(started, options.heapMib, () => {
        cause = Object.assign(new Error('the thread has no memory left'), {
          code: 'ERR_WORKER_OUT_OF_MEMORY',
        });
        void started.terminate();
      });
      started.on('message', (message: FromSite) => {
        if ('failed' in message) cause = unpackError(message.failed);
        if ('failed' in message || 'isClosed' in message) void started.terminate();
        else if ('listening' in message) resolve({ listening: message.listening, ended: ended.promise });
        else options.onMessage(message);
      });
      started.on('error', (error) => {
        cause = error;
      });
      started.on('exit', () => {
        worker = undefined;
        reject(cause);
        ended.resolve(cause);
      });
    });
  }

  const first = await start(options.data());
  let sinceMs = performance.now();

  function again(cause: unknown): void {
    if (isClosed) return;
    if (performance.now() - sinceMs > STEADY_MS) pauseMs = PAUSE_MS.first;
    const isFull = errorField(cause, 'code') === 'ERR_WORKER_OUT_OF_MEMORY';
    const full = isFull ? { message: `the web UI has used up its ${options.heapMib} MiB of memory` } : {};
    log(failureEvent(cause, { about: 'ui', restartInMs: pauseMs, ...full }));
    timer = setTimeout(() => void restart().then(again, again), pauseMs);
    pauseMs = Math.min(2 * pauseMs, PAUSE_MS.most);
  }

  async function restart(): Promise<unknown> {
    sinceMs = performance.now();
    const data = options.data();
    const { listening, ended } = await start({
      ...data,
      exposure: data.exposure && { ...data.exposure, port: first.listening.port },
    });
    options.onRestart(listening);
    return ended;
  }

  void first.ended.then(again);
  return {
    ...first.listening,
    tell: (message) => {
      const channels = 'channel' in message ? [message.channel] : [];
      // While the thread restarts, a caller gets a closed connection at once.
      if (worker === undefined) channels[0]?.close();
      worker?.postMessage(message, channels);
    },
    async close() {
      isClosed = true;
      clearTimeout(timer);
      const last = worker;
      if (last === undefined) return;
      const message: ToSite = { subject: 'close' };
      last.postMessage(message);
      // A thread that waits inside a system call cannot be ended, so nobody waits for that.
      await new Promise((resolve) => {
        timer = setTimeout(() => resolve(void last.terminate()), CLOSE_MS);
        last.once('exit', resolve);
      });
      clearTimeout(timer);
    },
  };
}
