// SPDX-License-Identifier: Apache-2.0
// A gap is one path at which an admitted (given) object differs from the approved one. A gap that nothing excuses becomes a Difference,
// which this file formats for a denial without revealing secrets.
import { isRecord } from '../../../base/json/fields.ts';
import { pointerOf } from '../../../base/json/pointer.ts';
import { exactText, parseExact } from '../../record/canonical.ts';
import { withoutConnectionPasswords } from '../../record/passwords.ts';
import type { AdmittedObject } from '../actor/request.ts';
import type { Shape } from './shape.ts';

/** The keys and indexes that lead to a value in an object. */
export type Steps = readonly (string | number)[];

/** One path at which the given object differs from the approved one. */
export interface Gap {
  /** The path in the given object. A missing element has its index in the approved list. */
  readonly steps: Steps;
  /** The same path in the approved object, whose lists may have another order. */
  readonly approvedSteps: Steps;
  /** Undefined if only the given object has a value. */
  readonly approved: unknown;
  /** Undefined if only the approved object has a value. */
  readonly given: unknown;
  readonly shape: Shape;
  /** Whether the path names a field of a struct, and neither an element of a list nor an entry of a map. */
  readonly isField: boolean;
  /** Whether an added element has the key of an earlier element, which it may override. */
  readonly isRepeated: boolean;
  /** Set if the given value equals the stored one: the number of steps to the value that is equal as a whole. */
  readonly storedDepth?: number;
}

/** A path at which an object is not as it was approved. */
export interface Difference {
  /** An RFC 6901 pointer into the given object. */
  readonly path: string;
  /** Short JSON text, which never holds a value of a Secret. Absent if the approved object has no value here. */
  readonly approved?: string;
  /** Absent if the given object has no value here. */
  readonly given?: string;
}

export function valueAt(value: unknown, steps: Steps): unknown {
  let found = value;
  for (const step of steps) {
    if (typeof step === 'number') found = Array.isArray(found) ? found[step] : undefined;
    else found = isRecord(found) && Object.hasOwn(found, step) ? found[step] : undefined;
  }
  return found;
}

/** Whether a path is at or below a pattern, in which `*` stands for any key or index. */
export const isAtOrBelow = (steps: Steps, pattern: readonly string[]): boolean =>
  steps.length >= pattern.length && pattern.every((one, at) => one === '*' || one === String(steps[at]));

export const labelPointer = (key: string): string => pointerOf(['metadata', 'labels', key]);
export const annotationPointer = (key: string): string => pointerOf(['metadata', 'annotations', key]);

export const isSameJson = (a: unknown, b: unknown): boolean => exactText(a) === exactText(b);

const LONG_NUMBER = /[:,[\s]-?\d{16}/;

/** Parses JSON with bigints for the integers that a double cannot hold. Undefined if it has no such integer. */
export function parseLongNumbers(json: Uint8Array): unknown {
  const text = Buffer.from(json.buffer, json.byteOffset, json.byteLength).toString('latin1');
  return LONG_NUMBER.test(text) ? parseExact(json) : undefined;
}

/** The value of an admitted object, with bigints for the integers that a double cannot hold. */
export const exactValueOf = ({ json, value }: AdmittedObject): unknown => parseLongNumbers(json) ?? value;

const TEXT_MAX = 120;
const CONTEXT = 20;
const HIDDEN = '"(hidden)"';

/** Annotations are not public, because tools such as kapp copy the whole Secret into one. */
const isPublicInSecret = ([first, second]: Steps): boolean =>
  first === 'type' || first === 'immutable' || (first === 'metadata' && second !== 'annotations');

/** Writes a gap for people. */
export function differenceOf({ steps, approved, given, shape }: Gap, isSecret = false): Difference {
  const isHidden = isSecret && !isPublicInSecret(steps);
  const [left, right] = [approved, given].map((value) => {
    if (value === undefined) return undefined;
    if (isHidden) return HIDDEN;
    // A password is hidden before the text is cut, because the cut can remove the key that shows it.
    return withoutConnectionPasswords(
      exactText(shape.type === 'quantity' ? usualQuantity(value) : value),
      '(hidden)',
    );
  });
  const start = left === undefined || right === undefined ? 0 : firstDifference(left, right);
  return {
    path: pointerOf(steps),
    ...(left === undefined ? {} : { approved: shortened(left, start) }),
    ...(right === undefined ? {} : { given: shortened(right, start) }),
  };
}

function firstDifference(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  return at;
}

/** Cuts a long text so that the first differing character stays visible. */
function shortened(text: string, differsAt: number): string {
  if (text.length <= TEXT_MAX) return text;
  const start = differsAt < TEXT_MAX - CONTEXT ? 0 : differsAt - CONTEXT;
  const end = start + TEXT_MAX;
  return `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`.toWellFormed();
}

const DECIMAL: Readonly<Record<string, string>> = {
  '-9': 'n',
  '-6': 'u',
  '-3': 'm',
  3: 'k',
  6: 'M',
  9: 'G',
  12: 'T',
};
const BINARY = [
  ['Ti', 2 ** 40],
  ['Gi', 2 ** 30],
  ['Mi', 2 ** 20],
] as const;

/** The normal form has `500e-3` and `1073741824`, but people wrote `500m` and `1Gi`. */
function usualQuantity(value: unknown): unknown {
  const [, digits, exponent] = /^(\d{1,15})(?:e(-?\d+))?$/.exec(String(value)) ?? [];
  if (digits === undefined) return value;
  const amount = Number(`${digits}e${exponent ?? 0}`);
  const unit = BINARY.find(([, size]) => amount > 0 && amount < 2 ** 53 && amount % size === 0);
  if (unit !== undefined) return `${amount / unit[1]}${unit[0]}`;
  const suffix = DECIMAL[exponent ?? ''];
  return suffix === undefined ? value : `${digits}${suffix}`;
}
