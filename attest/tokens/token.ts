// SPDX-License-Identifier: Apache-2.0
// Verifies the OIDC id token with which a CI job or a person proves its identity, against the issuers that the Project trusts.

import { hash } from 'node:crypto';
import { quoteShort } from '../../base/escape/quote.ts';
import type { Fields } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { verifyJws } from '../jws.ts';
import { type CompactToken, HEADER_FIELDS, readCompact, type TokenAlgorithm } from './compact.ts';
import { githubFacts, gitlabFacts, type JobFacts } from './job_facts.ts';
import type { Keyring } from './keyring.ts';
import { refuseToken, TokenRefusal, type TokenRefusalCode } from './refusal.ts';

/** The kind of an issuer, which determines how its claims are read. */
export type IssuerKind = 'gitlab' | 'github' | 'generic';

/** One issuer that the verifier trusts, with the audience that its tokens must be for. */
export interface TokenIssuer {
  readonly name: string;
  /** The exact text that `iss` must have. */
  readonly issuer: string;
  readonly audience: string;
  /** The addresses of the verifier. A token may also be for `AUDIENCE@ADDRESS`. */
  readonly addresses?: readonly string[];
  readonly kind: IssuerKind;
  readonly keyring: Keyring;
  /**
   * Refuses a token whose nonce looks like a SHA-256 digest. A person signs a statement by logging in with its digest as the nonce, and the
   * signed file contains the token. Every reader of that file could otherwise pose as its signer.
   */
  readonly refusesSignatures?: boolean;
  /**
   * Accepts further audiences if `azp` says that the token was issued to this one. Set it only where a nonce ties the token to one request,
   * because another audience then gains nothing by passing it on.
   */
  readonly allowsOtherAudiences?: boolean;
}

/** The facts that a valid token proves. Times are RFC 3339 in UTC. */
export interface VerifiedToken {
  /** The verifier's own name for the issuer. */
  readonly name: string;
  readonly kind: IssuerKind;
  readonly issuer: string;
  readonly subject: string;
  readonly audience: string;
  readonly issuedAt: string;
  readonly expiresAt: string;
  readonly id?: string;
  readonly keyId: string;
  readonly algorithm: TokenAlgorithm;
  /** `sha256:<hex>` of the token as it was sent. It identifies the token but cannot be used in its place. */
  readonly digest: string;
  /** The claims as they were issued. */
  readonly claims: Fields;
  /** Facts about the job; absent for an issuer of kind `generic`. */
  readonly facts?: JobFacts;
}

/** The result of verifying a token. A refusal is a verdict, not an error. */
export type TokenVerdict =
  | { readonly ok: true; readonly token: VerifiedToken }
  | { readonly ok: false; readonly code: TokenRefusalCode; readonly reason: string };

/** The allowed difference between clocks, in milliseconds. */
export const TOKEN_SKEW_MS = 60_000;
/** The longest allowed lifetime of a token, which limits how long used ids must be remembered. */
const MAX_LIFE_MS = 24 * 60 * 60_000;
const MAX_ID = 1_024;
/** A SHA-256 in base64url. */
const DIGEST = /^[\w-]{43}$/;

/**
 * Verifies an OIDC id token. The checks run in this order: shape, header, issuer, key, signature, audience, time, claims. The verifier's
 * own list of issuers determines the keys, and `kid` selects one of them by its exact text.
 *
 * Shape: `token` is untrusted, and no content of it makes this function throw. `iss`, `aud`, `exp`, `iat` and `sub` are required; `aud`
 * must be exactly the configured audience, alone or with one of the verifier's addresses.
 * @throws {AttestError} TOKEN_KEYS if the keys of the issuer cannot be loaded
 * @see https://openid.net/specs/openid-connect-core-1_0.html#IDTokenValidation
 */
export async function verifyToken(
  token: string,
  issuers: readonly TokenIssuer[],
  now: Date,
  maxCharacters?: number,
): Promise<TokenVerdict> {
  try {
    const compact = readCompact(token, maxCharacters);
    const issuer = issuerOf(compact.payload, issuers);
    const claims = await verifySignature(token, compact, { issuer, now });
    const digest = `sha256:${hash('sha256', token)}`;
    return { ok: true, token: { ...verified(claims, issuer, now), ...signedWith(compact), digest } };
  } catch (error) {
    if (error instanceof TokenRefusal) return { ok: false, code: error.code, reason: error.message };
    throw error;
  }
}

const signedWith = ({ keyId, algorithm }: CompactToken): Pick<VerifiedToken, 'keyId' | 'algorithm'> => ({
  keyId,
  algorithm,
});

function issuerOf({ iss }: Fields, issuers: readonly TokenIssuer[]): TokenIssuer {
  if (typeof iss !== 'string' || iss === '') return refuseToken('ISSUER', 'the token names no issuer');
  return (
    issuers.find(({ issuer }) => issuer === iss) ??
    refuseToken('ISSUER', `no issuer ${quoteShort(iss)} is trusted`)
  );
}

