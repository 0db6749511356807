// SPDX-License-Identifier: Apache-2.0
// A receiver that this replica sends to, for as long as it renews its lease in the outbox.
import { LEASE_MS, type Outbox } from '../../attest/ledger/postgres/outbox.ts';
import { oneAtATime } from '../../base/async.ts';
import { UiError } from '../site/index.ts';
import type { HeldProgress, Progress } from './progress.ts';

export interface Lease extends HeldProgress {
  /** @param claimedMs the value of `performance.now()` before the claim was sent */
  renew(claimedMs: number): void;
  /** Aborted once the lease has ended. It never begins again, because another replica may have moved on meanwhile. */
  readonly signal: AbortSignal;
  end(): void;
}

export function beginLease(outbox: Outbox, key: string, stored: Progress, claimedMs: number): Lease {
  const [inTurn, stop] = [oneAtATime(), new AbortController()];
  let [progress, untilMs] = [stored, claimedMs + LEASE_MS];
  const isHeld = (): boolean => {
    if (performance.now() >= untilMs) stop.abort();
    return !stop.signal.aborted;
  };
  return {
    isHeld,
    signal: stop.signal,
    end: () => stop.abort(),
    renew(ms) {
      if (isHeld()) untilMs = ms + LEASE_MS;
    },
    current: () => progress,
    update: (change) =>
      inTurn(async () => {
        const next = change(progress);
        if (!isHeld() || !(await outbox.write(key, JSON.stringify(next)))) {
          stop.abort();
          throw new UiError(
            'UI_UNAVAILABLE',
            'this replica no longer sends to the receiver',
            'nothing to do',
          );
        }
        progress = next;
      }),
  };
}
