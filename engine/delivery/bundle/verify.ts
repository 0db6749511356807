// SPDX-License-Identifier: Apache-2.0
// Turns a change bundle (a signed record with its objects) into the approved set that the webhook compares admissions with. A refusal is a
// value in the set, so that a denial can say why a published record does not count.
import { hash } from 'node:crypto';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { fitsAny } from '../../config/names.ts';
import type { Environment } from '../../config/project.ts';
import type { PolicyInForce } from '../../evaluate/binding.ts';
import { distinctImages, idOf, type JsonValue } from '../../manifest/index.ts';
import { writeListing } from '../../record/listing.ts';
import type { DecisionPredicate } from '../../record/predicate.ts';
import { contentInCluster } from '../scopes.ts';
import { type BackingContext, backingOf, hasEndedKeys } from './backing.ts';
import type { ChangeContent } from './files.ts';
import { type InForce, inForceRefusal, withStaleAdvice } from './in_force.ts';
import { type PromotionContext, verifiedPromotion } from './promotion.ts';
import { CHECK_AGAIN, type ClaimedRecord, isRefusal, namespaceInId, provedDecision } from './record.ts';
import { recordRevoked, setRejected } from './revoked.ts';
import type { ApprovedSet, Refusal } from './set.ts';

/** A change bundle with the unverified fields of its record. */
export interface ClaimedChange {
  readonly content: ChangeContent;
  readonly claimed: ClaimedRecord;
}

/** The environment that a change bundle is for. A damaged record names none, so the namespaces of its objects decide where it is refused. */
export function environmentOfChange(
  { content, claimed }: ClaimedChange,
  environments: readonly Environment[],
): Environment | undefined {
  if (claimed.environment !== undefined) return environments.find(({ name }) => name === claimed.environment);
  const ids = [...content.objects.keys(), ...content.deletes];
  return (
    environments.find(({ namespaces = [] }) => ids.some((id) => fitsAny(namespaces, namespaceInId(id)))) ??
    environments[0]
  );
}

/** The set of a record that fails verification. Its `refusal` makes it approve nothing; it only lets a denial of its objects say why. */
export function refusedSet(
  { content, claimed }: ClaimedChange,
  environment: string,
  refusal: Refusal,
): ApprovedSet {
  const { digest } = content;
  const { id = 'unknown', time = new Date(0).toISOString() } = claimed;
  return {
    digest,
    record: claimed.digest,
    id,
    environment,
    time,
    ...contentInCluster(content),
    images: new Set(),
    approvers: [],
    refusal,
  };
}

/** The settings that a verified record is compared with. The inherited `known` has the environment's revocations and rejections. */
export interface ApprovedSetContext extends BackingContext, PromotionContext, Pick<InForce, 'loads'> {
  /** The policies that the webhook evaluates now. Undefined if they are not loaded. */
  readonly policies: readonly PolicyInForce[] | undefined;
}

/**
 * Builds the set of a record whose signature, verdict and scope hold. `decided` is the decision in that record, and `backingOf` verifies
 * the approvals and waivers that it rests on. A set is in force from its first admitted object on. In the result:
 * - `startBy` is the deadline for that first object.
 * - `startRefusal` keeps the set from coming into force, but leaves a set alone that is in force already.
 * - `revoked` stops the set in both cases.
 */
export function approvedSet(
  { content, claimed }: ClaimedChange,
  decided: DecisionPredicate,
  context: ApprovedSetContext,
): ApprovedSet {
  const { id, time, scope, change } = decided;
  const backing = backingOf(decided, context);
  const { refusal: unpromoted, ...promoted } = verifiedPromotion(content, decided, context);
  // A record is no more lenient than its approvals: if one of them binds the whole Project, so does the record.
  const { settingsDigest: _, ...whole } = decided;
  const startRefusal =
    setRejected(decided, context.known) ??
    objectsRejected(content, decided, context) ??
    versionRefusal(content, context.environment) ??
    startRefusalOf(content, backing.bindsProject ? whole : decided, context) ??
    (backing.startRefusal &&
      withStaleAdvice(
        backing.startRefusal,
        { time, projectDigest: decided.projectDigest?.sha256 },
        context,
      )) ??
    unpromoted;
  const revoked = recordRevoked(decided, claimed.digest, context.known) ?? backing.revoked;
  // The signer of a record must not be able to make an approval last longer than its approver wanted.
  const startBy = Math.min(Date.parse(decided.startBy ?? '') || Date.parse(time), backing.endsAt);
  return {
    ...{ id, time, digest: content.digest, record: claimed.digest, environment: context.environment.name },
    startBy: new Date(startBy).toISOString(),
    ...(scope.application !== undefined && { application: scope.application }),
    ...(change && { revision: change.id }),
    ...(content.heading && { heading: content.heading }),
    ...(scope.namespaces && { namespaces: scope.namespaces }),
    ...contentInCluster(content),
    images: imagesOf(decided, content),
    approvers: backing.approvers,
    ...promoted,
    ...(backing.lifts && { lifts: backing.lifts }),
    ...(backing.liftedFreezes && { liftedFreezes: backing.liftedFreezes }),
    ...(startRefusal && { startRefusal }),
    ...(revoked && { revoked }),
  };
}

