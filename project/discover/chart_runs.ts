// SPDX-License-Identifier: Apache-2.0
// Decides how often, and with which values files, each Helm chart in a searched folder is rendered.
import { existsSync, readdirSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { isForEveryChart } from '../../engine/config/values.ts';
import type { UncheckedPart } from '../../engine/evaluate/decide/parts.ts';
import type { RenderedStream } from '../../engine/render/source.ts';
import { isCovered } from './covered_paths.ts';
import type { ChartRun } from './rendering.ts';
import {
  chartJob,
  type RenderedFor,
  type RenderSettings,
  readLocal,
  statedValues,
  valuesFile,
} from './settings.ts';
import { splitName, tierOf } from './tiers.ts';
import { type FoundValues, nameInChart } from './values_files.ts';

export interface ChartRunOptions {
  /** The folder that was searched. */
  readonly folder: string;
  readonly root: string;
  readonly environment: RenderedFor | undefined;
  readonly settings: RenderSettings;
  /** The folders of all charts. */
  readonly charts: readonly string[];
  /** The values files that the search found for this chart. */
  readonly found: readonly FoundValues[];
  /** True for a check that signs nothing. Dependencies of a chart may then be missing, and every values file is tried. */
  readonly mayLack: boolean;
}

/**
 * Lists the renderings of one chart. The first case that applies decides:
 * - The caller or the environment gives values: one rendering with those.
 * - The chart has files named after the environment, such as `values-production.yaml`: one rendering for each.
 * - The check signs a record: one rendering with the chart's defaults.
 * - Otherwise: the defaults, and each values file. Test values in `ci/` are fallbacks (`isInstead`) for a chart without other values.
 */
export function chartRunsOf(chart: string, options: ChartRunOptions): readonly ChartRun[] {
  const environment = withOwnValues(options.environment, chart, options.charts);
  const job = chartJob(options.settings, environment, chart);
  const isNamed = options.settings.release !== undefined;
  // `label` tells the renderings apart in reports. It is the path of the added values file, or empty if there is none.
  const runOf = (values?: FoundValues): ChartRun => ({
    label: values === undefined ? '' : relative(chart, values.file),
    ...(values?.isLoose && { isLoose: true }),
    source: {
      path: chart,
      root: options.root,
      readGiven: readLocal,
      job: {
        ...job,
        ...(isNamed
          ? {}
          : { release: releaseOf(relative(options.folder, chart), options.mayLack ? values?.name : '') }),
        values: [...job.values, ...(values ? [...values.common, values.file] : []).flatMap(valuesFile)],
      },
      ...(options.mayLack ? { mayLack: true as const } : {}),
    },
  });
  if (options.settings.values.length > 0 || statedValues(environment, chart) !== undefined) return [runOf()];
  // In the rest of a repository, a chart that environments have covered is only rendered with the values that they did not use.
  const { rest } = environment ?? {};
  if (rest && isCovered(chart, rest)) return options.found.map(runOf);
  const chosen = rest === undefined ? environment : undefined;
  // A signed record must list exactly the objects that get applied, so it takes no file that was only guessed to belong to the chart.
  const found = options.mayLack ? options.found : variantsOf(chart);
  const own = found.filter(({ name }) => isNamedLike(name, chosen?.shortName ?? chosen?.name));
  const sure = own.filter(({ isDoubtful }) => !isDoubtful);
  if (sure.some(({ isLoose }) => !isLoose)) return own.map(runOf);
  // A file in `config/` may give no objects, and the defaults then count.
  if (sure.length > 0) return [{ ...runOf(), isSpare: true }, ...own.map(runOf)];
  if (!options.mayLack) return [runOf()];
  // The values of other environments do not show that this one has any.
  const real = found.filter(
    ({ name }) => isNamedLike(name, chosen?.shortName ?? chosen?.name) || !isOfAnother(name, chosen),
  );
  const others = chosen?.paths === undefined ? found : real;
  const fallbacks = others.length > 0 ? [] : testValuesOf(chart);
  return [
    { ...runOf(), ...(real.some(({ isDoubtful }) => !isDoubtful) && { isSpare: true }) },
    ...others.map(runOf),
    ...fallbacks.map((file): ChartRun => ({ ...runOf({ name: '', file, common: [] }), isInstead: true })),
  ];
}

/** The values files that no check would use: the Project has only one environment, which has other values and no `paths`. */
export function skippedValuesOf(
  chart: string,
  options: ChartRunOptions,
  rendered: readonly RenderedStream[],
): readonly UncheckedPart[] {
  const { environment, settings, found, mayLack } = options;
  const isOnly = environment !== undefined && (environment.siblings ?? []).length <= 1;
  if (!mayLack || !isOnly || environment.paths !== undefined || environment.rest !== undefined) return [];
  const isRendered = rendered.some(({ source }) => resolve(source.rendering?.path ?? '') === resolve(chart));
  if (settings.values.length > 0 || found.length === 0 || !isRendered) return [];
  const steps = chartRunsOf(chart, options).flatMap(({ source }) => source.job.values);
  const used = new Set(steps.flatMap((step) => (step.kind === 'yaml' ? resolve(step.name) : [])));
  return found
    .filter(({ file }) => !used.has(resolve(file)))
    .map(({ file }) => ({
      part: `${chart} (${relative(chart, file)})`,
      reason: 'no environment uses this values file',
      remedy: 'add paths: ["."] to the environment to check it too, or leave it out with --exclude',
      location: { file, line: 1, column: 1 },
    }));
}

const isOfAnother = (name: string, environment: RenderedFor | undefined): boolean =>
  environment !== undefined &&
  (tierOf(name) !== undefined ||
    (environment.siblings ?? []).some((other) => other !== environment.name && isNamedLike(name, other)));

const RELEASE = 'release-name';
const RELEASE_MAX = 53;

/**
 * The Helm release name. Each rendering has its own, so that the objects of two charts or values files do not collide. It comes from the
 * chart's path inside the searched folder, so it is the same on every machine.
 */
function releaseOf(chart: string, variant = ''): string {
  const words = `${basename(chart) || RELEASE}-${variant}`.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-');
  return words.slice(0, RELEASE_MAX).replaceAll(/^-+|-+$/g, '') || RELEASE;
}

/** Drops the environment's values files that lie in the folder of another chart. */
function withOwnValues(
  environment: RenderedFor | undefined,
  chart: string,
  charts: readonly string[],
): RenderedFor | undefined {
  if (environment?.values === undefined || !isForEveryChart(environment.values)) return environment;
  const isIn = (file: string, folder: string): boolean =>
    !/^\.\.(?:[/\\]|$)/.test(relative(resolve(folder), resolve(file)));
  const values = environment.values.filter(
    (file) => isIn(file, chart) || !charts.some((other) => other !== chart && isIn(file, other)),
  );
  return { ...environment, values };
}

function variantsOf(chart: string): readonly FoundValues[] {
  return readdirSync(chart)
    .sort()
    .flatMap((entry) => {
      const file = join(chart, entry);
      const name = nameInChart(chart, file);
      return name === undefined ? [] : [{ name, file, common: [] }];
    });
}

/** Short forms of environments that people use in file names. */
const SHORT: Readonly<Record<string, string>> = {
  production: 'prod',
  staging: 'stage',
  development: 'dev',
  testing: 'test',
};

export function isNamedLike(name: string, environment: string | undefined): boolean {
  if (environment === undefined) return false;
  const full = (word: string): string =>
    Object.entries(SHORT).find(([, short]) => short === word)?.[0] ?? word;
  const words = splitName(name).map(full);
  return name === environment || words.includes(full(environment.toLowerCase()));
}

/** The values files in `ci/`, a convention of Helm's chart-testing tool. They are a fallback for charts with required values. */
function testValuesOf(chart: string): readonly string[] {
  const folder = join(chart, 'ci');
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((file) => /values\.ya?ml$/i.test(file))
    .sort()
    .map((file) => join(folder, file));
}
