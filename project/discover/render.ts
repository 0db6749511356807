// SPDX-License-Identifier: Apache-2.0
// Renders everything in a searched folder: Helm charts, Kustomize overlays, and the content that Flux and Argo CD sources refer to.
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { UncheckedPart } from '../../engine/evaluate/decide/parts.ts';
import { EngineError, type Source } from '../../engine/index.ts';
import { OUTSIDE_HINT } from '../../engine/render/failure/tool.ts';
import { type RenderedStream, uncheckedBy } from '../../engine/render/index.ts';
import { KUSTOMIZATIONS } from '../../engine/render/recognise.ts';
import { withDefaults } from './defaults.ts';
import { renderSources } from './gitops.ts';
import { inPart } from './outcome.ts';
import { type Direct, named, type RenderingContext, refusalOf } from './rendering.ts';
import type { FolderContents } from './search.ts';
import { withBetterApis } from './served.ts';

/** The renderings of a folder, with the errors of charts and overlays that could not be rendered. */
export interface RenderedFolder {
  readonly rendered: readonly RenderedStream[];
  /** The plain manifests that are not already part of a GitOps source's rendering. */
  readonly files: readonly Source[];
  readonly warnings: readonly string[];
  readonly unread: readonly EngineError[];
  /** The parts that were not rendered, without an error. Those of a rendering are in that rendering. */
  readonly unchecked: readonly UncheckedPart[];
  /** The values for charts that are not fetched. Those of a rendering are in that rendering. */
  readonly unfetched: readonly Source[];
  /** The absolute paths of the files and folders that GitOps sources apply. */
  readonly covered: ReadonlySet<string>;
  readonly counts: { readonly charts: number; readonly overlays: number; readonly sources: number };
}

/**
 * Renders every chart and overlay. If a GitOps source (an Argo CD Application, or a Flux Kustomization or HelmRelease) points to one, only
 * the rendering with that source's settings is returned.
 * @param releases the releases of helmfiles, which are rendered already
 * @throws {EngineError} for faults of the installation
 */
export async function renderContained(
  contained: FolderContents,
  by: RenderingContext,
  releases: readonly Direct[] = [],
): Promise<RenderedFolder> {
  // First each chart and overlay is rendered by itself. Those that a GitOps source covers are dropped again below.
  const first = await Promise.all([
    ...releases,
    ...contained.charts.map((folder) => runCharts(folder, by)),
    ...contained.overlays.map((folder) => runOverlay(folder, contained.charts.includes(folder), by)),
  ]);
  const direct = await withOutsideFiles(first, contained, by);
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
    unchecked: ofSources.unchecked,
    unfetched: ofSources.unfetched,
    covered: ofSources.covered,
    unread: [...ofSources.unread, ...left.flatMap(({ refusals }) => refusals)],
    counts: { charts: count('charts'), overlays: count('overlays'), sources: ofSources.count },
  };
}

/** Merges the files that the search found with those that GitOps sources apply. `deliveredBy` lists the GitOps sources of each file. */
function joined(found: readonly Source[], applied: readonly Source[]): readonly Source[] {
  const isFound = new Set(found);
  return [...Map.groupBy([...found, ...applied], ({ name }) => resolve(name)).values()].flatMap((same) => {
    // A found file has the list of an earlier reading, if the folder is read again after a download.
    const uses = same.filter((one) => !isFound.has(one));
    const deliveredBy = uses.flatMap((one) => one.deliveredBy ?? []);
    const destinations = new Set(uses.map((one) => one.destination));
    const [destination] = destinations.size === 1 ? destinations : [];
    // Changed in place: `bytes` may be a lazy getter, and a copy would read the file at once.
    return same
      .slice(0, 1)
      .map((one) => (deliveredBy.length > 0 ? Object.assign(one, { deliveredBy, destination }) : one));
  });
}

