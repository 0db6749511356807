// SPDX-License-Identifier: Apache-2.0
// An issuer of id tokens with a key of its own. The example has two: one for jobs and one for people.
import { createPublicKey, randomUUID } from 'node:crypto';
import { readSigningKey, signJws } from '../../../attest/jws.ts';

export interface Issuer {
  /** The public key as a JSON Web Key Set. */
  readonly jwks: object;
  /** Signs claims as a token that is valid for ten minutes. */
  issue(claims: object, now: Date): Promise<string>;
}

const KEY_ID = 'example';
const VALID_SECONDS = 600;

/** @throws {AttestError} KEY_UNREADABLE | KEY_KIND */
export function openIssuer(privateKeyPem: string): Issuer {
  const key = readSigningKey(Buffer.from(privateKeyPem));
  const jwk = createPublicKey(key.key).export({ format: 'jwk' });
  return {
    jwks: { keys: [{ ...jwk, kid: KEY_ID, alg: key.algorithm, use: 'sig' }] },
    issue(claims, now) {
      const iat = Math.floor(now.getTime() / 1000);
      const payload = { ...claims, iat, exp: iat + VALID_SECONDS, jti: randomUUID() };
      return signJws(Buffer.from(JSON.stringify(payload)), key, KEY_ID);
    },
  };
}
