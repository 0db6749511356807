// SPDX-License-Identifier: Apache-2.0
// A draft is a statement, such as an approval, before a person signs it. This file gives the bytes to sign and verifies the signed result,
// for both the command line and the web UI.
import { AttestError } from '../../attest/error.ts';
import type { KeyUse } from '../../attest/trust/index.ts';
import {
  type AnySignedStatement,
  isSigned,
  type Predicates,
  readSigned,
  type StatementKind,
  statementBytes,
  statementId,
} from '../../engine/approvals/index.ts';
import type { Project } from '../../engine/config/project.ts';
import { keysBeforeVoucher } from './login.ts';
import { provedFile, trustOf } from './standing.ts';

export interface Draft<K extends StatementKind = StatementKind> {
  readonly kind: K;
  /** What the statement is about, such as a set of objects, and what it says about that (`predicate`), as in an in-toto statement. */
  readonly subject: readonly { readonly name: string; readonly digest: { readonly sha256: string } }[];
  readonly predicate: Predicates[K];
  /** Only for a revocation. Maps the id of the revoked statement to the use (`uses` in `trust.keys`) that the revoking key must have. */
  readonly uses?: ReadonlyMap<string, KeyUse>;
  /** Refuses a signer whose statement would not count. @throws {UsageError} */
  readonly checkSigner?: (signer: Pick<AnySignedStatement, 'person' | 'groups' | 'how'>) => void;
}

/** The bytes to sign. @throws {EngineError} RECORD_SHAPE | RECORD_TOO_LARGE */
export const draftBytes = <K extends StatementKind>({ kind, subject, predicate }: Draft<K>): Uint8Array =>
  statementBytes(kind, subject, predicate);

/** The name of a signed file. It comes from the signed text, because two people may sign the same words at the same moment. */
export const signedName = (kind: StatementKind, text: string): string =>
  `${kind}-${statementId(Buffer.from(text)).slice(0, 12)}.json`;

/**
 * Verifies a signed draft as `countersign check` will, so that a signer learns at once if the signature would not count. `provedFile`
 * verifies a signature by OIDC login and sets `proof`. `readSigned` decides whether the Project trusts the signer.
 * @throws {AttestError} KEY_MISMATCH if the Project does not accept the signature | TOKEN_KEYS
 * @throws {UsageError} if the statement of this signer would not count
 */
export async function acceptSigned<K extends StatementKind>(
  { kind, uses, checkSigner }: Draft<K>,
  { name, text }: { readonly name: string; readonly text: string },
  { project, now }: { readonly project: Project; readonly now: Date },
): Promise<AnySignedStatement> {
  const keyring = keysBeforeVoucher(project);
  const file = await provedFile({ name, bytes: Buffer.from(text), isOwn: true }, project, now, keyring);
  const signed = readSigned(file, {
    trust: trustOf(project),
    people: project.people ?? [],
    at: now,
    ...(uses && { uses }),
  });
  if (!isSigned(signed))
    throw new AttestError('KEY_MISMATCH', `this ${kind} would not count: ${signed.reason}`, {
      hint:
        file.proof === undefined
          ? text.includes('"keyid":"SHA256:')
            ? 'an SSH key counts where its person has a role: have the key or the role added with countersign protect'
            : 'list the key under trust.keys in the Project with this use and environment, and under its person in people'
          : 'nothing was signed: check login in the Project, and the identities of this person in people',
    });
  checkSigner?.(signed);
  return signed;
}
