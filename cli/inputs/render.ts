// SPDX-License-Identifier: Apache-2.0
// Reads the paths of `check` and `render` into manifests: plain files as they are, and charts, Kustomize folders and GitOps sources
// rendered.

import { EngineError, type Evaluation, type Source } from '../../engine/index.ts';
import { type Document, readDocuments } from '../../engine/manifest/index.ts';
import type { Renderer } from '../../engine/render/index.ts';
import { rootOf } from '../../engine/render/root.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { withoutExcludedTemplates } from '../../project/discover/excluded_templates.ts';
import {
  classifyPath,
  type FoundPath,
  type PathSearchOptions,
  plain,
  readPath,
  rendered,
  searchWorkingFolder,
  withErrors,
} from '../../project/discover/paths.ts';
import { delivered, named, refusalOf } from '../../project/discover/rendering.ts';
import type { ManifestReadOptions, RenderedFor } from '../../project/discover/settings.ts';
import { type ReadSources, together } from '../../project/discover/sources.ts';
import { withUnfollowed } from '../../project/discover/unfollowed.ts';
import { readSource } from '../../project/files/read.ts';
import type { Installation } from '../../project/installation.ts';
import type { Args } from '../args.ts';
import type { Io } from '../io.ts';
import { countSkipped, type SkippedCounts } from '../output/skipped.ts';
import { withDeletes } from './deletes.ts';
import type { Fetching } from './fetching.ts';
import { namedChart, refuseIdleChartFlags } from './named_chart.ts';
import { refuseIdleRenderFlags, renderSettings } from './render_flags.ts';
import { rendererFor } from './renderer.ts';

export interface InputOptions {
  /** Objects that name no namespace get the one from `--namespace`. */
  readonly namesObjects?: true;
  readonly installation: Installation;
  readonly reader: YamlReader;
  readonly environment: RenderedFor | undefined;
  /** Whether a part of a folder that cannot be rendered may be left out, instead of failing the command. */
  readonly mayLack: boolean;
  /** A renderer that several command lines share. Without it, each call opens its own. */
  readonly renderer?: Renderer;
  /** Lets its own renderer use the cache. Set only if nobody signs or applies the renderings. */
  readonly mayCache?: boolean | undefined;
  /** Finds and downloads remotes. A shared renderer must have its `find`. */
  readonly fetching: Fetching;
  /** Tells whether the user leaves out a path in a folder. Absent: everything is searched. */
  readonly isExcluded?: (path: string) => boolean;
  /** Whether rules may be for any file, and not only for Kubernetes objects. */
  readonly isForAny?: boolean;
  /** The folder that is searched if no path is given. Absent: a path must be given. */
  readonly folder?: string;
}

/**
 * Reads the paths of a command line and its `--from` in their order, and renders charts, Kustomize folders and GitOps sources.
 * @throws {UsageError} for flags that would have no effect
 * @throws {EngineError} RENDER_* | INPUT_*
 */
export async function readInputs(args: Args, io: Io, options: InputOptions): Promise<ReadSources> {
  refuseIdleChartFlags(args);
  const paths = await pathsOf(args, io, options);
  const deletes = [...new Set(args.list('delete'))].map((path) =>
    classifyPath(path, searchOptions(io, options)),
  );
  const from = args.text('from');
  refuseIdleRenderFlags(args, {
    hasChart: [...paths, ...deletes].some(
      ({ kind, contained }) => kind === 'chart' || kind === 'archive' || (contained?.charts ?? []).length > 0,
    ),
    hasHelmfile: [...paths, ...deletes].some(({ contained }) => contained?.helmfiles !== undefined),
    hasSource: from !== undefined,
    namesObjects: options.namesObjects === true,
  });
  const { reader, environment, mayLack, isExcluded = () => false } = options;
  const { find, reading } = options.fetching;
  const renderer = options.renderer ?? rendererFor({ ...options, find }, io);
  const settings = renderSettings(args, environment);
  // These files are read before the loop of downloads, because a pipe can be read only once.
  const given = args.list('values-from').map(readSource);
  const stream = from === undefined ? undefined : readSource(from);
  const by: ManifestReadOptions = {
    reader,
    renderer,
    find,
    environment,
    settings,
    mayLack,
    from: stream,
    stdin: io.stdin,
    environ: io.env,
  };
  try {
    const read: ReadSources[] = [];
    const hasOthers = mayLack && (paths.length > 1 || stream !== undefined);
    for (const path of paths)
      read.push(
        await reading(() => readPath(path, by)).catch((error: unknown) => {
          if (!(hasOthers && error instanceof EngineError && error.code.startsWith('RENDER_'))) throw error;
          return withErrors(plain([]), path.path, [error]);
        }),
      );
    if (stream !== undefined) read.push(...(await reading(() => renderFrom(stream, given, args, by))));
    const all = withoutExcludedTemplates(together(read), { isExcluded, isSigned: !mayLack });
    return deletes.length === 0 ? all : await reading(() => withDeletes(all, deletes, by));
  } finally {
    if (options.renderer === undefined) await renderer.close();
  }
}

