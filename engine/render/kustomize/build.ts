// SPDX-License-Identifier: Apache-2.0
// Builds a Kustomize folder: collects its files, renders its charts, and sends them to Kustomize.
import { posix, resolve } from 'node:path';
import { EngineError } from '../../error.ts';
import {
  hasCommonMetadata,
  hideEncrypted,
  type PostProcessingTools,
  refuseItemsWithoutMetadata,
} from '../after/index.ts';
import { refuseAliasBomb, refuseBombsIn } from '../aliases.ts';
import { explainKustomizeFailure } from '../failure/blame.ts';
import { kustomizeFailure, type ToUserPath } from '../failure/tool.ts';
import type { KustomizeAfter, RenderRequest, RenderResponse } from '../program.ts';
import { KUSTOMIZATIONS } from '../recognise.ts';
import { findNothing } from '../remote.ts';
import { isBelow, realPath, shownPath } from '../root.ts';
import { type RenderTools, renderAndCompare, sendRequest, sourceOf } from '../run.ts';
import type { KustomizeSource, RenderedStream } from '../source.ts';
import { besideKustomize } from '../unseen/index.ts';
import { unfetchedIn } from './chart_source.ts';
import { type Collection, collect, emptyCollection, supply } from './collect.ts';
import { type InflatedChart, inflate, inflateAll } from './inflate.ts';
import { type Entry, rewrite } from './kustomization.ts';
import { findRest } from './rest.ts';
import { Sandbox } from './sandbox.ts';
import { traceBuild } from './trace.ts';

interface Build {
  readonly folder: KustomizeSource;
  readonly into: Collection;
  readonly tools: RenderTools;
  readonly charts: InflatedChart[];
  /** The contents that were searched for aliases without limit. */
  readonly checked: WeakSet<Uint8Array>;
}

/** One way to build the folder: without the `dropped` entries, and with the changes that Flux makes afterwards. */
interface Variant {
  readonly dropped: ReadonlySet<Entry>;
  readonly after: KustomizeAfter | undefined;
  /** Set to build only this base, without the edits of Flux or Argo CD. */
  readonly base?: string | undefined;
}

/** Builds a folder. With `mayLack`, a folder that fails is built without the entries that fail, if that is possible. */
export async function renderKustomize(folder: KustomizeSource, tools: RenderTools): Promise<RenderedStream> {
  const { yaml, now, find = findNothing } = tools.options;
  const into = emptyCollection({ sandbox: new Sandbox(folder), yaml, find });
  collectTop(folder, into);
  refuseBombsIn(folder.edit, folder.path, yaml);
  const charts = [...(await inflateAll({ into, folder, tools, now }))];
  const build: Build = { folder, into, tools, charts, checked: new WeakSet() };
  const whole = { dropped: new Set<Entry>(), after: folder.after };
  const response = into.failed.size === 0 ? await send(build, whole) : undefined;
  if (response !== undefined && response.error === undefined) return finished(build, whole, response);
  // A download that failed counts before a remote that is only not fetched.
  const failed = [...into.failed.values()];
  const error =
    failed.find(({ code }) => code !== 'RENDER_REMOTE') ??
    failed[0] ??
    failureOf(build, response?.error ?? '');
  const rest = folder.mayLack ? await renderRest(build, error) : undefined;
  const unfetched = folder.mayLack ? unfetchedIn(into, folder) : [];
  if (unfetched.length > 0) return { ...(rest ?? withoutObjects(folder, failed)), unfetched };
  if (rest === undefined) throw error;
  return rest;
}

const withoutObjects = ({ path }: KustomizeSource, unread: readonly EngineError[]): RenderedStream => ({
  source: { name: path, bytes: new Uint8Array(), origins: [], isPartial: true },
  ...{ warnings: [], unstable: [], unread },
});

function collectTop({ edit }: KustomizeSource, into: Collection): void {
  const { sandbox } = into;
  const namespace = edit?.namespace ?? '';
  // Flux generates a kustomization for a folder without one, so every file may be needed.
  if (edit?.generate === true) sandbox.takeAll(sandbox.top);
  collect(sandbox.top, into, { namespace, ...(namespace !== '' && { isForced: true }) });
  const isGenerated =
    edit?.generate === true &&
    !KUSTOMIZATIONS.some((name) => sandbox.files.has(posix.join(sandbox.top, name)));
  const nested = (isGenerated ? [...sandbox.files.keys()] : [])
    .filter((path) => KUSTOMIZATIONS.some((name) => name === posix.basename(path)))
    .map((path) => posix.dirname(path));
  const outermost = nested.filter((one) => !nested.some((other) => one.startsWith(`${other}/`)));
  const components = (edit?.components ?? []).map((one) => resolve(sandbox.top, one));
  for (const one of [...outermost, ...components]) collect(one, into, { namespace });
}

/** The objects that can be built in spite of an error; undefined if there are none. */
async function renderRest(build: Build, error: EngineError): Promise<RenderedStream | undefined> {
  try {
    const rest = await findRest(
      build.into,
      async (dropped, base) => (await send(build, { dropped, base, after: undefined })).error,
    );
    if (rest === undefined) return undefined;
    const variant = { dropped: rest.dropped, after: build.folder.after };
    const response = await send(build, variant);
    if (response.error !== undefined || response.stream.length === 0) return undefined;
    const { source, ...rendered } = await finished(build, variant, response);
    const failed = [...build.into.failed.values()];
    const others =
      failed.length === 0 ? [error] : rest.message === undefined ? [] : [failureOf(build, rest.message)];
    return { ...rendered, source: { ...source, isPartial: true }, unread: [...failed, ...others] };
  } catch (other) {
    if (other instanceof EngineError && /^(?:RENDER|INPUT)_/.test(other.code)) return undefined;
    throw other;
  }
}

