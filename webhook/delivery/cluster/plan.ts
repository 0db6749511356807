// SPDX-License-Identifier: Apache-2.0
// Keeps the list of kinds and namespaces that one protected environment needs watched. The list follows the Project, the approved sets,
// the cluster's namespaces, and the result of the search for further kinds, which runs in the background.
import { exactNamespaces } from '../../../engine/config/namespaces.ts';
import type { Environment } from '../../../engine/config/project.ts';
import { splitObjectId } from '../../../engine/delivery/ids.ts';
import type { Situation } from '../../../engine/delivery/situation.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import type { Target } from './discovery.ts';
import { type Mirror, NAMESPACES, placeOf } from './mirror.ts';
import { type SearchResult, searchKinds } from './search.ts';
import { approvedTargets, usualTargets } from './targets.ts';

export interface PlanOptions {
  readonly api: ClusterApi;
  /** The name of the environment of a namespace. Rejects if the cluster cannot tell. */
  readonly environmentOf: (namespace: string) => Promise<string | undefined>;
  /** Whether the API server sends the writes of an object to the webhook. */
  readonly isSent: (id: string) => boolean;
}

export interface WatchPlan {
  readonly targets: readonly Target[];
  /** The namespaces that the webhook checks for this environment, with `''` if it has the objects without one. */
  readonly namespaces: ReadonlySet<string>;
  /** The search whose kinds `targets` includes. Undefined until one has ended. */
  readonly search: SearchResult | 'failed' | undefined;
}

export interface Planner {
  /** Returns the same value for as long as nothing has changed and the plan is recent. */
  update(situation: Situation): Promise<WatchPlan>;
  /** Starts the search for further kinds, unless it has run. Call it when the namespaces are known. */
  search(plan: WatchPlan, nowMs: number): void;
  /** Drops the result of the search, so that it runs again. */
  forget(): void;
}

// A new plan is also the occasion to compare everything. That is due soon after any change, because an object can depend on another, as a
// pod does on its owner. Time alone changes little, such as a waiting set that expires.
const AFTER_CHANGE_MS = 5_000;
const IDLE_MS = 60_000;
const SEARCH_RETRY_MS = 60_000;

export function openPlanner(mirror: Mirror, { api, environmentOf, isSent }: PlanOptions): Planner {
  let latest:
    | {
        readonly plan: WatchPlan;
        readonly basis: readonly unknown[];
        readonly atMs: number;
        readonly changes: number;
      }
    | undefined;
  let search: { readonly startedMs: number; result?: SearchResult | 'failed' } | undefined;

  async function namespacesOf(environment: Environment): Promise<ReadonlySet<string>> {
    const names =
      exactNamespaces(environment) ?? mirror.idsOf(NAMESPACES).map((id) => splitObjectId(id).name);
    const own = new Set(environment.clusterScoped === true ? [''] : []);
    for (const name of names.filter((one) => isSent(`/ConfigMap/${one}/any`))) {
      // A namespace whose environment is unknown is watched, because an error must not hide drift.
      const placed = await environmentOf(name).catch(() => environment.name);
      if (placed === environment.name) own.add(name);
    }
    return own;
  }

  return {
    async update(situation) {
      const { environment, catalogue, timeline, now } = situation;
      const result = search?.result;
      const basis = [environment, catalogue, timeline.latest, mirror.generation(), result];
      const changes = mirror.changes();
      const maxAgeMs = latest?.changes === changes ? IDLE_MS : AFTER_CHANGE_MS;
      const isRecent = latest !== undefined && Math.abs(now.getTime() - latest.atMs) < maxAgeMs;
      if (isRecent && latest?.basis.every((value, index) => value === basis[index])) return latest.plan;
      const namespaces = await namespacesOf(environment);
      const targets = [
        ...(exactNamespaces(environment) === undefined ? [NAMESPACES] : []),
        ...approvedTargets(situation),
        ...usualTargets(namespaces),
        ...(typeof result === 'object' ? result.targets : []).filter(({ namespace }) =>
          namespaces.has(namespace),
        ),
      ];
      latest = { plan: { targets, namespaces, search: result }, basis, atMs: now.getTime(), changes };
      return latest.plan;
    },
    search({ namespaces, targets }, nowMs) {
      if (search !== undefined && (search.result !== 'failed' || nowMs - search.startedMs < SEARCH_RETRY_MS))
        return;
      const started: NonNullable<typeof search> = { startedMs: nowMs };
      search = started;
      const places = new Set(targets.map(placeOf));
      const existing = [...namespaces].filter(
        (name) => name !== '' && mirror.read(`/Namespace//${name}`) !== 'absent',
      );
      void searchKinds(api, existing, (target) => places.has(placeOf(target)))
        .catch(() => 'failed' as const)
        .then((result) => Object.assign(started, { result }));
    },
    forget() {
      [search, latest] = [undefined, undefined];
    },
  };
}
