// SPDX-License-Identifier: Apache-2.0
// The part of the fast YAML reader that turns `[a, b]` and `{a: b}` on one line into JSON. It gives up on anything unusual, and Kubernetes'
// own reader then reads the file. `scan` is the cursor. `scan.out` takes the JSON, and `scan.tree`, if there is one, the positions.
import { CHAR, giveUp } from './ordinary.ts';
import { plainScalarType } from './plain.ts';
import { closingQuote, writeQuoted } from './quoted.ts';
import { DEPTH_MAX, type Scan, skipSpaces } from './scan.ts';
import { writeKey, writePlain } from './text.ts';

/** The characters that are accepted in a plain scalar of a flow collection. Readers of YAML 1.1 differ about others. */
const SAFE = new Uint8Array(256);
for (const character of 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./$@+=*-')
  SAFE[character.charCodeAt(0)] = 1;
const NOT_FIRST = new Set([...'@=*-'].map((character) => character.charCodeAt(0)));

/** Writes the collection in brackets or braces at `scan.at`, and moves to its end. It must be on one line. */
export function writeFlow(scan: Scan): void {
  if (++scan.depth > DEPTH_MAX) giveUp();
  if (scan.bytes[scan.at] === CHAR.openBracket) sequence(scan);
  else mapping(scan);
  scan.depth--;
}

function sequence(scan: Scan): void {
  const { bytes, out } = scan;
  scan.tree?.open('seq', scan.at);
  out.byte(CHAR.openBracket);
  scan.at++;
  skipSpaces(scan);
  while (bytes[scan.at] !== CHAR.closeBracket) {
    value(scan);
    if (!isMore(scan, CHAR.closeBracket)) break;
    out.byte(CHAR.comma);
  }
  scan.at++;
  out.byte(CHAR.closeBracket);
  scan.tree?.close();
}

function mapping(scan: Scan): void {
  const { bytes, out } = scan;
  scan.tree?.open('map', scan.at);
  const base = out.openMapping();
  scan.at++;
  skipSpaces(scan);
  while (bytes[scan.at] !== CHAR.closeBrace) {
    key(scan, base);
    value(scan);
    out.endField();
    if (!isMore(scan, CHAR.closeBrace)) break;
  }
  scan.at++;
  out.closeMapping(base);
  scan.tree?.close();
}

/** Whether another value follows: true after a comma, false at the closing bracket. */
function isMore(scan: Scan, close: number): boolean {
  const { bytes, end } = scan;
  skipSpaces(scan);
  if (scan.at >= end) giveUp();
  if (bytes[scan.at] === close) return false;
  if (bytes[scan.at] !== CHAR.comma) giveUp();
  scan.at++;
  skipSpaces(scan);
  return bytes[scan.at] === close ? giveUp() : true;
}

/** Writes a key and moves to its value. `base`, from `openMapping`, tells the writer which open mapping gets the field. */
function key(scan: Scan, base: number): void {
  const { bytes, at } = scan;
  const isQuoted = bytes[at] === CHAR.quote || bytes[at] === CHAR.apostrophe;
  const to = isQuoted ? closingQuote(scan) + 1 : plainEnd(scan);
  if (to === 0 || bytes[to] !== CHAR.colon || bytes[to + 1] !== CHAR.space) giveUp();
  writeKey(scan, base, to);
  scan.at = to + 1;
  skipSpaces(scan);
}

function value(scan: Scan): void {
  const { bytes, at, end } = scan;
  if (at >= end) giveUp();
  const first = bytes[at];
  if (first === CHAR.openBracket || first === CHAR.openBrace) writeFlow(scan);
  else if (first === CHAR.quote || first === CHAR.apostrophe) writeQuoted(scan);
  else {
    const to = plainEnd(scan);
    scan.tree?.scalar(at);
    writePlain(scan, { from: at, to }, plainScalarType(bytes, at, to), false);
    scan.at = to;
  }
}

function plainEnd({ bytes, at }: Scan): number {
  let to = at;
  // A single space between two such characters belongs to the scalar.
  while (SAFE[bytes[to] ?? 0] === 1)
    to += bytes[to + 1] === CHAR.space && SAFE[bytes[to + 2] ?? 0] === 1 ? 2 : 1;
  return to === at || NOT_FIRST.has(bytes[at] ?? 0) ? giveUp() : to;
}
