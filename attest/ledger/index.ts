// SPDX-License-Identifier: Apache-2.0
// The ledger: a transparency log in one SQLite file, with its Ed25519 key next to it.
//
// Files:
// - ledger.ts appends to a ledger and returns complete bundles.
// - tables.ts opens a ledger with its key, and names a new one.
// - queue.ts lets concurrent appends share one commit.
// - backlog.ts counts the records that wait for a step in the background.
// - entry.ts turns a signed statement into a row; grow.ts adds a batch of rows to the tree.
// - recall.ts reads a bundle back, and checks a ledger when it is opened.
// - recorder.ts signs and appends for servers, through the journal.
// - store.ts stores rows; file/ has the tables, packs rows and migrates earlier formats.
// - tending.ts does the work that nobody waits for.
// - files.ts manages folder, database file and key file; failure.ts converts errors.
//
// Folders: journal/ makes records durable before they reach the tables, reading/ makes proofs without the key, audit/ finds tampering,
// search/ finds records, publish/ publishes checkpoints, spool/ keeps records while the ledger is unavailable, and postgres/ stores the
// ledger in a database server.

export type { LogEntry, SigstoreBundle } from './bundle.ts';
export { signEntry } from './entry.ts';
export { watchLedger } from './files.ts';
export { drainJournal } from './journal/index.ts';
export { type Ledger, openLedger } from './ledger.ts';
export { openRecorder, type Recorder, type RecorderOptions } from './recorder.ts';
export type { LedgerOptions } from './tables.ts';
