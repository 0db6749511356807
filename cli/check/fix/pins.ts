// SPDX-License-Identifier: Apache-2.0
// For `check --fix`: resolves image tags to digests at their registries. Rego cannot use the network, so a rule only offers the operation
// `pin`, which becomes a `replace` here.

import { AttestError } from '../../../attest/error.ts';
import { type RegistryAccess, resolveTag } from '../../../attest/oci/index.ts';
import { parsePointer } from '../../../base/json/pointer.ts';
import { type FixOperation, valueAt } from '../../../engine/fix/index.ts';
import { type Document, imagesOf, parseReference, type Reference } from '../../../engine/manifest/index.ts';
import type { FixOffer, UnappliedFix } from './offers.ts';

/** Returns the reference of an image with its digest, or the reason why there is none. */
export type ImagePinner = (ref: string) => Promise<{ readonly pinned: string } | { readonly reason: string }>;

/** Resolves each reference once, with one request at a time to each registry. An unreachable registry is not tried again. */
export function openImagePinner(access: () => RegistryAccess): ImagePinner {
  const known = new Map<string, ReturnType<ImagePinner>>();
  const turns = new Map<string, Promise<unknown>>();
  const unreachable = new Map<string, string>();
  const resolve = async (
    ref: string,
    { registry, repository, tag = 'latest' }: Reference,
  ): ReturnType<ImagePinner> => {
    const before = unreachable.get(registry);
    if (before !== undefined) return unpinned(ref, before);
    try {
      const digest = await resolveTag({ registry: registry.toLowerCase(), repository, tag }, access());
      return { pinned: `${ref}@${digest}` };
    } catch (error) {
      if (!(error instanceof AttestError)) throw error;
      const { code, message, hint } = error;
      const why = hint === undefined ? message : `${message} (${hint})`;
      if (code === 'REGISTRY_UNAVAILABLE' || code === 'REGISTRY_ADDRESS') unreachable.set(registry, why);
      return unpinned(ref, why);
    }
  };
  return (ref) => {
    const reference = parseReference(ref);
    const { registry, digest } = reference;
    if (registry === '' || digest !== undefined)
      return Promise.resolve({ reason: `${JSON.stringify(ref)} is not an image with a tag` });
    const result =
      known.get(ref) ?? (turns.get(registry) ?? Promise.resolve()).then(() => resolve(ref, reference));
    if (!known.has(ref)) turns.set(registry, result);
    known.set(ref, result);
    return result;
  };
}

const unpinned = (ref: string, why: string): { readonly reason: string } => ({
  reason: `no digest of ${JSON.stringify(ref)}: ${why}`,
});

/** Replaces each `pin` of a fix with the pinned reference. */
export async function resolvePins(offer: FixOffer, pin: ImagePinner): Promise<FixOffer | UnappliedFix> {
  const fix: FixOperation[] = [];
  for (const operation of offer.fix) {
    if (operation.op !== 'pin') {
      fix.push(operation);
      continue;
    }
    const ref = imageAt(offer.document, operation.path);
    const result =
      ref === undefined
        ? { reason: `${operation.path} is not the whole reference of an image: add the digest by hand` }
        : await pin(ref);
    if ('reason' in result) return { finding: offer.finding, reason: result.reason };
    fix.push({ op: 'replace', path: operation.path, value: result.pinned });
  }
  return { ...offer, fix };
}

/** The image reference at a path. Custom kinds may write the parts of an image in several places, which only a person can pin. */
function imageAt(document: Document, path: string): string | undefined {
  const image = imagesOf(document).find((one) => one.path === path);
  const written = valueAt(document.value, parsePointer(path));
  return image !== undefined && written === image.ref ? image.ref : undefined;
}
