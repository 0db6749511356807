// SPDX-License-Identifier: Apache-2.0
// The objects of a world as a server reads them back, without watches.
import { isRecord, textAt } from '../../../base/json/fields.ts';
import {
  type ClusterView,
  isSecretId,
  type StoredObject,
  storedObjectOf,
} from '../../../engine/delivery/drift/index.ts';
import { groupOf } from '../../../engine/schema/table.ts';

export const idOfStored = (object: unknown): string =>
  [
    groupOf(textAt(object, 'apiVersion') ?? ''),
    textAt(object, 'kind'),
    textAt(object, 'metadata', 'namespace'),
    textAt(object, 'metadata', 'name'),
  ].join('/');

/** The objects of each world as they were last read, as a watch keeps them. */
const watched = new WeakMap<object, ReadonlyMap<string, StoredObject>>();

/** @param forbidden the kinds that the server may not read */
export function viewOf(stored: ReadonlyMap<string, object>, forbidden: ReadonlySet<string>): ClusterView {
  const objects = new Map<string, StoredObject>();
  for (const object of stored.values())
    if (isRecord(object))
      objects.set(idOfStored(object), storedObjectOf(object, watched.get(stored)?.get(idOfStored(object))));
  watched.set(stored, objects);
  return {
    read(id) {
      if (isSecretId(id)) return 'unknown';
      return forbidden.has(id.split('/')[1] ?? '') ? 'forbidden' : (objects.get(id) ?? 'absent');
    },
    list: (kind, namespace) =>
      [...objects].filter(([id]) => id.startsWith(`${kind}/${namespace}/`)).map(([, object]) => object),
  };
}
