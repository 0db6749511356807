// SPDX-License-Identifier: Apache-2.0
// Reads the token that a flag such as `--id-token` names.
import { AttestError } from '../../attest/error.ts';
import { MAX_TOKEN_CHARACTERS } from '../../attest/tokens/compact.ts';
import { readSource } from '../../project/files/read.ts';
import type { Io } from '../io.ts';

/**
 * Reads a token from the environment variable of that name, else from a file; `./NAME` is always a file. No message quotes the
 * content.
 */
export function readToken(name: string, io: Io): string {
  const variable = /^[A-Za-z_][A-Za-z0-9_]*$/.test(name) ? io.env[name] : undefined;
  const text = variable ?? readTokenFile(name).toString('latin1', 0, MAX_TOKEN_CHARACTERS + 2);
  const token = text.replace(/\r?\n$/, '');
  if (token !== '') return token;
  throw new AttestError('TOKEN_UNREADABLE', `there is no token in ${JSON.stringify(name)}`, {
    hint: 'GitLab: declare id_tokens for the job; GitHub: set permissions id-token: write, and request the token in a step',
  });
}

/** Reads a token from a file. It is called if the name is not an environment variable. @throws {AttestError} TOKEN_UNREADABLE */
export function readTokenFile(name: string): Buffer {
  try {
    return Buffer.from(readSource(name).bytes);
  } catch (cause) {
    throw new AttestError(
      'TOKEN_UNREADABLE',
      `${JSON.stringify(name)} is neither an environment variable nor a readable file`,
      { cause, hint: 'name the variable without $, so that the token does not appear in lists of processes' },
    );
  }
}
