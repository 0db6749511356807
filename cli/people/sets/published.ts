// SPDX-License-Identifier: Apache-2.0
// For `approve` and `reject` without a ledger: finds the earlier set among the change bundles in the Project's folders of record sources.
// Registries and databases are left alone, because these commands work offline.
import { resolve } from 'node:path';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import type { ApprovedSet } from '../../../engine/delivery/bundle/index.ts';
import { isNamespace } from '../../../engine/delivery/ids.ts';
import { EngineError } from '../../../engine/index.ts';
import { unpackChange } from '../../../project/changes/read.ts';
import { folderStore } from '../../../project/changes/stores/folder.ts';
import { verifyChange } from '../../../project/changes/verify.ts';
import type { SigningContext } from '../context.ts';
import type { EarlierSet } from './effective.ts';

/** The newest valid change bundle that has one of these objects. Undefined if there is none. */
export async function publishedBefore(
  ids: readonly string[],
  context: SigningContext,
): Promise<EarlierSet | undefined> {
  const own = ids.filter((id) => !isNamespace(id));
  let newest: ApprovedSet | undefined;
  for await (const set of publishedSets(context))
    if (own.some((id) => set.objects.has(id)) && (newest === undefined || set.time > newest.time))
      newest = set;
  if (newest === undefined) return undefined;
  const { objects, time, id: record } = newest;
  const listed = new Set(ids);
  return {
    title: `what was published last, at ${time} (record ${record})`,
    objects: new Map([...objects].map(([id, { digest }]) => [id, digest])),
    gone: [...objects.keys()].filter((id) => !listed.has(id)),
    // A change bundle has only the key names of a Secret, in another form than stored inputs.
    objectOf: (id) => {
      const json = id.startsWith('/Secret/') ? undefined : objects.get(id)?.json;
      return json && parseJsonBytes(json);
    },
  };
}

/** Skips what cannot be read: an approval covers the set, not its differences. */
async function* publishedSets({ found, environment, io }: SigningContext): AsyncGenerator<ApprovedSet> {
  const options = {
    found,
    environments: [environment],
    cluster: environment.cluster,
    policies: new Map(),
    statements: [],
    now: io.now(),
  };
  const skip = (error: unknown): undefined => {
    if (!(error instanceof EngineError)) throw error;
  };
  for (const source of found.project.recordSources ?? []) {
    if (!('folder' in source)) continue;
    const entries = (await folderStore(resolve(found.directory, source.folder)).list().catch(skip)) ?? [];
    for (const { name, read } of entries.filter(({ kind }) => kind === 'change')) {
      const set = await read()
        .then(({ bytes }) => verifyChange(unpackChange(bytes, name), options))
        .catch(skip);
      if (set !== undefined && set.refusal === undefined) yield set;
    }
  }
}
