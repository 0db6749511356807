// SPDX-License-Identifier: Apache-2.0
// Renders a Helm chart: collects its files and dependencies, and sends them to Helm.
import { existsSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import type { Location } from '../error.ts';
import type { YamlReader } from '../toolchain/yaml.ts';
import { postRender } from './after/index.ts';
import { refuseAliasBomb } from './aliases.ts';
import {
  type Dependency,
  filesOfChart,
  switchedOn,
  uncheckedOf,
  withAdded,
  withDependencies,
} from './dependencies/index.ts';
import { listOf } from './dependencies/list.ts';
import { firstEncodingError } from './failure/blame.ts';
import { renderFailure, type ToUserPath, withMissingChartsHint } from './failure/tool.ts';
import { valuesError } from './failure/values.ts';
import { openRootedReader, unpacked } from './folder.ts';
import { withIncluded } from './included.ts';
import { despiteLacks } from './lacking.ts';
import type { HelmJob, RenderFile } from './program.ts';
import { findNothing } from './remote.ts';
import { type RenderTools, renderAndCompare, type SourceRendering, sendRequest } from './run.ts';
import type { ChartSource, RenderedStream } from './source.ts';
import { asFolder, MARKED_SUFFIX, traceChart } from './trace/index.ts';
import { valuesToSearch } from './unfetched.ts';
import { refuseInCrds, unseenInChart } from './unseen/index.ts';

export const renderChart = async (chart: ChartSource, tools: RenderTools): Promise<RenderedStream> =>
  renderAndCompare(await prepareChart(chart, tools), tools);

/**
 * Reads a chart, refuses YAML whose aliases expand without limit, and runs Helm. `parts` are the chart's files as Helm gets them, and
 * `files` the same with archives unpacked. `trace` is only prepared here: it renders again when a finding needs its template line.
 */
export async function prepareChart(
  chart: ChartSource,
  { options, thread }: RenderTools,
): Promise<SourceRendering> {
  const reader = withIncluded(openRootedReader(chart.root, chart.artifact), chart.included);
  const { added = [] } = chart;
  const isArchive = reader.kindOf(chart.path) === 'file' && added.length === 0;
  const own = isArchive ? [] : filesOfChart(chart.path, reader);
  const {
    parts: complete,
    gaps,
    fetched,
  } = isArchive
    ? { parts: [{ path: basename(chart.path), bytes: reader.file(chart.path) }], gaps: [], fetched: [] }
    : withDependencies(withDefaults(own, chart.defaults), chart.path, {
        reader,
        yaml: options.yaml,
        find: options.find ?? findNothing,
        mayLack: chart.mayLack === true,
        at: chart.foreign?.at,
      });
  const parts = withAdded(complete, added, { yaml: options.yaml, find: options.find ?? findNothing });
  const files = unpacked(parts, isArchive);
  const helm: HelmJob = { ...chart.job, ...(isArchive ? { archive: true } : {}) };
  const nameOf = nameInChart(chart.path);
  for (const { path, bytes } of files.filter((file) => /(?:^|\/)(?:values|Chart)\.yaml$/.test(file.path)))
    refuseAliasBomb({ name: posix.join(chart.path, path), bytes }, options.yaml);
  for (const { name, text } of helm.values.filter(({ kind }) => kind === 'yaml'))
    refuseAliasBomb({ name, bytes: Buffer.from(text) }, options.yaml);
  // The sandbox has no file system. Helm lists the files of `--set-file` in `wanted`, and gets them with the next request.
  const given: RenderFile[] = [];
  const send = (sent: readonly RenderFile[], job: HelmJob, now = options.now) =>
    sendRequest(thread, { parts: [...sent, ...given], helm: job }, now);
  const first = await send(parts, helm);
  if (chart.readGiven !== undefined)
    for (const path of first.wanted) given.push({ path, bytes: chart.readGiven(path), given: true });
  const folder = asFolder(files, isArchive);
  const fetchedAt = fetchedIn(chart, fetched);
  const response = given.length === 0 ? first : await send(parts, helm);
  const plain = { parts, helm, response, warnings: [], leftOut: [] };
  const last =
    response.error === undefined || (chart.foreign === undefined && fetched.length === 0)
      ? plain
      : await despiteLacks(plain, {
          ...{ folder: folder.parts, fetchedAt, send, mayLack: chart.mayLack === true },
          own: chart.foreign === undefined ? unpacked(own, false) : [],
        });
  const withCrds = () => send(parts, { ...helm, onlyCrds: true });
  // Helm would create the objects in `crds/` although they are not checked, so only CustomResourceDefinitions may be there.
  if (helm.includeCrds === undefined)
    await refuseInCrds(files, withCrds, {
      path: chart.path,
      nameOf,
      yaml: options.yaml,
      isFetched: chart.foreign !== undefined,
    });
  const { after } = chart;
  const trace = traceChart({
    path: chart.path,
    parts: last.leftOut.length > 0 ? last.parts : folder.parts,
    packed: chart.foreign === undefined ? [...folder.packed, ...addedTo(folder.parts, chart.path)] : [''],
    entryOf: (subchart) => entryOf(subchart, chart, own, options.yaml),
    valuesSlot: chart.valuesSlot,
    values: helm.values,
    ...(chart.defaults === undefined ? {} : { defaults: chart.defaults.path }),
    ...(helm.valuesFiles === undefined ? {} : { valuesFiles: helm.valuesFiles }),
    ...(after === undefined ? {} : { after: after.at }),
    yaml: options.yaml,
    render: (mark) =>
      thread.later((again) => {
        const { archive: _, ...job } = last.helm;
        const traced = { ...job, includeCrds: false, skipSchema: true, onlySuffix: MARKED_SUFFIX };
        return sendRequest(again, { parts: [...mark(), ...given], helm: traced }, options.now);
      }),
  });
  return {
    path: chart.path,
    values: helm.values.filter(({ kind }) => kind === 'yaml').map(({ name }) => name),
    nameOf,
    unseen: [...unseenInChart(files, isArchive ? [] : parts), ...last.warnings],
    failure: (message) =>
      (message.startsWith('missing in charts/')
        ? gaps.find(({ probe }) => probe === undefined)?.error
        : undefined) ??
      (message.includes('UTF-8') ? firstEncodingError(parts.map(partBelow(chart.path))) : undefined) ??
      valuesError(message, { path: chart.path, parts, values: helm.values }, options.yaml) ??
      withMissingChartsHint(renderFailure(chart.path, message, nameOf), [
        ...new Set(gaps.map(({ dependency }) => dependency.name)),
      ]),
    unchecked: ({ lookups }) => [
      ...uncheckedOf(chart.path, gaps, lookups),
      ...last.leftOut.map((one) => ({
        ...one,
        part: chart.path,
        location: chart.foreign?.at ?? { file: join(chart.path, 'Chart.yaml'), line: 1, column: 1 },
      })),
    ],
    unfetched: ({ lookups }) =>
      switchedOn(gaps, lookups)
        .filter(({ probe }) => probe !== undefined && chart.mayLack && chart.foreign === undefined)
        .flatMap(({ dependency: { alias, at } }) => {
          const steps = [...defaultSteps(parts, chart.path), ...helm.values];
          return valuesToSearch(
            { name: alias, namespace: helm.namespace, steps, below: alias, at },
            options.yaml,
          );
        }),
    response: last.response,
    render: (now) => send(last.parts, last.helm, now),
    ...(!chart.refusesRepeatedKeys && { mayRepeatKeys: (named) => fetchedAt(named) !== undefined }),
    finish: after && ((response, by) => postRender(response, after, by)),
    trace,
  };
}

/** Converts a path of Helm to the one in the chart's folder, if the file is fetched. Helm names a dependency by its alias. */
const fetchedIn =
  ({ foreign }: ChartSource, fetched: readonly Dependency[]) =>
  (named: string): string | undefined => {
    const steps = named.split('/').slice(1);
    const dependencyAt = (at: number): Dependency | undefined =>
      fetched.find(({ alias }) => steps[at - 1] === 'charts' && steps[at] === alias);
    if (foreign === undefined && !steps.some((_, at) => dependencyAt(at))) return undefined;
    return steps.map((step, at) => dependencyAt(at)?.name ?? step).join('/');
  };

/** The folders of subcharts that the chart gets from elsewhere. */
const addedTo = (parts: readonly RenderFile[], chart: string): readonly string[] =>
  [...new Set(parts.flatMap(({ path }) => /^charts\/[^/]+\//.exec(path) ?? []))].filter(
    (folder) => !existsSync(join(chart, folder)),
  );

/** The place in the user's files that brings a fetched chart, or a subchart. A packed chart stands for itself. */
function entryOf(
  subchart: string | undefined,
  { path, foreign }: ChartSource,
  parts: readonly RenderFile[],
  yaml: YamlReader,
): Location | undefined {
  if (foreign !== undefined) return foreign.at;
  const listed = listOf(parts, path, yaml)?.dependencies.find(({ name }) => name === subchart);
  const file = parts.some((part) => part.path === 'Chart.yaml') ? join(path, 'Chart.yaml') : path;
  return listed?.at ?? { file, line: 1, column: 1 };
}

const partBelow =
  (folder: string) =>
  (part: RenderFile): RenderFile => ({ ...part, path: join(folder, part.path) });

const VALUES = 'values.yaml';

const defaultSteps = (parts: readonly RenderFile[], chart: string): HelmJob['values'] =>
  parts
    .filter(({ path }) => path === VALUES)
    .map(({ bytes }) => ({
      kind: 'yaml',
      name: join(chart, VALUES),
      text: Buffer.from(bytes).toString('utf8'),
    }));

const withDefaults = (parts: readonly RenderFile[], values: RenderFile | undefined): readonly RenderFile[] =>
  values === undefined
    ? parts
    : [...parts.filter(({ path }) => path !== VALUES), { path: VALUES, bytes: values.bytes }];

/** Helm's paths begin with the name of the chart. This function replaces it with the path that the user passed. */
const nameInChart =
  (path: string): ToUserPath =>
  (named) =>
    posix.join(path, ...named.split('/').slice(1));
