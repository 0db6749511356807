// SPDX-License-Identifier: Apache-2.0
// The public route with which a command verifies the server before it sends a credential: the record key signs the caller's nonce and the CAs.
import type { Request, Response } from 'express';
import { isProofNonce, signProof } from '../../attest/requests/index.ts';
import type { Signer } from '../../attest/sign/key.ts';
import { oneAtATime } from '../../base/async.ts';
import { WebhookError } from '../error.ts';
import { refuse } from '../http/reply.ts';

export interface ProofSettings {
  readonly signer: Pick<Signer, 'sign'>;
  /** The current CAs (PEM). */
  readonly authorities: () => string;
}

const MOST_WAITING = 32;

/** Signs one proof at a time, so that strangers cannot take the capacity of a KMS from the records. */
export function proofRoute({
  signer,
  authorities,
}: ProofSettings): (request: Request, response: Response) => Promise<void> {
  let waiting = 0;
  const inTurn = oneAtATime();
  return async (request, response) => {
    const { nonce } = request.query;
    if (typeof nonce !== 'string' || !isProofNonce(nonce))
      return refuse(
        request,
        response,
        new WebhookError('REQUEST_SHAPE', 'the nonce must be 32 bytes in hex', {
          hint: 'send GET /proof?nonce=HEX',
        }),
      );
    if (waiting >= MOST_WAITING)
      return refuse(
        request,
        response,
        new WebhookError('SERVER_BUSY', `${MOST_WAITING} proofs are waiting`, { hint: 'try again' }),
      );
    waiting += 1;
    const proof = inTurn(() => signProof(nonce, authorities(), signer)).finally(() => {
      waiting -= 1;
    });
    response.set('cache-control', 'no-store').json(await proof);
  };
}
