// SPDX-License-Identifier: Apache-2.0
// Gives the results and errors of a rendering the names that the user knows. Fetched content lies in the cache, whose paths mean nothing
// in a report, so they are replaced with the name of the remote.
import { existsSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { EngineError, type Location } from '../error.ts';
import type { Trace, TracedLocation } from '../manifest/index.ts';
import { KUSTOMIZATIONS } from './recognise.ts';
import { realPath, shownPath } from './root.ts';
import type { Named, RenderedStream } from './source.ts';

/** Replaces the paths of the cache in a text. */
type Rename = (text: string) => string;

const ARCHIVE = /\.(?:tgz|tar\.gz)$/;

/** Returns the function that shows the paths of a source by its foreign name. That name may be the one of the path, or of the root. */
export function renameOf({ path, root, foreign }: Named): Rename {
  if (foreign === undefined) return (text) => text;
  const { name } = foreign;
  const below = relative(root, path);
  const isOfPath = below !== '' && name.endsWith(`/${below}`);
  const ofRoot = isOfPath ? name.slice(0, -below.length - 1) : name;
  const isWhole =
    isOfPath || below === '' || (ARCHIVE.test(path) && resolve(dirname(path)) === resolve(root));
  const names = new Map([...formsOf(root, ofRoot), ...(isWhole ? formsOf(path, name) : [])]);
  // Files of a packed chart are named below the archive and its folder.
  const packed = ARCHIVE.test(path) ? `|${escaped(basename(path))}/[^/]+(?=/)` : '';
  const forms = [...names.keys()].sort((a, b) => b.length - a.length).map(escaped);
  const pattern = new RegExp(`(?<![\\w./-])(?:(?:${forms.join('|')})(?![\\w.-])${packed})`, 'g');
  return (text) => text.replaceAll(pattern, (found) => names.get(found) ?? name);
}

const formsOf = (path: string, name: string): readonly (readonly [string, string])[] =>
  [join(path, '.'), resolve(path), realPath(path), shownPath(path), shownPath(realPath(path))]
    .filter((form) => form !== '.')
    .map((form) => [form, name]);

const escaped = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/** Runs a rendering, and names its result and its errors for the user. */
export async function underItsName(
  source: Named,
  render: () => Promise<RenderedStream>,
): Promise<RenderedStream> {
  try {
    const rendered = await render();
    const { unread } = rendered;
    return {
      ...(source.foreign === undefined ? rendered : renamed(rendered, source)),
      ...(unread === undefined ? {} : { unread: unread.map((error) => placed(error, source)) }),
    };
  } catch (error) {
    throw error instanceof EngineError ? placed(error, source) : error;
  }
}

/** Gives an error a place in the user's files. An error inside fetched content moves to the reference, and its message names the file. */
export function placed(error: EngineError, source: Named): EngineError {
  const { foreign, path } = source;
  if (!/^(?:RENDER|INPUT)_/.test(error.code)) return error;
  if (foreign === undefined && (error.location !== undefined || error.code.startsWith('INPUT_')))
    return error;
  const rename = renameOf(source);
  const at = foreign?.at ?? {
    file: rename(foreign === undefined ? mainFileOf(path) : path),
    line: 1,
    column: 1,
  };
  const moved = ({ message, location }: { readonly message: string; readonly location?: Location }) => {
    if (location !== undefined && rename(location.file) === location.file)
      return { message: rename(message), location };
    const inner = location && { ...location, file: rename(location.file) };
    if (foreign?.at === undefined) return { message: rename(message), location: inner ?? at };
    const line = inner === undefined || inner.file === rename(path) ? '' : `:${inner.line}`;
    return { message: `${inner?.file ?? rename(path)}${line}: ${rename(message)}`, location: at };
  };
  const { message, location } = moved(error);
  return new EngineError(error.code, message, {
    location,
    problems: error.problems.map((problem) => ({ ...problem, ...moved(problem) })),
    ...(error.hint === undefined ? {} : { hint: rename(error.hint) }),
  });
}

/** The file that stands for a chart or overlay in an error that is about all of it, such as a time-out. */
const mainFileOf = (path: string): string =>
  ['Chart.yaml', ...KUSTOMIZATIONS].map((name) => join(path, name)).find((file) => existsSync(file)) ?? path;

function renamed(rendered: RenderedStream, named: Named): RenderedStream {
  const { source, warnings, unstable, unchecked } = rendered;
  const { origins = [], rendering, trace } = source;
  const rename = renameOf(named);
  const at = named.foreign?.at;
  const files = new Map(origins.map(({ file }) => [rename(file), file]));
  return {
    source: {
      ...source,
      name: rename(source.name),
      ...(at && { referredAt: at }),
      origins: origins.map((origin) => ({ ...origin, file: rename(origin.file) })),
      ...(rendering && {
        rendering: { ...rendering, path: rename(rendering.path), values: rendering.values.map(rename) },
      }),
      ...(trace && { trace: renamedTrace(trace, rename, (name) => files.get(name) ?? name) }),
    },
    warnings: warnings.map(rename),
    unstable: unstable.map((one) => ({
      ...one,
      ...(one.location && { location: shown(one.location, rename) }),
    })),
    ...(unchecked && {
      unchecked: unchecked.map(({ location, ...one }) => {
        const place = at ?? (location && shown(location, rename));
        return {
          ...one,
          part: rename(one.part),
          reason: rename(one.reason),
          ...(place && { location: place }),
        };
      }),
    }),
  };
}

/** A trace knows the files by their real paths, which `original` restores. */
export const renamedTrace =
  (trace: Trace, rename: Rename, original: Rename): Trace =>
  async (traced) => {
    const { location } = traced;
    if (location.source === undefined) return location;
    const found = await trace({ ...traced, location: { ...location, source: original(location.source) } });
    return { ...shown(found, rename), source: location.source };
  };

const shown = ({ source, decidedBy, slot, ...location }: TracedLocation, rename: Rename): TracedLocation => ({
  ...location,
  file: rename(location.file),
  ...(source === undefined ? {} : { source: rename(source) }),
  ...(decidedBy && { decidedBy: { ...decidedBy, file: rename(decidedBy.file) } }),
  ...(slot && { slot: { ...slot, file: rename(slot.file) } }),
});
