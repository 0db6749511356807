// SPDX-License-Identifier: Apache-2.0
// Writes a change bundle to a folder or a `.tar.gz`. A reader that polls the place never sees a part of a bundle.
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { temporaryFor } from '../../attest/temporary.ts';
import { CHANGE_LIMITS, type ChangeFiles, RECORD_FILE } from '../../engine/approved/index.ts';
import { writeArchive } from '../../engine/archive/index.ts';
import { EngineError } from '../../engine/index.ts';
import { writeWhole, writing } from '../files/whole.ts';
import { UsageError } from '../usage.ts';
import { isChangeArchive, readChange } from './read.ts';

const NAMED = { what: 'the change bundle' } as const;

/** Packs a change bundle as `.tar.gz`. The same files give the same bytes. @throws {EngineError} BUNDLE_TOO_LARGE */
export const packChange = (files: ChangeFiles): Uint8Array =>
  writeArchive(
    [...files].map(([path, bytes]) => ({ path, bytes })),
    'change.tar.gz',
    CHANGE_LIMITS,
  );

/** Writes a change bundle, and replaces an earlier one. @throws {UsageError} @throws {EngineError} INPUT_UNREADABLE | BUNDLE_TOO_LARGE */
export function writeChange(path: string, files: ChangeFiles): void {
  refuseTaken(path);
  const target = resolve(path);
  writing(
    path,
    () => {
      mkdirSync(dirname(target), { recursive: true });
      if (isChangeArchive(target)) writeWhole(target, packChange(files));
      else writeFolder(target, files);
    },
    NAMED,
  );
}

function writeFolder(folder: string, files: ChangeFiles): void {
  const staged = temporaryFor(join(dirname(folder), `.${basename(folder)}`));
  try {
    for (const [path, bytes] of files) {
      mkdirSync(dirname(join(staged, path)), { recursive: true });
      writeFileSync(join(staged, path), bytes, { flush: true });
    }
    rmSync(folder, { recursive: true, force: true });
    renameSync(staged, folder);
  } finally {
    rmSync(staged, { recursive: true, force: true });
  }
}

/** Removes the change bundle at a path, if there is one. @throws {UsageError} @throws {EngineError} INPUT_UNREADABLE */
export function removeChange(path: string): void {
  refuseTaken(path);
  writing(path, () => rmSync(resolve(path), { recursive: true, force: true }), NAMED);
}

/** Only an earlier bundle or an empty folder may be replaced. This protects other files from a mistyped name. @throws {UsageError} */
export function refuseTaken(path: string): void {
  if (!existsSync(path) || isReplaceable(path)) return;
  throw new UsageError(
    `${JSON.stringify(path)} exists and is not a change bundle from an earlier run`,
    'name a new folder, or a new file that ends in .tar.gz',
  );
}

function isReplaceable(path: string): boolean {
  const isFolder = statSync(path).isDirectory();
  if (isFolder === isChangeArchive(resolve(path))) return false;
  try {
    const names = isFolder ? readdirSync(path, { recursive: true, encoding: 'utf8' }) : undefined;
    if (names?.length === 0) return true;
    return (
      names?.some((name) => basename(name).startsWith('.')) !== true && readChange(path).has(RECORD_FILE)
    );
  } catch (error) {
    if (error instanceof EngineError) return false;
    throw error;
  }
}
