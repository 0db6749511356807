// SPDX-License-Identifier: Apache-2.0
// For `check --fix`: writes a fixed file, unless it is read-only or has changed since it was read.
import { accessSync, constants, existsSync, realpathSync, statSync } from 'node:fs';
import { type TextPart, textOf } from '../../../engine/fix/index.ts';
import { EngineError, type Source } from '../../../engine/index.ts';
import { readSource } from '../../../project/files/read.ts';
import { writeOutputFile } from '../../../project/files/whole.ts';

/** The file that a name leads to, so that a file with two names is fixed once. */
export const realFile = (name: string): string => (existsSync(name) ? realpathSync(name) : name);

/** Why a source differs from its file on the disk; undefined if they are equal. */
export function staleReason({ name, bytes }: Source): string | undefined {
  // A GitOps source may be read from another folder, where its files have the same names.
  if (!existsSync(name))
    return 'its file is not in the working folder: run the command in the folder that the path begins in';
  return errorAsReason(() =>
    Buffer.compare(readSource(name).bytes, bytes) === 0
      ? undefined
      : 'the file changed while it was checked: run the command again',
  );
}

/**
 * Joins the fixed pieces of the text and writes them atomically, keeping the file's mode. Returns undefined, or the reason for a failure.
 */
export function writeFixed({ name }: Source, parts: readonly TextPart[]): string | undefined {
  if (isReadOnly(name)) return 'the file is read-only: make it writable, or apply the patch of --fix=diff';
  return errorAsReason(() => {
    writeOutputFile(name, textOf({ parts }));
    return undefined;
  });
}

/** Runs a function that uses a file. Its error becomes a reason, so that the other files are still fixed. */
function errorAsReason(work: () => string | undefined): string | undefined {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    return error.hint === undefined ? error.message : `${error.message}: ${error.hint}`;
  }
}

/**
 * Whether the file has no write bit, or this user may not write it. The bits are tested separately, because root passes every access check.
 */
function isReadOnly(path: string): boolean {
  if ((statSync(path).mode & 0o222) === 0) return true;
  try {
    accessSync(path, constants.W_OK);
    return false;
  } catch {
    return true;
  }
}
