// SPDX-License-Identifier: Apache-2.0
// Divides a repository among the environments that name their `paths`, and finds the rest: what belongs to none of them.
import { existsSync, globSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { chartsWithValues } from '../../engine/config/values.ts';
import { EngineError, type Source } from '../../engine/index.ts';
import { KUSTOMIZATIONS } from '../../engine/render/recognise.ts';
import { type Covered, isWithin } from './covered_paths.ts';
import type { FolderContents } from './search.ts';
import type { RenderedFor } from './settings.ts';

/** The files and folders that a path or a pattern matches. */
export const matchesOf = (pattern: string): readonly string[] =>
  existsSync(pattern) ? [pattern] : globSync(pattern).sort();

/**
 * The files and folders of an environment, with the charts that it has values for. Undefined if it names no paths.
 * @throws {EngineError} INPUT_UNREADABLE if a path matches nothing, or lies outside the folder
 */
export function pathsOfEnvironment(environment: RenderedFor, folder: string): readonly string[] | undefined {
  if (environment.paths === undefined) return undefined;
  // With `--against`, the values of a chart that is new lie outside of the earlier folder.
  const charts = chartsWithValues(environment.values).filter((chart) => isWithin(chart, [folder]));
  return [...environment.paths, ...charts].flatMap((pattern) => {
    const matches = matchesOf(pattern);
    const what = `path ${JSON.stringify(pattern)} of environment ${JSON.stringify(environment.name)}`;
    if (matches.length === 0)
      throw new EngineError('INPUT_UNREADABLE', `${what} matches nothing`, {
        hint: 'correct or remove it in the Project; paths begin at the folder of the Project',
      });
    if (!matches.every((path) => isWithin(path, [folder])))
      throw new EngineError('INPUT_UNREADABLE', `${what} is outside of the working folder`, {
        hint: 'run the command in a folder that contains it, or name the paths to check',
      });
    return matches;
  });
}

/** What the checks of these environments have covered, given the sources that they evaluated. */
export const coveredBy = (environments: readonly RenderedFor[], sources: readonly Source[]): Covered => ({
  names: environments.flatMap(({ name, paths }) => (paths === undefined ? [] : name)),
  paths: environments.flatMap(({ paths, values }) =>
    paths === undefined ? [] : [...paths, ...chartsWithValues(values)].flatMap(matchesOf),
  ),
  read: sources.flatMap(({ name, rendering, origins = [] }) =>
    rendering === undefined
      ? [name]
      : [
          rendering.path,
          ...rendering.values,
          ...(rendering.deliveredBy ?? []).map(({ stream }) => stream.name),
          ...origins.map(({ file }) => file),
        ],
  ),
  delivered: sources.flatMap(({ rendering }) => (rendering?.deliveredBy === undefined ? [] : rendering.path)),
});

/**
 * The contents of a whole folder without what is covered. A chart of an environment stays if it has values files that no environment used.
 */
export function restOf(contained: FolderContents, covered: Covered): FolderContents {
  const read = new Set(covered.read.map((path) => resolve(path)));
  const delivered = new Set(covered.delivered.map((path) => resolve(path)));
  const isLeft = (path: string): boolean => !read.has(resolve(path)) && !isWithin(path, covered.paths);
  const values = new Map(
    [...(contained.values ?? [])].map(([chart, all]) => [
      chart,
      delivered.has(resolve(chart)) ? [] : all.filter(({ file }) => !read.has(resolve(file))),
    ]),
  );
  // Flux builds each kustomization that it meets below a folder without one.
  const isMet = (overlay: string): boolean => {
    const above = dirname(resolve(overlay));
    return (
      above !== resolve(overlay) &&
      !KUSTOMIZATIONS.some((name) => existsSync(join(above, name))) &&
      (delivered.has(above) || isMet(above))
    );
  };
  const isBuilt = (overlay: string): boolean =>
    isMet(overlay) && covered.read.some((file) => isWithin(file, [overlay]));
  return {
    ...contained,
    values,
    charts: contained.charts.filter((chart) => isLeft(chart) || (values.get(chart) ?? []).length > 0),
    overlays: contained.overlays.filter((overlay) => isLeft(overlay) && !isBuilt(overlay)),
    ...(contained.helmfiles && { helmfiles: contained.helmfiles.filter(isLeft) }),
    files: contained.files.filter(({ name }) => isLeft(name)),
    others: contained.others.filter(({ name }) => isLeft(name)),
    leftOut: contained.leftOut.filter(({ path }) => isLeft(path)),
  };
}
