// SPDX-License-Identifier: Apache-2.0
// Streams a whole ledger for reports, so that a year needs no more memory than a day. A deleted or altered row is an error, because it
// could hide a violation.
import {
  AttestError,
  firstChanged,
  type LedgerRow,
  openLedgerReader,
  type RowReader,
  type SigstoreBundle,
} from '../../attest/index.ts';
import { at } from '../../base/json/fields.ts';
import { tryParseJsonBytes } from '../../base/json/parse.ts';
import { DELIVERY_TYPES, isAboutDelivery, setsIn } from '../../engine/record/delivery.ts';
import type { FindList } from '../../engine/record/listing.ts';
import { type DecisionPredicate, isDecisionType, readDecision } from '../../engine/record/predicate.ts';
import { listsIn } from '../../project/ledger/lists.ts';
import { type LedgerLocation, openRows } from '../../project/ledger/location.ts';
import type { DeliveryLedgerEntry } from './delivered.ts';
import { bundleOf, type TrustAtTime } from './ended.ts';

/** A period of time; its end is not included. */
export interface Span {
  readonly from: Date;
  readonly to: Date;
}

/** A decision as the ledger stores it. Its signature has not been verified. */
export interface DecisionInLedger {
  readonly row: LedgerRow;
  readonly decision: DecisionPredicate;
}

/**
 * A webhook statement that a scan has passed. `applied/v1` says whether `sets` reached the cluster. Coverage gaps, comparisons and drift
 * have no sets.
 */
export interface DeliveryEntry {
  readonly entry: number;
  readonly sets: readonly string[];
  readonly isDrift: boolean;
}

/** Receives the number of entries that have been read. */
export type OnProgress = (progress: { readonly done: number; readonly total: number }) => void;

/** The entries that a ledger had when it was opened. Its functions reject with {AttestError} LEDGER_UNAVAILABLE | LEDGER_CORRUPT */
export interface LedgerView {
  readonly size: number;
  readonly place: LedgerLocation;
  readonly lists: FindList;
  /** Whether a rule of retention has removed an entry. */
  isRemoved(entry: number): boolean;
  /**
   * Visits the decisions of a period in ledger order, and returns the webhook's statements of all times. All entries are read, because a
   * record can reach the ledger long after its time. Also rejects with {EngineError} RECORD_SHAPE
   */
  scan(
    span: Span,
    visit: (stored: DecisionInLedger) => void | Promise<void>,
  ): Promise<readonly DeliveryEntry[]>;
  /** The row of an entry that a scan has visited. */
  row(entry: number): Promise<LedgerRow>;
  bundle(row: LedgerRow): Promise<SigstoreBundle>;
  /** All coverage gaps, comparisons and drift among these entries, and the `applied/v1` statements about these sets. */
  delivered(
    entries: readonly DeliveryEntry[],
    sets: ReadonlySet<string>,
  ): Promise<readonly DeliveryLedgerEntry[]>;
}

const ROWS_AT_ONCE = 512;

/**
 * Opens a ledger, passes a view of it to `work`, and closes it afterwards. Each scan reads the rows in batches, and rejects if a row is
 * missing or differs from the signed log.
 * @param believed the trusted keys, which decide the checkpoint that a proof leads to; undefined if nobody verifies the records
 * @param onProgress `done` counts on from scan to scan, and `total` is the size of the ledger
 */
