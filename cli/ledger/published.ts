// SPDX-License-Identifier: Apache-2.0
// Reads the published change bundles for `status --at` and `audit`: from the Project's record sources, and from the copies that a server
// keeps in its state folder. Anybody may have written to those, so the caller must verify each change bundle.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../base/error.ts';
import type { ChangeFiles } from '../../engine/delivery/bundle/index.ts';
import { registryAccess } from '../../project/bundles/registry.ts';
import { unpackChange } from '../../project/changes/read.ts';
import { addressOf, openStore, type StoreAddress } from '../../project/changes/stores/index.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { bundleSettings } from '../flags/bundles.ts';
import { hostOf, type Io } from '../io.ts';
import { askedProject } from '../server/asked.ts';
import { ledgerFromFlags } from './locate.ts';

/** Yields each change bundle once. A source or an entry that cannot be read gets a warning. */
export async function* publishedChanges(
  args: Args,
  found: LoadedProject | undefined,
  io: Io,
): AsyncGenerator<ChangeFiles> {
  const place = ledgerFromFlags(args, found);
  const copies = join(place.state, 'sources', 'items');
  // Only the server reads its own ledger, and it compares the cluster with those change bundles itself.
  const sources = (found?.project.recordSources ?? []).filter(
    (source) => !('ledger' in source && source.ledger === 'own' && askedProject(args, found) !== undefined),
  );
  const addresses: readonly StoreAddress[] = [
    ...(existsSync(copies) ? [{ kind: 'folder', name: copies, at: copies } as const] : []),
    ...sources.map((source) => addressOf(source, found?.directory ?? '.', place)),
  ];
  const seen = new Set<string>();
  for (const address of addresses) {
    const failed = (error: unknown): undefined =>
      void hostOf(io).warn(
        `cannot read the record source ${JSON.stringify(address.name)}: ${messageOf(error)}`,
      );
    const store = openStore(address, () => registryAccess(bundleSettings(args, io, found)));
    try {
      for (const { kind, key, name, read } of (await store.list().catch(failed)) ?? []) {
        if (kind !== 'change' || seen.has(key)) continue;
        const files = await read()
          .then(({ bytes }) => unpackChange(bytes, name))
          .catch(failed);
        if (files === undefined) continue;
        seen.add(key);
        yield files;
      }
    } finally {
      await store.close();
    }
  }
}
