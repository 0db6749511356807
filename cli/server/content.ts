// SPDX-License-Identifier: Apache-2.0
// Verifies the objects of a set that a server has sent. The digest comes from the objects themselves, so a person signs what they see.
import { AttestError } from '../../attest/error.ts';
import type { Trust } from '../../attest/index.ts';
import { readChangeContent } from '../../engine/delivery/bundle/files.ts';
import { LISTING_FILE, OBJECTS_FILE, RECORD_FILE } from '../../engine/delivery/bundle/index.ts';
import type { SetContent } from '../../engine/delivery/request/view.ts';
import type { SetHeading } from '../../engine/record/listing.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { proveRecord } from '../../engine/record/prove.ts';

export interface VerifiedContent {
  /** SHA-256 (hex) of the listing, whose lines match the objects. */
  readonly set: string;
  /** Absent for a set of version 1. */
  readonly heading: SetHeading | undefined;
  /** The normal form of each object by its id. */
  readonly objects: ReadonlyMap<string, Uint8Array>;
  readonly deletes: readonly string[];
  /** The server's record of this set. It may be a denial, and it may be old. */
  readonly predicate: DecisionPredicate;
}

/**
 * Compares each object with the listing, and the listing with the record, which a trusted key must have signed for this environment. The
 * caller compares `set` with the id that it has asked for.
 * @throws {AttestError} SERVER_ANSWER @throws {EngineError} CHANGE_SHAPE
 */
export function verifiedContent(
  { listing, objects, record }: SetContent,
  { trust, environment, now }: { readonly trust: Trust; readonly environment: string; readonly now: Date },
): VerifiedContent {
  const bytes = Buffer.from(JSON.stringify(record ?? null));
  const content = readChangeContent(
    new Map([
      [LISTING_FILE, Buffer.from(listing)],
      [OBJECTS_FILE, Buffer.from(objects)],
      [RECORD_FILE, bytes],
    ]),
  );
  if (content.mismatch !== undefined) throw refusal(content.mismatch);
  const { checks, proved } = proveRecord(bytes, trust, {
    at: now,
    environment,
    cluster: { is: 'any' },
    policyDigests: [],
    lists: () => listing,
  });
  if (proved === undefined) throw refusal(`its record does not hold: ${checks.at(-1)?.detail}`);
  const { decided: predicate } = proved;
  if (predicate.set.digest.sha256 !== content.digest) throw refusal('its record covers other objects');
  if (predicate.phase !== 'check' || predicate.scope.environment !== environment)
    throw refusal(`its record is not from a check for ${JSON.stringify(environment)}`);
  return {
    set: content.digest,
    heading: content.heading,
    objects: new Map([...content.objects].map(([id, { json }]) => [id, json])),
    deletes: [...content.deletes],
    predicate,
  };
}

const refusal = (why: string): AttestError =>
  new AttestError('SERVER_ANSWER', `the change that the server shows is refused: ${why}`, {
    hint: 'nothing was signed or applied: tell the people who run the server',
  });
