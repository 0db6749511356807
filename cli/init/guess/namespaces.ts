// SPDX-License-Identifier: Apache-2.0
// For `init`: guesses the kubectl context, the namespaces and the cluster of one environment.

import { tierOf } from '../../../project/discover/tiers.ts';
import type { KubeContext } from '../kubeconfig.ts';
import type { NamedEnvironment } from './environments.ts';
import type { ObjectHints } from './repository.ts';

const NAMESPACE = /^[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?$/;
const CLUSTER = /^[A-Za-z0-9](?:[-._A-Za-z0-9]{0,251}[A-Za-z0-9])?$/;

/** The context of kubectl, if it fits only this environment: its name states this tier, or no tier and there is one environment. */
export function contextFor(
  { tier }: NamedEnvironment,
  all: readonly NamedEnvironment[],
  context: KubeContext | undefined,
): KubeContext | undefined {
  if (context === undefined) return undefined;
  const stated = tierOf(context.name);
  const rivals = stated === undefined ? all : all.filter((one) => one.tier === tier);
  return (stated ?? tier) === tier && rivals.length === 1 ? context : undefined;
}

/**
 * Lists the namespaces of these objects. If the objects name exactly one namespace, it also counts for objects that name none. Otherwise
 * objects without a namespace count for the namespace of the kubectl context.
 */
export function namespacesOf(
  objects: readonly ObjectHints[],
  context: KubeContext | undefined,
): readonly string[] {
  const named = new Set(
    objects.flatMap(({ namespaces }) => namespaces).filter((name) => NAMESPACE.test(name)),
  );
  const isOpen = objects.some(({ isUnplaced }) => isUnplaced === true) && named.size !== 1;
  if (isOpen || named.size === 0) named.add(defaultOf(context));
  return [...named].sort();
}

const defaultOf = (context: KubeContext | undefined): string =>
  context?.namespace !== undefined && NAMESPACE.test(context.namespace) ? context.namespace : 'default';

/** Names the cluster of an environment: the cluster of the kubectl context, or the name of the environment if that is not usable. */
export function clusterOf(
  { name, context }: NamedEnvironment & { readonly context?: KubeContext },
  all: readonly NamedEnvironment[],
): string {
  const known = context?.cluster;
  const isFree = known !== undefined && CLUSTER.test(known) && !all.some((one) => one.name === known);
  return isFree ? known : name;
}
