// SPDX-License-Identifier: Apache-2.0
// The part of the fast YAML reader that turns block scalars (`|` and `>`) into JSON strings. It gives up on rare forms, and Kubernetes' own
// reader then reads the file.
import { CHAR, giveUp } from './ordinary.ts';
import { lineEnd, type Scan, toContent } from './scan.ts';

/**
 * Writes the literal (`|`) or folded (`>`) scalar at `scan.at` and moves to the next content. A digit in the header, or else the first
 * line, sets the indentation. A header with `+` or a comment needs Kubernetes' reader.
 * @param parent column of the collection that contains the scalar
 * @see https://yaml.org/spec/1.1/#id926836  §9.3, as implemented by `scan_block_scalar` of libyaml
 */
export function writeLiteral(scan: Scan, parent: number): void {
  const { bytes, end, out } = scan;
  const isFolded = bytes[scan.at] === CHAR.greater;
  scan.tree?.scalar(scan.at);
  scan.at++;
  const digit = (bytes[scan.at] ?? 0) - CHAR.zero;
  const hasDigit = digit >= 1 && digit <= 9;
  if (hasDigit) scan.at++;
  const isStripped = bytes[scan.at] === CHAR.dash;
  if (isStripped) scan.at++;
  while (scan.at < end && bytes[scan.at] === CHAR.space) scan.at++;
  if (bytes[scan.at] !== CHAR.newline || scan.at >= end) giveUp();
  scan.at++;
  const indent = hasDigit ? parent + digit : indentOf(scan, parent);
  out.byte(CHAR.quote);
  const wasFinal = isFolded ? foldLines(scan, indent) : copyLines(scan, indent);
  if (wasFinal && !isStripped) out.ascii('\\n');
  out.byte(CHAR.quote);
  toContent(scan);
}

/** The indentation of the first line with content. Blank lines before it must not have more spaces. */
function indentOf({ bytes, end, at: start }: Scan, parent: number): number {
  let longest = 0;
  for (let at = start; at < end; at++) {
    const lineStart = at;
    while (at < end && bytes[at] === CHAR.space) at++;
    const indent = at - lineStart;
    if (at < end && bytes[at] !== CHAR.newline) {
      const isClear = bytes[at] !== CHAR.tab && indent > Math.max(parent, 0) && indent >= longest;
      return isClear ? indent : giveUp();
    }
    longest = Math.max(longest, indent);
  }
  return giveUp();
}

/**
 * The offset at which the text of the line at `at` begins; undefined if the line is not indented enough. For a blank line, the end of its
 * spaces.
 */
function textStart({ bytes, end }: Scan, at: number, indent: number): number | undefined {
  let text = at;
  while (text < end && text - at < indent && bytes[text] === CHAR.space) text++;
  if (text - at === indent || text >= end || bytes[text] === CHAR.newline) return text;
  return bytes[text] === CHAR.tab ? giveUp() : undefined;
}

/**
 * Writes the lines of a literal scalar. Each line break is only written once more text follows, so the caller adds the final one. Returns
 * whether any text was written, as `foldLines` does.
 */
function copyLines(scan: Scan, indent: number): boolean {
  const { bytes, end, out } = scan;
  let breaks = 0;
  let isFirst = true;
  while (scan.at < end) {
    const from = textStart(scan, scan.at, indent);
    if (from === undefined) break;
    const next = lineEnd(scan, from);
    const to = bytes[next - 1] === CHAR.newline ? next - 1 : next;
    scan.at = next;
    if (to === from) {
      breaks++;
      continue;
    }
    for (; breaks > 0; breaks--) out.ascii('\\n');
    out.escape(bytes, from, to);
    breaks = 1;
    isFirst = false;
  }
  return !isFirst;
}

const isBlank = (byte: number | undefined): boolean => byte === CHAR.space || byte === CHAR.tab;

/** Writes the lines of a folded scalar, joined by spaces. A line that begins with a space or tab keeps the line breaks around it. */
function foldLines(scan: Scan, indent: number): boolean {
  const { bytes, end, out } = scan;
  let blankLines = 0;
  let isFirst = true;
  let wasBlank = false;
  while (scan.at < end) {
    const from = textStart(scan, scan.at, indent);
    if (from === undefined) break;
    const next = lineEnd(scan, from);
    const to = bytes[next - 1] === CHAR.newline ? next - 1 : next;
    scan.at = next;
    if (to === from) {
      blankLines++;
      continue;
    }
    const startsBlank = isBlank(bytes[from]);
    if (!isFirst && (wasBlank || startsBlank)) out.ascii('\\n');
    else if (!isFirst && blankLines === 0) out.byte(CHAR.space);
    for (; blankLines > 0; blankLines--) out.ascii('\\n');
    out.escape(bytes, from, to);
    wasBlank = startsBlank;
    isFirst = false;
  }
  return !isFirst;
}
