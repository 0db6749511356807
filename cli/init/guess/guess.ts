// SPDX-License-Identifier: Apache-2.0
// For `init`: guesses the environments of a new Project from the repository's paths and objects, and from the context of kubectl.
import type { KubeContext } from '../kubeconfig.ts';
import { environmentsIn, type NamedEnvironment } from './environments.ts';
import { clusterOf, contextFor, namespacesOf } from './namespaces.ts';
import { distinct, type Owner, outermost, ownersOf, widened } from './owners.ts';
import { isIn, type ObjectHints, type Repository } from './repository.ts';

/** One environment for `countersign.yaml`. Its `paths` show that it exists, and are empty if it is only assumed. */
export interface Guess extends NamedEnvironment {
  /** The paths that a check reads for it. Absent for the only environment, if it uses all values files. */
  readonly checked?: readonly string[];
  /** The values files of each chart. */
  readonly values?: Owner['values'];
  readonly namespaces: readonly string[];
  /** A namespace that no object names. It was added for the objects that have no namespace. */
  readonly assumed?: string;
  readonly registries: readonly string[];
  /** The context of kubectl that belongs to the environment. */
  readonly context?: KubeContext;
  /** Set if several environments have the same namespaces: then each must be in a cluster of its own. */
  readonly cluster?: string;
}

const ASSUMED: Owner = {
  name: 'production',
  tier: 'production',
  paths: [],
  own: [],
  checked: [],
  values: {},
};

/**
 * The environments of a repository; at least one. A "sighting" has the namespaces and registries of one object. It is an environment's
 * `own` if it lies in that environment's folders, and `common` if it lies in none.
 */
export function guess(repository: Repository): readonly Guess[] {
  const { sightings, context } = repository;
  const { owners, common, shared } = divided(repository);
  const drafts = owners.map(({ own, checked, values, ...environment }, index): Draft => {
    // A pipeline may deploy with a script that tells nothing. Its environments then get what is common.
    const objects = checked.length === 0 ? [...own, ...common] : own;
    const mine = contextFor(environment, owners, context);
    const images = [...objects, ...common, ...(index === 0 ? shared : [])];
    return {
      ...{ ...environment, checked, ...(mine === undefined ? {} : { context: mine }) },
      ...(Object.keys(values).length > 0 && { values }),
      registries: distinct(images.flatMap(({ registries }) => registries)),
      namespaces: namespacesOf(objects, mine),
      withCommon: namespacesOf(
        [...objects, ...common, ...(index === 0 ? shared.filter(isFree(owners)) : [])],
        mine,
      ),
      hasGlobal: objects.some(({ isGlobal }) => isGlobal),
    };
  });
  const stated = new Set(sightings.flatMap(({ namespaces }) => namespaces));
  return withPaths(placeCommon(drafts), common, repository).map((one) => {
    const assumed = one.namespaces.find((name) => !stated.has(name));
    return assumed === undefined ? one : { ...one, assumed };
  });
}

function isFree(owners: readonly Owner[]): (sighting: ObjectHints) => boolean {
  const owned = new Set(owners.flatMap(({ own }) => own));
  return (sighting) => !owned.has(sighting);
}

/** `shared` has the objects of sources that serve several environments. No environment gets their path, so they are checked as the rest. */
interface Division {
  readonly owners: readonly Owner[];
  readonly common: readonly ObjectHints[];
  readonly shared: readonly ObjectHints[];
}

