// SPDX-License-Identifier: Apache-2.0
// Applies and deletes the objects of an installation, by server-side apply.
import { isDeepStrictEqual } from 'node:util';
import { at, textAt } from '../../../base/json/fields.ts';
import { refusalOf } from '../../../kube/access.ts';
import { ClusterError } from '../../../kube/error.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import { apiPathOf, resourcesIn } from '../../../kube/resources.ts';

/** An object, with its path in the API. */
export interface PlacedObject {
  readonly path: string;
  readonly body: object;
}

const APPLY = 'fieldManager=countersign-install&force=true';
/** Longer than the 30 seconds that a webhook may take. */
const WITHIN_MS = 40_000;

/** Finds the path of each object. Rejects with {ClusterError} CLUSTER_RESOURCE if the cluster lacks a kind */
export async function placed(api: ClusterApi, objects: readonly object[]): Promise<readonly PlacedObject[]> {
  const baseOf = (object: object): string => apiPathOf(textAt(object, 'apiVersion') ?? '');
  const discovered = [...new Set(objects.map(baseOf))].map(async (base) => {
    const bytes = await api.get(base);
    return bytes === undefined ? [] : resourcesIn(bytes, base, '');
  });
  const resources = (await Promise.all(discovered)).flat().filter(({ resource }) => !resource.includes('/'));
  return objects.map((body) => {
    const kind = textAt(body, 'kind');
    const found = resources.find((one) => one.base === baseOf(body) && one.kind === kind);
    if (found === undefined)
      throw new ClusterError('CLUSTER_RESOURCE', `the cluster has no kind ${JSON.stringify(kind)}`, {
        hint: 'install its CustomResourceDefinition, or switch off the value of the chart that requires it',
      });
    const [namespace, name] = ['namespace', 'name'].map((key) => textAt(body, 'metadata', key));
    return {
      body,
      path: `${found.base}${found.isNamespaced ? `/namespaces/${namespace}` : ''}/${found.resource}/${name}`,
    };
  });
}

/** Rejects with {ClusterError} CLUSTER_* */
export async function apply(api: ClusterApi, { path, body }: PlacedObject): Promise<void> {
  const contentType = 'application/apply-patch+yaml';
  const { status, bytes } = await api.ask({
    method: 'PATCH',
    path: `${path}?${APPLY}`,
    body,
    contentType,
    withinMs: WITHIN_MS,
  });
  if (status >= 300) throw refusalOf(path, status, Buffer.from(bytes));
}

/** Whether the cluster has the object with exactly this content. Its metadata is not compared. */
export async function isStored(api: ClusterApi, { path, body }: PlacedObject): Promise<boolean> {
  const { value } = await api.ask({ path });
  return Object.entries(body).every(
    ([key, wanted]) => key === 'metadata' || isDeepStrictEqual(at(value, key), wanted),
  );
}

export const remove = (api: ClusterApi, path: string): Promise<unknown> =>
  api.ask({ method: 'DELETE', path, withinMs: WITHIN_MS });

/** Whether a write has failed only because a webhook is down, or for another `cause`. Other errors are thrown again. */
export const isBlocked = (write: Promise<unknown>, cause = /failed calling webhook/): Promise<boolean> =>
  write.then(
    () => false,
    (error: unknown) => {
      if (error instanceof ClusterError && cause.test(error.message)) return true;
      throw error;
    },
  );

/** Creates the namespaces that are missing, without labels, so that an approved set may bring its own. */
export async function createNamespaces(api: ClusterApi, names: readonly string[]): Promise<void> {
  for (const name of names)
    if ((await api.ask({ path: `/api/v1/namespaces/${name}` })).status === 404)
      await api.ask({
        method: 'POST',
        path: '/api/v1/namespaces',
        body: { metadata: { name } },
        withinMs: WITHIN_MS,
      });
}