async function verifySignature(
  token: string,
  { algorithm, keyId }: CompactToken,
  { issuer, now }: { readonly issuer: TokenIssuer; readonly now: Date },
): Promise<Fields> {
  const found =
    (await issuer.keyring.keyOf(keyId, now)) ??
    refuseToken('KEY_UNKNOWN', `issuer ${JSON.stringify(issuer.name)} has no key ${quoteShort(keyId)}`);
  if (!found.algorithms.includes(algorithm))
    refuseToken('ALGORITHM', `key ${quoteShort(keyId)} cannot be used with ${algorithm}`);
  const result = await verifyJws(token, { algorithm, key: found.key }, HEADER_FIELDS);
  if (typeof result === 'string') return refuseToken('SIGNATURE', `the token is not valid: ${result}`);
  // Use the payload that was verified, not the one that was parsed before.
  const value = parseStrict(result.payload)?.value;
  return Object.fromEntries(Object.entries(Object(value)));
}

function verified(
  claims: Fields,
  issuer: TokenIssuer,
  now: Date,
): Omit<VerifiedToken, 'keyId' | 'algorithm' | 'digest'> {
  const { iss, sub, jti, nonce } = claims;
  if (iss !== issuer.issuer) refuseToken('ISSUER', `the token comes from issuer ${quoteShort(iss)}`);
  const audience = verifiedAudience(claims, issuer);
  const times = checkTimes(claims, now.getTime());
  if (typeof sub !== 'string' || sub === '' || sub.length > MAX_ID)
    return refuseToken('CLAIMS', 'the token names no subject');
  if (jti !== undefined && (typeof jti !== 'string' || jti === '' || jti.length > MAX_ID))
    return refuseToken('CLAIMS', `the token has the invalid id ${quoteShort(jti)}`);
  if (issuer.refusesSignatures === true && typeof nonce === 'string' && DIGEST.test(nonce))
    refuseToken('CLAIMS', 'the token comes from the login of a person, not from a job');
  checkNumbers(claims);
  const facts = factsOf(claims, issuer.kind);
  return {
    name: issuer.name,
    kind: issuer.kind,
    issuer: issuer.issuer,
    subject: sub,
    audience,
    ...times,
    ...(jti === undefined ? {} : { id: jti }),
    claims,
    ...(facts === undefined ? {} : { facts }),
  };
}

/** Refuses a token with further audiences, because any of them could pass the token on and use it here. */
function verifiedAudience(
  { aud, azp }: Fields,
  { audience, addresses = [], allowsOtherAudiences }: TokenIssuer,
): string {
  if (allowsOtherAudiences && azp === audience && Array.isArray(aud) && aud.includes(audience))
    return audience;
  const [only, second]: readonly unknown[] = Array.isArray(aud) ? aud : [aud];
  const own = [audience, ...addresses.map((address) => `${audience}@${address}`)].find((one) => one === only);
  if (own !== undefined && second === undefined) return own;
  return refuseToken(
    'AUDIENCE',
    `the token is for ${quoteShort(aud)}, not for ${JSON.stringify(audience)} alone`,
  );
}

function checkTimes({ exp, iat, nbf }: Fields, nowMs: number): Pick<VerifiedToken, 'issuedAt' | 'expiresAt'> {
  const [expiresMs, issuedMs] = [msOf('exp', exp), msOf('iat', iat)];
  const beginsMs = nbf === undefined ? issuedMs : msOf('nbf', nbf);
  if (expiresMs <= issuedMs || expiresMs - issuedMs > MAX_LIFE_MS)
    refuseToken(
      'TIME',
      `the token has a lifetime of ${(expiresMs - issuedMs) / 1_000} s, but it must be between 1 s and a day`,
    );
  if (nowMs >= expiresMs + TOKEN_SKEW_MS) refuseToken('TIME', `the token expired at ${iso(expiresMs)}`);
  const startMs = Math.max(issuedMs, beginsMs);
  if (nowMs < startMs - TOKEN_SKEW_MS) refuseToken('TIME', `the token is not valid before ${iso(startMs)}`);
  return { issuedAt: iso(issuedMs), expiresAt: iso(expiresMs) };
}

const iso = (ms: number): string => new Date(ms).toISOString();

/** Reads whole seconds up to the year 9999. @see https://www.rfc-editor.org/rfc/rfc7519#section-2  NumericDate */
function msOf(name: string, value: unknown): number {
  if (typeof value !== 'number' || !Number.isInteger(value) || value < 0 || value > 253_402_300_799)
    return refuseToken(
      'TIME',
      `the claim ${JSON.stringify(name)} is ${quoteShort(value)}, which is not a time in seconds`,
    );
  return value * 1_000;
}

/** Refuses numbers that a double cannot hold exactly, because rules would see another number than the one that was issued. */
function checkNumbers(value: unknown): void {
  if (
    typeof value === 'number' &&
    (!Number.isFinite(value) || (Number.isInteger(value) && !Number.isSafeInteger(value)))
  )
    refuseToken('CLAIMS', 'a number in the token is too large');
  if (typeof value === 'object' && value !== null)
    for (const item of Object.values(value)) checkNumbers(item);
}

function factsOf(claims: Fields, kind: IssuerKind): JobFacts | undefined {
  if (kind === 'generic') return undefined;
  return kind === 'gitlab' ? gitlabFacts(claims) : githubFacts(claims);
}
