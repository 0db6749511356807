// SPDX-License-Identifier: Apache-2.0
// Renders a Helm chart: collects its files and dependencies, and sends them to Helm.
import { existsSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import type { Location } from '../error.ts';
import type { YamlReader } from '../toolchain/yaml.ts';
import { postRender } from './after/index.ts';
import { refuseAliasBomb } from './aliases.ts';
import { uncheckedOf, withDependencies } from './dependencies/index.ts';
import { listOf } from './dependencies/list.ts';
import { firstEncodingError } from './failure/blame.ts';
import { renderFailure, type ToUserPath, withMissingChartsHint } from './failure/tool.ts';
import { valuesError } from './failure/values.ts';
import { openRootedReader, unpacked } from './folder.ts';
import { withIncluded } from './included.ts';
import type { HelmJob, RenderFile, RenderRequest } from './program.ts';
import { findNothing } from './remote.ts';
import { type RenderTools, renderAndCompare, type SourceRendering, sendRequest } from './run.ts';
import type { ChartSource, RenderedStream } from './source.ts';
import { asFolder, MARKED_SUFFIX, traceChart } from './trace/index.ts';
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
  const isArchive = reader.kindOf(chart.path) === 'file';
  const own = isArchive ? [] : reader.folder(chart.path);
  const { parts, gaps } = isArchive
    ? { parts: [{ path: basename(chart.path), bytes: reader.file(chart.path) }], gaps: [] }
    : withDependencies(withDefaults(own, chart.defaults), chart.path, {
        reader,
        yaml: options.yaml,
        find: options.find ?? findNothing,
        mayLack: chart.mayLack === true,
        at: chart.foreign?.at,
      });
  const files = unpacked(parts, isArchive);
  const helm: HelmJob = { ...chart.job, ...(isArchive ? { archive: true } : {}) };
  const nameOf = nameInChart(chart.path);
  for (const { path, bytes } of files.filter((file) => /(?:^|\/)(?:values|Chart)\.yaml$/.test(file.path)))
    refuseAliasBomb({ name: posix.join(chart.path, path), bytes }, options.yaml);
  for (const { name, text } of helm.values.filter(({ kind }) => kind === 'yaml'))
    refuseAliasBomb({ name, bytes: Buffer.from(text) }, options.yaml);
  // The sandbox has no file system. Helm lists the files of `--set-file` in `wanted`, and gets them with the next request.
  const given: RenderFile[] = [];
  const request = (): RenderRequest => ({ parts: [...parts, ...given], helm });
  const first = await sendRequest(thread, request(), options.now);
  if (chart.readGiven !== undefined)
    for (const path of first.wanted) given.push({ path, bytes: chart.readGiven(path), given: true });
  const withCrds = () =>
    sendRequest(thread, { ...request(), helm: { ...helm, onlyCrds: true } }, options.now);
  // Helm would create the objects in `crds/` although they are not checked, so only CustomResourceDefinitions may be there.
  if (helm.includeCrds === undefined)
    await refuseInCrds(files, withCrds, { path: chart.path, nameOf, yaml: options.yaml });
  const { after } = chart;
  const folder = asFolder(files, isArchive);
  const trace = traceChart({
    path: chart.path,
    ...folder,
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
        const { archive: _, ...job } = helm;
        const traced = { ...job, includeCrds: false, skipSchema: true, onlySuffix: MARKED_SUFFIX };
        return sendRequest(again, { parts: [...mark(), ...given], helm: traced }, options.now);
      }),
  });
  return {
    path: chart.path,
    values: helm.values.filter(({ kind }) => kind === 'yaml').map(({ name }) => name),
    nameOf,
    unseen: unseenInChart(files, isArchive ? [] : parts),
    failure: (message) =>
      (message.startsWith('missing in charts/')
        ? gaps.find(({ probe }) => probe === undefined)?.error
        : undefined) ??
      (message.includes('UTF-8') ? firstEncodingError(parts.map(partBelow(chart.path))) : undefined) ??
      valuesError(message, { path: chart.path, parts, values: helm.values }, options.yaml) ??
      withMissingChartsHint(renderFailure(chart.path, message, nameOf), [
        ...new Set(gaps.map(({ dependency }) => dependency.name)),
      ]),
    unchecked: ({ lookups }) => uncheckedOf(chart.path, gaps, lookups),
    response: given.length === 0 ? first : undefined,
    render: (now) => sendRequest(thread, request(), now),
    finish: after && ((response, by) => postRender(response, after, by)),
    trace,
  };
}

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

const withDefaults = (parts: readonly RenderFile[], values: RenderFile | undefined): readonly RenderFile[] =>
  values === undefined
    ? parts
    : [...parts.filter(({ path }) => path !== VALUES), { path: VALUES, bytes: values.bytes }];

/** Helm's paths begin with the name of the chart. This function replaces it with the path that the user passed. */
const nameInChart =
  (path: string): ToUserPath =>
  (named) =>
    posix.join(path, ...named.split('/').slice(1));
