// SPDX-License-Identifier: Apache-2.0
// Reads a YAML file of which only some documents are too unusual for the fast reader. Kubernetes' own reader then gets only those, so one
// odd line in a large rendering costs little.
import { hash } from 'node:crypto';
import { YamlError, type YamlReader, type YamlSection } from '../toolchain/yaml.ts';
import { documentRanges, readFast } from './fast/index.ts';

/** A section, and whether the fast reader has read it. */
export interface MixedSection extends YamlSection {
  readonly isOrdinary?: boolean;
}

const NEWLINE = 10;
/** A document that begins like this is read alone as within its file: it has no byte order mark, and is not taken for JSON. */
const BEGINS_AS_YAML = /^[-#A-Za-z]/;
/** Only aliases make JSON so much longer than its YAML. Their limit holds for the whole file. */
const GROWTH_MAX = 8;

/**
 * The sections of a file, as `reader` returns them; undefined if it must read the whole file, such as to report a fault.
 * @param isRendering set to remember large and unusual documents: renderings are read several times, and share their CRDs
 */
export function readMixed(
  bytes: Uint8Array,
  reader: YamlReader,
  isRendering = false,
): readonly MixedSection[] | undefined {
  const ranges = documentRanges(bytes);
  if (ranges === undefined || (ranges.length < 2 && !isRendering)) return undefined;
  const sections: MixedSection[] = [];
  let lines = 0;
  let newline = bytes.indexOf(NEWLINE);
  let jsonBytes = 0;
  for (const [start, end] of ranges) {
    for (; newline >= 0 && newline < start; newline = bytes.indexOf(NEWLINE, newline + 1)) lines++;
    const chunk = bytes.subarray(start, end);
    const read = isRendering ? readOnce(chunk, reader) : (readOrdinary(chunk) ?? readAlone(chunk, reader));
    if (read === undefined) return undefined;
    for (const { json, startLine, isOrdinary = false } of read) {
      jsonBytes += json.length;
      sections.push({ json, startLine: startLine + lines, start, end, isOrdinary });
    }
    if (jsonBytes > Math.min(GROWTH_MAX * bytes.length, JSON_MAX_BYTES)) return undefined;
  }
  return sections;
}

/** Half of what Kubernetes' reader returns for one file. */
const JSON_MAX_BYTES = 64 * 1024 * 1024;

const LARGE_BYTES = 16 * 1024;
const REMEMBERED_BYTES = 32 * 1024 * 1024;
/** The sections of large and unusual documents by the digest of their text. */
const remembered = { sections: new Map<string, readonly MixedSection[]>(), bytes: 0 };

function readOnce(chunk: Uint8Array, reader: YamlReader): readonly MixedSection[] | undefined {
  const isLarge = chunk.length > LARGE_BYTES;
  const small = isLarge ? undefined : readOrdinary(chunk);
  if (small !== undefined) return small;
  const digest = hash('sha256', chunk);
  const known = remembered.sections.get(digest);
  if (known !== undefined) return known;
  const read = (isLarge ? readOrdinary(chunk) : undefined) ?? readAlone(chunk, reader);
  if (read === undefined) return undefined;
  if (remembered.bytes > REMEMBERED_BYTES) {
    remembered.sections.clear();
    remembered.bytes = 0;
  }
  remembered.sections.set(digest, read);
  remembered.bytes += Math.max(chunk.length, read[0]?.json.length ?? 0);
  return read;
}

const readOrdinary = (chunk: Uint8Array): readonly MixedSection[] | undefined =>
  readFast(chunk)?.map((section) => ({ ...section, isOrdinary: true }));

function readAlone(chunk: Uint8Array, reader: YamlReader): readonly MixedSection[] | undefined {
  if (!BEGINS_AS_YAML.test(String.fromCharCode(chunk[0] ?? 0))) return undefined;
  try {
    return reader.read(chunk);
  } catch (error) {
    if (error instanceof YamlError) return undefined;
    throw error;
  }
}
