// SPDX-License-Identifier: Apache-2.0
// Adds the files of other repositories to a reader, at the places where the `include` of a Flux GitRepository puts them.
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { EngineError } from '../error.ts';
import { openRootedReader, type RootedReader } from './folder.ts';
import { placed } from './foreign.ts';
import { isBelow } from './root.ts';
import type { Included } from './source.ts';

/** A reader that sees the included folders too. They hide what the repository has at their places. */
export function withIncluded(own: RootedReader, included: readonly Included[] = []): RootedReader {
  if (included.length === 0) return own;
  const all = included.map((one) => ({ ...one, reader: openRootedReader(one.root, one.artifact) }));
  const holderOf = (path: string) => all.findLast(({ at }) => isBelow(resolve(path), at));
  /** The places of the included folders below a folder, relative to it. */
  const placesIn = (path: string): readonly string[] =>
    all
      .map(({ at }) => at)
      .flatMap((at) => (at !== resolve(path) && isBelow(at, path) ? [relative(path, at)] : []));
  function read<T>(path: string, how: (reader: RootedReader, path: string) => T, orElse?: T): T {
    const holder = holderOf(path);
    if (holder === undefined) return orElse === undefined || existsSync(path) ? how(own, path) : orElse;
    try {
      return how(holder.reader, join(holder.path, relative(holder.at, path)));
    } catch (error) {
      throw error instanceof EngineError ? placed(error, holder) : error;
    }
  }
  const reader: RootedReader = {
    kindOf: (path) => (placesIn(path).length > 0 ? 'folder' : read(path, (one, real) => one.kindOf(real))),
    file: (path) => read(path, (one, real) => one.file(real)),
    paths: (path, entered) => read(path, (one, real) => one.paths(real, entered), []),
    names: (path) =>
      [
        ...new Set([
          ...read(path, (one, real) => one.names(real), []),
          ...placesIn(path).map((at) => at.split('/')[0] ?? ''),
        ]),
      ].sort(),
    folder: (path) => [
      ...read(path, (one, real) => one.folder(real), []).filter(
        (file) => holderOf(join(path, file.path)) === holderOf(path),
      ),
      ...placesIn(path).flatMap((at) =>
        reader.kindOf(join(path, at)) === 'file'
          ? [{ path: at, bytes: reader.file(join(path, at)) }]
          : reader.folder(join(path, at)).map((file) => ({ ...file, path: join(at, file.path) })),
      ),
    ],
  };
  return reader;
}
