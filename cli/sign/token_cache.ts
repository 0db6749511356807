// SPDX-License-Identifier: Apache-2.0
// Keeps the id token of a person's login between commands, in a file that only this user can read.
import { hash } from 'node:crypto';
import { lstatSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { codeOf } from '../../base/error.ts';
import { at } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import type { Io } from '../io.ts';

/** A token must outlast the request that it is sent with. */
const MARGIN_MS = 10_000;

/** The tokens of one command, which must not log in again for each request if the file cannot be written. */
const remembered = new WeakMap<Io, Map<string, string>>();

/** The cache of the one token that `parts` identify. `read` returns it while it is valid. */
export function tokenCache(
  io: Io,
  parts: readonly string[],
): { read(): string | undefined; write(token: string): void } {
  const name = hash('sha256', JSON.stringify(parts));
  const file = cacheFile(io, name);
  const own = remembered.get(io) ?? new Map<string, string>();
  remembered.set(io, own);
  const valid = (token: string | undefined): string | undefined => {
    const expires = at(parseStrict(Buffer.from(token?.split('.')[1] ?? '', 'base64url'))?.value, 'exp');
    return typeof expires === 'number' && io.now().getTime() + MARGIN_MS < expires * 1000 ? token : undefined;
  };
  return {
    read: () => valid(own.get(name)) ?? valid(file && orNothing(() => readPrivate(file, io))),
    write: (token) => {
      own.set(name, token);
      if (file !== undefined) orNothing(() => writePrivate(file, token));
    },
  };
}

function cacheFile({ env, homeDirectory }: Io, name: string): string | undefined {
  const { COUNTERSIGN_CACHE: own, XDG_CACHE_HOME: shared } = env;
  const base = [
    own,
    shared && join(shared, 'countersign'),
    homeDirectory && join(homeDirectory, '.cache/countersign'),
  ].find((path) => path !== undefined && isAbsolute(path));
  return base && join(base, 'logins', name);
}

/** Ignores a file that somebody else could have written or read. Windows has no such modes. */
function readPrivate(file: string, { userId }: Io): string | undefined {
  const status = lstatSync(file);
  const isPrivate = userId === undefined || (status.uid === userId && (status.mode & 0o077) === 0);
  return status.isFile() && isPrivate ? readFileSync(file, 'latin1') : undefined;
}

function writePrivate(file: string, token: string): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  rmSync(file, { force: true });
  writeFileSync(file, token, { flag: 'wx', mode: 0o600 });
}

/** A cache that cannot be used only costs another login. */
function orNothing<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
    return undefined;
  }
}
