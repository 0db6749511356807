// SPDX-License-Identifier: Apache-2.0
// Reads the charts of a kustomization: `helmCharts`, `helmGlobals`, the old `helmChartInflationGenerator`, and that generator
// under `generators`.
import { join } from 'node:path';
import type { SpecNode } from '../gitops/spec.ts';
import { type Entry, fieldIn } from './kustomization.ts';

const OLD = 'helmchartinflationgenerator';

/** The fields of an entry, with their names in the old form. */
const FIELDS = {
  name: 'chartName',
  version: 'chartVersion',
  repo: 'chartRepoUrl',
  releaseName: 'releaseName',
  valuesFile: 'values',
  valuesInline: 'valuesLocal',
  valuesMerge: 'valuesMerge',
  ...{ namespace: '', additionalValuesFiles: '', includeCRDs: '', skipHooks: '', skipTests: '' },
  ...{ apiVersions: '', kubeVersion: '', nameTemplate: '', debug: '', devel: '' },
} as const;
/** Kustomize accepts these in the old form, and uses only `chartHome`. */
const ONLY_OLD = ['chartHome', 'chartRepoName', 'helmBin', 'helmHome', 'releaseNamespace', 'extraArgs'];

type ChartEntry = Pick<Entry, 'field' | 'node' | 'isGenerator'>;

export const isChartEntry = ({ field, node, isGenerator }: ChartEntry): boolean =>
  (isGenerator || field === 'helmcharts' || field === OLD) && node.isPresent;

/** Returns the function that finds a field of an entry by its current name. */
export const chartFields =
  ({ field, node }: ChartEntry) =>
  (name: keyof typeof FIELDS): SpecNode =>
    fieldIn(node, field === OLD ? FIELDS[name] : name);

/** @throws {EngineError} RENDER_SOURCE for a field that Kustomize refuses */
export function refuseUnknownFields({ field, node, isGenerator }: ChartEntry): void {
  if (isGenerator) return;
  const names = field === OLD ? [...Object.values(FIELDS), ...ONLY_OLD] : Object.keys(FIELDS);
  const unknown = node.keys().find((key) => !names.some((name) => name.toLowerCase() === key.toLowerCase()));
  if (unknown !== undefined)
    node.at(unknown).refuse('is not a field of a chart in a kustomization', 'correct its name, or remove it');
}

/**
 * The folder in which Kustomize looks for the chart of an entry before it downloads one, relative to the kustomization (`fields`).
 * @throws {EngineError} RENDER_SOURCE
 */
export function chartFolderOf(entry: ChartEntry, fields: SpecNode): string {
  const field = chartFields(entry);
  const globals = entry.isGenerator ? entry.node : fieldIn(fields, 'helmGlobals');
  const homes = (globals.isPresent ? [globals] : fieldIn(fields, OLD).list()).map((one) =>
    fieldIn(one, 'chartHome').text(),
  );
  const [name, version] = [field('name').requiredText(), field('version').text()];
  return join(
    homes.findLast(Boolean) ?? 'charts',
    version && field('repo').text() ? `${name}-${version}` : '',
    name,
  );
}

/** The folders of all charts of a kustomization. @throws {EngineError} RENDER_SOURCE */
export const chartFoldersIn = (fields: SpecNode): readonly string[] =>
  ['helmcharts', OLD].flatMap((field) =>
    fieldIn(fields, field)
      .list()
      .map((node) => chartFolderOf({ field, node }, fields)),
  );
