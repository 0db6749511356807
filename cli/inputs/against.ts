// SPDX-License-Identifier: Apache-2.0
// For `check --against`: opens the earlier state of the files, which is a folder or a Git commit, and maps paths between it and today's
// files. since.ts evaluates that state.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { removeOld } from '../../base/files/temporary.ts';
import type { Environment } from '../../engine/config/project.ts';
import { withValuePaths } from '../../engine/config/values.ts';
import { EngineError } from '../../engine/index.ts';
import { isBelow } from '../../engine/render/root.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { matchesOf } from '../../project/discover/scope.ts';
import type { RenderedFor } from '../../project/discover/settings.ts';
import { findProject, PROJECT_FILE } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';

/** The location of the earlier files. A file that did not exist then is absent. */
export interface EarlierState {
  /** The folder that takes the place of `base`. */
  readonly folder: string;
  /** The folder that paths are compared from: the work tree, or the working folder. */
  readonly base: string;
  readonly close: () => void;
}

type Environ = Readonly<Record<string, string | undefined>>;

/**
 * Opens the earlier state. A commit is unpacked into a temporary folder, without touching the index of the repository.
 * @throws {UsageError}
 */
export function openEarlier(stated: string, environ: Environ): EarlierState {
  if (statSync(stated, { throwIfNoEntry: false })?.isDirectory())
    return { folder: realpathSync(stated), base: resolve('.'), close: () => undefined };
  const run = (parameters: readonly string[], more: Environ = {}): string =>
    git(stated, parameters, { ...minimalVariables(environ), ...more });
  const base = run(['rev-parse', '--show-toplevel']).trim();
  const tree = run(['rev-parse', '--verify', '--end-of-options', `${stated}^{tree}`]).trim();
  removeLeftovers();
  const temporary = mkdtempSync(join(realpathSync(tmpdir()), UNPACKED));
  const close = (): void => rmSync(temporary, { recursive: true, force: true });
  try {
    const folder = join(temporary, 'tree');
    const index = { GIT_INDEX_FILE: join(temporary, 'index') };
    run(['-C', base, 'read-tree', tree], index);
    run(['-C', base, 'checkout-index', '--all', `--prefix=${folder}/`], index);
    return { folder, base, close };
  } catch (error) {
    close();
    throw error;
  }
}

const UNPACKED = 'countersign-against-';

/** Deletes temporary folders that killed commands of this user left more than a day ago. */
function removeLeftovers(): void {
  for (const name of readdirSync(tmpdir()).filter((one) => one.startsWith(UNPACKED)))
    try {
      removeOld(join(tmpdir(), name), Date.now());
    } catch {
      // The folder belongs to another user.
    }
}

/** Git gets only PATH and HOME from the environment: `GIT_DIR` and similar variables would change the result. */
const minimalVariables = (environ: Environ): Environ => ({
  PATH: environ['PATH'],
  HOME: environ['HOME'],
  GIT_TERMINAL_PROMPT: '0',
  LC_ALL: 'C',
});

function git(stated: string, parameters: readonly string[], env: Environ): string {
  const ended = spawnSync('git', ['-c', 'core.hooksPath=/dev/null', ...parameters], {
    env,
    encoding: 'utf8',
  });
  if (ended.status === 0) return ended.stdout;
  const why = ended.error === undefined ? ended.stderr.trim() : 'git cannot be run';
  throw new UsageError(
    `--against ${JSON.stringify(stated)} is neither a folder nor a commit: ${why}`,
    'name a folder that holds the earlier state, or a commit, branch or tag of this repository',
  );
}

/** The flags whose values are paths, and so must be mapped to the earlier state. */
const PATHS: ReadonlySet<string> = new Set(['values', 'from', 'values-from', 'chart', 'root']);

/**
 * The same arguments with each path moved into the earlier state; undefined if none of the paths existed then.
 * @throws {UsageError} for paths that have no earlier state
 */
