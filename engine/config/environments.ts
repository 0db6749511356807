// SPDX-License-Identifier: Apache-2.0
// Looks up environments by name: those of all clusters, the team that owns one, and the instances of a pattern such as `review/*`.
import { firstFew } from '../../base/text.ts';
import { isPattern } from './names.ts';
import type { Environment } from './sections.ts';

/** The environments of a Project. After `projectIn`, those of other clusters are in `elsewhere`. */
interface Environments {
  readonly environments: readonly Environment[];
  readonly elsewhere?: readonly Environment[];
}

/** The environments of all clusters, also in the Project of one cluster's server. */
export const allEnvironments = ({ environments, elsewhere }: Environments): readonly Environment[] =>
  elsewhere === undefined ? environments : [...environments, ...elsewhere];

const indexes = new WeakMap<readonly Environment[], ReadonlyMap<string, Environment>>();

function indexOf(environments: readonly Environment[]): ReadonlyMap<string, Environment> {
  const index = indexes.get(environments) ?? new Map(environments.map((one) => [one.name, one]));
  indexes.set(environments, index);
  return index;
}

/** The environment with exactly this name, in any cluster. It takes constant time. */
export const environmentAnywhere = (project: Environments, name: string): Environment | undefined =>
  indexOf(project.environments).get(name) ?? (project.elsewhere && indexOf(project.elsewhere).get(name));

/** The team of an environment: `pay` for `pay/production`. `staging` and `review/*` have none. */
export const teamOf = ({ name }: Pick<Environment, 'name'>): string | undefined =>
  /^([^/]+)\/(?!\*$)./.exec(name)?.[1];

/** The environment with this name in the Project's own cluster. `review/42` finds `review/*`, with the instance `42`. */
export function findEnvironment({ environments }: Environments, name: string): Environment | undefined {
  const index = indexOf(environments);
  const [, stem, instance] = /^(.+\/)([a-z0-9](?:[-a-z0-9]*[a-z0-9])?)$/.exec(name) ?? [];
  const pattern = index.get(`${stem}*`);
  if (index.has(name) || pattern === undefined || instance === undefined) return index.get(name);
  const namespace = pattern.namespaces?.find(isPattern)?.replace('*', instance);
  return { ...pattern, instance: { name: instance, ...(namespace !== undefined && { namespace }) } };
}

const NAMES_SHOWN = 30;

/** The names of environments for a message. Of very many, those of the wanted name's team come first. */
export function namesOf(environments: readonly Environment[], wanted = ''): string {
  const team = environments.length > NAMES_SHOWN ? teamOf({ name: wanted }) : undefined;
  const isNear = (one: Environment): number => Number(team !== undefined && teamOf(one) === team);
  return firstFew(
    environments.toSorted((a, b) => isNear(b) - isNear(a)).map(({ name }) => name),
    NAMES_SHOWN,
  );
}
