// SPDX-License-Identifier: Apache-2.0
// Discovers the resources that require approval in a protected environment, so that `countersign adopt` can list their running objects.

import { at, listAt, textAt, textsAt } from '../../../base/json/fields.ts';
import type { CustomKind } from '../../../engine/config/project.ts';
import { CLUSTER_RESOURCES, isNeverProtected } from '../../../engine/delivery/reach.ts';
import type { Cluster } from '../../../kube/access.ts';
import { ClusterError } from '../../../kube/error.ts';
import { listIn, parseResponse } from '../../../kube/pages.ts';
import type { Resource } from '../../../kube/resources.ts';

export interface ProtectedResources {
  /** Each resource once, in the preferred version of its group if that has it. */
  readonly resources: readonly Resource[];
  /** The API versions whose server does not answer, such as `metrics.k8s.io/v1beta1`. */
  readonly unanswered: readonly string[];
}

/**
 * Reads the discovery API, one API version at a time. `customKinds` are the custom kinds that the Project lists.
 * Rejects with {ClusterError} CLUSTER_*
 */
export async function discoverProtectedResources(
  cluster: Cluster,
  customKinds: readonly CustomKind[],
): Promise<ProtectedResources> {
  const groups = listIn('/apis', parseResponse('/apis', await cluster.get('/apis')), 'groups');
  const found = new Map<string, Resource>();
  const unanswered: string[] = [];
  for (const version of ['v1', ...groups.flatMap(versionsOf)]) {
    const resources = await resourcesOf(cluster, version);
    if (resources === undefined) unanswered.push(version);
    for (const one of resources ?? [])
      if (requiresApproval(one, customKinds) && !found.has(kubectlName(one)))
        found.set(kubectlName(one), one);
  }
  return { resources: [...found.values()], unanswered };
}

/** A resource as kubectl names it: `secrets`, `deployments.apps`. */
export const kubectlName = ({ group, resource }: Resource): string =>
  group === '' ? resource : `${resource}.${group}`;

function versionsOf(group: unknown): readonly string[] {
  const versions = [at(group, 'preferredVersion'), ...listAt(group, 'versions')];
  return [...new Set(versions.flatMap((one) => textAt(one, 'groupVersion') ?? []))];
}

/** The resources of one API version that can be listed and created. Undefined if an extension API server is down. */
async function resourcesOf(cluster: Cluster, version: string): Promise<readonly Resource[] | undefined> {
  const [base, group] =
    version === 'v1' ? ['/api/v1', ''] : [`/apis/${version}`, version.split('/')[0] ?? ''];
  try {
    return listIn(base, parseResponse(base, await cluster.get(base)), 'resources')
      .filter((one) => ['list', 'create'].every((verb) => textsAt(one, 'verbs').includes(verb)))
      .map((one) => ({
        ...{ base, group },
        resource: textAt(one, 'name') ?? '',
        kind: textAt(one, 'kind') ?? '',
        isNamespaced: at(one, 'namespaced') === true,
      }));
  } catch (error) {
    if (group !== '' && error instanceof ClusterError && error.code === 'CLUSTER_UNAVAILABLE')
      return undefined;
    throw error;
  }
}

/** Excludes subresources, what a cluster needs to recover (leases, events), and cluster-scoped resources that neither list names. */
function requiresApproval(one: Resource, customKinds: readonly CustomKind[]): boolean {
  if (one.resource.includes('/') || isNeverProtected(one)) return false;
  return (
    one.isNamespaced ||
    CLUSTER_RESOURCES.some(({ group, resource }) => group === one.group && resource === one.resource) ||
    customKinds.some(({ group, kind }) => group === one.group && kind === one.kind)
  );
}
