// SPDX-License-Identifier: Apache-2.0
// Keeps a catalogue for each protected environment: an index of the sets that pipelines have published, which admissions are compared with.
// The API server adds default values to an object before the webhook sees it. Each published object is therefore "prepared" once: it gets
// the same defaults when its change bundle arrives. Prepared objects are cached, because successive sets share most of them.
// An `ApprovedSet` is any published set with the result of its verification. It may be invalid (`refusal`), or still lack approvals.

import { hash } from 'node:crypto';
import type { Environment } from '../../engine/config/project.ts';
import type { Approvals, ApprovedObject, ApprovedSet } from '../../engine/delivery/bundle/set.ts';
import { type Catalogue, catalogueOf } from '../../engine/delivery/catalogue.ts';
import { type ExpectedObject, expectObjects, PackedObject } from '../../engine/delivery/compare/index.ts';
import { isDefinitionId, splitObjectId } from '../../engine/delivery/ids.ts';

/** The catalogues of a server's environments. */
export interface Catalogues {
  /** Empty until the first `use`. */
  of(environment: string): Catalogue;
  /** Whether sets have arrived that admissions cannot use yet. */
  isPreparing(): boolean;
  /**
   * Replaces all catalogues with the content of the record sources (`approvals`).
   * Rejects with {EngineError} TOOLCHAIN_*
   */
  use(approvals: Approvals, environments: readonly Environment[]): Promise<void>;
  /**
   * Prepares the objects of a change that waits for approvals, so that its release need not wait for that. Nothing can be admitted by them.
   * Resolves with the function that forgets them.
   * Rejects with {EngineError} TOOLCHAIN_*
   */
  anticipate(objects: readonly Uint8Array[], environment: Environment): Promise<() => void>;
}

/** The objects of one set with their defaults, by id. */
type PreparedObjects = ReadonlyMap<string, ExpectedObject>;

/** A cache for one Kubernetes version, on which defaults depend: whole `sets`, and single `shared` objects, each by its digest. */
interface PreparedCache {
  readonly kubernetes: string | undefined;
  readonly sets: Map<string, PreparedObjects>;
  readonly shared: Map<string, ExpectedObject>;
}

const keyOf = (json: Uint8Array, kubernetes: string | undefined): string =>
  `${hash('sha256', json)} ${kubernetes}`;

const EMPTY = catalogueOf([], [], new Map());

export function openCatalogues(toolchain: string): Catalogues {
  const catalogues = new Map<string, Catalogue>();
  let isPreparing = false;
  const caches = new Map<string, PreparedCache>();
  /** The prepared objects of each waiting change, by `keyOf`. */
  const waiting = new Set<PreparedObjects>();

  /** Puts the sets that need no preparation into use at once. Returns a function that prepares and adds the others. */
  function useIn({ name, kubernetes }: Environment, approvals: Approvals): () => Promise<void> {
    const sets = approvals.sets.filter(({ environment }) => environment === name);
    // Orders are people's signed permissions to put an earlier set in force again. They go into the catalogue unchanged.
    const orders = approvals.orders.filter(({ environment }) => environment === name);
    const before = caches.get(name);
    const cache: PreparedCache =
      before !== undefined && before.kubernetes === kubernetes
        ? before
        : { kubernetes, sets: new Map(), shared: new Map() };
    // A refused set counts as ready and is never prepared. It could claim the digest of another set, and so replace that set's objects.
    // The ids of a set change when the cluster learns that one of its custom kinds has no namespace.
    const isReady = ({ refusal, digest, objects }: ApprovedSet): boolean => {
      const prepared = cache.sets.get(digest);
      return (
        refusal !== undefined ||
        (prepared !== undefined && [...objects.keys()].every((id) => prepared.has(id)))
      );
    };
    // The catalogue is replaced before the preparation too, so that a revocation takes effect even if preparing is slow or fails.
    if (before !== undefined) catalogues.set(name, catalogueOf(sets.filter(isReady), orders, before.sets));
    return async () => {
      for (const set of sets)
        if (!isReady(set)) cache.sets.set(set.digest, await prepare(set, cache, [...waiting], toolchain));
      evictUnused(sets, cache);
      caches.set(name, cache);
      catalogues.set(name, catalogueOf(sets, orders, cache.sets));
    };
  }

  return {
    of: (environment) => catalogues.get(environment) ?? EMPTY,
    isPreparing: () => isPreparing,
    async use(approvals, environments) {
      isPreparing = true;
      for (const finish of environments.map((environment) => useIn(environment, approvals))) await finish();
      isPreparing = false;
    },
    async anticipate(objects, { kubernetes }) {
      const prepared = new Map<string, ExpectedObject>();
      // Each object is prepared alone, so that none depends on a definition in this change.
      for (const json of objects)
        for (const plain of await expectObjects([json], { toolchain, kubernetes }))
          prepared.set(keyOf(json, kubernetes), new PackedObject(plain));
      waiting.add(prepared);
      return () => void waiting.delete(prepared);
    },
  };
}

