// SPDX-License-Identifier: Apache-2.0
// Verifies the files that people sign (approvals, waivers, revocations and others), and identifies the person behind each signature. It
// also works out which verified statements have been revoked.

import type { KeyUse, Trust } from '../../attest/trust/index.ts';
import { verifyEnvelope } from '../../attest/verify/envelope.ts';
import { at } from '../../base/json/fields.ts';
import { type Person, personOfIdentity, personOfKey } from '../config/people.ts';
import { EngineError } from '../error.ts';
import { forgeChangeId, type ImportOrigin } from './imported.ts';
import type { Signer } from './signers.ts';
import {
  predicateTypeOfKind,
  readStatementOf,
  type Statement,
  type StatementKind,
  statementId,
} from './statement.ts';
import {
  keyTimeFor,
  liftsRejection,
  RESTRICTING_KINDS,
  readUnverifiedStatement,
  requiredKeyUse,
  type UnverifiedStatement,
  usesToRevoke,
  usesToSign,
} from './unverified.ts';

/** A file that may contain a signed statement. */
export interface StatementFile {
  readonly name: string;
  readonly bytes: Uint8Array;
  /** Whether the file is in the Project's folder. There, a lock, revocation or rejection that does not verify causes a denial. */
  readonly isOwn: boolean;
  /** For a file that is not signed with a key: the result of verifying its other proof. */
  readonly proof?: FileProof;
  /** For a lock, revocation or rejection: its signer when a server first verified it. So it stays in force after that person has left. */
  readonly verifiedAs?: Pick<AnySignedStatement, 'person' | 'how'>;
}

/** The result of verifying a file that was signed with a login instead of a key of the Project. */
export type FileProof =
  | {
      readonly ok: true;
      readonly how: 'login';
      readonly issuer: string;
      readonly subject: string;
      readonly uses: readonly string[];
      /** Names of environments; `*` stands for all. */
      readonly environments: readonly string[];
      /** The person behind the login. Absent: the listed person with this issuer and subject. */
      readonly signer?: Signer;
    }
  | { readonly ok: false; readonly reason: string };

/** A statement of one kind with a valid signature, and its signer. `how` is `forge` if it was imported from GitLab or GitHub. */
export interface SignedOf<K extends StatementKind> extends Signer {
  readonly kind: K;
  readonly id: string;
  readonly how: 'key' | 'login' | 'forge';
  readonly file: string;
  readonly statement: Statement<K>;
}

/** A signed statement of any kind; `kind` says which. */
export type AnySignedStatement = { readonly [K in StatementKind]: SignedOf<K> }[StatementKind];

/**
 * Returns a function that says whether a statement was revoked. Revoking an approval also revokes earlier approvals of the same objects by
 * the same person, because the person would still count through the other one. Revoking a set revokes all its earlier
 * approvals. An approval that is signed later is valid. A rejection can be revoked only by its own signer.
 */
export function revocationsOf(all: readonly AnySignedStatement[]): (one: AnySignedStatement) => boolean {
  // People signed the revocations in `revoked`, and keys that import approvals signed those in `withdrawn`.
  const [revoked, withdrawn] = [revokedAt(all, false), revokedAt(all, true)];
  const isImportRevoked = importRevocationsOf(all);
  const last = approvalRevocationTimes(all);
  const lifted = new Set(
    all.flatMap((one) =>
      one.kind === 'revocation' && liftsRejection({ kind: one.kind, predicate: one.statement.predicate })
        ? [`${one.statement.subject[0]?.digest.sha256} ${one.person}`]
        : [],
    ),
  );
  return (one) => {
    if (one.kind === 'rejection') return lifted.has(`${one.id} ${one.person}`);
    const id = idOf(one);
    // A key that may only import approvals can revoke only imported ones.
    if (revoked.has(id) || (one.how === 'forge' && withdrawn.has(id))) return true;
    if (one.kind !== 'approval') return false;
    const { subject, predicate } = one.statement;
    const by = { person: one.person, digest: subject[0]?.digest.sha256 ?? '' };
    if (predicate.imported !== undefined) return isImportRevoked(predicate.imported, by);
    const times = [last.get(`${by.digest} ${by.person}`), last.get(by.digest)];
    return times.some((time) => time !== undefined && Date.parse(predicate.time) <= time);
  };
}

