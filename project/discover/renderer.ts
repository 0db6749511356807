// SPDX-License-Identifier: Apache-2.0
import type { Renderer, RendererOptions } from '../../engine/render/index.ts';

/** A renderer that loads its code with the first chart or Kustomize folder, since most runs check plain files. */
export function lazyRenderer(frame: RendererOptions): Renderer {
  let opened: Promise<Renderer> | undefined;
  const open = (): Promise<Renderer> => {
    opened ??= import('../../engine/render/index.ts').then(({ openRenderer }) => openRenderer(frame));
    return opened;
  };
  return {
    chart: async (source) => (await open()).chart(source),
    kustomize: async (source) => (await open()).kustomize(source),
    template: async (batch) => (await open()).template(batch),
    close: async () => (await opened)?.close(),
  };
}
