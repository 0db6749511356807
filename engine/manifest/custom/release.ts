// SPDX-License-Identifier: Apache-2.0
// Knows where the objects that install a Helm chart keep its values: as an object, as YAML in a text, or as single assignments.
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { type Document, fieldOf, isObject, type JsonValue, textField } from '../document.ts';
import { readFast } from '../fast/index.ts';
import { groupOf } from './field_names.ts';
import type { Key } from './node.ts';

/** Values of a release, and the keys that lead to them. */
export interface ReleaseValues {
  readonly at: readonly Key[];
  readonly values: JsonValue;
  /** Set if the values were read from a text, so that no pointer leads into them. */
  readonly isText: boolean;
}

const argo = (spec: string): readonly string[] =>
  ['source', 'sources.*'].flatMap((source) =>
    ['valuesObject', 'values', 'parameters.*'].map((field) => `${spec}.${source}.helm.${field}`),
  );
/** The kind under which a check presents the values of a chart that is not fetched. No cluster has it. */
export const VALUES_KIND = { apiVersion: 'countersign.dev/v1alpha1', kind: 'ReleaseValues' } as const;

const RANCHER = ['spec.values', 'spec.valuesContent', 'spec.set.*'];

/** The places of values by `group/Kind`. `*` stands for each item. As the last key, it stands for assignments such as `a.b=true`. */
const PLACES: ReadonlyMap<string, readonly string[]> = new Map([
  ['helm.toolkit.fluxcd.io/HelmRelease', ['spec.values']],
  [`${groupOf(VALUES_KIND.apiVersion)}/${VALUES_KIND.kind}`, ['spec.values']],
  ['argoproj.io/Application', argo('spec')],
  ['argoproj.io/ApplicationSet', argo('spec.template.spec')],
  ['helm.cattle.io/HelmChart', RANCHER],
  ['helm.cattle.io/HelmChartConfig', RANCHER],
  ['helm.crossplane.io/Release', ['spec.forProvider.values', 'spec.forProvider.set.*']],
]);

/** The values that an object passes to charts. Empty for other kinds. */
export function releaseValuesOf({ id, value }: Pick<Document, 'id' | 'value'>): readonly ReleaseValues[] {
  const places = PLACES.get(`${groupOf(id?.apiVersion)}/${id?.kind}`) ?? [];
  return places.flatMap((place) =>
    follow(value, place.split('.'), []).map(({ at, found }) => {
      if (place.endsWith('*')) return { at, values: assigned(at, found), isText: true };
      const isText = typeof found === 'string';
      return { at, values: isText ? valuesIn(found) : found, isText };
    }),
  );
}

function follow(
  value: JsonValue | undefined,
  [key, ...rest]: readonly string[],
  at: readonly Key[],
): readonly { readonly at: readonly Key[]; readonly found: JsonValue }[] {
  if (value === undefined || value === null) return [];
  if (key === undefined) return [{ at, found: value }];
  if (key !== '*') return follow(fieldOf(value, key), rest, [...at, key]);
  const items = typeof value === 'object' ? Object.entries(value) : [];
  return items.flatMap(([name, item]) => follow(item, rest, [...at, name]));
}

/** The values that one assignment sets. It is `{name, value}` in a list, or an entry of a map. */
function assigned(at: readonly Key[], item: JsonValue): JsonValue {
  const name = textField(item, 'name') ?? String(at.at(-1));
  return assignedBy(name, isObject(item) ? (fieldOf(item, 'value') ?? null) : item);
}

/** The values that `--set NAME=VALUE` sets. */
export function assignedBy(name: string, given: JsonValue): JsonValue {
  const keys = name.split(/\.|(?=\[\d+\])/, MAX_KEYS);
  return keys.reduceRight<JsonValue>(
    (inside, key) => (key.startsWith('[') ? [inside] : { [key]: inside }),
    typed(given),
  );
}

const MAX_KEYS = 32;

/** Reads a value as `helm --set` does. */
function typed(value: JsonValue): JsonValue {
  if (typeof value !== 'string') return value;
  if (/^(?:true|false)$/i.test(value)) return value.toLowerCase() === 'true';
  if (/^(?:0|[1-9]\d{0,9})$/.test(value)) return Number(value);
  return /^\{[^{}]*\}$/.test(value) ? value.slice(1, -1).split(',') : value;
}

/** Reads each top-level key by itself, without anchors, aliases and templates, so that an unusual line hides little. */
const valuesIn = (text: string): JsonValue =>
  yamlIn(text) ??
  text
    .replaceAll(/(?<=[:-]) [&*][\w-]+|^ *<<:.*$/gm, '')
    .replaceAll(/\{\{[^{}\n]*\}\}/g, 'x')
    .split(/^(?=[\w"'])/m)
    .map((section) => yamlIn(section) ?? null);

/** The value of a text with one ordinary document of YAML or JSON. Undefined unless Kubernetes' reader is certain to give the same. */
export function yamlIn(text: string): JsonValue | undefined {
  // The fast reader takes braces only on one line, and as the value of a key.
  const isInBraces = /^\s*\{/.test(text);
  const yaml = isInBraces ? `all: ${text.replaceAll('\n', ' ').replaceAll('":', '": ').trim()}\n` : text;
  const [only, ...others] = readFast(Buffer.from(yaml)) ?? [];
  if (only === undefined || others.length > 0 || (isInBraces && /\s#/.test(text))) return undefined;
  const value: JsonValue = parseJsonBytes(only.json);
  return isInBraces ? fieldOf(value, 'all') : value;
}
