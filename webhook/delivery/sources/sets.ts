// SPDX-License-Identifier: Apache-2.0
// Verifies the change bundles from the record sources, and turns each into a set for the webhook's main thread. A result can become
// outdated through a revocation, a new Project or an expired approval, so `review` verifies change bundles again. This code runs in a
// worker thread, and keeps only a summary of each result in memory. The files stay in the cache on disk.
// An `ApprovedSet` is the result of a verification, good or bad. Three of its fields say what is wrong:
// - `refusal`: the change bundle is invalid, for example its signature. Only this case is called "refused" here.
// - `startRefusal`: it is valid, but its set may not come into force now, for example because approvals are missing.
// - `revoked`: somebody has revoked its record, or an approval or waiver that the record needs.
import { at } from '../../../base/json/fields.ts';
import { DAY_MS, HOUR_MS } from '../../../base/units.ts';
import { type StatementFile, statementId } from '../../../engine/approvals/index.ts';
import { readUnverifiedStatement } from '../../../engine/approvals/unverified.ts';
import {
  type ApprovedSet,
  type ChangeFiles,
  claimedStatement,
  RECORD_FILE,
  STATEMENTS_FOLDER,
} from '../../../engine/delivery/bundle/index.ts';
import { type Item, type ItemId, itemName, itemOf } from '../../../project/changes/items.ts';
import { unpackChange } from '../../../project/changes/read.ts';
import { verifyChange } from '../../../project/changes/verify.ts';
import type { SourceCache } from './cache.ts';
import type { ChangeVerificationSettings } from './messages.ts';
import { type ItemOutcome, RETRY_MS, safeMessageOf } from './polling.ts';
import type { StatementStore } from './statements.ts';

/** The inputs of a verification. A new object is made when any of them changes, so results are compared by its identity. */
export interface VerificationBasis extends ChangeVerificationSettings {
  /** People's signed statements, such as revocations, from the record sources and the Project's folder. */
  readonly statements: readonly StatementFile[];
  /** The digests that the newly arrived statements refer to. */
  readonly subjects: ReadonlySet<unknown>;
  /** The UTC date. Nothing here reads it: a new date makes a new basis, so that each change bundle is verified again daily. */
  readonly day: string;
}

interface VerificationSummary {
  readonly basis: VerificationBasis;
  /** The fields of the set that a later verification can change, as text. A set is sent again only if this text changes. */
  readonly summary: string;
  /** The digests by which a statement can name this change bundle: those of its set, its record and the statements inside it. */
  readonly names: readonly string[];
  /** The time of the change bundle's record, or 0 if that is unknown. */
  readonly timeMs: number;
  /** When to verify again: every minute until `startBy`, the set's deadline for its first admission, because approvals can expire. */
  readonly againMs: number;
  /** The waivers of this change bundle, and its revoked statements. `verify` has passed each of them to `takeStatement`. */
  readonly waivers: readonly ItemId[];
}

export interface SetVerifier {
  /**
   * Verifies a downloaded change bundle. The outcome tells the poller of its source what to do:
   * - `{}`: it is for another environment, so skip it.
   * - `{ id }`: it is valid and now cached, so list it for `review`.
   * - `{ id, why, retryMs }`: it is refused. List it, so that a denial can give the reason, and download it again at `retryMs`.
   * - `{ why, retryMs }`: the same, but do not list it, because `MOST_REFUSED` refused ones are listed already.
   */
  take(item: Item, basis: VerificationBasis, now: Date): Promise<ItemOutcome>;
  /**
   * Forgets the change bundles whose digests are not `listed`. Verifies those with outdated results again, the most urgent first and for at
   * most about `SLICE_MS`. Returns the results that changed.
   * @param inForce the records whose sets are in force. The expiry of an approval cannot affect those, so time alone outdates none
   */
  review(
    listed: readonly string[],
    basis: VerificationBasis,
    now: Date,
    inForce?: ReadonlySet<string>,
  ): Promise<ChangedSets>;
  /** The `waivers` of all results. The caller keeps these statements in use, as if they had been published by themselves. */
  waivers(): readonly ItemId[];
}

