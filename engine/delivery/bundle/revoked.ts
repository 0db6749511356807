// SPDX-License-Identifier: Apache-2.0
// Finds out whether the record of an approved change was revoked: by a person's signed statement, or by a later record of the check that
// made it. The webhook then stops admitting its objects.
import type { Trust } from '../../../attest/trust/index.ts';
import {
  type AnySignedStatement,
  type GatheredStatements,
  REJECTED_RULE,
  type Rejection,
  rejectedText,
  rejectionRemedy,
  rejectionsOfRecord,
  revokedSets,
  setRevocationRefusal,
} from '../../approvals/index.ts';
import { revocationsOf } from '../../approvals/signed.ts';
import type { DecisionPredicate } from '../../record/predicate.ts';
import { CHECK_AGAIN, claimedRecord, isRefusal, provedDecision } from './record.ts';
import type { Refusal } from './set.ts';

/** The statements and records that may revoke a record in one environment. `signed` has all its verified statements. */
export interface KnownRevocations extends Pick<GatheredStatements, 'signed'> {
  /** Messages about files in the Project's folder that do not verify. Each of them may be a revocation. */
  readonly unverified: readonly string[];
  /** The rejections in force. */
  readonly rejections: readonly Rejection[];
  /** For each record that a later record has revoked, by its digest: the refusal to show. */
  readonly undelivered: ReadonlyMap<string, Refusal>;
}

/** The verified records among these files that revoke another one. A pipeline's check writes one if it fails after signing its allow. */
export function undeliveredIn(
  files: readonly { readonly bytes: Uint8Array }[],
  { trust, environment }: { readonly trust: Trust; readonly environment: string },
): KnownRevocations['undelivered'] {
  return new Map(
    files.flatMap(({ bytes }) => {
      const claimed = claimedRecord(bytes);
      if (claimed?.revokes === undefined || claimed.environment !== environment) return [];
      const decided = provedDecision(bytes, { trust, environment, at: new Date(claimed.time ?? 0) });
      if (isRefusal(decided)) return [];
      const message = `record ${decided.id} revoked it, because its check failed afterwards`;
      return [[claimed.revokes, { message, remedy: CHECK_AGAIN }] as const];
    }),
  );
}

/**
 * Why a later record, or a person's revocation of the set, ends this record; undefined if neither does. `digest` is that of its statement.
 */
export const recordRevoked = (
  { set, time }: DecisionPredicate,
  digest: string,
  known: KnownRevocations,
): Refusal | undefined =>
  known.undelivered.get(digest) ??
  setRevocationRefusal(revokedSets(known.signed), { record: digest, set: set.digest.sha256, time });

/** Why a set may not start, if somebody has rejected it. */
export function setRejected({ set }: DecisionPredicate, known: KnownRevocations): Refusal | undefined {
  const [first] = rejectionsOfRecord(known, set);
  return first && { rule: REJECTED_RULE, message: rejectedText(first, 'it'), remedy: rejectionRemedy(first) };
}

/** The revoked statements among those that a record rests on (`behind`). */
export function revokedAmong(
  behind: readonly AnySignedStatement[],
  known: KnownRevocations,
): readonly AnySignedStatement[] {
  return behind.filter(revocationsOf([...behind, ...known.signed]));
}

/** Whether people have revoked one of these statements, even if its file is gone. Imports from GitLab or GitHub (`forge`) do not count. */
export function isAnyRevoked(ids: ReadonlySet<string>, { signed }: KnownRevocations): boolean {
  return signed.some(
    (one) =>
      one.kind === 'revocation' &&
      one.how !== 'forge' &&
      ids.has(one.statement.subject[0]?.digest.sha256 ?? ''),
  );
}
