import { renderChart } from './chart.ts';
import { underItsName } from './foreign.ts';
import { renderKustomize } from './kustomize/index.ts';
import { sendRequest } from './run.ts';
import type { ChartSource, KustomizeSource, RenderedStream, RendererOptions } from './source.ts';
import { runTemplates, type TemplateBatch, type TemplateResult } from './template.ts';
import { openRenderPool } from './thread.ts';

export type { ChartSource, Foreign, KustomizeSource, RenderedStream, RendererOptions } from './source.ts';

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
  /**
   * Runs Go templates, and returns one result for each. A template that fails has its error in its result.
   * @throws {EngineError} RENDER_FAILED | RENDER_DEADLINE | RENDER_LIMIT | TOOLCHAIN_FAILED | TOOLCHAIN_DIGEST
   */
  template(batch: TemplateBatch): Promise<readonly TemplateResult[]>;
  close(): Promise<void>;
}

/** Creates a renderer. The program is only loaded for the first source. */
export function openRenderer(options: RendererOptions): Renderer {
  const pool = openRenderPool(options);
  return {
    chart: (source) =>
      pool.run((thread) => underItsName(source, () => renderChart(source, { options, thread }))),
    kustomize: (source) =>
      pool.run((thread) => underItsName(source, () => renderKustomize(source, { options, thread }))),
    template: (batch) =>
      pool.run((thread) => runTemplates(batch, (request) => sendRequest(thread, request, options.now))),
    close: () => pool.close(),
  };
}
