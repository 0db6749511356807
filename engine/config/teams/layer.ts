// SPDX-License-Identifier: Apache-2.0
// The layers of one environment, and the rule between them: an environment's own value must be as strict as that of every earlier layer.
import type { PackName } from '../../policy/index.ts';
import { type FileFault, lineOf, type Origin } from '../file.ts';
import type { Environment } from '../sections.ts';

/** A minimum, an entry of the main file, or an entry of a team's file. */
export interface Layer extends Origin {
  readonly kind: 'minimum' | 'main' | 'team';
  readonly values: Partial<Environment>;
}

/** One value of a layer. `path` is its pointer inside the layer. */
export interface Setting<T> {
  readonly value: T;
  readonly layer: Layer;
  readonly path: string;
  /** The layer does not write the value, but relies on it: a layer with packs expects that their rules deny. */
  readonly isDefault?: boolean;
}

/** What all environments of a Project share when their layers are combined. */
export interface MergeContext {
  /** Whether the Project has `policies`. Their rules count as those of the main file's entry. */
  readonly hasPolicies: boolean;
  readonly rulesOf: (pack: PackName) => ReadonlySet<string>;
  /** Whether everybody whom a name stands for is among these people and groups. */
  readonly isWithin: (name: string, names: readonly string[]) => boolean;
  /** The full name of an environment that the environment `own` names. */
  readonly fullName: (name: string, own: string) => string;
  readonly report: (fault: FileFault) => void;
}

/** The layers of one environment, while they are combined. */
export interface Merge extends MergeContext {
  /** The minimums, then the main file's entry, then the team's. */
  readonly layers: readonly Layer[];
  readonly main: Environment;
  /** Notes where the value at a pointer inside the resolved environment comes from. */
  readonly note: (pointer: string, from: Setting<unknown>) => void;
}

export const originOf = ({ layer, path }: Setting<unknown>): Origin => ({
  file: layer.file,
  pointer: layer.pointer + path,
});

/** The items of one list in all layers. */
export const itemsOf = <T>(
  { layers }: Merge,
  path: string,
  list: (values: Layer['values']) => readonly T[] | undefined,
): readonly Setting<T>[] =>
  layers.flatMap((layer) =>
    (list(layer.values) ?? []).map((value, index) => ({ value, layer, path: `${path}/${index}` })),
  );

/** One field of several settings, where they have it. */
export const fieldsOf = <T, K extends keyof T & string>(
  all: readonly Setting<T>[],
  key: K,
): readonly Setting<NonNullable<T[K]>>[] =>
  all.flatMap(({ value: { [key]: value }, layer, path }) =>
    value === undefined || value === null ? [] : [{ value, layer, path: `${path}/${key}` }],
  );

/** One key in all layers that write it. */
export const settingsOf = <K extends keyof Environment>({ layers }: Merge, key: K) =>
  fieldsOf(
    layers.map((layer) => ({ value: layer.values, layer, path: '' })),
    key,
  );

/** Adds lists up. Equal items count once. */
export function addedUp<T>(merge: Merge, pointer: string, all: readonly Setting<T>[]): readonly T[] {
  const groups = [...Map.groupBy(all, ({ value }) => JSON.stringify(value)).values()];
  return groups
    .flatMap((equal) => equal.slice(0, 1))
    .map((first, index) => {
      merge.note(`${pointer}/${index}`, first);
      return first.value;
    });
}

/** Reports a fault at one setting. `message` gets the line of the other one. */
export function refuse(
  merge: Merge,
  [own, other]: readonly [Setting<unknown>, Setting<unknown>],
  message: (line: string) => string,
): void {
  merge.report({ ...originOf(own), message: message(lineOf(originOf(other))) });
}

const shown = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

/** Refuses each value of the environment itself that is weaker than one of an earlier layer. Minimums may differ from each other. */
export function refuseWeaker<T>(
  merge: Merge,
  what: string,
  all: readonly Setting<T>[],
  isAtLeast: (value: T, floor: T) => boolean,
): void {
  for (const [index, own] of all.entries()) {
    if (own.layer.kind === 'minimum' || own.isDefault === true) continue;
    const floor = all.find((one, at) => at < index && !isAtLeast(own.value, one.value));
    if (floor === undefined) continue;
    const reason = floor.isDefault === true ? 'requires by default' : 'requires';
    refuse(
      merge,
      [own, floor],
      (line) => `${what}: ${shown(own.value)} is weaker than ${shown(floor.value)}, which ${line} ${reason}`,
    );
  }
}

/** The strictest of values that have an order. Of equal ones, the last that is written counts. */
export function strictest<T>(
  merge: Merge,
  what: string,
  all: readonly Setting<T>[],
  rank: (value: T) => number,
): Setting<T> | undefined {
  refuseWeaker(merge, what, all, (value, floor) => rank(value) >= rank(floor));
  const highest = Math.max(...all.map(({ value }) => rank(value)));
  const best = all.filter(({ value }) => rank(value) === highest);
  return best.findLast(({ isDefault }) => isDefault !== true) ?? best[0];
}

/** A key in all layers that write it or rely on its default. A team relies on the main file's value, if there is one. */
export function withDefaults<K extends keyof Environment, D>(
  merge: Merge,
  key: K,
  fallback: D,
  reliesOn: (layer: Layer) => string | undefined,
): readonly Setting<NonNullable<Partial<Environment>[K]> | D>[] {
  return merge.layers.flatMap((layer): Setting<NonNullable<Partial<Environment>[K]> | D>[] => {
    const value = layer.values[key];
    if (value !== undefined && value !== null) return [{ value, layer, path: `/${key}` }];
    const path = layer.kind === 'team' && merge.main[key] !== undefined ? undefined : reliesOn(layer);
    return path === undefined ? [] : [{ value: fallback, layer, path, isDefault: true }];
  });
}