export async function withLedger<T>(
  place: LedgerLocation,
  believed: TrustAtTime | undefined,
  work: (ledger: LedgerView) => Promise<T>,
  onProgress?: OnProgress,
): Promise<T> {
  const rows = await openRows(place);
  try {
    const reader = await openLedgerReader(rows);
    // The checkpoint is read first: entries that are added meanwhile make the ledger longer, never shorter.
    const signed = (await reader.newest())?.size ?? 0;
    const size = await rows.size();
    if (size < signed) throw lost(`it has ${size} entries, and its newest checkpoint covers ${signed}`);
    const removedBy = await reader.removedBy();
    // Entries below `compared` have been checked against the signed log, so a second scan does not check them again.
    let [done, compared] = [0, 0];
    async function* all(): AsyncGenerator<LedgerRow> {
      for (let first = 0; first < size; first += ROWS_AT_ONCE) {
        const end = Math.min(size, first + ROWS_AT_ONCE);
        const stretch = await wholeStretch(rows, [first, end], removedBy);
        if (end > compared) await refuseChanged(rows, stretch);
        compared = Math.max(compared, end);
        yield* stretch;
        done += end - first;
        onProgress?.({ done, total: size });
      }
    }
    const ledger: LedgerView = {
      size,
      place,
      lists: listsIn(place.state),
      isRemoved: (entry) => removedBy(entry) !== undefined,
      scan: (span, visit) => scan(all(), span, visit),
      row: (entry) => rowAt(rows, entry),
      bundle: (row) => bundleOf(reader, row, believed),
      delivered: (entries, sets) => deliveredAmong(ledger, entries, sets),
    };
    return await work(ledger);
  } finally {
    await rows.close();
  }
}

async function scan(
  rows: AsyncIterable<LedgerRow>,
  { from, to }: Span,
  visit: Parameters<LedgerView['scan']>[1],
): Promise<readonly DeliveryEntry[]> {
  const others: DeliveryEntry[] = [];
  for await (const row of rows) {
    const statement = tryParseJsonBytes(row.payload);
    const type = at(statement, 'predicateType');
    if (isAboutDelivery(type) && type !== DELIVERY_TYPES['delivery-event'])
      others.push({ entry: row.number, sets: setsIn(statement), isDrift: type === DELIVERY_TYPES.drift });
    const decision = isDecisionType(type) ? readDecision(row.payload) : undefined;
    const time = Date.parse(decision?.time ?? '');
    if (decision !== undefined && time >= from.getTime() && time < to.getTime())
      await visit({ row, decision });
  }
  return others;
}

/** Loads the statements whose sets are all `wanted`. A statement that names no set is always loaded. */
async function deliveredAmong(
  ledger: LedgerView,
  entries: readonly DeliveryEntry[],
  wanted: ReadonlySet<string>,
): Promise<readonly DeliveryLedgerEntry[]> {
  const delivered: DeliveryLedgerEntry[] = [];
  for (const { entry } of entries.filter(({ sets }) => sets.every((set) => wanted.has(set)))) {
    const row = await ledger.row(entry);
    delivered.push({
      index: entry,
      statement: tryParseJsonBytes(row.payload),
      bundle: await ledger.bundle(row),
    });
  }
  return delivered;
}

async function rowAt(rows: RowReader, entry: number): Promise<LedgerRow> {
  const [row] = await rows.entries(entry, entry + 1);
  if (row !== undefined) return row;
  throw new AttestError('LEDGER_UNAVAILABLE', `entry ${entry} was removed while it was read`, {
    hint: 'make the report again',
  });
}

/** All rows from `from` up to `to`. A missing row is an error, unless retention removed it. */
async function wholeStretch(
  rows: RowReader,
  [from, to]: readonly [number, number],
  removedBy: (index: number) => string | undefined,
): Promise<readonly LedgerRow[]> {
  const found = await rows.entries(from, to);
  const numbers = new Set(found.map(({ number }) => number));
  for (let number = from; number < to; number++)
    if (!numbers.has(number) && removedBy(number) === undefined) throw lost(`entry ${number} was deleted`);
  return found;
}

/** Refuses rows that differ from the signed log. A scan would skip a row with a damaged type or time, although it may hold a violation. */
async function refuseChanged(rows: RowReader, stretch: readonly LedgerRow[]): Promise<void> {
  const changed = await firstChanged(rows, stretch);
  if (changed !== undefined) throw lost(`entry ${changed.number} is not what the log signed`);
}

const lost = (what: string): AttestError =>
  new AttestError('LEDGER_CORRUPT', `the ledger is damaged: ${what}`, {
    hint: 'countersign records verify lists everything that is missing; restore the ledger from a backup',
  });