/** Returns a function that gives the time of the latest revocation of a statement by people, as Unix time in milliseconds. */
export function revocationTimes(
  all: readonly AnySignedStatement[],
): (one: AnySignedStatement) => number | undefined {
  const revoked = revokedAt(all, false);
  return (one) => revoked.get(idOf(one));
}

const idOf = ({ statement, id }: AnySignedStatement): string => `${statement.predicateType} ${id}`;

/**
 * The latest revocation of each statement, as Unix time in milliseconds by id. `isImporter` selects revocations by import keys
 * instead of people.
 */
function revokedAt(all: readonly AnySignedStatement[], isImporter: boolean): ReadonlyMap<string, number> {
  const last = new Map<string, number>();
  for (const one of all) {
    if (one.kind !== 'revocation' || (one.how === 'forge') !== isImporter) continue;
    const { predicate, subject } = one.statement;
    setLater(last, `${predicate.statementType} ${subject[0]?.digest.sha256}`, Date.parse(predicate.time));
  }
  return last;
}

function setLater(times: Map<string, number>, key: string, time: number): void {
  times.set(key, Math.max(times.get(key) ?? time, time));
}

/**
 * Returns a function that says whether people revoked an imported approval. Revoking an earlier import of the same approval, or what the
 * same person signed for these objects, is enough. Each import has a new id, so otherwise the next import would undo the revocation. An
 * approval that was given in the forge after the revocation is valid.
 */
export function importRevocationsOf(
  all: readonly AnySignedStatement[],
): (imported: ImportOrigin, by: { readonly person: string; readonly digest: string }) => boolean {
  const last = approvalRevocationTimes(all);
  return (imported, { person, digest }) => {
    const approvedAt = Date.parse(imported.approvedAt ?? '');
    return [forgeApprovalId(imported), `${digest} ${person}`, digest].some((act) => {
      const time = last.get(act);
      return time !== undefined && !(approvedAt > time);
    });
  };
}

/**
 * The times at which people last revoked approvals. The keys are:
 * - `forgeApprovalId` for an imported approval
 * - the approved digest and the person for a signed approval
 * - the digest alone for a revoked set
 */
function approvalRevocationTimes(all: readonly AnySignedStatement[]): ReadonlyMap<string, number> {
  const revoked = revokedAt(all, false);
  const last = new Map<string, number>();
  for (const one of all) {
    if (one.kind === 'set-revocation')
      setLater(last, one.statement.subject[0]?.digest.sha256 ?? '', Date.parse(one.statement.predicate.time));
    const time = revoked.get(idOf(one));
    if (one.kind !== 'approval' || time === undefined) continue;
    const { predicate, subject } = one.statement;
    const digest = subject[0]?.digest.sha256 ?? '';
    setLater(
      last,
      predicate.imported ? forgeApprovalId(predicate.imported) : `${digest} ${one.person}`,
      time,
    );
  }
  return last;
}

/** Identifies one approval in a forge, however often it is imported. */
const forgeApprovalId = (imported: ImportOrigin): string =>
  JSON.stringify([forgeChangeId(imported), imported.approver.subject, imported.commit]);

export interface RefusedFile {
  readonly file: string;
  readonly reason: string;
  /** Whether the file may restrict something, so that ignoring it could allow more. True for locks, revocations, rejections and unreadable files. */
  readonly mayRestrict: boolean;
}

/** The trust settings, people and time that signed files are verified against. */
export interface SignatureContext {
  readonly trust: Trust;
  readonly people: readonly Person[];
  readonly at: Date;
  /** The use that is required to revoke each known statement (`keyUsesById`). For an unknown statement any use of its kind is accepted. */
  readonly uses?: ReadonlyMap<string, KeyUse>;
}

/**
 * Verifies one file. It must be signed with a login of a person, or be a DSSE envelope with one signature by a key of a person. The key or
 * login must be trusted for this kind of statement in its environment. A refusal is a value; the content of a file never makes this throw.
 */
