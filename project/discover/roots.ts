// SPDX-License-Identifier: Apache-2.0
// Finds the outermost GitOps sources of a folder. If source A applies the file or overlay that holds source B, and patches B, the cluster
// gets the patched B. So A is rendered first, which covers that file or overlay, and the unpatched B is skipped.
import { resolve } from 'node:path';
import { type Document, fieldOf, type Source, textField } from '../../engine/manifest/index.ts';
import { isAtOrBelow } from './covered.ts';

/** A file, or a chart or overlay that was rendered by itself. */
export interface Place {
  /** The absolute path of the file or folder. */
  readonly path: string;
  /** The absolute path of the folder, or of the folder with the file. */
  readonly folder: string;
  readonly streams: readonly Source[];
}

/** The folders that an Application or a Flux Kustomization names, as absolute paths. */
export function pathsOf({ value }: Document, root: string): readonly string[] {
  const spec = fieldOf(value, 'spec');
  const sources = fieldOf(spec, 'sources');
  const all = [spec, fieldOf(spec, 'source'), ...(Array.isArray(sources) ? sources : [])];
  return all
    .flatMap((one) => textField(one, 'path') ?? [])
    .map((path) => resolve(root, path.replace(/^\/+/, '')));
}

/** The same folders, with the components that a Flux Kustomization adds. */
export function appliedBy(document: Document, root: string): readonly string[] {
  const paths = pathsOf(document, root);
  const listed = fieldOf(fieldOf(document.value, 'spec'), 'components');
  const components = Array.isArray(listed) ? listed.filter((one) => typeof one === 'string') : [];
  return [...paths, ...components.map((one) => resolve(paths[0] ?? root, one))];
}

/** The places that no source in another place points to. If they all point to each other, the first one. */
export function outermost(
  places: readonly Place[],
  named: (place: Place) => readonly string[],
): readonly Place[] {
  const paths = places.map((place) => ({ place, paths: named(place) }));
  const free = places.filter(
    (one) =>
      !paths.some(({ place, paths }) => place !== one && paths.some((path) => isAtOrBelow(one.path, path))),
  );
  return free.length > 0 ? free : places.slice(0, 1);
}
