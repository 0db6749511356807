// SPDX-License-Identifier: Apache-2.0
// The part of the fast YAML reader that turns plain and quoted scalars of several lines into JSON strings. Generators write long texts
// this way, such as the descriptions in a CustomResourceDefinition.
// @see https://yaml.org/spec/1.1/#id877105  §5.4, as implemented by `scan_flow_scalar` and `scan_plain_scalar` of libyaml
import { CHAR, giveUp } from './ordinary.ts';
import { SAME_ESCAPES } from './quoted.ts';
import { isBlankAt, type Scan } from './scan.ts';

/** The next line with text: its first byte and column, and the number of blank lines before it. */
interface NextLine {
  readonly at: number;
  readonly column: number;
  readonly blankLines: number;
}

/** The next line with text after `from`; undefined if more than spaces follow on the same line, or if the document ends. */
function nextLine({ bytes, end }: Scan, from: number): NextLine | undefined {
  let lineStart = from;
  let blankLines = -1;
  for (let at = from; at < end; at++) {
    const byte = bytes[at];
    if (byte === CHAR.newline) {
      blankLines++;
      lineStart = at + 1;
    } else if (byte !== CHAR.space)
      return blankLines < 0 ? undefined : { at, column: at - lineStart, blankLines };
  }
  return undefined;
}

/** The line on which the plain scalar that reaches up to `to` goes on; undefined if it ends there. */
export function continuation(scan: Scan, to: number, parent: number): NextLine | undefined {
  const next = nextLine(scan, to);
  return next !== undefined && next.column > parent && scan.bytes[next.at] !== CHAR.hash ? next : undefined;
}

/** The end of the plain text that begins at `from`: before a comment or the end of the line. `: ` would be a mapping in the wrong place. */
export function plainLineEnd(scan: Scan, from: number): number {
  const { bytes, end } = scan;
  let to = from;
  for (let at = from; at < end; at++) {
    const byte = bytes[at];
    if (byte === CHAR.newline || (byte === CHAR.hash && bytes[at - 1] === CHAR.space)) break;
    if (byte === CHAR.space) continue;
    if (byte === CHAR.tab || (byte === CHAR.colon && isBlankAt(scan, at + 1))) giveUp();
    to = at + 1;
  }
  return to;
}

/** Writes the plain scalar of several lines at `scan.at`, and moves to its end. */
export function writePlainLines(scan: Scan, parent: number): void {
  const { bytes, out } = scan;
  const first = bytes[scan.at] ?? 0;
  // A date and its time may be on two lines.
  if (first >= CHAR.zero && first <= CHAR.nine) giveUp();
  out.byte(CHAR.quote);
  for (let from = scan.at; ; ) {
    scan.at = plainLineEnd(scan, from);
    out.escape(bytes, from, scan.at);
    const next = continuation(scan, scan.at, parent);
    if (next === undefined) break;
    writeBreak(scan, next, ' ');
    from = next.at;
  }
  out.byte(CHAR.quote);
}

/** A line break alone becomes `single`, and each blank line a line break. */
const writeBreak = ({ out }: Scan, { blankLines }: NextLine, single: string): void =>
  out.ascii(blankLines === 0 ? single : '\\n'.repeat(blankLines));

/** Writes the quoted scalar of several lines at `scan.at`, and moves to its end. */
export function writeQuotedLines(scan: Scan, parent: number): void {
  const { bytes, end, out } = scan;
  const quote = bytes[scan.at];
  const fold = (from: number, single: string): number => {
    const next = nextLine(scan, from);
    if (next === undefined || next.column <= parent) giveUp();
    writeBreak(scan, next, single);
    return next.at;
  };
  scan.tree?.scalar(scan.at);
  out.byte(CHAR.quote);
  let at = scan.at + 1;
  while (bytes[at] !== quote || (quote === CHAR.apostrophe && bytes[at + 1] === quote)) {
    const byte = bytes[at];
    if (at >= end || byte === CHAR.tab) giveUp();
    let text = at;
    while (bytes[text] === CHAR.space) text++;
    if (bytes[text] === CHAR.newline) at = fold(text, ' ');
    else if (byte === CHAR.backslash && quote === CHAR.quote)
      at = bytes[at + 1] === CHAR.newline ? fold(at + 1, '') : writeEscape(scan, at);
    else {
      const to = Math.max(text, at + 1);
      out.escape(bytes, at, to);
      // Two apostrophes stand for one.
      at = byte === quote ? to + 1 : to;
    }
  }
  if (at >= end) giveUp();
  out.byte(CHAR.quote);
  scan.at = at + 1;
}

/** Writes the escape at `at`, and returns its end. Writers escape a space at the start of a line. */
function writeEscape({ bytes, out }: Scan, at: number): number {
  const escaped = bytes[at + 1] ?? 0;
  if (escaped !== CHAR.space && !SAME_ESCAPES.has(escaped)) giveUp();
  out.copy(bytes, escaped === CHAR.space ? at + 1 : at, at + 2);
  return at + 2;
}
