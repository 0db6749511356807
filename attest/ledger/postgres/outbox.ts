// SPDX-License-Identifier: Apache-2.0
// Stores how far each receiver of notifications has come, and which replica sends to it. Nothing here is evidence: the rows may be deleted.
import { openLazily } from '../../../base/lazy.ts';
import { textColumn } from '../columns.ts';
import { openDatabase } from './database.ts';

/** A replica holds a row for this long after it has claimed it. */
export const LEASE_MS = 15_000;
/** A row that nobody has claimed for this long is deleted. */
export const UNUSED_MS = 7 * 86_400_000;

/** One row for each receiver, with a text that only its holder can write. */
export interface Outbox {
  /** Takes or renews the rows that no other replica holds, and returns their names. */
  claim(names: readonly string[]): Promise<readonly string[]>;
  /** The texts by name. A row that was never written is left out. */
  read(names: readonly string[]): Promise<ReadonlyMap<string, string>>;
  /** Returns false if another replica has taken the row. */
  write(name: string, text: string): Promise<boolean>;
  /** Gives up the rows, so that another replica goes on at once. */
  close(): Promise<void>;
}

/** The ledger's migrations take the same lock, so only one process creates the schema at a time. */
const SCHEMA = `
  SELECT pg_advisory_xact_lock(7305447019);
  CREATE SCHEMA IF NOT EXISTS countersign;
  CREATE TABLE IF NOT EXISTS countersign.outbox (name text PRIMARY KEY, holder text NOT NULL, until timestamptz NOT NULL, content text);`;
/** All replicas lock the rows in one order, so they cannot block each other for ever. */
const CLAIM = `
  INSERT INTO countersign.outbox AS kept (name, holder, until)
  SELECT name, $2, now() + interval '${LEASE_MS} ms' FROM unnest($1::text[]) AS name ORDER BY name
  ON CONFLICT (name) DO UPDATE SET holder = excluded.holder, until = excluded.until
  WHERE kept.holder = excluded.holder OR kept.until <= now() RETURNING name`;
const SWEEP = `DELETE FROM countersign.outbox WHERE until < now() - interval '${UNUSED_MS} ms'`;
const READ =
  'SELECT name, content FROM countersign.outbox WHERE name = ANY($1::text[]) AND content IS NOT NULL';
const WRITE = 'UPDATE countersign.outbox SET content = $3 WHERE name = $1 AND holder = $2 RETURNING name';
const RELEASE = 'UPDATE countersign.outbox SET until = now() WHERE holder = $1';

/**
 * Opens the table without connecting yet. `holder` must differ between replicas. Only `claim` creates the table.
 * Every method rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_FULL | LEDGER_CORRUPT
 */
export function openPostgresOutbox(url: string, holder: string): Outbox {
  const database = openLazily(() => openDatabase(url, 1));
  const query = async (text: string, ...values: readonly unknown[]) =>
    (await database.get()).query({ text }, values);
  const table = openLazily(async () => {
    await (await database.get()).transact((inOne) => inOne({ text: SCHEMA }));
    return query(SWEEP);
  });
  return {
    claim: async (names) => {
      await table.get();
      return (await query(CLAIM, names, holder)).map((row) => textColumn(row['name']));
    },
    read: async (names) =>
      new Map((await query(READ, names)).map((row) => [textColumn(row['name']), textColumn(row['content'])])),
    write: async (name, text) => (await query(WRITE, name, holder, text)).length === 1,
    close: async () => {
      // If this fails, the others wait until the lease has ended.
      if ((await table.ifOpened()) !== undefined) await query(RELEASE, holder).catch(() => undefined);
      await (await database.ifOpened())?.close();
    },
  };
}
