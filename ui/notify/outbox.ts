// SPDX-License-Identifier: Apache-2.0
// Opens the place where the positions and unsent messages of receivers are stored: the ledger's database, or a file in the state folder.
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { LEASE_MS, type Outbox, openPostgresOutbox, UNUSED_MS } from '../../attest/ledger/postgres/outbox.ts';
import { openLazily } from '../../base/lazy.ts';
import { openDurableDatabase } from '../../base/sqlite/open.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import { UiError } from '../site/index.ts';

const FILE = 'notifications.sqlite3';
const SCHEMA = `
  CREATE TABLE outbox (name TEXT PRIMARY KEY, holder TEXT NOT NULL, until INTEGER NOT NULL, content TEXT) STRICT;
  PRAGMA user_version = 1;`;
/** A lease that ends too far ahead was taken before the clock was set back. */
const CLAIM = `
  INSERT INTO outbox (name, holder, until) SELECT value, ?2, ?3 + ${LEASE_MS} FROM json_each(?1) WHERE true
  ON CONFLICT (name) DO UPDATE SET holder = excluded.holder, until = excluded.until
  WHERE holder = excluded.holder OR until <= ?3 OR until > excluded.until + ${LEASE_MS} RETURNING name`;
const READ =
  'SELECT name, content FROM outbox WHERE name IN (SELECT value FROM json_each(?)) AND content IS NOT NULL';

/** Nothing is opened or created before the first call. */
export const openOutbox = ({ url, state }: LedgerLocation, now: () => Date): Outbox =>
  url === undefined
    ? openFileOutbox(join(state, FILE), randomUUID(), now)
    : openPostgresOutbox(url, randomUUID());

function openFileOutbox(file: string, holder: string, now: () => Date): Outbox {
  const unsupported = (version: number): Error =>
    new UiError(
      'UI_UNAVAILABLE',
      `${FILE} has the unknown format ${version}`,
      'use the release that wrote it, or delete the file',
    );
  const database = openLazily(async () =>
    openDurableDatabase(file, { schema: SCHEMA, version: 1, timeoutMs: 1_000, unsupported }),
  );
  const sql = async (text: string) => (await database.get()).prepare(text);
  const swept = openLazily(async () =>
    (await sql('DELETE FROM outbox WHERE until < ?')).run(now().getTime() - UNUSED_MS),
  );
  return {
    claim: async (names) => {
      await swept.get();
      const rows = (await sql(CLAIM)).all(JSON.stringify(names), holder, now().getTime());
      return rows.map(({ name }) => String(name));
    },
    read: async (names) => {
      const rows = existsSync(file) ? (await sql(READ)).all(JSON.stringify(names)) : [];
      return new Map(rows.map(({ name, content }) => [String(name), String(content)]));
    },
    write: async (name, text) =>
      (await sql('UPDATE outbox SET content = ? WHERE name = ? AND holder = ?')).run(text, name, holder)
        .changes === 1,
    close: async () => {
      try {
        if ((await swept.ifOpened()) !== undefined)
          (await sql('UPDATE outbox SET until = ? WHERE holder = ?')).run(now().getTime(), holder);
      } finally {
        (await database.ifOpened())?.close();
      }
    },
  };
}
