// SPDX-License-Identifier: Apache-2.0
// Verifies one statement that was published for the webhook: an approval, waiver or revocation that a person signed. It may also be a
// revoking record, which a check writes to take back its own allow when it fails afterwards.
import type { Keyring } from '../../attest/tokens/index.ts';
import { decodeAnyBase64 } from '../../base/base64.ts';
import { textAt } from '../../base/json/fields.ts';
import { parseFile } from '../../base/json/strict.ts';
import {
  type AnySignedStatement,
  isSigned,
  readSigned,
  roleFault,
  type StatementFile,
} from '../../engine/approvals/index.ts';
import { readUnverifiedStatement, type UnverifiedStatement } from '../../engine/approvals/unverified.ts';
import type { Project } from '../../engine/config/project.ts';
import { claimedRecord } from '../../engine/delivery/bundle/index.ts';
import { undeliveredIn } from '../../engine/delivery/bundle/revoked.ts';
import { provedFile, trustOf } from '../people/standing.ts';

export const UNKNOWN_STATEMENT = 'it is not a statement of a known kind and version';

/** Reads what a file claims to be, without any verification. A revoking record counts as a revocation. */
export function claimOf(bytes: Uint8Array): UnverifiedStatement | undefined {
  const claimed = readUnverifiedStatement(bytes);
  if (claimed !== undefined) return claimed;
  // No person's statement, so try it as a record. `revokes` identifies the earlier record that it takes back.
  const { environment, revokes } = claimedRecord(bytes) ?? {};
  if (environment === undefined || revokes === undefined) return undefined;
  const payload = decodeAnyBase64(textAt(parseFile(bytes)?.value, 'dsseEnvelope', 'payload') ?? '');
  return payload && { kind: 'revocation', environment, payload, predicate: {}, subject: revokes };
}

/**
 * Verifies a statement. Returns who signed it and how (such as by key or login), or a string with the reason why the Project refuses it.
 * @throws {AttestError} TRUST_SHAPE | TOKEN_KEYS
 */
export async function signerOf(
  file: StatementFile,
  project: Project,
  now: Date,
  keyring?: Keyring,
): Promise<Pick<AnySignedStatement, 'person' | 'how'> | string> {
  const trust = trustOf(project);
  const { environment, revokes } = claimedRecord(file.bytes) ?? {};
  // `undeliveredIn` returns the revoking records that a trusted key signed and a trusted ledger contains.
  if (environment !== undefined && revokes !== undefined)
    return undeliveredIn([file], { trust, environment }).size > 0
      ? { person: 'the key for records', how: 'key' }
      : 'the revoking record is not signed by a trusted key, or is missing from the ledger';
  // `provedFile` verifies a signature by OIDC login, and `readSigned` decides whether the Project trusts the signer.
  const signed = readSigned(await provedFile(file, project, now, keyring), {
    trust,
    people: project.people ?? [],
    at: now,
  });
  if (!isSigned(signed)) return signed.reason;
  const { person, how } = signed;
  if (signed.kind !== 'rejection') return { person, how };
  // A rejection is an approver's "no" to a set. A server keeps it for ever, so its signer must have the approver role that it names.
  const { role, environment: name } = signed.statement.predicate;
  const rules = project.environments.find((one) => one.name === name) ?? {};
  return roleFault({ ...signed, role }, rules, project.people ?? []) ?? { person, how };
}
