// SPDX-License-Identifier: Apache-2.0
// Adds the inventory to the policies of a server, and replaces it when a reload changes its settings.
import { isDeepStrictEqual } from 'node:util';
import type { InventorySettings } from '../../engine/context/sections.ts';
import type { Inventory } from '../../engine/inventory/index.ts';
import type { JudgeParts } from '../../engine/review/packed.ts';
import type { ClusterApi } from '../cluster/api.ts';
import type { Gauges } from '../gauges.ts';
import { type WatchedInventory, type WatchingParts, watchInventory } from './watching.ts';

/** The inventory of a server. */
export interface ServingInventory {
  /**
   * Calls `apply` with the parts and their inventory, after each kind was tried once. If `apply` rejects, the earlier inventory goes on
   * for the earlier policies. Calls must not overlap.
   */
  use(parts: JudgeParts, apply: (parts: JudgeParts) => Promise<void>): Promise<void>;
  stop(): Promise<void>;
}

interface Serving extends Omit<WatchingParts, 'api'> {
  /** Undefined if the server has no connection. Policies that read the inventory then give errors. */
  readonly api: ClusterApi | undefined;
  readonly gauges: Gauges;
}

export function openServingInventory({ api, gauges, log, now }: Serving): ServingInventory {
  let current: { readonly settings: InventorySettings | undefined; readonly watched?: WatchedInventory } = {
    settings: undefined,
  };
  gauges.publish('inventory_usable', () => current.settings && Number(current.watched?.isUsable() ?? false));
  gauges.publish('inventory_age_seconds', () =>
    current.watched?.kinds().map(({ name, ageMs }) => [name, ageMs / 1000] as const),
  );
  gauges.publish('inventory_objects', () =>
    current.watched?.kinds().map(({ name, objects }) => [name, objects] as const),
  );

  function open(settings: InventorySettings | undefined): typeof current {
    if (settings === undefined) return { settings };
    if (api !== undefined) return { settings, watched: watchInventory(settings, { api, log, now }) };
    log({ level: 'error', event: 'watch', result: 'failed', message: NO_CONNECTION });
    return { settings };
  }

  return {
    async use(parts, apply) {
      const [rules] = 'rules' in parts ? [parts.rules] : parts.environments.values();
      const [before, settings] = [current, rules?.inventorySettings];
      const next = isDeepStrictEqual(settings, before.settings) ? before : open(settings);
      try {
        await next.watched?.tried;
        await apply(next.watched === undefined ? parts : partsWith(parts, next.watched.inventory));
        current = next;
      } finally {
        if (next !== before) await (current === next ? before : next).watched?.stop();
      }
    },
    stop: async () => current.watched?.stop(),
  };
}

const NO_CONNECTION =
  'the inventory of the Project requires --in-cluster or --kubeconfig: policies that read it refuse every request';

function partsWith(parts: JudgeParts, inventory: Inventory): JudgeParts {
  if ('rules' in parts) return { ...parts, rules: { ...parts.rules, inventory } };
  const environments = [...parts.environments].map(
    ([name, rules]) => [name, { ...rules, inventory }] as const,
  );
  return { ...parts, environments: new Map(environments) };
}
