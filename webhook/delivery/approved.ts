// SPDX-License-Identifier: Apache-2.0
// Prepares the verified bundles for admissions: each object gets the defaults of Kubernetes before its set is put into use.
import type { Approvals } from '../../engine/approved/set.ts';
import { type Expected, expectObjects } from '../../engine/content/index.ts';
import type { Environment } from '../../engine/context/project.ts';
import { type Catalogue, catalogueOf } from '../../engine/delivery/catalogue.ts';

/** The catalogues of a server's environments. */
export interface Catalogues {
  /** Empty until the first `use`. */
  of(environment: string): Catalogue;
  /** Replaces all catalogues. Rejects with {EngineError} TOOLCHAIN_* */
  use(approvals: Approvals, environments: readonly Environment[]): Promise<void>;
}

type Prepared = ReadonlyMap<string, Expected>;

const EMPTY = catalogueOf([], [], new Map());

export function openCatalogues(toolchain: string): Catalogues {
  const catalogues = new Map<string, Catalogue>();
  const prepared = new Map<string, { readonly kubernetes: string | undefined; readonly objects: Prepared }>();

  async function useIn({ name, kubernetes }: Environment, approvals: Approvals): Promise<void> {
    const sets = approvals.sets.filter(({ environment }) => environment === name);
    const orders = approvals.orders.filter(({ environment }) => environment === name);
    const before = prepared.get(name);
    const known: Prepared =
      before !== undefined && before.kubernetes === kubernetes ? before.objects : new Map();
    // Revocations must count even if the new objects take long, or cannot be prepared.
    if (known.size > 0) {
      const ready = sets.filter(({ objects }) =>
        [...objects.values()].every(({ digest }) => known.has(digest)),
      );
      catalogues.set(name, catalogueOf(ready, orders, known));
    }
    // A refused bundle proves nothing about its objects, so it could claim the digest of another one.
    const all = sets
      .filter(({ refusal }) => refusal === undefined)
      .flatMap(({ objects }) => [...objects.values()]);
    const fresh = [
      ...new Map(all.filter(({ digest }) => !known.has(digest)).map(({ digest, json }) => [digest, json])),
    ];
    const made =
      fresh.length === 0
        ? []
        : await expectObjects(
            fresh.map(([, json]) => json),
            { toolchain, ...(kubernetes === undefined ? {} : { kubernetes }) },
          );
    const objects = new Map<string, Expected>();
    const add = (digest: string, expected: Expected | undefined): unknown =>
      expected && objects.set(digest, expected);
    for (const { digest } of all) add(digest, known.get(digest));
    for (const [index, [digest]] of fresh.entries()) add(digest, made[index]);
    prepared.set(name, { kubernetes, objects });
    catalogues.set(name, catalogueOf(sets, orders, objects));
  }

  return {
    of: (environment) => catalogues.get(environment) ?? EMPTY,
    async use(approvals, environments) {
      for (const environment of environments) await useIn(environment, approvals);
    },
  };
}
