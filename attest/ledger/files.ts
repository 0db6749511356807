// SPDX-License-Identifier: Apache-2.0
// Manages the files in a ledger's folder: the database and the log's Ed25519 key. Only their owner can read them.

import { createPrivateKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  statSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { flushFolderSync, renameDurably } from '../../base/files/atomic.ts';
import { AttestError } from '../error.ts';
import { corrupt, toAttestError } from './failure.ts';

/** The name of the database file in its folder. */
export const DATABASE = 'ledger.sqlite3';
/** The name of the journal. A running server writes new records there first, and copies them into the database a moment later. */
export const JOURNAL = 'ledger.journal';
/** The file that keeps the journal's last write if its checksum was wrong. Those records are left out of the ledger, but not destroyed. */
export const DROPPED = 'ledger.dropped';
const KEY = 'ledger.key';

/**
 * Returns the path of the database file. If it is missing and `create` is true, an empty file is made.
 * @throws {AttestError} LEDGER_UNAVAILABLE if there is no ledger, or the folder cannot be used
 * @throws {AttestError} LEDGER_CORRUPT if the key exists but the database is gone: a new log under an old key would be a fork
 */
export function databaseFile(directory: string, create: boolean): string {
  const file = join(directory, DATABASE);
  try {
    if (existsSync(file)) return file;
    if (existsSync(join(directory, KEY)))
      throw corrupt(`${KEY} is in ${JSON.stringify(directory)}, but ${DATABASE} is missing`);
    if (!create)
      throw new AttestError('LEDGER_UNAVAILABLE', `there is no ledger in ${JSON.stringify(directory)}`, {
        hint: 'name the folder that contains ledger.sqlite3',
      });
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    // The file is made before SQLite opens it, because SQLite would let others read it. SQLite's companion files inherit its mode.
    closeSync(openSync(file, 'a', 0o600));
    flushFolderSync(directory);
    return file;
  } catch (cause) {
    throw toAttestError(cause, 'open');
  }
}

/**
 * Throws if the journal file is missing. Call it only if the database says that the journal may hold records.
 * @param close called before the error is thrown
 * @throws {AttestError} LEDGER_CORRUPT
 */
export function refuseLostJournal(directory: string, close: () => void): void {
  if (existsSync(join(directory, JOURNAL))) return;
  close();
  throw corrupt(`${JOURNAL} is missing, but it holds the newest records`);
}

/** Identifies the file that a path names now. If the ledger was replaced while a process runs, that process must not write to it. */
export function fileIdentity(file: string): string {
  try {
    const { dev, ino } = statSync(file, { bigint: true });
    return `${dev}:${ino}`;
  } catch (cause) {
    throw toAttestError(cause, 'open');
  }
}

/**
 * Remembers which database a folder contains now. The returned function reports whether it was replaced or removed since, and returns an
 * empty list if nothing changed. Each call costs one system call and opens nothing.
 * @throws {AttestError} LEDGER_UNAVAILABLE if there is no ledger
 */
export function watchLedger(directory: string): () => readonly string[] {
  const file = join(directory, DATABASE);
  const opened = fileIdentity(file);
  return () => {
    try {
      return fileIdentity(file) === opened ? [] : ['the ledger was replaced'];
    } catch {
      return ['the ledger is gone'];
    }
  };
}

/**
 * Makes the log's key under a temporary name. It is called once, while the new database is locked. `readLogKey` gives the file its final
 * name after the database contains the public key. A key without a ledger therefore always means a lost ledger, never an interrupted
 * creation.
 * @throws {AttestError} LEDGER_CORRUPT if a key exists: a new log would replace the old one, whose records could no longer be proved
 */
export function createLogKey(directory: string): KeyObject {
  const first = join(directory, FIRST_LOG_KEY);
  const privateKey = existsSync(first)
    ? createPrivateKey(readFileSync(first))
    : generateKeyPairSync('ed25519').privateKey;
  const file = join(directory, KEY);
  if (existsSync(file)) throw corrupt(`${KEY} is in ${JSON.stringify(directory)}, but ${DATABASE} is empty`);
  try {
    const descriptor = openSync(`${file}.new`, 'w', 0o600);
    try {
      writeSync(descriptor, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString());
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
    flushFolderSync(directory);
  } catch (cause) {
    throw toAttestError(cause, 'write');
  }
  return privateKey;
}

/** A key that `install` has made for a ledger that does not exist yet. The server removes the file once it has opened its ledger. */
export const FIRST_LOG_KEY = 'ledger.first.key';

/** Gives the key of a new ledger its final name. Another process may have done so already. */
function nameLogKey(directory: string): void {
  const file = join(directory, KEY);
  if (existsSync(file) || !existsSync(`${file}.new`)) return;
  try {
    renameDurably(`${file}.new`, file);
  } catch (cause) {
    // Another process may have renamed it first. If the key is missing after all, reading it reports that.
    if (!existsSync(file)) throw toAttestError(cause, 'write');
  }
}

/** Reads the private key of an existing log. @throws {AttestError} KEY_UNREADABLE | KEY_KIND */
export function readLogKey(directory: string): KeyObject {
  const hint = 'restore ledger.key from a backup; without this key, nothing can be added to this ledger';
  nameLogKey(directory);
  let key: KeyObject;
  try {
    key = createPrivateKey(readFileSync(join(directory, KEY), 'utf8'));
  } catch {
    // The parser's error is not shown, because it may quote the key.
    throw new AttestError('KEY_UNREADABLE', `cannot read ${KEY} in ${JSON.stringify(directory)}`, { hint });
  }
  if (key.asymmetricKeyType !== 'ed25519')
    throw new AttestError('KEY_KIND', `${KEY} in ${JSON.stringify(directory)} is not an Ed25519 key`, {
      hint,
    });
  return key;
}
