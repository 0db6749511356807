// SPDX-License-Identifier: Apache-2.0
// Lets the replicas of a server tell each other that they have stored something, and how much of that each has read. Nothing here is
// evidence: the counter and the rows may be deleted.
import { openLazily } from '../../../base/lazy.ts';
import { openDatabase } from './database.ts';

/** Every method rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_FULL | LEDGER_CORRUPT */
export interface ReplicaTable {
  /** Raises the counter. */
  announce(): Promise<void>;
  /** The counter, and the lowest value that a living replica has reported. */
  look(): Promise<{ readonly news: number; readonly known: number }>;
  /** Says that this replica lives, and has read everything up to a value of the counter. */
  report(known: number): Promise<void>;
  /** Runs `work` while no other replica does. */
  alone<T>(work: () => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

/** The ledger's migrations take the same lock, so only one process creates the schema at a time. */
const SCHEMA = `
  SELECT pg_advisory_xact_lock(7305447019);
  CREATE SCHEMA IF NOT EXISTS countersign;
  CREATE SEQUENCE IF NOT EXISTS countersign.news;
  CREATE TABLE IF NOT EXISTS countersign.replicas (name text PRIMARY KEY, known bigint NOT NULL, seen timestamptz NOT NULL);
  DELETE FROM countersign.replicas WHERE seen < now() - interval '1 day';`;
const LOOK = `
  SELECT (CASE WHEN is_called THEN last_value ELSE 0 END)::text AS news,
    (SELECT coalesce(min(known), 0) FROM countersign.replicas WHERE seen > now() - interval '10 seconds')::text AS known
  FROM countersign.news`;
const REPORT = `
  INSERT INTO countersign.replicas VALUES ($1, $2, now())
  ON CONFLICT (name) DO UPDATE SET known = excluded.known, seen = excluded.seen`;

/** Opens the table without connecting yet. `name` must differ between replicas. */
export function openReplicaTable(url: string, name: string): ReplicaTable {
  const database = openLazily(async () => {
    // One connection holds the lock of `alone`.
    const opened = await openDatabase(url, 2);
    await opened
      .transact((inOne) => inOne({ text: SCHEMA }))
      .catch(async (error: unknown) => {
        await opened.close();
        throw error;
      });
    return opened;
  });
  const query = async (text: string, ...values: readonly unknown[]) =>
    (await database.get()).query({ text }, values);
  return {
    announce: async () => void (await query("SELECT nextval('countersign.news')")),
    look: async () => {
      const [row] = await query(LOOK);
      return { news: Number(row?.['news']), known: Number(row?.['known']) };
    },
    report: async (known) => void (await query(REPORT, name, known)),
    alone: async (work) =>
      (await database.get()).transact(async (inOne) => {
        await inOne({ text: 'SELECT pg_advisory_xact_lock(7305447036)' });
        return work();
      }),
    close: async () => {
      const opened = await database.ifOpened();
      // If this fails, the others wait for this replica until its row is old.
      await opened
        ?.query({ text: 'DELETE FROM countersign.replicas WHERE name = $1' }, [name])
        .catch(() => undefined);
      await opened?.close();
    },
  };
}
