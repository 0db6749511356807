// SPDX-License-Identifier: Apache-2.0
// Opens the private key of `--key` for every command that signs, and asks for its password if needed.
import { AttestError, isKeyUri, openSigner, type Signer, unlockKey } from '../../attest/index.ts';
import { envelopeText, PAYLOAD_TYPE, preAuthEncoding } from '../../attest/sign/envelope.ts';
import { isSshKeyLine } from '../../attest/ssh/index.ts';
import type { OpenedKey } from '../../project/keys.ts';
import { keyOf, namingFile, readKeyText, warnOfReaders } from '../../project/keys.ts';
import { UsageError } from '../exit.ts';
import type { KeyRequest } from '../flags/signing.ts';
import type { Io } from '../io.ts';
import { hostOf } from '../io.ts';

/**
 * Opens a key file, encrypted or not, or a key in a KMS.
 * @throws {UsageError} if a password is given for a key that has none
 * @throws {AttestError} KEY_UNREADABLE | KEY_KIND | KEY_PASSWORD | KMS_…
 */
export async function openKey(request: KeyRequest, io: Io): Promise<OpenedKey> {
  if (isKeyUri(request.key)) {
    refuseIdlePassword(request, 'a key in a KMS has no password');
    // A thread would read NODE_OPTIONS in its environment as flags.
    const { NODE_OPTIONS: _, ...env } = io.env;
    const source = { key: request.key, env };
    return { signer: await openSigner(source), source };
  }
  const text = readKeyText(request.key);
  if (isSshKeyLine(text) || text.includes('BEGIN OPENSSH PRIVATE KEY'))
    throw new AttestError('KEY_KIND', `cannot use key ${JSON.stringify(request.key)}: it is an SSH key`, {
      hint: 'SSH keys sign only for people, as in countersign approve; countersign init makes a key for records, policies and artefacts',
    });
  warnOfReaders(request.key, hostOf(io));
  try {
    const pem = await unlockKey(text, () => passwordOf(request, io));
    if (pem === text) refuseIdlePassword(request, 'the key is not encrypted');
    return keyOf(pem);
  } catch (error) {
    throw namingFile(request.key, error);
  }
}

/** Opens a key on first use and only once, so that a person at the terminal is asked for the password once. */
export function keyOnce(request: KeyRequest, io: Io): () => Promise<OpenedKey> {
  let opening: Promise<OpenedKey> | undefined;
  return () => {
    opening ??= openKey(request, io);
    return opening;
  };
}

function refuseIdlePassword({ passwordFile }: KeyRequest, why: string): void {
  if (passwordFile !== undefined)
    throw new UsageError(`--key-password-file has no effect: ${why}`, 'leave it out');
}

/** The password of an encrypted key: from the named file, the environment, or a prompt at the terminal. */
async function passwordOf({ key, passwordFile }: KeyRequest, io: Io): Promise<string | undefined> {
  if (passwordFile !== undefined) return readPassword(passwordFile, io);
  return io.env['COUNTERSIGN_PASSWORD'] ?? (await io.askPassword?.(`password of ${JSON.stringify(key)}: `));
}

/** Editors add the last line end, so it is not part of the password. */
function readPassword(file: string, io: Io): string {
  const text = readKeyText(file);
  warnOfReaders(file, hostOf(io));
  return text.replace(/\r?\n$/, '');
}

/** Signs a statement, and returns its DSSE envelope as a line of JSON. */
export async function signEnvelope(statement: Uint8Array, signer: Signer): Promise<string> {
  return envelopeText(statement, signer.keyId, await signer.sign(preAuthEncoding(PAYLOAD_TYPE, statement)));
}

/** Signs a person's statement with the key of `--key`, which may also be an SSH key or its `.pub` file. */
export async function signWithKey(statement: Uint8Array, request: KeyRequest, io: Io): Promise<string> {
  const { openSshKeyFile, signSshEnvelope, sshKeyIn } = await import('./ssh.ts');
  const { key, passwordFile } = request;
  const isSsh = sshKeyIn(key) !== undefined;
  const passphrase = isSsh && passwordFile !== undefined ? readPassword(passwordFile, io) : undefined;
  const ssh = isSsh ? await openSshKeyFile(key, io, passphrase) : undefined;
  if (ssh !== undefined) return signSshEnvelope(statement, ssh);
  return signEnvelope(statement, (await openKey(request, io)).signer);
}
