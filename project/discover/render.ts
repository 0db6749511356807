// SPDX-License-Identifier: Apache-2.0
// Renders everything in a searched folder: Helm charts, Kustomize overlays, and the content that Flux and Argo CD sources refer to.
import { resolve } from 'node:path';
import type { UncheckedPart } from '../../engine/evaluate/decide/parts.ts';
import type { EngineError, Source } from '../../engine/index.ts';
import type { RenderedStream } from '../../engine/render/index.ts';
import { renderSources } from './gitops.ts';
import { type Direct, named, type RenderingContext, refusalOf } from './rendering.ts';
import type { FolderContents } from './search.ts';

/** The renderings of a folder, with the errors of charts and overlays that could not be rendered. */
export interface RenderedFolder {
  readonly rendered: readonly RenderedStream[];
  /** The plain manifests that are not already part of a GitOps source's rendering. */
  readonly files: readonly Source[];
  readonly warnings: readonly string[];
  readonly unread: readonly EngineError[];
  /** The parts that were not rendered, without an error. Those of a rendering are in that rendering. */
  readonly unchecked: readonly UncheckedPart[];
  /** The GitOps sources whose content is in another repository or a registry. */
  readonly elsewhere: ReadonlySet<string>;
  readonly counts: { readonly charts: number; readonly overlays: number; readonly sources: number };
}

/**
 * Renders every chart and overlay. If a GitOps source (an Argo CD Application, or a Flux Kustomization or HelmRelease) points to one, only
 * the rendering with that source's settings is returned.
 * @throws {EngineError} for faults of the installation
 */
export async function renderContained(
  contained: FolderContents,
  by: RenderingContext,
): Promise<RenderedFolder> {
  // First each chart and overlay is rendered by itself. Those that a GitOps source covers are dropped again below.
  const direct: Direct[] = [];
  for (const folder of contained.charts) direct.push(await runCharts(folder, by));
  for (const folder of contained.overlays) {
    const label = contained.charts.includes(folder) ? 'kustomization' : '';
    const run = async () => named(await by.renderer.kustomize({ path: folder, root: by.root }), label);
    direct.push(await runAll(folder, 'overlays', [run]));
  }
  const ofSources = await renderSources(contained.files, direct, by);
  const left = direct.filter(({ folder }) => !ofSources.covered.has(resolve(folder)));
  const count = (kind: Direct['kind']): number =>
    left.filter((one) => one.kind === kind && one.rendered.length > 0).length;
  return {
    rendered: [...left.flatMap(({ rendered }) => rendered), ...ofSources.rendered],
    files: joined(contained.files, ofSources.files).filter(
      ({ name }) => !ofSources.covered.has(resolve(name)),
    ),
    warnings: ofSources.warnings,
    elsewhere: ofSources.elsewhere,
    unchecked: [],
    unread: [...ofSources.unread, ...left.flatMap(({ refusals }) => refusals)],
    counts: { charts: count('charts'), overlays: count('overlays'), sources: ofSources.count },
  };
}

/** Merges the files that the search found with those that GitOps sources apply. `deliveredBy` lists the GitOps sources of each file. */
function joined(found: readonly Source[], applied: readonly Source[]): readonly Source[] {
  return [...Map.groupBy([...found, ...applied], ({ name }) => resolve(name)).values()].flatMap((same) => {
    const deliveredBy = same.flatMap((one) => one.deliveredBy ?? []);
    // Changed in place: `bytes` may be a lazy getter, and a copy would read the file at once.
    return same
      .slice(0, 1)
      .map((one) => (deliveredBy.length > 0 ? Object.assign(one, { deliveredBy }) : one));
  });
}

/** Renders a chart with each set of values. If all fail, the fallback values are tried until one works. */
async function runCharts(folder: string, { renderer, runsOf }: RenderingContext): Promise<Direct> {
  const runs = runsOf(folder).map(({ label, source, isInstead }) => ({
    isInstead,
    run: async () => named(await renderer.chart(source), label),
  }));
  const pick = (isInstead: boolean) =>
    runs.filter((one) => (one.isInstead === true) === isInstead).map(({ run }) => run);
  const first = await runAll(folder, 'charts', pick(false));
  if (first.rendered.length > 0) return first;
  for (const run of pick(true)) {
    const instead = await runAll(folder, 'charts', [run]);
    if (instead.rendered.length > 0) return instead;
  }
  return first;
}

async function runAll(
  folder: string,
  kind: Direct['kind'],
  runs: readonly (() => Promise<RenderedStream>)[],
): Promise<Direct> {
  const rendered: RenderedStream[] = [];
  const refusals: EngineError[] = [];
  for (const run of runs)
    try {
      rendered.push(await run());
    } catch (error) {
      refusals.push(refusalOf(error));
    }
  return { folder, kind, rendered, refusals };
}
