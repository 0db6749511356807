// SPDX-License-Identifier: Apache-2.0
// Tracks which requests the API server must send to this server (its scope). The scope changes with the loaded policies, the objects in
// approved sets, and the ConfigMaps that list namespaces. Each change wakes the loop that updates the webhook configuration.
import { isDeepStrictEqual } from 'node:util';
import type { Project } from '../../engine/config/project.ts';
import type { PackedEvaluator } from '../../engine/evaluate/packed.ts';
import { type ClusterApi, openWatch } from '../../kube/index.ts';
import type { Log } from '../observability/log.ts';
import type { KindReference } from './configuration/kinds.ts';
import type { ApprovedName } from './configuration/named.ts';
import { clusterProtectionOf, type PolicyScope, policyScopeOf } from './configuration/scope.ts';
import { isSentToWebhook } from './configuration/sent.ts';

export interface ScopeTrackerOptions {
  /** The Project at the start. */
  readonly project: Project | undefined;
  /** The exempt namespaces besides kube-system. */
  readonly exempt: readonly string[];
  /** The kinds of `--judge-kind`. */
  readonly kinds?: readonly KindReference[] | undefined;
  /** The means to watch the ConfigMaps and to wake the loop. Absent if somebody else manages the configuration. */
  readonly watching?:
    | { readonly api: ClusterApi; readonly log: Log; readonly onChange: () => void }
    | undefined;
}

export interface ScopeTracker {
  /** Takes the compiled policies after each load. */
  use(parts: PackedEvaluator): void;
  /** Takes the objects without a namespace in all approved sets, so that the APIServices and custom objects among them are sent too. */
  useNames(names: readonly ApprovedName[]): void;
  /** The environment of an object that is sent because an approved set names it. Undefined for every other object. */
  environmentNaming(id: string): string | undefined;
  /** Whether the API server sends the writes of an object of a protected environment. @param id `<group>/<Kind>/<namespace>/<name>` */
  isSent(id: string): boolean;
  /** Undefined until policies are loaded. */
  scope(): PolicyScope | undefined;
  stop(): Promise<unknown>;
}

export function openScopeTracker({
  project,
  exempt,
  kinds = [],
  watching,
}: ScopeTrackerOptions): ScopeTracker {
  let parts: PackedEvaluator | undefined;
  let approved: readonly ApprovedName[] = [];
  let scope: PolicyScope | undefined;
  let cluster = clusterProtectionOf(scope, kinds);
  const watches = new Map<string, { stop(): Promise<void> }>();

  /** Computes the scope again, and keeps one watch open for each ConfigMap that lists the namespaces of an environment. */
  function update(): void {
    scope = parts && policyScopeOf(parts, project, approved);
    cluster = clusterProtectionOf(scope, kinds);
    if (watching === undefined) return;
    const paths = (scope?.protection?.environments ?? [])
      .flatMap(({ namespacesFrom }) => namespacesFrom?.configMap ?? [])
      .map(
        ({ namespace, name }) =>
          `/api/v1/namespaces/${namespace}/configmaps?fieldSelector=metadata.name%3D${name}`,
      );
    for (const [path, watch] of watches) if (!paths.includes(path) && watches.delete(path)) void watch.stop();
    const { api, log, onChange } = watching;
    for (const path of paths)
      if (!watches.has(path))
        watches.set(path, openWatch(api, { path, onlyMetadata: true, reduce: () => true, onChange, log }));
    onChange();
  }

  return {
    use(loaded) {
      parts = loaded;
      update();
    },
    useNames(names) {
      if (watching === undefined || isDeepStrictEqual(names, approved)) return;
      approved = names;
      update();
    },
    environmentNaming: (id) => cluster.named.get(id),
    isSent: (id) => isSentToWebhook({ exempt: ['kube-system', ...exempt], ...cluster }, id),
    scope: () => scope,
    stop: () => Promise.all([...watches.values()].map((watch) => watch.stop())),
  };
}
