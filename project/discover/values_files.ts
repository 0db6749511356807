// SPDX-License-Identifier: Apache-2.0
// Finds the values files of the charts in a searched folder, by the names that people give them.
import { basename, dirname, join, relative, sep } from 'node:path';
import { readSource } from '../files/read.ts';
import { isBelow } from './layout.ts';

/** The values of one deployment of a chart. */
export interface FoundValues {
  /** What its file or folder is named after, such as `production`. */
  readonly name: string;
  readonly file: string;
  /** The files that all deployments share, which Helm applies first. */
  readonly common: readonly string[];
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
const NOT_DEPLOYED = /(?:^|\/)(?:templates|crds|ci|tests?|testdata|fixtures|examples?|samples?|docs?)\//;
/** Files of other tools. A kustomization needs no `kind`, and has keys such as `resources` that charts have too. */
const OF_TOOLS =
  /(?:^|\/)(?:kustomization|helmfile|Chart|requirements|skaffold|fleet|(?:docker-)?compose)\.ya?ml$/;
const COMMON = /^(?:common|base|shared|globals?|defaults?|all|values)$/i;
const IN_CHART = /^values[-_.]([^/]+)\.ya?ml$/i;

/** The name in `values-production.yaml`, directly in the folder of a chart. Only such a file is found for a record. */
export const nameInChart = (chart: string, file: string): string | undefined =>
  IN_CHART.exec(slashed(relative(chart, file)))?.[1];

/**
 * Gives each values file to its chart: the one that contains it, or else the nearest ones that its path names, or else the only chart near
 * it. Outside a chart, most keys of the file must be known to the chart, because values for other people's charts have the same names.
 * @param isValues tells whether a file is free of Kubernetes objects
 */
export function valuesOfCharts(
  folder: string,
  charts: readonly string[],
  files: readonly string[],
  isValues: (file: string) => boolean,
): ReadonlyMap<string, readonly FoundValues[]> {
  if (charts.length === 0) return new Map();
  const found = files.flatMap((file) => {
    const inside = charts.filter((chart) => isBelow(file, chart)).sort((a, b) => b.length - a.length)[0];
    const path = slashed(relative(inside ?? folder, file));
    const name = NOT_DEPLOYED.test(path) || OF_TOOLS.test(path) ? undefined : nameOf(path);
    if (name === undefined || (inside !== undefined && path.startsWith('charts/'))) return [];
    const isSure =
      inside !== undefined &&
      (IN_CHART.test(path) || (/^values\/|^[^/]+[-_.]values\.[^/]+$/i.test(path) && isValues(file)));
    const owners = inside === undefined ? chartsNear(file, path, charts) : [inside];
    return owners
      .filter((chart) => isSure || (fits(file, chart) && isValues(file)))
      .map((chart) => ({ chart, file, name: withoutChart(name, chart) }));
  });
  return new Map([...Map.groupBy(found, ({ chart }) => chart)].map(([chart, own]) => [chart, layered(own)]));
}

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

function chartsNear(file: string, path: string, charts: readonly string[]): readonly string[] {
  const words = (text: string): string => `-${text.replaceAll(/[/_.]/g, '-')}-`;
  const named = charts.filter((chart) => words(path).includes(words(basename(chart))));
  // `web-api` is a better match than `web`.
  const best = named.filter((chart) =>
    named.every((other) => basename(other) === basename(chart) || !basename(other).includes(basename(chart))),
  );
  const among = best.length > 0 ? best : charts;
  for (let above = dirname(file); ; above = dirname(above)) {
    const near = among.filter((chart) => isBelow(chart, above));
    if (near.length > 0) return near.length === 1 || best.length > 0 ? near : [];
    if (above === dirname(above)) return [];
  }
}

function fits(file: string, chart: string): boolean {
  const keys = topKeys(textOf(file));
  const dependencies = textOf(join(chart, 'Chart.yaml')).matchAll(
    /^[\s-]+(?:name|alias):\s*["']?([\w.-]+)/gm,
  );
  const known = new Set([
    ...topKeys(textOf(join(chart, 'values.yaml'))),
    ...[...dependencies].map(([, name]) => name),
  ]);
  return (
    keys.length > 0 && keys.filter((key) => known.has(key) || key === 'global').length * 2 >= keys.length
  );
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
  return (own.length === 0 ? files : own).map(({ name, file }) => ({ name, file, common }));
}
