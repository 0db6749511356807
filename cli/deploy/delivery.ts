// SPDX-License-Identifier: Apache-2.0
// Chooses how a change reaches the cluster: by Flux or Argo CD, by the command after `--`, by Helm, or by server-side apply.
import { splitObjectId } from '../../engine/delivery/ids.ts';
import { ClusterError } from '../../kube/error.ts';
import { UsageError } from '../exit.ts';
import { refuseUnappliable, takeOver, tryWrites, type Writes, write } from './apply.ts';
import { type Apply, ApplyError, type Deployment, type InCluster, type Objects } from './deployment.ts';
import { withEncodedSecrets } from './objects.ts';
import { isInstalled, runProgram } from './program.ts';

/** Whether another program applies the change. */
export const isDelegated = ({ args }: Pick<Deployment, 'args'>): boolean =>
  args.has('gitops') || args.command !== undefined;

/** @throws {ClusterError} CLUSTER_CONFIG */
export function inCluster(run: Deployment): InCluster {
  if (run.cluster !== undefined) return { ...run, cluster: run.cluster };
  throw new ClusterError('CLUSTER_CONFIG', 'there is no kubeconfig with a context for the cluster', {
    hint: 'pass --kubeconfig FILE, or let Flux or Argo CD apply the change with --gitops',
  });
}

/**
 * Prepares every way but Helm, and touches nothing. `deletes` are those that are known before the request. The result also deletes those that
 * the server has added.
 * Rejects with {UsageError}; {ClusterError} CLUSTER_*
 */
export async function prepareDelivery({ objects, deletes }: Writes, run: Deployment): Promise<Apply> {
  const { command } = run.args;
  if (run.args.has('gitops')) return async () => undefined;
  if (command !== undefined) {
    if (!isInstalled(command[0] ?? '', run.io.env))
      throw new UsageError(
        `the program ${JSON.stringify(command[0] ?? '')} is not installed`,
        'write the program and its arguments after --',
      );
    return (change) => runCommand(command, { objects, deletes: change.deletes }, change.set, run);
  }
  const [here, encoded] = [inCluster(run), withEncodedSecrets(objects)];
  await refuseUnappliable({ objects: encoded, deletes }, here);
  return async (change) => {
    const writes = { objects: encoded, deletes: change.deletes };
    await takeOver(encoded, here);
    await tryWrites(writes, here);
    await write(writes, here);
  };
}

const listOf = (objects: Objects): Uint8Array =>
  Buffer.from(
    `{"apiVersion":"v1","kind":"List","items":[\n${[...objects.values()].map((json) => Buffer.from(json)).join(',\n')}\n]}\n`,
  );

/** Runs the user's command with the objects, and then deletes what the change removes and the command has left. */
async function runCommand(
  command: readonly string[],
  { objects, deletes }: Writes,
  set: string,
  run: Deployment,
): Promise<void> {
  const { io, say, stopped, writePrivate } = run;
  const input = listOf(objects);
  const names = deletes
    .map(splitObjectId)
    .map(
      ({ group, kind, namespace, name }) =>
        `${[kind, group].filter(Boolean).join('.')}/${name} ${namespace}\n`,
    );
  const env = {
    ...io.env,
    COUNTERSIGN_CHANGE: set,
    COUNTERSIGN_OBJECTS: writePrivate('objects.json', input),
    COUNTERSIGN_DELETES: writePrivate('deletes.txt', names.join('')),
  };
  const { isSuccess, end, err } = await runProgram(command, { env, input, stopped, out: say, err: io.err });
  if (!isSuccess)
    throw new ApplyError(
      'command',
      `${JSON.stringify(command[0])} ended with ${end}`,
      err.trim().split('\n').filter(Boolean).slice(-5),
    );
  if (run.cluster === undefined) return;
  const left: string[] = [];
  for (const id of deletes) if ((await run.cluster.read(id)) !== undefined) left.push(id);
  await write({ objects: new Map(), deletes: left }, inCluster(run));
}
