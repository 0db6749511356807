// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { corrupt } from '../failure.ts';
import { type WrittenPart, writePart } from '../file/index.ts';
import { firstChanged } from '../reading/changed.ts';
import type { Row, Rows } from '../reading/rows.ts';
import type { Keeping } from './keeping.ts';

/** The folder of parts in a state folder. */
const FOLDER = 'parts';
const ROWS_AT_ONCE = 1_024;

/** What to copy, and which records to leave out. */
interface Copying {
  readonly first: number;
  readonly until: number;
  /** Tells versions of the same part apart. */
  readonly version: number;
  readonly keeps: (row: Row) => boolean;
}

/** A copy that the ledger does not know yet. */
interface Copied extends WrittenPart {
  readonly place: string;
}

/**
 * Copies records with their checkpoints to the file of a part. The original is deleted afterwards, so a damaged record is not copied.
 * Rejects with {AttestError} LEDGER_* | ARCHIVE_*
 */
export async function copyPart(
  { directory, rows }: Keeping,
  { first, until, version, keeps }: Copying,
): Promise<Copied> {
  const place = `${FOLDER}/${first}-${until}${version === 0 ? '' : `.${version}`}.sqlite3`;
  const written = await writePart(join(directory, place), async (writer) => {
    for (let from = first; from < until; from += ROWS_AT_ONCE) {
      const to = Math.min(until, from + ROWS_AT_ONCE);
      const checkpoints = (await rows.checkpointsAfter(from, ROWS_AT_ONCE)).filter(({ size }) => size <= to);
      const entries = await rows.entries(from, to);
      await refuseDamage(rows, entries);
      writer.add(entries.filter(keeps), checkpoints);
    }
  });
  return { place, ...written };
}

/** Compares records with the hashes that the log stored of them. @throws {AttestError} LEDGER_CORRUPT */
async function refuseDamage(rows: Rows, entries: readonly Row[]): Promise<void> {
  const changed = await firstChanged(rows, entries);
  if (changed !== undefined)
    throw corrupt(`entry ${changed.number} was changed, so it is neither moved nor removed`);
}
