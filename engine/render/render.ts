// SPDX-License-Identifier: Apache-2.0
// Renders Helm charts and Kustomize folders into YAML streams for a check. It collects the files and sends them to Helm or Kustomize in a
// sandboxed thread. A chart that may use the time or random numbers is rendered twice, because an object that differs each time cannot be
// approved.
import { basename, join, posix, resolve } from 'node:path';
import { EngineError, type Location } from '../error.ts';
import type { Finding } from '../evaluate/decide/finding.ts';
import type { UncheckedPart } from '../evaluate/decide/parts.ts';
import type { Source, Trace } from '../manifest/index.ts';
import type { YamlReader } from '../toolchain/yaml.ts';
import {
  hasCommonMetadata,
  hideEncrypted,
  type PostProcessingTools,
  type PostRendering,
  postRender,
  refuseItemsWithoutMetadata,
} from './after/index.ts';
import { refuseAliasBomb, refuseBombsIn } from './aliases.ts';
import { type CollectReaders, collect, collectFile, emptyKustomizeFiles } from './collect.ts';
import { withLocalCharts, withoutMissing } from './dependencies.ts';
import { explainKustomizeFailure, firstEncodingError } from './failure/blame.ts';
import { kustomizeFailure, renderFailure, type ToUserPath, withMissingChartsHint } from './failure/tool.ts';
import { type FileSelection, openRootedReader, type RootedReader, unpacked } from './folder.ts';
import {
  decodeResponse,
  encodeRequest,
  type HelmJob,
  type KustomizeAfter,
  type KustomizeEdit,
  type RenderFile,
  type RenderRequest,
  type RenderResponse,
} from './program.ts';
import { KUSTOMIZATIONS } from './recognise.ts';
import type { FindRemote } from './remote.ts';
import { realPath, shownPath } from './root.ts';
import { settleRendering } from './stable.ts';
import { isSteady } from './steady.ts';
import { openRenderPool, type PoolOptions, type RenderThread } from './thread.ts';
import { asFolder, type Kustomization, traceChart, traceFolder } from './trace/index.ts';
import { besideKustomize, lookupWarning, refuseInCrds, unseenInChart } from './unseen/index.ts';

/** The settings that all renderings share. */
export interface RendererOptions extends PoolOptions {
  readonly yaml: YamlReader;
  /** The current time, as templates see it. */
  readonly now: Date;
  /** Finds the local copies of remote charts and bases. Absent: none is fetched. */
  readonly find?: FindRemote;
}

/** One rendered stream, in the same form as a file with manifests. */
export interface RenderedStream {
  /** The stream. `name` is the rendered path, and `origins` tells which file produced which lines. */
  readonly source: Source;
  /** Warnings of Helm or Kustomize, and one for each object that templates looked up in the cluster. */
  readonly warnings: readonly string[];
  /** Findings about objects that differ in each rendering, in a way that no set can leave open. */
  readonly unstable: readonly Finding[];
  /** The dependencies that are missing in `charts/`, so that their objects are not in the stream. Absent if none is missing. */
  readonly lacks?: readonly string[];
  /** What the stream lacks, such as a dependency that is not fetched. Absent: it is whole. */
  readonly unchecked?: readonly UncheckedPart[];
}

/** Marks a source as fetched from elsewhere. Reports then show `name` instead of the path in the cache, and findings point to `at`. */
export interface Foreign {
  readonly name: string;
  /** The place in the user's files that refers to it. Absent if the command line does. */
  readonly at?: Location;
}

/** A chart (a folder or an archive), with the settings to render it. */
export interface ChartSource {
  /** The path as the user wrote it. */
  readonly path: string;
  /** The folder that may be read. */
  readonly root: string;
  readonly foreign?: Foreign;
  readonly job: Omit<HelmJob, 'archive'>;
  /** Reads a file that `--set-file` names. */
  readonly readGiven?: (path: string) => Uint8Array;
  /** The file that replaces the values.yaml of the chart. */
  readonly defaults?: RenderFile;
  /** The changes that a HelmRelease makes to the rendered objects. */
  readonly after?: PostRendering;
  /** Selects the files below the root that the controller has. Absent: all files. */
  readonly artifact?: FileSelection;
  /** Set to render a chart although dependencies are missing in `charts/`. The result names them in `lacks`. Absent: they are an error. */
  readonly mayLack?: true;
}

