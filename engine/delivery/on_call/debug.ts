// SPDX-License-Identifier: Apache-2.0
// Checks the containers that `kubectl debug` adds to a pod. They must run a listed image, and reach no further than that pod.
import { at, isRecord, listAt, textAt } from '../../../base/json/fields.ts';
import { parseReference } from '../../manifest/index.ts';
import type { WriteRequest } from '../actor/index.ts';
import { isSameJson } from '../compare/gap.ts';
import { type DeliveryFinding, denied } from '../findings.ts';

type Allowed = Readonly<Record<string, (value: unknown) => boolean>>;

const ANY = (): boolean => true;
const every =
  (allows: (element: unknown) => boolean) =>
  (list: unknown): boolean =>
    Array.isArray(list) && list.every(allows);

/** The keys of an object that are not listed, or whose values are not allowed. */
const refusedKeys = (fields: unknown, allowed: Allowed): readonly string[] =>
  Object.entries(isRecord(fields) ? fields : {})
    .filter(([key, value]) => !Object.hasOwn(allowed, key) || allowed[key]?.(value) !== true)
    .map(([key]) => key);

const only =
  (allowed: Allowed) =>
  (fields: unknown): boolean =>
    refusedKeys(fields, allowed).length === 0;

/** The capabilities of kubectl's profiles `general` and `netadmin`. The rules may still deny them. */
const CAPABILITIES: readonly unknown[] = ['SYS_PTRACE', 'NET_ADMIN', 'NET_RAW'];

/** The fields of a debug container. Privileges would reach the node, and mounts and references could read any Secret of the namespace. */
const FIELDS: Allowed = {
  ...{ name: ANY, image: ANY, imagePullPolicy: ANY, targetContainerName: ANY, resources: ANY },
  ...{ command: ANY, args: ANY, workingDir: ANY, stdin: ANY, stdinOnce: ANY, tty: ANY },
  ...{ terminationMessagePath: ANY, terminationMessagePolicy: ANY },
  env: every(only({ name: ANY, value: ANY })),
  securityContext: only({
    ...{ runAsNonRoot: ANY, runAsUser: ANY, runAsGroup: ANY },
    ...{ allowPrivilegeEscalation: ANY, readOnlyRootFilesystem: ANY },
    privileged: (value) => value === false,
    seccompProfile: (profile) => at(profile, 'type') === 'RuntimeDefault',
    capabilities: only({ drop: ANY, add: every((name) => CAPABILITIES.includes(name)) }),
  }),
};

/** Whether an image is in the repository of an entry, or in one below it. An entry with a tag or a digest allows only that image. */
function isImageOf(entry: string, image: string): boolean {
  const [listed, given] = [parseReference(entry), parseReference(image)];
  if (given.registry === '' || given.registry !== listed.registry) return false;
  if (listed.digest !== undefined)
    return given.repository === listed.repository && given.digest === listed.digest;
  // A runtime ignores the tag of a reference that also has a digest.
  if (listed.tag !== undefined) return isSameJson(given, listed);
  return `${given.repository}/`.startsWith(`${listed.repository}/`);
}

/** A debug container shares these with its pod. As root, it could then stop the node's processes or change its network. */
const NODE_NAMESPACES = ['hostPID', 'hostNetwork', 'hostIPC'];

/** The denials of the ephemeral containers that a request adds. Empty if all of them are allowed. */
export function debugFaults(
  { old, object }: WriteRequest,
  images: readonly string[],
): readonly DeliveryFinding[] {
  const shared = NODE_NAMESPACES.find((key) => at(object?.value, 'spec', key) === true);
  if (shared !== undefined) {
    const message = `onCall does not allow debug in a pod with ${shared}, because the container would reach the node`;
    return [denied('on-call', { message, remedy: 'use kubectl exec, or a break-glass' }, `/spec/${shared}`)];
  }
  const stored = listAt(old?.value, 'spec', 'ephemeralContainers');
  return listAt(object?.value, 'spec', 'ephemeralContainers').flatMap((container, index) => {
    if (stored.some((one) => isSameJson(one, container))) return [];
    const place = `/spec/ephemeralContainers/${index}`;
    const image = textAt(container, 'image') ?? '';
    const foreign = {
      message: `onCall does not allow debug with image ${JSON.stringify(image)}`,
      remedy: `use an image of its debugImages: ${images.join(', ')}`,
    };
    const tooWide = (key: string) => ({
      message: `onCall does not allow debug with this ${JSON.stringify(key)}`,
      remedy: 'start the container without privileges, mounts and references, as --profile=restricted does',
    });
    return [
      ...(images.some((entry) => isImageOf(entry, image))
        ? []
        : [denied('on-call', foreign, `${place}/image`)]),
      ...refusedKeys(container, FIELDS).map((key) => denied('on-call', tooWide(key), `${place}/${key}`)),
    ];
  });
}
