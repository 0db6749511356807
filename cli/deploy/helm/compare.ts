// SPDX-License-Identifier: Apache-2.0
// Compares what Helm has rendered or stored with a set of objects.
import { at } from '../../../base/json/fields.ts';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { parsePointer } from '../../../base/json/pointer.ts';
import { isSecretId } from '../../../engine/delivery/drift/inspection.ts';
import { objectId } from '../../../engine/index.ts';
import { type Document, readDocumentsIfAny, type Source } from '../../../engine/manifest/index.ts';
import { inNamespace, scopesOf } from '../../../engine/record/listable.ts';
import { normalFormOf } from '../../../engine/record/normal.ts';
import { isListed, objectOf } from '../../../engine/record/set.ts';
import { fitsUnpinned, isTestHook, UNPINNED, unpinnedPaths } from '../../../engine/record/unpinned.ts';
import { withPlaceholders } from '../../../engine/render/placeholders.ts';
import { objectName } from '../../people/sets/change_text.ts';
import { differences } from '../../people/sets/differences.ts';
import type { Deployment, Objects } from '../deployment.ts';
import { valueAt } from '../objects.ts';

/** How a stream of the release is read. */
export type Reading = Pick<Deployment, 'reader' | 'found'> & { readonly namespace: string };

/** The listed objects of a stream by their ids, each in its namespace. */
export function documentsOf(
  source: Source,
  { reader, found, namespace }: Reading,
): ReadonlyMap<string, Document> {
  const read = readDocumentsIfAny(source, reader);
  const placed = inNamespace(read, namespace, scopesOf(read, { stated: found.project.customKinds }));
  return new Map(placed.filter(isListed).map((document) => [objectId(objectOf(document)), document]));
}

export const normalFormsOf = (source: Source, reading: Reading): Objects =>
  new Map([...documentsOf(source, reading)].map(([id, document]) => [id, normalFormOf(document)]));

/** Leaves the same values of a stream unpinned as a set does. A value that the webhook would refuse at that path stays. */
export function unpinnedLike(source: Source, set: Objects, reading: Reading): Source {
  const replacements = [...documentsOf(source, reading)].flatMap(([id, document]) => {
    const json = set.get(id);
    return (json === undefined ? [] : unpinnedPaths({ json, value: parseJsonBytes(json) })).flatMap(
      (pointer) => {
        const steps = parsePointer(pointer);
        const value = valueAt(document.value, steps);
        return fitsUnpinned(document.value, steps, value)
          ? [{ document, pointer, text: String(value).trim(), placeholder: UNPINNED }]
          : [];
      },
    );
  });
  return withPlaceholders(source, replacements);
}

/** One line for each object of a stream that differs from a set, with its paths. A set leaves out test hooks with random names. */
export function differencesFrom(set: Objects, source: Source, reading: Reading): readonly string[] {
  const documents = documentsOf(unpinnedLike(source, set, reading), reading);
  const lines = [...documents].flatMap(([id, document]) => {
    const [approved, given] = [set.get(id), normalFormOf(document)];
    if (approved === undefined) return isTestHook(document) ? [] : [`${objectName(id)} is not in the change`];
    if (Buffer.compare(approved, given) === 0) return [];
    // Only the paths are named, because a value may be a credential.
    const paths = differences(parseJsonBytes(approved), parseJsonBytes(given)).map(
      (line) => line.split(': ')[0],
    );
    return [`${objectName(id)} differs at ${paths.join(', ') || 'a large number'}`];
  });
  return [
    ...lines,
    ...[...set.keys()].filter((id) => !documents.has(id)).map((id) => `${objectName(id)} is missing`),
  ];
}

/** Whether a stored revision has the values of the Secrets that two renderings agree on. The other values are random. */
export function hasSameSecrets(stored: Source, renderings: readonly Source[], reading: Reading): boolean {
  const [was, first, second] = [stored, ...renderings].map((source) => documentsOf(source, reading));
  return [...(first ?? [])]
    .filter(([id]) => isSecretId(id))
    .every(([id, { value }]) =>
      ['data', 'stringData'].every((field) =>
        Object.entries(Object(at(value, field))).every(
          ([key, text]) =>
            text !== at(second?.get(id)?.value, field, key) || text === at(was?.get(id)?.value, field, key),
        ),
      ),
    );
}