/** A Kustomize folder, with the changes that a GitOps controller makes. */
export interface KustomizeSource {
  readonly path: string;
  readonly root: string;
  readonly foreign?: Foreign;
  readonly edit?: KustomizeEdit;
  readonly after?: KustomizeAfter;
  /** The settings of the controller in its manifest, which `edit` was made of. */
  readonly changedBy?: Kustomization;
  /** Set if the controller decrypts Secrets. */
  readonly isDecrypted?: true;
  /** Selects the files below the root that the controller has. Absent: all files. */
  readonly artifact?: FileSelection;
}

/** Renders sources on all cores. Any number of calls may be pending at once; each has its own deadline, and fails alone. */
export interface Renderer {
  /**
   * Renders a chart as `helm template` would, without a cluster or network, and with only the files of the chart.
   * @throws {EngineError} RENDER_FAILED | RENDER_REMOTE | RENDER_DEADLINE | RENDER_LIMIT | INPUT_UNREADABLE | INPUT_TOO_LARGE |
   *   TOOLCHAIN_FAILED | TOOLCHAIN_DIGEST
   */
  chart(source: ChartSource): Promise<RenderedStream>;
  /**
   * Builds a Kustomize folder as `kustomize build` would, without network and plugins, and only with files below the root.
   * @throws {EngineError} as {@link Renderer.chart}
   */
  kustomize(source: KustomizeSource): Promise<RenderedStream>;
  close(): Promise<void>;
}

interface RenderTools {
  readonly options: RendererOptions;
  readonly thread: RenderThread;
}

/** Creates a renderer. The program is only loaded for the first source. */
export function openRenderer(options: RendererOptions): Renderer {
  const pool = openRenderPool(options);
  return {
    chart: (source) => pool.run((thread) => renderChart(source, { options, thread })),
    kustomize: (source) => pool.run((thread) => renderKustomize(source, { options, thread })),
    close: () => pool.close(),
  };
}

/**
 * Reads a chart, refuses YAML whose aliases expand without limit, and runs Helm. `parts` are the chart's files as Helm gets them, and
 * `files` the same with archives unpacked. `trace` is only prepared here: it renders again when a finding needs its template line.
 */
