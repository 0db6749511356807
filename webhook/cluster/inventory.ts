// SPDX-License-Identifier: Apache-2.0

import { at, textAt } from '../../attest/members.ts';
import { parseJson } from '../../attest/parse.ts';
import type { Source } from '../../engine/index.ts';
import { WebhookError } from '../error.ts';
import { JUDGED, type Judged } from '../manifest.ts';
import type { Cluster } from './access.ts';

/** One page of a listing as the API server sent it. `engine/manifest` extracts the objects. */
export interface Listed {
  readonly source: Source;
  readonly objects: number;
}

/** Lists the objects of a cluster that the webhook would judge. */
export interface Inventory {
  /** The names of all namespaces, sorted. Rejects as `Cluster.get` does */
  namespaces(): Promise<readonly string[]>;
  /** The objects of one namespace, or the cluster-scoped objects if undefined. Rejects as `Cluster.get` does */
  list(namespace: string | undefined): Promise<readonly Listed[]>;
}

const PAGE = 500;
/** The page size is divided by this number if a page is too large. Seven objects always fit, because one has at most 1.5 MiB. */
const LESS = 4;
/** The number of attempts for a listing that expires on the API server before it is complete. */
const ATTEMPTS = 3;

/** A resource as the API server offers it. */
export interface Resource extends Judged {
  /** `/api/v1`, `/apis/apps/v1` */
  readonly base: string;
  readonly kind: string;
  readonly isNamespaced: boolean;
}

/** @throws {WebhookError} CLUSTER_RESOURCE if a name is not that of a resource which an audit judges */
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

/**
 * Returns the function that fetches one page of a listing, without parsing it. It takes the token from the page before.
 * The function rejects as `Cluster.get` does, and asks for fewer objects if a page is too large.
 */
export function openPages(cluster: Cluster, path: string): (next: string | undefined) => Promise<Uint8Array> {
  let limit = PAGE;
  return async function pageAt(next) {
    const more = next === undefined ? '' : `&continue=${encodeURIComponent(next)}`;
    try {
      const bytes = await cluster.get(`${path}?limit=${limit}${more}`);
      if (bytes === undefined) throw noAnswer(path);
      return bytes;
    } catch (error) {
      if (!(error instanceof WebhookError && error.code === 'CLUSTER_TOO_LARGE') || limit === 1) throw error;
      limit = Math.floor(limit / LESS);
      return pageAt(next);
    }
  };
}

/** Rejects as `judgedResources` does. */
export async function openInventory(cluster: Cluster, without: readonly string[]): Promise<Inventory> {
  const resources = await judgedResources(cluster, without);
  return {
    namespaces: async () => {
      const pages = await pagesOf(cluster, '/api/v1/namespaces');
      const names = pages.flatMap(({ items }) => items.map((item) => textAt(item, 'metadata', 'name') ?? ''));
      return names.sort();
    },
    list: async (namespace) => {
      const own = resources.filter(({ isNamespaced }) => isNamespaced === (namespace !== undefined));
      const listed: Listed[] = [];
      for (const one of own) listed.push(...(await listOf(cluster, one, namespace)));
      return listed;
    },
  };
}

async function listOf(
  cluster: Cluster,
  { base, resource }: Resource,
  namespace: string | undefined,
): Promise<readonly Listed[]> {
  const place = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  const path = `${base}${place}/${resource}`;
  const pages = await pagesOf(cluster, path);
  return pages
    .filter(({ items }) => items.length > 0)
    .map(({ bytes, items }, index) => ({
      source: { name: index === 0 ? path : `${path}?page=${index + 1}`, bytes },
      objects: items.length,
    }));
}

interface Page {
  readonly bytes: Uint8Array;
  readonly items: readonly unknown[];
}

/**
 * Reads all pages of a listing. They show one state of the cluster and must have one page size. If that state has expired, or if a page
 * is too large, the listing starts again.
 */
async function pagesOf(cluster: Cluster, path: string, limit = PAGE, attempt = 1): Promise<readonly Page[]> {
  const pages: Page[] = [];
  let next = '';
  try {
    do {
      const more = next === '' ? '' : `&continue=${encodeURIComponent(next)}`;
      const bytes = await cluster.get(`${path}?limit=${limit}${more}`);
      const value = parsed(path, bytes);
      pages.push({ bytes: bytes ?? new Uint8Array(), items: listIn(path, value, 'items') });
      next = textAt(value, 'metadata', 'continue') ?? '';
    } while (next !== '');
    return pages;
  } catch (error) {
    const code = error instanceof WebhookError ? error.code : undefined;
    if (code === 'CLUSTER_EXPIRED' && attempt < ATTEMPTS) return pagesOf(cluster, path, limit, attempt + 1);
    if (code === 'CLUSTER_TOO_LARGE' && limit > 1)
      return pagesOf(cluster, path, Math.floor(limit / LESS), attempt);
    throw error;
  }
}

/** The resources of a group in its preferred version. Empty if the cluster does not have the group. */
async function resourcesOf(cluster: Cluster, group: string): Promise<readonly Resource[]> {
  const base = group === '' ? '/api/v1' : await preferredBase(cluster, group);
  return base === undefined ? [] : resourcesAt(cluster, base, group);
}

/** The resources and subresources of one version of a group. Rejects as `Cluster.get` does, also if the cluster lacks that version */
export async function resourcesAt(
  cluster: Cluster,
  base: string,
  group: string,
): Promise<readonly Resource[]> {
  return listIn(base, parsed(base, await cluster.get(base)), 'resources').map((one) => ({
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

function parsed(path: string, bytes: Uint8Array | undefined): unknown {
  try {
    if (bytes !== undefined) return parseJson(Buffer.from(bytes).toString('utf8'));
  } catch {
    // The error below covers this case too.
  }
  throw noAnswer(path);
}

/** Returns a list from an answer. A missing list is an error, because the cluster would otherwise look empty. */
function listIn(path: string, value: unknown, name: string): readonly unknown[] {
  const found = at(value, name);
  if (Array.isArray(found)) return found;
  throw noAnswer(path);
}

const noAnswer = (path: string): WebhookError =>
  new WebhookError('CLUSTER_UNAVAILABLE', `the API server sent no valid answer for ${JSON.stringify(path)}`, {
    hint: 'check that the kubeconfig names a Kubernetes API server',
  });
