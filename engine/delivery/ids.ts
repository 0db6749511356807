// SPDX-License-Identifier: Apache-2.0
// Classifies an approved object by its id and its content: hook, Job, workload, Namespace or CustomResourceDefinition. The delivery check
// treats these specially when one approved set replaces another.
import { textAt } from '../../base/json/fields.ts';
import { parseJsonBytes } from '../../base/json/parse.ts';
import { kindOf, kindsOfGroup } from '../schema/table.ts';
import type { ApprovedObject } from './bundle/set.ts';

/** The parts of `<group>/<Kind>/<namespace>/<name>`. A name may contain a slash, although Kubernetes refuses most such names. */
export function splitObjectId(id: string): { group: string; kind: string; namespace: string; name: string } {
  const [group = '', kind = '', namespace = '', ...name] = id.split('/');
  return { group, kind, namespace, name: name.join('/') };
}

const clusterKinds = new Map<string, readonly string[]>();

function clusterKindsOf(group: string): readonly string[] {
  const kinds =
    clusterKinds.get(group) ??
    kindsOfGroup(group).flatMap(({ apiVersion, kind }) =>
      kindOf(apiVersion, kind)?.isNamespaced ? [] : [kind],
    );
  clusterKinds.set(group, kinds);
  return kinds;
}

/**
 * The id under which the cluster knows a listed object. Charts often state a namespace for a built-in kind that has none, such as a
 * ClusterRole. The listing keeps that namespace, but the API server removes it.
 */
export function idInCluster(id: string): string {
  const { group, kind, namespace } = splitObjectId(id);
  return namespace !== '' && clusterKindsOf(group).includes(kind) ? withoutNamespace(id) : id;
}

/** The id that an object has in the cluster if its kind has no namespace. For a custom kind, scopes.ts finds out whether that is so. */
export function withoutNamespace(id: string): string {
  const { group, kind, name } = splitObjectId(id);
  return [group, kind, '', name].join('/');
}

export const isNamespace = (id: string): boolean => id.startsWith('/Namespace//');

export const isDefinitionId = (id: string): boolean =>
  id.startsWith('apiextensions.k8s.io/CustomResourceDefinition//');

export const isJob = (id: string): boolean => id.startsWith('batch/Job/');

const WORKLOAD =
  /^(?:apps\/(?:Deployment|StatefulSet|DaemonSet)|batch\/CronJob|argoproj\.io\/Rollout|serving\.knative\.dev\/Service)\//;

/** Whether an object is a lasting workload. An application is recognised by these. */
export const isWorkload = (id: string): boolean => WORKLOAD.test(id);

export const parseApproved = ({ json }: ApprovedObject): unknown => parseJsonBytes(json);

/** Recognises the objects that Kubernetes deletes together with a Namespace or a definition. Undefined for every other object. */
export function deletedTogetherWith(
  id: string,
  object: ApprovedObject,
): ((other: string) => boolean) | undefined {
  if (isNamespace(id)) return (other) => splitObjectId(other).namespace === splitObjectId(id).name;
  if (!isDefinitionId(id)) return undefined;
  const definition = parseApproved(object);
  const prefix = `${textAt(definition, 'spec', 'group')}/${textAt(definition, 'spec', 'names', 'kind')}/`;
  return (other) => other.startsWith(prefix);
}

const HOOKS = ['helm.sh/hook', 'argocd.argoproj.io/hook'];

export const hasHookAnnotation = (value: unknown): boolean =>
  HOOKS.some((key) => textAt(value, 'metadata', 'annotations', key) !== undefined);

const hooks = new WeakMap<ApprovedObject, boolean>();

/** Whether an approved object is a hook of Helm or Argo CD. These tools create a hook only in some operations, and delete it again. */
export function isHook(object: ApprovedObject): boolean {
  const known = hooks.get(object);
  if (known !== undefined) return known;
  const found = hasHookAnnotation(parseApproved(object));
  hooks.set(object, found);
  return found;
}
