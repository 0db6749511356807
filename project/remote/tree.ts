// SPDX-License-Identifier: Apache-2.0
// Writes the untrusted files of a remote into a folder, and computes the digest of a folder.
import { createHash, hash } from 'node:crypto';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { orUndefined } from '../../base/error.ts';
import { EngineError } from '../../engine/error.ts';

/** A file of a remote folder. The bytes of a link are its target. */
export interface TreeFile {
  readonly path: string;
  readonly bytes: Uint8Array;
  readonly isLink?: boolean;
}

/** A path with a part that leaves the folder, on any system, or that Git would take for a repository's settings. */
const FORBIDDEN = /(?:^|[/\\])(?:\.{0,2}|\.git)(?:[/\\]|$)/i;

/**
 * Writes files into a new folder. A link is left out unless it leads to something inside the folder.
 * @throws {EngineError} RENDER_FETCH for a forbidden path; the errors of the file system
 */
export function writeTree(folder: string, files: readonly TreeFile[]): void {
  const forbidden = files.find(({ path }) => FORBIDDEN.test(path));
  if (forbidden !== undefined)
    throw new EngineError('RENDER_FETCH', `it has the forbidden path ${JSON.stringify(forbidden.path)}`);
  // Links come last, so that no folder and no file is created through one.
  for (const parent of new Set(['.', ...files.map(({ path }) => dirname(path))]))
    mkdirSync(join(folder, parent), { recursive: true });
  for (const { path, bytes, isLink } of files)
    if (!isLink) writeFileSync(join(folder, path), bytes, { flag: 'wx' });
  const links = files.filter(({ isLink }) => isLink);
  for (const { path, bytes } of links) symlinkSync(Buffer.from(bytes), join(folder, path));
  const root = realpathSync.native(folder) + sep;
  const leaves = (path: string): boolean =>
    !`${orUndefined(() => realpathSync.native(path))}${sep}`.startsWith(root);
  for (const path of links.map((link) => join(folder, link.path)).filter(leaves)) unlinkSync(path);
}

/**
 * The digest of a folder: SHA-256 of `KIND HEX PATH\0` for each file and link, in the order of the paths. HEX is the SHA-256 of a file's
 * bytes or of a link's target. An empty folder is `folder PATH\0`.
 * @throws the errors of the file system, and an Error for a pipe or a device
 */
export function treeDigest(folder: string): string {
  const entries = entriesOf(folder, '').sort(([one], [other]) => (one < other ? -1 : 1));
  const digest = createHash('sha256');
  for (const [path, content] of entries) digest.update(`${content} ${path}\0`);
  return `sha256:${digest.digest('hex')}`;
}

const entriesOf = (folder: string, prefix: string): (readonly [path: string, content: string])[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((item) => {
    const [file, path] = [join(folder, item.name), prefix + item.name];
    if (item.isDirectory()) {
      // Even an empty folder can change a rendering, for example as an item of an ApplicationSet.
      const inner = entriesOf(file, `${path}/`);
      return inner.length === 0 ? [[path, 'folder'] as const] : inner;
    }
    if (item.isSymbolicLink()) return [[path, `link ${hash('sha256', readlinkSync(file))}`] as const];
    if (item.isFile()) return [[path, `file ${hash('sha256', readFileSync(file))}`] as const];
    throw new Error('a pipe or a device');
  });
