// SPDX-License-Identifier: Apache-2.0
// Computes the objects that a requested change removes, so that a server can list them as deletes for approvers to sign. The sets in force
// are first reduced to plain values, because a check runs in another thread.
import { textAt } from '../../../base/json/fields.ts';
import { writeHeading } from '../../record/listing.ts';
import type { ObjectSet } from '../../record/set.ts';
import type { ApprovedObject } from '../bundle/set.ts';
import {
  deletedTogetherWith,
  idInCluster,
  isDefinitionId,
  isHook,
  isNamespace,
  parseApproved,
  withoutNamespace,
} from '../ids.ts';
import { ADOPTED, type Situation } from '../situation.ts';
import { replaces, type SetOutline, wantedBy } from './succession.ts';
import { isInForce } from './timeline.ts';

/** A set in force. `objects` has no content. */
export interface HeldSet extends SetOutline {
  /** The objects that the cluster should still have as this set approves them. Hooks are left out: no tool prunes them. */
  readonly held: ReadonlyMap<string, HeldObject>;
}

interface HeldObject {
  /** Whether an annotation tells the deliverer never to delete it. */
  readonly isKept: boolean;
  /** The content of a Namespace or a CustomResourceDefinition, which says what would be deleted with it. */
  readonly container?: ApprovedObject;
}

/** The sets in force of an environment. */
export function heldSetsOf({ catalogue, timeline }: Situation): readonly HeldSet[] {
  return [...timeline.started.keys()]
    .filter((digest) => isInForce(timeline, digest))
    .flatMap(
      (digest) => catalogue.recordsOf(digest).find(({ record }) => timeline.confirmed.has(record)) ?? [],
    )
    .map(({ digest, application, heading, objects, deletes }) => ({
      ...{ digest, deletes, ...(application !== undefined && { application }), ...(heading && { heading }) },
      objects: new Map([...objects].map(([id, object]) => [id, { digest: object.digest }])),
      held: new Map(
        [...objects]
          .filter(([id, object]) => timeline.claims.get(id)?.digest === object.digest && !isHook(object))
          .map(([id, object]) => [
            id,
            { isKept: isKept(object), ...((isNamespace(id) || isDefinitionId(id)) && { container: object }) },
          ]),
      ),
    }));
}

const KEEPING = [
  ['helm.sh/resource-policy', /^\s*keep\s*$/i],
  ['kustomize.toolkit.fluxcd.io/prune', /^disabled$/],
  ['argocd.argoproj.io/sync-options', /\bPrune=false\b/],
] as const;
const kept = new WeakMap<ApprovedObject, boolean>();

function isKept(object: ApprovedObject): boolean {
  const known = kept.get(object);
  if (known !== undefined) return known;
  const value = parseApproved(object);
  const found = KEEPING.some(([key, form]) => form.test(textAt(value, 'metadata', 'annotations', key) ?? ''));
  kept.set(object, found);
  return found;
}

/**
 * The ids of the objects that the earlier sets of an application have, and that a set of version 2 lacks. An object stays if it is marked to
 * be kept, if another application has it too, or if approved objects would be deleted with it.
 * @param isWhole whether every set of the same name is an earlier version. Otherwise only those are that version 1 would replace, so that a
 * pipeline which delivers one application in parts removes no more than before
 */
export function removalsOf(set: ObjectSet, inForce: readonly HeldSet[], isWhole: boolean): readonly string[] {
  const next = outlineOf(set, inForce);
  if (next.objects.size === 0 || next.application === ADOPTED) return [];
  const isEarlier = (one: HeldSet): boolean =>
    isWhole && next.application !== undefined ? one.application === next.application : replaces(next, one);
  const isLacking = (id: string): boolean => wantedBy(next, id) === undefined;
  const others = inForce.filter((one) => !isEarlier(one) && one.application !== ADOPTED);
  const removed = new Map(
    inForce
      .filter(isEarlier)
      .flatMap(({ held }) => [...held])
      .filter(([id, object]) => isLacking(id) && !object.isKept && !others.some(({ held }) => held.has(id))),
  );
  const staying = [...next.objects.keys(), ...inForce.flatMap(({ held }) => [...held.keys()])].filter(
    (id) => !removed.has(id) && !next.deletes.has(id),
  );
  const isEmptied = ([id, { container }]: readonly [string, HeldObject]): boolean => {
    const isInside = container && deletedTogetherWith(id, container);
    return isInside === undefined || !staying.some(isInside);
  };
  // A job may run again after its set has come into force. It must get the same set, or its approvals would no longer count.
  // An object that has been approved again since then stays.
  const repeated = inForce
    .filter((one) => isSame(one, next))
    .flatMap(({ deletes }) => [...deletes])
    .filter((id) => !others.some(({ held }) => held.has(id)));
  return [...new Set([...[...removed].filter(isEmptied).map(([id]) => id), ...repeated])];
}

const isSame = (one: SetOutline, other: SetOutline): boolean =>
  writeHeading(one.heading) === writeHeading(other.heading) &&
  one.objects.size === other.objects.size &&
  [...one.objects].every(([id, { digest }]) => wantedBy(other, id) === digest);

function outlineOf({ heading, entries }: ObjectSet, inForce: readonly HeldSet[]): SetOutline {
  // If a set in force has an object without a namespace, its kind has none, whatever the new manifest states.
  const idOf = (id: string): string => {
    const bare = withoutNamespace(id);
    return inForce.some(({ objects, deletes }) => objects.has(bare) || deletes.has(bare))
      ? bare
      : idInCluster(id);
  };
  return {
    // The digest stays empty, because adding deletes will change it. It must not match a set in force meanwhile.
    digest: '',
    ...(heading && { heading }),
    ...(heading?.application !== undefined && { application: heading.application }),
    objects: new Map(
      entries.flatMap(({ id, digest }) => (digest === undefined ? [] : [[idOf(id), { digest }]])),
    ),
    deletes: new Set(entries.flatMap(({ id, digest }) => (digest === undefined ? [idOf(id)] : []))),
  };
}
