// SPDX-License-Identifier: Apache-2.0
// Lists the values files and flags that can set a value of a Helm chart, in the order of their precedence. A finding is then traced to the
// last one that sets it.
import { join } from 'node:path';
import { isRemoteName } from '../../location.ts';
import type { RenderFile, ValueStep } from '../program.ts';
import { utf8OrUndefined } from '../text.ts';
import type { TemplateOutput } from './outputs.ts';
import type { ValueLayer } from './values.ts';

/** The files and flags that give a chart its values. */
export interface ChartValues {
  /** The path of the chart as the user wrote it. */
  readonly path: string;
  /** The files of the chart, with paths relative to it. */
  readonly parts: readonly RenderFile[];
  /** The folders that are packed or fetched, such as `charts/cache/`, or an empty text for the whole chart. Nobody edits their files. */
  readonly packed: readonly string[];
  /** The file that replaces the values.yaml of the chart. */
  readonly defaults?: string;
  /** Files of the chart that replace its values.yaml. */
  readonly valuesFiles?: readonly string[];
  /** The values that override those of the chart, in their order. */
  readonly values: readonly ValueStep[];
}

const VALUES = 'values.yaml';

/**
 * The files and flags that may set the value at `.Values.<path>` of a template, the weakest first: the values.yaml of the template's
 * subchart, those of its parent charts, and last the user's values. `charts` names the subcharts that lead to the template. Each layer has
 * the path of the value in that file, which in a parent chart begins with the subchart's name.
 */
export function layersFor(
  { path: template, charts }: Pick<TemplateOutput, 'path' | 'charts'>,
  path: readonly string[],
  chart: ChartValues,
): readonly ValueLayer[] {
  const folders = template.split('templates/')[0]?.match(/charts\/[^/]+\//g) ?? [];
  const whole = [...charts, ...path];
  const below = [...folders.keys()].toReversed().flatMap((depth) => {
    const folder = folders.slice(0, depth + 1).join('');
    const isPacked = chart.packed.some((packed) => folder.startsWith(packed));
    return isPacked ? [] : layerOf(chart, `${folder}${VALUES}`, whole.slice(depth + 1));
  });
  const names = chart.valuesFiles?.length ? chart.valuesFiles : [VALUES];
  const own = chart.packed.includes('') ? [] : names.flatMap((name) => layerOf(chart, name, whole));
  const given = chart.values.filter(({ name, locate }) => locate !== undefined || !isRemoteName(name));
  return [...below, ...own, ...given.map((step) => ({ step, path: whole }))];
}

function layerOf(
  { path: chart, parts, defaults }: ChartValues,
  name: string,
  path: readonly string[],
): readonly ValueLayer[] {
  const part = parts.find((one) => one.path === name);
  const text = part && (steps.get(part)?.text ?? utf8OrUndefined(part.bytes));
  if (part === undefined || text === undefined) return [];
  const file = name === VALUES && defaults !== undefined ? defaults : join(chart, name);
  const step = steps.get(part) ?? { kind: 'yaml', name: file, text };
  steps.set(part, step);
  return [{ step, path }];
}

/** Each file is parsed once for all findings, which needs the same step each time. */
const steps = new WeakMap<RenderFile, ValueStep>();
