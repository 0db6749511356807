// SPDX-License-Identifier: Apache-2.0
// Passes the approved sets on with the ids that their objects have in this cluster. These depend on the scopes of custom kinds, which the
// server may learn after it has read a set.
import { oneAtATime } from '../../base/async.ts';
import type { CustomKind } from '../../engine/config/project.ts';
import type { Approvals } from '../../engine/delivery/bundle/set.ts';
import { setsInCluster } from '../../engine/delivery/scopes.ts';

export interface ScopedApprovalsOptions {
  /** The custom kinds that the Project states, and then those of the cluster. */
  readonly kinds: () => readonly CustomKind[];
  /** Takes the sets. A call starts only after the one before has ended. */
  readonly onChange: (approvals: Approvals) => Promise<void>;
}

export interface ScopedApprovals {
  /** Passes on what the record sources now have. Rejects if `onChange` does. */
  use(approvals: Approvals): Promise<void>;
  /** Passes the latest sets on again if the kinds without a namespace have changed. A failure is tried again at the next change. */
  refresh(): void;
  /** False while a refresh is under way. Objects with outdated ids would look like drift. */
  isCurrent(): boolean;
}

export function openScopedApprovals({ kinds, onChange }: ScopedApprovalsOptions): ScopedApprovals {
  let latest: Approvals | undefined;
  let applied: string | undefined;
  const inTurn = oneAtATime();
  let refreshing = 0;
  const enqueue = (isForced: boolean): Promise<void> =>
    inTurn(async () => {
      const known = kinds();
      const state = JSON.stringify(known.filter(({ scope }) => scope === 'Cluster'));
      if (latest === undefined || (state === applied && !isForced)) return;
      applied = undefined;
      await onChange({ ...latest, sets: setsInCluster(latest.sets, known) });
      applied = state;
    });
  return {
    use(approvals) {
      latest = approvals;
      return enqueue(true);
    },
    refresh() {
      refreshing++;
      void enqueue(false)
        .catch(() => undefined)
        .finally(() => refreshing--);
    },
    isCurrent: () => refreshing === 0,
  };
}
