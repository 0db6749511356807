// SPDX-License-Identifier: Apache-2.0
// Reads input files safely: with a size limit, without blocking on devices or named pipes, and only if the file does not change meanwhile.

import { closeSync, fstatSync, lstatSync, openSync, readSync, statSync } from 'node:fs';
import { codeOf, describeErrno } from '../../base/error.ts';
import { draftOf } from '../../base/files/drafts.ts';
import { EngineError, type Source } from '../../engine/index.ts';

/** The largest manifest that is read. */
export const MAX_BYTES = 32 * 1024 * 1024;
const CHUNK_BYTES = 256 * 1024;
/** The first read has at least this size, because files below /proc report size 0. */
const SMALL_BYTES = 4096;
export const CHANGED = 'it changed while it was read';

/**
 * Reads one whole file of at most 32 MiB, or a pipe that a shell opened, such as `<(helm template …)`. Devices and named pipes are
 * refused, because reading a named pipe could wait forever for a writer.
 */
export const readSource = (path: string): Source => readLarge(path, MAX_BYTES);

/** Reads one whole file, as `readSource` does, with a limit chosen by the caller. */
export function readLarge(path: string, maxBytes: number): Source {
  const status = attempt(path, () => statSync(path));
  if (status.isFile() && status.size > maxBytes) throw tooLarge(path, maxBytes);
  if (!status.isFile() && !status.isFIFO() && !status.isDirectory())
    throw unread(path, 'it is a device or a socket', 'name a file, a folder, or - for standard input');
  if (status.isFIFO() && !isOpened(path))
    throw unread(path, 'it is a named pipe', 'pass the pipe as standard input: countersign check - < PIPE');
  const draft = status.isFile() ? draftOf(path) : undefined;
  if (draft !== undefined) return { name: path, bytes: draft };
  // One extra byte lets a single read show that the file has ended.
  const expected = status.isFile() ? Math.max(status.size + 1, SMALL_BYTES) : CHUNK_BYTES;
  return { name: path, bytes: attempt(path, () => readSteady(path, { expected, maxBytes })) };
}

interface Sizes {
  readonly expected: number;
  readonly maxBytes: number;
}

/** Reads a file and refuses it if it changed meanwhile. A mix of old and new text would differ from the manifest that gets applied. */
function readSteady(path: string, sizes: Sizes): Uint8Array {
  const descriptor = openSync(path, 'r');
  try {
    const before = fstatSync(descriptor, { bigint: true });
    const bytes = readUpTo(descriptor, path, sizes);
    const after = fstatSync(descriptor, { bigint: true });
    const isSteady = before.mtimeNs === after.mtimeNs && before.size === after.size;
    if (before.isFile() && !isSteady)
      throw unread(path, CHANGED, 'run the command again when no program is writing to the file');
    return bytes;
  } finally {
    closeSync(descriptor);
  }
}

/** Whether a path leads to a pipe that is already open, through /dev/fd or a link below /proc. */
const isOpened = (path: string): boolean => path.startsWith('/dev/fd/') || !lstatSync(path).isFIFO();

function readUpTo(descriptor: number, path: string, { expected, maxBytes }: Sizes): Uint8Array {
  const full: Buffer[] = [];
  let chunk = Buffer.alloc(expected);
  for (let size = 0, at = 0; ; ) {
    const count = readSync(descriptor, chunk, { offset: at });
    if (count === 0) {
      // Copying a small text releases its large buffer.
      const rest = at * 2 < chunk.length ? Buffer.from(chunk.subarray(0, at)) : chunk.subarray(0, at);
      return full.length === 0 ? rest : Buffer.concat([...full, rest]);
    }
    size += count;
    at += count;
    if (size > maxBytes) throw tooLarge(path, maxBytes);
    if (at < chunk.length) continue;
    full.push(chunk);
    chunk = Buffer.alloc(CHUNK_BYTES);
    at = 0;
  }
}

export const tooLarge = (path: string, maxBytes = MAX_BYTES): EngineError =>
  new EngineError('INPUT_TOO_LARGE', `${JSON.stringify(path)} is larger than ${maxBytes / 2 ** 20} MiB`, {
    hint: 'split the file',
  });

export const unread = (path: string, reason: string, hint: string): EngineError =>
  new EngineError('INPUT_UNREADABLE', `cannot read ${JSON.stringify(path)}: ${reason}`, { hint });

/** Runs a call of the file system. If it fails, the error names the file and the reason. @throws {EngineError} INPUT_UNREADABLE */
export function attempt<T>(
  path: string,
  run: () => T,
  hint = 'check the path and that this user may read it',
): T {
  try {
    return run();
  } catch (cause) {
    if (cause instanceof EngineError) throw cause;
    const code = codeOf(cause);
    throw new EngineError('INPUT_UNREADABLE', `cannot read ${JSON.stringify(path)}: ${describeErrno(code)}`, {
      cause,
      hint,
    });
  }
}
