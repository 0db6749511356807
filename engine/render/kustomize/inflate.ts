// SPDX-License-Identifier: Apache-2.0
// Renders the charts of `helmCharts`, since Kustomize cannot run Helm here. The objects of each become a component, because Kustomize adds
// the objects of components right after those of charts.
import { posix } from 'node:path';
import { EngineError } from '../../error.ts';
import type { UncheckedPart } from '../../evaluate/decide/parts.ts';
import type { Trace } from '../../manifest/index.ts';
import { piecesOf } from '../after/pieces.ts';
import { prepareChart } from '../chart.ts';
import { placed, renamedTrace, renameOf } from '../foreign.ts';
import { type RenderTools, sendRequest, warningsIn } from '../run.ts';
import type { ChartSource, KustomizeSource } from '../source.ts';
import { chartFields } from './chart_entries.ts';
import { chartSourceOf } from './chart_source.ts';
import type { Collection } from './collect.ts';
import { type Entry, placeOf } from './kustomization.ts';

/** A chart whose objects are in the sandbox. */
export interface InflatedChart {
  readonly entry: Entry;
  readonly isSteady: boolean;
  readonly isForeign: boolean;
  readonly warnings: readonly string[];
  readonly unchecked: readonly UncheckedPart[];
  /** The names of the templates that made objects. */
  readonly templates: ReadonlySet<string>;
  readonly trace: Trace;
}

interface InflateOptions {
  readonly into: Collection;
  readonly folder: KustomizeSource;
  readonly tools: RenderTools;
  readonly now: Date;
}

/** Renders the charts that are not rendered yet. The error of one is noted in `failed`, so that it hides no other. */
export async function inflateAll(options: InflateOptions): Promise<readonly InflatedChart[]> {
  const { charts, failed } = options.into;
  const inflated: InflatedChart[] = [];
  for (const entry of charts.keys())
    try {
      if (entry.component === undefined && !failed.has(entry)) inflated.push(await inflate(entry, options));
    } catch (error) {
      if (!(error instanceof EngineError) || !/^(?:RENDER|INPUT)_(?!DEADLINE)/.test(error.code)) throw error;
      failed.set(entry, inUsersFile(error, entry));
    }
  return inflated;
}

/** An error about the entry of a remote kustomization moves to the entry that leads there. */
function inUsersFile(error: EngineError, entry: Entry): EngineError {
  const { code, message, hint, location } = error;
  if (location !== undefined && (entry.of.mount.foreign === undefined || location === placeOf(entry)))
    return error;
  const prefix = location === undefined ? '' : `${location.file}:${location.line}: `;
  return new EngineError(code, prefix + message, { location: placeOf(entry), ...(hint && { hint }) });
}

/** Renders the chart of an entry into the sandbox. A second call replaces its objects. */
export async function inflate(
  entry: Entry,
  { into, folder, tools, now }: InflateOptions,
): Promise<InflatedChart> {
  const found = chartSourceOf(entry, into, folder);
  const template = chartFields(entry)('nameTemplate').text();
  const release = template ? await releaseNamed(template, entry, { tools, now }) : found.job.release;
  const source: ChartSource = { ...found, job: { ...found.job, release } };
  const rename = renameOf(source);
  try {
    const chart = await prepareChart(source, { ...tools, options: { ...tools.options, now } });
    const response = chart.response ?? (await chart.render(now));
    if (response.error !== undefined) throw chart.failure(response.error);
    const pieces = piecesOf(response).map(({ path, bytes }) => ({ file: chart.nameOf(path), bytes }));
    placeComponent(
      entry,
      pieces.map(({ file, bytes }) => ({ name: rename(file), bytes })),
      into,
    );
    const files = new Map(pieces.map(({ file }) => [rename(file), file]));
    return {
      entry,
      isSteady: response.dependsOn === 'nothing' && !template?.includes('{{'),
      isForeign: source.foreign !== undefined,
      warnings: [...chart.unseen, ...warningsIn(response)].map((text) => rename(`${source.path}: ${text}`)),
      unchecked: chart
        .unchecked(response)
        .map((one) => ({ ...one, part: folder.path, location: placeOf(entry) })),
      templates: new Set(files.keys()),
      trace: renamedTrace(chart.trace, rename, (name) => files.get(name) ?? name),
    };
  } catch (error) {
    throw error instanceof EngineError ? placed(error, source) : error;
  }
}

/** Kustomize marks the objects of a chart, and leaves their namespace to Helm. It removes the mark at the end. */
const MARKER = JSON.stringify({
  apiVersion: 'builtin',
  kind: 'AnnotationsTransformer',
  metadata: { name: 'helm' },
  annotations: { 'internal.config.kubernetes.io/helm-generated': 'true' },
  fieldSpecs: [{ path: 'metadata/annotations', create: true }],
});

function placeComponent(
  entry: Entry,
  pieces: readonly { readonly name: string; readonly bytes: Uint8Array }[],
  { sandbox, originals }: Collection,
): void {
  const { folder, entries } = entry.of;
  const component = sandbox.freeName(folder, `.chart-${entries.indexOf(entry)}`);
  const place = (path: string, bytes: Uint8Array, name: string): string => {
    sandbox.place(posix.join(folder, component, path), bytes, { name, at: placeOf(entry) });
    return posix.basename(path);
  };
  const kustomization = (path: string, value: object): string =>
    place(posix.join(path, 'kustomization.yaml'), Buffer.from(JSON.stringify(value)), placeOf(entry).file);
  const resources = pieces.map(({ name, bytes }, index) => place(`objects/${index}.yaml`, bytes, name));
  kustomization('objects', { resources, transformers: [MARKER] });
  kustomization('.', { kind: 'Component', resources: ['objects'] });
  for (const path of ['.', 'objects'])
    for (const name of ['kustomization.yml', 'Kustomization'])
      sandbox.absent.add(posix.join(folder, component, path, name));
  originals.set(component, chartFields(entry)('name').requiredText());
  entry.component = component;
}

/** The result of `nameTemplate`, which is a template with Helm's functions. */
async function releaseNamed(
  template: string,
  entry: Entry,
  { tools, now }: Pick<InflateOptions, 'tools' | 'now'>,
): Promise<string> {
  if (!template.includes('{{')) return template;
  const parts = Object.entries({
    'Chart.yaml': '{apiVersion: v2, name: name, version: 1.0.0}',
    'templates/name.yaml': 'release: {{ tpl .Values.template . | toJson }}',
  }).map(([path, text]) => ({ path, bytes: Buffer.from(text) }));
  const values = [{ kind: 'yaml', name: 'nameTemplate', text: JSON.stringify({ template }) }] as const;
  const { stream, error } = await sendRequest(
    tools.thread,
    { parts, helm: { release: 'name', namespace: 'default', values } },
    now,
  );
  const name = /^release: "(.*)"$/m.exec(Buffer.from(stream).toString('utf8'))?.[1];
  return (
    name ??
    chartFields(entry)('nameTemplate').refuse(
      `cannot be rendered: ${error}`,
      'correct it, or set "releaseName"',
    )
  );
}