interface ChangedSets {
  /** By the digest of the change bundle. Undefined tells the main thread to drop the set. */
  readonly sets: ReadonlyMap<string, ApprovedSet | undefined>;
  readonly hasMore: boolean;
}

export interface SetVerifierOptions {
  readonly cache: SourceCache;
  /** Verifies one signed statement, and adds it to the server's store of statements (statements.ts). */
  readonly takeStatement: (item: Item, now: Date) => Promise<ItemOutcome>;
  readonly isRevoked: StatementStore['isRevoked'];
  readonly warn: (message: string) => void;
}

const SLICE_MS = 500;
/** Refused sets only explain denials, so junk must not fill the memory with them. */
const MOST_REFUSED = 100;

export function openSetVerifier({ cache, takeStatement, isRevoked, warn }: SetVerifierOptions): SetVerifier {
  const results = new Map<string, VerificationSummary>();
  /** The changed results that the main thread has not fetched yet. */
  const unsent = new Map<string, ApprovedSet | undefined>();
  /** Refused change bundles are not cached, so that junk cannot fill the disk. Their source reads them again. */
  const uncached = new Set<string>();

  /** `verifyChange` checks the signature, the objects and the approvals. Undefined means that the bundle is for another environment. */
  async function verify(item: Item, basis: VerificationBasis, now: Date): Promise<ApprovedSet | undefined> {
    const files = unpackChange(item.bytes, itemName(item));
    const { found, environments, cluster, policies, loads, statements } = basis;
    const set = await verifyChange(files, { found, environments, cluster, policies, loads, statements, now });
    const inside = set === undefined || set.refusal ? [] : statementsIn(files);
    // Two kinds of statements are copied from the change bundle to the server's store:
    // - Waivers and their approvals, because the webhook's own rules must honour them when the objects are applied.
    // - Revoked statements. Revoking an approval also revokes the same person's earlier approvals of the same set. Those may be in other
    //   change bundles, whose verification needs the revoked approval to learn its signer and set.
    const waivers = inside
      .filter((one) => one.isWaiver || isRevoked(one))
      .map((one) => takeStatement(one.item, now));
    const startBy = Date.parse(set?.startBy ?? '');
    storeResult(item.digest, set && withStatement(set, files), {
      basis,
      names: [set?.digest ?? '', set?.record ?? '', ...inside.map(({ id }) => id)],
      timeMs: Date.parse(set?.time ?? '') || 0,
      againMs: startBy > now.getTime() ? now.getTime() + RETRY_MS : Infinity,
      waivers: (await Promise.all(waivers)).flatMap(({ id }) => id ?? []),
    });
    return set;
  }

  function storeResult(
    digest: string,
    set: ApprovedSet | undefined,
    result: Omit<VerificationSummary, 'summary'>,
  ): void {
    const summary = JSON.stringify(
      set
        ? [
            set.refusal,
            set.startRefusal,
            set.revoked,
            set.approvers,
            set.startBy,
            set.liftedFreezes,
            set.restsOn,
          ]
        : null,
    );
    if (summary !== results.get(digest)?.summary) unsent.set(digest, set && forMainThread(set));
    results.set(digest, { ...result, summary });
  }

  /** A change bundle that cannot be verified again stops counting, because it may have been revoked. */
  async function verifyCached(digest: string, basis: VerificationBasis, now: Date): Promise<void> {
    const item = cache.get({ kind: 'change', digest });
    try {
      if (item !== undefined) return void (await verify(item, basis, now));
    } catch (error) {
      warn(`change-${digest} no longer counts: ${safeMessageOf(error)}`);
    }
    storeResult(digest, undefined, {
      basis,
      names: [],
      timeMs: 0,
      againMs: now.getTime() + RETRY_MS,
      waivers: [],
    });
  }

  /** Change bundles that a new statement names come first, then new ones, then the others from the newest to the oldest. */
  function urgency(digest: string, { subjects }: VerificationBasis): number {
    const result = results.get(digest);
    if (result?.names.some((name) => subjects.has(name))) return Number.MAX_SAFE_INTEGER;
    return result === undefined || unsent.has(digest) ? Number.MAX_SAFE_INTEGER - 1 : result.timeMs;
  }

  return {
    waivers: () => [...results.values()].flatMap(({ waivers }) => waivers),
    take: async (item, basis, now) => {
      const set = await verify(item, basis, now);
      const id = { kind: item.kind, digest: item.digest };
      if (set === undefined) return {};
      if (set.refusal === undefined) {
        cache.put(item);
        uncached.delete(item.digest);
        return { id };
      }
      // A recent record may be refused only because two clocks differ.
      const isRecent = Math.abs(Date.parse(set.time) - now.getTime()) < HOUR_MS;
      const refused = { why: set.refusal.message, retryMs: now.getTime() + (isRecent ? RETRY_MS : DAY_MS) };
      if (uncached.size >= MOST_REFUSED && !uncached.has(item.digest)) return refused;
      uncached.add(item.digest);
      return { id, ...refused };
    },
    review: async (listed, basis, now, inForce) => {
      const live = new Set(listed);
      for (const digest of results.keys())
        if (!live.has(digest))
          for (const collection of [results, unsent, uncached]) collection.delete(digest);
      const isStale = (digest: string): boolean => {
        const result = results.get(digest);
        if (uncached.has(digest)) return false;
        if (result?.basis !== basis) return true;
        return result.againMs <= now.getTime() && !result.names.some((name) => inForce?.has(name));
      };
      const stale = listed.filter(isStale).map((digest) => ({ digest, urgency: urgency(digest, basis) }));
      stale.sort((a, b) => a.urgency - b.urgency);
      // The first change bundle also verifies all statements, so the time limit starts after it.
      for (let until = Infinity; stale.length > 0 && performance.now() < until; ) {
        await verifyCached(stale.pop()?.digest ?? '', basis, now);
        until = Math.min(until, performance.now() + SLICE_MS);
      }
      const sets = new Map([...unsent].filter(([digest]) => live.has(digest) && !isStale(digest)));
      for (const digest of sets.keys()) unsent.delete(digest);
      return { sets, hasMore: stale.length > 0 };
    },
  };
}

