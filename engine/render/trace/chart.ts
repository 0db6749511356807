// SPDX-License-Identifier: Apache-2.0
// Traces a finding in a rendered chart back to the line that a person must edit: in the template, and in the values file that sets the
// value.

import { join, posix } from 'node:path';
import { pointerOf } from '../../../base/json/pointer.ts';
import { EngineError, type Location } from '../../error.ts';
import {
  type Document,
  type JsonValue,
  parsePointerOrNone,
  positionsAlong,
  type Source,
  type Trace,
  type TracedValue,
  tryReadDocuments,
} from '../../manifest/index.ts';
import { lazily } from '../../toolchain/reply.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import type { RenderFile, RenderResponse } from '../program.ts';
import { decidingActions, type OutputValue, offsetAt, templateOffset } from './decided.ts';
import { type ChartValues, layersFor } from './layers.ts';
import { type MarkedChart, markChart, outputsOf, type TemplateOutput, templateName } from './outputs.ts';
import { valueRead } from './reads.ts';
import { childOf, follow, isBranch, stepsIn } from './steps.ts';
import { findSetting, plainLocation } from './values.ts';

/** A rendered chart whose lines can be traced. */
export interface TracedChart extends ChartValues {
  /** The place of a HelmRelease's post-renderers, which patch the rendered objects. A value that they changed is traced to it. */
  readonly after?: Location;
  /** Renders the chart with other files, which it gets from `parts` when its turn has come. */
  readonly render: (parts: () => readonly RenderFile[]) => Promise<RenderResponse>;
  readonly yaml: YamlReader;
}

/**
 * Returns the function that adds two things to a finding's location: the line of the template (`sourceLine`), and the values file, flag or
 * post-renderer that set the value (`decidedBy`, `setBy`). If they cannot be found, the location stays as it is. The chart is rendered
 * once more, with marks in the templates of the findings that tie each part of the output to its origin. Calls that are made together share
 * one rendering.
 */
export function traceChart(chart: TracedChart): Trace {
  const renderings = new Map<string, Promise<MarkedRendering | undefined>>();
  let next:
    | { readonly names: Set<string>; readonly rendering: Promise<MarkedRendering | undefined> }
    | undefined;
  const renderingOf = (name: string): Promise<MarkedRendering | undefined> => {
    const known = renderings.get(name);
    if (known !== undefined) return known;
    if (next === undefined) {
      const names = new Set<string>();
      const rendering = Promise.resolve().then(() => {
        next = undefined;
        return renderMarked(chart, names);
      });
      next = { names, rendering };
    }
    next.names.add(name);
    renderings.set(name, next.rendering);
    return next.rendering;
  };
  return async (traced) => {
    const below = posix.relative(chart.path, traced.location.source ?? '');
    const name = templateName(below);
    const rendering = name === '' ? undefined : await renderingOf(name);
    if (rendering === undefined) return traced.location;
    const { marked, outputs } = rendering;
    const output = outputNamed(outputs, below);
    if (output === undefined) return traced.location;
    const before = chart.after && beforeChanges(output, traced, chart.yaml);
    const found = findIn(output, { ...traced, pointer: before?.pointer ?? traced.pointer }, chart.yaml);
    if (found === undefined) return traced.location;
    const place = withTemplateLocation(traced.location, found, { chart, marked });
    return before?.isChanged && chart.after ? { ...place, decidedBy: plainLocation(chart.after) } : place;
  };
}

interface MarkedRendering {
  readonly marked: MarkedChart;
  readonly outputs: ReadonlyMap<string, TemplateOutput>;
}

/** If the marked chart cannot be rendered, findings lack their template lines. That must not fail the check. */
async function renderMarked(
  chart: TracedChart,
  names: ReadonlySet<string>,
): Promise<MarkedRendering | undefined> {
  const marked = lazily(() => markChart(chart.parts, names));
  try {
    const response = await chart.render(() => [...chart.parts, ...marked().parts]);
    return { marked: marked(), outputs: outputsOf(response, marked()) };
  } catch (error) {
    if (error instanceof EngineError) return undefined;
    throw error;
  }
}

