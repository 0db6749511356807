// SPDX-License-Identifier: Apache-2.0
// Finds a field of a rendered object in the user's values by its likeness. A library chart computes whole objects, so its templates do not
// tell which value fills a field. But its values list containers by their names, and have settings under the names of Kubernetes.
import { type JsonValue, textField } from '../../manifest/index.ts';
import { isBranch, type TraceStep } from './steps.ts';

/** A field of a rendered object. `value` is undefined if it is missing. */
export interface RenderedField {
  /** The name of the object. */
  readonly name: string;
  readonly steps: readonly TraceStep[];
  readonly value: JsonValue | undefined;
}

interface Entry {
  readonly path: readonly string[];
  readonly value: JsonValue;
}

const CONTAINERS = /^(?:\w*C|c)ontainers$/;

/** The place in the values that stands for the first `depth` steps of a field; undefined if there is none, or if several fit. */
export function likeIn(
  values: readonly JsonValue[],
  { name, steps, value }: RenderedField,
): { readonly path: readonly string[]; readonly depth: number } | undefined {
  const entries = values.flatMap((one) => entriesIn(one, []));
  const list = steps.findIndex(({ key }) => CONTAINERS.test(key));
  const container = list < 0 ? undefined : steps[list + 1]?.name;
  const isContainer = (entry: Entry): boolean =>
    CONTAINERS.test(entry.path.at(-2) ?? '') &&
    isBranch(entry.value) &&
    (textField(entry.value, 'name') ?? entry.path.at(-1)) === container;
  const own = container === undefined ? undefined : onlyFor(name, entries.filter(isContainer));
  if (own !== undefined) return { path: own, depth: list + 2 };
  const isSame = (entry: Entry): boolean => entry.value === value && entry.path.at(-1) === steps.at(-1)?.key;
  const same = onlyFor(name, entries.filter(isSame));
  return same && { path: same, depth: steps.length };
}

function entriesIn(value: JsonValue, path: readonly string[]): readonly Entry[] {
  const below = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  return [{ path, value }, ...below.flatMap(([key, one]) => entriesIn(one, [...path, key]))];
}

/** Values of several workloads are below keys with which the names of these workloads end. */
function onlyFor(name: string, entries: readonly Entry[]): readonly string[] | undefined {
  const paths = [...new Map(entries.map(({ path }) => [JSON.stringify(path), path])).values()];
  const rankOf = (path: readonly string[]): number =>
    Math.max(0, ...path.slice(0, -1).map((key) => (name.endsWith(key) ? key.length : 0)));
  const [first, second] = paths.toSorted((a, b) => rankOf(b) - rankOf(a));
  return first && second && rankOf(first) === rankOf(second) ? undefined : first;
}
