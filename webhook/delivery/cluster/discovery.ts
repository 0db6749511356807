// SPDX-License-Identifier: Apache-2.0
// Finds the API resource of a kind, for the watches that read objects back. A set may bring its own CustomResourceDefinition, so a kind
// that the cluster lacks is looked up again a moment later.

import { at, listAt, textAt } from '../../../base/json/fields.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import { apiPathOf, type Resource, resourcesIn } from '../../../kube/resources.ts';

/** A kind in a namespace, which is `''` for none. Without `version`, the preferred version of the group is watched. */
export interface Target {
  readonly group: string;
  readonly version?: string | undefined;
  readonly kind: string;
  readonly namespace: string;
}

/** `absent`: the API server has no such kind. `unavailable`: it does not answer. */
export type Discovered = Resource | 'absent' | 'unavailable';

/** A response is used for this long after it has failed to name a kind, or after a watch has failed. */
const DOUBT_MS = 1_500;

/** Returns a function that looks up a kind, and never rejects. With `isInDoubt`, a kind that was found earlier is looked up again. */
export function openDiscovery(
  api: Pick<ClusterApi, 'ask'>,
): (target: Target, isInDoubt: boolean) => Promise<Discovered> {
  const responses = new Map<
    string,
    { readonly atMs: number; readonly response: ReturnType<typeof api.ask> }
  >();

  function get(path: string, maxAgeMs: number): ReturnType<typeof api.ask> {
    const known = responses.get(path);
    if (known !== undefined && performance.now() - known.atMs < maxAgeMs) return known.response;
    const response = api.ask({ path, withinMs: 3_000 });
    responses.set(path, { atMs: performance.now(), response });
    return response;
  }

  async function inVersion({ group, kind }: Target, version: string, maxAgeMs: number) {
    const base = apiPathOf(group === '' ? version : `${group}/${version}`);
    const { status, bytes } = await get(base, maxAgeMs);
    const resources = status === 404 ? [] : resourcesIn(bytes, base, group);
    return resources.find((one) => one.kind === kind && !one.resource.includes('/'));
  }

  /** Tries the wanted version, and then all versions of the group, the preferred one first. */
  async function find(target: Target, maxAgeMs: number): Promise<Resource | undefined> {
    const { group, version = group === '' ? 'v1' : undefined } = target;
    const wanted = version === undefined ? undefined : await inVersion(target, version, maxAgeMs);
    if (wanted !== undefined || group === '') return wanted;
    const { value } = await get(`/apis/${encodeURIComponent(group)}`, maxAgeMs);
    for (const served of [at(value, 'preferredVersion'), ...listAt(value, 'versions')]) {
      const name = textAt(served, 'version');
      const found = name === undefined ? undefined : await inVersion(target, name, maxAgeMs);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  return async (target, isInDoubt) => {
    const cached = isInDoubt ? undefined : await find(target, Infinity).catch(() => undefined);
    return cached ?? (await find(target, DOUBT_MS).catch(() => 'unavailable' as const)) ?? 'absent';
  };
}