/** Adds the record's signed bytes, for the web UI. They are copied, because a slice would send its whole buffer to the main thread. */
function withStatement(set: ApprovedSet, files: ChangeFiles): ApprovedSet {
  const record = set.refusal === undefined ? files.get(RECORD_FILE) : undefined;
  const statement = record && claimedStatement(record);
  return statement === undefined ? set : { ...set, statement: new Uint8Array(statement) };
}

/** Stands for each object of a refused set, whose content nobody may rely on. */
const UNPROVED = { digest: '', json: new Uint8Array() };
const MOST_REFUSED_IDS = 1_000;
const LONGEST_ID = 300;

/**
 * Prepares a set for the main thread, and gives each object its own buffer. A refused set keeps only some ids for messages, because anybody
 * can publish a huge listing.
 */
function forMainThread({ promotion: _, ...set }: ApprovedSet): ApprovedSet {
  if (set.refusal === undefined) {
    const objects = [...set.objects].map(
      ([id, one]) => [id, { ...one, json: new Uint8Array(one.json) }] as const,
    );
    return { ...set, objects: new Map(objects) };
  }
  const some = (ids: Iterable<string>): readonly string[] =>
    [...ids].filter(({ length }) => length <= LONGEST_ID).slice(0, MOST_REFUSED_IDS);
  const objects = new Map(some(set.objects.keys()).map((id) => [id, UNPROVED]));
  return { ...set, objects, deletes: new Set(some(set.deletes)) };
}

/** The signed statements inside a change bundle, parsed but not verified. `isWaiver` also covers the approval of a waiver. */
function statementsIn(files: ChangeFiles) {
  return [...files].flatMap(([path, bytes]) => {
    const claimed = path.startsWith(`${STATEMENTS_FOLDER}/`) ? readUnverifiedStatement(bytes) : undefined;
    if (claimed === undefined) return [];
    const isWaiver = claimed.kind === 'waiver' || at(claimed.predicate, 'role') === 'waiver';
    return [{ item: itemOf('statement', bytes), id: statementId(claimed.payload), claimed, isWaiver }];
  });
}
