// SPDX-License-Identifier: Apache-2.0
// Finds the values files of the charts in a searched folder, by the names that people give them.
import { globSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import { readSource } from '../files/read.ts';
import { isBelow } from './layout.ts';
import { tierOf } from './tiers.ts';

/** The values of one deployment of a chart. */
export interface FoundValues {
  /** What its file or folder is named after, such as `production`. */
  readonly name: string;
  readonly file: string;
  /** The files that all deployments share, which Helm applies first. */
  readonly common: readonly string[];
  /** Set if the file may be an example, or belong to another chart. It is checked, but the chart's defaults still count. */
  readonly isDoubtful?: true;
  /** Set for a file in `config/`. A script chooses it, and may add others, so a chart that fails with it alone is not checked. */
  readonly isLoose?: true;
}

const FOLDERS = 'values|helm-values|envs?|environments?|stages|clusters|overlays';

/** The forms of a path. The group is the name. A path without the word "values" needs a folder of environments. */
const FORMS: readonly RegExp[] = [
  /(?:^|\/)values[-_.]([^/]+)\.ya?ml$/i,
  /(?:^|\/)([^/]+)[-_.]values\.ya?ml$/i,
  new RegExp(String.raw`(?:^|/)(?:${FOLDERS})/((?:[^/]+/){0,2}[^/]+?)(?:/values)?\.ya?ml$`, 'i'),
  /(?:^|\/)([^/]+)\/values\.ya?ml$/i,
];

/** Folders of a chart that Helm reads itself, and folders whose values nobody deploys. */
const NOT_DEPLOYED = new RegExp(
  `(?:^|/)(?:templates|crds|ci|(?<!(?:${FOLDERS})/)test|tests|testdata|fixtures|examples?|samples?|docs?)/`,
  'i',
);
const EXAMPLE = /(?:^|[-_./])(?:examples?|samples?|template|schema|ci|lint|e2e)(?:$|[-_./])/i;
const OF_ENVIRONMENTS = new RegExp(`(?:^|/)(?:${FOLDERS})/`, 'i');
/** Files of other tools. A kustomization needs no `kind`, and has keys such as `resources` that charts have too. */
const OF_TOOLS =
  /(?:^|\/)(?:kustomization|helmfile|Chart|requirements|skaffold|fleet|(?:docker-)?compose)\.ya?ml$/;
const COMMON = /^(?:common|base|shared|globals?|defaults?|all|values)$/i;
/** A file of secrets is only a layer on top of another one. */
const IN_CONFIG = /^configs?\/(?!.*secret)[^/]+$/i;
const IN_CHART = /^values[-_.]([^/]+)\.ya?ml$/i;

/** The name in `values-production.yaml`, directly in the folder of a chart. Only such a file is found for a record. */
export const nameInChart = (chart: string, file: string): string | undefined =>
  IN_CHART.exec(slashed(relative(chart, file)))?.[1];

/**
 * Gives each values file to its chart: the one that contains it, or else the nearest ones that its path names, or else the charts near it.
 * Outside a chart, most keys of the file must be known to the chart, because values for other people's charts have the same names. All
 * keys must be known if the file has no word for values, as in `production.yaml`, or if several charts are near it.
 * @param isValues tells whether a file is free of Kubernetes objects
 */
export function valuesOfCharts(
  folder: string,
  charts: readonly string[],
  files: readonly string[],
  isValues: (file: string) => boolean,
): ReadonlyMap<string, readonly FoundValues[]> {
  if (charts.length === 0) return new Map();
  const keysOfCharts = new Map<string, ReadonlySet<string>>();
  /** The share of a file's top-level keys that a chart knows. */
  const fitOf = (file: string, chart: string): number => {
    const known = keysOfCharts.get(chart) ?? keysOf(chart);
    keysOfCharts.set(chart, known);
    const keys = topKeys(textOf(file));
    return keys.filter((key) => known.has(key)).length / Math.max(1, keys.length);
  };
  const found = files.flatMap((file): readonly (Omit<FoundValues, 'common'> & { chart: string })[] => {
    const inside = charts.filter((chart) => isBelow(file, chart)).sort((a, b) => b.length - a.length)[0];
    const path = slashed(relative(inside ?? folder, file));
    if (
      NOT_DEPLOYED.test(path) ||
      OF_TOOLS.test(path) ||
      (inside !== undefined && path.startsWith('charts/'))
    )
      return [];
    const stated = nameOf(path);
    const name = stated ?? /([^/]+)\.ya?ml$/i.exec(path)?.[1];
    if (name !== undefined && stated === undefined && inside === undefined && IN_CONFIG.test(path)) {
      const [chart, other] = charts.filter((one) => fitOf(file, one) >= 0.75);
      return chart && !other && isValues(file) ? [{ chart, file, name, isLoose: true as const }] : [];
    }
    if (name === undefined || (stated ?? tierOf(name)) === undefined) return [];
    const isSure =
      inside !== undefined &&
      (IN_CHART.test(path) || (/^values\/|^[^/]+[-_.]values\.[^/]+$/i.test(path) && isValues(file)));
    const named = inside === undefined ? chartsNamedIn(path, charts) : [inside];
    const near = chartsNear(file, named.length > 0 ? named : charts);
    const isOpen = named.length === 0 && near.length > 1;
    // `redis/values.yaml` and `envs/prod/redis.yaml` name an application, so they are not for every chart of an environment.
    const isOfEnvironment =
      !name.includes('/') &&
      (OF_ENVIRONMENTS.test(path) || tierOf(name.replace(/[-_.].*/, '')) !== undefined);
    if (isOpen && !isOfEnvironment) return [];
    const least = isOpen || stated === undefined ? 1 : 0.5;
    const owners = near.filter((chart) => isSure || (fitOf(file, chart) >= least && isValues(file)));
    return owners.map((chart) => {
      const own = withoutChart(name, chart);
      const isOwn =
        named.length > 0 || (owners.length === 1 && (isOfEnvironment || fitOf(file, chart) === 1));
      return { chart, file, name: own, ...((!isOwn || isExample(own)) && { isDoubtful: true as const }) };
    });
  });
  return new Map([...Map.groupBy(found, ({ chart }) => chart)].map(([chart, own]) => [chart, layered(own)]));
}

const isExample = (name: string): boolean => EXAMPLE.test(name) && tierOf(name) === undefined;

const slashed = (path: string): string => path.split(sep).join('/');

function nameOf(path: string): string | undefined {
  const [inName, beforeName, inFolder, ofFolder] = FORMS.map((form) => form.exec(path)?.[1]);
  // In `envs/prod/web-values.yaml`, the folder says what the values are for.
  const folders = inFolder?.includes('/') ? inFolder.replace(/values[-_.]|[-_./]values$/i, '') : undefined;
  return folders ?? inName ?? beforeName ?? inFolder ?? ofFolder;
}

/** `prod/web` and `web-prod` are the values of the chart `web` for `prod`. */
function withoutChart(name: string, chart: string): string {
  const rest = `-${name.replaceAll('/', '-')}-`.replace(`-${basename(chart)}-`, '-').slice(1, -1);
  return rest === '' ? name : rest;
}

function chartsNamedIn(path: string, charts: readonly string[]): readonly string[] {
  const words = (text: string): string => `-${text.replaceAll(/[/_.]/g, '-')}-`;
  const named = charts.filter((chart) => words(path).includes(words(basename(chart))));
  // `web-api` is a better match than `web`.
  return named.filter((chart) =>
    named.every((other) => basename(other) === basename(chart) || !basename(other).includes(basename(chart))),
  );
}

function chartsNear(file: string, charts: readonly string[]): readonly string[] {
  for (let above = dirname(file); ; above = dirname(above)) {
    const near = charts.filter((chart) => isBelow(chart, above));
    if (near.length > 0 || above === dirname(above)) return near;
  }
}

/** The top-level keys that a chart has defaults for, passes to a dependency, or reads in a template. */
function keysOf(chart: string): ReadonlySet<string> {
  const read = globSync('templates/**/*.*', { cwd: chart }).flatMap((file) => [
    ...textOf(join(chart, file)).matchAll(/\.Values\.(\w+)/g),
  ]);
  const dependencies = textOf(join(chart, 'Chart.yaml')).matchAll(
    /^[\s-]+(?:name|alias):\s*["']?([\w.-]+)/gm,
  );
  return new Set([
    'global',
    ...topKeys(textOf(join(chart, 'values.yaml'))),
    ...[...dependencies, ...read].flatMap(([, name]) => name ?? []),
  ]);
}

const topKeys = (text: string): readonly string[] =>
  [...text.matchAll(/^["']?(\w[\w.-]*)["']?\s*:/gm)].flatMap(([, key]) => key ?? []);

/** A file that is missing or cannot be read has no keys. */
function textOf(file: string): string {
  try {
    return Buffer.from(readSource(file).bytes).toString('utf8');
  } catch {
    return '';
  }
}

/** Puts the common files under the others. Without others, each of them is a deployment. */
function layered(files: readonly Omit<FoundValues, 'common'>[]): readonly FoundValues[] {
  const own = files.filter(({ name }) => !COMMON.test(name));
  const common = own.length === 0 ? [] : files.filter((one) => !own.includes(one)).map(({ file }) => file);
  return (own.length === 0 ? files : own).map(({ name, file, isDoubtful, isLoose }) => ({
    name,
    file,
    common,
    ...(isDoubtful && { isDoubtful }),
    ...(isLoose && { isLoose }),
  }));
}