function divided(repository: Repository): Division {
  const { paths, sightings, stated = [] } = repository;
  const isStated = ({ declaredIn }: Owner): boolean => declaredIn !== undefined;
  // A folder that only other environments use, or that has nothing to deploy, is no environment.
  const owners = ownersOf(environmentsIn(paths, stated), repository).filter(
    (one) => one.checked.length > 0 || isStated(one),
  );
  const checked = owners.flatMap((one) => one.checked);
  const isChecked = ({ path }: ObjectHints): boolean => checked.some((place) => isIn(path, place));
  const serving = new Set(
    owners.flatMap(({ own }) => own.filter((one) => one.targets && !isChecked(one)).map(({ path }) => path)),
  );
  const left = sightings.filter(isFree(owners));
  const shared = sightings.filter(
    (one) => serving.has(one.path) || (one.values && isChecked(one) && left.includes(one)),
  );
  const common = left.filter((one) => !one.isSpare && !isChecked(one) && !serving.has(one.path));
  const [only, second] = owners;
  if (only === undefined) return { owners: [ASSUMED], common, shared };
  // One environment for trials does not get the whole repository. What it does not have is taken for production.
  const spare = left.filter(({ isSpare }) => isSpare);
  const isTrial =
    second === undefined && !isStated(only) && only.tier !== 'production' && only.tier !== 'other';
  if (!isTrial || common.length + spare.length === 0) return { owners, common, shared };
  return {
    owners: [{ ...ASSUMED, own: spare, checked: distinct(spare.map(({ path }) => path)) }, only],
    common,
    shared,
  };
}

/** `namespaces` has those of the environment's own objects, and `withCommon` also those of the common objects. */
type Draft = Guess & { readonly withCommon: readonly string[]; readonly hasGlobal: boolean };

/**
 * Assigns the namespaces of objects that belong to no single environment. If environments share namespaces or objects without a namespace,
 * each has a cluster of its own, and runs these objects too. Otherwise they belong to the first environment, which has the strictest tier.
 */
function placeCommon(drafts: readonly Draft[]): readonly Guess[] {
  const all = drafts.flatMap(({ namespaces }) => namespaces);
  const areClusters = new Set(all).size < all.length || drafts.slice(1).some(({ hasGlobal }) => hasGlobal);
  return drafts.map(({ withCommon, hasGlobal: _, ...draft }, index) => {
    if (areClusters) return { ...draft, namespaces: withCommon, cluster: clusterOf(draft, drafts) };
    const others = new Set(drafts.filter((_, at) => at !== index).flatMap(({ namespaces }) => namespaces));
    const free = withCommon.filter((name) => !others.has(name));
    return index > 0 || free.length === 0 ? draft : { ...draft, namespaces: free };
  });
}

/** Whether a chart has values files. Those that the environment does not name, also later ones, must not go unchecked. */
const hasValues = ({ values = {} }: Guess, { sightings }: Repository): boolean =>
  Object.keys(values).length > 0 ||
  sightings.some((one) => one.values !== undefined && one.targets === undefined);

/** Adds each common path to the environments that have its namespaces. A path that fits none is checked as the rest. */
function withPaths(
  guesses: readonly Guess[],
  common: readonly ObjectHints[],
  repository: Repository,
): readonly Guess[] {
  // With paths, the values files that an environment does not use are checked as the rest.
  if (guesses.length === 1)
    return guesses.map(({ checked: _, ...only }) =>
      hasValues(only, repository) ? { ...only, checked: ['.'] } : only,
    );
  const parts = [
    ...Map.groupBy(
      common.filter(({ environment }) => environment === undefined),
      ({ path }) => path,
    ),
  ];
  const taken = guesses.flatMap(({ checked = [] }) => checked);
  return guesses.map(({ checked = [], ...one }, index) => {
    const isHome = index === 0 || one.cluster !== undefined;
    const fits = ({ namespaces, isGlobal }: ObjectHints): boolean =>
      namespaces.every((name) => one.namespaces.includes(name)) && (isHome || !isGlobal);
    const isWanted = (objects: readonly ObjectHints[]): boolean =>
      isHome || checked.length === 0 || objects.some(({ namespaces }) => namespaces.length > 0);
    const more = parts.flatMap(([path, objects]) => (objects.every(fits) && isWanted(objects) ? path : []));
    const all = outermost(distinct([...checked, ...widened(more, taken, repository)]));
    return all.length === 0 ? one : { ...one, checked: all };
  });
}
