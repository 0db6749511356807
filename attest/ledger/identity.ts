// SPDX-License-Identifier: Apache-2.0
// Gives a new ledger its identity: a key and a name (the origin of its checkpoints). The ledger file and PostgreSQL share this.
import { createPublicKey, hash } from 'node:crypto';
import { createLogKey } from './files.ts';
import type { LedgerIdentity } from './stored.ts';

interface IdentityOptions {
  /** The folder for `ledger.key`. */
  readonly directory: string;
  /** By default, the name is derived from the key. */
  readonly origin?: string;
  readonly now: () => Date;
}

/** The default name of a ledger with this public key (SPKI DER). */
export const originOf = (publicKey: Uint8Array): string =>
  `ledger-${hash('sha256', publicKey, 'hex').slice(0, 16)}.countersign.local`;

/** Writes the key file and returns the identity to store. The caller must have locked the new ledger. @throws {AttestError} LEDGER_* */
export function createIdentity({ directory, origin, now }: IdentityOptions): LedgerIdentity {
  const publicKey = createPublicKey(createLogKey(directory)).export({ type: 'spki', format: 'der' });
  return {
    origin: origin ?? originOf(publicKey),
    created: now().toISOString(),
    publicKey,
  };
}