/** Helm's paths begin with the name of the chart. */
const outputNamed = (
  outputs: ReadonlyMap<string, TemplateOutput>,
  below: string,
): TemplateOutput | undefined =>
  [...outputs].find(([name]) => name.slice(name.indexOf('/') + 1) === below)?.[1];

/** Finds the value of a finding in the output of its template. `trail` has the positions of all values on the way to it. */
function findIn(
  output: TemplateOutput,
  { document, pointer }: TracedValue,
  yaml: YamlReader,
): OutputValue | undefined {
  const same = objectIn(output, document, yaml);
  const trail = same && positionsAlong(sourceOf(output), same, pointer);
  return trail && { output, document: same, steps: parsePointerOrNone(same.pointer + pointer), trail };
}

function objectIn(output: TemplateOutput, { id }: Document, yaml: YamlReader): Document | undefined {
  const wanted = JSON.stringify(id);
  return documentsOf(sourceOf(output), yaml).find((one) => JSON.stringify(one.id) === wanted);
}

interface UnpatchedValue {
  readonly pointer: string;
  readonly isChanged: boolean;
}

/**
 * Finds the same value in the objects before post-renderers changed them, and tells whether they added or changed it. `follow` returns the
 * root and one entry for each step that exists, so a list no longer than `steps` means that the value was added.
 */
function beforeChanges(
  output: TemplateOutput,
  { document, pointer }: TracedValue,
  yaml: YamlReader,
): UnpatchedValue {
  const same = objectIn(output, document, yaml);
  const steps = stepsIn(document.value, parsePointerOrNone(pointer));
  const value = steps.reduce<JsonValue | undefined>(
    (holder, { key }) => childOf(holder, key),
    document.value,
  );
  const found = same === undefined ? [] : follow(same.value, steps);
  const isChanged = found.length <= steps.length || (!isBranch(value) && found.at(-1)?.value !== value);
  return { pointer: pointerOf(found.at(-1)?.path ?? []), isChanged };
}

const sources = new WeakMap<TemplateOutput, Source>();
const documentsIn = new WeakMap<Source, readonly Document[]>();

function sourceOf(output: TemplateOutput): Source {
  const source = sources.get(output) ?? { name: output.path, bytes: Buffer.from(output.text) };
  sources.set(output, source);
  return source;
}

function documentsOf(source: Source, yaml: YamlReader): readonly Document[] {
  const documents = documentsIn.get(source) ?? tryReadDocuments(source, yaml) ?? [];
  documentsIn.set(source, documents);
  return documents;
}

interface MarkedTrace {
  readonly chart: TracedChart;
  readonly marked: MarkedChart;
}

/** Adds the template line that wrote a value, and the setting behind it. For a missing value, its deepest existing parent counts. */
function withTemplateLocation(
  location: Location,
  found: OutputValue,
  { chart, marked }: MarkedTrace,
): Location {
  const { output, trail } = found;
  const last = trail.at(-1);
  const offset = last && templateOffset(output, offsetAt(output.text, last.at));
  if (offset === undefined) return location;
  const before = output.template.slice(0, offset).split('\n');
  const setting = settingOf(found, { chart, marked });
  return {
    ...location,
    source: join(chart.path, output.path),
    sourceLine: before.length,
    sourceColumn: (before.at(-1) ?? '').length + 1,
    ...setting,
  };
}

/** Finds the values file or `--set` flag behind a value: from the `{{ … }}` that wrote it, to the entry of `.Values` that it reads. */
function settingOf(
  found: OutputValue,
  { chart, marked }: MarkedTrace,
): Pick<Location, 'decidedBy' | 'setBy'> {
  const deciding = decidingActions(found);
  const path = deciding && valueRead(deciding.actions, marked.definitions);
  if (deciding === undefined || path === undefined) return {};
  const setting = findSetting(layersFor(found.output, path, chart), deciding, chart.yaml);
  if (setting === undefined) return {};
  const value = [...found.output.charts, ...path, ...setting.inside].join('.');
  return 'flag' in setting ? { setBy: setting.flag } : { decidedBy: { ...setting.place, value } };
}
