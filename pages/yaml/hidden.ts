// SPDX-License-Identifier: Apache-2.0
// Decides which values of an object a page must not show.
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { isSecretName } from '../report/excerpt.ts';

/** `all`: no value below is shown. `secret` and `metadata`: the place is a Secret or its metadata, where only known members are shown. */
export type Hiding = 'none' | 'all' | 'secret' | 'metadata';

export const HIDDEN = '(hidden)';

const OPEN_IN_SECRET: ReadonlySet<string> = new Set(['apiVersion', 'kind', 'type', 'immutable']);
const OPEN_IN_METADATA: ReadonlySet<string> = new Set(['name', 'generateName', 'namespace', 'labels']);

/** Whether a value is a mapping. Values here may hold bigints, so they are not of the type `JsonValue`. */
export const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const at = (value: unknown, key: string): unknown => (isMapping(value) ? value[key] : undefined);

/** The hiding of a value itself. A Secret may also stand inside another object, such as a template. */
export const hidingOf = (value: unknown, given: Hiding): Hiding =>
  given === 'none' && at(value, 'kind') === 'Secret' && at(value, 'apiVersion') !== undefined
    ? 'secret'
    : given;

/** The places in an object at which a rule about secrets has found a credential. No name gives these away. */
export const credentialsIn = (
  { findings }: Pick<DecisionPredicate, 'findings'>,
  id: string,
): readonly string[] =>
  findings.flatMap(({ rule, object, path }) =>
    object === id && rule.startsWith('secrets.') && path ? [path] : [],
  );

const IN_TEXT = [
  /(:\/\/[^\s/:@]*:)[^\s/@]+(?=@)/g,
  /((?:passw(?:or)?d|passphrase|secret|token|(?:api|access|private)[-_]?key) ?= ?\\?["']?)[^\s"'\\&;]+/gi,
];

/** Hides the password of an address, and the value in `--password=…`. */
export const withoutPasswords = (text: string): string =>
  IN_TEXT.reduce((rest, pattern) => rest.replace(pattern, `$1${HIDDEN}`), text);

/** The hiding of a member. A misspelt member of a Secret is hidden too, because it may hold the values. */
export function hidingBelow(parent: unknown, key: string, hiding: Hiding): Hiding {
  if (hiding === 'all') return 'all';
  if (hiding === 'metadata') return OPEN_IN_METADATA.has(key) ? 'none' : 'all';
  if (hiding === 'secret') {
    const isReference = (key === 'name' || key === 'namespace') && at(parent, 'metadata') === undefined;
    return key === 'metadata' ? 'metadata' : OPEN_IN_SECRET.has(key) || isReference ? 'none' : 'all';
  }
  if (key === 'kubectl.kubernetes.io/last-applied-configuration') return 'all';
  const name = key === 'value' ? at(parent, 'name') : key;
  return typeof at(parent, key) === 'string' && typeof name === 'string' && isSecretName(name)
    ? 'all'
    : 'none';
}
