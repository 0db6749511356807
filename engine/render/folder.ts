// SPDX-License-Identifier: Apache-2.0
// Reads the files of a chart or a Kustomize folder from the disk, and unpacks packed charts. The files are untrusted, so nothing outside
// one root folder is read, not even through a link.
import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { describeErrno, errorField } from '../../base/error.ts';
import { draftOf } from '../../base/files/drafts.ts';
import { MIB } from '../../base/units.ts';
import { type ArchiveFile, readArchive } from '../archive/index.ts';
import { EngineError } from '../error.ts';
import type { RenderFile } from './program.ts';
import { shownPath } from './root.ts';

const MAX_BYTES = 64 * MIB;
const MAX_FILES = 10_000;
const CHUNK_BYTES = 256 * 1024;

/** Reads the files of one rendering from the disk. Their number and size are limited, and files outside its folder are refused. */
export interface RootedReader {
  /** The kind of a path, after symbolic links. @throws {EngineError} INPUT_UNREADABLE if the path is outside the folder */
  kindOf(path: string): 'file' | 'folder' | undefined;
  /** @throws {EngineError} INPUT_UNREADABLE | INPUT_TOO_LARGE */
  file(path: string): Uint8Array;
  /** The names of the files and folders in a folder, sorted. */
  names(path: string): readonly string[];
  /** The paths of the files below a folder, relative to it, in Helm's order: by name, folder after folder. Applies no `selection`. */
  paths(path: string, entered: FolderTraversal): readonly string[];
  /** All files below a folder with their content. Symbolic links are followed, unless the reader has a `selection`. */
  folder(path: string): readonly RenderFile[];
}

/** Which subfolders are read: all, all except symbolic links (`unlinked`), or none. `linkless` also skips symbolic links to files. */
export type FolderTraversal = 'all' | 'unlinked' | 'linkless' | 'none';

/** Tells whether a rendering may use a file. The path is relative to the folder that may be read. */
export type FileSelection = (path: string) => boolean;

/**
 * Opens a reader for the files of a folder.
 * @param selection the files that exist for the reader; it excludes symbolic links, since sources of Flux have none
 * @throws {EngineError} INPUT_UNREADABLE
 */
export function openRootedReader(folder: string, selection?: FileSelection): RootedReader {
  const boundary = attempt(folder, () => realpathSync(folder));
  const isSelected = (path: string, real: string): boolean => {
    if (selection === undefined) return true;
    const name = relative(boundary, real);
    const isLink = ![resolve(folder, name), real].includes(resolve(path));
    return !isLink && selection(name);
  };
  const spent = { files: 0, bytes: 0 };
  const file = (path: string): Uint8Array => {
    spent.files++;
    if (spent.files > MAX_FILES) throw tooLarge(folder, `more than ${MAX_FILES} files`);
    const bytes = attempt(path, () => readWhole(path, inside(path, boundary), MAX_BYTES - spent.bytes));
    spent.bytes += bytes.length;
    return bytes;
  };
  const paths: RootedReader['paths'] = (path, entered) =>
    list(path, '', [], { boundary, top: folder, left: () => MAX_FILES - spent.files, entered });
  return {
    file,
    paths,
    kindOf: (path) => {
      const status = attempt(path, () => statSync(path, { throwIfNoEntry: false }));
      if (status === undefined) return undefined;
      const real = inside(path, boundary);
      if (status.isDirectory()) return 'folder';
      return isSelected(path, real) ? 'file' : undefined;
    },
    names: (path) => attempt(path, () => readdirSync(inside(path, boundary)).sort()),
    folder: (path) =>
      paths(path, selection === undefined ? 'all' : 'linkless')
        .filter((name) => isSelected(join(path, name), inside(join(path, name), boundary)))
        .map((name) => ({ path: name, bytes: file(join(path, name)) })),
  };
}

/** The real path of `path`. @throws {EngineError} INPUT_UNREADABLE if it is outside `boundary` */
function inside(path: string, boundary: string): string {
  const real = attempt(path, () => realpathSync(path));
  if (real === boundary || real.startsWith(boundary.endsWith(sep) ? boundary : boundary + sep)) return real;
  throw unreadable(path, 'it is outside the folder that may be read', {
    hint: `only files below ${JSON.stringify(shownPath(boundary))} are read: move the file there, or pass a folder above both with --root`,
  });
}

/**
 * The settings of one listing. `boundary` is the real path of the folder that may be read, and `top` its name for errors. `left` tells how
 * many more files may be read.
 */
interface Walk {
  readonly boundary: string;
  readonly top: string;
  readonly left: () => number;
  readonly entered: FolderTraversal;
}

