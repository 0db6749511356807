// SPDX-License-Identifier: Apache-2.0
// Looks into a signed file before its signature is verified, to find out which key use its signer needs. A key use, such as `approval` or
// `waiver`, is a purpose for which the Project trusts a key. signed.ts then verifies the signature.

import type { KeyUse } from '../../attest/trust/index.ts';
import { decodeAnyBase64 } from '../../base/base64.ts';
import { at } from '../../base/json/fields.ts';
import { parseFile, parseStrict } from '../../base/json/strict.ts';
import { predicateTypeOfKind, type StatementKind, statementId, statementKindOf } from './statement.ts';

/** The content of a DSSE envelope. Nothing of it is verified. */
export interface UnverifiedStatement {
  readonly kind: StatementKind;
  readonly environment: string;
  readonly payload: Uint8Array;
  readonly predicate: unknown;
  /** SHA-256 (hex) of the first subject. */
  readonly subject: unknown;
}

/** Kinds of statements that restrict: they forbid something, so losing one allows more. */
export const RESTRICTING_KINDS: ReadonlySet<StatementKind> = new Set([
  'release-lock',
  'revocation',
  'set-revocation',
  'rejection',
]);

/** Kinds of statements that take effect on earlier decisions. */
const RETROACTIVE_KINDS: ReadonlySet<StatementKind> = new Set(['revocation', 'set-revocation', 'rejection']);

/** Whether a statement revokes a rejection. Such a revocation allows more, while every other revocation restricts. */
export const liftsRejection = ({
  kind,
  predicate,
}: Pick<UnverifiedStatement, 'kind' | 'predicate'>): boolean =>
  kind === 'revocation' && at(predicate, 'statementType') === predicateTypeOfKind('rejection');

/** Roles of approvals that approve another statement instead of a set of objects. */
const ROLE_USES: Readonly<Record<string, KeyUse>> = {
  waiver: 'waiver',
  review: 'break-glass',
  lock: 'lock',
};
const KIND_USES = {
  approval: 'approval',
  rejection: 'approval',
  waiver: 'waiver',
  'break-glass': 'break-glass',
  'release-lock': 'lock',
  'set-revocation': 'approval',
  rollback: 'approval',
  reinstatement: 'approval',
} as const satisfies Record<Exclude<StatementKind, 'revocation'>, KeyUse>;

/** The uses that may revoke a set or roll back to one. Neither lets new content in, so approvers, people on call and pipelines all may. */
export const OPERATING_USES: readonly KeyUse[] = ['approval', 'break-glass', 'record'];

/** The uses that allow a key to sign this statement, with the regular one first. */
export const usesToSign = (
  kind: Exclude<StatementKind, 'revocation'>,
  predicate: unknown,
): readonly KeyUse[] =>
  kind === 'set-revocation' || kind === 'rollback' ? OPERATING_USES : [requiredKeyUse(kind, predicate)];

/** The regular use for signing this statement. To check a signer, call `usesToSign`, which also has the other accepted uses. */
export function requiredKeyUse(kind: Exclude<StatementKind, 'revocation'>, predicate: unknown): KeyUse {
  const role = kind === 'approval' ? at(predicate, 'role') : undefined;
  return typeof role === 'string' && Object.hasOwn(ROLE_USES, role)
    ? (ROLE_USES[role] ?? KIND_USES[kind])
    : KIND_USES[kind];
}

/**
 * For each file, the use that a key must be trusted for to revoke its statement, by statement id. The signatures need no check here,
 * because the id is a digest of the statement's bytes.
 */
export function keyUsesById(files: readonly { readonly bytes: Uint8Array }[]): ReadonlyMap<string, KeyUse> {
  const uses = new Map<string, KeyUse>();
  for (const { bytes } of files) {
    const claimed = readUnverifiedStatement(bytes);
    if (claimed !== undefined && claimed.kind !== 'revocation')
      uses.set(statementId(claimed.payload), requiredKeyUse(claimed.kind, claimed.predicate));
  }
  return uses;
}

/**
 * The uses that allow a key to sign this revocation. A key that may sign a statement may also revoke it. The use of the revoked statement
 * comes first. For every approval the use `approval` is accepted too: a revocation only restricts, and older revocations were signed that
 * way. Empty for locks and revocations, which cannot be revoked.
 */
export function usesToRevoke(
  { predicate, subject }: UnverifiedStatement,
  uses: ReadonlyMap<string, KeyUse> | undefined,
): readonly KeyUse[] {
  const revoked = statementKindOf(String(at(predicate, 'statementType')));
  if (revoked === 'rejection') return [KIND_USES.rejection];
  if (revoked === undefined || revoked === 'revocation' || RESTRICTING_KINDS.has(revoked)) return [];
  if (revoked === 'rollback') return OPERATING_USES;
  const use = uses?.get(String(subject));
  if (use !== undefined) return [...new Set(revoked === 'approval' ? [use, 'approval' as const] : [use])];
  return revoked === 'approval' ? ['approval', ...Object.values(ROLE_USES)] : [KIND_USES[revoked]];
}

/** Reads a DSSE envelope without checking its signature. Returns undefined if it has no statement of a known kind. */
export function readUnverifiedStatement(bytes: Uint8Array): UnverifiedStatement | undefined {
  const envelope = parseFile(bytes)?.value;
  const encoded = at(envelope, 'payload');
  const payload = typeof encoded === 'string' ? decodeAnyBase64(encoded) : undefined;
  if (payload === undefined) return undefined;
  const statement = parseStrict(payload)?.value;
  const kind = statementKindOf(String(at(statement, 'predicateType')));
  const predicate = at(statement, 'predicate');
  const environment = at(predicate, 'environment');
  if (kind === undefined || typeof environment !== 'string') return undefined;
  const [about]: readonly unknown[] = [at(statement, 'subject')].flat();
  return { kind, environment, payload, predicate, subject: at(about, 'digest', 'sha256') };
}

/** The longest time from making a statement to the login that signs it, with room for clocks that differ. */
const SIGNING_MS = 16 * 60_000;

/**
 * The time at which a file's signature is verified, normally `now`. When an old record is verified (`knownUntil` is set), `now` is in the
 * past, and the key of a later revocation or rejection may not have existed yet. Such a file is verified as of its own signing, because an
 * unverifiable revocation would deny every older record.
 */
export function verifiedAt(
  { bytes }: { readonly bytes: Uint8Array },
  now: Date,
  knownUntil: Date | undefined,
): Date {
  const claimed = knownUntil === undefined ? undefined : readUnverifiedStatement(bytes);
  if (claimed === undefined || !RETROACTIVE_KINDS.has(claimed.kind)) return now;
  const signedBy = Date.parse(String(at(claimed.predicate, 'time'))) + SIGNING_MS;
  return signedBy > now.getTime() ? new Date(signedBy) : now;
}

/**
 * The time at which the key must be valid: now. For a revocation or a rejection it is the time in the statement, so that the statement
 * outlives its key. A signer could choose that time, so this holds only for statements that restrict.
 */
export function keyTimeFor(claimed: Pick<UnverifiedStatement, 'kind' | 'predicate'>, now: Date): Date {
  const time = Date.parse(String(at(claimed.predicate, 'time')));
  const outlivesKey = RETROACTIVE_KINDS.has(claimed.kind) && !liftsRejection(claimed);
  return outlivesKey && Number.isFinite(time) ? new Date(Math.min(time, now.getTime())) : now;
}
