// SPDX-License-Identifier: Apache-2.0
// Finds the user's SSH keys and the person of the Project who owns one, and signs statements and requests with that key.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { AttestError } from '../../attest/error.ts';
import { envelopeText, PAYLOAD_TYPE, preAuthEncoding } from '../../attest/sign/envelope.ts';
import {
  isSshKeyLine,
  parseSshKey,
  publicHalfOf,
  type SshKey,
  STATEMENT_NAMESPACE,
} from '../../attest/ssh/index.ts';
import { orUndefined } from '../../base/error.ts';
import { quotedList } from '../../base/text.ts';
import type { Person } from '../../engine/config/people.ts';
import type { Project } from '../../engine/config/project.ts';
import { personOfSshKey } from '../../engine/config/ssh.ts';
import { namingFile } from '../../project/keys.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { agentKeys, keygenSign, type LocalSshKey } from './openssh.ts';

/** An SSH key that can sign. */
interface SigningSshKey {
  readonly key: SshKey;
  /** Returns the SSHSIG. Rejects with {AttestError} KEY_UNREADABLE | KEY_KIND | KEY_PASSWORD */
  sign(message: Uint8Array, namespace: string): Promise<Uint8Array>;
}

/** An SSH key of this user, and the person of the Project who owns it. */
export interface SshSigner extends SigningSshKey {
  readonly person: Person;
}

/** A pipe is left unread, because it may hold a key of another kind and can be read only once. */
const textOf = (file: string): string =>
  orUndefined(() => (statSync(file).isFile() ? readFileSync(file, 'utf8') : '')) ?? '';

/** The private key beside a `.pub` file, if there is one. The path is absolute, so that it is never taken for a flag. */
const privateFileOf = (file: string): string | undefined =>
  [resolve(file.replace(/\.pub$/, ''))].find((path) => file.endsWith('.pub') && existsSync(path));

/** The keys of the agent, and then the `.pub` files in `~/.ssh`. Unusable kinds, such as DSA keys and certificates, are left out. */
async function localKeys(io: Io): Promise<readonly LocalSshKey[]> {
  const folder = join(io.homeDirectory, '.ssh');
  const names = (orUndefined(() => readdirSync(folder)) ?? []).filter((name) => name.endsWith('.pub'));
  const inFiles = names.sort().flatMap((name) => {
    const key = orUndefined(() => parseSshKey(textOf(join(folder, name))));
    const file = privateFileOf(join(folder, name));
    // A public key without its private key is usually a colleague's.
    return key === undefined || file === undefined ? [] : [{ key, file }];
  });
  const all = [...(await agentKeys(io)).map((key) => ({ key })), ...inFiles];
  return all.filter((one, index) => all.findIndex(({ key }) => key.line === one.key.line) === index);
}

/** The SSH keys that this user can sign with: those of the agent, and then those in `~/.ssh`. */
export const ownSshKeys = async (io: Io): Promise<readonly SshKey[]> =>
  (await localKeys(io)).map(({ key }) => key);

/**
 * The public key of an SSH key file, private or public. Undefined if the file is missing or holds another kind of key.
 * @throws {AttestError} KEY_UNREADABLE | KEY_KIND
 */
export function sshKeyIn(file: string): SshKey | undefined {
  const text = textOf(file);
  try {
    if (isSshKeyLine(text)) return parseSshKey(text);
    // Older versions of OpenSSH wrote RSA keys as PEM, without the public key.
    const beside = text.includes('-----BEGIN RSA PRIVATE KEY-----') ? textOf(`${file}.pub`) : '';
    return isSshKeyLine(beside) ? parseSshKey(beside) : publicHalfOf(text);
  } catch (error) {
    throw namingFile(file, error);
  }
}

/**
 * Opens the SSH key of `--key`; undefined if the file holds another kind of key. The agent signs if it has the key.
 * @throws {AttestError} KEY_UNREADABLE | KEY_KIND
 */
