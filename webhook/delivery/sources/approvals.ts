// SPDX-License-Identifier: Apache-2.0
// Keeps the main thread's list of approved sets. The worker thread that verifies change bundles sends only what has changed, and this file
// merges each such update into the complete list.
import { compress, decompress } from '../../../base/compressed.ts';
import type { Approvals, ApprovedObject, ApprovedSet, Order } from '../../../engine/delivery/bundle/set.ts';
import { splitObjectId } from '../../../engine/delivery/ids.ts';
import type { SourcesUpdate } from './messages.ts';

/**
 * Returns a function that merges one update, and returns the complete list or undefined if nothing changed. An unchanged set stays the same
 * object. In an update, `listed` has the digests of all change bundles that still exist, and an undefined set must be dropped.
 */
export function openApprovalsMerger(): (update: SourcesUpdate) => Approvals | undefined {
  const sets = new Map<string, ApprovedSet>();
  /** Successive sets share most of their objects, so each object is stored once. */
  let objects = new Map<string, ApprovedObject>();
  // People's signed permissions to put an earlier set in force again. An update has either all of them, or none if they are unchanged.
  let orders: readonly Order[] | undefined;

  const shared = (id: string, object: ApprovedObject): ApprovedObject => {
    const first = objects.get(object.digest) ?? compressed(id, object);
    objects.set(object.digest, first);
    return first;
  };
  // The objects of an invalid change bundle (`refusal`) may not match their digests, so they are never shared.
  const withShared = (set: ApprovedSet): ApprovedSet =>
    set.refusal
      ? set
      : { ...set, objects: new Map([...set.objects].map(([id, one]) => [id, shared(id, one)])) };

  return (update) => {
    const listed = update.listed && new Set(update.listed);
    const gone = listed === undefined ? [] : [...sets.keys()].filter((digest) => !listed.has(digest));
    for (const [digest, set] of update.sets)
      if (set !== undefined) sets.set(digest, withShared(set));
      else if (sets.has(digest)) gone.push(digest);
    for (const digest of gone) sets.delete(digest);
    if (gone.length > 0) {
      // Rebuilt from the remaining sets, to free the objects that only the dropped sets used.
      objects = new Map();
      for (const set of sets.values())
        if (!set.refusal) for (const one of set.objects.values()) objects.set(one.digest, one);
    }
    const isSame = gone.length === 0 && update.sets.size === 0 && update.orders === undefined;
    orders = update.orders ?? orders;
    return isSame ? undefined : { sets: [...sets.values()], orders: orders ?? [] };
  };
}

/** An object whose JSON stays compressed until somebody reads it. Admissions use the prepared object instead (catalogues.ts). */
function compressed(id: string, { digest, json }: ApprovedObject): ApprovedObject {
  const held = compress(json, `approved ${splitObjectId(id).kind}`);
  return {
    digest,
    get json() {
      return new Uint8Array(decompress(held));
    },
  };
}
