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
  type Slot,
  type Source,
  type Trace,
  type TracedLocation,
  type TracedValue,
  tryReadDocuments,
} from '../../manifest/index.ts';
import { lazily } from '../../toolchain/reply.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import type { RenderFile, RenderResponse } from '../program.ts';
import { type ValueBehind, valueBehind } from './behind.ts';
import { type OutputValue, offsetAt, templateOffset } from './decided.ts';
import { type ChartValues, layersFor } from './layers.ts';
import { type MarkedChart, markChart, outputsOf, type TemplateOutput, templateName } from './outputs.ts';
import { childOf, follow, isBranch, stepsIn } from './steps.ts';
import { findSetting, nearestIn, plainLocation, slotIn, type ValuePlace, valuesOf } from './values.ts';

/** A rendered chart whose lines can be traced. */
export interface TracedChart extends ChartValues {
  /** The place of a HelmRelease's post-renderers, which patch the rendered objects. A value that they changed is traced to it. */
  readonly after?: Location;
  /** The entry that brings a template which is not the user's: the release of a fetched chart, or a dependency in Chart.yaml. */
  readonly entryOf: (subchart: string | undefined) => Location | undefined;
  /** The place for values, if the user has given none yet. */
  readonly valuesSlot?: Slot | undefined;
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
    const output = rendering && outputNamed(rendering.outputs, below);
    const place: Placed =
      rendering && output ? traceIn(output, traced, { chart, marked: rendering.marked }) : traced.location;
    const template = output?.path ?? below;
    const isOwn = !chart.packed.some((folder) => template.startsWith(folder));
    const entry =
      isOwn || place.decidedBy ? undefined : chart.entryOf(/^charts\/([^/]+)/.exec(template)?.[1]);
    const { value, ...location } = place;
    return entry
      ? { ...location, decidedBy: { ...plainLocation(entry), ...(value !== undefined && { value }) } }
      : location;
  };
}

/** `value` names a value that no line of the user sets. */
type Placed = TracedLocation & { readonly value?: string };

function traceIn(output: TemplateOutput, traced: TracedValue, by: MarkedTrace): Placed {
  const { chart, marked } = by;
  const find = (pointer: string) => {
    const before = chart.after && beforeChanges(output, { ...traced, pointer }, chart.yaml);
    const found = findIn(output, { ...traced, pointer: before?.pointer ?? pointer }, chart.yaml);
    return { found, isChanged: before?.isChanged };
  };
  const { found, isChanged } = find(traced.pointer);
  if (found === undefined) return traced.location;
  const place = withTemplateLocation(traced.location, found, chart);
  if (isChanged && chart.after) return { ...place, decidedBy: plainLocation(chart.after) };
  const behind = (field: OutputValue | undefined): ValueBehind | undefined =>
    field && valueBehind(field, marked.definitions, () => valuesOf(layersFor(output, [], chart), chart.yaml));
  const wanted = traced.wanted === undefined ? undefined : behind(find(traced.wanted).found);
  const value = wanted?.isExact ? wanted : behind(found);
  const slot = wanted?.isExact ? slotOf(output, [...wanted.path, ...wanted.rest], chart) : undefined;
  return { ...place, ...(value && settingOf(output, value, chart)), ...(slot && { slot }) };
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
  const named = documentsOf(sourceOf(output), yaml).filter(
    (one) => one.id?.apiVersion === id?.apiVersion && one.id?.kind === id?.kind && one.id?.name === id?.name,
  );
  // A check puts an object that names no namespace into one.
  return (
    named.find((one) => one.id?.namespace === id?.namespace) ??
    named.find((one) => one.id?.namespace === undefined)
  );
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
  const missing = isChanged ? [] : parsePointerOrNone(pointer).slice(steps.length);
  return { pointer: pointerOf([...(found.at(-1)?.path ?? []), ...missing]), isChanged };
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

/** Adds the template line that wrote a value. For a missing value, its deepest existing parent counts. */
function withTemplateLocation(
  location: Location,
  { output, trail }: OutputValue,
  chart: TracedChart,
): Location {
  const last = trail.at(-1);
  const offset = last && templateOffset(output, offsetAt(output.text, last.at));
  if (offset === undefined) return location;
  const before = output.template.slice(0, offset).split('\n');
  return {
    ...location,
    source: join(chart.path, output.path),
    sourceLine: before.length,
    sourceColumn: (before.at(-1) ?? '').length + 1,
  };
}

/**
 * Finds the values file or `--set` flag behind a value. For a template that is not the user's, the result names the whole value to set, and
 * the nearest parent in the user's values stands for a value that only the defaults have.
 */
function settingOf(
  output: TemplateOutput,
  behind: ValueBehind,
  chart: TracedChart,
): Pick<Placed, 'decidedBy' | 'inText' | 'setBy' | 'value'> {
  const { path, rest, isExact } = behind;
  const setting = findSetting(layersFor(output, path, chart), behind, chart.yaml);
  if (setting !== undefined && 'flag' in setting) return { setBy: setting.flag };
  const nameOf = (inside: readonly string[]): string => [...output.charts, ...path, ...inside].join('.');
  const isOwn = !chart.packed.some((folder) => output.path.startsWith(folder));
  if (setting !== undefined && (isOwn || !isExact)) return decidedAt(setting, nameOf(setting.inside));
  if (!isExact || (isOwn && behind.written === rest.length)) return {};
  // A list is set as a whole, and the template may have made it from a map.
  const list = rest.findIndex((key, at) => at >= (setting?.inside.length ?? 0) && /^(?:-|\d+)$/.test(key));
  const value = nameOf(list < 0 ? rest : rest.slice(0, list));
  const place = setting ?? nearestIn(layersFor(output, [...path, ...rest], chart), chart.yaml);
  return place === undefined ? { value } : decidedAt(place, value);
}

const decidedAt = ({ place, inText }: ValuePlace, value: string): Pick<Placed, 'decidedBy' | 'inText'> => ({
  decidedBy: { ...place, value },
  ...(inText && { inText }),
});

function slotOf(output: TemplateOutput, path: readonly string[], chart: TracedChart): Slot | undefined {
  const { valuesSlot: first, yaml } = chart;
  const slot = slotIn(layersFor(output, path, chart), yaml);
  return slot ?? (first && { ...first, keys: [...first.keys, ...output.charts, ...path] });
}
