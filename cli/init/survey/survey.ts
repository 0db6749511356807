// SPDX-License-Identifier: Apache-2.0
// Reads a repository for `init`: quickly, within limits, and without errors, since it only serves guesses.
import type { Source } from '../../../engine/index.ts';
import { findNothing } from '../../../engine/render/remote.ts';
import type { YamlReader } from '../../../engine/toolchain/yaml.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { ignoredIn } from '../../../project/discover/ignored.ts';
import { type FolderContents, searchFolder } from '../../../project/discover/search.ts';
import type { Installation } from '../../../project/installation.ts';
import type { Io } from '../../io.ts';
import type { Repository } from '../guess/repository.ts';
import { currentContext } from '../kubeconfig.ts';
import { limitsIn, repositoryPath } from './limits.ts';
import { sightingsIn } from './sightings.ts';

/** Rendering takes up to a second for each chart or overlay. */
const MAX_RENDERED = 24;

/** Finds and renders files as `check` does. Returns their paths, each object's namespaces and registries, and kubectl's context. */
export async function survey(directory: string, io: Io, { toolchain }: Installation): Promise<Repository> {
  const reader = openYamlReader(toolchain);
  const { isExcluded, paths } = limitsIn(directory);
  const contained = unlessBroken(NOTHING, () =>
    searchFolder(directory, { reader, isExcluded, ignored: ignoredIn(directory, io.env) }),
  );
  const rendered = await renderedIn(directory, contained, { toolchain, reader, now: io.now() });
  const sightings = [...contained.files, ...rendered].flatMap((source) =>
    unlessBroken([], () => sightingsIn(source, repositoryPath(directory, source.name), reader)),
  );
  const context = currentContext(io, reader);
  return { paths, sightings, ...(context === undefined ? {} : { context }) };
}

const NOTHING: FolderContents = { charts: [], overlays: [], files: [], others: [], leftOut: [] };

/** The result, or a substitute if the files are broken. `check` reports their errors. */
function unlessBroken<T>(substitute: T, read: () => T): T {
  try {
    return read();
  } catch {
    return substitute;
  }
}

interface RenderTools {
  readonly toolchain: string;
  readonly reader: YamlReader;
  readonly now: Date;
}

/** Renders overlays, and charts with their default values. Anything that fails to render is left out. */
async function renderedIn(
  directory: string,
  contained: FolderContents,
  { toolchain, reader: yaml, now }: RenderTools,
): Promise<readonly Source[]> {
  const overlays = contained.overlays.slice(0, MAX_RENDERED);
  const charts = contained.charts.slice(0, MAX_RENDERED - overlays.length);
  if (overlays.length + charts.length === 0) return [];
  const { openRenderer, rootOf } = await import('../../../engine/render/index.ts');
  const { renderContained } = await import('../../../project/discover/render.ts');
  const root = rootOf(directory, undefined);
  // Each chart is rendered once, with Helm's defaults. No `--set-file` is given, so `readGiven` has nothing to read. `mayLack` tolerates
  // missing chart dependencies.
  const job = { release: 'release-name', namespace: 'default', values: [] };
  const readGiven = (): Uint8Array => new Uint8Array();
  const renderer = openRenderer({ toolchain, yaml, now });
  try {
    const { rendered } = await renderContained(
      { ...contained, overlays, charts },
      {
        ...{ renderer, yaml, root, cluster: {}, find: findNothing, environment: undefined, mayLack: true },
        runsOf: (path) => [{ label: '', source: { path, root, readGiven, job, mayLack: true } }],
      },
    );
    return rendered.map(({ source }) => source);
  } catch {
    return [];
  } finally {
    await renderer.close();
  }
}