/**
 * Prepares the objects of a set, and reuses cached ones. A custom object whose CustomResourceDefinition (CRD) is in the same set gets its
 * defaults from that CRD, so it bypasses the cache. Otherwise a set that still lacks approvals could give its defaults to another set.
 */
async function prepare(
  { objects }: ApprovedSet,
  { kubernetes, shared }: PreparedCache,
  waiting: readonly PreparedObjects[],
  toolchain: string,
): Promise<PreparedObjects> {
  const definitions = [...objects.keys()].filter(isDefinitionId);
  // The API groups of the set's CRDs. The name of a CRD is `<plural>.<group>`.
  const groups = new Set(definitions.map((id) => splitObjectId(id).name.replace(/^[^.]*\./, '')));
  const anticipated = ({ json }: ApprovedObject): ExpectedObject | undefined => {
    const key = waiting.length === 0 ? '' : keyOf(json, kubernetes);
    return waiting.find((one) => one.has(key))?.get(key);
  };
  const prepared = new Map<string, ExpectedObject>();
  const fresh: (readonly [string, ApprovedObject])[] = [];
  for (const [id, object] of objects) {
    const isShared = !isDefinitionId(id) && !groups.has(splitObjectId(id).group);
    const known = isShared ? (shared.get(object.digest) ?? anticipated(object)) : undefined;
    if (known === undefined) fresh.push([id, object]);
    else {
      shared.set(object.digest, known);
      prepared.set(id, known);
    }
  }
  const made = await expectObjects(
    fresh.map(([, { json }]) => json),
    { toolchain, kubernetes },
  );
  for (const [index, [id, { digest }]] of fresh.entries()) {
    const plain = made[index];
    if (plain === undefined) continue;
    const expected = new PackedObject(plain);
    // `expectObjects` has added the defaults. It sets `definition` if the object's CRD is in this set, so that object is not shared.
    if (expected.definition !== undefined) prepared.set(id, expected);
    else {
      if (!shared.has(digest)) shared.set(digest, expected);
      prepared.set(id, shared.get(digest) ?? expected);
    }
  }
  return prepared;
}

/** Removes from the cache the sets that are no longer listed, and the objects that only they used. */
function evictUnused(sets: readonly ApprovedSet[], cache: PreparedCache): void {
  const digests = new Set(sets.map(({ digest }) => digest));
  const gone = [...cache.sets.keys()].filter((digest) => !digests.has(digest));
  if (gone.length === 0) return;
  for (const digest of gone) cache.sets.delete(digest);
  const used = new Set([...cache.sets.values()].flatMap((prepared) => [...prepared.values()]));
  for (const [digest, expected] of cache.shared) if (!used.has(expected)) cache.shared.delete(digest);
}
