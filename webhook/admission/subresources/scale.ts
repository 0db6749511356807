// SPDX-License-Identifier: Apache-2.0
// `kubectl scale` and autoscalers send a Scale, which holds little more than the number of replicas. Rules about replicas must also see the
// workload that is scaled. This file reads that workload, but only if a rule needs it.

import { at, listAt, textAt } from '../../../base/json/fields.ts';
import { pluralOf } from '../../../engine/delivery/reach.ts';
import type { ScaledObject } from '../../../engine/evaluate/change.ts';
import { REACH } from '../../../engine/policy/reads/reach.ts';
import { ClusterError } from '../../../kube/error.ts';
import { kindOfRule } from '../../registration/configuration/kinds.ts';
import type { ParsedReview } from '../review.ts';
import { missingObject, type RequestResource, resourceOf, type StoredObjectReader } from './reading.ts';

const DEFINITIONS = { apiVersion: 'apiextensions.k8s.io/v1', resource: 'customresourcedefinitions' };

/**
 * Returns the workload behind a Scale, for the evaluator to run the rules about replicas on:
 * - `{}` if no rule needs it.
 * - The stored object as JSON. For a custom resource, `field` is the path of its replicas.
 * - A stand-in with only its kind and name (`isPartial`), if it cannot be read or only a rule about the Scale itself applies.
 * Rejects with {ClusterError} CLUSTER_* if it cannot be read and the rules need more than the number of replicas.
 * @param kinds the Kubernetes kinds that the rules apply to, mixed with markers. `REACH.replicas`: a rule reads the number of replicas.
 * `REACH.scaledObject`: it reads other fields too. `REACH.scale`: a rule is about the Scale itself. `REACH.everyKind`: any kind matches.
 */
export async function scaledOf(
  review: ParsedReview,
  kinds: readonly string[],
  read: StoredObjectReader,
): Promise<ScaledObject> {
  const isScaleNamed = kinds.includes(REACH.scale);
  if (!isScaleNamed && !kinds.includes(REACH.replicas)) return {};
  const resource = resourceOf(review.change);
  // The names of the kinds, without the markers.
  const named = kinds.flatMap((one) => kindOfRule(one)?.kind ?? []);
  // The request names only the resource (`deployments`). Until its CRD is read, the kind of a custom resource is guessed from that.
  const guessed = resource.kind ?? named.find((one) => pluralOf(one) === resource.resource);
  // The webhook always receives workloads, so a rule about pod templates covers them without naming their kinds.
  const isWorkload =
    resource.kind !== undefined || `${resource.group}/${resource.resource}` === 'argoproj.io/rollouts';
  // Whether the rules about replicas apply to the scaled object.
  const isCovered = (kind: string | undefined): boolean =>
    isWorkload || kinds.includes(REACH.everyKind) || named.includes(kind ?? '');
  // The stand-in for the stored object, with only its kind and name.
  const partial = (kind = resource.resource): ScaledObject => {
    const metadata = { name: review.name, namespace: review.namespace };
    const object = JSON.stringify({ apiVersion: resource.apiVersion, kind, metadata });
    return isCovered(kind) || isScaleNamed
      ? { object, isPartial: true, ...(isScaleNamed && { isScaleNamed }) }
      : {};
  };
  let kind = guessed;
  try {
    const defined = resource.kind === undefined ? await definitionOf(resource, read) : undefined;
    kind = defined?.kind ?? guessed;
    if (!isCovered(kind)) return partial(kind);
    const stored = await read(resource, review);
    if (stored === undefined) throw missingObject(resource.resource, review);
    const field = defined?.field;
    return { object: JSON.stringify(stored), ...(field && { field }), ...(isScaleNamed && { isScaleNamed }) };
  } catch (error) {
    if (!(error instanceof ClusterError) || (isCovered(kind) && kinds.includes(REACH.scaledObject)))
      throw error;
    return partial(kind);
  }
}

/**
 * The kind of a custom resource and the path of its replicas field, from its CRD: `.spec.size` gives `['spec', 'size']`. Both are undefined
 * for a resource of an extension API server, which has no CRD.
 */
async function definitionOf({ group, apiVersion, resource }: RequestResource, read: StoredObjectReader) {
  const spec = at(await read(DEFINITIONS, { name: `${resource}.${group}` }), 'spec');
  const version = listAt(spec, 'versions').find((one) => `${group}/${textAt(one, 'name')}` === apiVersion);
  const path = textAt(version, 'subresources', 'scale', 'specReplicasPath');
  return { kind: textAt(spec, 'names', 'kind'), field: path?.split('.').slice(1) };
}
