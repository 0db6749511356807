// SPDX-License-Identifier: Apache-2.0
// Checks waiting changes again when that is due. A check that fails, or that finds nothing new, is repeated after growing pauses.
import { sharedRuns } from '../../../base/async.ts';
import { failureOf } from '../../../base/error.ts';
import type { RequestedChange, RequestFacts } from '../../../engine/delivery/request/request.ts';
import { countedNow } from '../../../engine/delivery/request/roles.ts';
import { statusOf } from '../../../engine/delivery/request/state.ts';
import { release } from './checks.ts';
import type { ChangesContext } from './context.ts';

/** Two passes, so that no approver waits while the changes of others wait for a silent Prometheus. */
export interface Releases {
  /** Checks the changes that have new approvals. */
  readonly afterSignatures: () => Promise<void>;
  /** Checks the changes whose soak or freeze has changed, and repeats the attempts whose pause is over. */
  readonly afterTime: () => Promise<void>;
}

interface Attempt {
  /** The approvals that it was made with. */
  readonly approvals: string;
  readonly pauseMs: number;
  readonly nextMs: number;
}

const FIRST_PAUSE_MS = 2_000;
const LONGEST_PAUSE_MS = 60_000;

/** A released change waits again if a freeze overtakes it. */
const mayWait = ({ deniedBy }: RequestedChange, { environment }: RequestFacts): boolean =>
  deniedBy === undefined ? environment.freezes !== undefined : deniedBy === 'approvals';

export function openReleases(
  context: ChangesContext,
  {
    known,
    failed,
  }: { readonly known: () => readonly RequestFacts[]; readonly failed: (error: unknown) => void },
): Releases {
  const { troubles, now } = context;
  /** By the decision of each change that is due. */
  const attempts = new Map<string, Attempt>();

  function dueChanges() {
    const all = known().flatMap((facts) =>
      // Only the newest request of an application can wait. This runs beside admissions, so the others must cost nothing.
      [...Map.groupBy(facts.changes, ({ application }) => application).values()].flatMap(([change]) => {
        const due = change && mayWait(change, facts) ? statusOf(change, facts).due : undefined;
        if (change === undefined || due === undefined) return [];
        const approvals = JSON.stringify(countedNow(change, facts));
        const last = attempts.get(change.decision);
        return [{ change, due, approvals, last: last?.approvals === approvals ? last : undefined }];
      }),
    );
    const open = new Set(all.map(({ change }) => change.decision));
    for (const id of attempts.keys()) if (!open.has(id) && attempts.delete(id)) troubles.delete(id);
    return all;
  }

  async function attempt(change: RequestedChange, approvals: string, last?: Attempt): Promise<void> {
    const { decision } = change;
    const pauseMs = Math.min(last ? last.pauseMs * 2 : FIRST_PAUSE_MS, LONGEST_PAUSE_MS);
    try {
      await release(change, context);
      troubles.delete(decision);
    } catch (error) {
      troubles.set(decision, failureOf(error).message);
      failed(error);
    }
    attempts.set(decision, { approvals, pauseMs, nextMs: now().getTime() + pauseMs });
  }

  return {
    afterSignatures: sharedRuns(async () => {
      for (const { change, due, approvals, last } of dueChanges())
        if (due === 'people' && last === undefined) await attempt(change, approvals);
    }),
    afterTime: async () => {
      for (const { change, due, approvals, last } of dueChanges())
        if (last === undefined ? due === 'time' : last.nextMs <= now().getTime())
          await attempt(change, approvals, last);
    },
  };
}
