// SPDX-License-Identifier: Apache-2.0
// Merges one JSON value into another, as Helm merges values and Argo CD patches a template.
import { isObject, type JsonValue } from '../manifest/index.ts';

/** Applies a merge patch (RFC 7386): maps are merged, null deletes a field, and any other value replaces the old one. */
export function patched(base: JsonValue | undefined, patch: JsonValue): JsonValue {
  if (!isObject(patch)) return patch;
  const fields = new Map(Object.entries(isObject(base) ? base : {}));
  for (const [key, value] of Object.entries(patch))
    if (value === null) fields.delete(key);
    else fields.set(key, patched(fields.get(key), value));
  return Object.fromEntries(fields);
}
