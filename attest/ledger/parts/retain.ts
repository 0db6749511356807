// SPDX-License-Identifier: Apache-2.0
import { hash } from 'node:crypto';
import type { AttestError } from '../../error.ts';
import type { ArchiveTo } from '../archive/index.ts';
import type { StoredPart } from '../file/index.ts';
import { matches, type Query, type Terms } from '../search/terms.ts';
import { archiveParts } from './archive.ts';
import { clockError, countedTime, type RetentionClock } from './clock.ts';
import { copyPart } from './copy.ts';
import { deleteLeftovers, isArchived, sharingError, tryToDelete } from './deletion.ts';
import { change, isUnchanged, type Keeping } from './keeping.ts';
import { rangesOf, removalText } from './removal.ts';

/** Records that need not be kept: those that match `terms` and are older than `keepMs`. If several rules match, the longest time counts. */
export interface Retention {
  /** The rule in the words of its author. `records verify` shows them. */
  readonly rule: string;
  readonly terms: Query['terms'];
  readonly keepMs: number;
}

/** Records that must be kept, whatever the retention rules say. */
export type Hold = Pick<Query, 'terms' | 'from' | 'to'>;

/** Which records to remove. */
export interface Retaining extends RetentionClock {
  readonly retention: readonly Retention[];
  readonly holds: readonly Hold[];
  /** Takes back the rest of each archived part at once, because a whole archive may not fit into the state folder. */
  readonly archive?: ArchiveTo;
}

/** The records that one rule removed from one part. */
export interface Removed {
  readonly rule: string;
  readonly first: number;
  readonly until: number;
  readonly count: number;
}

/**
 * Removes records from closed parts. A rule is applied to a part when even its newest record is old enough. The hashes of removed records
 * stay, so that everything else can still be proved.
 * Rejects with {AttestError} ARCHIVE_* | RETENTION_CLOCK | LEDGER_* | KEY_UNREADABLE
 */
export async function* retainParts(keeping: Keeping, retaining: Retaining): AsyncGenerator<Removed> {
  const { now, retention, archive, isDryRun } = retaining;
  const counted = retention.length === 0 ? now : countedTime(keeping, retaining);
  let refusal: AttestError | undefined;
  for (const part of keeping.store.parts.list()) {
    const due = dueRules(part, retaining, counted);
    if (dueRules(part, retaining, now).length > due.length) refusal ??= clockError(now);
    if (due.length === 0) continue;
    const shared = isDryRun ? undefined : sharingError(keeping, part.place);
    refusal ??= shared;
    if (shared !== undefined) continue;
    const removed = await retainPart(keeping, part, { ...retaining, counted, applied: due.join(' ') });
    yield* removed;
    if (isDryRun || removed.length === 0) continue;
    // A failure is reported at the end, so that it does not hold up the other parts.
    await tryToDelete(keeping, part.place);
    if (archive !== undefined && isArchived(part.place)) await archiveParts(keeping, archive);
  }
  if (!isDryRun) await deleteLeftovers(keeping);
  if (refusal !== undefined) throw refusal;
}

/** The keys of the rules that apply to a part at a time. Empty if all of them were applied before. */
function dueRules(part: StoredPart, retaining: Retaining, time: Date): readonly string[] {
  if (part.place === '' || part.digest === '') return [];
  const keys = retaining.retention.filter(ageOf(part, time)).map((rule) => keyOf(rule, retaining));
  return keys.every((key) => part.applied.split(' ').includes(key)) ? [] : keys;
}

/** The work on one part. */
interface PartRetaining extends Retaining, Pick<StoredPart, 'applied'> {
  /** The time that decides how old a part is. */
  readonly counted: Date;
}

/** Returns whether even the newest record of a part is older than a rule keeps it. */
const ageOf =
  ({ newest = Infinity }: StoredPart, now: Date) =>
  ({ keepMs }: Retention): boolean =>
    newest + keepMs <= now.getTime();

/** Names a rule that was applied. A change of any rule or hold makes all rules due again. */
const keyOf = (rule: Retention, { retention, holds }: Retaining): string =>
  hash('sha256', JSON.stringify([rule, retention, holds]), 'hex').slice(0, 16);

/** The name of the term that a record has if it revokes another one. */
const REVOKES = 'revokes';
/** The name of the term of a record that must never be removed, because a server builds its state from it. */
const RETAINED = 'retained';

/** The rule by which a record is removed; undefined if it must stay. */
function ruleFor(
  terms: Terms,
  part: StoredPart,
  { counted, retention, holds }: PartRetaining,
): string | undefined {
  const has = (query: Hold): boolean => matches(terms, { ...query, limit: 1 });
  // Nobody can say that a record without a time is old, or that it is not on hold.
  if (terms.time === undefined || holds.some(has)) return undefined;
  // The allow that it revokes may stay for longer, and would count again.
  if (terms.terms.some(({ name }) => name === REVOKES)) return undefined;
  if (terms.terms.some(({ name }) => name === RETAINED)) return undefined;
  const rules = retention.filter(has);
  return rules.every(ageOf(part, counted)) ? rules[0]?.rule : undefined;
}

async function retainPart(
  keeping: Keeping,
  part: StoredPart,
  retaining: PartRetaining,
): Promise<readonly Removed[]> {
  const { store, origin } = keeping;
  const { first, until } = part;
  const { now, retention, termsOf, isDryRun, applied } = retaining;
  const gone = new Map<string, number[]>(retention.map(({ rule }) => [rule, []]));
  let left = 0;
  const copied = await copyPart(keeping, {
    first,
    until,
    version: versionAfter(part),
    keeps: ({ number, payload }) => {
      const rule = ruleFor(termsOf(payload), part, retaining);
      if (rule === undefined) left++;
      else gone.get(rule)?.push(number);
      return rule === undefined;
    },
  });
  const removed = [...gone].filter(([, numbers]) => numbers.length > 0);
  const { place, digest } = left === 0 ? { place: '', digest: 'none' } : copied;
  let isCurrent = true;
  try {
    if (!isDryRun)
      change(store, () => {
        isCurrent = isUnchanged(store, part);
        if (!isCurrent) return;
        if (removed.length > 0 && left > 0) copied.publish();
        if (removed.length > 0) store.upkeep.own(part.place, keeping.folderId);
        store.parts.change({ ...part, applied, ...(removed.length === 0 ? {} : { place, digest }) });
        for (const [rule, numbers] of removed) {
          const removal = { rule, time: now.toISOString(), ranges: rangesOf(numbers) };
          store.parts.addRemoval(keeping.sign(removalText(origin, removal)));
        }
      });
  } finally {
    copied.drop();
  }
  // Another process has archived the part, or removed records from it. The next run goes on with what it left.
  if (!isCurrent) return [];
  return removed.map(([rule, numbers]) => ({ rule, first, until, count: numbers.length }));
}

const versionAfter = ({ place }: StoredPart): number =>
  Number(/\.(\d+)\.sqlite3(?:\?|$)/.exec(place)?.[1] ?? 0) + 1;
