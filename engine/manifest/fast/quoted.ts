// SPDX-License-Identifier: Apache-2.0
// The part of the fast YAML reader that turns quoted scalars on one line into JSON strings. It gives up on unusual escapes, and Kubernetes' own
// reader then reads the file.
import { CHAR, giveUp } from './ordinary.ts';
import type { Scan } from './scan.ts';

/** The escapes with the same meaning in a double-quoted scalar and in JSON. `\/` is missing, since Kubernetes' reader refuses it. */
export const SAME_ESCAPES: ReadonlySet<number> = new Set(
  [...'"\\nrt'].map((character) => character.charCodeAt(0)),
);

/** The offset of the quote that closes the scalar at `scan.at`; -1 if it is not on the same line. */
export function closingQuote({ bytes, end, at: opening }: Scan): number {
  const quote = bytes[opening];
  for (let at = opening + 1; at < end; at++) {
    const byte = bytes[at];
    if (byte === quote) {
      if (quote !== CHAR.apostrophe || bytes[at + 1] !== CHAR.apostrophe) return at;
      at++;
    } else if (byte === CHAR.backslash && quote === CHAR.quote) {
      at++;
      if (bytes[at] === CHAR.newline) return -1;
      if (!SAME_ESCAPES.has(bytes[at] ?? 0)) giveUp();
    } else if (byte === CHAR.newline) return -1;
    else if (byte === CHAR.tab) giveUp();
  }
  return giveUp();
}

/** Writes the quoted scalar of one line at `scan.at`, and moves to its end. */
export function writeQuoted(scan: Scan, close = closingQuote(scan)): void {
  const { bytes, out, at } = scan;
  if (close < 0) giveUp();
  scan.tree?.scalar(at);
  scan.at = close + 1;
  if (bytes[at] === CHAR.quote) {
    out.copy(bytes, at, close + 1);
    return;
  }
  out.byte(CHAR.quote);
  let from = at + 1;
  for (let index = from; index < close; index++) {
    if (bytes[index] !== CHAR.apostrophe) continue;
    out.escape(bytes, from, index);
    from = index + 1; // two apostrophes stand for one: the second is text
    index++;
  }
  out.escape(bytes, from, close);
  out.byte(CHAR.quote);
}
