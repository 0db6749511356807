// SPDX-License-Identifier: Apache-2.0
// Loads the Project (`countersign.yaml`) and resolves the paths in it. Also locates the state folder and the user's cache.

import { lstatSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { teamOf } from '../engine/config/environments.ts';
import { type Environment, type Project, readProject } from '../engine/config/project.ts';
import { withValuePaths } from '../engine/config/values.ts';
import type { PolicyCache } from '../engine/policy/index.ts';
import type { CacheSettings } from '../engine/render/index.ts';
import type { YamlReader } from '../engine/toolchain/yaml.ts';
import { readSource } from './files/read.ts';
import type { Host } from './host.ts';
import type { Installation } from './installation.ts';
import { surroundingsOf } from './surroundings.ts';

/** A Project and the folder of its file. */
export interface LoadedProject {
  readonly project: Project;
  readonly directory: string;
  /** For a Project from a registry: the folder that the paths of record sources are relative to. */
  readonly home?: string;
}

/** The file that is loaded as the Project if no flag names another. */
export const PROJECT_FILE = 'countersign.yaml';

/** Whether the path exists. A broken link counts, so that an unreadable Project is an error and is not mistaken for a missing one. */
export function isThere(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch {
    // The folder denies the look-up. Reading the file will fail too, and that error says why.
    return true;
  }
}

/**
 * Loads the Project that a flag names, or else `countersign.yaml` in the working folder. Returns undefined if neither exists.
 * @throws {EngineError} INPUT_UNREADABLE | PROJECT_SYNTAX | PROJECT_SCHEMA
 */
export function findProject(file: string | undefined, reader: YamlReader): LoadedProject | undefined {
  const path = file ?? (isThere(PROJECT_FILE) ? PROJECT_FILE : undefined);
  if (path === undefined) return undefined;
  const directory = dirname(resolve(path));
  const project = readProject(readSource(path), reader, surroundingsOf(path, reader));
  const policies = project.policies.map((policy) => ({
    ...policy,
    name: policy.path,
    path: policy.path.startsWith('oci://') ? policy.path : join(directory, policy.path),
    ...(policy.data === undefined ? {} : { data: policy.data.map((file) => join(directory, file)) }),
  }));
  const names = project.environments.map(({ name }) => name);
  const environments = project.environments.map((environment) => ({
    ...inFolder(environment, names, directory),
    ...(project.teamFiles &&
      teamOf(environment) !== undefined && { shortName: environment.name.split('/')[1] ?? '' }),
  }));
  const registries = project.registries?.map((registry) =>
    registry.certificates === undefined
      ? registry
      : { ...registry, certificates: join(directory, registry.certificates) },
  );
  const issuers = project.issuers?.map((issuer) =>
    issuer.jwks && 'file' in issuer.jwks
      ? { ...issuer, jwks: { file: join(directory, issuer.jwks.file) } }
      : issuer,
  );
  const own = {
    ...(registries === undefined ? {} : { registries }),
    ...(issuers === undefined ? {} : { issuers }),
  };
  return { project: { ...project, policies, environments, ...own }, directory };
}

/** Makes the paths of an environment relative to the working folder. */
function inFolder(environment: Environment, siblings: readonly string[], directory: string): Environment {
  const { paths, values, attestations, accepted } = environment;
  const pathOf = (path: string): string => relative('.', join(directory, path)) || '.';
  return {
    ...environment,
    ...(paths === undefined ? {} : { paths: paths.map(pathOf), siblings }),
    ...(values === undefined ? {} : { values: withValuePaths(values, pathOf) }),
    ...(accepted === undefined ? {} : { accepted: relative('.', join(directory, accepted)) }),
    ...(attestations === undefined ? {} : { attestations: rootsInFolder(attestations, directory) }),
  };
}

function rootsInFolder(
  attestations: NonNullable<Environment['attestations']>,
  directory: string,
): NonNullable<Environment['attestations']> {
  const { trustedRoot, tuf } = attestations;
  return {
    ...attestations,
    ...(trustedRoot === undefined ? {} : { trustedRoot: join(directory, trustedRoot) }),
    ...(tuf?.root === undefined ? {} : { tuf: { ...tuf, root: join(directory, tuf.root) } }),
  };
}

const DEFAULT_STATE = '.countersign';

/** The folder of key, ledger and certificates. A flag comes first, then the Project's `ledger.directory`, relative to the Project. */
export function stateOf(stated: string | undefined, found: LoadedProject | undefined): string {
  if (stated !== undefined) return stated;
  const ledger = found?.project.ledger;
  return found === undefined || ledger === undefined
    ? DEFAULT_STATE
    : resolve(found.directory, ledger.directory);
}

/**
 * The folder of the user's caches: the first absolute path of `$COUNTERSIGN_CACHE`, `$XDG_CACHE_HOME/countersign` and
 * `~/.cache/countersign`.
 * @see https://specifications.freedesktop.org/basedir-spec/latest/  relative paths are invalid and must be ignored
 */
export const cacheFolder = (host: Pick<Host, 'env' | 'homeDirectory'>): string | undefined =>
  [
    host.env['COUNTERSIGN_CACHE'],
    below(host.env['XDG_CACHE_HOME'], 'countersign'),
    below(host.homeDirectory, '.cache/countersign'),
  ].find((path) => path !== undefined && isAbsolute(path));

/** The cache of compiled policies. One inside the working folder is never used, because a repository could ship forged policies in it. */
export function userCache(host: Omit<Host, 'now'>, installation: Installation): PolicyCache | undefined {
  const base = cacheFolder(host);
  if (base === undefined || !relative(resolve('.'), base).startsWith('..')) return undefined;
  return { directory: join(base, 'policies'), userId: host.userId, toolVersion: installation.toolVersion };
}

/**
 * The cache of renderings, for a command whose result nobody signs or applies. Its folder is beside that of policies, under the same
 * conditions.
 */
export function renderingCache(host: Omit<Host, 'now'>, installation: Installation): CacheSettings {
  const policies = userCache(host, installation);
  return { folder: policies && { ...policies, directory: join(policies.directory, '../renderings') } };
}

const below = (folder: string | undefined, path: string): string | undefined =>
  folder === undefined || folder === '' ? undefined : join(folder, path);
