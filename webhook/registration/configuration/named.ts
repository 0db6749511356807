// SPDX-License-Identifier: Apache-2.0
// Protects single objects without a namespace: the APIServices and custom objects that approved sets name. The API server compares the
// names itself, so other objects of these kinds pass, also while the webhook is down. Nodes and networks depend on such objects.
import { bytewise } from '../../../base/text.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import type { Environment } from '../../../engine/config/project.ts';
import { splitObjectId } from '../../../engine/delivery/ids.ts';
import { isProtectedByName } from '../../../engine/delivery/reach.ts';
import { celList, IS_DELETE, isSubresource, type MatchCondition, withName } from './cel.ts';
import { isKindAmong, type KindReference } from './kinds.ts';
import { CHANGES, type ResourceRule } from './rules.ts';
import { statusRuleOf } from './subresources.ts';

/** An object that an approved set applies or deletes, and the environment of that set. */
export interface ApprovedName {
  readonly id: string;
  readonly environment: string;
}

/** If several environments name one object, the one with the lowest rank gets it. */
const rankOf = ({ tier }: Environment): number => (tier === 'production' ? 0 : 1);

/**
 * The objects that are protected by name, each with its environment, ordered by id. A protected `clusterScoped` environment gets them all.
 * Otherwise a set of staging could take an object away from its approvers by naming it.
 * @param wholeKinds the kinds whose objects all belong to the protected `clusterScoped` environment
 */
export function namedObjectsOf(
  approved: readonly ApprovedName[],
  environments: readonly Environment[],
  wholeKinds: readonly KindReference[] = [],
): ReadonlyMap<string, string> {
  const candidates = approved.filter(({ id }) => {
    const object = splitObjectId(id);
    const isWhole = object.kind !== 'APIService' && isKindAmong(wholeKinds, object);
    return object.namespace === '' && isProtectedByName(object) && !isWhole;
  });
  const named = new Map<string, string>();
  const guarded = environments.filter(isProtected).sort((a, b) => rankOf(a) - rankOf(b));
  const owner = guarded.find(({ clusterScoped }) => clusterScoped === true);
  for (const { name } of guarded)
    for (const { id, environment } of candidates)
      if (environment === name && !named.has(id)) named.set(id, owner?.name ?? name);
  return new Map([...named].sort(([a], [b]) => bytewise(a, b)));
}

/** An API server refuses a CEL expression of more than 100,000 characters. */
const MOST_CHARACTERS = 80_000;

/** Whether an entry of `webhooks` is one of those for named objects. */
export const isNamedWebhook = (name: string | undefined): boolean => name?.startsWith('named-') === true;

/** The rules and the condition of each entry of `webhooks` for these objects. One entry holds about a thousand names. */
export function selectionsOf(
  ids: readonly string[],
): readonly { readonly rules: readonly ResourceRule[]; readonly condition: MatchCondition }[] {
  let characters = 0;
  const parts = Map.groupBy(ids, (id) => {
    characters += celList([id]).length + 2;
    return Math.floor(characters / MOST_CHARACTERS);
  });
  return [...parts.values()].map((part) => ({ rules: rulesOf(part), condition: conditionOf(part) }));
}

/** The rules name only groups. A set may bring its own definition, whose resource is unknown until the cluster serves it. */
function rulesOf(ids: readonly string[]): readonly ResourceRule[] {
  const groups = [...new Set(ids.map((id) => splitObjectId(id).group))];
  const why = 'the groups of the objects that approved sets name';
  return [
    { why, groups, resources: ['*', '*/scale'], operations: CHANGES, scope: 'Cluster' },
    { ...statusRuleOf({ groups, resources: ['*'] }), scope: 'Cluster' },
  ];
}

/** When a whole collection is deleted, the requests have no name, so it is read from the stored object. */
const NAME = `(${IS_DELETE} ? oldObject.metadata.name : has(request.name) ? request.name : '')`;

/** A write to the subresource `scale` has the kind Scale, so only its group and name are compared. */
const conditionOf = (ids: readonly string[]): MatchCondition => ({
  why: 'objects that no approved set names',
  name: 'named-by-an-approved-set',
  expression: withName(
    celList(ids),
    `${isSubresource('scale')} ? n.exists(i, i.startsWith(request.resource.group + '/') && i.endsWith('//' + request.name)) : request.resource.group + '/' + request.kind.kind + '//' + ${NAME} in n`,
  ),
});
