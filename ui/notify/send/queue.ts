// SPDX-License-Identifier: Apache-2.0
// Sends the queued messages of one receiver in their order, and decides when to try again. A message leaves the queue only after the
// receiver has accepted it, or after a day.
import { DAY_MS, MINUTE_MS } from '../../../base/units.ts';
import type { Log } from '../../../webhook/observability/log.ts';
import type { HeldProgress, Progress, Queued } from '../progress.ts';
import type { Failure, Send } from './attempt.ts';

const PAUSE_MS = { first: 1_000, most: 5 * MINUTE_MS } as const;

export interface QueueSettings {
  readonly held: HeldProgress;
  /** The name of the receiver's variable. */
  readonly name: string;
  /** A text says why nothing can be sent. */
  readonly send: Send | string;
  /** The origin of the web UI, if the server has one. */
  readonly origin: string | undefined;
  readonly now: () => Date;
  readonly log: Log;
  readonly signal: AbortSignal;
}

/** Returns the function that sends what is due. Calls must not overlap. It rejects if the progress cannot be stored. */
export function openQueue({
  held,
  name,
  send,
  origin,
  now,
  log,
  signal,
}: QueueSettings): () => Promise<void> {
  // These are not stored, so a restart tries again at once.
  let [failures, nextMs, isGone] = [0, 0, false];
  const tell = (level: 'info' | 'warn', message: string): void =>
    log({ level, event: 'notify', receiver: name, message });

  async function dropOld(): Promise<void> {
    const isOld = ({ queuedMs }: Queued): boolean => now().getTime() - queuedMs > DAY_MS;
    const old = held.current().queue.filter(isOld);
    if (old.length === 0) return;
    await held.update((before) => ({
      ...before,
      queue: before.queue.filter((one) => !old.includes(one)),
      dropped: before.dropped + old.length,
    }));
    tell('warn', `messages were given up after a day: ${old.length}`);
  }

  async function attempt(sender: Send, first: Queued): Promise<void> {
    const { path, ...message } = first.message;
    const failure = await sender(
      { ...message, url: origin && origin + path },
      now(),
      signal,
      first.deferred?.recipients,
    );
    if (signal.aborted && failure !== undefined) return;
    const nowMs = now().getTime();
    failures = failure === undefined || failure.kind === 'partly' ? 0 : failures + 1;
    nextMs = failures === 0 ? 0 : nowMs + Math.min(PAUSE_MS.most, PAUSE_MS.first * 2 ** (failures - 1));
    isGone = failure?.kind === 'gone';
    if (failure?.why !== held.current().failure)
      tell(failure === undefined ? 'info' : 'warn', failure?.why ?? 'it accepts messages again');
    await held.update((before) => afterAttempt(before, first, failure, nowMs));
    if (failure !== undefined) await dropOld();
  }

  return async () => {
    const fault = typeof send === 'string' ? send : undefined;
    if (fault !== held.current().fault) await held.update((before) => ({ ...before, fault }));
    if (typeof send === 'string' || isGone) return dropOld();
    while (held.isHeld() && !signal.aborted) {
      const { queue, notBeforeMs = 0 } = held.current();
      const first = queue.find(({ deferred }) => (deferred?.untilMs ?? 0) <= now().getTime());
      if (first === undefined || now().getTime() < Math.max(nextMs, notBeforeMs)) return;
      await attempt(send, first);
    }
  };
}

function afterAttempt(
  before: Progress,
  tried: Queued,
  failure: Failure | undefined,
  nowMs: number,
): Progress {
  const others = before.queue.filter((one) => one !== tried);
  const isSent = failure === undefined || failure.kind === 'partly';
  const deferred = { recipients: failure?.deferred ?? [], untilMs: nowMs + PAUSE_MS.most };
  const rest = deferred.recipients.length === 0 ? [] : [{ ...tried, deferred }];
  return {
    ...before,
    // A message that is refused for its content goes to the end, so that it does not hold up the others.
    queue: isSent ? [...others, ...rest] : failure.kind === 'message' ? [...others, tried] : before.queue,
    failure: failure?.why,
    notBeforeMs: failure?.retryAfterMs === undefined ? undefined : nowMs + failure.retryAfterMs,
  };
}
