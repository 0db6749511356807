// SPDX-License-Identifier: Apache-2.0
// Lists the objects that run in a namespace, or at cluster scope, as manifests. `countersign adopt` writes them out, so that people can
// approve the current state when an environment becomes protected.

import { type Fields, isRecord, listAt, textAt } from '../../../base/json/fields.ts';
import type { CustomKind } from '../../../engine/config/project.ts';
import { kindNameOf } from '../../../engine/delivery/compare/free.ts';
import { objectId } from '../../../engine/index.ts';
import { parseExact } from '../../../engine/record/canonical.ts';
import type { Cluster } from '../../../kube/access.ts';
import { ClusterError } from '../../../kube/error.ts';
import { pagesOf } from '../../../kube/pages.ts';
import type { Resource } from '../../../kube/resources.ts';
import { UsageError } from '../../../project/usage.ts';
import { metadataName, whyLeftOut } from './derived.ts';
import { discoverProtectedResources, kubectlName } from './kinds.ts';
import { toAdoptedManifest } from './manifest.ts';

/** The objects of one namespace. Integers beyond 2^53 are bigints. */
export interface AdoptedObjects {
  readonly manifests: readonly Fields[];
  /** One reason for each object that was left out. */
  readonly leftOut: readonly string[];
}

/** Reads a cluster, and changes nothing. */
export interface Adoption {
  /** The API versions whose objects cannot be listed, because their server does not answer. */
  readonly unanswered: readonly string[];
  /** A namespace with its objects; undefined if it does not exist. Rejects with {ClusterError} CLUSTER_* */
  inNamespace(namespace: string): Promise<AdoptedObjects | undefined>;
  /** The objects without a namespace. Rejects with {ClusterError} CLUSTER_* */
  inCluster(): Promise<AdoptedObjects>;
}

export interface AdoptionOptions {
  /** Resources to leave out, such as `secrets` or `deployments.apps`. */
  readonly without: readonly string[];
  /** The custom kinds that the Project lists. A cluster-scoped custom kind is adopted only if it is listed here. */
  readonly customKinds: readonly CustomKind[];
  /** The objects that belong to an application, by their ids. They are left out. */
  readonly owners?: ReadonlyMap<string, string>;
}

/**
 * Discovers the resources that require approval, and returns the functions that list their objects.
 * Rejects with {ClusterError} CLUSTER_*, and with {UsageError} if `without` names a resource that is not among them
 */
export async function openAdoption(
  cluster: Cluster,
  { without, customKinds, owners }: AdoptionOptions,
): Promise<Adoption> {
  const { resources: all, unanswered } = await discoverProtectedResources(cluster, customKinds);
  const isNamed = (one: Resource, name: string): boolean =>
    name === one.resource || name === kubectlName(one);
  const unknown = without.find((name) => !all.some((one) => isNamed(one, name)));
  if (unknown !== undefined)
    throw new UsageError(
      `--without ${JSON.stringify(unknown)} names no resource that would be adopted`,
      'use the plural that kubectl api-resources prints, such as secrets or deployments.apps',
    );
  const resources = all.filter((one) => !without.some((name) => isNamed(one, name)));
  // An empty path lists the objects without a namespace.
  const list = async (namespacePath: string): Promise<readonly Fields[]> => {
    const lists: (readonly Fields[])[] = [];
    for (const resource of resources.filter(({ isNamespaced }) => isNamespaced === (namespacePath !== '')))
      lists.push(await objectsOf(cluster, resource, namespacePath));
    return lists.flat();
  };
  return {
    unanswered,
    inCluster: async () => toManifests(await list(''), owners),
    inNamespace: async (namespace) => {
      const namespacePath = `/namespaces/${encodeURIComponent(namespace)}`;
      const bytes = await cluster.get(`/api/v1${namespacePath}`);
      const own = bytes && parseExact(bytes);
      return isRecord(own) ? toManifests([own, ...(await list(namespacePath))], owners) : undefined;
    },
  };
}

async function objectsOf(
  cluster: Cluster,
  resource: Resource,
  namespacePath: string,
): Promise<readonly Fields[]> {
  const { base, kind } = resource;
  const pages = await pagesOf(cluster, `${base}${namespacePath}/${resource.resource}`).catch(
    (error: unknown) => {
      if (!(error instanceof ClusterError && error.code === 'CLUSTER_REFUSED')) throw error;
      const hint = `get the right to list it, or leave it out with --without ${kubectlName(resource)}`;
      throw new ClusterError(error.code, error.message, { hint });
    },
  );
  // The items of a list of a built-in kind do not state their kind.
  const type = { apiVersion: base.replace(/^\/apis?\//, ''), kind };
  return pages
    .flatMap(({ bytes }) => listAt(parseExact(bytes), 'items').filter(isRecord))
    .map((item) => ({ ...item, ...type }));
}

/** Leaves out the objects of Kubernetes, operators and applications, and removes from the others the fields that the cluster has added. */
function toManifests(objects: readonly Fields[], owners: AdoptionOptions['owners']): AdoptedObjects {
  const byKind = Map.groupBy(objects, kindNameOf);
  const neighbours = (kind: string): readonly Fields[] => byKind.get(kind) ?? [];
  const reasons = objects.map((object) => {
    const owner = owners?.get(idOf(object));
    return owner === undefined ? whyLeftOut(object, neighbours) : `deployed as ${JSON.stringify(owner)}`;
  });
  return {
    manifests: objects
      .filter((_, index) => reasons[index] === undefined)
      .map((object) => toAdoptedManifest(object, neighbours)),
    leftOut: reasons.filter((why) => why !== undefined),
  };
}

const idOf = (object: Fields): string =>
  objectId({
    apiVersion: textAt(object, 'apiVersion') ?? '',
    kind: textAt(object, 'kind') ?? '',
    namespace: textAt(object, 'metadata', 'namespace') ?? '',
    name: metadataName(object),
  });
