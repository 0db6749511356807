// SPDX-License-Identifier: Apache-2.0
// Adapts the manifests that a library caller passes to the reader of the command line, which finds files and renders charts and overlays.
import { join } from 'node:path';
import type { Source } from '../engine/index.ts';
import { openYamlReader } from '../engine/toolchain/yaml.ts';
import { excluderOf } from '../project/discover/exclude.ts';
import type { ReadManifestsOptions } from '../project/discover/reading.ts';
import type { RenderedFor } from '../project/discover/settings.ts';
import type { Host } from '../project/host.ts';
import { findInstallation } from '../project/installation.ts';
import type { LoadedProject } from '../project/project.ts';
import { isCacheOf, openRemotes } from '../project/remote/index.ts';
import { UsageError } from '../project/usage.ts';
import type { Manifest } from './options.ts';

/**
 * The settings for finding and rendering manifests. `found` is the Project, if any. `mayLack` says whether a part that cannot be read
 * or rendered is tolerated.
 */
export function manifestReadOptions(
  { namespace }: { readonly namespace?: string },
  {
    host,
    found,
    environment,
    mayLack,
  }: {
    readonly host: Host;
    readonly found: LoadedProject | undefined;
    readonly environment: RenderedFor | undefined;
    readonly mayLack: boolean;
  },
): ReadManifestsOptions {
  const { toolchain } = findInstallation();
  const excluders = [excluderOf(found?.project.exclude ?? [], found?.directory ?? '.'), isCacheOf(host)];
  return {
    ...{ toolchain, environment, namespace, mayLack },
    reader: openYamlReader(toolchain),
    now: host.now(),
    environ: host.env,
    // The library uses what `countersign fetch` has pinned and cached, and downloads nothing.
    find: openRemotes({
      lock: join(found?.directory ?? '', 'countersign.lock'),
      host,
      plainHttp: false,
      privateHosts: [],
      isSigned: !mayLack,
    }).find,
    isExcluded: (path) => excluders.some((isExcluded) => isExcluded(path)),
    stdin: () => Promise.reject(new UsageError('"-" is not a path', 'pass the text as {name, content}')),
  };
}

/** The paths and texts that a caller passes. @throws {UsageError} if there are none */
export function manifestSources(manifests: readonly Manifest[]): readonly (string | Source)[] {
  if (manifests.length === 0)
    throw new UsageError('there are no manifests', 'pass at least one path or text');
  return manifests.map((one) =>
    typeof one === 'string' ? one : { name: one.name, bytes: Buffer.from(one.content) },
  );
}