export function readSigned(file: StatementFile, context: SignatureContext): AnySignedStatement | RefusedFile {
  const { name, bytes } = file;
  const claimed = readUnverifiedStatement(bytes);
  if (claimed === undefined)
    return { file: name, reason: 'it is not a statement of a known kind and version', mayRestrict: true };
  const { kind, predicate } = claimed;
  const mayRestrict = RESTRICTING_KINDS.has(kind) && !liftsRejection(claimed);
  const refused = (reason: string): RefusedFile => ({ file: name, reason, mayRestrict });
  // A use is a purpose that a key or login is trusted for, such as `approval`. Any one of these uses lets it sign this statement.
  const uses = kind === 'revocation' ? usesToRevoke(claimed, context.uses) : usesToSign(kind, predicate);
  const [use] = uses;
  if (use === undefined) return refused('it revokes a statement that cannot be revoked');
  const checks = uses.map((one, at) => ({ claimed, use: one, isMain: at === 0 }));
  const proved = firstTrustedSigner(checks, (question) => signerOf(file, question, context));
  // A text in `proved` is a refusal. A lock, revocation or rejection that a server verified earlier keeps its signer despite that.
  const earlier = RESTRICTING_KINDS.has(kind) ? file.verifiedAs : undefined;
  const signer =
    typeof proved === 'string' && earlier
      ? { person: earlier.person, how: earlier.how, statement: claimed.payload }
      : proved;
  if (typeof signer === 'string') return refused(signer);
  try {
    const { statement, ...by } = signer;
    return signedOf(kind, statement, { ...by, file: name });
  } catch (error) {
    if (error instanceof EngineError)
      return refused([error.message, ...error.problems.map(({ message }) => message)].join('; '));
    throw error;
  }
}

/** One key use (a purpose such as `approval` or `waiver`) that would allow the signer to sign this statement. */
interface SignerCheck {
  readonly claimed: UnverifiedStatement;
  readonly use: KeyUse;
  /** Whether this is the regular use for the statement. */
  readonly isMain: boolean;
}

interface SignedBy extends Signer, Pick<AnySignedStatement, 'how'> {
  /** The bytes that were signed. */
  readonly statement: Uint8Array;
}

/** Verifies the signature for one use. Returns the signer, or the reason for the refusal as text. */
function signerOf(file: StatementFile, check: SignerCheck, context: SignatureContext): SignedBy | string {
  const { kind, predicate } = check.claimed;
  if (kind === 'approval' && at(predicate, 'imported') !== undefined)
    return byImport(file, check.claimed, context);
  if (file.proof !== undefined) return byProof(file.proof, check, context);
  const signer = byKey(file, check, context);
  // A key that imports approvals may also revoke them. Waivers and locks are never imported.
  const isOfApproval =
    kind === 'revocation' && at(predicate, 'statementType') === predicateTypeOfKind('approval');
  const isOfImport = isOfApproval && check.use === 'approval' && check.isMain;
  if (typeof signer !== 'string' || !isOfImport) return signer;
  const imported = importedBy(file, check.claimed, context);
  return typeof imported === 'string' ? signer : imported;
}

/** Verifies an approval from a forge. It is signed by a key that is trusted to import approvals and belongs to no person. */
function byImport(
  file: StatementFile,
  claimed: UnverifiedStatement,
  context: SignatureContext,
): SignedBy | string {
  const imported = at(claimed.predicate, 'imported');
  const issuer = at(imported, 'issuer');
  const subject = at(imported, 'approver', 'subject');
  if (file.proof !== undefined) return 'an imported approval must be signed with a key';
  if (requiredKeyUse('approval', claimed.predicate) !== 'approval')
    return 'an imported approval covers only objects, not a waiver, a review or a lock';
  if (typeof issuer !== 'string' || typeof subject !== 'string')
    return 'the imported approval does not name an approver';
  const signer = importedBy(file, claimed, context);
  if (typeof signer === 'string') return signer;
  const person = personOfIdentity(context.people, { issuer, subject });
  return person === undefined
    ? `login ${JSON.stringify(subject)} of ${JSON.stringify(issuer)} belongs to no person in the Project`
    : { ...signer, person: person.name };
}

