// SPDX-License-Identifier: Apache-2.0
// Stores the ledger in PostgreSQL, for several servers. The driver is loaded only if a database address is given.
// - ledger.ts opens a ledger, names it and appends.
// - append.ts adds entries in one commit and grows the tree over them; locks keep the order.
// - recorder.ts signs and adds the records of a server; growing_worker.ts lets the tree follow.
// - packed.ts compresses records; rows.ts and nodes.ts read; schema.ts has the migrations.
// - address.ts reads an address as psql does; defaults.ts, tls.ts and settings.ts complete it.
// - database.ts runs statements over pool.ts; servers.ts finds the primary; only driver.ts uses `pg`; failure.ts explains errors.
// - probe.ts tests whether the database can be written, and measures the ledger.
// - uses.ts records which tokens were used, for all servers of the ledger.
// - published.ts stores change bundles and signed statements beside the ledger.
// - outbox.ts stores the position and the unsent messages of each receiver of notifications.
// `drainPostgres` grows the tree over all entries, so that readers find them. `openPostgresRows` opens the rows for readers.
export { drainPostgres, openPostgresLedger, openPostgresRows, type PostgresLedger } from './ledger.ts';
export { openDatabaseProbe } from './probe.ts';
export { openPostgresRecorder } from './recorder.ts';
export { sharedUses } from './uses.ts';
