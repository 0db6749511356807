// SPDX-License-Identifier: Apache-2.0
// Finds the further kinds that have objects in a protected namespace. Watching every kind in every namespace would cost too much. An object
// of an unusual kind can only have passed the webhook unapproved while the webhook was off, so one search after such a time finds it.
import { at, listAt, textsAt } from '../../../base/json/fields.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import type { Resource } from '../../../kube/resources.ts';
import { discoverProtectedResources, kubectlName } from '../adoption/kinds.ts';
import type { Target } from './discovery.ts';

export interface SearchResult {
  readonly targets: readonly Target[];
  /** The resources, as kubectl names them, that the server may not list in one of the namespaces. */
  readonly unsearched: readonly string[];
}

/** Secrets are never read, and a ControllerRevision is only the history of its workload. */
const LEFT_OUT = ['Secret', 'ControllerRevision'];

/** @param isWatched whether a kind is watched in a namespace already. Rejects with {ClusterError} CLUSTER_* */
export async function searchKinds(
  api: ClusterApi,
  namespaces: readonly string[],
  isWatched: (target: Target) => boolean,
): Promise<SearchResult> {
  if (namespaces.length === 0) return { targets: [], unsearched: [] };
  const { resources } = await discoverProtectedResources(api, []);
  const [targets, unsearched]: [Target[], Set<string>] = [[], new Set()];
  for (const namespace of namespaces) {
    const mayList = await rightsIn(api, namespace);
    for (const one of resources.filter(
      ({ kind, isNamespaced }) => isNamespaced && !LEFT_OUT.includes(kind),
    )) {
      const target = { group: one.group, version: one.base.split('/').at(-1), kind: one.kind, namespace };
      if (isWatched(target)) continue;
      const path = `${one.base}/namespaces/${namespace}/${one.resource}?limit=1`;
      const page = mayList(one) ? await api.ask({ path }).catch(() => undefined) : undefined;
      if (page === undefined) unsearched.add(kubectlName(one));
      else if (listAt(page.value, 'items').length > 0) targets.push(target);
    }
  }
  return { targets, unsearched: [...unsearched].sort() };
}

/** Asks for the server's own rights, so that the API server's audit log is not filled with refused requests. */
async function rightsIn(api: ClusterApi, namespace: string): Promise<(resource: Resource) => boolean> {
  const { value } = await api.ask({
    method: 'POST',
    path: '/apis/authorization.k8s.io/v1/selfsubjectrulesreviews',
    body: { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectRulesReview', spec: { namespace } },
  });
  const rules = listAt(value, 'status', 'resourceRules').filter(
    (rule) => at(rule, 'resourceNames') === undefined,
  );
  const has = (rule: unknown, list: string, name: string): boolean =>
    textsAt(rule, list).some((entry) => entry === name || entry === '*');
  return ({ group, resource }) =>
    rules.some(
      (rule) =>
        has(rule, 'apiGroups', group) &&
        has(rule, 'resources', resource) &&
        ['list', 'watch'].every((verb) => has(rule, 'verbs', verb)),
    );
}
