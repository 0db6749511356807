// SPDX-License-Identifier: Apache-2.0
// Adds the dependencies that a chart lacks in `charts/`: local ones from the repository, and remote ones from the cache.
import { join } from 'node:path';
import { EngineError, type Location } from '../../error.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import { openRootedReader, type RootedReader } from '../folder.ts';
import type { RenderFile } from '../program.ts';
import { versionsIn } from '../ranges.ts';
import type { FindRemote } from '../remote.ts';
import { contentOf, type Dependency, listOf, textOf } from './list.ts';
import { type Gap, withEmptyCharts } from './missing.ts';

interface DependencyOptions {
  readonly reader: RootedReader;
  readonly yaml: YamlReader;
  readonly find: FindRemote;
  /** Whether the chart may lack dependencies. A subchart always may, as in Helm. */
  readonly mayLack: boolean;
  /** The user's reference to the chart, if it is fetched. */
  readonly at: Location | undefined;
}

/** The files of a chart with its dependencies, and the dependencies that could not be had. */
interface CompletedChart {
  readonly parts: readonly RenderFile[];
  readonly gaps: readonly Gap[];
  readonly fetched: readonly Dependency[];
}

interface Work extends DependencyOptions {
  readonly gaps: Gap[];
  readonly fetched: Dependency[];
}

/** A chart in `charts/`. `path` is its archive, or its folder with a slash at the end. */
interface Subchart {
  readonly path: string;
  readonly name: string;
  readonly version: string;
  readonly parts: readonly RenderFile[];
}

const FILE = 'file://';
const DEPTH_MAX = 8;
const PACKED = /^charts\/([^/]+?)-(v?\d+(?:\.\d+){0,2}(?:[-+][^/]*)?)\.tgz$/;

/**
 * Completes the chart in the folder `path`, whose files are `parts`, and its subcharts. Every remote is asked for before one fails.
 * @throws {EngineError} RENDER_FETCH | RENDER_DIGEST | INPUT_*; RENDER_REMOTE without `mayLack`
 */
export function withDependencies(
  parts: readonly RenderFile[],
  path: string,
  options: DependencyOptions,
): CompletedChart {
  const work: Work = { ...options, gaps: [], fetched: [] };
  const completed = complete(parts, path, work, 0);
  const failed = work.gaps.find(({ error }) => error.code !== 'RENDER_REMOTE');
  if (failed !== undefined) throw failed.error;
  return { parts: completed, gaps: work.gaps, fetched: work.fetched };
}

function complete(
  parts: readonly RenderFile[],
  path: string,
  work: Work,
  depth: number,
): readonly RenderFile[] {
  if (depth > DEPTH_MAX) return parts;
  const present = subchartsIn(parts, work.yaml);
  const inSubcharts = new Set(present.flatMap((one) => one.parts));
  const own = parts.filter((part) => !inSubcharts.has(part));
  const charts = new Map(present.map((one) => [one.path, completeSubchart(one, path, work, depth)]));
  const list = listOf(own, path, work.yaml);
  if (list === undefined) return [...own, ...[...charts.values()].flat()];
  const gaps: Gap[] = [];
  const added = new Set<string>();
  const note = (dependency: Dependency, error: EngineError, isProbed: boolean): void => {
    const gap = { dependency, error, ...(isProbed && { probe: work.gaps.length }) };
    gaps.push(gap);
    work.gaps.push(gap);
  };
  for (const dependency of list.dependencies) {
    const namesakes = present.filter(({ name }) => name === dependency.name);
    if (namesakes.some((one) => serves(one, dependency))) continue;
    const stale = namesakes.find((one) => !list.dependencies.some((other) => serves(one, other)));
    const found = obtain(dependency, path, work, depth);
    if (found instanceof EngineError) {
      // Without an empty chart in its place, Helm refuses the chart.
      note(dependency, found, stale === undefined && (work.mayLack || depth > 0));
      continue;
    }
    if (stale !== undefined && charts.delete(stale.path))
      note(dependency, replaced(stale, dependency), false);
    if (isRemote(dependency)) work.fetched.push(dependency);
    // Aliases may name one chart several times.
    if (added.has(found.key)) continue;
    added.add(found.key);
    const place = [found.path, found.path.replace('charts/', `charts/${dependency.index}-`)];
    const free = place.find((one) => !charts.has(one)) ?? found.path;
    charts.set(free, below(free, found.parts));
  }
  return [...withEmptyCharts(own, list, gaps), ...[...charts.values()].flat()];
}

