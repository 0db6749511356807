// SPDX-License-Identifier: Apache-2.0
// Verifies a signed statement that is in no log: a bare DSSE envelope by a key of the trust file.

import { verify } from 'node:crypto';
import { decodeAnyBase64 } from '../../base/base64.ts';
import { quoteShort } from '../../base/escape/quote.ts';
import { asString, everyItem, exactFields } from '../../base/json/shape.ts';
import { parseFile } from '../../base/json/strict.ts';
import { PAYLOAD_TYPE, preAuthEncoding } from '../sign/index.ts';
import { isSshKeyLine, STATEMENT_NAMESPACE, verifySshSignature } from '../ssh/index.ts';
import type { KeyUse, LoadedKey, Trust } from '../trust/index.ts';
import { type RefusalCode, refuse, VerificationRefusal } from './refusal.ts';
import { checkKeyTime, trustedKeyFor } from './signer.ts';
import { readStatement, type StatementShape } from './statement.ts';

/** The facts that a valid envelope proves. */
interface VerifiedEnvelope extends StatementShape {
  readonly keyName: string;
  /** The signed bytes. */
  readonly statement: Uint8Array;
}

/** The result of verifying an envelope. A refusal is a verdict, not an error. */
export type EnvelopeVerdict =
  | { readonly ok: true; readonly value: VerifiedEnvelope }
  | { readonly ok: false; readonly code: RefusalCode; readonly reason: string };

/** The requirements for an envelope. */
export interface EnvelopeOptions {
  /** The kind of statement that the key must be trusted to sign, such as `approval`. */
  readonly use: KeyUse;
  readonly predicateType: string;
  /** The environment that the key must be trusted for. Absent: a key for any environment passes. */
  readonly environment?: string;
  /** The time at which the key must be valid. */
  readonly at: Date;
}

const MAX_ENVELOPE_BYTES = 1024 * 1024;

/**
 * Verifies a DSSE envelope with one signature by a trusted key, without any log. `keyid` is only a hint that selects one of the verifier's
 * own keys. `bytes` are untrusted, and no content of theirs makes this function throw.
 * @see https://github.com/secure-systems-lab/dsse/blob/v1.0.2/envelope.md
 */
export function verifyEnvelope(bytes: Uint8Array, trust: Trust, options: EnvelopeOptions): EnvelopeVerdict {
  try {
    return { ok: true, value: check(bytes, trust, options) };
  } catch (error) {
    if (error instanceof VerificationRefusal) return { ok: false, code: error.code, reason: error.message };
    throw error;
  }
}

function check(bytes: Uint8Array, trust: Trust, options: EnvelopeOptions): VerifiedEnvelope {
  const { keyId, payloadType, payload, signature } = readEnvelope(bytes);
  if (payloadType !== PAYLOAD_TYPE) refuse('PAYLOAD_TYPE', `the payload type is ${quoteShort(payloadType)}`);
  const key = trustedKeyFor(keyId, trust, options);
  if (!isSignedBy(key, preAuthEncoding(payloadType, payload), signature))
    refuse('SIGNATURE', `the signature is not by key ${JSON.stringify(key.name)}`);
  checkKeyTime(key, options.at);
  const statement =
    readStatement(payload) ?? refuse('STATEMENT', 'the payload is not an in-toto Statement v1');
  if (statement.predicateType !== options.predicateType)
    refuse('PREDICATE_TYPE', `the statement has the type ${quoteShort(statement.predicateType)}`);
  return { ...statement, keyName: key.name, statement: payload };
}

/** The signature of an SSH key is an SSHSIG. A plain signature of such a key is refused, because it names no purpose. */
function isSignedBy({ key, id, publicKey }: LoadedKey, signed: Buffer, signature: Buffer): boolean {
  if (isSshKeyLine(publicKey))
    return verifySshSignature(signature, signed, STATEMENT_NAMESPACE)?.fingerprint === id;
  return verify(key.asymmetricKeyType === 'ed25519' ? null : 'sha256', signed, key, signature);
}

interface EnvelopeShape {
  readonly keyId: string;
  readonly payloadType: string;
  readonly payload: Buffer;
  readonly signature: Buffer;
}

function readEnvelope(bytes: Uint8Array): EnvelopeShape {
  const value = bytes.length > MAX_ENVELOPE_BYTES ? undefined : parseFile(bytes)?.value;
  const envelope = exactFields(value, ['payload', 'payloadType', 'signatures']);
  const [payloadType, payloadText] = [asString(envelope?.['payloadType']), asString(envelope?.['payload'])];
  const signatures = everyItem(envelope?.['signatures'], 1, (item) => exactFields(item, ['keyid', 'sig']));
  const keyId = asString(signatures?.[0]?.['keyid']);
  const signature = decodeAnyBase64(asString(signatures?.[0]?.['sig']) ?? '');
  const payload = decodeAnyBase64(payloadText ?? '');
  if (payloadType === undefined || keyId === undefined || !payload?.length || !signature?.length)
    return refuse('SHAPE', 'this is not a DSSE envelope with one signature and its key id');
  return { keyId, payloadType, payload, signature };
}
