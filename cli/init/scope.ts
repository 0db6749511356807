// SPDX-License-Identifier: Apache-2.0
// Builds the `check` commands that `init` suggests and writes into CI jobs. Together they check every environment.

/** The environment to check, and the folders to leave out. */
export interface CheckScope {
  /** The environment; undefined if one check covers all. */
  readonly environment?: string;
  /** Folders that are named after other environments. Their objects would be denied in this one. */
  readonly excluded: readonly string[];
}

interface EnvironmentPaths {
  readonly name: string;
  readonly paths?: readonly string[];
}

/** The scope of a plain check. */
export const WHOLE: CheckScope = { excluded: [] };

/** One check is enough for one environment, and for environments that name their paths. Otherwise each has a check of its own. */
export const scopesOf = (all: readonly EnvironmentPaths[]): readonly CheckScope[] =>
  all.length < 2 || all.some(({ paths }) => paths !== undefined)
    ? [WHOLE]
    : all.map(({ name }) => scopeFor(name, all));

/** For an environment without paths, each other one is assumed to have a folder of its name. */
export function scopeFor(name: string, all: readonly EnvironmentPaths[]): CheckScope {
  if (all.length < 2) return WHOLE;
  const hasPaths = all.some((one) => one.name === name && one.paths !== undefined);
  return {
    environment: name,
    excluded: hasPaths ? [] : all.map((one) => one.name).filter((other) => other !== name),
  };
}

const word = (text: string): string => (/^[\w.-]+$/.test(text) ? text : JSON.stringify(text));

/** The flags that leave out the other environments. */
export const excludeFlags = ({ excluded }: CheckScope): string =>
  excluded.map((name) => `--exclude ${word(name)}`).join(' ');

/** The command that checks the repository. */
export const checkCommand = (scope: CheckScope): string =>
  ['countersign check', scope.environment && `--env ${word(scope.environment)}`, excludeFlags(scope)]
    .filter(Boolean)
    .join(' ');
