// SPDX-License-Identifier: Apache-2.0
// The signers that a verifier accepts: public keys, and keyless identities that a Sigstore certificate names.
import type { KeyObject } from 'node:crypto';
import { AttestError } from '../error.ts';
import { ALGORITHMS, readPublicKey } from '../sign/index.ts';
import { isSshKeyLine } from '../ssh/index.ts';
import type { KeptCheckpoint, TrustedLog } from './finals.ts';
import { matchesUrlGlob, readUrlGlob, type UrlGlob } from './glob.ts';
import type { IdentityJson, KeyUse, TrustedIdentity, TrustedKey } from './shape.ts';

/** A trusted key, loaded for verification. */
export interface LoadedKey extends TrustedKey {
  readonly key: KeyObject;
  /** DER of the SubjectPublicKeyInfo. */
  readonly der: Uint8Array;
  /** Base64 SHA-256 of the SPKI DER. For an SSH key it is the fingerprint, `SHA256:…`. */
  readonly id: string;
  /** The checkpoint of `until`. The records that it covers stay valid after the key has ended. */
  readonly kept?: KeptCheckpoint;
}

/** The keys, identities and logs that a verifier trusts. */
export interface Trust {
  readonly keys: readonly LoadedKey[];
  readonly identities: readonly TrustedIdentity[];
  readonly logs: readonly TrustedLog[];
}

/**
 * A signer that the verifier trusts: an identity that an issuer vouches for, or a key. `name` is the verifier's name for the person or
 * pipeline. Several signers with the same name count as one person.
 */
export type SignerPolicy = KeylessSigner | KeySigner;

/** An identity that a certificate names. Issuer and identity are both always compared as whole strings. */
export interface KeylessSigner {
  readonly kind: 'keyless';
  readonly name: string;
  /** URL of the OpenID provider, exact. */
  readonly issuer: string;
  readonly identity: string | UrlGlob;
}

/** A trusted key. Its dates are compared only with verified times of signing. */
export interface KeySigner {
  readonly kind: 'key';
  readonly name: string;
  readonly key: LoadedKey;
}

/**
 * Makes the policy for one identity. Issuer and identity are both required, and only `{glob}` is a pattern: an empty text, `*` or `.*`
 * would match everybody.
 * @throws {AttestError} TRUST_SHAPE
 */
export function keylessSigner(stated: {
  readonly name: string;
  readonly issuer: string;
  readonly identity: IdentityJson;
}): KeylessSigner {
  const { name, issuer, identity } = stated;
  if (!/^https:\/\/[^\s*/]+(?:\/[^\s*]*)?$/.test(issuer))
    throw malformed(`the issuer ${JSON.stringify(issuer)} is not an https URL`);
  if (typeof identity !== 'string')
    return { kind: 'keyless', name, issuer, identity: readUrlGlob(identity.glob) };
  if (identity.trim() === '' || identity.includes('*'))
    throw malformed(`the identity ${JSON.stringify(identity)} must be an exact text without *`);
  return { kind: 'keyless', name, issuer, identity };
}

/** Makes the policy for one public key without dates: PEM, ECDSA P-256 or Ed25519. @throws {AttestError} KEY_UNREADABLE | KEY_KIND */
export function keySigner(name: string, pem: string): KeySigner {
  const { key, keyId, publicKeyDer } = readPublicKey(pem, ALGORITHMS);
  const loaded = { name, uses: [], environments: [], publicKey: pem, key, der: publicKeyDer, id: keyId };
  return { kind: 'key', name, key: loaded };
}

/**
 * The signers that a trust file trusts for this use in this environment. Without an environment, only signers that are trusted in all
 * environments count. SSH keys are left out, because they sign no Sigstore bundle.
 */
export function signersFor(
  trust: Trust,
  { use, environment }: { readonly use: KeyUse; readonly environment: string | undefined },
): SignerPolicy[] {
  const isFor = ({ uses, environments }: Scope): boolean =>
    uses.includes(use) &&
    (environments.includes('*') || (environment !== undefined && environments.includes(environment)));
  const keys = trust.keys
    .filter((key) => isFor(key) && !isSshKeyLine(key.publicKey))
    .map((key) => ({ kind: 'key' as const, name: key.person ?? key.name, key }));
  const identities = trust.identities
    .filter(isFor)
    .map(({ person, name, issuer, identity }) => keylessSigner({ name: person ?? name, issuer, identity }));
  return [...keys, ...identities];
}

interface Scope {
  readonly uses: readonly KeyUse[];
  readonly environments: readonly string[];
}

/** Whether the issuer and identity of a certificate match the policy. */
export function isIdentity(policy: KeylessSigner, issuer: string, identity: string): boolean {
  if (policy.issuer !== issuer) return false;
  return typeof policy.identity === 'string'
    ? policy.identity === identity
    : matchesUrlGlob(policy.identity, identity);
}

const malformed = (message: string): AttestError =>
  new AttestError('TRUST_SHAPE', message, {
    hint: 'write the exact issuer and identity; write a pattern as {"glob": "https://host/owner/…"}',
  });