/** Whether a chart in `charts/` is the dependency. Only the archive of a remote chart can be stale, as in `helm dependency build`. */
const serves = ({ path, name, version }: Subchart, wanted: Dependency): boolean =>
  name === wanted.name &&
  (path.endsWith('/') ||
    !isRemote(wanted) ||
    version === '' ||
    versionsIn(wanted.version, [version])?.length !== 0);

const isRemote = ({ repository }: Dependency): boolean => repository !== '' && !repository.startsWith(FILE);

function subchartsIn(parts: readonly RenderFile[], yaml: YamlReader): readonly Subchart[] {
  const groups = Map.groupBy(parts, ({ path }) => /^charts\/[^/]+\/?/.exec(path)?.[0] ?? '');
  return [...groups].flatMap(([path, files]) => {
    const chart = contentOf(files, `${path}Chart.yaml`, yaml);
    if (path.endsWith('/')) return [{ path, name: textOf(chart, 'name'), version: '', parts: files }];
    const [, name, version = ''] = PACKED.exec(path) ?? [];
    const packed = path.endsWith('.tgz') ? (name ?? path.slice('charts/'.length, -'.tgz'.length)) : undefined;
    return packed === undefined ? [] : [{ path, name: packed, version, parts: files }];
  });
}

function completeSubchart(
  { path, parts }: Subchart,
  parent: string,
  work: Work,
  depth: number,
): readonly RenderFile[] {
  // Helm ignores a subchart whose name begins with a dot or an underscore.
  if (!/^charts\/[^._].*\/$/.test(path)) return parts;
  const inner = parts.map((part) => ({ ...part, path: part.path.slice(path.length) }));
  return below(path, complete(inner, join(parent, path), work, depth + 1));
}

const below = (prefix: string, parts: readonly RenderFile[]): readonly RenderFile[] =>
  parts.map((part) => ({ ...part, path: prefix + part.path }));

/** The files of a dependency, below `path`. `key` tells equal ones. */
interface Obtained {
  readonly key: string;
  readonly path: string;
  readonly parts: readonly RenderFile[];
}

function obtain(dependency: Dependency, parent: string, work: Work, depth: number): Obtained | EngineError {
  const { name, version, repository } = dependency;
  if (isRemote(dependency))
    try {
      const fetched = work.find({ kind: 'chart', repository, name, version }, work.at ?? dependency.at);
      const parts = [{ path: '', bytes: openRootedReader(fetched.root).file(fetched.path) }];
      return {
        key: fetched.digest,
        path: `charts/${`${name}-${version}`.replaceAll(/[^\w.+-]/g, '')}.tgz`,
        parts,
      };
    } catch (error) {
      if (error instanceof EngineError && error.code.startsWith('RENDER_')) return error;
      throw error;
    }
  const folder = join(parent, repository.slice(FILE.length));
  if (repository === '' || work.reader.kindOf(folder) !== 'folder')
    return new EngineError('RENDER_REMOTE', `${JSON.stringify(name)} is missing in charts/`, {
      location: dependency.at,
      hint: 'put it there, or correct its "repository"',
    });
  return {
    key: folder,
    path: `charts/${name}/`,
    parts: complete(work.reader.folder(folder), folder, work, depth + 1),
  };
}

/** Helm, Flux and Argo CD use a stale archive for as long as it is there, so replacing it must not be silent. */
const replaced = ({ path }: Subchart, { version }: Dependency): EngineError =>
  new EngineError(
    'RENDER_REMOTE',
    `${JSON.stringify(path)} is stale, and version ${JSON.stringify(version)} was checked instead`,
    {
      hint: 'delete it, or run helm dependency build: Helm uses the archive for as long as it is there',
    },
  );
