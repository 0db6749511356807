// SPDX-License-Identifier: Apache-2.0
// For `init`: guesses a repository's environments from the names of its folders and of its Helm values files.
import { basename, dirname, join } from 'node:path/posix';
import { byTier, fullName, type Tier, tierOf } from '../../../project/discover/tiers.ts';
import type { StatedEnvironment } from './repository.ts';

/** An environment that the names of folders and files show. */
export interface NamedEnvironment {
  readonly name: string;
  readonly tier: Tier;
  /** The folders and files with that name, relative to the repository. */
  readonly paths: readonly string[];
  /** The pipeline or helmfile that declares it. */
  readonly declaredIn?: string;
}

/** Folders whose subfolders are environments, whatever they are called. */
const HOLDS_ENVIRONMENTS = /^(?:env|envs|environment|environments|clusters|stages)$/;
/** Folders whose subfolders are environments only if their name has a word for a tier, such as `prod` or `test`. */
const MAY_HOLD_ENVIRONMENTS =
  /^(?:overlays?|apps|kustomize|deploy|deployments?|k8s|manifests|infrastructure)$/;
/** Subfolders that several environments share. */
const SHARED = /^(?:[_.].*|base|bases|common|shared|defaults?|global|all|templates?|modules|components)$/;
/** Names that can also name a cluster in the Project. */
const NAME = /^[A-Za-z0-9](?:[-._A-Za-z0-9]{0,62}[A-Za-z0-9])?$/;
/** Names that mean an environment anywhere. Others, such as `test` and `local`, often mean something else. */
const SURE = /^(?:prod|production|prd|staging|stage|stg|preprod|uat|qa|dev|development)$/;
const VALUES = /^(?:values[-_.](?<after>.+)|(?<before>.+)[-_.]values)\.ya?ml$/;
const OF_APPLICATIONS = /^(?:argo-?cd|argo|applications|(?:argo-?cd-)?apps)$/;
const YAML = /\.ya?ml$/;

/** The environments that these paths show or that files declare, in the order production, staging, testing, development, other. */
export function environmentsIn(
  paths: readonly string[],
  stated: readonly StatedEnvironment[] = [],
): readonly NamedEnvironment[] {
  const places = new Map(
    paths.map((path) => environmentPathOf(path.split('/'))).filter((one) => one !== undefined),
  );
  const declared = stated
    .filter(({ name }) => NAME.test(name))
    .map(({ file, name }): EnvironmentPath => [file, name]);
  const groups = Map.groupBy([...declared, ...places], ([, name]) => fullName(name));
  return [...groups.values()]
    .filter((group) => group.some((place) => declared.includes(place) || !isTopic(place, places, paths)))
    .map((group) => mergeSpellings(group, declared))
    .sort((a, b) => byTier(a, b) || (a.name < b.name ? -1 : 1));
}

/** A folder such as `apps/dev` among `apps/media` and `apps/network` holds a topic. An environment has a base or another one beside it. */
function isTopic(
  [path, name]: EnvironmentPath,
  places: ReadonlyMap<string, string>,
  paths: readonly string[],
): boolean {
  const parent = dirname(path);
  const isHeld = HOLDS_ENVIRONMENTS.test(basename(parent)) || /^overlays?$/.test(basename(parent));
  if (isHeld || YAML.test(path) || tierOf(name) === 'production') return false;
  const bases = ['base', 'bases'].map((base) => join(parent, base, '/'));
  return (
    ![...places.keys()].some((other) => other !== path && dirname(other) === parent) &&
    !paths.some((file) => bases.some((base) => file.startsWith(base)))
  );
}

type EnvironmentPath = readonly [path: string, name: string];

/** The outermost folder of a path that is an environment, or else its file of values. */
function environmentPathOf(parts: readonly string[]): EnvironmentPath | undefined {
  const folders = parts.slice(0, -1);
  const index = folders.findIndex((name, at) => isEnvironment(name, folders[at - 1] ?? ''));
  const folder = folders[index];
  if (folder !== undefined) return [folders.slice(0, index + 1).join('/'), folder];
  const name = valuesOf(parts.at(-1) ?? '', folders.at(-1) ?? '');
  // In `web-prod-values.yaml`, the name of the chart comes first.
  const words = name?.split('-') ?? [];
  const first = words.findIndex((word) => /^(?:pre|non)$/.test(word) || tierOf(word) !== undefined);
  const own = parts.includes(words.slice(0, first).join('-')) ? words.slice(first).join('-') : name;
  return own !== undefined && NAME.test(own) && tierOf(own) !== undefined
    ? [parts.join('/'), own]
    : undefined;
}

function isEnvironment(name: string, parent: string): boolean {
  if (SHARED.test(name) || !NAME.test(name)) return false;
  if (HOLDS_ENVIRONMENTS.test(parent)) return true;
  return SURE.test(name) || (MAY_HOLD_ENVIRONMENTS.test(parent) && tierOf(name) !== undefined);
}

/** The name in `values-production.yaml`, `production.values.yaml`, `values/production.yaml` and `envs/production.yaml`. */
function valuesOf(file: string, folder: string): string | undefined {
  const { after, before } = VALUES.exec(file)?.groups ?? {};
  const isNamed = (folder === 'values' || HOLDS_ENVIRONMENTS.test(folder)) && YAML.test(file);
  const word = /^(?:.+[-_.])?(?<word>[a-z]+)\.ya?ml$/.exec(file)?.groups?.['word'] ?? '';
  // Applications of Argo CD are often in one folder, as `web-staging.yaml` and `web-prod.yaml`.
  if (OF_APPLICATIONS.test(folder) && SURE.test(word) && (after ?? before) === undefined) return word;
  return after ?? before ?? (isNamed ? file.replace(YAML, '') : undefined);
}

/** Merges paths that spell one environment differently. Its name is the declared one, or else the most frequent spelling. */
function mergeSpellings(
  places: readonly EnvironmentPath[],
  declared: readonly EnvironmentPath[],
): NamedEnvironment {
  const { stated = [], found = [] } = Object.groupBy(places, (one) =>
    declared.includes(one) ? 'stated' : 'found',
  );
  const names = Map.groupBy(stated.length > 0 ? stated : found, ([, name]) => name);
  const [[name] = ['']] = [...names].sort(([, a], [, b]) => b.length - a.length);
  const declaredIn = stated[0]?.[0];
  return {
    name,
    tier: tierOf(name) ?? 'other',
    paths: found.map(([path]) => path).sort(),
    ...(declaredIn && { declaredIn }),
  };
}
