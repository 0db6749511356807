// SPDX-License-Identifier: Apache-2.0
// Brings the web UI's index up to date with the ledger, in slices so small that the thread serves requests in between. Entries that cannot
// be read are noted as "holes" and retried later. Records that retention has removed leave the index.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { AttestError } from '../../attest/error.ts';
import { type IndexFile, indexPosition, resetIndex } from '../../attest/ledger/indexes/file.ts';
import {
  changeAt,
  type Indexer,
  indexNewRecords,
  indexRange,
  ledgerNameOf,
} from '../../attest/ledger/indexes/follow.ts';
import { type Removal, readRemoval, removalRuleLookup } from '../../attest/ledger/parts/removal.ts';
import { firstChanged } from '../../attest/ledger/reading/changed.ts';
import { openLedgerReader } from '../../attest/ledger/reading/reader.ts';
import { isUnreadable, type LedgerRow, type RowReader } from '../../attest/ledger/reading/rows.ts';
import { digestOfStatement } from '../../engine/record/revocation.ts';
import type { SignedMilestones } from '../site/index.ts';
import { type RecordColumns, recordColumnsOf } from './columns.ts';
import { signerOf } from './milestones.ts';
import type { FindTeam } from './owners.ts';
import { addSlice, type Hole, holesOf, noteRemovals, removeRange, type Slice } from './store.ts';

/** The records of one transaction, and of one turn of the event loop while reading. */
const [SLICE, STEP] = [128, 32];
/** The most holes that one pass reads again. */
const MOST_RETRIES = 1_000;

/** One pass over a ledger. */
export interface Pass {
  readonly file: IndexFile;
  readonly rows: RowReader;
  readonly teamOf: FindTeam;
  /** Whether to read the holes again, because an archive may be back or a backup restored. */
  readonly retriesHoles: boolean;
  readonly signal: AbortSignal;
  /** Called with the size of the ledger, at the start and after each slice. */
  onProgress(total: number): void;
}

/**
 * Resets the index if it is of another or a restored ledger, drops removed records, adds new ones, and retries holes.
 * Other processes may share the file, so a slice is written only if the index is still at the position that was read.
 * Rejects with {AttestError} LEDGER_*, an error of SQLite, or the reason of the signal.
 */
export async function followLedger(pass: Pass): Promise<void> {
  const { file, rows } = pass;
  const identity = await rows.identity();
  const ledger = ledgerNameOf(identity);
  // The position is read before the size, because another process may index newer records in between.
  const start = indexPosition(file);
  const size = await rows.size();
  if (start.ledger !== ledger || start.indexed > size || (await isRewritten(pass)))
    changeAt(file, start, () => resetIndex(file, ledger));
  pass.onProgress(size);
  const notes = await rows.removals();
  const { publicKey: key } = await openLedgerReader(rows);
  const removals = (): readonly Removal[] =>
    notes.flatMap((note) => readRemoval(note, identity.origin, key) ?? []);
  let removedBy: ReturnType<typeof removalRuleLookup> | undefined;
  const isRemoved = (entry: number): boolean => {
    removedBy ??= removalRuleLookup(removals());
    return removedBy(entry) !== undefined;
  };
  // A "note" is the ledger's signed statement of the entries that retention removed. The index counts the notes that it has applied.
  if (indexPosition(file).removals !== notes.length) await applyRemovals(pass, removals(), notes.length);
  const indexer = {
    batchEnd: (first) => first + SLICE,
    read: (first, until) => readSlice(pass, first, until, isRemoved),
    write: (slice) => addSlice(file, slice),
    // Another process may have moved on to a state of the ledger that this pass does not know.
    canContinue: (at) => at.ledger === ledger && at.removals === notes.length,
  } satisfies Indexer<Slice>;
  await indexNewRecords(file, indexer, size, () => pass.onProgress(size));
  for (const hole of pass.retriesHoles ? holesOf(file).slice(0, MOST_RETRIES) : []) {
    const at = indexPosition(file);
    if (indexer.canContinue(at)) await indexRange(file, indexer, at, hole);
  }
}

