// SPDX-License-Identifier: Apache-2.0
// The polling loop of `wait`. It ends when all sources report the change as applied, when one keeps reporting a failure, or when the time
// is up.
import { setTimeout as sleep } from 'node:timers/promises';
import { codeOf, messageOf } from '../../base/error.ts';
import { oneLine } from '../../base/escape/log.ts';
import type { Progress } from '../../engine/delivery/gitops/index.ts';
import type { Io } from '../io.ts';

/** A source of progress: the webhook's statements, or the status of Flux or Argo CD. */
export interface ProgressSource {
  /** Such as `ledger` or `Kustomization/flux-system/shop`. */
  readonly name: string;
  look(): Promise<Progress>;
  close(): Promise<void> | void;
}

export interface SourceProgress extends Progress {
  readonly source: string;
}

/** The end of a wait, with the last report of each source. */
export interface WaitOutcome {
  readonly result: Exclude<Progress['state'], 'waiting'> | 'timed-out';
  readonly seconds: number;
  readonly sources: readonly SourceProgress[];
}

export interface FollowOptions {
  readonly sources: readonly ProgressSource[];
  readonly timeoutMs: number;
  /** How long after its first appearance a failure ends the wait. The webhook may not have fetched the change bundle yet. */
  readonly graceMs: number;
  /** Asks the deliverer to reconcile. It is called at the start, and again while the change is denied. */
  readonly trigger: () => Promise<void>;
}

const POLL_MS = 2_000;
const TRIGGER_MS = 10_000;
/** The states that are failures, in the order in which they decide the result. */
const FAILURES = ['denied', 'failed', 'partial'] as const;
/** Errors that are often temporary, for example while the server is being replaced. */
export const TRANSIENT_ERRORS = ['SERVER_UNAVAILABLE', 'CLUSTER_UNAVAILABLE', 'LEDGER_UNAVAILABLE'];

/**
 * Polls all sources until the wait ends, with progress on stderr; `lookOnce` returns undefined to go on. An error of the first poll
 * rejects. Later, temporary errors are tolerated for `graceMs` after the last successful poll.
 * Rejects with the error of a source that fails at first, or for longer than the grace.
 */
export async function follow(
  { sources, timeoutMs, graceMs, trigger }: FollowOptions,
  io: Io,
): Promise<WaitOutcome> {
  const startMs = io.now().getTime();
  const elapsed = (): number => io.now().getTime() - startMs;
  const print = progressPrinter(io, elapsed);
  // Times since the start: of the last trigger, of the last successful poll, and of the first failure.
  let [triggeredMs, polledMs] = [0, 0];
  let failedMs: number | undefined;
  const lookOnce = async (): Promise<WaitOutcome | undefined> => {
    const seen = await Promise.all(sources.map(async (one) => ({ source: one.name, ...(await one.look()) })));
    for (const { source, state, message } of seen) print(source, `${state}: ${message}`);
    polledMs = elapsed();
    const ended = (result: WaitOutcome['result']) => ({ result, seconds: polledMs / 1000, sources: seen });
    if (seen.every(({ state }) => state === 'applied')) return ended('applied');
    // A server without a connection will never confirm the set, so waiting longer is of no use.
    if (seen.every(({ state }) => state === 'applied' || state === 'admitted')) return ended('admitted');
    const failure = FAILURES.find((one) => seen.some(({ state }) => state === one));
    if (failure !== undefined) failedMs ??= polledMs;
    if (polledMs >= timeoutMs) return ended(failure ?? 'timed-out');
    if (failure !== undefined && polledMs - (failedMs ?? 0) >= graceMs) return ended(failure);
    if (failure === 'denied' && polledMs - triggeredMs >= TRIGGER_MS) {
      triggeredMs = polledMs;
      await trigger();
    }
    return undefined;
  };
  await trigger();
  let followed = await lookOnce();
  while (followed === undefined) {
    await (io.wait ?? sleep)(Math.max(0, Math.min(POLL_MS, timeoutMs - elapsed())));
    followed = await lookOnce().catch((error: unknown) => {
      const isPatient = elapsed() < timeoutMs && elapsed() - polledMs < graceMs;
      if (!isPatient || !TRANSIENT_ERRORS.includes(codeOf(error))) throw error;
      print('error', messageOf(error));
      return undefined;
    });
  }
  return followed;
}

/** Prints a line for a source only if it differs from the last one. */
function progressPrinter(io: Io, elapsed: () => number): (source: string, text: string) => void {
  const printed = new Map<string, string>();
  return (source, text) => {
    if (printed.get(source) !== text)
      io.err(`[${Math.round(elapsed() / 1000)}s] ${oneLine(`${source}: ${text}`)}\n`);
    printed.set(source, text);
  };
}
