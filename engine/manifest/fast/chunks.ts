// SPDX-License-Identifier: Apache-2.0
// The entry of the fast YAML reader: it checks the characters of a file, splits it into documents, and converts each to JSON. It only
// accepts "ordinary" YAML, which all readers treat alike. Kubernetes' own, slower reader gets every other file.
import type { YamlSection } from '../../toolchain/yaml.ts';
import { writeDocument } from './block.ts';
import { CHAR, giveUp, NotOrdinary } from './ordinary.ts';
import type { Scan } from './scan.ts';
import { JsonWriter } from './writer.ts';

const SEPARATOR_BYTES = 3;

/** The sections (YAML documents) of a file, as Kubernetes' reader returns them; undefined if any is not ordinary. `bytes` must be UTF-8. */
export function readFast(bytes: Uint8Array): readonly YamlSection[] | undefined {
  return isOrdinary(bytes) ? ifOrdinary(() => new FileReader(bytes).read()) : undefined;
}

type ByteRange = readonly [start: number, end: number];

/** The byte ranges of the documents of a file, also of empty ones; undefined if a line of `---` is not ordinary. */
export const documentRanges = (bytes: Uint8Array): readonly ByteRange[] | undefined =>
  ifOrdinary(() => new FileReader(bytes, 0).ranges());

function ifOrdinary<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof NotOrdinary) return undefined;
    throw error;
  }
}

/** A section whose JSON is still in the buffer of the writer, from byte `from` to `to`. */
interface PendingSection extends Omit<YamlSection, 'json'> {
  readonly from: number;
  readonly to: number;
}

/** Reads one file. Like Kubernetes' reader, it splits the file at each line that begins with `---`, even inside a scalar. */
class FileReader {
  readonly #bytes: Uint8Array;
  readonly #buffer: Buffer;
  readonly #out: JsonWriter;
  readonly #sections: PendingSection[] = [];
  #line = 1;
  #lineAt = 0;

  constructor(bytes: Uint8Array, jsonBytes = bytes.length) {
    this.#bytes = bytes;
    this.#buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#out = new JsonWriter(jsonBytes);
  }

  read(): readonly YamlSection[] {
    for (const [start, end] of this.ranges()) this.#section(start, end);
    const json = this.#out.take();
    return this.#sections.map(({ from, to, ...section }) => ({ json: json.subarray(from, to), ...section }));
  }

  ranges(): readonly ByteRange[] {
    const { length } = this.#bytes;
    const ranges: ByteRange[] = [];
    let start = 0;
    for (let at = this.#nextSeparator(0); at >= 0; ) {
      const after = this.#separatorEnd(at);
      // A separator at the start of a section belongs to the document after it.
      if (at > start) {
        ranges.push([start, at]);
        start = after;
      }
      at = this.#nextSeparator(after);
    }
    if (start < length) ranges.push([start, length]);
    return ranges;
  }

  /** The offset of the next separator, or -1. `at` must be the beginning of a line. */
  #nextSeparator(at: number): number {
    const bytes = this.#bytes;
    if (bytes[at] === CHAR.dash && bytes[at + 1] === CHAR.dash && bytes[at + 2] === CHAR.dash) return at;
    const found = this.#buffer.indexOf('\n---', at, 'latin1');
    return found < 0 ? -1 : found + 1;
  }

  /** The offset after the line of a separator. The rest of that line may only contain spaces and a comment. */
  #separatorEnd(separator: number): number {
    const bytes = this.#bytes;
    let at = separator + SEPARATOR_BYTES;
    while (bytes[at] === CHAR.space) at++;
    const isBare = at >= bytes.length || bytes[at] === CHAR.newline;
    const isComment = bytes[at] === CHAR.hash && bytes[at - 1] === CHAR.space;
    if (!isBare && !isComment) giveUp();
    const newline = bytes.indexOf(CHAR.newline, at);
    return newline < 0 ? bytes.length : newline + 1;
  }

  /** Converts the bytes of one document to JSON, and adds it to the sections. A document without content is skipped. */
  #section(start: number, end: number): void {
    const hasSeparator = this.#nextSeparator(start) === start;
    const from = this.#out.length;
    const scan: Scan = {
      bytes: this.#bytes,
      end,
      out: this.#out,
      tree: undefined,
      at: hasSeparator ? Math.min(this.#separatorEnd(start), end) : start,
      lineStart: start,
      indent: 0,
      depth: 0,
    };
    const content = { at: start };
    if (!writeDocument(scan, content)) return;
    this.#sections.push({ from, to: this.#out.length, startLine: this.#lineOf(content.at), start, end });
  }

  /** The 1-based line of a byte. Calls must be in ascending order. */
  #lineOf(at: number): number {
    for (let index = this.#lineAt; index < at; index++) if (this.#bytes[index] === CHAR.newline) this.#line++;
    this.#lineAt = at;
    return this.#line;
  }
}

const FINE = 0;
const REFUSED = 1;
/** First bytes of UTF-8 sequences that are ordinary for some characters only. */
const C2 = 2;
const E2 = 3;
const E3 = 4;

const CLASS = Uint8Array.from({ length: 256 }, (_, byte) => {
  if (byte === 0x09 || byte === 0x0a) return FINE;
  if (byte < 0x20 || byte === 0x7f || byte === 0xef) return REFUSED; // controls, DEL; U+F000 to U+FFFF
  if (byte === 0xc2) return C2;
  if (byte === 0xe3) return E3;
  return byte === 0xe2 ? E2 : FINE;
});

/**
 * Whether a text contains only characters that all readers of YAML treat alike. `bytes` must be UTF-8. These characters are not ordinary:
 *
 * - control characters except tab and newline, so also CR
 * - U+007F to U+009F, since NEL is a line break in YAML 1.1
 * - U+2000 to U+207F, since LS and PS are line breaks too; dashes and quotation marks (U+2010 to U+2026) are ordinary
 * - U+F000 to U+FFFF, with the byte order mark and non-characters
 * - the spaces U+00A0 and U+3000 and the soft hyphen, since a key may not begin with one
 */
export function isOrdinary(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at++) {
    const kind = CLASS[bytes[at] ?? 0];
    if (kind === FINE) continue;
    const next = bytes[at + 1] ?? 0;
    if (kind === C2 && next > 0xa0 && next !== 0xad) continue;
    if (kind === E3 && (next !== 0x80 || bytes[at + 2] !== 0x80)) continue;
    if (kind === E2 && next > 0x81) continue;
    // Dashes and quotation marks of ordinary prose: U+2010 to U+2026.
    if (kind === E2 && next === 0x80 && (bytes[at + 2] ?? 0) >= 0x90 && (bytes[at + 2] ?? 0) <= 0xa6)
      continue;
    return false;
  }
  return true;
}
