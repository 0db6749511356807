// SPDX-License-Identifier: Apache-2.0
// Keeps results in a folder of the user. Anyone who can write there decides what a check allows, so only a folder and files that are
// closed to others are used. Every fault costs only the cache: a run without it is slower, but gives the same result.

import { hash, randomUUID } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { writeAtomicallySync } from './atomic.ts';

/** A cache folder, which is used only if it belongs to `userId` and is closed to others. */
export interface CacheFolder {
  readonly directory: string;
  readonly userId: number | undefined;
  /** Identifies the product and its programs. Other versions have other entries. */
  readonly toolVersion: string;
  /** The size limit of the folder. Above it, the least recently used files are deleted. The default is 256 MiB. */
  readonly maxBytes?: number;
}

/** The kind of the files in a cache folder. */
export interface CacheFormat {
  /** The end of their names, such as `policy`. */
  readonly extension: string;
  /** Their first line, with its line break. Files with another one count as missing. */
  readonly heading: string;
}

/** The entries of a cache folder. `facts` is everything that an entry depends on, as plain JSON values. */
export interface FileCache {
  /** Undefined if the entry is missing, damaged, of another user, or open to others. */
  read(facts: readonly unknown[]): Buffer | undefined;
  write(facts: readonly unknown[], body: Uint8Array): void;
  /** Deletes the least recently used files, including leftovers of interrupted writes, until the folder is below its limit. */
  evict(): void;
}

const MAX_BYTES = 256 * 1024 * 1024;
const CHECKSUM_DIGITS = 64;

/** Creates the folder if it is missing. Undefined if it cannot be trusted or created. */
export function openFileCache(
  folder: CacheFolder,
  { extension, heading }: CacheFormat,
): FileCache | undefined {
  const { directory, userId, toolVersion, maxBytes = MAX_BYTES } = folder;
  const isUsable = attempt(() => {
    makeFolder(directory);
    // A folder that others can access is not repaired, because they may already have planted files. This also rules out a folder from a Git
    // checkout, which never has mode 0700.
    return isOwn(statSync(directory), userId);
  });
  if (isUsable !== true) return undefined;
  const fileOf = (facts: readonly unknown[]): string =>
    join(directory, `${hash('sha256', JSON.stringify([toolVersion, ...facts]), 'hex')}.${extension}`);
  // The checksum covers the file's name, which identifies the request. So the file of one entry cannot replace that of another.
  const headOf = (file: string, body: Uint8Array): string =>
    heading + hash('sha256', Buffer.concat([Buffer.from(basename(file)), body]), 'hex');
  return {
    read: (facts) => {
      const file = fileOf(facts);
      const bytes = attempt(() => readOwn(file, userId));
      if (bytes === undefined) return undefined;
      const body = bytes.subarray(heading.length + CHECKSUM_DIGITS);
      const head = bytes.toString('latin1', 0, heading.length + CHECKSUM_DIGITS);
      return head === headOf(file, body) ? body : undefined;
    },
    write: (facts, body) => {
      const file = fileOf(facts);
      const bytes = Buffer.concat([Buffer.from(headOf(file, body), 'latin1'), body]);
      // `evict` recognises leftovers by this name.
      const how = { mode: 0o600, flush: false, temporary: `${file}.${randomUUID()}` };
      attempt(() => writeAtomicallySync(file, bytes, how));
    },
    evict: () => attempt(() => evict(directory, extension, maxBytes)),
  };
}

function attempt<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
}

const isOwn = (
  { uid, mode }: { readonly uid: number; readonly mode: number },
  userId: number | undefined,
): boolean => userId === undefined || (uid === userId && (mode & 0o077) === 0);

/** Creates folders one by one. Node's recursive call never returns if a folder cannot be created, for example below /proc. */
function makeFolder(path: string): void {
  if (existsSync(path)) return;
  makeFolder(dirname(path));
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    if (!existsSync(path)) throw error; // another process may have made it
  }
}

function readOwn(file: string, userId: number | undefined): Buffer | undefined {
  const descriptor = openSync(file, 'r');
  try {
    return isOwn(fstatSync(descriptor), userId) ? readFileSync(descriptor) : undefined;
  } finally {
    closeSync(descriptor);
  }
}

function evict(directory: string, extension: string, maxBytes: number): void {
  const ending = new RegExp(`\\.${extension}(?:\\.[0-9a-f-]{36})?$`);
  const files = readdirSync(directory)
    .filter((name) => ending.test(name))
    .map((name) => ({ file: join(directory, name), ...statOf(join(directory, name)) }))
    .sort((a, b) => b.usedMs - a.usedMs);
  let bytes = 0;
  for (const { file, size } of files) {
    bytes += size;
    if (bytes > maxBytes) rmSync(file, { force: true });
  }
}

/** Returns the last time the file was read or written, as far as the file system records it, and its size. */
function statOf(file: string): { readonly usedMs: number; readonly size: number } {
  const found = statSync(file, { throwIfNoEntry: false });
  return { usedMs: Math.max(found?.atimeMs ?? 0, found?.mtimeMs ?? 0), size: found?.size ?? 0 };
}
