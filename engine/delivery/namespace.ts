// SPDX-License-Identifier: Apache-2.0
// `helm install --create-namespace` writes a Namespace that no manifest contains, even if it exists. That Namespace has only its name, and
// the label `name` with the same value. This file lets the write pass while an approved set has objects in the namespace.
import { isDeepStrictEqual } from 'node:util';
import { at } from '../../base/json/fields.ts';
import type { AdmittedObject, WriteRequest } from './actor/request.ts';
import { changesOfUpdate } from './compare/index.ts';
import { isDenial, passed } from './findings.ts';
import { isNamespace, splitObjectId } from './ids.ts';
import { GONE } from './timeline/events.ts';
import { validityOf } from './timeline/validity.ts';
import type { DeliveryContext, DeliveryVerdict } from './verdict.ts';

/** Replaces the denial of Helm's write of a Namespace with an allow. Every other verdict stays. */
export function orHelmNamespace(verdict: DeliveryVerdict, context: DeliveryContext): DeliveryVerdict {
  const { request, deliverers } = context;
  if (!isNamespace(request.id) || request.subResource !== undefined || !verdict.findings.some(isDenial))
    return verdict;
  if (!deliverers.some(({ tools = [] }) => tools.includes('helm') || tools.includes('flux'))) return verdict;
  if (!addsOnlyItsName(request) || !hasApprovedObjects(context) || skipsApprovedNamespace(context))
    return verdict;
  return { findings: [passed('helm-namespace', 'Helm creates the namespace of an approved set')] };
}

/** The Namespace that the API server would send for a name alone. */
function bareNamespace(name: string): AdmittedObject {
  const value = {
    ...{ apiVersion: 'v1', kind: 'Namespace' },
    metadata: { name, labels: { 'kubernetes.io/metadata.name': name } },
    spec: { finalizers: ['kubernetes'] },
  };
  return { value, json: Buffer.from(JSON.stringify(value)) };
}

function addsOnlyItsName({ name, object, old = bareNamespace(name) }: WriteRequest): boolean {
  if (object === undefined || at(object.value, 'metadata', 'labels', 'name') !== name) return false;
  // An approved label `name` may have another value, by which network policies select the namespace.
  if (at(old.value, 'metadata', 'labels', 'name') !== undefined) return false;
  const paths = changesOfUpdate(old, object, []).map(({ path }) => path);
  return isDeepStrictEqual(paths, ['/metadata/labels/name']);
}

function hasApprovedObjects({ request, situation, intent }: DeliveryContext): boolean {
  return situation.catalogue.sets.some((set) => {
    const id = [...set.objects.keys()].find((one) => splitObjectId(one).namespace === request.name);
    return id !== undefined && validityOf(set, id, situation, intent).is !== 'refused';
  });
}

/**
 * Whether the write would create a bare Namespace in place of an approved one, which may have labels such as those of Pod Security. Helm 3
 * sends a CREATE for an existing Namespace too, which the API server refuses after the admission.
 */
function skipsApprovedNamespace({ request: { id, old }, situation, intent }: DeliveryContext): boolean {
  const exists = old !== undefined || (situation.timeline.seen.get(id)?.digest ?? GONE) !== GONE;
  return (
    !exists &&
    situation.catalogue
      .listing(id)
      .some((set) => set.objects.has(id) && validityOf(set, id, situation, intent).is !== 'refused')
  );
}
