// SPDX-License-Identifier: Apache-2.0
// Reserves the output files of a record before anything is signed, so that a full disk cannot fail a check whose allow is already in the
// ledger. Only an earlier record, its listing or an empty file may be overwritten, which protects keys and manifests from a mistyped name.
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { AttestError } from '../../attest/error.ts';
import { whyOf } from '../../base/error.ts';
import { stagePath } from '../../base/files/atomic.ts';

/** Whether a file's text is empty or an earlier record. */
export const isBundle = (text: string): boolean =>
  text === '' || text.startsWith('{"mediaType":"application/vnd.dev.sigstore.bundle');
/** Whether a file's text is empty or an earlier listing: one line for each object of a record, with its digest and its name. */
export const isListing = (text: string): boolean =>
  /^(?:(?:[0-9a-f]{64}|-|version|application|revision) {2}[^\n]+\n)*$/.test(text);

/** An output file that is created before its content is known. */
export interface ReservedFile {
  /** Reserves disk space, so that the text can be written even if the disk fills up meanwhile. @throws {AttestError} RECORD_UNWRITABLE */
  readonly hold: (bytes: number) => void;
  /** Writes the text and gives the file its name. @throws {AttestError} LEDGER_UNAVAILABLE */
  readonly write: (text: string) => void;
  /** Removes the temporary file, unless `write` has renamed it. */
  readonly drop: () => void;
  /** Removes the file that `write` made. An earlier file of that name is not restored. */
  readonly remove: () => void;
}

/**
 * Reserves an output file by creating a temporary file beside it.
 * @throws {AttestError} RECORD_UNWRITABLE if the file cannot be created, or if the name is taken by a file that must not be overwritten
 */
export function reserve(file: string, mayReplace: (text: string) => boolean): ReservedFile {
  const { temporary, commit, drop } = stagePath(file);
  // Runs a step that comes before the record is in the ledger. A failure removes the temporary file.
  const early = (work: () => void, hint: string): void => {
    try {
      work();
    } catch (cause) {
      drop();
      throw new AttestError('RECORD_UNWRITABLE', `cannot write ${JSON.stringify(file)}: ${whyOf(cause)}`, {
        hint,
        cause,
      });
    }
  };
  let isWritten = false;
  early(() => {
    const there = statSync(file, { throwIfNoEntry: false });
    if (there !== undefined && !(there.isFile() && mayReplace(readFileSync(file, 'utf8'))))
      throw Object.assign(new Error(), { code: 'the existing file is not a record from an earlier run' });
    writeFileSync(temporary, '', { mode: 0o644, flag: 'wx' });
  }, 'nothing was signed: name a new file in a writable folder');
  return {
    // Random bytes, because a compressing file system would reserve no room for zeros.
    hold: (bytes) =>
      early(
        () => writeFileSync(temporary, randomBytes(bytes), { flush: true }),
        'nothing was recorded: free some disk space, or name a file on another disk',
      ),
    write: (text) => {
      try {
        overwrite(temporary, text);
        commit();
        isWritten = true;
      } catch (cause) {
        throw unwritable(file, cause);
      }
    },
    drop,
    remove: () => {
      if (isWritten) rmSync(file, { force: true });
    },
  };
}

/** Writes into the blocks that the file already has. Truncating the file first would release its reserved space. */
function overwrite(file: string, text: string): void {
  const descriptor = openSync(file, 'r+');
  try {
    writeFileSync(descriptor, text);
    ftruncateSync(descriptor, Buffer.byteLength(text));
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** The error for a file or folder that cannot be written in the state folder. */
export function unwritable(path: string, cause: unknown): AttestError {
  return new AttestError('LEDGER_UNAVAILABLE', `cannot write ${JSON.stringify(path)}: ${whyOf(cause)}`, {
    hint: 'check that the folder is writable and that the disk has free space',
    cause,
  });
}
