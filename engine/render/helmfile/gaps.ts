// SPDX-License-Identifier: Apache-2.0
// Tracks what only the deploying job knows: the output of programs, secrets and environment variables. A marker stands in for each such
// value, and a release that a marker may have reached is reported as not checked.
import type { Location } from '../../error.ts';
import type { UncheckedPart } from '../../evaluate/decide/parts.ts';
import type { UnknownCall } from '../template.ts';
import { type Entry, scalarsOf } from './entry.ts';

/** One reason why a release is not checked, or not wholly. */
export type Gap = Omit<UncheckedPart, 'part'>;

/** Ends the reading of a helmfile or a release that cannot go on without an unknown value. */
export class GapError extends Error {
  readonly gap: Gap;

  constructor(gap: Gap) {
    super(gap.reason);
    this.gap = gap;
  }
}

export const PIPE = 'to check the real objects, run helmfile template | countersign check -';

/** A marker of programs/render/template_helmfile.go, or a reference to a secret store, which is its own marker. */
const MARKER = /unknown-[0-9a-f]{8}|ref\+[a-z0-9]+:\/\//g;

export const SECRET_MARKER = 'unknown-00000000';

export const markersIn = (text: string): readonly string[] => text.match(MARKER) ?? [];

export const secretsGap = (location: Location): Gap => ({
  reason: 'its "secrets" are not decrypted',
  remedy: PIPE,
  location,
});

export function callGap({ function: name, argument }: UnknownCall, location: Location): Gap {
  const quoted = JSON.stringify(argument);
  if (name === 'requiredEnv')
    return {
      reason: `it requires the variable ${quoted}`,
      remedy: 'pass it with --helmfile-var NAME=VALUE',
      location,
    };
  const reason = /exec/i.test(name) ? `${name} would run ${quoted}` : `${name} would ask a service`;
  return { reason, remedy: PIPE, location };
}

/** The gaps behind the markers in a text. `known` has the gap of each marker that was handed out. */
export const gapsIn = (
  text: string,
  location: () => Location,
  known: ReadonlyMap<string, Gap>,
): readonly Gap[] =>
  markersIn(text).flatMap((marker) =>
    marker.startsWith('ref+')
      ? { reason: `a value refers to a secret store (${marker})`, remedy: PIPE, location: location() }
      : (known.get(marker) ?? []),
  );

export const gapsBelow = (entry: Entry, known: ReadonlyMap<string, Gap>): readonly Gap[] =>
  scalarsOf(entry).flatMap(({ scalar }) => gapsIn(scalar.text ?? '', scalar.at, known));

/** An unknown value, with the number of actions of a template that may use it. */
export interface Use {
  readonly marker: string;
  readonly gap: Gap;
  readonly count: number;
}

export const actionsOf = (template: string): readonly string[] =>
  template
    .split('{{')
    .slice(1)
    .map((action) => action.split('}}')[0] ?? '');

/** The unknown ones among `values` that a template may read: it names their key, or takes a whole map that holds them. */
export function usesOf(template: string, values: Entry, known: ReadonlyMap<string, Gap>): readonly Use[] {
  const unknown = scalarsOf(values).filter(({ scalar }) => markersIn(scalar.text ?? '').length > 0);
  if (unknown.length === 0) return [];
  const lastKeys = actionsOf(template).map((action) =>
    (action.match(/[\w.-]+/g) ?? []).map((chain) => chain.split('.').at(-1) ?? ''),
  );
  return unknown.flatMap(({ scalar: { text = '', at }, path }) => {
    const names = ['Values', 'StateValues', ...path];
    const isDirect = (keys: readonly string[]): boolean => keys.some((key) => path.includes(key));
    // `.Values | get "a.b"` names its key in a text, so only an action without `get` takes all values.
    const isWhole = (keys: readonly string[]): boolean =>
      keys.some((key) => names.includes(key)) &&
      !keys.some((key) => /^(?:get|getOrNil|hasKey|dig|index)$/.test(key));
    const count = lastKeys.filter((keys) => isDirect(keys) || isWhole(keys)).length;
    const [marker = ''] = markersIn(text);
    return count === 0 ? [] : gapsIn(text, at, known).map((gap) => ({ marker, gap, count }));
  });
}

/** The gaps whose marker is printed less often than it is used. Such a value may have decided a condition, or was encoded. */
export const untraced = (uses: readonly Use[], output: string): readonly Gap[] =>
  uses.filter(({ marker, count }) => output.split(marker).length - 1 < count).map(({ gap }) => gap);
