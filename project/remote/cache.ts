// SPDX-License-Identifier: Apache-2.0
// Keeps the content of remotes by digest. A job may restore this folder from anywhere, so an entry counts only after its digest was
// computed again. An entry gets its name in one step, so that parallel processes and interrupted downloads leave no partial one.
import { hash } from 'node:crypto';
import { lstatSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { orUndefined } from '../../base/error.ts';
import { stagePath, writeAtomicallySync } from '../../base/files/atomic.ts';
import { temporaryFor } from '../../base/files/temporary.ts';
import type { RemotePin } from '../../engine/policy/release/index.ts';
import type { Fetched, Remote } from '../../engine/render/remote.ts';
import type { Host } from '../host.ts';
import { cacheFolder } from '../project.ts';
import { type TreeFile, treeDigest, writeTree } from './tree.ts';

/** A download: the bytes of an archive or a file, or the files of a folder. */
export type Content = Uint8Array | readonly TreeFile[];
type Digests = Pick<RemotePin, 'digest' | 'files'>;
type Copy = Omit<Fetched, 'name'>;

/** The folder of the cache. Undefined if the user has no home folder, and names no other. */
export function remoteCache(host: Pick<Host, 'env' | 'homeDirectory'>): string | undefined {
  const base = cacheFolder(host);
  return base === undefined ? undefined : join(base, 'remotes');
}

/** Tells whether a path is the cache. A search leaves it out by this path and by no marker, which a repository could forge. */
export function isCacheOf(host: Pick<Host, 'env' | 'homeDirectory'>): (path: string) => boolean {
  const cache = remoteCache(host);
  const real = (path: string): string => orUndefined(() => realpathSync(path)) ?? resolve(path);
  // Only the folder above is resolved, so that a link in the place of the cache hides no other folder.
  const isAt = (path: string, other: string): boolean =>
    basename(path) === basename(other) && real(dirname(path)) === real(dirname(other));
  return (path) => cache !== undefined && isAt(path, cache);
}

const digestOf = (bytes: Uint8Array): string => `sha256:${hash('sha256', bytes)}`;

/** The name of a single file in its entry. Renderers recognise a packed chart by its ending. */
const fileNameOf = (remote: Remote): string =>
  remote.kind !== 'file' || /\.(?:tgz|tar\.gz)(?:\?|$)/.test(remote.url) ? 'chart.tgz' : 'file.yaml';

const entryOf = (cache: string, remote: Remote, { digest = '', files }: Digests): string =>
  join(
    cache,
    `${files === undefined ? fileNameOf(remote).replace(/\..*/, '') : 'folder'}-${(files ?? digest).replace('sha256:', '')}`,
  );

/** The copy of a remote in the cache. Undefined if it is missing, or has any other content than the pin says. */
export const cached = (cache: string, remote: Remote, pin: Digests): Copy | undefined =>
  orUndefined(() => {
    const root = entryOf(realpathSync(cache), remote, pin);
    if (!lstatSync(root).isDirectory()) return undefined;
    if (pin.files !== undefined)
      return treeDigest(root) === pin.files ? { path: root, root, digest: pin.files } : undefined;
    const path = join(root, fileNameOf(remote));
    if (readdirSync(root).length !== 1 || !lstatSync(path).isFile()) return undefined;
    const digest = digestOf(readFileSync(path));
    return digest === pin.digest ? { path, root, digest } : undefined;
  });

/**
 * Puts a download into the cache, and returns its digest. A damaged entry is replaced.
 * @throws {EngineError} RENDER_FETCH for a forbidden path; the errors of the file system
 */
export function store(cache: string, remote: Remote, content: Content): Digests {
  mkdirSync(cache, { recursive: true, mode: 0o700 });
  writeAtomicallySync(join(cache, '.gitignore'), '*\n', { flush: false });
  const temporary = temporaryFor(join(cache, 'new'));
  try {
    const isFile = 'byteLength' in content;
    writeTree(temporary, isFile ? [{ path: fileNameOf(remote), bytes: content }] : content);
    const digests = isFile ? { digest: digestOf(content) } : { files: treeDigest(temporary) };
    const entry = entryOf(cache, remote, digests);
    const { commit } = stagePath(entry, temporary);
    try {
      commit();
    } catch {
      // The name is taken. Another process may be reading an intact entry, so only a damaged one is removed.
      if (cached(cache, remote, digests) !== undefined) return digests;
      rmSync(entry, { recursive: true, force: true });
      commit();
    }
    return digests;
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}
