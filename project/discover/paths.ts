// SPDX-License-Identifier: Apache-2.0
// Reads the paths that a command is given. A file is read as it is, a chart or overlay is rendered, and any other folder is searched.
import { statSync } from 'node:fs';
import type { Source } from '../../engine/index.ts';
import type { RenderedStream } from '../../engine/render/index.ts';
import { recognise, type SourceKind } from '../../engine/render/recognise.ts';
import { rootOf } from '../../engine/render/root.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { readManifests } from '../files/manifests.ts';
import { attempt } from '../files/read.ts';
import { readFolder } from './folder.ts';
import { ignoredIn } from './ignored.ts';
import { type FolderContents, searchFolder } from './search.ts';
import { chartJob, type ManifestReadOptions, readLocal } from './settings.ts';
import { type ReadSources, together } from './sources.ts';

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
  /** What a folder of plain files contains. */
  readonly contained?: FolderContents;
}

/** Classifies a path that the user named. A named folder is searched completely. */
export function classifyPath(path: string, { reader, isExcluded }: PathSearchOptions): FoundPath {
  const kind = recognise(path);
  const isFolder =
    kind === 'plain' &&
    path !== '-' &&
    attempt(path, () => statSync(path, { throwIfNoEntry: false })?.isDirectory()) === true;
  return isFolder ? { path, kind, contained: searchFolder(path, { reader, isExcluded }) } : { path, kind };
}

/** Searches the working folder for a check without a path. Files that Git ignores, hidden folders and installed packages are left out. */
export const searchWorkingFolder = (
  folder: string,
  { environ, ...search }: PathSearchOptions,
): FoundPath => ({
  path: folder,
  kind: 'plain',
  contained: searchFolder(folder, { ...search, ignored: ignoredIn(folder, environ) }),
});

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
  { path, kind, contained }: FoundPath,
  by: ManifestReadOptions,
): Promise<ReadSources> {
  if (contained !== undefined) return readFolder(path, contained, by);
  if (kind === 'plain') return plain(await readManifests([path], by.stdin));
  const root = rootOf(path, by.settings.root);
  if (kind === 'kustomize') return rendered(await by.renderer.kustomize({ path, root }));
  const job = chartJob(by.settings, by.environment);
  return rendered(await by.renderer.chart({ path, root, job, readGiven: readLocal }));
}

/** The result for files that need no rendering. `unstable` would list findings about objects that differ with each rendering. */
export const plain = (sources: readonly Source[]): ReadSources => ({ sources, warnings: [], unstable: [] });

export const rendered = ({ source, warnings, unstable, unchecked = [] }: RenderedStream): ReadSources => ({
  unchecked,
  sources: [source],
  warnings: warnings.map((warning) => `${source.name}: ${warning}`),
  unstable,
});