/** Whether the ledger has another record where the index has its newest one. That happens when a backup is restored and grows again. */
async function isRewritten({ file, rows }: Pass): Promise<boolean> {
  const newest = file.sql('SELECT entry, digest FROM record ORDER BY entry DESC LIMIT 1').get();
  const entry = Number(newest?.['entry'] ?? -1);
  if (entry < (await rows.firstHere())) return false;
  const [row] = await rows.entries(entry, entry + 1);
  return row !== undefined && !isUnreadable(row) && digestOfStatement(row.payload) !== newest?.['digest'];
}

async function pause({ signal }: Pass): Promise<void> {
  await nextTurn();
  signal.throwIfAborted();
}

/** Deletes the removed records a slice at a time, and then stores that this many `notes` about retention have been applied. */
async function applyRemovals(pass: Pass, removals: readonly Removal[], notes: number): Promise<void> {
  const at = indexPosition(pass.file);
  const next = pass.file.sql('SELECT min(entry) AS entry FROM record WHERE entry >= ? AND entry < ?');
  for (const [first, until] of removals.flatMap(({ ranges }) => ranges))
    for (
      let entry = next.get(first, until)?.['entry'];
      typeof entry === 'number';
      entry = next.get(first, until)?.['entry']
    ) {
      removeRange(pass.file, entry, Math.min(until, entry + SLICE));
      await pause(pass);
    }
  noteRemovals(pass.file, at, notes);
}

/** Reads the entries from `first` to before `until`. Removed ones are skipped, and neighbouring unreadable ones join into one hole. */
async function readSlice(
  pass: Pass,
  first: number,
  until: number,
  isRemoved: (entry: number) => boolean,
): Promise<Slice> {
  const records: RecordColumns[] = [];
  const signed: SignedMilestones[] = [];
  const holes: Hole[] = [];
  const { found, why } = await rowsIn(pass.rows, first, until);
  for (let entry = first; entry < until; entry++) {
    if ((entry - first) % STEP === 0) await pause(pass);
    const row = found.get(entry);
    if (isRemoved(entry)) continue;
    if (row !== undefined && !isUnreadable(row)) {
      const { milestones, ...columns } = recordColumnsOf(row, pass.teamOf);
      records.push(columns);
      if (milestones.length > 0) signed.push({ entry, signer: signerOf(row), milestones });
    } else {
      const joined = holes.at(-1)?.until === entry ? holes.pop() : undefined;
      holes.push({ first: joined?.first ?? entry, until: entry + 1, why });
    }
  }
  await pause(pass);
  return { first, until, records, signed, holes };
}

/** Reads rows, and says `why` any are missing. A lost archive does not stop the pass: rows from `firstHere` on are not archived. */
async function rowsIn(
  rows: RowReader,
  first: number,
  until: number,
): Promise<{ found: ReadonlyMap<number, LedgerRow>; why: string }> {
  try {
    const read = await unchanged(rows, await rows.entries(first, until));
    return { found: new Map(read.map((row) => [row.number, row])), why: 'the ledger is damaged there' };
  } catch (error) {
    const isLasting = error instanceof AttestError && /^(?:ARCHIVE_|LEDGER_CORRUPT)/.test(error.code);
    if (!isLasting) throw error;
    const here = await rows.firstHere();
    const found =
      first < here && here < until ? (await rowsIn(rows, here, until)).found : new Map<number, LedgerRow>();
    return { found, why: error.message };
  }
}

/** The rows that match the ledger's signed Merkle tree. A changed row could turn a denial into an allow, or hide it from the counts. */
async function unchanged(rows: RowReader, read: readonly LedgerRow[]): Promise<readonly LedgerRow[]> {
  const readable = read.filter((row) => !isUnreadable(row));
  if ((await firstChanged(rows, readable)) === undefined) return readable;
  const intact: LedgerRow[] = [];
  for (const row of readable) if ((await firstChanged(rows, [row])) === undefined) intact.push(row);
  return intact;
}
