// SPDX-License-Identifier: Apache-2.0
// Lists the objects of protected namespaces, by their metadata alone. No value of a Secret is read.
import { listAt, textAt } from '../../../base/json/fields.ts';
import { ClusterError } from '../../../kube/error.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import { type Resource, resourcesOf } from '../../../kube/resources.ts';

const METADATA = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json';

/** The built-in resources that are deployed, or that operators write. */
const BUILT_IN: Readonly<Record<string, readonly string[]>> = {
  '': ['pods', 'services', 'configmaps', 'secrets', 'serviceaccounts', 'persistentvolumeclaims'],
  apps: ['deployments', 'statefulsets', 'daemonsets'],
  batch: ['jobs', 'cronjobs'],
  autoscaling: ['horizontalpodautoscalers'],
  policy: ['poddisruptionbudgets'],
  'networking.k8s.io': ['ingresses', 'networkpolicies'],
  'rbac.authorization.k8s.io': ['roles', 'rolebindings'],
};

export interface ListedObject {
  readonly resource: Resource;
  readonly namespace: string;
  readonly object: unknown;
}

/** All pages of a list. `path` may have a query. Rejects with {ClusterError} CLUSTER_* */
export async function listAll(
  api: ClusterApi,
  path: string,
  accept = 'application/json',
): Promise<readonly unknown[]> {
  const all: unknown[] = [];
  let next = '';
  do {
    const query = `${path.includes('?') ? '&' : '?'}limit=500${next && `&continue=${encodeURIComponent(next)}`}`;
    const { value } = await api.ask({ path: path + query, accept, withinMs: 60_000 });
    all.push(...listAt(value, 'items'));
    next = textAt(value, 'metadata', 'continue') ?? '';
  } while (next !== '');
  return all;
}

/** The custom resources of the cluster. */
export async function customResources(api: ClusterApi): Promise<readonly Resource[]> {
  const definitions = await listAll(api, '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', METADATA);
  const names = new Set(definitions.map((one) => textAt(one, 'metadata', 'name') ?? ''));
  const groups = new Set([...names].map((name) => name.slice(name.indexOf('.') + 1)));
  const served = await Promise.all([...groups].map((group) => resourcesOf(api, group)));
  return served.flat().filter(({ resource, group }) => names.has(`${resource}.${group}`));
}

/** Lists the objects. A resource that cannot be listed is reported to `leftOut`. */
export async function objectsIn(
  api: ClusterApi,
  namespaces: readonly string[],
  { custom, leftOut }: { readonly custom: readonly Resource[]; readonly leftOut: (message: string) => void },
): Promise<readonly ListedObject[]> {
  if (namespaces.length === 0) return [];
  const served = await Promise.all(Object.keys(BUILT_IN).map((group) => resourcesOf(api, group)));
  const builtIn = served.flat().filter(({ group, resource }) => BUILT_IN[group]?.includes(resource));
  const resources = [...builtIn, ...custom.filter(({ isNamespaced }) => isNamespaced)];
  const all: ListedObject[] = [];
  for (const namespace of namespaces) {
    const lists = resources.map(async (resource) => {
      const path = `${resource.base}/namespaces/${namespace}/${resource.resource}`;
      const objects = await listAll(api, path, METADATA).catch((error: unknown) => {
        if (!(error instanceof ClusterError)) throw error;
        leftOut(error.message);
        return [];
      });
      return objects.map((object) => ({ resource, namespace, object }));
    });
    all.push(...(await Promise.all(lists)).flat());
  }
  return all;
}
