// SPDX-License-Identifier: Apache-2.0
// Charts often state a namespace for an object whose kind has none. The API server removes it, so requests name the object by another id
// than its set does. This file gives the objects of a set the ids that they have in the cluster.
import { textAt } from '../../base/json/fields.ts';
import type { ApprovedSet } from './bundle/set.ts';
import { idInCluster, isDefinitionId, parseApproved, splitObjectId, withoutNamespace } from './ids.ts';

type SetContent = Pick<ApprovedSet, 'objects' | 'deletes'>;

/** The scope of a custom kind, as its CustomResourceDefinition states it. */
interface KindScope {
  readonly group: string | undefined;
  readonly kind: string | undefined;
  readonly scope: string | undefined;
}

/** The objects and deletes by the ids that requests have. If a set then both applies and deletes an object, the object stays. */
export function contentInCluster({ objects, deletes }: SetContent, idOf = idInCluster): SetContent {
  if ([...objects.keys(), ...deletes].every((id) => idOf(id) === id)) return { objects, deletes };
  const renamed = new Map([...objects].map(([id, object]) => [idOf(id), object]));
  return { objects: renamed, deletes: new Set([...deletes].map(idOf).filter((id) => !renamed.has(id))) };
}

/**
 * The same for custom kinds. The sets that need no change are returned as they are.
 * @param known the scopes that the Project states, and then those of the cluster. The last wins, also over a definition in the set
 */
export function setsInCluster(
  sets: readonly ApprovedSet[],
  known: readonly KindScope[],
): readonly ApprovedSet[] {
  const scopes = scopesByKind(known);
  return sets.map((set) => {
    if (set.refusal !== undefined) return set;
    const own = definedIn(set);
    const content = contentInCluster(set, (id) => {
      const { group, kind } = splitObjectId(id);
      const name = `${group}/${kind}`;
      return (scopes.get(name) ?? own.get(name)) === 'Cluster' ? withoutNamespace(id) : id;
    });
    return content.objects === set.objects ? set : { ...set, ...content };
  });
}

const scopesByKind = (kinds: readonly KindScope[]): ReadonlyMap<string, string | undefined> =>
  new Map(kinds.map(({ group, kind, scope }) => [`${group}/${kind}`, scope]));

/** Definitions are large, so one is parsed only if the set gives a namespace to an object of its group. */
function definedIn({ objects }: ApprovedSet): ReadonlyMap<string, string | undefined> {
  const ids = [...objects.keys()].map(splitObjectId);
  const groups = new Set(ids.filter(({ namespace }) => namespace !== '').map(({ group }) => group));
  const definitions = [...objects]
    .filter(([id]) => isDefinitionId(id) && groups.has(splitObjectId(id).name.replace(/^[^.]*\./, '')))
    .map(([, object]) => parseApproved(object));
  return scopesByKind(
    definitions.map((one) => ({
      group: textAt(one, 'spec', 'group'),
      kind: textAt(one, 'spec', 'names', 'kind'),
      scope: textAt(one, 'spec', 'scope'),
    })),
  );
}
