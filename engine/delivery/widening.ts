// SPDX-License-Identifier: Apache-2.0
// Argo CD updates an RBAC role or binding in two requests. The first, `kubectl auth reconcile`, appends the missing permissions or subjects
// to the stored ones. The second applies the approved object, and so removes the rest. This file recognises the first request, which
// matches no approved object but must pass.
import { listAt, textsAt } from '../../base/json/fields.ts';
import { isSameJson } from './compare/gap.ts';
import type { ExpectedObject } from './compare/index.ts';
import type { DeliveryContext } from './verdict.ts';

const RBAC = /^rbac\.authorization\.k8s\.io\/(?:Cluster)?Role(Binding)?\//;
const RULE_LISTS = ['apiGroups', 'resources', 'resourceNames', 'nonResourceURLs', 'verbs'];

/** Whether a rule is a part of an approved rule. An empty list must be empty in both, because no `resourceNames` means all names. */
const isPartOf = (rule: unknown, approved: unknown): boolean =>
  RULE_LISTS.every((key) => {
    const [given, granted] = [textsAt(rule, key), textsAt(approved, key)];
    return given.length === 0 ? granted.length === 0 : given.every((one) => granted.includes(one));
  });

/** The pointer of the list to which Argo CD appends only entries of the approved object. Undefined for every other request. */
export function widenedList(
  { defaulted }: ExpectedObject,
  { request, deliverers }: DeliveryContext,
): string | undefined {
  const kind = RBAC.exec(request.id);
  if (kind === null || request.old === undefined) return undefined;
  if (!deliverers.some(({ tools }) => tools?.includes('argo-cd'))) return undefined;
  // `kind[1]` is the suffix `Binding`: a role has `rules`, and a binding has `subjects`.
  const [key, fits] = kind[1] === undefined ? ['rules', isPartOf] : ['subjects', isSameJson];
  const [stored, given] = [listAt(request.old.value, key), listAt(request.object?.value, key)];
  const appended = given.slice(stored.length);
  const isWidened =
    appended.length > 0 &&
    isSameJson(given.slice(0, stored.length), stored) &&
    appended.every((one) => listAt(defaulted, key).some((approved) => fits(one, approved)));
  return isWidened ? `/${key}` : undefined;
}