function requestOf({ folder, into }: Build, { dropped, after, base }: Variant): RenderRequest {
  const rewritten = into.kustomizations.flatMap((one) => {
    const bytes = rewrite(one, dropped);
    return bytes === undefined ? [] : [[one.path, bytes] as const];
  });
  const { parts, path, absent } = into.sandbox.forKustomize(new Map(rewritten), base);
  const { edit, isUnrestricted } = folder;
  return {
    parts,
    kustomize: {
      path,
      absent,
      ...(edit && base === undefined && { edit }),
      ...(after && { after }),
      ...(isUnrestricted && { unrestricted: true }),
    },
  };
}

const ROUNDS_MAX = 200;

/** Runs Kustomize. It lists the files that it lacks in `wanted`, and the build is repeated with them. */
async function send(build: Build, variant: Variant, now = build.tools.options.now): Promise<RenderResponse> {
  const { into, tools, checked } = build;
  for (let round = 0; round <= ROUNDS_MAX; round++) {
    for (const { path, bytes } of into.sandbox.files.values())
      if (!checked.has(bytes) && into.isCopied.get(path) !== true) {
        refuseAliasBomb({ name: into.sandbox.nameOf(path), bytes }, into.yaml);
        checked.add(bytes);
      }
    const response = await sendRequest(tools.thread, requestOf(build, variant), now);
    if (response.wanted.length === 0) return response;
    for (const wanted of into.sandbox.fromKustomize(response.wanted)) supply(wanted, into);
  }
  throw new EngineError(
    'RENDER_FAILED',
    'Kustomize did not finish: the kustomization requests files without end',
  );
}

function failureOf({ folder, into: { sandbox, originals } }: Build, message: string): EngineError {
  const [path] = KUSTOMIZATIONS.map((name) => posix.join(sandbox.top, name)).filter((one) =>
    sandbox.files.has(one),
  );
  const file =
    path === undefined
      ? undefined
      : { name: sandbox.nameOf(path), text: new TextDecoder().decode(sandbox.take(path)) };
  let text = message;
  for (const [copy, original] of originals) text = text.replaceAll(`'${copy}'`, () => `'${original}'`);
  text = sandbox.shown(text);
  const files = [...sandbox.files.values()].filter((one) => sandbox.referenceTo(one.path) === undefined);
  const shown = folder.foreign === undefined ? withShownPaths(text, folder.root) : text;
  return (
    explainKustomizeFailure(
      text,
      files.map((one) => ({ ...one, path: sandbox.onDisk(one.path) })),
      sandbox.absent,
    ) ?? kustomizeFailure({ path: folder.path, file }, shown, (named) => posix.join(folder.path, named))
  );
}

/** Kustomize knows the files of the repository by their absolute paths. */
const withShownPaths = (message: string, root: string): string =>
  message.replaceAll(/(?<=^|[\s'"])\/[^\s'":]+/g, (path) =>
    isBelow(path, realPath(root)) ? shownPath(path) : path,
  );

/** Compares a build with a second one if a chart may be random, checks Flux's common metadata, and masks Secrets that SOPS encrypted. */
function finished(build: Build, variant: Variant, response: RenderResponse): Promise<RenderedStream> {
  const { folder, into, tools } = build;
  const { sandbox } = into;
  const charts = build.charts.filter(({ entry }) => !variant.dropped.has(entry));
  const nameOf: ToUserPath = (named) => sandbox.nameOf(posix.resolve(sandbox.top, named));
  const failure = (message: string): EngineError => failureOf(build, message);
  const metadata = folder.after ?? {};
  const finish = async (built: RenderResponse, by: PostProcessingTools): Promise<RenderResponse> => {
    refuseItemsWithoutMetadata(metadata, by);
    if (!folder.isDecrypted) return built;
    if (folder.after?.substitute === undefined) return hideEncrypted(built, by.source, by);
    // Builds again without Flux's variables, which could hide an encrypted value.
    const before = await by.send(requestOf(build, { ...variant, after: {} }));
    if (before.error !== undefined) throw failure(before.error);
    return hideEncrypted(built, { ...sourceOf(folder.path, before, nameOf), isDraft: true }, by);
  };
  const beside = sandbox.read(sandbox.top, (reader) => besideKustomize(folder.path, sandbox.files, reader));
  return renderAndCompare(
    {
      path: folder.path,
      values: [],
      nameOf,
      unseen: [...beside, ...charts.flatMap(({ warnings }) => warnings)],
      failure,
      unchecked: () => charts.flatMap(({ unchecked }) => unchecked),
      response,
      // Kustomize itself knows neither the time nor random numbers.
      hasUnsteadyInput: charts.some(({ isSteady }) => !isSteady),
      render: async (now) => {
        for (const { entry, isSteady } of charts)
          if (!isSteady) await inflate(entry, { into, folder, tools, now });
        return send(build, variant, now);
      },
      finish: folder.isDecrypted || hasCommonMetadata(metadata) ? finish : undefined,
      trace: traceBuild(folder, into, charts),
    },
    tools,
  );
}