async function renderChart(chart: ChartSource, { options, thread }: RenderTools): Promise<RenderedStream> {
  const reader = openRootedReader(chart.root, chart.artifact);
  const isArchive = reader.kindOf(chart.path) === 'file';
  const all = isArchive
    ? [{ path: basename(chart.path), bytes: reader.file(chart.path) }]
    : withLocalCharts(withDefaults(reader.folder(chart.path), chart.defaults), {
        path: chart.path,
        reader,
        yaml: options.yaml,
      });
  const { parts, missing } = chart.mayLack ? withoutMissing(all, options.yaml) : { parts: all, missing: [] };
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
    sendRequest(thread, { ...request(), helm: { ...helm, includeCrds: true } }, options.now);
  // Helm would create the objects in `crds/` although they are not checked, so only CustomResourceDefinitions may be there.
  if (helm.includeCrds === undefined)
    await refuseInCrds(files, withCrds, { path: chart.path, nameOf, yaml: options.yaml });
  const { after } = chart;
  const trace = traceChart({
    path: chart.path,
    ...asFolder(files, isArchive),
    values: helm.values,
    ...(chart.defaults === undefined ? {} : { defaults: chart.defaults.path }),
    ...(helm.valuesFiles === undefined ? {} : { valuesFiles: helm.valuesFiles }),
    ...(after === undefined ? {} : { after: after.at }),
    yaml: options.yaml,
    render: (marked) => {
      thread.begin();
      const { archive: _, ...job } = helm;
      return sendRequest(thread, { parts: [...marked, ...given], helm: job }, options.now);
    },
  });
  const rendered = await renderAndCompare(
    {
      path: chart.path,
      values: helm.values.filter(({ kind }) => kind === 'yaml').map(({ name }) => name),
      nameOf,
      unseen: unseenInChart(files, isArchive ? [] : parts),
      failure: (message) =>
        (message.includes('UTF-8') ? firstEncodingError(parts.map(partBelow(chart.path))) : undefined) ??
        withMissingChartsHint(renderFailure(chart.path, message, nameOf), missing),
      response: given.length === 0 ? first : undefined,
      isSteady: files.every(isSteady),
      render: (now) => sendRequest(thread, request(), now),
      finish: after && ((response, by) => postRender(response, after, by)),
      trace,
    },
    { options, thread },
  );
  return missing.length === 0 ? rendered : { ...rendered, lacks: missing };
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

const ROUNDS_MAX = 200;

/**
 * Collects the files that a kustomization names, and builds it. The sandbox has no file system, so Kustomize lists missing files in
 * `wanted`, and the build is repeated with them. `finish` then checks Flux's common metadata, and masks Secrets that SOPS encrypted.
 */
async function renderKustomize(
  folder: KustomizeSource,
  { options, thread }: RenderTools,
): Promise<RenderedStream> {
  const by: CollectReaders = { reader: openRootedReader(folder.root, folder.artifact), yaml: options.yaml };
  const path = realPath(folder.path);
  const into = emptyKustomizeFiles();
  // Flux generates a kustomization for a folder without one, so every file may be needed.
  if (folder.edit?.generate === true) takeAll(path, into.files, by.reader);
  collect(path, into, by);
  for (const component of folder.edit?.components ?? []) collect(resolve(path, component), into, by);
  const request = (after = folder.after): RenderRequest => ({
    parts: [...into.files.values()],
    kustomize: {
      path,
      absent: [...into.absent],
      ...(folder.edit === undefined ? {} : { edit: folder.edit }),
      ...(after === undefined ? {} : { after }),
    },
  });
  const nameOf: ToUserPath = (named) => posix.join(folder.path, named);
  refuseBombsIn(folder.edit, folder.path, options.yaml);
  const checked = new Set<string>();
  const build = (): Promise<RenderResponse> => {
    for (const { path: file, bytes } of into.files.values())
      if (!checked.has(file) && into.isCopied.get(file) !== true) {
        refuseAliasBomb({ name: shownPath(file), bytes }, options.yaml);
        checked.add(file);
      }
    return sendRequest(thread, request(), options.now);
  };
  let response = await build();
  for (let round = 0; response.wanted.length > 0; round++) {
    if (round > ROUNDS_MAX)
      throw new EngineError(
        'RENDER_FAILED',
        'Kustomize did not finish: the kustomization requests files without end',
      );
    for (const wanted of response.wanted) supply(wanted, into, by);
    response = await build();
  }
  const name = KUSTOMIZATIONS.find((one) => into.files.has(posix.join(path, one)));
  const file = name === undefined ? undefined : into.files.get(posix.join(path, name));
  const own = file && { name: nameOf(name ?? ''), text: new TextDecoder().decode(file.bytes) };
  const failure = (message: string): EngineError =>
    explainKustomizeFailure(message, [...into.files.values()], into.absent) ??
    kustomizeFailure({ path: folder.path, file: own }, message, nameOf);
  const metadata = folder.after ?? {};
  const finish = async (built: RenderResponse, by: PostProcessingTools): Promise<RenderResponse> => {
    refuseItemsWithoutMetadata(metadata, by);
    if (!folder.isDecrypted) return built;
    if (folder.after?.substitute === undefined) return hideEncrypted(built, by.source, by);
    // Builds again without Flux's variables, which could hide an encrypted value.
    const before = await by.send(request({}));
    if (before.error !== undefined) throw failure(before.error);
    return hideEncrypted(built, sourceOf(folder.path, before, nameOf), by);
  };
  return renderAndCompare(
    {
      path: folder.path,
      values: [],
      nameOf,
      unseen: besideKustomize(folder.path, into.files, by.reader),
      failure,
      response,
      // Kustomize knows neither the time nor random numbers.
      isSteady: true,
      render: (now) => sendRequest(thread, request(), now),
      finish: folder.isDecrypted || hasCommonMetadata(metadata) ? finish : undefined,
      trace: traceFolder({
        path: folder.path,
        files: into.files,
        yaml: options.yaml,
        ...(folder.changedBy === undefined ? {} : { changedBy: folder.changedBy }),
      }),
    },
    { options, thread },
  );
}

/**
 * Adds a file or folder that Kustomize requested. If it requests a known folder again, all files of that folder are added. A path that is
 * missing or has nothing more to give is marked `absent`, so that Kustomize stops asking for it.
 */
function supply(wanted: string, into: ReturnType<typeof emptyKustomizeFiles>, by: CollectReaders): void {
  const kind = by.reader.kindOf(wanted);
  const isKnown = into.folders.has(wanted);
  if (kind === 'file') collectFile(wanted, into, by.reader);
  else if (kind === undefined || (isKnown && takeAll(wanted, into.files, by.reader) === 0))
    into.absent.add(wanted);
  else if (!isKnown) collect(wanted, into, by);
}

/** Adds all files below a folder, whether a kustomization names them or not. Returns how many were new. */
function takeAll(folder: string, files: Map<string, RenderFile>, reader: RootedReader): number {
  if (reader.kindOf(folder) !== 'folder') return 0;
  const before = files.size;
  for (const { path, bytes } of reader.folder(folder)) {
    const name = posix.join(folder, path);
    if (!files.has(name)) files.set(name, { path: name, bytes });
  }
  return files.size - before;
}

const NS_PER_MS = 1_000_000n;

const sendRequest = async (
  thread: RenderThread,
  request: RenderRequest,
  time: Date,
): Promise<RenderResponse> =>
  decodeResponse(
    await thread.send({
      request: encodeRequest(request),
      wallClock: BigInt(time.getTime()) * NS_PER_MS,
    }),
  );

/** A year, a month, a day, an hour, a minute, a second and 7 ms, so that each part of a date differs in the second rendering. */
const LATER_MS = (((366 + 31 + 1) * 24 + 1) * 60 + 1) * 60_000 + 1_007;

interface SourceRendering {
  readonly path: string;
  /** The values files of a chart. */
  readonly values: readonly string[];
  /** Finds the line of the template, values file or patch behind a finding. */
  readonly trace: Trace;
  /** Converts a path of Helm or Kustomize to the one that the user knows. */
  readonly nameOf: ToUserPath;
  /** Turns an error message of Helm or Kustomize into an error with a place and a hint. */
  readonly failure: (message: string) => EngineError;
  /** Warnings about objects that the rendering does not show. */
  readonly unseen: readonly string[];
  /** The response for the time of the check, if the program has returned it already. */
  readonly response: RenderResponse | undefined;
  readonly render: (now: Date) => Promise<RenderResponse>;
  /** Set if nothing in the source can render differently with another time or other random numbers. */
  readonly isSteady: boolean;
  /** Applies the changes that a controller makes to the result. */
  readonly finish:
    | ((response: RenderResponse, by: PostProcessingTools) => Promise<RenderResponse>)
    | undefined;
}

/**
 * Renders a source. Unless `isSteady` is set, renders it again with another time and other random numbers, and reports the objects that
 * differ.
 */
async function renderAndCompare(
  rendering: SourceRendering,
  { options, thread }: RenderTools,
): Promise<RenderedStream> {
  const { path, nameOf, failure, finish, trace } = rendering;
  const at = async (now: Date, known?: RenderResponse): Promise<RenderResponse> => {
    const response = known ?? (await rendering.render(now));
    if (response.error !== undefined) throw failure(response.error);
    if (finish === undefined) return response;
    const source = sourceOf(path, response, nameOf);
    return finish(response, {
      source,
      yaml: options.yaml,
      send: (request) => {
        refuseBombsIn(request.kustomize?.edit, path, options.yaml);
        return sendRequest(thread, request, now);
      },
    });
  };
  const response = await at(options.now, rendering.response);
  const again = rendering.isSteady ? response : await at(new Date(options.now.getTime() + LATER_MS));
  const { source, unstable } = settleRendering(
    sourceOf(path, response, nameOf),
    sourceOf(path, again, nameOf),
    options.yaml,
  );
  return {
    source: { ...source, trace, rendering: { path, values: rendering.values } },
    warnings: [...rendering.unseen, ...response.warnings, ...response.lookups.map(lookupWarning)],
    unstable,
  };
}

const sourceOf = (name: string, { stream, origins, sops }: RenderResponse, nameOf: ToUserPath): Source => ({
  name,
  bytes: stream,
  ...(sops === undefined ? {} : { sops }),
  origins: origins.map(({ line, path }) => ({ line, file: nameOf(path) })),
});
