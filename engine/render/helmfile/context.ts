// SPDX-License-Identifier: Apache-2.0
// The settings for reading helmfiles, and access to their files. Nothing outside the root is read.
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { matchesGlob } from '../../../base/glob.ts';
import { EngineError, type Location } from '../../error.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import { openRootedReader } from '../folder.ts';
import type { HelmJob } from '../program.ts';
import type { FindRemote } from '../remote.ts';
import type { Renderer } from '../render.ts';
import { isBelow, realPath } from '../root.ts';
import { decodeValuesFile } from '../text.ts';
import { type Entry, refusal } from './entry.ts';
import { type Gap, GapError, gapsBelow, PIPE } from './gaps.ts';
import type { Passage } from './lines.ts';

interface HelmfileOptions {
  /** The folder whose files may be read. */
  readonly root: string;
  readonly yaml: YamlReader;
  readonly find: FindRemote;
  readonly template: Renderer['template'];
  /** The only environment variables that templates see. */
  readonly variables: Readonly<Record<string, string>>;
  /** The settings of a release that states none. Its `values` override those of every release. */
  readonly job: Omit<HelmJob, 'archive'>;
  /** Whether a missing values file leaves a release not checked. Otherwise it is an error. */
  readonly mayLack: boolean;
}

/** The settings, with what the reading of one helmfile collects. */
export interface HelmfileContext extends HelmfileOptions {
  /** The absolute paths of the files that the helmfile uses. */
  readonly used: Set<string>;
  /** Those of them that are helmfiles or bases. */
  readonly included: Set<string>;
  /** The gap behind each marker. */
  readonly markers: Map<string, Gap>;
  /** The variables that `env` asked for in vain. */
  readonly unset: Set<string>;
  /** The names of the environments that were declared. */
  readonly environments: Set<string>;
  /** Those of them that have values. */
  readonly configured: Set<string>;
  readonly warnings: Set<string>;
}

/** Gives a place to an error that has none. */
export const placed = (error: EngineError, location: Location): EngineError =>
  error.location === undefined
    ? new EngineError(error.code, error.message, { location, ...(error.hint ? { hint: error.hint } : {}) })
    : error;

function from<T>(entry: Entry, run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw error instanceof EngineError ? placed(error, entry.at()) : error;
  }
}

/** The path that an entry names, seen from the working folder. */
export const pathOf = ({ text = '' }: Entry, folder: string): string =>
  isAbsolute(text) ? text : join(folder, text);

/** @throws {EngineError} INPUT_UNREADABLE outside the root */
export const kindAt = (
  path: string,
  entry: Entry,
  { root }: HelmfileContext,
): 'file' | 'folder' | undefined => from(entry, () => openRootedReader(root).kindOf(path));

/** Reads a file that an entry names. @throws {EngineError} INPUT_* */
export function readPassage(file: string, entry: Entry, { root, used }: HelmfileContext): Passage {
  used.add(resolve(file));
  return {
    file,
    line: 1,
    text: from(entry, () => decodeValuesFile(file, openRootedReader(root).file(file))),
  };
}

const isInside = (path: string, { root }: HelmfileContext): boolean =>
  [root, realPath(root)].some((top) => isBelow(resolve(path), top));

export const isAddress = (text: string): boolean => /^[\w+]+::|:\/\//.test(text);

/**
 * The files that an entry names, which may have `*` in its path.
 * @throws {GapError} if the path is an address, or not known
 */
export function filesOf(entry: Entry, folder: string, context: HelmfileContext): readonly string[] {
  const [gap] = gapsBelow(entry, context.markers);
  if (gap !== undefined) throw new GapError(gap);
  if (isAddress(entry.text ?? ''))
    throw new GapError({
      reason: 'a helmfile or secret that it includes is remote',
      remedy: PIPE,
      location: entry.at(),
    });
  const expand = (path: string): readonly string[] => {
    if (!path.includes('*')) return [path];
    const name = path.slice(dirname(path) === '.' ? 0 : dirname(path).length + 1);
    return expand(dirname(path))
      .filter((above) => kindAt(above, entry, context) === 'folder')
      .flatMap((above) =>
        from(entry, () => openRootedReader(context.root).names(above))
          .filter((one) => matchesGlob(name, one))
          .map((one) => join(above, one)),
      );
  };
  const path = pathOf(entry, folder);
  // A file outside the root counts as missing, so that a check does not tell whether it exists.
  if (!isInside(path, context)) return [];
  return expand(path).filter((one) => kindAt(one, entry, context) === 'file');
}

/** The error for an entry that names no file. */
export const noFile = (entry: Entry): EngineError =>
  refusal(
    `no file below the root matches ${JSON.stringify(entry.text ?? '')}`,
    entry.at(),
    'correct the path, or pass a folder above the file with --root',
  );

/** Whether `missingFileHandler` lets helmfile go on without a file. It may still find one outside the root, or with `?` and `[…]`. */
export const isOptional = (handler: string | undefined, path: string, context: HelmfileContext): boolean =>
  /^(?:Warn|Info|Debug)$/.test(handler ?? '') && isInside(path, context) && !/[?[]/.test(path);

/** The gap for a file that the deploying job may create. @throws {EngineError} RENDER_SOURCE without `mayLack` */
export function missingFile(entry: Entry, { mayLack }: HelmfileContext): Gap {
  const { message, hint = '' } = noFile(entry);
  if (!mayLack) throw noFile(entry);
  return { reason: message, remedy: hint, location: entry.at() };
}
