// SPDX-License-Identifier: Apache-2.0
// Writes and verifies a signature by login, with which a person signs a statement without owning a key. The evidence is the statement
// together with an OIDC id token whose nonce is the digest of that statement.

import { hash } from 'node:crypto';
import { decodeAnyBase64 } from '../../base/base64.ts';
import { at } from '../../base/json/fields.ts';
import { parseFile } from '../../base/json/strict.ts';
import { PAYLOAD_TYPE } from '../sign/index.ts';
import { readCompact } from '../tokens/compact.ts';
import { type TokenIssuer, type VerifiedToken, verifyToken } from '../tokens/index.ts';
import { TokenRefusal } from '../tokens/refusal.ts';
import { type VoucherTrust, vouchedKeyring } from './voucher.ts';

/** The media type of a statement that a person signed by logging in. */
const LOGIN_MEDIA_TYPE = 'application/vnd.countersign.login+json;version=1';

/** The longest id token of a person. It is longer than a job's, because a provider may list hundreds of groups in it. */
export const MAX_LOGIN_CHARACTERS = 128 * 1024;

const MAX_BYTES = 512 * 1024;
/** The longest time from making the statement to issuing the token. In between, the person types their password. */
const MAX_LATE_MS = 15 * 60_000;
const SKEW_MS = 60_000;
/** Microsoft Entra ID dates its tokens five minutes back. The nonce proves that the token was made after the statement. */
const MAX_EARLY_MS = 5 * 60_000 + SKEW_MS;

/** The result of verifying the evidence of a login. */
export type LoginVerdict =
  | {
      readonly ok: true;
      readonly issuer: string;
      readonly subject: string;
      /** The signed statement. */
      readonly payload: Uint8Array;
      readonly idToken: string;
      readonly token: VerifiedToken;
    }
  | { readonly ok: false; readonly reason: string };

/** The nonce that ties a token to exactly these bytes. */
export const nonceOf = (payload: Uint8Array): string => hash('sha256', payload, 'base64url');

/** Whether a file claims to be evidence of a login; this proves nothing. */
export function isLogin(bytes: Uint8Array): boolean {
  return bytes.length <= MAX_BYTES && at(parseFile(bytes)?.value, 'mediaType') === LOGIN_MEDIA_TYPE;
}

/** Writes the evidence: the statement and the token that was issued for it, and the server's voucher if there is one. */
export function loginEvidence(payload: Uint8Array, idToken: string, voucher?: object): string {
  return `${JSON.stringify({
    mediaType: LOGIN_MEDIA_TYPE,
    payloadType: PAYLOAD_TYPE,
    payload: Buffer.from(payload).toString('base64'),
    idToken,
    voucher,
  })}\n`;
}

/**
 * Verifies that a person logged in to sign exactly these bytes. Verification works offline, even years after the login. It uses the stored
 * keys of the issuer, or else the key in the server's voucher. The time in the token must match the time in the statement. Malformed
 * evidence gives a refusal, never an exception.
 *
 * A token stays valid as long as its keys are stored. To stop accepting a person's signatures, remove the person from `people`.
 * @param statedAt reads the time from the statement
 * @throws {AttestError} TOKEN_KEYS if the keys cannot be loaded
 */
export async function verifyLogin(
  bytes: Uint8Array,
  issuer: Omit<TokenIssuer, 'keyring'> & { readonly keyring: TokenIssuer['keyring'] | VoucherTrust },
  { statedAt, now }: { readonly statedAt: (payload: Uint8Array) => Date; readonly now: Date },
): Promise<LoginVerdict> {
  const evidence = bytes.length > MAX_BYTES ? undefined : parseFile(bytes)?.value;
  const [mediaType, payloadType, encoded, idToken] = ['mediaType', 'payloadType', 'payload', 'idToken'].map(
    (name) => at(evidence, name),
  );
  const payload = typeof encoded === 'string' ? decodeAnyBase64(encoded) : undefined;
  const voucher = at(evidence, 'voucher');
  const isExact =
    Object.keys(Object(evidence)).length === (voucher === undefined ? 4 : 5) &&
    mediaType === LOGIN_MEDIA_TYPE;
  if (!isExact || payloadType !== PAYLOAD_TYPE || payload === undefined || typeof idToken !== 'string')
    return refusal('this is not evidence of a login with a statement and its token');
  const issuedMs = issuedAt(idToken);
  if (typeof issuedMs === 'string') return refusal(issuedMs);
  if (issuedMs > now.getTime() + SKEW_MS) return refusal('its token was issued in the future');
  const keyring =
    'keyOf' in issuer.keyring
      ? issuer.keyring
      : vouchedKeyring(voucher, { idToken, issuer: issuer.issuer }, issuer.keyring);
  if (typeof keyring === 'string') return refusal(keyring);
  // The token expired long ago, so it is verified as of the time at which it was issued.
  const verdict = await verifyToken(
    idToken,
    [{ ...issuer, keyring, allowsOtherAudiences: true }],
    new Date(issuedMs),
    MAX_LOGIN_CHARACTERS,
  );
  if (!verdict.ok) return refusal(verdict.reason);
  const { claims, issuer: name, subject } = verdict.token;
  if (claims['nonce'] !== nonceOf(payload))
    return refusal('its token was issued for something else: the nonce is not the digest of the statement');
  const lateMs = issuedMs - statedAt(payload).getTime();
  if (lateMs < -MAX_EARLY_MS)
    return refusal(
      'its token is dated more than 6 minutes before the statement: check the clocks of the signer and the provider',
    );
  if (!(lateMs <= MAX_LATE_MS))
    return refusal('its token was not issued within 15 minutes after the statement was made');
  return { ok: true, issuer: name, subject, payload, idToken, token: verdict.token };
}

const refusal = (reason: string): LoginVerdict => ({ ok: false, reason });

/** The time at which a token was issued according to itself, in milliseconds, or the reason why there is none. */
function issuedAt(token: string): number | string {
  try {
    const { iat } = readCompact(token, MAX_LOGIN_CHARACTERS).payload;
    return typeof iat === 'number' && Number.isSafeInteger(iat)
      ? iat * 1000
      : 'its token does not state when it was issued';
  } catch (error) {
    if (error instanceof TokenRefusal) return error.message;
    throw error;
  }
}
