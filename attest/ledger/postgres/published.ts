// SPDX-License-Identifier: Apache-2.0
// Stores published files (change bundles and signed statements) in the ledger's PostgreSQL database, where the webhook can read them. They
// are not part of the log, so rows may be deleted.
import { openLazily } from '../../../base/lazy.ts';
import { bytesColumn, textColumn } from '../columns.ts';
import { openDatabase } from './database.ts';

/** The files in one database. Every method rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_FULL | LEDGER_CORRUPT */
export interface PublishedFiles {
  /** All names. Undefined if nothing was ever stored in this database. */
  names(): Promise<readonly string[] | undefined>;
  /** The bytes. Undefined if the file is missing or has more than `maxBytes`. */
  get(name: string, maxBytes: number): Promise<Uint8Array | undefined>;
  put(name: string, bytes: Uint8Array): Promise<void>;
  /** A missing file is no error. */
  delete(name: string): Promise<void>;
  /** Whether the user has the rights for `put`, and the database accepts writes. */
  mayPut(): Promise<boolean>;
  close(): Promise<void>;
}

/** The lock makes concurrent creators of the schema wait for each other. The ledger's migrations use the same lock number. */
const SCHEMA = `
  SELECT pg_advisory_xact_lock(7305447019);
  CREATE SCHEMA IF NOT EXISTS countersign;
  CREATE TABLE IF NOT EXISTS countersign.published (name text PRIMARY KEY, bytes bytea NOT NULL, since timestamptz NOT NULL DEFAULT now());`;
const THERE = "SELECT to_regclass('countersign.published') IS NOT NULL AS there";
const NAMES = 'SELECT name FROM countersign.published ORDER BY since DESC';
const GET = 'SELECT bytes FROM countersign.published WHERE name = $1 AND length(bytes) <= $2';
const PUT = `
  INSERT INTO countersign.published AS kept (name, bytes) VALUES ($1, $2)
  ON CONFLICT (name) DO UPDATE SET bytes = excluded.bytes WHERE kept.bytes <> excluded.bytes`;
const DELETE = 'DELETE FROM countersign.published WHERE name = $1';
const MAY_PUT = `
  SELECT current_setting('transaction_read_only') = 'off' AND coalesce(
    has_table_privilege(to_regclass('countersign.published'), 'INSERT') AND has_table_privilege(to_regclass('countersign.published'), 'UPDATE'),
    has_database_privilege(current_database(), 'CREATE')) AS may`;

/** Opens the files without connecting yet. Only `put` creates the table, so a reader needs no right but SELECT. */
export function openPublished(url: string): PublishedFiles {
  const database = openLazily(() => openDatabase(url, 1));
  const query = async (text: string, ...values: readonly unknown[]) =>
    (await database.get()).query({ text }, values);
  const isThere = async (): Promise<boolean> => (await query(THERE))[0]?.['there'] === true;
  const may = async (): Promise<boolean> => (await query(MAY_PUT))[0]?.['may'] === true;
  return {
    names: async () =>
      (await isThere()) ? (await query(NAMES)).map((row) => textColumn(row['name'])) : undefined,
    get: async (name, maxBytes) =>
      (await query(GET, name, maxBytes)).map((row) => bytesColumn(row['bytes']))[0],
    put: async (name, bytes) => {
      if (!(await isThere())) await (await database.get()).transact((inOne) => inOne({ text: SCHEMA }));
      await query(PUT, name, Buffer.from(bytes));
    },
    delete: async (name) => void (await query(DELETE, name)),
    mayPut: async () => {
      if (await may()) return true;
      // The connection may lead to a former primary.
      (await database.get()).renew();
      return may();
    },
    close: async () => (await database.ifOpened())?.close(),
  };
}
