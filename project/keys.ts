// SPDX-License-Identifier: Apache-2.0
// Reads the private keys that sign records and statements from PEM files.
import { readFileSync, statSync } from 'node:fs';
import { AttestError, readSigner, type Signer, type SigningKey } from '../attest/index.ts';
import { codeOf, whyOf } from '../base/error.ts';
import type { Host, Notifier } from './host.ts';

/** A signer, and the source that lets another thread open the same key. */
export interface OpenedKey {
  readonly signer: Signer;
  readonly source: SigningKey;
}

/** Adds the name of the key file to an error about a key. */
export function namingFile(file: string, error: unknown): unknown {
  if (!(error instanceof AttestError)) return error;
  const { code, message, hint } = error;
  return new AttestError(code, `cannot use key ${JSON.stringify(file)}: ${message}`, {
    cause: error.cause,
    ...(hint === undefined ? {} : { hint }),
  });
}

/** Opens an unencrypted private key in PEM. @throws {AttestError} KEY_UNREADABLE | KEY_KIND */
export const keyOf = (pem: string): OpenedKey => ({ signer: readSigner(pem), source: { key: pem, env: {} } });

/**
 * Reads the text of a private key that can sign. Warns if every user of this machine may read the file.
 * @throws {AttestError} KEY_UNREADABLE | KEY_KIND
 */
export function readKeyPem(file: string, system: KeySystem): string {
  const pem = readKeyText(file);
  try {
    readSigner(pem);
  } catch (error) {
    throw namingFile(file, error);
  }
  warnOfReaders(file, system);
  return pem;
}

/** The text of a key file, encrypted or not. @throws {AttestError} KEY_UNREADABLE */
export function readKeyText(file: string): string {
  // A pipeline's variable often holds the key itself, and the error below would print it.
  if (file.includes('-----BEGIN'))
    throw new AttestError('KEY_UNREADABLE', 'the text of a key was given in place of its path', {
      hint: 'write the key to a file, and pass the path of that file',
    });
  try {
    return readFileSync(file, 'utf8');
  } catch (cause) {
    const isMissing = codeOf(cause) === 'ENOENT';
    throw new AttestError('KEY_UNREADABLE', `cannot read key ${JSON.stringify(file)}: ${whyOf(cause)}`, {
      hint: isMissing ? 'countersign init makes one' : 'check the path and that this user may read it',
      cause,
    });
  }
}

/** The user who runs the process, and where warnings go. */
export type KeySystem = Pick<Host, 'userId'> & Pick<Notifier, 'warn'>;

/**
 * Warns if every user of this machine may read a key. This is not an error because users often cannot choose the mode, for example on
 * cluster volumes and in CI.
 */
export function warnOfReaders(file: string, { userId, warn }: KeySystem): void {
  const mode = (statSync(file, { throwIfNoEntry: false })?.mode ?? 0) & 0o777;
  // Windows has neither these modes nor user ids.
  if (userId === undefined || (mode & 0o004) === 0) return;
  const shown = mode.toString(8).padStart(4, '0');
  warn(
    `every user of this machine may read key ${JSON.stringify(file)} (mode ${shown})`,
    'make it readable only for you, with chmod 600',
  );
}
