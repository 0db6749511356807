// SPDX-License-Identifier: Apache-2.0
// Finds the environment of a namespace. The order is: exact name, the longest pattern, a list in a ConfigMap, a label selector, `*`.
// Names come first, because anybody who may label a namespace could otherwise choose its rules.
import { fitsName, isPattern, patternRank } from './names.ts';
import type { SchemaFault } from './schema.ts';
import type { Environment, LabelSelector } from './sections.ts';

type Environments = { readonly environments: readonly Environment[] };
export type Labels = Readonly<Record<string, string>>;

const EVERY = '*';

/** Whether the environment also gets namespaces by a label selector, or from a list in a ConfigMap. Only the cluster knows those. */
export const hasDynamicNamespaces = ({
  namespaceSelector,
  namespacesFrom,
}: Pick<Environment, 'namespaceSelector' | 'namespacesFrom'>): boolean =>
  namespaceSelector !== undefined || namespacesFrom !== undefined;

/** The namespaces of an environment, if the Project lists all of them by exact name. */
export const exactNamespaces = (
  environment: Pick<Environment, 'namespaces' | 'namespaceSelector' | 'namespacesFrom'>,
): readonly string[] | undefined =>
  hasDynamicNamespaces(environment) || environment.namespaces?.some(isPattern)
    ? undefined
    : environment.namespaces;

/** A name or pattern under `namespaces`. `place` is its position in the Project. */
interface Claim {
  readonly environment: Environment;
  readonly pattern: string;
  readonly place: number;
}

/** The claims by their text up to and with the `*`, and whether any environment asks the cluster. Each admission looks here. */
interface ClaimIndex {
  readonly claims: ReadonlyMap<string, readonly Claim[]>;
  readonly isDynamic: boolean;
}

const indexes = new WeakMap<readonly Environment[], ClaimIndex>();

function indexOf({ environments }: Environments): ClaimIndex {
  const known = indexes.get(environments);
  if (known !== undefined) return known;
  const all = environments
    .flatMap((environment) => (environment.namespaces ?? []).map((pattern) => ({ environment, pattern })))
    .map((claim, place) => ({ ...claim, place }));
  const claims = Map.groupBy(all, ({ pattern }) => pattern.replace(/(?<=\*).*/, ''));
  const index = { claims, isDynamic: environments.some(hasDynamicNamespaces) };
  indexes.set(environments, index);
  return index;
}

/** The environment whose name or pattern fits a namespace best, with that name or pattern. */
function bestFit(project: Environments, namespace: string): Claim | undefined {
  const { claims } = indexOf(project);
  const exact = isPattern(namespace) ? undefined : claims.get(namespace)?.[0];
  if (exact !== undefined) return exact;
  return Array.from(
    { length: namespace.length + 1 },
    (_, end) => claims.get(`${namespace.slice(0, end)}*`) ?? [],
  )
    .flat()
    .filter(({ pattern }) => fitsName(pattern, namespace))
    .sort((a, b) => patternRank(b.pattern) - patternRank(a.pattern) || a.place - b.place)[0];
}

/** The environment of a namespace by its name alone, if any. Without a namespace it is the environment for cluster-scoped objects. */
export const environmentOfNamespace = (
  project: Environments,
  namespace: string | undefined,
): Environment | undefined =>
  namespace === undefined
    ? project.environments.find(({ clusterScoped }) => clusterScoped === true)
    : bestFit(project, namespace)?.environment;

/** Whether the cluster must be asked: no name or pattern but `*` fits, and some environment uses labels or a ConfigMap. */
export const needsCluster = (project: Environments, namespace: string | undefined): boolean =>
  namespace !== undefined &&
  indexOf(project).isDynamic &&
  (bestFit(project, namespace)?.pattern ?? EVERY) === EVERY;

/** A namespace as its cluster knows it. */
export interface LabelledNamespace {
  readonly name: string;
  readonly labels: Labels;
  /** The names of the environments whose list contains the namespace. */
  readonly listedBy: readonly string[];
}

/** The environments of a namespace. Several mean that their lists or selectors overlap, and the caller must refuse the request. */
export function environmentsOfNamespace(
  project: Environments,
  { name, labels, listedBy }: LabelledNamespace,
): readonly Environment[] {
  const byName = [environmentOfNamespace(project, name) ?? []].flat();
  if (!needsCluster(project, name)) return byName;
  const listed = project.environments.filter((one) => listedBy.includes(one.name));
  const selected = project.environments.filter(
    ({ namespaceSelector }) => namespaceSelector !== undefined && selects(namespaceSelector, labels),
  );
  return [listed, selected].find((found) => found.length > 0) ?? byName;
}

/** @see https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#label-selectors */
export function selects({ matchLabels = {}, matchExpressions = [] }: LabelSelector, labels: Labels): boolean {
  const labelAt = (key: string): string | undefined => (Object.hasOwn(labels, key) ? labels[key] : undefined);
  return (
    Object.entries(matchLabels).every(([key, value]) => labelAt(key) === value) &&
    matchExpressions.every(({ key, operator, values }) => {
      const value = labelAt(key);
      const isAmong = value !== undefined && (values === undefined || values.includes(value));
      return operator === 'In' || operator === 'Exists' ? isAmong : !isAmong;
    })
  );
}

/** The label keys that the selectors of a Project read, sorted. */
export function selectorKeys({ environments }: Environments): readonly string[] {
  const keys = environments.flatMap(
    ({ namespaceSelector: { matchLabels = {}, matchExpressions = [] } = {} }) => [
      ...Object.keys(matchLabels),
      ...matchExpressions.map(({ key }) => key),
    ],
  );
  return [...new Set(keys)].sort();
}

/**
 * The names and patterns of other environments in the same cluster that win over this environment's patterns, list or selector.
 * For example, `shop-test` of another environment is taken from `shop-*` of this one.
 */
export function takenFrom(environment: Environment, { environments }: Environments): readonly string[] {
  const { name, cluster, namespaces = [] } = environment;
  // No other environment of the cluster has one of its exact names.
  if (exactNamespaces(environment) !== undefined) return [];
  const isTaken = (other: string): boolean =>
    namespaces.some((own) => fitsName(own, other)) || (hasDynamicNamespaces(environment) && other !== EVERY);
  return environments
    .filter((other) => other.name !== name && (!cluster || !other.cluster || other.cluster === cluster))
    .flatMap((other) => other.namespaces ?? [])
    .filter(isTaken);
}

/** Finds expressions of selectors whose `values` do not fit their operator. Kubernetes refuses them too. */
export const selectorFaults = ({ environments = [] }: Partial<Environments>): readonly SchemaFault[] =>
  environments.flatMap(({ namespaceSelector }, index) =>
    (namespaceSelector?.matchExpressions ?? []).flatMap(({ operator, values }, at) => {
      const takesValues = operator === 'In' || operator === 'NotIn';
      if (takesValues === (values !== undefined)) return [];
      const message = `the operator ${operator} ${takesValues ? 'requires' : 'takes no'} values`;
      return [{ message, pointer: `/environments/${index}/namespaceSelector/matchExpressions/${at}` }];
    }),
  );
