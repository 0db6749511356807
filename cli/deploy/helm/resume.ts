// SPDX-License-Identifier: Apache-2.0
// Prepares the repetition of an interrupted `helm rollback`. Without server-side apply, Helm removes only the fields that its last revision
// has. That is now the interrupted revision, so the fields that the newer revision had added would stay.
import { isDeepStrictEqual } from 'node:util';
import { at, isRecord } from '../../../base/json/fields.ts';
import { exactText, parseExact } from '../../../engine/record/canonical.ts';
import { objectName } from '../../people/sets/change_text.ts';
import { ApplyError, type InCluster, type Objects } from '../deployment.ts';
import { isHookObject, withEncodedSecrets } from '../objects.ts';
import { documentsOf } from './compare.ts';
import type { Release } from './release.ts';
import { streamSource } from './render.ts';

/** The JSON merge patch (RFC 7386) that turns one value into another. */
function mergePatch(from: unknown, to: unknown): unknown {
  if (!isRecord(from) || !isRecord(to)) return to ?? null;
  const changed = Object.keys({ ...from, ...to }).filter(
    (key) => !isDeepStrictEqual(at(from, key), at(to, key)),
  );
  return Object.fromEntries(changed.map((key) => [key, mergePatch(at(from, key), at(to, key))]));
}

/** Changes the objects that two revisions share from the newer to the older. Rejects with {ApplyError} */
export async function undoFields(
  newer: number,
  older: number,
  release: Release,
  run: InCluster,
): Promise<void> {
  const objectsOf = async (revision: number): Promise<Objects> => {
    const source = streamSource(release.name, (await release.stored(revision)).stream);
    const documents = documentsOf(source, { ...run, namespace: release.namespace });
    return withEncodedSecrets(new Map([...documents].map(([id, { json }]) => [id, json])));
  };
  const [from, to] = [await objectsOf(newer), await objectsOf(older)];
  for (const [id, json] of to) {
    const was = from.get(id);
    if (was === undefined || isHookObject(json) || Buffer.compare(was, json) === 0) continue;
    const patch = Buffer.from(exactText(mergePatch(parseExact(was), parseExact(json))));
    const { isDone, status, message } = await run.cluster.patch(id, patch);
    if (!isDone && status !== 404) throw new ApplyError('cluster', `${objectName(id)}: ${message}`);
  }
}
