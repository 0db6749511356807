// SPDX-License-Identifier: Apache-2.0
// Types and helpers for rendering what a checked folder contains: Helm charts, Kustomize overlays, and GitOps sources (the objects with
// which Flux or Argo CD apply them).
import { EngineError } from '../../engine/index.ts';
import type { Deliverer } from '../../engine/manifest/index.ts';
import type { ChartSource, RenderedStream, Renderer } from '../../engine/render/index.ts';
import type { FindRemote } from '../../engine/render/remote.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import type { RenderedFor } from './settings.ts';

/** One way to render a chart: with its own values, or with another values file beside them. */
export interface ChartRun {
  /** Distinguishes several renderings of one chart; empty for the first. */
  readonly label: string;
  readonly source: ChartSource;
  /** Set for a fallback, which is tried only if no other run could render the chart. */
  readonly isInstead?: true;
  /** Set for the bare defaults of a chart that has real values too. */
  readonly isSpare?: true;
  /** Set if the values may be only a part of the real ones. */
  readonly isLoose?: true;
}

export interface RenderingContext {
  readonly renderer: Renderer;
  readonly yaml: YamlReader;
  readonly find: FindRemote;
  /** Tells whether the address of a Git repository is that of the checked one. Absent or undefined: not known. */
  readonly isHere?: (url: string) => boolean | undefined;
  readonly environment: RenderedFor | undefined;
  /** The folder whose files may be read. */
  readonly root: string;
  /** The Kubernetes version and API versions that a chart sees. */
  readonly cluster: { readonly kubeVersion?: string; readonly apiVersions?: readonly string[] };
  /** The ways to render the chart in this folder. */
  readonly runsOf: (chart: string) => readonly ChartRun[];
  /** True for a check that signs nothing. A GitOps source that cannot be rendered may then be a warning instead of an error. */
  readonly mayLack: boolean;
}

/** The renderings of one chart or overlay by itself, without a GitOps source. `refusals` are the errors of the runs that failed. */
export interface Direct {
  readonly folder: string;
  readonly kind: 'charts' | 'overlays';
  readonly rendered: readonly RenderedStream[];
  readonly refusals: readonly EngineError[];
}

/** Adds a label to the name of a rendering. Findings refer to renderings by name, so two of the same chart need different names. */
export const named = (rendered: RenderedStream, label: string): RenderedStream =>
  label === '' ? rendered : renamed(rendered, `${rendered.source.name} (${label})`);

export function renamed(rendered: RenderedStream, name: string): RenderedStream {
  const unstable = rendered.unstable.map((one) =>
    one.location?.file === rendered.source.name ? { ...one, location: { ...one.location, file: name } } : one,
  );
  return { ...rendered, source: { ...rendered.source, name }, unstable };
}

/** Notes the GitOps sources that apply a rendering. Its values come from those sources, so it lists no values files. */
export const delivered = (rendered: RenderedStream, deliveredBy: readonly Deliverer[]): RenderedStream => {
  const { source } = rendered;
  const rendering = { path: source.rendering?.path ?? source.name, values: [], deliveredBy };
  return { ...rendered, source: { ...source, rendering } };
};

/** Returns an error about the user's input, which the caller reports before it continues. Rethrows any other error. */
export function refusalOf(error: unknown): EngineError {
  if (error instanceof EngineError && /^(?:RENDER|INPUT)_/.test(error.code)) return error;
  throw error;
}
