// SPDX-License-Identifier: Apache-2.0
import { type Check, proveRecord } from '../../engine/record/prove.ts';
import { type Believed, endedOf } from './ended.ts';
import type { Recorded } from './recorded.ts';

/** A record is signed after its decision, and its log may have been created for it. */
const SIGNED_WITHIN_MS = 60_000;

/** The time for which a record is checked: just after it was signed. */
const heldAt = ({ decision }: Recorded): Date => new Date(Date.parse(decision.time) + SIGNED_WITHIN_MS);

/** The checks that tell whether a trusted signer made the record for its environment. Verdict and scope are other questions. */
const SAID: ReadonlySet<string> = new Set(['signature and ledger', 'statement', 'set', 'environment']);

/** Whether a check shows that the record does not hold. */
export const isFault = ({ name, holds }: Check): boolean => !holds && SAID.has(name);

/**
 * All checks of a record, for the time when it had just been signed. Only the signer vouches for that time.
 * If the key or the log has ended since, the record must also hold now, by the kept checkpoint: a thief of a key can date records
 * back.
 */
export function checksOf(record: Recorded, believed: Believed): readonly Check[] {
  const bytes = Buffer.from(JSON.stringify(record.bundle));
  const wanted = { cluster: { is: 'any' }, policyDigests: [], lists: record.lists } as const;
  const at = (time: Date): readonly Check[] =>
    proveRecord(bytes, believed.trust, { ...wanted, at: time }).checks;
  const then = at(heldAt(record));
  if (then.some(isFault) || endedOf(record.bundle, believed) === undefined) return then;
  const now = at(believed.now);
  return now.some(isFault) ? now.map(undated) : then;
}

const undated = (check: Check): Check =>
  isFault(check)
    ? { ...check, detail: `${check.detail}; nothing proves that it was signed before that` }
    : check;

/** Why a record does not hold; undefined if it holds. */
export const faultOf = (record: Recorded, believed: Believed): string | undefined =>
  checksOf(record, believed).find(isFault)?.detail;

/** The flags with which `verify record` checks the same. No time is named if only the signer vouches for it. */
export function flagsOf(record: Recorded, believed: Believed): string {
  const cluster = record.decision.scope.clusters?.find((name) => /^[\w.-]+$/.test(name));
  return [
    cluster === undefined ? '' : ` --cluster ${cluster}`,
    endedOf(record.bundle, believed) === undefined ? ` --at ${heldAt(record).toISOString()}` : '',
  ].join('');
}
