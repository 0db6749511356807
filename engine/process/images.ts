// SPDX-License-Identifier: Apache-2.0
// Lists the images of a set for its promotion. The check and the webhook both use this list.
import { isRecord } from '../../base/json/fields.ts';
import { bytewise } from '../../base/text.ts';
import { keepsPods } from '../delivery/drift/pods.ts';
import { hasHookAnnotation } from '../delivery/ids.ts';
import { type Document, imagesOf } from '../manifest/index.ts';
import type { SetImage } from './facts.ts';

type SetObject = Pick<Document, 'id' | 'value'>;

/**
 * Whether an object keeps its pods running, unlike a Job or a Pod that is a hook. The server that signs a run asks this too. A Deployment
 * counts even as a hook, or an annotation would spare its pods from being ready.
 */
export const hasLastingPods = (value: unknown): boolean =>
  isRecord(value) && keepsPods(value) && !(value['kind'] === 'Pod' && hasHookAnnotation(value));

/** Every image of the objects, each reference once, sorted by reference. */
export function setImagesOf(objects: Iterable<SetObject>): readonly SetImage[] {
  const found = new Map<string, SetImage>();
  for (const object of objects)
    for (const { ref, digest } of imagesOf(object))
      found.set(ref, {
        ...found.get(ref),
        ref,
        ...(digest !== undefined && { digest }),
        ...(hasLastingPods(object.value) && { isLasting: true }),
      });
  return [...found.values()].sort((a, b) => bytewise(a.ref, b.ref));
}
