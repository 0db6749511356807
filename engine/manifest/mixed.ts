// SPDX-License-Identifier: Apache-2.0
// Reads a YAML file of which only some documents are too unusual for the fast reader. Kubernetes' own reader then gets only those, so one
// odd line in a large rendering costs little.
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

/** The sections of a file, as `reader` returns them; undefined if it must read the whole file, such as to report a fault. */
export function readMixed(bytes: Uint8Array, reader: YamlReader): readonly MixedSection[] | undefined {
  const ranges = documentRanges(bytes);
  if (ranges === undefined || ranges.length < 2) return undefined;
  const sections: MixedSection[] = [];
  let lines = 0;
  let counted = 0;
  let jsonBytes = 0;
  for (const [start, end] of ranges) {
    for (; counted < start; counted++) if (bytes[counted] === NEWLINE) lines++;
    const chunk = bytes.subarray(start, end);
    const ordinary = readFast(chunk);
    const read = ordinary ?? readAlone(chunk, reader);
    if (read === undefined) return undefined;
    for (const { json, startLine } of read) {
      jsonBytes += json.length;
      sections.push({ json, startLine: startLine + lines, start, end, isOrdinary: ordinary !== undefined });
    }
    if (jsonBytes > Math.min(GROWTH_MAX * bytes.length, JSON_MAX_BYTES)) return undefined;
  }
  return sections;
}

/** Half of what Kubernetes' reader returns for one file. */
const JSON_MAX_BYTES = 64 * 1024 * 1024;

function readAlone(chunk: Uint8Array, reader: YamlReader): readonly YamlSection[] | undefined {
  if (!BEGINS_AS_YAML.test(String.fromCharCode(chunk[0] ?? 0))) return undefined;
  try {
    return reader.read(chunk);
  } catch (error) {
    if (error instanceof YamlError) return undefined;
    throw error;
  }
}
