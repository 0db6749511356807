// SPDX-License-Identifier: Apache-2.0
// Asks the API server which resources it has.
import { at, textAt } from '../../attest/members.ts';
import { WebhookError } from '../error.ts';
import { JUDGED, type Judged } from '../manifest.ts';
import type { Cluster } from './access.ts';
import { listIn, parsed } from './pages.ts';

/** A resource as the API server offers it. */
export interface Resource extends Judged {
  /** `/api/v1`, `/apis/apps/v1` */
  readonly base: string;
  readonly kind: string;
  readonly isNamespaced: boolean;
}

/** @throws {WebhookError} CLUSTER_RESOURCE if an audit judges no resource with one of the names */
export function refuseUnknownResources(names: readonly string[]): void {
  const known = JUDGED.map(({ resource }) => resource);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  throw new WebhookError(
    'CLUSTER_RESOURCE',
    `${JSON.stringify(unknown)} is not a resource that an audit judges`,
    {
      hint: `use one of: ${known.join(', ')}`,
    },
  );
}

/**
 * Finds the preferred version of each resource that an audit judges. Resources that the cluster does not have are left out.
 * Rejects with {WebhookError} CLUSTER_*, and with CLUSTER_RESOURCE if `without` names a resource that is never judged
 */
export async function judgedResources(
  cluster: Cluster,
  without: readonly string[],
): Promise<readonly Resource[]> {
  refuseUnknownResources(without);
  const wanted = JUDGED.filter(({ resource }) => !without.includes(resource));
  const groups = [...new Set(wanted.map(({ group }) => group))];
  const found = await Promise.all(groups.map((group) => resourcesOf(cluster, group)));
  return found
    .flat()
    .filter(({ resource, group }) => wanted.some((one) => one.resource === resource && one.group === group));
}

/** The resources of a group in its preferred version. Empty if the cluster does not have the group. */
async function resourcesOf(cluster: Cluster, group: string): Promise<readonly Resource[]> {
  const base = group === '' ? '/api/v1' : await preferredBase(cluster, group);
  if (base === undefined) return [];
  return resourcesIn(await cluster.get(base), base, group);
}

/** The resources and subresources in the answer for one version of a group. @throws {WebhookError} CLUSTER_UNAVAILABLE */
export function resourcesIn(bytes: Uint8Array | undefined, base: string, group: string): readonly Resource[] {
  return listIn(base, parsed(base, bytes), 'resources').map((one) => ({
    base,
    group,
    resource: textAt(one, 'name') ?? '',
    kind: textAt(one, 'kind') ?? '',
    isNamespaced: at(one, 'namespaced') === true,
  }));
}

async function preferredBase(cluster: Cluster, group: string): Promise<string | undefined> {
  const bytes = await cluster.get(`/apis/${group}`);
  if (bytes === undefined) return undefined;
  const version = textAt(parsed(group, bytes), 'preferredVersion', 'groupVersion') ?? '';
  return `/apis/${version}`;
}
