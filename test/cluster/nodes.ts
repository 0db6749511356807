// SPDX-License-Identifier: Apache-2.0
import { type Access, call, elements, field, must } from './api.ts';
import { waitFor } from './process.ts';

/** The nodes that a whole cluster starts with. Each has a zone of its own. */
export const NODES = ['node-1', 'node-2', 'node-3'] as const;

/** KWOK plays the kubelet of the nodes on which this label is "true". */
export const ALIVE = 'suite/alive';

const PATIENCE = { patienceMs: 180_000 };

/** Adds a node, or brings a lost one back, and waits until pods can be scheduled on it. */
export async function addNode(access: Access, name: string): Promise<void> {
  const labels = {
    [ALIVE]: 'true',
    'kubernetes.io/hostname': name,
    'kubernetes.io/os': 'linux',
    'kubernetes.io/arch': 'amd64',
    'topology.kubernetes.io/zone': `zone-of-${name}`,
  };
  const created = await call(access, 'POST', '/api/v1/nodes', { metadata: { name, labels } });
  if (created.status !== 201) await setAlive(access, name, true);
  const isUsable = async (): Promise<true | undefined> =>
    (await troubleOf(access, name)).length === 0 || undefined;
  await waitFor(`${name} is ready`, isUsable, PATIENCE);
}

/**
 * Silences a node and waits until Kubernetes has noticed. Its pods are then evicted, and stay in the state Terminating as on a real node.
 * A StatefulSet replaces such a pod only after `removeNode`.
 */
export async function loseNode(access: Access, name: string): Promise<void> {
  await setAlive(access, name, false);
  const isLost = async (): Promise<true | undefined> =>
    (await troubleOf(access, name)).includes('node.kubernetes.io/unreachable') || undefined;
  await waitFor(`${name} counts as unreachable`, isLost, PATIENCE);
}

/** Deletes a node and its pods. Kubernetes' garbage collector of pods would delete them too, but only after a minute. */
export async function removeNode(access: Access, name: string): Promise<void> {
  await must(access, 'DELETE', `/api/v1/nodes/${name}`);
  const pods = await must(access, 'GET', `/api/v1/pods?fieldSelector=spec.nodeName=${name}`);
  for (const pod of elements(pods, 'items')) {
    const path = `/api/v1/namespaces/${field(pod, 'metadata', 'namespace')}/pods/${field(pod, 'metadata', 'name')}`;
    await call(access, 'DELETE', `${path}?gracePeriodSeconds=0`);
  }
}

/** Starts or stops the kubelet of a node, without waiting for the effect. */
export async function setAlive(access: Access, name: string, isAlive: boolean): Promise<void> {
  await must(access, 'PATCH', `/api/v1/nodes/${name}`, {
    metadata: { labels: { [ALIVE]: String(isAlive) } },
  });
}

async function troubleOf(access: Access, name: string): Promise<unknown[]> {
  const node = await must(access, 'GET', `/api/v1/nodes/${name}`);
  const taints = elements(node, 'spec', 'taints').map((taint) => field(taint, 'key'));
  return taints.filter(
    (key) => key === 'node.kubernetes.io/unreachable' || key === 'node.kubernetes.io/not-ready',
  );
}
