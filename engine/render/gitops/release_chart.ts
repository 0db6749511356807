// SPDX-License-Identifier: Apache-2.0
// Finds the chart of a Flux HelmRelease, and the values files that replace its values.yaml.
import { existsSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fieldOf } from '../../manifest/index.ts';
import type { RenderFile } from '../program.ts';
import { recognise } from '../recognise.ts';
import type { Remote } from '../remote.ts';
import type { ChartSource } from '../render.ts';
import { filesOfArchive } from './argo/files.ts';
import { checkedRepository, foreignAt, type Repository } from './argo/repository.ts';
import { inRepository } from './artifact/artifact.ts';
import { type Opened, openIn } from './artifact/opened.ts';
import type { GitOpsContext } from './context.ts';
import { referencedObject } from './objects.ts';
import { artifactAt, declaredSpec, fetched, SOURCES } from './source.ts';
import type { SpecNode } from './spec.ts';

/** The chart of a release, with the settings that name its values files. */
export interface ReleasedChart extends Partial<Pick<Opened, 'top' | 'plan'>> {
  readonly repository: Repository;
  readonly source: Pick<ChartSource, 'path' | 'root' | 'foreign' | 'artifact' | 'included'>;
  /** `chart.spec` of the release, or the `spec` of a HelmChart. */
  readonly spec: SpecNode;
}

const CHART_USED = ['chart', 'version', 'valuesFiles', 'sourceRef', 'ignoreMissingValuesFiles'];
const CHART_IGNORED = ['reconcileStrategy', 'interval', 'verify', 'suspend'];

/**
 * Finds the chart that a release names in `chart` or `chartRef`: the copy from `--chart`, a path in a repository, or a fetched chart.
 * @throws {EngineError} RENDER_REMOTE | RENDER_FETCH | RENDER_DIGEST | RENDER_SOURCE | INPUT_UNREADABLE
 */
export function chartOf(release: SpecNode, own: string | undefined, context: GitOpsContext): ReleasedChart {
  // For a chart in a registry, these fields only tell its address.
  const isOfRegistry = release.at('chart').at('kind').text() === 'OCIRepository';
  const reference = release.at('chartRef');
  const spec = reference.isPresent ? referredChart(reference, own, context) : release.at('chart').at('spec');
  if (!isOfRegistry) spec.allowOnly(CHART_USED, CHART_IGNORED);
  if (context.chart !== undefined)
    return {
      repository: checkedRepository(context),
      source: { path: context.chart, root: context.root },
      spec,
    };
  const remote = (wanted: Remote, at: SpecNode): ReleasedChart => ({
    ...wholeOf(fetched(wanted, at, context)),
    spec,
  });
  if (isOfRegistry) return remote(artifactAt(spec), spec.at('url'));
  if (reference.at('kind').text() === 'OCIRepository')
    return remote(artifactAt(declaredSpec(reference, own, context)), reference);
  if (!spec.isPresent) return reference.refuseRemote('the chart that "chartRef" names');
  const name = spec.at('chart').requiredText();
  const source = spec.at('sourceRef');
  // The source of a HelmChart is in the namespace of that HelmChart.
  const namespace = reference.at('namespace').text() ?? own;
  if (source.at('kind').requiredText() !== 'HelmRepository')
    return { ...openIn(source, spec.at('chart'), namespace, context), spec };
  const repository = declaredSpec(source, namespace, context).at('url').requiredText().replace(/\/+$/, '');
  const version = String(spec.at('version').value ?? '');
  return remote({ kind: 'chart', repository, name, version: version === '*' ? '' : version }, spec);
}

/** A fetched chart. An artifact that was unpacked has it at the top, or in its only folder. */
function wholeOf(repository: Repository): Pick<ReleasedChart, 'repository' | 'source'> {
  const { archive, root } = repository;
  const [only, second] = archive !== undefined || recognise(root) === 'chart' ? [] : readdirSync(root);
  const path = archive ?? (only === undefined || second !== undefined ? root : join(root, only));
  return { repository, source: { path, root, ...foreignAt(path, repository) } };
}

/** The `spec` of the HelmChart that a release refers to, which may name values files. Charts of other kinds of sources need no settings. */
function referredChart(reference: SpecNode, namespace: string | undefined, context: GitOpsContext): SpecNode {
  reference.allowOnly(['kind', 'name', 'namespace'], ['apiVersion']);
  if (reference.at('kind').requiredText() !== 'HelmChart') return reference.at('spec');
  const document = referencedObject(reference, SOURCES, namespace, context);
  if (document === undefined)
    return reference.refuse(
      'refers to a HelmChart, which may replace the values of its chart',
      'pass its manifest with --values-from FILE',
    );
  return reference.standingFor(fieldOf(document.value, 'spec') ?? null);
}

interface Defaults {
  /** Files of the chart that replace its values.yaml. */
  readonly valuesFiles: readonly string[];
  /** Files of the repository that replace it. The first one takes its place, and the others override it. */
  readonly defaults?: readonly RenderFile[];
}

/**
 * Finds the values files that replace the values.yaml of a chart. For a chart from a HelmRepository, they are files of the chart, and only
 * their names are returned (`valuesFiles`). For a chart in another source, their paths begin at the root of that source, and they are read
 * here (`defaults`). If both are empty, values.yaml stays.
 * @see https://fluxcd.io/flux/components/source/helmcharts/#values-files
 */
export function defaultsOf({ repository, source, spec, top = '' }: ReleasedChart): Defaults {
  const { path, root, artifact } = source;
  const files = spec.at('valuesFiles');
  const names = files.texts();
  const mayMiss = spec.at('ignoreMissingValuesFiles').flag();
  if (names.length === 0) return { valuesFiles: [] };
  const isFolder = recognise(path) === 'chart';
  const isInChart = (name: string): boolean =>
    repository.archive === undefined
      ? !isFolder || existsSync(join(path, name))
      : filesOfArchive(path, repository).some((file) => file.name === posix.normalize(name));
  if (spec.at('sourceRef').at('kind').text() === 'HelmRepository')
    return { valuesFiles: names.filter((name) => !mayMiss || isInChart(name)) };
  if (repository.chart !== undefined || !isFolder)
    return files.refuse(
      repository.chart === undefined
        ? 'replaces the values of a packed chart, which is not supported'
        : 'lists files of the source of the chart, which is not available',
      'use "valuesFrom" instead of "valuesFiles"',
    );
  const isPacked = (file: string): boolean => artifact?.(inRepository(file, root)) !== false;
  const defaults = files.list().flatMap((file): readonly RenderFile[] => {
    const name = repository.below(file, top + file.requiredText());
    if (mayMiss && !(existsSync(name) && isPacked(name))) return [];
    if (isPacked(name)) return [{ path: repository.shown(name), bytes: repository.read(name) }];
    return file.refuse(
      'is excluded from the source by its ignore rules',
      'change .sourceignore, or the "ignore" of the source',
    );
  });
  return { valuesFiles: [], ...(defaults.length === 0 ? {} : { defaults }) };
}
