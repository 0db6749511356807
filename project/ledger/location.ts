// SPDX-License-Identifier: Apache-2.0
// Finds the ledger from flags and the Project, and opens it for reading.
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { AttestError, drainJournal, openFileRows, type RowReader } from '../../attest/index.ts';
import { DATABASE } from '../../attest/ledger/files.ts';
import { isDatabaseAddress } from '../../attest/ledger/postgres/address.ts';
import { drainPostgres, openPostgresRows } from '../../attest/ledger/postgres/index.ts';
import { type LoadedProject, stateOf } from '../project.ts';
import { UsageError } from '../usage.ts';
import { type PartSettings, partSettings } from './parts.ts';

/** The location of a ledger: a folder, or a PostgreSQL database with its key in the folder. */
export interface LedgerLocation {
  readonly state: string;
  readonly url?: string;
  /** The folder where records wait while the ledger is unavailable. Without a spool such records are refused. */
  readonly spool?: string;
  /** When old records move to separate files (parts), are archived and are removed. A ledger in PostgreSQL has no such settings. */
  readonly parts?: PartSettings;
  /** Set if the Project has a server, and the caller names no ledger. The folder is then missing on most machines. */
  readonly isServed?: true;
}

/**
 * Finds the ledger. A folder or address from the caller replaces the Project's.
 * @throws {UsageError} if the address is neither a PostgreSQL URL nor a list of keywords
 */
export function locateLedger(
  stated: { readonly state: string | undefined; readonly url: string | undefined },
  found: LoadedProject | undefined,
): LedgerLocation {
  const ledger = found?.project.ledger;
  const state = stateOf(stated.state, found);
  const url = stated.url ?? ledger?.url;
  // The address itself is not shown: it may hold a password.
  if (url !== undefined && !isDatabaseAddress(url))
    throw new UsageError(
      'the address of the ledger must be a PostgreSQL URL',
      'begin it with postgres://, or write keywords as for psql: host=db.example dbname=ledger',
    );
  return {
    state,
    ...(found?.project.server !== undefined && (stated.state ?? url) === undefined && { isServed: true }),
    ...(url === undefined ? { parts: partSettings(found?.project, found?.directory ?? '.') } : { url }),
    ...(ledger?.onFailure !== 'spool' || found === undefined
      ? {}
      : { spool: ledger.spool === undefined ? state : resolve(found.directory, ledger.spool) }),
  };
}

export const hasLedgerFiles = ({ state }: LedgerLocation): boolean => existsSync(join(state, DATABASE));

/**
 * Opens the rows of a ledger for reading, with everything that was recorded so far.
 * Rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_CORRUPT | LEDGER_FULL | KEY_…
 */
export async function openRows(place: LedgerLocation): Promise<RowReader> {
  if (place.isServed && !hasLedgerFiles(place))
    throw new AttestError(
      'LEDGER_UNAVAILABLE',
      "this command needs the ledger's files, which are on the server",
      {
        hint: "run it in the server's pod with kubectl exec and --state /state, or name a copy of the server's state folder with --state DIR, or its database with --ledger URL; see docs/operate/server.md#commands-that-need-the-ledgers-files",
      },
    );
  // A server's newest records become readable only about a second later. Draining adds them now.
  if (place.url === undefined) await drainJournal(place.state);
  else await drainPostgres(place.url, place.state);
  return openStoredRows(place);
}

/** Opens the rows of a ledger without those that a running server recorded in the last second. Rejects as `openRows` does */
export async function openStoredRows({ state, url }: LedgerLocation): Promise<RowReader> {
  return url === undefined ? openFileRows(state) : await openPostgresRows(url);
}
