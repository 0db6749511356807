// SPDX-License-Identifier: Apache-2.0
// Gets the public SSH keys that `protect` pins: from an account in a forge, or from a file.
import { setTimeout as sleep } from 'node:timers/promises';
import { AttestError } from '../../attest/error.ts';
import { type ForgeAccount, readAccount } from '../../attest/forge/index.ts';
import { parseSshKey } from '../../attest/ssh/index.ts';
import { messageOf } from '../../base/error.ts';
import { readSource } from '../../project/files/read.ts';
import { namingFile } from '../../project/keys.ts';
import { UsageError } from '../exit.ts';
import { hostOf, type Io } from '../io.ts';
import { type ForgeHost, hostNameOf } from './hosts.ts';

/** The number of an account, and its usable keys without comments. */
interface AccountKeys {
  readonly subject: string;
  readonly keys: readonly string[];
}

const TOKEN_HINTS = {
  gitlab: 'set GITLAB_HOST, and GITLAB_TOKEN to a token with the scope read_api',
  github: 'set GH_TOKEN, or GH_HOST and GH_ENTERPRISE_TOKEN for your own server',
} as const;

/**
 * Fetches an account. Expired keys and keys of unsupported kinds are left out, each with a note.
 * @throws {UsageError} for an unknown or blocked account @throws {AttestError} FORGE_UNAVAILABLE | FORGE_REFUSED
 */
export async function fetchAccount(forge: ForgeHost, username: string, io: Io): Promise<AccountKeys> {
  const { note } = hostOf(io);
  const who = `${JSON.stringify(username)} on ${hostNameOf(forge.issuer)}`;
  const account = await request(forge, username, io);
  if (account === undefined)
    throw new UsageError(
      `there is no account ${who}`,
      `check the user name; if the forge hides its accounts, ${TOKEN_HINTS[forge.kind]}`,
    );
  if (!account.isActivePerson)
    throw new UsageError(`account ${who} is blocked, or is not a person`, 'name the account of a person');
  const keys = account.keys.flatMap(({ line, expires }) => {
    try {
      const key = parseSshKey(line);
      if (expires === undefined) return [key.line];
      const isExpired = Date.parse(expires) <= io.now().getTime();
      const effect = isExpired ? 'it is left out' : 'it counts until you run protect with --refresh-keys';
      note(
        `key ${key.fingerprint} of ${who} expire${isExpired ? 'd' : 's'} on ${expires.slice(0, 10)}; ${effect}`,
      );
      return isExpired ? [] : [key.line];
    } catch (error) {
      note(`a key of ${who} is left out: ${messageOf(error)}`);
      return [];
    }
  });
  return { subject: account.subject, keys: [...new Set(keys)] };
}

async function request(forge: ForgeHost, username: string, io: Io): Promise<ForgeAccount | undefined> {
  try {
    return await readAccount({ ...forge, now: io.now, wait: io.wait ?? sleep }, username);
  } catch (cause) {
    if (!(cause instanceof AttestError)) throw cause;
    const token = TOKEN_HINTS[forge.kind];
    const advice = cause.code === 'FORGE_REFUSED' ? token : `try again later; against a rate limit, ${token}`;
    throw new AttestError(
      cause.code,
      `cannot fetch the keys of ${JSON.stringify(username)}: ${cause.message}`,
      {
        cause,
        hint: `${advice}; NAME=FILE.pub needs no network`,
      },
    );
  }
}

/**
 * Reads a file with one public key on each line. The comments of the keys are dropped.
 * @throws {EngineError} INPUT_UNREADABLE @throws {AttestError} KEY_UNREADABLE | KEY_KIND
 */
export function keysInFile(file: string): readonly string[] {
  const lines = new TextDecoder()
    .decode(readSource(file).bytes)
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  if (lines.length === 0)
    throw new AttestError('KEY_UNREADABLE', `${JSON.stringify(file)} has no key`, {
      hint: 'name a public SSH key, such as id_ed25519.pub',
    });
  try {
    return lines.map((line) => parseSshKey(line).line);
  } catch (error) {
    throw namingFile(file, error);
  }
}
