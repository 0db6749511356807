// SPDX-License-Identifier: Apache-2.0
// Reads, applies and deletes objects in the cluster by their ids.
import { at, listAt, textAt } from '../../base/json/fields.ts';
import { parseJsonBytes } from '../../base/json/parse.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { splitObjectId } from '../../engine/delivery/ids.ts';
import type { ApiRequest, ClusterApi } from '../../kube/index.ts';
import { apiPathOf, type Resource, resourcesIn, resourcesOf } from '../../kube/resources.ts';
import { MANAGER } from './managers.ts';

/** The API server's response to a write. The status is 0 if the cluster does not have the kind. */
export interface WriteResult {
  readonly isDone: boolean;
  readonly status: number;
  readonly message: string;
}

export interface ClusterObjects {
  readonly api: ClusterApi;
  /** The context of the kubeconfig when the run began. The user may choose another while `deploy` waits. */
  readonly context: string | undefined;
  /** Undefined if the object is missing, or if the user may not read it. */
  read(id: string): Promise<unknown>;
  /** The objects of a kind in all namespaces. Empty if the cluster lacks the kind, or if the user may not list it. */
  list(group: string, kind: string): Promise<readonly unknown[]>;
  /** Server-side apply. Approved values win over those of other field managers. */
  apply(id: string, json: Uint8Array, isDryRun?: boolean): Promise<WriteResult>;
  /** Sends a JSON merge patch. */
  patch(id: string, json: Uint8Array): Promise<WriteResult>;
  /** An object that is missing counts as deleted. */
  delete(id: string, isDryRun?: boolean): Promise<WriteResult>;
}

/** The webhook and other admission steps may take some time. */
const WRITE_MS = 60_000;

export function clusterObjects(api: ClusterApi, context: string | undefined): ClusterObjects {
  const known = new Map<string, Promise<Resource | undefined>>();

  async function discover(group: string, kind: string, apiVersion?: string): Promise<Resource | undefined> {
    const base = apiVersion && apiPathOf(apiVersion);
    const bytes = base && (await api.get(base));
    const all = base ? (bytes ? resourcesIn(bytes, base, group) : []) : await resourcesOf(api, group);
    return all.find((one) => one.kind === kind && !one.resource.includes('/'));
  }

  /** A missing kind is looked up again the next time, because the change may define it. */
  async function resourceOf(group: string, kind: string, apiVersion?: string): Promise<Resource | undefined> {
    const key = `${apiVersion ?? group} ${kind}`;
    if (!known.has(key)) known.set(key, discover(group, kind, apiVersion));
    const resource = await known.get(key);
    if (resource === undefined) known.delete(key);
    return resource;
  }

  async function pathOf(id: string, apiVersion?: string): Promise<string | undefined> {
    const { group, kind, namespace, name } = splitObjectId(id);
    const found = await resourceOf(group, kind, apiVersion);
    const scope = found?.isNamespaced ? `/namespaces/${encodeURIComponent(namespace)}` : '';
    return found && `${found.base}${scope}/${found.resource}/${encodeURIComponent(name)}`;
  }

  async function write(
    path: string | undefined,
    query: string,
    request: Omit<ApiRequest, 'path'>,
  ): Promise<WriteResult> {
    if (path === undefined)
      return { isDone: false, status: 0, message: 'the cluster does not have this kind in this version' };
    const { status, bytes } = await api.ask({
      ...request,
      path: `${path}?${query}`,
      withinMs: WRITE_MS,
      returnsRefusal: true,
    });
    const isDone = status >= 200 && status < 300;
    return {
      isDone,
      status,
      message: isDone ? '' : (textAt(parseStrict(bytes)?.value, 'message') ?? `HTTP ${status}`),
    };
  }

  const get = async (path: string | undefined): Promise<unknown> =>
    path && (await api.ask({ path, returnsRefusal: true })).value;
  const dryRun = (isDryRun: boolean): string => (isDryRun ? '&dryRun=All' : '');

  return {
    api,
    context,
    read: async (id) => get(await pathOf(id)),
    async list(group, kind) {
      const found = await resourceOf(group, kind);
      return listAt(await get(found && `${found.base}/${found.resource}`), 'items');
    },
    apply: async (id, json, isDryRun = false) =>
      write(
        await pathOf(id, String(at(parseJsonBytes(json), 'apiVersion'))),
        `fieldManager=${MANAGER}&force=true${dryRun(isDryRun)}`,
        { method: 'PATCH', contentType: 'application/apply-patch+yaml', body: json },
      ),
    patch: async (id, json) =>
      write(await pathOf(id), `fieldManager=${MANAGER}`, {
        method: 'PATCH',
        contentType: 'application/merge-patch+json',
        body: json,
      }),
    async delete(id, isDryRun = false) {
      const result = await write(await pathOf(id), `propagationPolicy=Background${dryRun(isDryRun)}`, {
        method: 'DELETE',
      });
      return { ...result, isDone: result.isDone || result.status === 0 || result.status === 404 };
    },
  };
}
