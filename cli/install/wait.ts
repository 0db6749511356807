// SPDX-License-Identifier: Apache-2.0
// Waits for one step of an installation, and says what it waits for.
import { setTimeout as sleep } from 'node:timers/promises';
import { oneLine } from '../../base/escape/log.ts';
import { ClusterError } from '../../kube/error.ts';
import type { ReplicaReport } from '../../project/installed.ts';
import { positiveInteger } from '../records/query.ts';
import type { Run } from './place.ts';

export const TIMEOUT_SECONDS = { usual: 300, most: 3600 } as const;
const EVERY_MS = 250;

/** The result of a step, or the reason why there is none yet. With `isHopeless`, waiting cannot help. */
export type Progress<T> = { readonly done: T } | Pending;

export interface Pending {
  readonly waiting: string;
  readonly hint?: string;
  readonly isHopeless?: boolean;
}

/** Asks until the step is done, and prints each new reason. Rejects with {ClusterError} CLUSTER_UNAVAILABLE after `--timeout` */
export async function waitFor<T>(
  { args, io }: Pick<Run, 'args' | 'io'>,
  look: () => Promise<Progress<T>>,
): Promise<T> {
  const seconds = positiveInteger(args, 'timeout', TIMEOUT_SECONDS.most) ?? TIMEOUT_SECONDS.usual;
  const endMs = io.now().getTime() + seconds * 1000;
  const said = new Set<string>();
  for (;;) {
    const progress = await look();
    if ('done' in progress) return progress.done;
    const { waiting, isHopeless, hint = 'run countersign install again to keep waiting' } = progress;
    if (isHopeless || io.now().getTime() >= endMs)
      throw new ClusterError('CLUSTER_UNAVAILABLE', isHopeless ? waiting : `after ${seconds} s, ${waiting}`, {
        hint,
      });
    if (!said.has(waiting)) io.err(`waiting: ${oneLine(waiting)}\n`);
    said.add(waiting);
    await (io.wait ?? sleep)(EVERY_MS);
  }
}

/** Whether a replica is ready and has this revision in force. `name` is the replica in messages. */
export function progressOf(
  name: string,
  report: ReplicaReport | undefined,
  revision: string,
): Progress<ReplicaReport> {
  if (report === undefined) return { waiting: `${name} is starting` };
  if (report.refused?.revision === revision)
    return {
      waiting: `${name} cannot load the Project: ${report.refused.message}`,
      hint: 'correct the Project, then run countersign install again',
      isHopeless: true,
    };
  if (report.revision !== revision) return { waiting: `${name} has not loaded the new Project yet` };
  return report.notReady.length > 0
    ? { waiting: `${name} is not ready: ${report.notReady.join(', ')}` }
    : { done: report };
}
