// SPDX-License-Identifier: Apache-2.0
// Turns the result of a folder search into sources to evaluate. Plain manifests are taken as they are; Helm charts, Kustomize overlays and
// GitOps sources are rendered.
import { dirname, resolve } from 'node:path';
import type { Source } from '../../engine/index.ts';
import { findNothing } from '../../engine/render/remote.ts';
import { rootOf } from '../../engine/render/root.ts';
import { type ChartRunOptions, chartRunsOf, skippedValuesOf } from './chart_runs.ts';
import { mayBeGitOps } from './contents.ts';
import type { FolderContents, LeftOut } from './search.ts';
import type { ManifestReadOptions } from './settings.ts';
import type { ReadSources } from './sources.ts';

/** Whether a folder has more than plain manifests. Most do not, and then the rendering code is never loaded. */
const needsRendering = ({ charts, overlays, helmfiles, files }: FolderContents): boolean =>
  helmfiles !== undefined || charts.length > 0 || overlays.length > 0 || files.some(mayBeGitOps);

/**
 * Reads and renders the contents of a folder. With `by.mayLack` (a check that signs nothing), a chart or overlay that cannot be rendered is
 * listed in `unread`. Without it, the first such error is thrown. In the result, `unstable` has findings about objects that differ with
 * each rendering, `others` has files without Kubernetes objects, and `origin` counts where the objects come from.
 * @throws {EngineError} RENDER_* | INPUT_*
 */
export async function readFolder(
  folder: string,
  contained: FolderContents,
  by: ManifestReadOptions,
): Promise<ReadSources> {
  if (!needsRendering(contained)) {
    const { files, others, leftOut } = contained;
    const origin = { charts: 0, overlays: 0, sources: 0, files: files.length };
    return {
      sources: files,
      warnings: [],
      unstable: [],
      searched: { origin, leftOut, others, unread: [] },
    };
  }
  const { renderer, environment, settings, mayLack } = by;
  const root = rootOf(folder, settings.root);
  const { renderContained } = await import('./render.ts');
  const { isHereIn } = await import('./here.ts');
  const { warningsOf } = await import('./warnings.ts');
  const installed =
    contained.helmfiles && (await (await import('./helmfile.ts')).renderHelmfiles(contained, root, by));
  const rest = installed?.rest ?? contained;
  const { others, leftOut } = rest;
  const optionsOf = (chart: string): ChartRunOptions => ({
    ...{ folder, root, environment, settings, mayLack },
    charts: contained.charts,
    found: contained.values?.get(chart) ?? [],
  });
  const done = await renderContained(
    rest,
    {
      renderer,
      yaml: by.reader,
      find: by.find ?? findNothing,
      isHere: isHereIn(root, by),
      environment,
      root,
      cluster: settings.cluster,
      mayLack,
      runsOf: (chart) => chartRunsOf(chart, optionsOf(chart)),
    },
    installed?.releases,
  );
  const { rendered, unread, counts } = done;
  // No overlay uses a component that a Flux Kustomization adds.
  const isLeftOut = ({ path, reason }: LeftOut): boolean =>
    reason !== 'unused' || !(done.covered.has(resolve(path)) || done.covered.has(dirname(resolve(path))));
  const [first] = unread;
  if (!mayLack && first !== undefined) throw first;
  const unfetched = [
    ...rendered.flatMap((one) => (one.source.isSpare ? [] : (one.unfetched ?? []))),
    ...done.unfetched,
    ...(installed?.unfetched ?? []),
  ];
  return {
    sources: [...done.files, ...rendered.map(({ source }) => source), ...numbered(unfetched)],
    warnings: [...warningsOf(rendered), ...new Set(done.warnings), ...(installed?.warnings ?? [])],
    unstable: rendered.flatMap(({ unstable }) => unstable),
    unchecked: [
      ...rendered.flatMap((one) => one.unchecked ?? []),
      ...done.unchecked,
      ...rest.charts.flatMap((chart) =>
        done.covered.has(resolve(chart)) ? [] : skippedValuesOf(chart, optionsOf(chart), rendered),
      ),
      ...(installed?.unchecked ?? []),
    ],
    searched: {
      origin: { ...counts, files: done.files.length },
      leftOut: leftOut.filter(isLeftOut),
      others,
      unread,
    },
  };
}

/** Findings refer to streams by name, and a release may have other values in each environment. */
const numbered = (streams: readonly Source[]): readonly Source[] =>
  [...Map.groupBy(streams, ({ name }) => name).values()].flatMap((same) =>
    same.map((one, index) =>
      index === 0 ? one : { ...one, name: one.name.replace(/\)$/, `, ${index + 1})`) },
    ),
  );
