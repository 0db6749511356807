// SPDX-License-Identifier: Apache-2.0
// The signature with which one server asks another. The record key signs the same message as a person's SSH key does, whose first line
// differs from the start of a DSSE envelope.
import { type KeyObject, randomBytes, verify } from 'node:crypto';
import { orUndefined } from '../../base/error.ts';
import type { Signer } from '../sign/key.ts';
import {
  bodyDigest,
  READ_VALID_MS,
  readRequestSignature,
  requestMessage,
  signatureHeader,
} from './signature.ts';

/** The scheme of the header Authorization. */
export const SERVER_SCHEME = 'Countersign-Server';

/** A POST to the server with the record key `serverKey` (SPKI DER). */
interface ServerPost {
  readonly serverKey: Uint8Array;
  readonly path: string;
  readonly now: Date;
}

/** The value of the header Authorization. Rejects with {AttestError} KMS_REFUSED | KMS_UNAVAILABLE */
export async function signServerRequest(
  { now, ...post }: ServerPost,
  body: Uint8Array | undefined,
  signer: Pick<Signer, 'sign'>,
): Promise<string> {
  const fields = {
    ...{
      time: Math.floor(now.getTime() / 1000),
      nonce: randomBytes(16).toString('hex'),
      digest: bodyDigest(body),
    },
  };
  const signature = await signer.sign(requestMessage({ ...fields, ...post, method: 'POST' }));
  return signatureHeader(fields, signature, SERVER_SCHEME);
}

/** The key among these that has signed a header recently, and the digest of the body that it has signed. */
export function serverOfRequest<Key extends { readonly key: KeyObject }>(
  header: string,
  { now, ...post }: ServerPost,
  keys: readonly Key[],
): { readonly signer: Key; readonly digest: string } | undefined {
  const stated = readRequestSignature(header, SERVER_SCHEME);
  if (stated === undefined || Math.abs(now.getTime() - stated.time * 1000) > READ_VALID_MS) return undefined;
  const message = requestMessage({ ...stated, ...post, method: 'POST' });
  const signer = keys.find(({ key }) => orUndefined(() => verify('sha256', message, key, stated.signature)));
  return signer && { signer, digest: stated.digest };
}
