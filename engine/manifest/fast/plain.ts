// SPDX-License-Identifier: Apache-2.0
// Decides for the fast YAML reader whether an unquoted scalar is a string, a number, a boolean or null. It gives up on forms such as `yes`
// and `010`, and Kubernetes' own reader then reads the file.
import { CHAR, giveUp } from './ordinary.ts';

/** The type that Kubernetes' reader gives a plain scalar. */
export type PlainScalarType = 'string' | 'number' | 'float' | 'true' | 'false' | 'null';

/** Words that YAML 1.1 does not read as text, in any case of letters. Spellings that are not in `EXACT` need Kubernetes' reader. */
const WORDS: ReadonlySet<string> = new Set([
  '~',
  'null',
  'true',
  'false',
  'yes',
  'no',
  'on',
  'off',
  'y',
  'n',
]);
const EXACT: ReadonlyMap<string, PlainScalarType> = new Map([
  ['~', 'null'],
  ['null', 'null'],
  ['true', 'true'],
  ['false', 'false'],
]);
const WORD_MAX = 5;

const WORD = 1;
const NUMERIC = 2;

/** Tells by the first byte whether a scalar may be something other than a string. */
const HINT = new Uint8Array(128);
for (const character of 'yYnNtTfFoO~') HINT[character.charCodeAt(0)] = WORD;
for (const character of '0123456789+-.') HINT[character.charCodeAt(0)] = NUMERIC;

/** All characters that occur in numbers and times of YAML 1.1, as Go reads them. A scalar with any other character is a string. */
const IN_NUMBERS = new Uint8Array(256);
for (const character of '0123456789abcdefABCDEFxXoO_+-.:TtZz ') IN_NUMBERS[character.charCodeAt(0)] = 1;

/** The type of a plain scalar. Gives up for rare forms that look like numbers: octals, dates, exponents and underscores. */
export function plainScalarType(bytes: Uint8Array, from: number, to: number): PlainScalarType {
  const hint = HINT[bytes[from] ?? 0];
  if (hint === WORD) return to - from > WORD_MAX ? 'string' : wordKind(bytes, from, to);
  return hint === NUMERIC ? numericKind(bytes, from, to) : 'string';
}

function wordKind(bytes: Uint8Array, from: number, to: number): PlainScalarType {
  let text = '';
  for (let at = from; at < to; at++) text += String.fromCharCode(bytes[at] ?? 0);
  const exact = EXACT.get(text);
  if (exact !== undefined) return exact;
  return WORDS.has(text.toLowerCase()) ? giveUp() : 'string';
}

const isDigit = (byte: number | undefined): boolean =>
  byte !== undefined && byte >= CHAR.zero && byte <= CHAR.nine;

/** The number of digits that always fit into an int64. */
const INTEGER_MAX_DIGITS = 18;
/** The number of digits that a double always represents exactly. */
const FLOAT_MAX_DIGITS = 15;

function numericKind(bytes: Uint8Array, from: number, to: number): PlainScalarType {
  const first = bytes[from] ?? 0;
  const isSigned = first === CHAR.dash || first === 0x2b;
  const start = isSigned ? from + 1 : from;
  const leading = bytes[start];
  if (leading === CHAR.dot) return dotKind(bytes, start, to);
  // Go removes underscores before it parses a number, so `-_5` is -5.
  if (isSigned && leading === CHAR.underscore) return giveUp();
  if (!isDigit(leading)) return 'string';
  if (hasOther(bytes, start, to) || isChecksum(bytes, start, to)) return 'string';
  if (first === 0x2b) return giveUp();
  return digitsKind(bytes, start, to, isSigned);
}

/** The type of a scalar that begins with a dot: `.5`, `.inf` and `.nan` are numbers. */
function dotKind(bytes: Uint8Array, dot: number, to: number): PlainScalarType {
  const next = bytes[dot + 1];
  const isSuspect = dot + 1 < to && (isDigit(next) || 'iInN'.includes(String.fromCharCode(next ?? 0)));
  return isSuspect ? giveUp() : 'string';
}

const CHECKSUM_MIN = 32;
/** Hexadecimal digits without a prefix. `b` and `e` alone would not do, because binary numbers and exponents have them. */
const CHECKSUM = /^(?=.*[acdf])[\da-f]+$/;

const isChecksum = (bytes: Uint8Array, from: number, to: number): boolean =>
  to - from >= CHECKSUM_MIN && CHECKSUM.test(Buffer.from(bytes.subarray(from, to)).toString('latin1'));

function hasOther(bytes: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (IN_NUMBERS[bytes[at] ?? 0] === 0) return true;
  return false;
}

/**
 * The type of a scalar with only digits and dots: `80` is a number, `0.5` a float, and `10.0.0.1` a string. Gives up for other characters,
 * for a leading zero, which may mean octal, and for too many digits.
 */
function digitsKind(bytes: Uint8Array, from: number, to: number, isSigned: boolean): PlainScalarType {
  let points = 0;
  for (let at = from; at < to; at++) {
    if (bytes[at] === CHAR.dot) points++;
    else if (!isDigit(bytes[at])) giveUp();
  }
  if (points > 1) return 'string';
  const isZero = bytes[from] === CHAR.zero;
  if (points === 0) {
    const isPlain = isZero ? to - from === 1 && !isSigned : to - from <= INTEGER_MAX_DIGITS;
    return isPlain ? 'number' : giveUp();
  }
  const isShort = to - from <= FLOAT_MAX_DIGITS + 1 && bytes[to - 1] !== CHAR.dot;
  return isShort && (!isZero || bytes[from + 1] === CHAR.dot) ? 'float' : giveUp();
}

/** The text of a float as Go and ECMAScript print it in JSON. Gives up if they may differ. */
export function floatText(bytes: Uint8Array, from: number, to: number): string {
  let text = '';
  for (let at = from; at < to; at++) text += String.fromCharCode(bytes[at] ?? 0);
  const value = Number(text);
  const printed = String(value);
  return Object.is(value, -0) || printed.includes('e') ? giveUp() : printed;
}
