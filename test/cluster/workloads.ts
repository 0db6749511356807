// SPDX-License-Identifier: Apache-2.0
import { type Access, call, elements, field, list, must } from './api.ts';
import { waitFor } from './process.ts';

const PATIENCE = { patienceMs: 120_000 };

/** Names one workload. */
export interface Workload {
  readonly kind: 'Deployment' | 'ReplicaSet' | 'StatefulSet' | 'DaemonSet' | 'Job';
  readonly namespace: string;
  readonly name: string;
}

/** The path of a workload in the API. */
export function pathOf({ kind, namespace, name }: Workload): string {
  return `/apis/${kind === 'Job' ? 'batch' : 'apps'}/v1/namespaces/${namespace}/${kind.toLowerCase()}s/${name}`;
}

/** Creates a namespace and waits until pods can be created in it. */
export async function createNamespace(
  access: Access,
  name: string,
  labels: Readonly<Record<string, string>> = {},
): Promise<void> {
  await must(access, 'POST', '/api/v1/namespaces', { metadata: { name, labels } });
  await waitForNamespace(access, name);
}

/** Whether Kubernetes has given a namespace its service account and the cluster's CA. */
export async function isSetUp(access: Access, namespace: string): Promise<boolean> {
  const answers = await Promise.all(
    ['serviceaccounts/default', 'configmaps/kube-root-ca.crt'].map((path) =>
      call(access, 'GET', `/api/v1/namespaces/${namespace}/${path}`),
    ),
  );
  return answers.every(({ status }) => status === 200);
}

/** Waits until a namespace has its service account and the cluster's CA. */
export async function waitForNamespace(access: Access, name: string): Promise<void> {
  await waitFor(
    `the namespace ${name} is set up`,
    async () => (await isSetUp(access, name)) || undefined,
    PATIENCE,
  );
}

/** Whether a Job is complete, or another workload has exactly the wanted number of pods, all current and ready. */
export function isReady(kind: Workload['kind'], object: unknown): boolean {
  const status = (name: string): unknown => field(object, 'status', name) ?? 0;
  if (kind === 'Job')
    return elements(object, 'status', 'conditions').some(
      (one) => field(one, 'type') === 'Complete' && field(one, 'status') === 'True',
    );
  if (status('observedGeneration') !== field(object, 'metadata', 'generation')) return false;
  if (kind === 'DaemonSet') {
    const wanted = status('desiredNumberScheduled');
    return wanted !== 0 && status('numberReady') === wanted && status('updatedNumberScheduled') === wanted;
  }
  const counts = ['replicas', 'readyReplicas', ...(kind === 'ReplicaSet' ? [] : ['updatedReplicas'])];
  return counts.every((name) => status(name) === field(object, 'spec', 'replicas'));
}

/** Waits until a workload is ready, with `replicas` pods if that is given. The error quotes the last warnings in its namespace. */
export async function waitUntilReady(access: Access, workload: Workload, replicas?: number): Promise<void> {
  const ask = async (): Promise<true | undefined> => {
    const { status, body } = await call(access, 'GET', pathOf(workload));
    const hasSize = replicas === undefined || field(body, 'spec', 'replicas') === replicas;
    return (status === 200 && hasSize && isReady(workload.kind, body)) || undefined;
  };
  try {
    await waitFor(`${workload.kind} ${workload.namespace}/${workload.name} is ready`, ask, PATIENCE);
  } catch (error) {
    const events = await list(
      access,
      `/api/v1/namespaces/${workload.namespace}/events?fieldSelector=type=Warning`,
    );
    throw new Error([String(error), ...events.slice(-3).map((event) => field(event, 'message'))].join('\n'));
  }
}

/** A pod that is not being deleted. */
export interface LivePod {
  readonly name: string;
  readonly uid: string;
  /** Empty until the pod is scheduled. */
  readonly node: string;
}

/** The pods that a label selector such as `app=web` selects, without those that are being deleted. */
export async function podsOf(access: Access, namespace: string, selector: string): Promise<LivePod[]> {
  const pods = await list(
    access,
    `/api/v1/namespaces/${namespace}/pods?labelSelector=${encodeURIComponent(selector)}`,
  );
  return pods
    .filter((pod) => field(pod, 'metadata', 'deletionTimestamp') === undefined)
    .map((pod) => ({
      name: String(field(pod, 'metadata', 'name')),
      uid: String(field(pod, 'metadata', 'uid')),
      node: String(field(pod, 'spec', 'nodeName') ?? ''),
    }));
}

/**
 * Has Kubernetes' HorizontalPodAutoscaler scale a workload to `replicas`, and returns without waiting for it. There are no metrics, so
 * both limits of the autoscaler are set to that number.
 */
export async function autoscale(
  access: Access,
  { kind, namespace, name }: Workload,
  replicas: number,
): Promise<void> {
  const path = `/apis/autoscaling/v2/namespaces/${namespace}/horizontalpodautoscalers`;
  const spec = {
    scaleTargetRef: { apiVersion: 'apps/v1', kind, name },
    minReplicas: replicas,
    maxReplicas: replicas,
  };
  const patched = await call(access, 'PATCH', `${path}/${name}`, { spec });
  if (patched.status !== 200) await must(access, 'POST', path, { metadata: { name }, spec });
}
