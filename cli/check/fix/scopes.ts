// SPDX-License-Identifier: Apache-2.0
// For `check --fix`: the checks whose findings are fixed, and the further ones that see the same files. A base or a values file may also
// serve overlays and environments that the command does not name.
import { oneLine } from '../../../base/escape/log.ts';
import type { Environment } from '../../../engine/config/project.ts';
import { EngineError } from '../../../engine/index.ts';
import { realPath, rootOf, shownPath } from '../../../engine/render/root.ts';
import type { Args } from '../../args.ts';
import { UsageError } from '../../exit.ts';
import { openFetching } from '../../inputs/fetching.ts';
import { RENDER_FLAGS } from '../../inputs/render_flags.ts';
import type { Io } from '../../io.ts';
import { restOf, usesPaths } from '../all_environments.ts';
import { type CheckSettings, type EvaluatedCheck, evaluateCheck } from '../evaluate.ts';

/** One check, for one environment or for none. */
export interface Scope {
  readonly environment: Environment | undefined;
  /** Its result before any fix. */
  readonly evaluated: EvaluatedCheck;
  /** Runs it again, without tracing the findings. */
  readonly again: () => Promise<EvaluatedCheck>;
}

/** The check that follows repeats all warnings, and they are then about the fixed files. */
const quiet = (io: Io): Io => ({ ...io, err: () => undefined });

export async function scopeOf(
  environment: Environment | undefined,
  settings: CheckSettings,
  io: Io,
): Promise<Scope> {
  const args = without(settings.args, ['against']);
  return {
    environment,
    evaluated: await evaluateCheck(environment, settings, quiet(io)),
    again: () => evaluateCheck(environment, { ...settings, args, isUntraced: true }, quiet(io)),
  };
}

/** Tells of a check that has ended with an error. */
type OnError = (environment: Environment | undefined, error: Error) => void;

/**
 * One check for each environment, and one for the files that belong to none.
 * @param known the checks that have already run; the result lacks them
 */
export async function everyScope(
  settings: CheckSettings,
  io: Io,
  { known = [], onError }: { readonly known?: readonly Scope[]; readonly onError?: OnError } = {},
): Promise<readonly Scope[]> {
  const project = settings.found?.project;
  const byPaths = project !== undefined && usesPaths(settings.args, project);
  const environments = (project?.environments ?? []).filter(({ paths }) => !byPaths || paths !== undefined);
  const scopes: Scope[] = [];
  const add = async (environment: Environment | undefined): Promise<void> => {
    if (known.some((one) => one.environment === environment)) return;
    try {
      scopes.push(await scopeOf(environment, settings, io));
    } catch (error) {
      if (!(error instanceof EngineError || error instanceof UsageError)) throw error;
      if (!(error instanceof EngineError && error.code === 'INPUT_EMPTY')) onError?.(environment, error);
    }
  };
  for (const environment of environments.length === 0 ? [undefined] : environments) await add(environment);
  const rest = byPaths
    ? restOf(
        project,
        [...known, ...scopes].flatMap(({ evaluated }) => evaluated.sources),
      )
    : undefined;
  if (rest !== undefined) await add(rest);
  return scopes;
}

/** The flags for rendering that hold for the whole repository. The others are about the paths of the command. */
const OF_ALL = ['root', 'lock', 'kube-version', 'api-versions', 'helmfile-var'];
const OF_PATHS = ['against', 'delete', ...Object.keys(RENDER_FLAGS).filter((name) => !OF_ALL.includes(name))];

/** The checks of the whole repository, as far as `known` are not these already. They download nothing. */
export function otherScopes(
  known: readonly Scope[],
  { renderer: _shared, ...settings }: CheckSettings,
  io: Io,
): Promise<readonly Scope[]> {
  const { args: stated, found } = settings;
  const named = [...stated.positionals, ...stated.list('from')];
  const root = rootOf(named[0] ?? '.', stated.text('root'));
  const positionals = realPath(root) === realPath('.') ? [] : [shownPath(root)];
  const isWhole = named.length + positionals.length === 0;
  if (isWhole && known.length > 1) return Promise.resolve([]);
  const args = { ...without(stated, OF_PATHS), positionals };
  const fetching = openFetching({ args, io: quiet(io), found, isWanted: false });
  return everyScope({ ...settings, args, fetching, isUntraced: true }, io, {
    known: isWhole ? known : [],
    onError: (environment, { message }) => {
      const name =
        environment === undefined ? 'the other files' : `environment ${JSON.stringify(environment.name)}`;
      io.err(`note: ${oneLine(`the fixes are not tried with ${name}: ${message}`)}\n`);
    },
  });
}

const without = (args: Args, flags: readonly string[]): Args => ({
  positionals: args.positionals,
  has: (name) => !flags.includes(name) && args.has(name),
  list: (name) => (flags.includes(name) ? [] : args.list(name)),
  text: (name) => (flags.includes(name) ? undefined : args.text(name)),
});
