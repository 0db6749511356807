// SPDX-License-Identifier: Apache-2.0
// Lists the images of a set for its promotion. The check and the webhook both use this list.
import { textAt } from '../../base/json/fields.ts';
import { bytewise } from '../../base/text.ts';
import { type Document, imagesOf } from '../manifest/index.ts';
import type { SetImage } from './facts.ts';

type SetObject = Pick<Document, 'id' | 'value'>;

const LASTING_KINDS =
  /^(?:apps\/[^/]+ (?:Deployment|StatefulSet|DaemonSet|ReplicaSet)|v1 ReplicationController)$/;

/** Whether an object keeps its pods running, unlike a Job or a Pod that is not restarted. */
export function hasLastingPods({ id, value }: SetObject): boolean {
  const kind = `${id?.apiVersion} ${id?.kind}`;
  if (kind === 'v1 Pod') return (textAt(value, 'spec', 'restartPolicy') || 'Always') === 'Always';
  return LASTING_KINDS.test(kind);
}

/** Every image of the objects, each reference once, sorted by reference. */
export function setImagesOf(objects: Iterable<SetObject>): readonly SetImage[] {
  const found = new Map<string, SetImage>();
  for (const object of objects)
    for (const { ref, digest } of imagesOf(object))
      found.set(ref, {
        ...found.get(ref),
        ref,
        ...(digest !== undefined && { digest }),
        ...(hasLastingPods(object) && { isLasting: true }),
      });
  return [...found.values()].sort((a, b) => bytewise(a.ref, b.ref));
}