/** Verifies a signature by a key that is trusted to import approvals. The signer is the key itself; `byImport` then names the approver. */
function importedBy(
  { bytes }: StatementFile,
  claimed: UnverifiedStatement,
  context: SignatureContext,
): SignedBy | string {
  const { kind, environment, predicate } = claimed;
  const at = keyTimeFor({ kind, predicate }, context.at);
  const question = { use: 'import', environment, predicateType: predicateTypeOfKind(kind), at } as const;
  const verdict = verifyEnvelope(bytes, context.trust, question);
  if (!verdict.ok) return verdict.reason;
  const { keyName, statement } = verdict.value;
  return { person: `key ${JSON.stringify(keyName)}`, how: 'forge', statement };
}

/** The signer by the first use that they are trusted for, or the reason why there is none. */
function firstTrustedSigner(
  checks: readonly SignerCheck[],
  verify: (question: SignerCheck) => SignedBy | string,
): SignedBy | string {
  const results = checks.map(verify);
  return (
    results.find((result) => typeof result !== 'string') ??
    results[0] ??
    'no use of a key allows this statement'
  );
}

/** Verifies a signature by a key that is trusted for `use`, and finds the person of the Project who owns that key. */
function byKey(
  { bytes }: StatementFile,
  { claimed, use }: SignerCheck,
  context: SignatureContext,
): SignedBy | string {
  const { kind, environment, predicate } = claimed;
  const at = keyTimeFor({ kind, predicate }, context.at);
  const question = { use, environment, predicateType: predicateTypeOfKind(kind), at };
  const verdict = verifyEnvelope(bytes, context.trust, question);
  if (!verdict.ok) return verdict.reason;
  const { keyName, statement } = verdict.value;
  const person = personOfKey(context.people, keyName);
  // The key of a pipeline signs records and belongs to no person.
  if (person === undefined && use === 'record')
    return { person: `key ${JSON.stringify(keyName)}`, how: 'key', statement };
  return person === undefined
    ? `key ${JSON.stringify(keyName)} belongs to no person in the Project`
    : { person: person.name, how: 'key', statement };
}

/** For a file signed with a login, whose signature was verified before (`proof`): checks its use and environment, and finds the person. */
function byProof(
  proof: FileProof,
  { claimed, use }: SignerCheck,
  { people }: SignatureContext,
): SignedBy | string {
  if (!proof.ok) return proof.reason;
  const { how, uses, environments, issuer, subject } = proof;
  const name = JSON.stringify(claimed.environment);
  if (!uses.includes(use)) return `a ${how} is not trusted for ${use}`;
  if (!environments.includes('*') && !environments.includes(claimed.environment))
    return `a ${how} is not trusted for environment ${name}`;
  if (proof.signer !== undefined) return { ...proof.signer, how, statement: claimed.payload };
  const person = personOfIdentity(people, { issuer, subject });
  return person === undefined
    ? `login ${JSON.stringify(subject)} of ${JSON.stringify(issuer)} belongs to no person in the Project`
    : { person: person.name, how, statement: claimed.payload };
}

export const isSigned = (one: AnySignedStatement | RefusedFile): one is AnySignedStatement => 'person' in one;

/** Reads the bytes of a verified statement. @throws {EngineError} RECORD_SHAPE | RECORD_TOO_LARGE */
function signedOf(
  kind: StatementKind,
  bytes: Uint8Array,
  by: Signer & Pick<AnySignedStatement, 'how' | 'file'>,
): AnySignedStatement {
  const about = { ...by, id: statementId(bytes) };
  switch (kind) {
    case 'approval':
      return { ...about, kind, statement: readStatementOf(kind, bytes) };
    case 'rejection':
      return { ...about, kind, statement: readStatementOf(kind, bytes) };
    case 'waiver':
      return { ...about, kind, statement: readStatementOf(kind, bytes) };
    case 'revocation':
      return { ...about, kind, statement: readStatementOf(kind, bytes) };
    case 'break-glass':
      return { ...about, kind, statement: readStatementOf(kind, bytes) };
    case 'set-revocation':
      return { ...about, kind, statement: readStatementOf(kind, bytes) };
    case 'rollback':
      return { ...about, kind, statement: readStatementOf(kind, bytes) };
    case 'reinstatement':
      return { ...about, kind, statement: readStatementOf(kind, bytes) };
    case 'release-lock':
      return { ...about, kind, statement: readStatementOf(kind, bytes) };
  }
}
