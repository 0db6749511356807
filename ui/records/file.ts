// SPDX-License-Identifier: Apache-2.0
// The tables and the file of the web UI's index over the ledger. The file is a cache: it proves nothing and may be deleted at any time.
import { join } from 'node:path';
import { type IndexFile, type IndexFormat, openIndexFile } from '../../attest/ledger/indexes/file.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';

/** Increase the version with every change to the tables or to their content. Each version has its own file, so versions can run side by side. */
const VERSION = 3;
/** How long the web UI's thread waits for another writer. The follower tries again later. */
const TIMEOUT_MS = 100;

const having = (column: string): string =>
  `CREATE INDEX by_${column} ON record (${column}) WHERE ${column} IS NOT NULL;`;

/**
 * `tag` has the rules and exceptions of each record, and the further sets of statements about delivery. `day` has the first and last entry of each day.
 * `hole` has the entries that could not be read. `tally` has the counts: see counts.ts. `milestone` serves the figures: see milestones.ts.
 */
const SCHEMA = `
  CREATE TABLE state (ledger TEXT NOT NULL, indexed INTEGER NOT NULL, removals INTEGER NOT NULL) STRICT;
  INSERT INTO state VALUES ('', 0, 0);
  CREATE TABLE record (
    entry INTEGER PRIMARY KEY, digest TEXT NOT NULL, type TEXT NOT NULL, kind TEXT NOT NULL, id TEXT, time TEXT, at INTEGER, phase TEXT,
    outcome TEXT, basis TEXT, environment TEXT, application TEXT, project TEXT, repository_group TEXT, team TEXT, requester TEXT,
    set_digest TEXT, approval TEXT, previous TEXT, relation TEXT, object TEXT, objects REAL, lists TEXT, is_latest INTEGER) STRICT;
  ${['digest', 'kind', 'id', 'phase', 'outcome', 'environment', 'application', 'project', 'repository_group', 'team', 'requester', 'approval', 'previous'].map(having).join('\n')}
  CREATE INDEX by_set_digest ON record (set_digest, environment, phase) WHERE set_digest IS NOT NULL;
  CREATE INDEX by_object ON record (object, environment, phase) WHERE object IS NOT NULL;
  CREATE INDEX by_phase_in ON record (phase, environment) WHERE phase IS NOT NULL;
  CREATE INDEX by_outcome_in ON record (outcome, environment, phase) WHERE outcome IS NOT NULL;
  CREATE INDEX by_kind_in ON record (kind, environment) WHERE phase IS NULL;
  CREATE INDEX by_latest ON record (outcome) WHERE is_latest = 1;
  CREATE INDEX by_allowed ON record (environment, coalesce(application, project, '')) WHERE phase = 'check' AND outcome = 'allow';
  CREATE TABLE tag (name TEXT, value TEXT, tagged INTEGER, PRIMARY KEY (name, value, tagged)) STRICT, WITHOUT ROWID;
  CREATE TABLE day (day INTEGER PRIMARY KEY, first INTEGER NOT NULL, last INTEGER NOT NULL) STRICT;
  CREATE TABLE milestone (entry INTEGER PRIMARY KEY, at INTEGER NOT NULL, signer TEXT, list TEXT NOT NULL) STRICT;
  CREATE TABLE hole (first INTEGER PRIMARY KEY, until INTEGER NOT NULL, why TEXT NOT NULL) STRICT;
  CREATE TABLE tally (
    layer INTEGER, day INTEGER, environment TEXT, phase TEXT, project TEXT, repository_group TEXT, requester TEXT, team TEXT, rule TEXT,
    decisions INTEGER, denied INTEGER, pending INTEGER, errors INTEGER, warned INTEGER, waived INTEGER,
    PRIMARY KEY (layer, day, environment, phase, project, repository_group, requester, team, rule)) STRICT, WITHOUT ROWID;`;

const FORMAT: IndexFormat = {
  version: VERSION,
  schema: SCHEMA,
  // Each record changes a page in several indexes, so small pages mean less to write.
  pragmas:
    'PRAGMA page_size = 2048; PRAGMA cache_size = -16384; PRAGMA wal_autocheckpoint = 8000; PRAGMA secure_delete = ON',
  timeoutMs: 5_000,
  selectPosition: 'SELECT ledger, indexed, removals FROM state',
  resetPosition: 'UPDATE state SET ledger = ?, indexed = 0, removals = 0',
};

/** A folder can have a ledger of its own and also the key of one in PostgreSQL. */
export const indexPath = ({ state, url }: LedgerLocation): string =>
  join(state, `pages-${url === undefined ? '' : 'postgres-'}${VERSION}.sqlite3`);

/** Opens the index beside a ledger. If the folder is missing or read-only, the index is a temporary file. */
export function openRecordsFile(place: LedgerLocation): IndexFile {
  let file: IndexFile;
  try {
    file = openIndexFile(indexPath(place), FORMAT);
  } catch {
    file = openIndexFile('', FORMAT); // SQLite makes a temporary file for the empty path.
  }
  file.database.exec(`PRAGMA busy_timeout = ${TIMEOUT_MS}`);
  return file;
}
