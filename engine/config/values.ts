// SPDX-License-Identifier: Apache-2.0
// The two forms of an environment's `values`: a list for all charts, or a list for each chart.

/** Files of Helm values: for every chart, or by the path of a chart. */
export type EnvironmentValues = readonly string[] | Readonly<Record<string, readonly string[]>>;

export const isForEveryChart = (values: EnvironmentValues): values is readonly string[] =>
  Array.isArray(values);

/** The same values with other paths. A chart that is named by its address keeps it. */
export function withValuePaths(
  values: EnvironmentValues,
  pathOf: (path: string) => string,
): EnvironmentValues {
  if (isForEveryChart(values)) return values.map(pathOf);
  return Object.fromEntries(
    Object.entries(values).map(([chart, files]) => [
      chart.includes('://') ? chart : pathOf(chart),
      files.map(pathOf),
    ]),
  );
}

/** The local charts that have values of their own. */
export const chartsWithValues = (values: EnvironmentValues = []): readonly string[] =>
  isForEveryChart(values) ? [] : Object.keys(values).filter((chart) => !chart.includes('://'));