export function earlierArgs(args: Args, earlier: EarlierState): Args | undefined {
  const positionals = args.positionals
    .map((path) => earlierPath(path, earlier))
    .filter((path) => existsSync(path));
  const from = args.text('from');
  const fromThen = from === undefined ? undefined : earlierPath(from, earlier);
  const hasFrom = fromThen !== undefined && existsSync(fromThen);
  // Without a path, the whole folder is searched, now and then.
  const isWhole = args.positionals.length === 0 && from === undefined;
  if (positionals.length === 0 && !hasFrom && !isWhole) return undefined;
  const list = (name: string): readonly string[] => {
    // `--root` limits the files that a rendering may read. Its default would be today's work tree.
    if (name === 'root' && !args.has('root')) return [earlier.folder];
    if (name === 'from' && !hasFrom) return [];
    return args.list(name).map((value) => (PATHS.has(name) ? earlierOrCurrentPath(value, earlier) : value));
  };
  return {
    positionals,
    list,
    text: (name) => list(name)[0],
    has: (name) => list(name).length > 0 || args.has(name),
  };
}

/**
 * The environment with the paths and the Helm values files that the earlier Project gave it. Undefined if that Project lacked the
 * environment. Without an earlier Project, today's paths and values files count.
 */
export function earlierEnvironment(
  environment: RenderedFor,
  project: { readonly args: Args; readonly reader: YamlReader },
  earlier: EarlierState,
): RenderedFor | undefined {
  const moved = (paths: readonly string[]): readonly string[] =>
    paths.filter((path) => isInside(path, earlier)).map((path) => earlierPath(path, earlier));
  const { rest } = environment;
  if (rest !== undefined)
    return {
      ...environment,
      rest: { ...rest, paths: moved(rest.paths), read: moved(rest.read), delivered: moved(rest.delivered) },
    };
  const file = project.args.text('project') ?? PROJECT_FILE;
  const then = isInside(file, earlier) ? earlierPath(file, earlier) : undefined;
  const isStated = then !== undefined && existsSync(then);
  const before = isStated
    ? environmentsIn(then, project.reader).find(({ name }) => name === environment.name)
    : environment;
  if (before === undefined) return undefined;
  const values = withValuePaths(before.values ?? [], (one) => {
    if (!isStated) return earlierOrCurrentPath(one, earlier);
    return existsSync(one) ? one : currentPath(one, earlier);
  });
  if (environment.paths === undefined) return { ...environment, values };
  // What an environment gains by a new path is new in it.
  const paths = (isStated ? before.paths : undefined) ?? moved(environment.paths);
  return { ...environment, values, paths: paths.flatMap(matchesOf).map((path) => resolve(path)) };
}

/** The environments of an earlier Project. A Project that was not valid had none, and the change that corrects it must still get a decision. */
function environmentsIn(file: string, reader: YamlReader): readonly Environment[] {
  try {
    return findProject(file, reader)?.project.environments ?? [];
  } catch (error) {
    if (error instanceof EngineError && error.code.startsWith('PROJECT_')) return [];
    throw error;
  }
}

/** A file that did not exist then is used as it is now, so that a chart that requires its values can be rendered. */
function earlierOrCurrentPath(path: string, earlier: EarlierState): string {
  const then = earlierPath(path, earlier);
  return existsSync(then) ? then : path;
}

const isInside = (path: string, { base }: EarlierState): boolean =>
  path !== '-' && isBelow(resolve(path), base);

/**
 * Maps a path of today to the earlier state.
 * @throws {UsageError}
 */
export function earlierPath(path: string, earlier: EarlierState): string {
  if (!isInside(path, earlier))
    throw new UsageError(
      `--against cannot find an earlier state of ${JSON.stringify(path)}`,
      'check files inside the repository or the working folder',
    );
  return join(earlier.folder, relative(earlier.base, resolve(path)));
}

/** Maps a path in the earlier state to today's. */
export const currentPath = (path: string, { base, folder }: EarlierState): string =>
  relative('.', join(base, relative(folder, path)));
