// SPDX-License-Identifier: Apache-2.0
// The public route with which a command verifies the server before it sends a credential: the record key signs the caller's nonce and the CAs.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { isProofNonce, signProof } from '../../attest/requests/index.ts';
import type { Signer } from '../../attest/sign/key.ts';
import { oneAtATime } from '../../base/async.ts';
import { queryOf } from '../api/check/caller.ts';
import { WebhookError } from '../error.ts';
import { refuse, sendJson } from '../http/reply.ts';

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
}: ProofSettings): (request: IncomingMessage, response: ServerResponse) => Promise<void> {
  let waiting = 0;
  const inTurn = oneAtATime();
  return async (request, response) => {
    const nonce = queryOf(request).get('nonce') ?? '';
    if (!isProofNonce(nonce))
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
    sendJson(response, 200, JSON.stringify(await proof));
  };
}