export async function openSshKeyFile(
  named: string,
  io: Io,
  passphrase?: string,
): Promise<SigningSshKey | undefined> {
  const key = sshKeyIn(named);
  if (key === undefined) return undefined;
  const inAgent = await agentKeys(io);
  if (inAgent.some(({ line }) => line === key.line)) return opened({ key }, io);
  const file = isSshKeyLine(textOf(named)) ? privateFileOf(named) : resolve(named);
  if (file !== undefined) return opened({ key, file }, io, passphrase);
  const agent = inAgent.length === 0 ? 'the SSH agent is empty or not running' : 'the SSH agent lacks it';
  throw new AttestError(
    'KEY_UNREADABLE',
    `cannot find the private key of ${JSON.stringify(named)}: ${agent}`,
    {
      hint: 'add the private key with ssh-add FILE, or name it with --key FILE',
    },
  );
}

/** Asks for a passphrase only when it is needed, and once for all signatures of a command. */
function opened(local: LocalSshKey, io: Io, given?: string): SigningSshKey {
  const name = JSON.stringify(local.file);
  let passphrase = given ?? io.env['COUNTERSIGN_PASSWORD'];
  let asking: Promise<string | undefined> | undefined;
  const sign = async (message: Uint8Array, namespace: string): Promise<Uint8Array> => {
    const tried = passphrase;
    const signature = await keygenSign(local, { message, namespace, passphrase: tried }, io);
    if (signature !== 'locked') return signature;
    const hint = `unlock it with ssh-add ${name}, and run the command again`;
    if (tried !== undefined)
      throw new AttestError('KEY_PASSWORD', `the passphrase of SSH key ${name} is wrong`, { hint });
    asking ??= io.askPassword?.(`passphrase of ${name}: `);
    passphrase = await asking;
    if (passphrase !== undefined) return sign(message, namespace);
    throw new AttestError('KEY_PASSWORD', `SSH key ${name} is locked, and no terminal gave its passphrase`, {
      hint,
    });
  };
  return { key: local.key, sign };
}

/**
 * The user's first SSH key that a person of the Project owns, or the key in `keyFile`. Undefined if there is none, or if `keyFile` holds
 * another kind of key.
 * @throws {UsageError} if the user has keys of several people
 * @throws {AttestError} KEY_UNREADABLE | KEY_KIND | KEY_MISMATCH (nobody owns `keyFile`)
 */
export async function findSshSigner(
  project: Project,
  io: Io,
  keyFile?: string,
  passphrase?: string,
): Promise<SshSigner | undefined> {
  if (keyFile !== undefined) {
    const named = await openSshKeyFile(keyFile, io, passphrase);
    if (named === undefined) return undefined;
    const person = personOfSshKey(project, named.key, io.now());
    if (person !== undefined) return { ...named, person };
    throw new AttestError(
      'KEY_MISMATCH',
      `SSH key ${named.key.fingerprint} belongs to no person in the Project`,
      {
        hint: 'choose another key with --key FILE, or have this one added with countersign protect',
      },
    );
  }
  const signers = (await localKeys(io)).flatMap((local) => {
    const person = personOfSshKey(project, local.key, io.now());
    return person === undefined ? [] : [{ ...opened(local, io), person }];
  });
  const names = [...new Set(signers.map(({ person }) => person.name))];
  if (names.length <= 1) return signers[0];
  throw new UsageError(
    `you have SSH keys of several people: ${quotedList(names)}`,
    'choose yours with --key FILE, a private key or its .pub file',
  );
}

/** Signs a statement, and returns its DSSE envelope as a line of JSON. The signature is the SSHSIG, and the key id is the fingerprint. */
export async function signSshEnvelope(statement: Uint8Array, signer: SigningSshKey): Promise<string> {
  const signature = await signer.sign(preAuthEncoding(PAYLOAD_TYPE, statement), STATEMENT_NAMESPACE);
  return envelopeText(statement, signer.key.fingerprint, signature);
}
