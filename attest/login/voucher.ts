// SPDX-License-Identifier: Apache-2.0
// A voucher is a server's signed word that the provider published the key of an id token when the server received that token. It travels
// in the signed file, so that the token can be verified offline after the provider has dropped the key. A voucher names one token, so
// a key that leaks later cannot be used with it.
import { hash, type KeyObject } from 'node:crypto';
import { at } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { makeStatement, type Signer, signStatement } from '../sign/index.ts';
import { fixedKeyring, type Keyring } from '../tokens/index.ts';
import type { Trust } from '../trust/index.ts';
import { verifyEnvelope } from '../verify/envelope.ts';

const VOUCHER_TYPE = 'https://countersign.dev/attestation/login-key/v1';

/** A verified id token with the provider's key that signed it. */
export interface VouchedToken {
  readonly idToken: string;
  readonly issuer: string;
  readonly keyId: string;
  readonly key: KeyObject;
}

/** The keys that may vouch, and the environment and time for which they must be trusted. */
export interface VoucherTrust {
  readonly trust: Trust;
  readonly environment: string;
  readonly at: Date;
}

/** Signs a voucher, as a DSSE envelope. Rejects with {AttestError} KMS_REFUSED | KMS_UNAVAILABLE */
export async function signVoucher(
  { idToken, issuer, keyId, key }: VouchedToken,
  signer: Signer,
  now: Date,
): Promise<object> {
  const predicate = {
    issuer,
    key: { ...key.export({ format: 'jwk' }), kid: keyId },
    time: now.toISOString(),
  };
  const subject = { name: 'id token', digest: hash('sha256', idToken) };
  const statement = makeStatement(subject, VOUCHER_TYPE, Buffer.from(JSON.stringify(predicate)));
  const { signatures, ...envelope } = await signStatement(statement, signer);
  return { ...envelope, signatures: [{ keyid: signer.keyId, sig: signatures[0].sig }] };
}

/** The provider's key that a voucher names for this token, or the reason why the voucher does not count. @throws {AttestError} TOKEN_KEYS */
export function vouchedKeyring(
  voucher: unknown,
  { idToken, issuer }: Pick<VouchedToken, 'idToken' | 'issuer'>,
  { trust, ...purpose }: VoucherTrust,
): Keyring | string {
  if (voucher === undefined)
    return "no server has vouched for the provider's key: send the file to the server with countersign publish";
  const verdict = verifyEnvelope(Buffer.from(JSON.stringify(voucher)), trust, {
    ...purpose,
    use: 'record',
    predicateType: VOUCHER_TYPE,
  });
  if (!verdict.ok) return `the voucher for the provider's key is not by the server: ${verdict.reason}`;
  const statement = parseStrict(verdict.value.statement)?.value;
  const [subject]: readonly unknown[] = [at(statement, 'subject')].flat();
  if (
    at(subject, 'digest', 'sha256') !== hash('sha256', idToken) ||
    at(statement, 'predicate', 'issuer') !== issuer
  )
    return 'the server has vouched for another token';
  return fixedKeyring(Buffer.from(JSON.stringify({ keys: [at(statement, 'predicate', 'key')] })));
}