/** Renders a chart with each set of values. If all fail, the fallback values are tried until one works. */
async function runCharts(folder: string, { renderer, runsOf, mayLack }: RenderingContext): Promise<Direct> {
  const runs = runsOf(folder).map(({ label, source, isInstead, isSpare, isLoose }) => ({
    isInstead,
    isSpare,
    run: () =>
      renderer.chart(source).then(
        async (rendered) =>
          named(mayLack ? await withBetterApis(rendered, source, renderer) : rendered, label),
        (error: unknown) => (isLoose ? withoutObjects(`${folder} (${label})`, error) : Promise.reject(error)),
      ),
  }));
  const [defaults, ...real] = runs.map(({ run }) => run);
  if (defaults !== undefined && runs[0]?.isSpare)
    return withDefaults(
      ...(await Promise.all([runAll(folder, 'charts', real), runAll(folder, 'charts', [defaults])])),
    );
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

/** The rendering of a chart that has failed with values which may be incomplete. @throws any other error */
function withoutObjects(name: string, error: unknown): RenderedStream {
  if (!(error instanceof EngineError) || error.code !== 'RENDER_FAILED') throw error;
  const remedy = 'if it gets further values files, list them all under "values" of an environment';
  const source = { name, bytes: new Uint8Array(), origins: [] };
  return { source, warnings: [], unstable: [], unchecked: [{ ...uncheckedBy(error, name), remedy }] };
}

/** A folder that is a chart too gets a label, because two renderings must not share a name. */
function runOverlay(
  path: string,
  isChart: boolean,
  by: RenderingContext,
  isUnrestricted = false,
): Promise<Direct> {
  const { renderer, root, cluster, mayLack } = by;
  const source = {
    path,
    root,
    cluster,
    ...(mayLack && { mayLack }),
    ...(isUnrestricted && { isUnrestricted }),
  };
  return runAll(path, 'overlays', [
    async () => named(await renderer.kustomize(source), isChart ? 'kustomization' : ''),
  ]);
}

/** The signs of a repository whose overlays may read files outside their folder: an object of Flux, or that setting of Argo CD. */
const UNRESTRICTED = [
  /^\s*"?apiVersion"?:\s*["']?\w+\.toolkit\.fluxcd\.io\//m,
  /--load[-_]restrictor[ =]+(?:LoadRestrictionsNone|none)/,
];

/** Builds the overlays again that failed for a file outside their folder, if the controller of the repository allows that. */
async function withOutsideFiles(
  direct: readonly Direct[],
  { files, charts }: FolderContents,
  by: RenderingContext,
): Promise<readonly Direct[]> {
  const isRestricted = ({ kind, refusals }: Direct): boolean =>
    kind === 'overlays' && refusals.some(({ hint }) => hint === OUTSIDE_HINT);
  if (!direct.some(isRestricted)) return direct;
  const streams = [...files, ...direct.flatMap(({ rendered }) => rendered.map(({ source }) => source))];
  if (
    !streams.some(({ bytes }) =>
      UNRESTRICTED.some((sign) => sign.test(Buffer.from(bytes).toString('latin1'))),
    )
  )
    return direct;
  return Promise.all(
    direct.map((one) =>
      isRestricted(one) ? runOverlay(one.folder, charts.includes(one.folder), by, true) : one,
    ),
  );
}

async function runAll(
  folder: string,
  kind: Direct['kind'],
  runs: readonly (() => Promise<RenderedStream>)[],
): Promise<Direct> {
  const results = await Promise.all(runs.map((run) => run().catch(refusalOf)));
  const file = join(
    folder,
    (kind === 'charts' ? ['Chart.yaml'] : KUSTOMIZATIONS).find((name) => existsSync(join(folder, name))) ??
      '',
  );
  return {
    folder,
    kind,
    rendered: results.flatMap((one) => (one instanceof EngineError ? [] : [one])),
    refusals: results
      .flatMap((one) => (one instanceof EngineError ? [one] : (one.unread ?? [])))
      .map((error) => inPart(error, folder, error.location ?? { file, line: 1, column: 1 })),
  };
}
