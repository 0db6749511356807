// SPDX-License-Identifier: Apache-2.0
// For `init`: extracts the namespaces and image registries from the objects of a repository.
import { textAt } from '../../../base/json/fields.ts';
import { type Document, imagesOf, readDocuments, type Source } from '../../../engine/manifest/index.ts';
import { type Scopes, scopesOf } from '../../../engine/record/listable.ts';
import type { YamlReader } from '../../../engine/toolchain/yaml.ts';
import { registryOf } from '../../../project/discover/registries.ts';
import type { ObjectHints, Provenance } from '../guess/repository.ts';

/** The namespace that charts are rendered for. An object in it goes wherever the chart is installed. */
export const UNPLACED = 'countersign-unplaced';

type Hints = Omit<ObjectHints, keyof Provenance>;

/** The namespaces and registries of each object in a source. An unreadable source gives an empty list: `check` reports its errors. */
export function sightingsIn(source: Source, reader: YamlReader): readonly Hints[] {
  try {
    const documents = readDocuments([{ ...source, isFound: true }], reader);
    const scopes = scopesOf(documents);
    return documents.map((document) => sightingOf(document, scopes));
  } catch {
    return [];
  }
}

function sightingOf(document: Document, scopes: Scopes): Hints {
  const { id } = document;
  // `scopes` is true for a kind that is known to be namespaced, and false for one that is known not to be.
  const isNamespaced = id && scopes(id);
  const namespace = id?.namespace ?? document.destination;
  const isUnplaced = namespace === UNPLACED || (namespace === undefined && isNamespaced === true);
  return {
    namespaces: namespacesIn(document)
      .filter((name) => name !== UNPLACED)
      .map((name) => name.replace(UNPLACED, 'default')),
    ...(isUnplaced && { isUnplaced }),
    ...(isNamespaced === false && id?.kind !== 'Namespace' && { isGlobal: true }),
    registries: [...new Set(imagesOf(document).flatMap((image) => registryOf(image) ?? []))],
  };
}

/** The namespace of an object, the one that it creates, and the one that a source of Flux or Argo CD delivers to. */
const namespacesIn = ({ id, value, destination }: Document): readonly string[] =>
  [
    id?.namespace ?? destination,
    id?.kind === 'Namespace' ? id.name : undefined,
    textAt(value, 'spec', 'targetNamespace'),
    textAt(value, 'spec', 'destination', 'namespace'),
  ].filter((name) => name !== undefined);
