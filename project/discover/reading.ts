// SPDX-License-Identifier: Apache-2.0
// Reads and renders manifests as `check` does, for callers that have no rendering flags such as `--values`. With `mayLack`, a chart or
// overlay that cannot be rendered does not stop the reading.
import type { CacheSettings } from '../../engine/render/index.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { type EvaluatedObjects, objectsIn } from './documents.ts';
import { type PathSearchOptions, readAll } from './paths.ts';
import { lazyRenderer } from './renderer.ts';
import { clusterOf, type ManifestReadOptions } from './settings.ts';

/** The options for reading manifests. Only the environment and a namespace influence the rendering. */
export interface ReadManifestsOptions
  extends Pick<ManifestReadOptions, 'environment' | 'mayLack' | 'stdin' | 'find'>,
    Pick<PathSearchOptions, 'environ' | 'isExcluded'> {
  readonly toolchain: string;
  readonly reader: YamlReader;
  readonly now: Date;
  /** Absent for whatever is signed or verified. */
  readonly cache?: CacheSettings;
  /** The namespace of objects that name none. */
  readonly namespace: string | undefined;
}

/**
 * Calls `use` with the settings for searching (`looking`) and for rendering (`reading`), and closes the renderer afterwards. `values` is
 * empty because only flags would add Helm values here; the environment's values files still apply.
 */
export async function withReading<T>(
  { toolchain, reader, now, cache, namespace, environ, isExcluded, ...options }: ReadManifestsOptions,
  use: (tools: { readonly looking: PathSearchOptions; readonly reading: ManifestReadOptions }) => Promise<T>,
): Promise<T> {
  const renderer = lazyRenderer({
    toolchain,
    yaml: reader,
    now,
    cache,
    ...(options.find && { find: options.find }),
  });
  const settings = {
    values: [],
    cluster: clusterOf(options.environment),
    ...(namespace === undefined ? {} : { namespace }),
  };
  try {
    const looking = { reader, environ, isExcluded };
    return await use({ looking, reading: { ...options, reader, renderer, settings, environ } });
  } finally {
    await renderer.close();
  }
}

/**
 * Reads everything that paths name, as `check` does for a record.
 * @throws {EngineError} RENDER_* | INPUT_* if any part cannot be read or rendered
 */
export function readWhole(
  paths: readonly string[],
  options: Omit<ReadManifestsOptions, 'mayLack'>,
): Promise<EvaluatedObjects> {
  return withReading({ ...options, mayLack: false }, async ({ looking, reading }) => {
    const inputs = await readAll([...new Set(paths)], looking, reading);
    const { documents: all, unread } = objectsIn(inputs, reading.reader);
    const [first] = unread;
    if (first !== undefined) throw first;
    return { inputs, all, unread };
  });
}
