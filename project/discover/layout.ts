// SPDX-License-Identifier: Apache-2.0
// Works out which files of a folder belong to a Helm chart or a Kustomize overlay. Those are evaluated through the rendering, and the rest
// as plain manifests.
import { basename, dirname, join, relative, sep } from 'node:path';
import { KUSTOMIZATIONS } from '../../engine/render/recognise.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { type Kustomization, readKustomization } from './references.ts';

/** How the files of a folder belong together. All paths begin like those of the files. */
export interface Layout {
  /** Folders of charts. A chart inside the `charts` folder of another one belongs to that, and one in `helmCharts` to its overlay. */
  readonly charts: readonly string[];
  /** The outermost Kustomize folders: those that no other one uses. */
  readonly overlays: readonly string[];
  /**
   * Tells whether a file belongs to a chart or kustomization. `isRendered` is false for a patch or similar file of a kustomization that no
   * overlay uses. Undefined means that the file is a plain manifest, which kubectl would apply by itself.
   */
  readonly ownerOf: (file: string) => { readonly isRendered: boolean } | undefined;
}

const KUSTOMIZATION: ReadonlySet<string> = new Set(KUSTOMIZATIONS);

/**
 * Finds the charts by their `Chart.yaml` and the Kustomize folders by their kustomization, and follows what each kustomization refers to.
 * @param files every file that was found, including those that are not manifests
 */
export function layoutOf(files: readonly string[], reader: YamlReader): Layout {
  const charts = outermost(foldersWith(files, (name) => name === 'Chart.yaml'));
  const kustomized = new Map(
    foldersWith(files, (name) => KUSTOMIZATION.has(name))
      .filter((folder) => chartOf(folder, charts) === undefined || charts.includes(folder))
      .map((folder): [string, Kustomization] => [folder, readKustomization(folder, reader)]),
  );
  const overlays = outermostOf(kustomized);
  const reached = reachedFrom(overlays, kustomized);
  const rendered = new Set([...reached].flatMap((folder) => usesOf(kustomized.get(folder))));
  // `parts` are the patches, values and generator inputs of a kustomization, as opposed to its resources.
  const parts = new Set([...kustomized.values()].flatMap((one) => one.parts));
  const inflated = new Set([...reached].flatMap((folder) => kustomized.get(folder)?.charts ?? []));
  return {
    charts: charts.filter((chart) => !inflated.has(chart)),
    overlays,
    ownerOf: (file) => {
      if (KUSTOMIZATION.has(basename(file))) return { isRendered: reached.has(dirname(file)) };
      if (rendered.has(file) || chartOf(file, charts) !== undefined) return { isRendered: true };
      return parts.has(file) ? { isRendered: false } : undefined;
    },
  };
}

const usesOf = (one: Kustomization | undefined): readonly string[] =>
  one === undefined ? [] : [...one.resources, ...one.parts];

/**
 * The folders that no other one uses, and those that only a component uses which no overlay adds. One folder of each cycle is included, so
 * that rendering it reports the cycle.
 */
function outermostOf(kustomized: ReadonlyMap<string, Kustomization>): readonly string[] {
  const usedBy = (users: readonly (readonly [string, Kustomization])[]): ReadonlySet<string> =>
    new Set(users.flatMap(([folder, { resources }]) => resources.filter((path) => path !== folder)));
  const wholes = [...kustomized].filter(([, { isComponent }]) => !isComponent);
  const [used, bases] = [usedBy([...kustomized]), usedBy(wholes)];
  const whole = wholes.map(([folder]) => folder);
  const overlays = whole.filter((folder) => !used.has(folder));
  for (const folder of [...whole.filter((one) => used.has(one) && !bases.has(one)), ...whole])
    if (!reachedFrom(overlays, kustomized).has(folder)) overlays.push(folder);
  return overlays;
}

/** The Kustomize folders that are built with the overlays. */
function reachedFrom(
  overlays: readonly string[],
  kustomized: ReadonlyMap<string, Kustomization>,
): ReadonlySet<string> {
  const reached = new Set(overlays);
  // A set can grow while it is read, and then the new members are read too.
  for (const folder of reached)
    for (const path of kustomized.get(folder)?.resources ?? []) if (kustomized.has(path)) reached.add(path);
  return reached;
}

const foldersWith = (files: readonly string[], isNamed: (name: string) => boolean): readonly string[] => [
  ...new Set(files.filter((file) => isNamed(basename(file))).map((file) => dirname(file))),
];

/** Whether a path is below a folder. Both begin with the same folder. */
export const isBelow = (path: string, folder: string): boolean =>
  folder === '.' ? !path.startsWith(`..${sep}`) : path.startsWith(folder + sep);

const outermost = (charts: readonly string[]): readonly string[] =>
  charts.filter((chart) => !charts.some((other) => other !== chart && isBelow(chart, join(other, 'charts'))));

/** The files of a chart that Helm reads, and the values for tests of the chart. */
const OF_CHARTS =
  /^(?:(?:Chart|requirements|values)[^/]*|(?:templates|crds|charts)\/.*|ci\/[^/]*values[^/]*)$/;

/** The innermost chart whose parts include the file. Other folders inside a chart, such as `deploy`, are searched by themselves. */
const chartOf = (file: string, charts: readonly string[]): string | undefined =>
  charts
    .filter((chart) => isBelow(file, chart) && OF_CHARTS.test(relative(chart, file).split(sep).join('/')))
    .sort((a, b) => b.length - a.length)[0];