/** A rejection holds for its objects under every heading. The objects come from the listing, because a large record lacks them. */
function objectsRejected(
  content: ChangeContent,
  decided: DecisionPredicate,
  { known }: ApprovedSetContext,
): Refusal | undefined {
  if (known.rejections.length === 0) return undefined;
  const { heading } = content;
  const objects = [...content.objects].map(([id, { digest }]) => ({ id, digest: { sha256: digest } }));
  const listed = {
    objects: objects.map((one) => ({ ...one, apiVersion: '' })),
    deletes: [...content.deletes],
    ...(heading && { heading }),
  };
  return (heading === undefined ? [listed.deletes] : [[], listed.deletes])
    .map((deletes) => ({ sha256: hash('sha256', writeListing({ objects, deletes })) }))
    .map((digest) => setRejected({ ...decided, set: { ...listed, digest } }, known))
    .find((refusal) => refusal !== undefined);
}

function versionRefusal(
  { heading }: ChangeContent,
  { name, implicitDeletes }: Environment,
): Refusal | undefined {
  if (heading !== undefined || implicitDeletes !== 'deny') return undefined;
  return {
    message: `its set has version 1, and environment ${JSON.stringify(name)} has implicitDeletes: deny`,
    remedy:
      'approve and check the change again with the current Project and the current countersign, each with --application NAME and with --delete for what it removes',
  };
}

/**
 * Why the first object of a set may not be admitted now; undefined if it may. The first failed check gives the reason:
 * 1. The record must state a deadline.
 * 2. It must have been decided under the webhook's current settings and policies, or tolerated earlier ones (`inForceRefusal`).
 * 3. Its signing key and its ledger must still be trusted.
 * 4. No revocation may be hidden in a file that does not verify.
 */
function startRefusalOf(
  { record }: ChangeContent,
  decided: DecisionPredicate,
  context: ApprovedSetContext,
): Refusal | undefined {
  const { environment, policies, trust, known, now } = context;
  if (Number.isNaN(Date.parse(decided.startBy ?? '')))
    return { message: 'it does not say by when it must be applied', remedy: CHECK_AGAIN };
  if (policies === undefined)
    return { message: 'the policies in force are not loaded, so they cannot be compared with its own' };
  const other = inForceRefusal(decided, { ...context, policies });
  if (other !== undefined) return other;
  /** Whether trust in a key or a ledger (`trust.logs`) may have ended since the record was made. Only then is it verified again. */
  const mayHaveEnded =
    hasEndedKeys(trust, now) || trust.logs.some(({ validUntil }) => validUntil !== undefined);
  /** The record's decision if it still verifies as of `now`, or else the refusal. */
  const today = mayHaveEnded
    ? provedDecision(record, { trust, environment: environment.name, at: now })
    : decided;
  if (isRefusal(today)) return today;
  /** The message about the first file in the Project's folder of signed statements that does not verify and could be a revocation. */
  const [unverified] = known.unverified;
  if (unverified === undefined) return undefined;
  return {
    message: `it may have been revoked: ${unverified}`,
    remedy: 'restore that file from version control, or remove it if you know what it was',
  };
}

const searched = new WeakMap<ChangeContent, ReadonlySet<string>>();

/**
 * The image references of a set. A large record only counts its images (`omittedImages`), so they are then read from its signed objects,
 * once for each change bundle. `distinctImages` needs a document; its file and position are placeholders.
 */
function imagesOf({ images, omittedImages }: DecisionPredicate, content: ChangeContent): ReadonlySet<string> {
  if (omittedImages === undefined) return new Set(images.map(({ ref }) => ref));
  const found =
    searched.get(content) ??
    new Set(
      [...content.objects.values()].flatMap(({ json }) => {
        const value: JsonValue = parseJsonBytes(json);
        const document = { json, value, id: idOf(value), file: '', line: 1, index: 0, pointer: '' };
        return distinctImages([document]).map(({ ref }) => ref);
      }),
    );
  searched.set(content, found);
  return found;
}
