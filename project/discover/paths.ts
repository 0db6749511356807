// SPDX-License-Identifier: Apache-2.0
// Reads the paths that a command is given. A file is read as it is, a chart or overlay is rendered, and any other folder is searched.
import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { EngineError, Source } from '../../engine/index.ts';
import { isHelmfile } from '../../engine/render/helmfile/recognise.ts';
import type { RenderedStream } from '../../engine/render/index.ts';
import { recognise, type SourceKind } from '../../engine/render/recognise.ts';
import type { Fetched } from '../../engine/render/remote.ts';
import { rootOf } from '../../engine/render/root.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { readManifests } from '../files/manifests.ts';
import { attempt, readSource } from '../files/read.ts';
import { readFolder } from './folder.ts';
import { ignoredIn } from './ignored.ts';
import { pathsOfEnvironment, restOf } from './scope.ts';
import { type FolderContents, searchFolder } from './search.ts';
import { chartJob, type ManifestReadOptions, type RenderedFor, readLocal } from './settings.ts';
import { type ReadSources, together } from './sources.ts';
import { gitOpsSourcesIn, withUnfollowed } from './unfollowed.ts';

export interface PathSearchOptions {
  readonly reader: YamlReader;
  /** Tells whether the user leaves out a path in a folder. */
  readonly isExcluded: (path: string) => boolean;
  /** Whether rules may evaluate non-Kubernetes files too. */
  readonly isForAny?: boolean;
  /** The environment variables, to run Git with. */
  readonly environ: Readonly<Record<string, string | undefined>>;
}

/** A path, classified as a chart, an overlay or plain files. */
export interface FoundPath {
  readonly path: string;
  readonly kind: SourceKind;
  /** The local copy of a remote chart. */
  readonly fetched?: Fetched;
  /** What a folder of plain files contains. */
  readonly contained?: FolderContents;
}

const NOTHING: FolderContents = { charts: [], overlays: [], files: [], others: [], leftOut: [] };

/** Classifies a path that the user named. A named folder is searched completely. */
export function classifyPath(path: string, { reader, isExcluded }: PathSearchOptions): FoundPath {
  const kind = recognise(path);
  const status =
    kind === 'plain' && path !== '-'
      ? attempt(path, () => statSync(path, { throwIfNoEntry: false }))
      : undefined;
  if (status?.isFile() && isHelmfile(path, () => readSource(path).bytes))
    return { path, kind, contained: { ...NOTHING, helmfiles: [path] } };
  const isFolder = status?.isDirectory() === true;
  return isFolder ? { path, kind, contained: searchFolder(path, { reader, isExcluded }) } : { path, kind };
}

/**
 * Searches the working folder for a check without a path. Files that Git ignores, hidden folders and installed packages are left out.
 * @param environment if it names paths, only those are taken
 * @throws {EngineError} INPUT_UNREADABLE
 */
export function searchWorkingFolder(
  folder: string,
  { environ, ...search }: PathSearchOptions,
  environment?: RenderedFor,
): FoundPath {
  const only = environment && pathsOfEnvironment(environment, folder);
  const all = searchFolder(folder, { ...search, ignored: ignoredIn(folder, environ), ...(only && { only }) });
  return { path: folder, kind: 'plain', contained: environment?.rest ? restOf(all, environment.rest) : all };
}

/** Reads paths, and texts that are in memory. @throws {EngineError} RENDER_* | INPUT_* */
export async function readAll(
  manifests: readonly (string | Source)[],
  looking: PathSearchOptions,
  by: ManifestReadOptions,
): Promise<ReadSources> {
  const read: ReadSources[] = [];
  for (const one of manifests)
    read.push(typeof one === 'string' ? await readPath(classifyPath(one, looking), by) : plain([one]));
  return together(read);
}

/** Reads and renders what is at a path. @throws {EngineError} RENDER_* | INPUT_* */
export async function readPath(
  { path, kind, contained, fetched }: FoundPath,
  by: ManifestReadOptions,
): Promise<ReadSources> {
  if (contained !== undefined)
    return readFolder(contained.helmfiles?.includes(path) ? dirname(path) : path, contained, by);
  if (kind === 'plain') return withUnfollowed(plain(await readManifests([path], by.stdin)), by);
  const root = rootOf(path, by.settings.root);
  if (kind === 'kustomize') return readOverlay(path, root, by);
  const job = chartJob(by.settings, by.environment, path);
  const place = fetched
    ? { path: fetched.path, root: fetched.root, foreign: { name: fetched.name } }
    : { path, root };
  return withUnfollowed(rendered(await by.renderer.chart({ ...place, job, readGiven: readLocal })), by);
}

/** An overlay with entries that fail is checked like a folder with parts that fail: the errors stay, and the rest is evaluated. */
async function readOverlay(path: string, root: string, by: ManifestReadOptions): Promise<ReadSources> {
  const { renderer, settings, mayLack, environment, from } = by;
  const built = await renderer.kustomize({
    path,
    root,
    cluster: settings.cluster,
    ...(mayLack && { mayLack }),
  });
  // Records and approvals cover exactly what Kustomize builds. Any other check follows the GitOps sources in it, as a search does.
  if (
    mayLack &&
    environment?.approvals === undefined &&
    from === undefined &&
    gitOpsSourcesIn(built.source, by.reader).length > 0
  )
    return readFolder(path, { ...NOTHING, overlays: [path] }, by);
  const read = withUnfollowed(rendered(built), by);
  return built.unread === undefined ? read : withErrors(read, path, built.unread);
}

/** Adds errors about a path. They then block like those of a search, without hiding the findings of other parts. */
export async function withErrors(
  read: ReadSources,
  path: string,
  errors: readonly EngineError[],
): Promise<ReadSources> {
  const { inPart } = await import('./outcome.ts');
  const origin = { charts: 0, overlays: read.sources.length, sources: 0, files: 0 };
  const unread = errors.map((error) =>
    inPart(error, path, error.location ?? { file: path, line: 1, column: 1 }),
  );
  return { ...read, searched: { origin, leftOut: [], others: [], unread } };
}

/** The result for files that need no rendering. `unstable` would list findings about objects that differ with each rendering. */
export const plain = (sources: readonly Source[]): ReadSources => ({ sources, warnings: [], unstable: [] });

export const rendered = ({ source, warnings, unstable, unchecked = [] }: RenderedStream): ReadSources => ({
  unchecked,
  sources: [source],
  warnings: warnings.map((warning) => `${source.name}: ${warning}`),
  unstable,
});
