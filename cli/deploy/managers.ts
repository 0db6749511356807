// SPDX-License-Identifier: Apache-2.0
// Takes over the fields that kubectl has written. Server-side apply removes only the fields of its own manager, so a field that the approved
// object lacks would otherwise stay.
import { at, isRecord, listAt, textAt } from '../../base/json/fields.ts';

/** The field manager of `deploy`. */
export const MANAGER = 'countersign';

/** Restarts, labels and annotations keep their managers, because people add them on purpose beside a manifest. */
const KUBECTL =
  /^(?:before-first-apply|kubectl(?:-(?:client-side-apply|last-applied|create|replace|edit|patch|set))?)$/;

/** Joins two sets of fields. A field without children is `{}`, and one with children is marked by the key `.`. */
function union(one: unknown, other: unknown): unknown {
  if (!isRecord(one) || !isRecord(other)) return one ?? other;
  const keys = Object.keys({ ...one, ...other });
  const isMarked = keys.length > 0 && [one, other].some((fields) => Object.keys(fields).length === 0);
  return {
    ...(isMarked && { '.': {} }),
    ...Object.fromEntries(keys.map((key) => [key, union(at(one, key), at(other, key))])),
  };
}

/** The merge patch that gives kubectl's fields to `deploy`, and changes no value. Undefined if kubectl has none. */
export function takeoverPatch(live: unknown): Uint8Array | undefined {
  const entries = listAt(live, 'metadata', 'managedFields');
  const isWhole = (entry: unknown): boolean => at(entry, 'subresource') === undefined;
  const taken = entries.filter((entry) => isWhole(entry) && KUBECTL.test(textAt(entry, 'manager') ?? ''));
  if (taken.length === 0) return undefined;
  const own = entries.filter((entry) => isWhole(entry) && at(entry, 'manager') === MANAGER);
  const joined = [...own, ...taken];
  const entry = {
    ...Object(joined[0]),
    manager: MANAGER,
    operation: 'Apply',
    fieldsV1: joined.map((one) => at(one, 'fieldsV1')).reduce(union),
  };
  const managedFields = [entry, ...entries.filter((one) => !joined.includes(one))];
  const resourceVersion = at(live, 'metadata', 'resourceVersion');
  return Buffer.from(JSON.stringify({ metadata: { resourceVersion, managedFields } }));
}
