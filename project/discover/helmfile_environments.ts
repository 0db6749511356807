// SPDX-License-Identifier: Apache-2.0
// Chooses the environments of a helmfile that a check renders, and lists the releases of each.
import { EngineError } from '../../engine/index.ts';
import {
  GapError,
  type HelmfileContext,
  type Listed,
  listReleases,
} from '../../engine/render/helmfile/index.ts';
import { isNamedLike } from './chart_runs.ts';
import { isCovered } from './covered_paths.ts';
import type { RenderedFor } from './settings.ts';

/** The releases of a helmfile in one of its environments. */
export interface HelmfileRun {
  readonly environment: string;
  readonly listed: readonly Listed[];
  readonly context: HelmfileContext;
  /** Set for a `default` without values, beside environments that have some. */
  readonly isSpare?: boolean;
}

const DEFAULT = 'default';

/** Lists the releases of the environment that is named like ours. Without one of ours, it lists those of each environment. */
export async function runsOf(
  file: string,
  ours: RenderedFor | undefined,
  newContext: () => HelmfileContext,
): Promise<readonly HelmfileRun[]> {
  const run = async (environment: string): Promise<HelmfileRun> => {
    const context = newContext();
    return { environment, context, listed: await listReleases(file, environment, context) };
  };
  const wanted = ours?.rest === undefined ? ours : undefined;
  // Bases and nested helmfiles declare environments too, so only a reading finds their names.
  const first = await run(wanted?.name ?? DEFAULT);
  const names = [...first.context.environments];
  if (wanted !== undefined && names.includes(wanted.name)) return [first];
  const { rest } = ours ?? {};
  if (rest !== undefined && isCovered(file, rest)) {
    // Only the environments that the Project lacks are left. The first run stays, without releases, to tell which files are included.
    const left =
      names.length < 2 ? [] : names.filter((name) => !rest.names.some((one) => isNamedLike(name, one)));
    const runs = await Promise.all(
      left.map((name) => (name === DEFAULT ? withoutUnusable(first, file) : run(name))),
    );
    return [{ ...first, listed: [] }, ...runs];
  }
  const chosen = choose(names, wanted, first.context.mayLack);
  if (chosen.length === 0 || (chosen.length > 1 && !first.context.mayLack))
    return [
      {
        ...first,
        environment: DEFAULT,
        listed: [{ file, failure: undecided(file, names, wanted, first.context) }],
      },
    ];
  const runs = await Promise.all(chosen.map((name) => (name === first.environment ? first : run(name))));
  return runs.map((one) =>
    runs.length > 1 && one.environment === DEFAULT ? withoutUnusable(one, file) : one,
  );
}

function choose(
  names: readonly string[],
  wanted: RenderedFor | undefined,
  mayLack: boolean,
): readonly string[] {
  if (names.length === 0) return [DEFAULT];
  if (wanted === undefined) return names;
  const alike = names.filter((name) => isNamedLike(name, wanted.name) || isNamedLike(name, wanted.shortName));
  if (alike.length > 0) return alike;
  // The only environment of a Project lends its rules to everything.
  if (mayLack && (wanted.siblings ?? []).length <= 1) return names;
  return names.length === 1 && names[0] === DEFAULT ? names : [];
}

function undecided(
  file: string,
  names: readonly string[],
  wanted: RenderedFor | undefined,
  { mayLack }: HelmfileContext,
): Error {
  const known = `the helmfile has the environments ${names.map((name) => JSON.stringify(name)).join(', ')}`;
  const reason =
    wanted === undefined
      ? known
      : `${known}, and not exactly one is named like ${JSON.stringify(wanted.name)}`;
  const remedy =
    wanted === undefined ? 'choose one with --env' : 'give the environment the same name in both files';
  const location = { file, line: 1, column: 1 };
  return mayLack
    ? new GapError({ reason, remedy, location })
    : new EngineError('RENDER_SOURCE', reason, { location, hint: remedy });
}

/** People leave `default` without values, so that nobody deploys without naming an environment. Such a helmfile fails as a whole. */
function withoutUnusable(run: HelmfileRun, file: string): HelmfileRun {
  const isUnusable = (one: Listed): boolean =>
    'failure' in one &&
    one.entry === undefined &&
    one.failure instanceof EngineError &&
    one.failure.code === 'RENDER_FAILED';
  const { configured } = run.context;
  if (configured.has(DEFAULT)) return run;
  if (!run.listed.some((one) => one.file === file && isUnusable(one)))
    return { ...run, isSpare: configured.size > 0 };
  run.context.warnings.add(
    `${file} fails in the environment "default", so only its other environments are checked`,
  );
  return { ...run, listed: [] };
}
