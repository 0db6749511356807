// SPDX-License-Identifier: Apache-2.0
import { type Access, call, elements, field, list } from '../cluster/api.ts';
import { ALIVE } from '../cluster/nodes.ts';

/**
 * Returns a function that reminds KWOK of the pods that have waited for their kubelet since its last call. A kubelet repeats a write
 * that failed, but KWOK waits for the next change of the pod. Other pods are left alone, because a change would also wake their controller.
 */
export function kubeletReminder(access: Access): (turn: number) => Promise<void> {
  let waiting = new Set<unknown>();
  return async (turn) => {
    const nodes = await list(access, `/api/v1/nodes?labelSelector=${ALIVE}=true`);
    const alive = new Set(nodes.map((node) => field(node, 'metadata', 'name')));
    const path = '/api/v1/namespaces/shop/pods';
    const pods = await list(access, `${path}?fieldSelector=status.phase!=Succeeded`);
    const names = pods
      .filter((pod) => alive.has(field(pod, 'spec', 'nodeName')) && waitsForKubelet(pod))
      .map((pod) => field(pod, 'metadata', 'name'));
    const overdue = names.filter((name) => waiting.has(name));
    waiting = new Set(names);
    for (const name of overdue)
      await call(access, 'PATCH', `${path}/${name}/status`, { status: { message: `reminder ${turn}` } });
  };
}

const waitsForKubelet = (pod: unknown): boolean =>
  field(pod, 'metadata', 'deletionTimestamp') !== undefined ||
  field(pod, 'metadata', 'ownerReferences', 0, 'kind') === 'Job' ||
  !elements(pod, 'status', 'conditions').some(
    (one) => field(one, 'type') === 'Ready' && field(one, 'status') === 'True',
  );
