// SPDX-License-Identifier: Apache-2.0
import type { ImageDigest } from '../../attest/image/index.ts';
import { refuseExpired } from '../claims/claims.ts';
import type { Prepared } from '../claims/prepared.ts';
import { type AskedClaims, claimScope } from '../claims/scope.ts';
import { WebhookError } from '../error.ts';
import { failureOf } from '../log.ts';
import type { NamespaceFacts } from './judging.ts';

/**
 * Fetches the attestations of images through the cache of the webhook. It asks for one image at a time, so that admissions keep their
 * place in the queue. An image whose attestations are unknown is named in `unproved`.
 */
export async function claimsAbout(
  images: readonly ImageDigest[],
  asked: AskedClaims,
  { prepared, now }: { readonly prepared: Pick<Prepared, 'ask'>; readonly now: () => Date },
): Promise<NamespaceFacts> {
  const scope = claimScope(asked);
  const claims = new Map<string, readonly string[]>();
  const unproved = new Map<string, string>();
  for (const image of images) {
    try {
      refuseExpired(scope, now());
      const asking = prepared.ask(scope, image);
      const known = asking.known ?? (await asking.done);
      if (known === undefined)
        throw new WebhookError('CLAIMS_PENDING', 'too many attestations are being fetched');
      if ('error' in known) throw known.error;
      claims.set(image.digest, [...new Set([...(claims.get(image.digest) ?? []), ...known.texts])].sort());
    } catch (error) {
      unproved.set(image.digest, failureOf(error).message);
    }
  }
  return { change: { claims, trustDigest: asked.trustDigest }, unproved };
}
