// SPDX-License-Identifier: Apache-2.0
// Finds the line of a values file, or the `--set` flag, that gives a Helm chart one of its values. A finding then points at the place to
// edit.

import { pointerOf } from '../../../base/json/pointer.ts';
import type { DecidingLocation, Location } from '../../error.ts';
import {
  type Document,
  fieldOf,
  type JsonValue,
  locate,
  type Slot,
  type Source,
  type TracedLocation,
  tryReadDocuments,
} from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import type { ValueStep } from '../program.ts';
import type { DecidingActions } from './decided.ts';
import { follow } from './steps.ts';

/** One values file or `--set` flag (`step`) of a chart. In a list of layers, later ones override earlier ones. */
export interface ValueLayer {
  readonly step: ValueStep;
  /** The path of the wanted value in this layer. Values of a subchart begin with its name in the files of its parent. */
  readonly path: readonly string[];
}

export type ValuePlace = { readonly place: DecidingLocation } & Pick<TracedLocation, 'inText'>;

/** The place that sets a value, or the name of a flag, which has no line. */
export type ValueSetting = ValuePlace | { readonly flag: string };

/**
 * Finds the place that sets a value: the last layer that has it. An action such as `toYaml .Values.resources` prints a whole map, and
 * `rest` is the path of the finding inside that map. Its first `written` steps exist in the output, so a layer must have them. The others
 * name a missing field, for which the nearest parent is returned.
 */
export function findSetting(
  layers: readonly ValueLayer[],
  { rest, written }: Pick<DecidingActions, 'rest' | 'written'>,
  yaml: YamlReader,
): (ValueSetting & { readonly inside: readonly string[] }) | undefined {
  for (let length = rest.length; length >= written; length--) {
    const inside = rest.slice(0, length);
    for (const { step, path } of layers.toReversed()) {
      const found = placeIn(step, [...path, ...inside], yaml);
      if (found !== undefined) return { ...found, inside };
    }
  }
  return undefined;
}

/** The place of the nearest parent of a value that the layers have; the last layer counts among equally near ones. */
export function nearestIn(layers: readonly ValueLayer[], yaml: YamlReader): ValuePlace | undefined {
  const nearest = byNearness(layers, yaml).find(({ found }) => found.length > 0);
  const setting = nearest && placeIn(nearest.step, nearest.found, yaml);
  return setting !== undefined && 'place' in setting ? setting : undefined;
}

/** The place at which a value is best set: in the layer with its nearest parent, if a fix can write there. */
export function slotIn(layers: readonly ValueLayer[], yaml: YamlReader): Slot | undefined {
  for (const { step, path } of byNearness(layers, yaml)) {
    const slot = step.locate === undefined ? { file: step.name, line: 1, keys: [] } : step.slot;
    if (slot !== undefined) return { ...slot, keys: [...slot.keys, ...path] };
  }
  return undefined;
}

/** The layers of YAML, each with the part of its path that it has (`found`). */
const byNearness = (
  layers: readonly ValueLayer[],
  yaml: YamlReader,
): readonly (ValueLayer & { readonly found: readonly string[] })[] =>
  layers
    .filter(({ step }) => step.kind === 'yaml')
    .map((layer) => {
      const values = readValues(layer.step, yaml)?.document.value ?? null;
      const steps = layer.path.map((key) => ({ key }));
      return { ...layer, found: follow(values, steps).at(-1)?.path ?? [] };
    })
    .toReversed()
    .toSorted((a, b) => a.path.length - a.found.length - (b.path.length - b.found.length));

/** The value that each layer has at its path. */
export const valuesOf = (layers: readonly ValueLayer[], yaml: YamlReader): readonly JsonValue[] =>
  layers.flatMap(({ step, path }) => {
    const values = step.kind === 'yaml' ? readValues(step, yaml)?.document.value : undefined;
    const value = path.reduce(fieldOf, values);
    return value === undefined ? [] : [value];
  });

/**
 * The place at which one values file or flag sets `path`; undefined if it does not. A step with `locate` is embedded in a GitOps manifest,
 * so its place is there.
 */
function placeIn(step: ValueStep, path: readonly string[], yaml: YamlReader): ValueSetting | undefined {
  const { kind, text, locate: locateInStep } = step;
  if (kind !== 'yaml') {
    const key = assigning(text, path);
    if (key === undefined) return undefined;
    return locateInStep === undefined
      ? { flag: flagOf(step, key) }
      : { place: plainLocation(locateInStep([])) };
  }
  const file = readValues(step, yaml);
  if (file === undefined || !has(file.document.value, path)) return undefined;
  const { line, column } = locate(file.source, file.document, pointerOf(path));
  return {
    place: plainLocation(locateInStep?.(path, { line, column }) ?? { file: step.name, line, column }),
    ...(step.isReferred && step.slot && { inText: { text: step.slot, line, column } }),
  };
}

export const plainLocation = ({ file, line, column }: Location): DecidingLocation => ({ file, line, column });

/** The name of a flag with one of its keys. The assigned values may be secret. */
const flagOf = ({ name }: ValueStep, key: readonly string[]): string =>
  `${name.split(' ')[0]} ${key.join('.')}`;

/** The key of an assignment in Helm's notation that sets a value, a part of it, or a map that contains it. */
const assigning = (text: string, path: readonly string[]): readonly string[] | undefined =>
  assigned(text).findLast((key) => key.every((step, at) => at >= path.length || step === path[at]));

/** The keys of `a.b=1,c[0]=2`: `a.b` and `c.0`. */
const assigned = (text: string): readonly (readonly string[])[] =>
  [...text.matchAll(/(?:^|(?<!\\),)((?:\\.|[^=,\\])+)=/g)].map(([, key = '']) =>
    key
      .replaceAll(/\[(\d+)\]/g, '.$1')
      .split(/(?<!\\)\./)
      .map((step) => step.replaceAll('\\', '')),
  );

function has(value: JsonValue | undefined, [step, ...rest]: readonly string[]): boolean {
  if (step === undefined) return value !== undefined;
  const below = Array.isArray(value) ? value[Number(step)] : fieldOf(value, step);
  return below !== undefined && has(below, rest);
}

interface ValuesFile {
  readonly source: Source;
  readonly document: Document;
}

const known = new WeakMap<ValueStep, ValuesFile | undefined>();

/** Undefined for values that are empty or cannot be read. */
function readValues(step: ValueStep, yaml: YamlReader): ValuesFile | undefined {
  if (known.has(step)) return known.get(step);
  const source = { name: step.name, bytes: Buffer.from(step.text) };
  const [document] = tryReadDocuments(source, yaml) ?? [];
  const file = document && { source, document };
  known.set(step, file);
  return file;
}
