// SPDX-License-Identifier: Apache-2.0
// Checks a file of a Project against its schema, and says in words what a pattern wants. No message quotes a value, which may be a secret.
import { at } from '../../base/json/fields.ts';
import { durationMs } from './delivery.ts';
import { validate } from './project.validate.js';
import { faultsBy, type SchemaFault } from './schema.ts';

/** The faults that the schema of the Project finds in a value. */
export const schemaFaults = (value: unknown): readonly SchemaFault[] =>
  faultsBy(validate)(value)
    // A failed `if` only repeats the fault of its branch.
    .filter(({ message }) => !/^must match "(?:then|else)"/.test(message))
    .map((fault) => ({ pointer: fault.pointer, message: inWords(fault, value) }));

/** Messages by the place of a fault and the beginning of its message. */
const WORDS: readonly (readonly [RegExp, string])[] = [
  [
    /\/notify\/\d+\/(?:url|secret) must match/,
    'must be the name of a variable of the server, such as COUNTERSIGN_NOTIFY_OPS; put the value into that variable',
  ],
  [
    /\/prometheus(?:\/\d+)? must match/,
    'must be an address such as https://prometheus.shop.example, without a password or a query; put a credential into a variable COUNTERSIGN_PROMETHEUS_…',
  ],
  [/\/(?:soak|duration) must be string/, 'must be a duration such as 90m or 2h'],
];

function inWords({ pointer, message }: SchemaFault, value: unknown): string {
  // YAML reads `url:https://…` as one key.
  const [, key] = /^unknown key "([^":]*):/.exec(message) ?? [];
  if (key !== undefined) return `unknown key "${key}:…"; a space must follow the colon after a key`;
  const [, words] = WORDS.find(([place]) => place.test(`${pointer} ${message}`)) ?? [];
  // Only the patterns of durations start with a number.
  const pattern = /^must match pattern "(\^(?:\((?:0\|)?)?\[1-9\].*)"$/.exec(message)?.[1];
  if (pattern === undefined) return words ?? message;
  const same = inOneUnit(String(valueAt(value, pointer))).find((text) => new RegExp(pattern).test(text));
  if (same !== undefined) return `must be one number with one unit: write ${same}`;
  const examples = [...new Set(pattern.match(/[smhd]/g))].map((unit) => `5${unit}`);
  return `must be a duration such as ${examples.join(' or ')}, and match pattern "${pattern}"`;
}

/** A duration of another tool, such as `1h30m` or `1w 2d`, in each of our units. Empty for any other text. */
function inOneUnit(text: string): readonly string[] {
  if (!/^(?:\d+(?:\.\d+)?[smhdw] ?)+$/.test(text) || /^\d+[smhd]$/.test(text)) return [];
  const parts = text.match(/[\d.]+[smhdw]/g) ?? [];
  const ms = parts.reduce(
    (sum, part) => sum + durationMs(part.replace('w', 'd')) * (part.endsWith('w') ? 7 : 1),
    0,
  );
  return [...'dhms'].map((unit) => `${ms / durationMs(`1${unit}`)}${unit}`);
}

const valueAt = (value: unknown, pointer: string): unknown =>
  pointer
    .split('/')
    .slice(1)
    .reduce<unknown>(
      (parent, step) => (Array.isArray(parent) ? parent[Number(step)] : at(parent, step)),
      value,
    );