/** The paths of all files below a folder. `above` has the real paths of its parent folders, to detect loops of symbolic links. */
function list(folder: string, prefix: string, above: readonly string[], walk: Walk): string[] {
  const real = inside(folder, walk.boundary);
  if (above.includes(real)) throw unreadable(folder, 'its symbolic links form a loop');
  const names: string[] = [];
  const items = attempt(folder, () => readdirSync(folder, { withFileTypes: true }));
  if (items.length > MAX_FILES) throw tooLarge(folder, `more than ${MAX_FILES} files`);
  for (const item of items.sort((a, b) => Buffer.compare(Buffer.from(a.name), Buffer.from(b.name)))) {
    // A chart may be a Git repository of its own; the history is not part of the chart.
    if (item.name === '.git' || (item.isSymbolicLink() && walk.entered === 'linkless')) continue;
    const path = join(folder, item.name);
    const kind = item.isSymbolicLink() ? attempt(path, () => statSync(path)) : item;
    if (item.isSymbolicLink()) inside(path, walk.boundary);
    const isPassed = walk.entered === 'none' || (walk.entered === 'unlinked' && item.isSymbolicLink());
    if (kind.isDirectory() && isPassed) continue;
    if (kind.isDirectory()) names.push(...list(path, `${prefix}${item.name}/`, [...above, real], walk));
    else if (kind.isFile()) names.push(`${prefix}${item.name}`);
    else
      throw unreadable(path, 'it is not a regular file', {
        hint: 'remove it: pipes, sockets and devices are not read',
      });
    if (names.length > walk.left()) throw tooLarge(walk.top, `more than ${MAX_FILES} files`);
  }
  return names;
}

/**
 * Reads a whole file, and refuses it if it changes meanwhile: the result could mix old and new content. The file is opened without
 * blocking, since somebody may have replaced it with a pipe.
 */
function readWhole(path: string, real: string, maxBytes: number): Uint8Array {
  const descriptor = openSync(real, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW);
  try {
    const before = fstatSync(descriptor, { bigint: true });
    if (!before.isFile())
      throw unreadable(path, 'it is not a regular file', {
        hint: 'pass a regular file: pipes, sockets and devices are not read',
      });
    const draft = draftOf(real);
    if (draft !== undefined) return draft;
    const bytes = readUpTo(descriptor, path, maxBytes);
    const after = fstatSync(descriptor, { bigint: true });
    // The files inside the single executable report their size as a number.
    if (before.mtimeNs !== after.mtimeNs || Number(after.size) !== bytes.length)
      throw unreadable(path, 'it changed while it was read', {
        hint: 'try again when no other program writes to it',
      });
    return bytes;
  } finally {
    closeSync(descriptor);
  }
}

function readUpTo(descriptor: number, path: string, maxBytes: number): Uint8Array {
  const chunks: Buffer[] = [];
  for (let size = 0; ; ) {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    const count = readSync(descriptor, chunk);
    if (count === 0) return Buffer.concat(chunks);
    size += count;
    if (size > maxBytes) throw tooLarge(path, `all files together have more than ${MAX_BYTES / MIB} MiB`);
    chunks.push(chunk.subarray(0, count));
  }
}

const tooLarge = (path: string, why: string): EngineError =>
  new EngineError('INPUT_TOO_LARGE', `${JSON.stringify(shownPath(path))} is too large: ${why}`, {
    hint: 'pass the folder of a single chart or overlay',
  });

const unreadable = (
  path: string,
  reason: string,
  detail: { readonly hint?: string; readonly cause?: unknown } = {},
): EngineError =>
  new EngineError('INPUT_UNREADABLE', `cannot read ${JSON.stringify(shownPath(path))}: ${reason}`, detail);

function attempt<T>(path: string, run: () => T): T {
  try {
    return run();
  } catch (cause) {
    if (cause instanceof EngineError) throw cause;
    const code = String(errorField(cause, 'code'));
    throw unreadable(path, describeErrno(code), {
      cause,
      hint: 'check the path and that this user may read it',
    });
  }
}

const PACKED = /(?:^|\/)charts\/[^/]+\.tgz$/;
const NESTED_MAX = 4;

/**
 * Returns the files of a chart (`parts`), with each archive in `charts/` replaced by its content. With `isArchive`, `parts` is the packed
 * chart itself.
 * @throws {EngineError} INPUT_* for an archive that is not a valid chart
 */
export const unpacked = (parts: readonly RenderFile[], isArchive: boolean): readonly ArchiveFile[] =>
  parts.flatMap((part) => (isArchive || PACKED.test(part.path) ? unpack(part.path, part.bytes) : [part]));

/** Unpacks a chart and the charts inside it. An attack with links, paths outside the archive, or too much content is refused. */
function unpack(name: string, bytes: Uint8Array, depth = 0): readonly ArchiveFile[] {
  if (depth > NESTED_MAX)
    throw new EngineError(
      'INPUT_TOO_LARGE',
      `chart archive ${JSON.stringify(name)} nests packed charts deeper than ${NESTED_MAX} levels`,
    );
  return chartArchive(bytes, name).flatMap((file) => {
    const path = `${name}/${file.path}`;
    return PACKED.test(file.path) ? unpack(path, file.bytes, depth + 1) : [{ ...file, path }];
  });
}

/** Reads an archive as a chart: errors get codes for input, since the reader of archives reports errors of policy bundles. */
function chartArchive(bytes: Uint8Array, name: string): readonly ArchiveFile[] {
  try {
    return readArchive(bytes, name);
  } catch (cause) {
    if (!(cause instanceof EngineError)) throw cause;
    const code = cause.code === 'BUNDLE_TOO_LARGE' ? 'INPUT_TOO_LARGE' : 'INPUT_UNREADABLE';
    throw new EngineError(code, `chart ${cause.message}`, {
      cause,
      hint: 'pack it again with helm package: a chart may contain only files and folders, at most 10,000 and 64 MiB',
    });
  }
}
