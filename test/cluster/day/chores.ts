// SPDX-License-Identifier: Apache-2.0
// What people and controllers do on an ordinary day, after the charts are installed.
import { type Access, call, field, kubectl, list, must } from '../api.ts';
import { expectSame } from '../checks/tally.ts';
import { waitFor } from '../process.ts';
import { autoscale, podsOf, waitUntilReady } from '../workloads.ts';
import { waitForReleases } from './install.ts';
import type { Release } from './release.ts';

async function succeed(access: Access, ...args: string[]): Promise<void> {
  const { code, stderr } = await kubectl(access, args);
  expectSame(`exit code of kubectl ${args.join(' ')} (${stderr})`, code, 0);
}

/** Drains the node on which a pod runs, waits until all releases are whole again, and opens the node. */
export async function drainNodeOf(
  access: Access,
  namespace: string,
  selector: string,
  releases: readonly Release[],
): Promise<string> {
  const node = (await podsOf(access, namespace, selector))[0]?.node ?? '';
  const movable = async (): Promise<number> =>
    (await list(access, `/api/v1/pods?fieldSelector=spec.nodeName=${node}`)).filter(
      (pod) => field(pod, 'metadata', 'ownerReferences', 0, 'kind') !== 'DaemonSet',
    ).length;
  const before = await movable();
  await succeed(access, 'drain', node, '--ignore-daemonsets', '--delete-emptydir-data', '--force');
  await waitForReleases(access, releases);
  expectSame('pods that are left on the node', await movable(), 0);
  await succeed(access, 'uncordon', node);
  return `${before} pods left ${node}`;
}

/** Has an autoscaler add two pods to a Deployment, and take them away again. */
export async function scaleUpAndDown(access: Access, namespace: string, name: string): Promise<void> {
  const workload = { kind: 'Deployment', namespace, name } as const;
  const size = (await podsOf(access, namespace, `component=${name}`)).length;
  for (const replicas of [size + 2, size]) {
    await autoscale(access, workload, replicas);
    await waitUntilReady(access, workload, replicas);
  }
}

/** Restarts a DaemonSet and takes the restart back. */
export async function restartAndUndo(access: Access, namespace: string, name: string): Promise<void> {
  for (const verb of ['restart', 'undo']) {
    await succeed(access, 'rollout', verb, `daemonset/${name}`, '--namespace', namespace);
    await waitUntilReady(access, { kind: 'DaemonSet', namespace, name });
  }
}

/** Runs `kubectl debug` for a pod or a node, and returns whether it succeeded. */
export async function debug(
  access: Access,
  namespace: string,
  target: string,
  ...flags: string[]
): Promise<boolean> {
  return (
    (await kubectl(access, ['debug', target, '--namespace', namespace, '--image=busybox:1.37', ...flags]))
      .code === 0
  );
}

/** Deletes the namespace of a release with a claim, and waits until all its finalizers are gone and its volume is released. */
export async function uninstall(access: Access, namespace: string, volume: string): Promise<void> {
  await must(access, 'DELETE', `/api/v1/namespaces/${namespace}`);
  const isGone = async (): Promise<true | undefined> =>
    (await call(access, 'GET', `/api/v1/namespaces/${namespace}`)).status === 404 || undefined;
  await waitFor(`the namespace ${namespace} is gone`, isGone, { patienceMs: 180_000 });
  const isReleased = async (): Promise<true | undefined> =>
    field(await must(access, 'GET', `/api/v1/persistentvolumes/${volume}`), 'status', 'phase') ===
      'Released' || undefined;
  await waitFor(`the volume ${volume} is released`, isReleased, { patienceMs: 120_000 });
}
