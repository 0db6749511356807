// SPDX-License-Identifier: Apache-2.0
// The parameters that a generator of an ApplicationSet gives for one Application. Go templates see nested values. The older `{{name}}` form
// sees only text, by names with dots.

import { selects } from '../../../../config/namespaces.ts';
import type { LabelSelector } from '../../../../config/sections.ts';
import { fieldOf, isObject, type JsonObject, type JsonValue } from '../../../../manifest/index.ts';
import type { SpecNode } from '../../spec.ts';

/** Turns nested values into text by names such as `cluster.zones.0`. */
export const flattened = (parameters: JsonObject): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(parameters).flatMap(([name, value]) => leavesOf(name, value)));

function leavesOf(name: string, value: JsonValue): readonly (readonly [string, string])[] {
  if (value === null) return [[name, '<nil>']];
  if (typeof value === 'object')
    return Object.entries(value).flatMap(([key, item]) => leavesOf(`${name}.${key}`, item));
  return [[name, typeof value === 'number' ? printedByGo(value) : String(value)]];
}

/** Argo CD reads every number as a float, which Go prints with an exponent from a million on. */
function printedByGo(value: number): string {
  const [digits, exponent = ''] = value.toExponential().split('e');
  if (Number(exponent) >= -4 && Number(exponent) < 6) return String(value);
  return `${digits}e${exponent.slice(0, 1)}${exponent.slice(1).padStart(2, '0')}`;
}

/** Merges maps at every depth. Any other value of `over` replaces that of `base`. */
export const merged = (base: JsonObject, over: JsonObject): JsonObject => ({
  ...base,
  ...Object.fromEntries(
    Object.entries(over).map(([key, value]) => {
      const before = fieldOf(base, key);
      return [key, isObject(before) && isObject(value) ? merged(before, value) : value];
    }),
  ),
});

const NAME_MAX_CHARACTERS = 253;

/** Makes a DNS name of a text, for the parameters whose names end in `Normalized`. */
export const normalized = (text: string): string =>
  text
    .toLowerCase()
    .replace(/[^a-z0-9.-]/gu, '-')
    .slice(0, NAME_MAX_CHARACTERS)
    .replace(/^[.-]+|[.-]+$/g, '');

const OPERATORS = ['In', 'NotIn', 'Exists', 'DoesNotExist'] as const;

/** Reads a label selector, and returns its test for the flattened form of a map. A missing selector selects everything. */
export function selectorOf(selector: SpecNode): (labels: JsonObject) => boolean {
  selector.allowOnly(['matchLabels', 'matchExpressions']);
  const read: LabelSelector = {
    matchLabels: selector.at('matchLabels').map() ?? {},
    matchExpressions: selector
      .at('matchExpressions')
      .list()
      .map((expression) => {
        const field = expression.at('operator');
        const operator =
          OPERATORS.find((one) => one === field.value) ??
          field.refuse(`must be one of ${OPERATORS.join(', ')}`);
        const values = operator.endsWith('In') ? { values: expression.at('values').texts() } : {};
        return { key: expression.at('key').requiredText(), operator, ...values };
      }),
  };
  return (labels) => selects(read, flattened(labels));
}

/** The value of a field that must be a map. A missing one counts as empty. */
export const mapOf = (field: SpecNode): JsonObject =>
  isObject(field.value) ? field.value : field.isPresent ? field.refuse('must be a map') : {};
