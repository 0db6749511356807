// SPDX-License-Identifier: Apache-2.0
// Reads records for reports and replays: from files, or from a ledger between two times.

import { AttestError, openReader, type Row, type Rows, type SigstoreBundle } from '../../attest/index.ts';
import { withoutMark } from '../../attest/json.ts';
import { at } from '../../attest/members.ts';
import { parseJson } from '../../attest/parse.ts';
import { EngineError } from '../../engine/index.ts';
import { DELIVERY_TYPES, setsIn } from '../../engine/record/delivery.ts';
import type { FindList } from '../../engine/record/listing.ts';
import { type DecisionPredicate, isDecisionType, readDecision } from '../../engine/record/predicate.ts';
import { digestOfStatement } from '../../engine/record/revocation.ts';
import { readSource } from '../../project/files/read.ts';
import { listsBeside, listsIn } from '../../project/ledger/lists.ts';
import { type LedgerPlace, openRows } from '../../project/ledger/place.ts';
import type { Delivered } from './delivered.ts';
import { type Believed, bundleOf } from './ended.ts';

/** One decision record. Its signature has not been verified. */
export interface Recorded {
  readonly decision: DecisionPredicate;
  readonly statement: Uint8Array;
  readonly bundle: SigstoreBundle;
  /** Finds the objects of a large record. */
  readonly lists: FindList;
}

/** A period of time; its end is not included. */
export interface Span {
  readonly from: Date;
  readonly to: Date;
}

/** The index of a record in its ledger, as in the audit annotations of the webhook and in `records list`. */
export const indexOf = ({ bundle }: Recorded): string =>
  bundle.verificationMaterial.tlogEntries[0]?.logIndex ?? '';

/** Reads a record from a file. @throws {EngineError} RECORD_SHAPE | INPUT_UNREADABLE */
export function readRecorded(file: string, lists = listsBeside(file)): Recorded {
  const recorded = recordedFrom(readSource(file).bytes, lists);
  if (recorded !== undefined) return recorded;
  throw new EngineError('RECORD_SHAPE', `${JSON.stringify(file)} is not the record of a decision`);
}

/** Reads a record from its bytes; undefined if they are something else. @throws {EngineError} RECORD_SHAPE */
export function recordedFrom(bytes: Uint8Array, lists: FindList): Recorded | undefined {
  let bundle: SigstoreBundle;
  try {
    bundle = parseJson(Buffer.from(withoutMark(bytes)).toString('utf8'));
  } catch {
    return undefined;
  }
  return recordedIn(bundle, lists);
}

/** The decision that a bundle records; undefined if it records something else. @throws {EngineError} RECORD_SHAPE */
export function recordedIn(bundle: SigstoreBundle, lists: FindList): Recorded | undefined {
  const payload: unknown = at(bundle, 'dsseEnvelope', 'payload');
  if (typeof payload !== 'string') return undefined;
  const statement = Buffer.from(payload, 'base64');
  const decision = decisionIn(statement);
  return decision === undefined ? undefined : { decision, statement, bundle, lists };
}

const decisionIn = (statement: Uint8Array): DecisionPredicate | undefined =>
  isDecisionType(at(parsed(statement), 'predicateType')) ? readDecision(statement) : undefined;

/** Undefined if the bytes are not JSON. */
function parsed(statement: Uint8Array): unknown {
  try {
    return parseJson(Buffer.from(statement).toString('utf8'));
  } catch {
    return undefined;
  }
}

/** The records that no other record revokes. */
export function withoutRevoked(records: readonly Recorded[], all: readonly Recorded[]): readonly Recorded[] {
  const revoked = new Set(
    all.flatMap(({ decision: { previous } }) =>
      previous?.relation === 'revokes' ? [previous.digest.sha256] : [],
    ),
  );
  return revoked.size === 0
    ? records
    : records.filter(({ statement }) => !revoked.has(digestOfStatement(statement)));
}

const ROWS_AT_ONCE = 512;

/**
 * The decisions of a ledger within a period, in the order of the ledger. That order is not the order of their times, because a
 * spool may be drained late. So all entries are read.
 * `believed` holds the keys that the records are proved with; it is absent if nobody verifies them.
 * Rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_CORRUPT, or {EngineError} RECORD_SHAPE
 */
export const recordedBetween = async (
  place: LedgerPlace,
  span: Span,
  believed?: Believed,
): Promise<readonly Recorded[]> => (await statedBetween(place, span, believed)).records;

/** The decisions of a period, the `applied/v1` statements about their sets, and all coverage gaps. Rejects as `recordedBetween` does */
export async function statedBetween(
  place: LedgerPlace,
  { from, to }: Span,
  believed?: Believed,
): Promise<{ readonly records: readonly Recorded[]; readonly delivered: readonly Delivered[] }> {
  const rows = await openRows(place);
  const lists = listsIn(place.state);
  try {
    const reader = await openReader(rows);
    // The checkpoint is read first: entries that are added meanwhile make the ledger longer, never shorter.
    const signed = (await reader.newest())?.size ?? 0;
    const size = await rows.size();
    if (size < signed) throw lost(`it has ${size} entries, and its newest checkpoint covers ${signed}`);
    const removedBy = await reader.removedBy();
    const found: Recorded[] = [];
    const others: { readonly row: Row; readonly statement: unknown }[] = [];
    for (let first = 0; first < size; first += ROWS_AT_ONCE)
      for (const row of await wholeStretch(rows, [first, Math.min(size, first + ROWS_AT_ONCE)], removedBy)) {
        const statement = parsed(row.payload);
        const type = at(statement, 'predicateType');
        if (type === DELIVERY_TYPES.applied || type === DELIVERY_TYPES['coverage-gap'])
          others.push({ row, statement });
        const decision = isDecisionType(type) ? readDecision(row.payload) : undefined;
        const time = Date.parse(decision?.time ?? '');
        if (decision === undefined || !(time >= from.getTime() && time < to.getTime())) continue;
        // A proof is made only for records within the period.
        found.push({
          decision,
          statement: row.payload,
          bundle: await bundleOf(reader, row, believed),
          lists,
        });
      }
    const sets = new Set(found.map(({ decision }) => decision.set.digest.sha256));
    const delivered: Delivered[] = [];
    for (const { row, statement } of others)
      if (setsIn(statement).every((set) => sets.has(set)))
        delivered.push({ index: row.number, statement, bundle: await bundleOf(reader, row, believed) });
    return { records: found, delivered };
  } finally {
    await rows.close();
  }
}

/** All rows of a stretch. A deleted row must not look like one that never existed, unless a rule of retention removed it. */
async function wholeStretch(
  rows: Rows,
  [from, to]: readonly [number, number],
  removedBy: (index: number) => string | undefined,
): Promise<readonly Row[]> {
  const found = await rows.entries(from, to);
  const numbers = new Set(found.map(({ number }) => number));
  for (let number = from; number < to; number++)
    if (!numbers.has(number) && removedBy(number) === undefined) throw lost(`entry ${number} was deleted`);
  return found;
}

const lost = (what: string): AttestError =>
  new AttestError('LEDGER_CORRUPT', `the ledger is damaged: ${what}`, {
    hint: 'countersign records verify lists everything that is missing; restore the ledger from a backup',
  });
