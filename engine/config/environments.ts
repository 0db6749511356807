// SPDX-License-Identifier: Apache-2.0
// Looks up environments by name: those of all clusters, the team that owns one, and the instances of a pattern such as `review/*`.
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
