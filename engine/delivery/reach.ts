// SPDX-License-Identifier: Apache-2.0
// Says which kinds of objects admission can protect. The webhook configuration is built from these lists, and a check uses them to name
// the objects of a set that only drift detection covers.
import { BUILT_IN_GROUPS } from '../manifest/custom/field_names.ts';

/** A resource of the Kubernetes API, such as `deployments` in `apps`. */
export interface GroupResource {
  readonly group: string;
  readonly resource: string;
}

/** Groups that leader election, logins, nodes, pod networks, audit reports or the removal of the webhook depend on. */
const NEVER_GROUPS: ReadonlySet<string> = new Set([
  'admissionregistration.k8s.io',
  'apiregistration.k8s.io',
  'authentication.k8s.io',
  'authorization.k8s.io',
  'certificates.k8s.io',
  'coordination.k8s.io',
  'events.k8s.io',
  'flowcontrol.apiserver.k8s.io',
  'internal.apiserver.k8s.io',
  'openreports.io',
  'storagemigration.k8s.io',
  'wgpolicyk8s.io',
]);

/**
 * Single resources that a cluster depends on in the same way, by group. Secrets are here because their values must stay with the API
 * server.
 */
const NEVER_RESOURCES: Readonly<Record<string, readonly string[]>> = {
  '': ['bindings', 'componentstatuses', 'events', 'nodes', 'secrets'],
  'cilium.io': ['ciliumendpoints', 'ciliumendpointslices', 'ciliumidentities', 'ciliumnodes'],
  'crd.projectcalico.org': ['blockaffinities', 'ipamblocks', 'ipamhandles'],
  'networking.k8s.io': ['ipaddresses', 'servicecidrs'],
  'resource.k8s.io': ['resourceslices'],
  'storage.k8s.io': ['csinodes', 'csistoragecapacities', 'volumeattachments'],
};

/**
 * A protected namespace sends every kind to the webhook, except these groups and resources (`group/resource`). The list extends the two
 * above, but omits Secrets, whose changes need approval there.
 */
export const NEVER_PROTECTED = {
  groups: [
    ...NEVER_GROUPS,
    // Evictions, and reports of scanners.
    'aquasecurity.github.io',
    'lifecycle.k8s.io',
    'reports.kyverno.io',
  ].sort(),
  resources: [
    ...Object.entries(NEVER_RESOURCES).flatMap(([group, some]) => some.map((one) => `${group}/${one}`)),
    'autoscaling.k8s.io/verticalpodautoscalercheckpoints',
    'networking.gke.io/servicenetworkendpointgroups',
    'networking.k8s.aws/policyendpoints',
  ]
    .filter((name) => name !== '/secrets')
    .sort(),
} as const;

export const isNeverProtected = ({ group, resource }: GroupResource): boolean =>
  NEVER_PROTECTED.groups.includes(group) || NEVER_PROTECTED.resources.includes(`${group}/${resource}`);

/** Whether a resource stays outside the webhook even if a policy names its kind. */
export const isNeverSent = ({ group, resource }: GroupResource): boolean =>
  NEVER_GROUPS.has(group) ||
  (Object.hasOwn(NEVER_RESOURCES, group) && NEVER_RESOURCES[group]?.includes(resource) === true);

/** The built-in resources without a namespace that a protected `clusterScoped` environment covers. */
export const CLUSTER_RESOURCES: readonly GroupResource[] = Object.entries({
  '': ['persistentvolumes'],
  'apiextensions.k8s.io': ['customresourcedefinitions'],
  'networking.k8s.io': ['ingressclasses'],
  'node.k8s.io': ['runtimeclasses'],
  'rbac.authorization.k8s.io': ['clusterrolebindings', 'clusterroles'],
  'resource.k8s.io': ['deviceclasses', 'devicetaintrules'],
  'scheduling.k8s.io': ['priorityclasses'],
  'storage.k8s.io': ['csidrivers', 'storageclasses', 'volumeattributesclasses'],
}).flatMap(([group, resources]) => resources.map((resource) => ({ group, resource })));

/**
 * The resource name of a built-in or known kind. It may be wrong for other kinds, because a CustomResourceDefinition can choose any plural.
 */
export function pluralOf(kind: string): string {
  const name = kind.toLowerCase();
  if (name === 'endpoints') return name;
  return name.endsWith('s') ? `${name}es` : `${name.replace(/([^aeiou])y$/, '$1ie')}s`;
}

/** A kind with its API group, which is empty for the core group. */
export interface GroupKind {
  readonly group: string;
  readonly kind: string;
}

/** Whether a kind is among `CLUSTER_RESOURCES`. */
export const isClusterResource = ({ group, kind }: GroupKind): boolean =>
  CLUSTER_RESOURCES.some((one) => one.group === group && one.resource === pluralOf(kind));

/**
 * Whether objects of a kind without a namespace are protected one by one, if an approved set names them. The other objects of such a kind
 * must pass, because nodes and networks depend on them.
 */
export const isProtectedByName = ({ group, kind }: GroupKind): boolean =>
  BUILT_IN_GROUPS.has(group)
    ? group === 'apiregistration.k8s.io' && kind === 'APIService'
    : !isNeverProtected({ group, resource: pluralOf(kind) });
