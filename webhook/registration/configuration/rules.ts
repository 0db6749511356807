// SPDX-License-Identifier: Apache-2.0
// The fixed rules of the webhook configuration: the resources that the API server always sends to the webhook, whatever the policies are.
import type { GroupResource } from '../../../engine/delivery/reach.ts';

export interface ResourceRule {
  /** The comment in the printed configuration. */
  readonly why: string;
  readonly groups: readonly string[];
  readonly resources: readonly string[];
  readonly operations: readonly string[];
  /** Default: objects with and without a namespace. */
  readonly scope?: 'Namespaced' | 'Cluster';
  /** Kinds of third-party operators. An audit does not list them and requires no rights on them. */
  readonly isCustom?: true;
}

export const WRITES = ['CREATE', 'UPDATE'] as const;
export const CHANGES = [...WRITES, 'DELETE'] as const;

// The resources are listed one by one. With "*/*", leases, events, node status and the webhook's own configuration would depend on the
// webhook, and a cluster could not recover while the webhook is down. Left out on purpose:
// - DELETE: there is no new object to evaluate, and a namespace that cannot be emptied would be stuck.
// - pods/eviction: it is a deletion.
// - */status, */scale and pods/binding: subresources.ts adds them with their conditions.
// - secrets: their values stay with the API server.
// - admissionregistration: it must remain possible to remove the webhook.
export const FIXED_RULES: readonly ResourceRule[] = [
  {
    why: 'pods and pod templates, and the two ways to change a running pod',
    groups: [''],
    resources: ['pods', 'pods/ephemeralcontainers', 'pods/resize', 'podtemplates', 'replicationcontrollers'],
    operations: WRITES,
  },
  {
    why: 'workloads that create pods, and the revisions that they can be rolled back to',
    groups: ['apps'],
    resources: ['deployments', 'replicasets', 'statefulsets', 'daemonsets', 'controllerrevisions'],
    operations: WRITES,
  },
  {
    why: 'jobs, also scheduled ones',
    groups: ['batch'],
    resources: ['jobs', 'cronjobs'],
    operations: WRITES,
  },
  // An operator's kind is listed only if its controller never changes the fields that policies evaluate. Otherwise the webhook could deny
  // the controller's update of an old, non-compliant object, and stop the controller. A controller may write status, labels and
  // annotations, or copy content that was already evaluated, as Knative does for a Configuration. Running Workflows, TaskRuns and
  // PipelineRuns, virtual machines and the kinds of OpenKruise are left out for this reason.
  {
    why: 'templates from which Argo creates pods; the pods are evaluated too',
    groups: ['argoproj.io'],
    resources: ['rollouts', 'workflowtemplates', 'clusterworkflowtemplates'],
    operations: WRITES,
    isCustom: true,
  },
  {
    why: 'promotions of Argo Rollouts, which are written to the status',
    groups: ['argoproj.io'],
    resources: ['rollouts/status'],
    operations: ['UPDATE'],
    isCustom: true,
  },
  {
    why: 'templates from which Knative creates pods',
    groups: ['serving.knative.dev'],
    resources: ['services', 'configurations'],
    operations: WRITES,
    isCustom: true,
  },
  {
    why: 'templates from which Tekton creates pods',
    groups: ['tekton.dev'],
    resources: ['tasks', 'pipelines'],
    operations: WRITES,
    isCustom: true,
  },
  {
    why: 'roles and the users who have them',
    groups: ['rbac.authorization.k8s.io'],
    resources: ['roles', 'clusterroles', 'rolebindings', 'clusterrolebindings'],
    operations: WRITES,
  },
  {
    why: 'volumes, which may give pods access to files of a host',
    groups: [''],
    resources: ['persistentvolumes'],
    operations: WRITES,
  },
  {
    why: 'the accounts, configuration and services of pods',
    groups: [''],
    resources: ['serviceaccounts', 'configmaps', 'services'],
    operations: WRITES,
  },
  {
    why: 'network access to and between pods',
    groups: ['networking.k8s.io'],
    resources: ['ingresses', 'networkpolicies'],
    operations: WRITES,
  },
  {
    why: 'access into running pods, and proxies to any port in the cluster; a node proxy reaches all pods of the node',
    groups: [''],
    resources: [
      'pods/exec',
      'pods/attach',
      'pods/portforward',
      'pods/proxy',
      'services/proxy',
      'nodes/proxy',
    ],
    operations: ['CONNECT'],
  },
];

/** The resources of Kubernetes that the webhook evaluates when they are written. An audit evaluates their existing objects. */
export const EVALUATED_RESOURCES: readonly GroupResource[] = FIXED_RULES.filter(
  ({ operations, isCustom }) => operations === WRITES && isCustom !== true,
).flatMap(({ groups, resources }) =>
  groups.flatMap((group) =>
    resources.filter((resource) => !resource.includes('/')).map((resource) => ({ group, resource })),
  ),
);
