// SPDX-License-Identifier: Apache-2.0
// Opens the renderer of a command.
import { capacityWithin } from '../../base/threads/capacity.ts';
import type { Renderer, RendererOptions } from '../../engine/render/index.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { lazyRenderer } from '../../project/discover/renderer.ts';
import type { Installation } from '../../project/installation.ts';
import { renderingCache } from '../../project/project.ts';
import type { Io } from '../io.ts';

interface RendererSettings extends Required<Pick<RendererOptions, 'find'>> {
  readonly installation: Installation;
  readonly reader: YamlReader;
  /** Set only if nobody signs or applies the renderings. */
  readonly mayCache?: boolean | undefined;
}

/** A renderer whose threads fit into the container of the process. */
export const rendererFor = ({ installation, reader, find, mayCache }: RendererSettings, io: Io): Renderer =>
  lazyRenderer({
    toolchain: installation.toolchain,
    yaml: reader,
    find,
    now: io.now(),
    capacity: capacityWithin(io.memory),
    cache: mayCache === true ? renderingCache(io, installation) : undefined,
  });
