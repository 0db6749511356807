// SPDX-License-Identifier: Apache-2.0
// Reads and caches the record of one `countersign check`, from the ledger or from a published change bundle. It also decides whether the
// check is a release: an allow that a trusted key has signed.

import type { SetOutline } from '../../engine/delivery/timeline/succession.ts';
import { EngineError } from '../../engine/error.ts';
import type { ListedObjects } from '../../engine/record/listing.ts';
import { type DecisionPredicate, decisionOf } from '../../engine/record/predicate.ts';
import { isSignedBy } from '../../project/ledger/timeline.ts';
import type { IndexedRecord, PublishedSet, Site } from '../site/index.ts';
import type { TrustedRecordKeys } from './keys.ts';
import { listedIn, requestedListing } from './listing.ts';
import { openLruCache } from './lru_cache.ts';
import { openPauses } from './pause.ts';

/** Names a check without reading it. `record` is its digest. It comes from the ledger (`indexed`) or a change bundle (`published`). */
export type CheckRef = {
  readonly environment: string;
  readonly set: string;
  readonly record: string;
  /** Milliseconds of Unix time. */
  readonly time: number;
  readonly isAllow: boolean;
} & (
  | { readonly indexed: IndexedRecord; readonly published?: undefined }
  | { readonly indexed?: undefined; readonly published: PublishedSet }
);

interface CheckContent {
  readonly statement: Uint8Array;
  readonly decision: DecisionPredicate;
  /** The ids and digests of the set's objects. Undefined for a large set whose separate list this server does not have. */
  readonly outline: SetOutline | undefined;
  /** The key that signed an allow in the ledger, if the signature is valid. */
  readonly signer?: Uint8Array | undefined;
}

export type CheckRecord = CheckRef &
  CheckContent & {
    /** Whether the check allows its set, and a trusted key has signed it. */
    readonly isRelease: boolean;
  };

/** Undefined if the record lacks an environment, a set or a time. */
export function refOfRecord(indexed: IndexedRecord): CheckRef | undefined {
  const { environment, set, digest: record, verdict } = indexed;
  const time = Date.parse(indexed.time ?? '');
  if (environment === undefined || set === undefined || Number.isNaN(time)) return undefined;
  return { environment, set, record, time, isAllow: verdict === 'allow', indexed };
}

export function refOfBundle(published: PublishedSet): CheckRef {
  const { environment, digest: set, record, time } = published;
  return { environment, set, record, time: Date.parse(time), isAllow: true, published };
}

/** Reads a check. Undefined if retention has removed it, or if its statement is malformed. Rejects with {AttestError} LEDGER_* */
export type ReadCheck = (ref: CheckRef, keys: TrustedRecordKeys) => Promise<CheckRecord | undefined>;

const MOST_BYTES = 16 * 1024 * 1024;
const BYTES_OF_OBJECT = 150;

/** A change bundle is a release, because the server has verified it. A ledger record is one if `keys` trusts its signer at its time. */
export function openChecks(site: Omit<Site, 'changes'>): ReadCheck {
  const { records, server, place } = site;
  const cache = openLruCache<CheckContent>(MOST_BYTES);
  /** Equal public keys share one array, because `isSignedBy` caches the parsed key by that array. */
  const signers = openLruCache<Uint8Array>(100);
  const pause = openPauses();

  async function fromLedger(entry: number): Promise<CheckContent | undefined> {
    const row = await records.row(entry);
    const decision = row && decisionOf(row.payload);
    if (row === undefined || decision === undefined || decision instanceof EngineError) return undefined;
    const name = Buffer.from(row.publicKey).toString('base64');
    const key = signers.get(name) ?? row.publicKey;
    signers.set(name, key);
    const isSigned = decision.verdict === 'allow' && isSignedBy(row, [key]);
    const outline = outlineOf(
      decision,
      listedIn(decision, place.state, await requestedListing(site, decision)),
    );
    return { statement: row.payload, decision, outline, signer: isSigned ? key : undefined };
  }

  async function fromBundle(record: string): Promise<CheckContent | undefined> {
    const set = await server?.approvedSet(record);
    if (set?.statement === undefined || set.refusal !== undefined) return undefined;
    const decision = decisionOf(set.statement);
    if (decision instanceof EngineError) return undefined;
    const objects = [...set.objects].map(([id, { digest }]) => ({ id, digest: { sha256: digest } }));
    const outline = outlineOf(decision, { objects, deletes: [...set.deletes] });
    return { statement: set.statement, decision, outline };
  }

  return async (ref, keys) => {
    await pause();
    const key = `${ref.indexed?.entry ?? 'bundle'} ${ref.record}`;
    const content =
      cache.get(key) ?? (await (ref.indexed ? fromLedger(ref.indexed.entry) : fromBundle(ref.record)));
    if (content === undefined) return undefined;
    const { statement, outline, signer } = content;
    cache.set(key, content, statement.length + (outline?.objects.size ?? 0) * BYTES_OF_OBJECT);
    const isTrusted = signer !== undefined && keys.mayRelease(signer, ref.environment, new Date(ref.time));
    return { ...ref, ...content, isRelease: ref.published !== undefined || isTrusted };
  };
}

const outlineOf = ({ set, scope }: DecisionPredicate, listed: ListedObjects | undefined) =>
  listed && {
    digest: set.digest.sha256,
    ...(scope.application !== undefined && { application: scope.application }),
    objects: new Map(listed.objects.map(({ id, digest }) => [id, { digest: digest.sha256 }])),
    deletes: new Set(listed.deletes),
    ...(set.heading && { heading: set.heading }),
  };
