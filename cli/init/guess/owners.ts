// SPDX-License-Identifier: Apache-2.0
// For `init`: gives the objects of a repository to its environments, and finds the paths with which a check reads them.
import { dirname } from 'node:path/posix';
import { fullName } from '../../../project/discover/tiers.ts';
import type { NamedEnvironment } from './environments.ts';
import { isIn, type ObjectHints, type Repository } from './repository.ts';

/** An environment with its own objects. */
export interface Owner extends NamedEnvironment {
  readonly own: readonly ObjectHints[];
  /** The paths that a check reads for them. */
  readonly checked: readonly string[];
  readonly values: Readonly<Record<string, readonly string[]>>;
}

const isAmong = (path: string, places: readonly string[]): boolean =>
  places.some((place) => isIn(path, place));

export const distinct = (values: readonly string[]): readonly string[] => [...new Set(values)].sort();

/**
 * An object belongs to the environments that its file, overlay or values file lies in. If a source of Flux or Argo CD lies in none, its
 * objects belong to the environment that it applies. The source belongs there too, unless it serves several.
 */
export function ownersOf(
  named: readonly NamedEnvironment[],
  { sightings, stated = [] }: Repository,
): readonly Owner[] {
  const found = sightings.filter(({ environment, isSpare }) => environment === undefined && !isSpare);
  const lies = ({ path, values = [] }: ObjectHints, places: readonly string[]): boolean =>
    [path, ...values.slice(-1)].some((one) => isAmong(one, places));
  const everywhere = named.flatMap(({ paths }) => paths);
  const loose = found.filter((one) => one.targets !== undefined && !lies(one, everywhere));
  const led = named.map(({ paths }) =>
    loose.filter(({ targets = [] }) => targets.some((one) => isAmong(one, paths))),
  );
  const sources = led.map((objects) => new Set(objects.map(({ path }) => path)));
  return named.map((environment, index) => {
    const { name, paths } = environment;
    const says = stated.filter((one) => fullName(one.name) === fullName(name));
    const mine = [...(sources[index] ?? [])].filter(
      (path) => sources.filter((all) => all.has(path)).length === 1,
    );
    const direct = found.filter((one) => lies(one, paths) || mine.includes(one.path));
    const reached = distinct([
      ...direct.map(({ path }) => path),
      ...(led[index] ?? []).flatMap(({ targets = [] }) => targets),
    ]);
    const places = paths.filter((place) => reached.some((path) => isIn(path, place)));
    const told = sightings.filter((one) => says.some((own) => own.name === one.environment));
    const checked = distinct([
      ...places,
      ...direct.map(({ path }) => path),
      ...says.flatMap((one) => one.paths),
    ]);
    // Only a chart that has values files must be told to take none. Of several sets, one that a search would miss comes first.
    const isFound = ([chart, files]: readonly [string, readonly string[]]): boolean =>
      found.some(({ path, values }) => path === chart && String(values) === String(files));
    const installed = says
      .flatMap(({ values }) => Object.entries(values))
      .filter(([chart, files]) => files.length > 0 || found.some((one) => one.path === chart && one.values))
      .toSorted((a, b) => Number(isFound(a)) - Number(isFound(b)));
    return {
      ...environment,
      own: [...direct, ...(led[index] ?? []), ...told],
      checked: outermost(checked),
      values: { ...valuesOf(direct), ...Object.fromEntries(installed.toReversed()) },
    };
  });
}

export const outermost = (paths: readonly string[]): readonly string[] =>
  paths.filter((path) => !paths.some((other) => other !== path && isIn(path, other)));

/** The values files of each chart. A chart with several sets of them gets none, and a check finds those by their names. */
function valuesOf(objects: readonly ObjectHints[]): Record<string, readonly string[]> {
  const charts = Map.groupBy(
    objects.filter(({ values }) => values !== undefined),
    ({ path }) => path,
  );
  return Object.fromEntries(
    [...charts].flatMap(([chart, all]) => {
      const sets = new Map(all.map(({ values = [] }) => [values.join('\n'), values]));
      return sets.size === 1 ? [...sets.values()].map((files) => [chart, files]) : [];
    }),
  );
}

/** Replaces each path with the highest folder above it that has nothing else to check, so that the list is short and takes in new files. */
export function widened(
  paths: readonly string[],
  taken: readonly string[],
  { sightings, uses = [] }: Repository,
): readonly string[] {
  const own = new Set(paths);
  const others = [
    ...taken,
    ...sightings.map(({ path }) => path),
    ...uses.flatMap(([file, by]) => (own.has(by) ? [] : file)),
  ];
  const blocked = new Set(['.']);
  for (const other of others.filter((path) => !own.has(path)))
    for (let path = other; !blocked.has(path); path = dirname(path)) blocked.add(path);
  const widen = (path: string): string => (blocked.has(dirname(path)) ? path : widen(dirname(path)));
  return outermost(distinct(paths.map(widen)));
}
