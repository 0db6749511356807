// SPDX-License-Identifier: Apache-2.0
// The part of the fast YAML reader that turns block mappings and sequences into JSON, in one pass. For anything unusual, `giveUp()` throws,
// and Kubernetes' own, slower reader reads the file. `scan` is the cursor: `at` is its offset, and `indent` the column of the next content,
// or -1 at the end. `scan.out` takes the JSON, and `scan.tree`, if there is one, the positions for findings.
import { writeFlow } from './flow.ts';
import { continuation, plainLineEnd, writePlainLines, writeQuotedLines } from './folded.ts';
import { writeLiteral } from './literal.ts';
import { CHAR, giveUp } from './ordinary.ts';
import { plainScalarType } from './plain.ts';
import { closingQuote, writeQuoted } from './quoted.ts';
import { DEPTH_MAX, endLine, isBlankAt, lineEnd, type Scan, skipSpaces, toContent } from './scan.ts';
import { writeKey, writePlain } from './text.ts';

const OTHER = 0;
const PLAIN = 1;
const QUOTED = 2;
const FLOW = 3;
const LITERAL = 4;

/**
 * The kind of node by its first byte. Nodes that begin with an anchor, alias, tag, `?`, `<`, `%`, `@` or backquote need Kubernetes'
 * reader.
 */
const BEGINS = new Uint8Array(256).fill(PLAIN, 0x80);
for (const character of 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./$()+-~^;=\\')
  BEGINS[character.charCodeAt(0)] = PLAIN;
for (const character of '"\'') BEGINS[character.charCodeAt(0)] = QUOTED;
for (const character of '[{') BEGINS[character.charCodeAt(0)] = FLOW;
for (const character of '|>') BEGINS[character.charCodeAt(0)] = LITERAL;

/**
 * Writes the node at `scan.at` and moves to the next content. `column` is the column of the node, and `parent` the column of the collection
 * around it, or -1 for the top of a document.
 */
function writeNode(scan: Scan, column: number, parent: number): void {
  const begins = BEGINS[scan.bytes[scan.at] ?? 0] ?? OTHER;
  if (isDash(scan)) writeSequence(scan, column);
  else if ((begins === PLAIN || begins === QUOTED) && keyEnd(scan, begins) > 0) writeMapping(scan, column);
  else writeValue(scan, parent);
}

/** Writes a scalar or a flow collection. */
function writeValue(scan: Scan, parent: number): void {
  const { bytes } = scan;
  switch (BEGINS[bytes[scan.at] ?? 0]) {
    case PLAIN:
      writeScalar(scan, parent);
      endLine(scan);
      break;
    case QUOTED: {
      const close = closingQuote(scan);
      if (close < 0) writeQuotedLines(scan, parent);
      else writeQuoted(scan, close);
      endLine(scan);
      break;
    }
    case FLOW:
      writeFlow(scan);
      endLine(scan);
      break;
    case LITERAL:
      writeLiteral(scan, parent);
      break;
    default:
      giveUp();
  }
  if (scan.indent > parent) giveUp();
}

/** Writes a plain scalar, which goes on as long as lines are indented more than `parent`. */
function writeScalar(scan: Scan, parent: number): void {
  const { bytes, at: from } = scan;
  if (bytes[from] === CHAR.dash && isBlankAt(scan, from + 1)) giveUp();
  const to = plainLineEnd(scan, from);
  scan.tree?.scalar(from);
  if (continuation(scan, to, parent) === undefined) {
    writePlain(scan, { from, to }, plainScalarType(bytes, from, to), hasEscapes(bytes, from, to));
    scan.at = to;
  } else writePlainLines(scan, parent);
}

function hasEscapes(bytes: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at++)
    if (bytes[at] === CHAR.quote || bytes[at] === CHAR.backslash) return true;
  return false;
}

/** The end of the key that begins at `scan.at`; 0 if the text is not a key. */
function keyEnd(scan: Scan, begins: number): number {
  const { bytes, end } = scan;
  if (begins === QUOTED) {
    const to = closingQuote(scan) + 1;
    return bytes[to] === CHAR.colon && to < end && isBlankAt(scan, to + 1) ? to : 0;
  }
  for (let at = scan.at; at < end; at++) {
    const byte = bytes[at];
    if (byte === CHAR.newline || (byte === CHAR.hash && bytes[at - 1] === CHAR.space)) return 0;
    if (byte === CHAR.tab) giveUp();
    if (byte === CHAR.colon && isBlankAt(scan, at + 1)) return bytes[at - 1] === CHAR.space ? giveUp() : at;
  }
  return 0;
}