/** The paths of the command line, or the folder that is searched without any. */
async function pathsOf(args: Args, io: Io, options: InputOptions): Promise<readonly FoundPath[]> {
  const [looking, { folder }] = [searchOptions(io, options), options];
  if (args.positionals.length === 0 && !args.has('from') && !args.has('delete') && folder !== undefined)
    return [searchWorkingFolder(folder, looking, options.environment)];
  const paths: FoundPath[] = [];
  for (const path of new Set(args.positionals)) {
    const chart = namedChart(path, args);
    paths.push(
      chart
        ? { path, kind: 'archive', fetched: await options.fetching.named(chart) }
        : classifyPath(path, looking),
    );
  }
  return paths;
}

const searchOptions = (
  io: Io,
  { reader, isExcluded = () => false, isForAny = false }: InputOptions,
): PathSearchOptions => ({
  ...{ reader, isExcluded, isForAny },
  environ: io.env,
});

/** Renders the Flux or Argo CD source of `--from` as its controller would. */
async function renderFrom(
  stream: Source,
  given: readonly Source[],
  args: Args,
  { renderer, reader, settings, find, environ, environment, mayLack }: ManifestReadOptions,
): Promise<ReadSources[]> {
  const { isHereIn } = await import('../../project/discover/here.ts');
  const { undelivered, planGitOps, renderPlan, withApplications } = await import(
    '../../engine/render/index.ts'
  );
  const root = rootOf(stream.name, settings.root);
  const chart = args.text('chart');
  const options = {
    root,
    ...(chart === undefined ? {} : { chart }),
    objects: given.length === 0 ? [] : readDocuments(given, reader),
    cluster: settings.cluster,
    yaml: reader,
    ...(find && { find }),
    isHere: isHereIn(root, { settings, ...(environ && { environ }) }),
    isRootGiven: settings.root !== undefined,
    generators: environment?.generators,
  };
  const errors: EngineError[] = [];
  const documents = await withApplications(stream, options, renderer);
  const plans = planGitOps(stream, options, documents, mayLack ? (one) => errors.push(one) : undefined);
  // The Applications of a set often share a chart or a folder. Renderings then need names of their own, and files are read once.
  const paths = Map.groupBy(
    plans,
    (plan) => plan.kind !== 'files' && (plan.source.foreign?.name ?? plan.source.path),
  );
  const shared = new Set([...paths.values()].filter(({ length }) => length > 1).flat());
  const files = new Set<string>();
  // A plan says how to render one Flux or Argo CD object of the file. `delivered` notes that object on the result.
  const results = await Promise.allSettled(
    plans.map(async (plan): Promise<ReadSources> => {
      const unchecked = (plan.unchecked ?? []).map((one) => ({ ...one, part: plan.object }));
      if (plan.kind === 'files')
        return {
          ...plain(plan.sources.filter(({ name }) => !files.has(name) && files.add(name))),
          unchecked,
        };
      const stated = await renderPlan(plan, { renderer, yaml: reader, mayLack: false });
      const whole = delivered(stated, [{ object: plan.object, stream }]);
      return { ...rendered(named(whole, shared.has(plan) ? plan.object : '')), unchecked };
    }),
  );
  const read: ReadSources[] = [];
  for (const result of results)
    if (result.status === 'fulfilled') read.push(withUnfollowed(result.value, { reader, from: stream }));
    else errors.push(refusalOf(result.reason));
  const [first] = errors;
  if (first !== undefined && (!mayLack || (read.length === 0 && errors.length === 1))) throw first;
  if (first !== undefined) read.push(await withErrors(plain([]), stream.name, errors));
  const warnings = [
    ...plans.flatMap((plan) => plan.warnings ?? []),
    ...undelivered(
      read.flatMap(({ sources }) => sources),
      reader,
    ),
  ];
  // The last entry has no manifests, only the warnings. Each appears once, although several sources may share a file.
  return [...read, { ...plain([]), warnings: [...new Set(warnings)] }];
}

/**
 * Refuses objects that differ with each rendering: a record approves what was evaluated, and something else would be applied.
 * @throws {EngineError} RENDER_UNSTABLE
 */
export async function refuseUnstable({ unstable }: ReadSources): Promise<void> {
  if (unstable.length > 0) (await import('../../engine/render/index.ts')).refuseUnstable(unstable);
}

/** Adds the `unstable` findings, about objects that differ with each rendering, to the evaluation. */
export async function withRenderFindings(
  evaluation: Evaluation,
  { unstable }: ReadSources,
): Promise<Evaluation> {
  if (unstable.length === 0) return evaluation;
  const { withUnstable } = await import('../../engine/render/index.ts');
  return withUnstable(evaluation, unstable);
}

/** Counts the files in the searched folders that were not evaluated, and the named files that hold no objects. */
export function skippedOf({ sources, searched }: ReadSources, documents: readonly Document[]): SkippedCounts {
  const evaluated = new Set([
    ...documents.map(({ file }) => file),
    ...sources.flatMap(({ rendering }) => rendering?.values ?? []),
  ]);
  const others = (searched?.others ?? []).filter(({ name }) => !evaluated.has(name));
  return countSkipped(
    [...(searched?.leftOut ?? []).map(({ path }) => path), ...others.map(({ name }) => name)],
    // Renderings are not counted, because their objects may all be duplicates of another rendering's.
    sources.filter(({ name, origins }) => origins === undefined && !evaluated.has(name)).length,
  );
}
