// SPDX-License-Identifier: Apache-2.0

/** The only container of a pod. */
export const CONTAINER = { name: 'main', image: 'registry.k8s.io/pause:3.10' };

/** A pod that the rules allow. */
export const GOOD_POD = {
  securityContext: { runAsNonRoot: true },
  containers: [{ ...CONTAINER, securityContext: { allowPrivilegeEscalation: false } }],
};

/** A pod that breaks the rule pod.host-path. Only workloads that are older than the webhook may have it. */
export const OLD_POD = { ...GOOD_POD, volumes: [{ name: 'logs', hostPath: { path: '/var/log' } }] };

/** A Deployment, StatefulSet or DaemonSet whose pods have the label `app=NAME`. */
export function workload(name: string, pod: object, more: object = {}): object {
  const labels = { app: name };
  return {
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod }, ...more },
  };
}

/** The collection of a resource in the namespace `shop`. */
export function inShop(
  resource: 'deployments' | 'statefulsets' | 'daemonsets' | 'replicasets' | 'jobs' | 'pods' | 'configmaps',
): string {
  const group =
    resource === 'jobs'
      ? '/apis/batch'
      : resource === 'pods' || resource === 'configmaps'
        ? '/api'
        : '/apis/apps';
  return `${group}/v1/namespaces/shop/${resource}`;
}