/** Writes fields as long as lines begin in `column`. `base` tells the writer which fields to sort when the mapping closes. */
function writeMapping(scan: Scan, column: number): void {
  const { bytes, out } = scan;
  enter(scan, 'map');
  const base = out.openMapping();
  do {
    const begins = BEGINS[bytes[scan.at] ?? 0] ?? OTHER;
    const to = begins === QUOTED || (begins === PLAIN && !isDash(scan)) ? keyEnd(scan, begins) : giveUp();
    if (to === 0) giveUp();
    writeKey(scan, base, to);
    scan.at = to + 1;
    writeField(scan, column);
    out.endField();
  } while (scan.indent === column);
  if (scan.indent > column) giveUp();
  out.closeMapping(base);
  exit(scan);
}

const isDash = (scan: Scan): boolean => scan.bytes[scan.at] === CHAR.dash && isBlankAt(scan, scan.at + 1);

/** Writes the value of a field, which is on the same line or below. A sequence below may begin in the column of the key. */
function writeField(scan: Scan, column: number): void {
  const behind = scan.at;
  if (!isAtEnd(scan)) writeValue(scan, column);
  else if (scan.indent > column) writeNode(scan, scan.indent, column);
  else if (scan.indent === column && isDash(scan)) writeSequence(scan, column);
  else writeNull(scan, behind);
}

/** Whether the rest of the line is empty. If so, moves to the next content. */
function isAtEnd(scan: Scan): boolean {
  const { bytes, end } = scan;
  const start = scan.at;
  skipSpaces(scan);
  const byte = bytes[scan.at];
  if (scan.at < end && byte !== CHAR.newline && (byte !== CHAR.hash || scan.at === start)) return false;
  scan.at = lineEnd(scan, scan.at);
  toContent(scan);
  return true;
}

/** Writes null for a missing value. Its place is after the indicator (`:` or `-`) and the spaces that follow. */
function writeNull({ bytes, out, tree }: Scan, behind: number): void {
  let at = behind;
  while (bytes[at] === CHAR.space) at++;
  tree?.scalar(at);
  out.ascii('null');
}

function writeSequence(scan: Scan, column: number): void {
  const { out } = scan;
  enter(scan, 'seq');
  out.byte(CHAR.openBracket);
  let isFirst = true;
  do {
    if (!isFirst) out.byte(CHAR.comma);
    isFirst = false;
    scan.at++;
    writeItem(scan, column);
  } while (scan.indent === column && isDash(scan));
  if (scan.indent > column) giveUp();
  out.byte(CHAR.closeBracket);
  exit(scan);
}

function writeItem(scan: Scan, column: number): void {
  const behind = scan.at;
  if (!isAtEnd(scan)) writeNode(scan, scan.at - scan.lineStart, column);
  else if (scan.indent > column) writeNode(scan, scan.indent, column);
  else writeNull(scan, behind);
}

function enter(scan: Scan, kind: 'map' | 'seq'): void {
  if (++scan.depth > DEPTH_MAX) giveUp();
  scan.tree?.open(kind, scan.at);
}

function exit(scan: Scan): void {
  scan.depth--;
  scan.tree?.close();
}

/**
 * Writes a document, which must be a block collection. Returns false for a document without content.
 * @param content receives the offset at which the content begins
 */
export function writeDocument(scan: Scan, content: { at: number }): boolean {
  toContent(scan);
  if (scan.indent < 0) return false;
  content.at = scan.at;
  const first = scan.bytes[scan.at] ?? 0;
  // Some readers skip Unicode spaces before text that looks like JSON.
  if (first >= 0x80 || !isCollection(scan, BEGINS[first] ?? OTHER)) giveUp();
  writeNode(scan, scan.indent, -1);
  return scan.indent < 0 ? true : giveUp();
}

const isCollection = (scan: Scan, begins: number): boolean =>
  isDash(scan) || ((begins === PLAIN || begins === QUOTED) && keyEnd(scan, begins) > 0);
