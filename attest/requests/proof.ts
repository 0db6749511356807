// SPDX-License-Identifier: Apache-2.0
// The proof with which a server shows that it holds its record key. It also states the server's current CAs, so a pinned key outlives a CA.
import { verify } from 'node:crypto';
import { orUndefined } from '../../base/error.ts';
import { textAt } from '../../base/json/fields.ts';
import type { Signer } from '../sign/key.ts';

/** The public route that returns the proof. Its parameter is `nonce`. */
export const PROOF_PATH = '/proof';

/** Whether a text is 32 bytes in hex. A stranger chooses the nonce, so the key signs nothing else in its place. */
export const isProofNonce = (text: string): boolean => /^[0-9a-f]{64}$/.test(text);

/** The first line differs from the start of a DSSE envelope and of a JWS, so that a proof never counts as a record. */
const messageOf = (nonce: string, ca: string): Buffer =>
  Buffer.from(`countersign-server/v1\n${nonce}\n${ca}`);

/** Makes the response to a nonce. Rejects with {AttestError} KMS_REFUSED | KMS_UNAVAILABLE */
export async function signProof(nonce: string, ca: string, signer: Pick<Signer, 'sign'>): Promise<object> {
  const signature = (await signer.sign(messageOf(nonce, ca))).toString('base64');
  return { apiVersion: 'countersign.dev/v1alpha1', kind: 'ServerProof', ca, signature };
}

/** The CAs (PEM) of a response, if the key (PEM) has signed them for this nonce. */
export function provenAuthorities(response: unknown, nonce: string, key: string): string | undefined {
  const [ca = '', signature = ''] = [textAt(response, 'ca'), textAt(response, 'signature')];
  const isSigned = orUndefined(() =>
    verify('sha256', messageOf(nonce, ca), key, Buffer.from(signature, 'base64')),
  );
  return isSigned === true ? ca : undefined;
}
