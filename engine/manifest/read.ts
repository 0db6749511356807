// SPDX-License-Identifier: Apache-2.0
// Parses manifest files into Documents, exactly as kubectl would read them. Ordinary YAML takes the fast reader (fast/), and all other text
// takes Kubernetes' own reader in WebAssembly.
import { parseJson } from '../../base/json/parse.ts';
import { EngineError, type Problem } from '../error.ts';
import { YamlError, type YamlReader, type YamlSection } from '../toolchain/yaml.ts';
import {
  type Document,
  idOf,
  isOwnFile,
  type JsonValue,
  type Remark,
  refuseUnlistable,
  type Source,
} from './document.ts';
import { byteFault } from './encoding.ts';
import { readFast } from './fast/index.ts';
import {
  aliasTooMany,
  formatOfName,
  formatOfText,
  refine,
  refuseMisread,
  remarksOn,
  unsupportedFormat,
} from './faults/index.ts';
import { openUnloader } from './lazy.ts';
import { flatten } from './list.ts';
import { withOrigin } from './locate.ts';
import { type MixedSection, readMixed } from './mixed.ts';
import { withoutOverridden } from './overridden.ts';
import { regionOf } from './region.ts';

/** The total size of files whose Documents stay in memory. Documents of later files are kept without content (`lazy.ts`). */
const KEEP_BYTES = 8 * 1024 * 1024;
/** The memory that a Document needs in addition to its text, in bytes. */
const DOCUMENT_COSTS = 1024;

/**
 * Reads all documents of all sources as kubectl would, in the order of the sources. Lists are replaced by their items.
 *
 * - A file may have 32 MiB, and must be valid UTF-8 without NUL.
 * - A YAML document may have 100 levels and 100 aliases, and Lists may be nested 8 levels deep.
 * - An array or an object without kind becomes a Document without id.
 * - Duplicate objects are accepted.
 * - Countersign's own files in a folder are skipped.
 *
 * Memory stays limited for any number of objects: the content of later files is read a second time on access.
 *
 * @param onProgress called after each source with the number of sources that are read
 * @throws {EngineError} INPUT_EMPTY | INPUT_SYNTAX | INPUT_ENCODING | INPUT_SHAPE | INPUT_TOO_LARGE | INPUT_TOO_DEEP |
 *   INPUT_DUPLICATE_KEY | INPUT_KEY | INPUT_ALIASES | INPUT_NUMBER for the first fault; if there are several, `problems` has the faults of
 *   all sources. Also TOOLCHAIN_FAILED | TOOLCHAIN_DIGEST
 */
export function readDocuments(
  sources: readonly Source[],
  reader: YamlReader,
  onProgress?: (done: number, total: number) => void,
): readonly Document[] {
  const faults: EngineError[] = [];
  const documents: Document[] = [];
  const unloader = openUnloader((source) => readSource(source, reader));
  let size = 0;
  for (const [index, source] of sources.entries()) {
    // Outside the try block: if the file cannot be read at all, the run ends, even if other files have faults.
    size += source.bytes.length;
    try {
      const all = readSource(source, reader);
      const read = source.isFound === true && isOwnFile(all) ? [] : all;
      size += read.length * DOCUMENT_COSTS;
      for (const document of size > KEEP_BYTES ? unloader.unload(source, read) : read)
        documents.push(document);
    } catch (error) {
      if (!(error instanceof EngineError) || !error.code.startsWith('INPUT_')) throw error;
      faults.push(withOrigins(error, source));
    }
    onProgress?.(index + 1, sources.length);
  }
  const [first] = faults;
  if (first !== undefined) throw faults.length === 1 ? first : together(first, faults);
  if (documents.length === 0) throw nothing(sources);
  return documents;
}

/** Reads one source, or returns undefined if it is invalid or empty. For callers that leave the error to another reader. */
export function tryReadDocuments(source: Source, reader: YamlReader): readonly Document[] | undefined {
  try {
    return readDocuments([source], reader);
  } catch (error) {
    if (error instanceof EngineError && error.code.startsWith('INPUT_')) return undefined;
    throw error;
  }
}

/** Reads one source that may be empty. @throws {EngineError} as `readDocuments`, except INPUT_EMPTY */
export function readDocumentsIfAny(source: Source, reader: YamlReader): readonly Document[] {
  try {
    return readDocuments([source], reader);
  } catch (error) {
    if (error instanceof EngineError && error.code === 'INPUT_EMPTY') return [];
    throw error;
  }
}

/** Adds the template or resource file to a fault in a rendered stream. */
function withOrigins(error: EngineError, source: Source): EngineError {
  const { location, problems } = error;
  if (source.origins === undefined || location === undefined) return error;
  return new EngineError(error.code, error.message, {
    location: withOrigin(location, source),
    problems: problems.map((problem) =>
      problem.location === undefined
        ? problem
        : { ...problem, location: withOrigin(problem.location, source) },
    ),
    ...(error.hint === undefined ? {} : { hint: error.hint }),
    cause: error,
  });
}

function together(first: EngineError, faults: readonly EngineError[]): EngineError {
  return new EngineError(first.code, first.message, {
    ...(first.location === undefined ? {} : { location: first.location }),
    ...(first.hint === undefined ? {} : { hint: first.hint }),
    problems: faults.flatMap((fault) => (fault.problems.length > 0 ? fault.problems : [asProblem(fault)])),
    cause: faults,
  });
}

const asProblem = ({ message, code, location }: EngineError): Problem => ({
  message,
  code,
  ...(location === undefined ? {} : { location }),
});

const utf8 = new TextDecoder();

const NAMES_SHOWN = 3;

/** The error for sources without objects: an empty input must not count as allowed. */
function nothing(sources: readonly Source[]): EngineError {
  const shown = sources.slice(0, NAMES_SHOWN).map(({ name }) => JSON.stringify(name));
  const more = sources.length > NAMES_SHOWN ? ` and ${sources.length - NAMES_SHOWN} more` : '';
  const where = sources.length === 0 ? '' : ` in ${shown.join(', ')}${more}`;
  const [only, second] = sources;
  const isFolder = sources.some(({ isFound }) => isFound === true);
  return new EngineError('INPUT_EMPTY', `no objects found${where}`, {
    hint: `pass files that contain at least one object${isFolder ? "; Countersign's own files in a folder are skipped" : ''}`,
    ...(only === undefined || second !== undefined
      ? {}
      : { location: { file: only.name, line: 1, column: 1 } }),
  });
}

/** Reads one file. A "section" is one YAML document, already converted to JSON. The fast reader returns undefined for unusual YAML. */
function readSource(source: Source, reader: YamlReader): readonly Document[] {
  refuseFormat(source);
  refuseBytes(source);
  // A rendering is read document by document, so that its large ones are remembered.
  const ordinary = source.origins === undefined ? readFast(source.bytes) : undefined;
  if (ordinary !== undefined)
    return ordinary.flatMap((section, index) => documentsOf(source, section, index));
  return sectionsOf(source, reader).flatMap((section, index) => {
    if (section.isOrdinary === true) return documentsOf(source, section, index);
    refuseAliases(source, section);
    // Refuses valid YAML that misleads, such as a key with an invisible character. A remark only warns, for example that `no` means false.
    refuseMisread(source.name, source.bytes, [section.start, section.end]);
    const remarks = remarksOn(source.bytes, [section.start, section.end]);
    return documentsOf(source, section, index).map((document) => withRemarks(document, remarks));
  });
}

/** Adds the remarks that belong to a Document. For an item of a list, their pointers begin with that of the item. */
function withRemarks(document: Document, remarks: readonly Remark[]): Document {
  const own = remarks.flatMap(({ pointer, ...remark }) =>
    pointer.startsWith(`${document.pointer}/`)
      ? [{ ...remark, pointer: pointer.slice(document.pointer.length) }]
      : [],
  );
  return own.length === 0 ? document : { ...document, remarks: own };
}

/** Refuses other formats by the file name. Some are also valid YAML, but policy rules for them would not find what they look for. */
function refuseFormat({ name }: Source): void {
  const format = formatOfName(name);
  if (format === undefined) return;
  const { message, hint } = unsupportedFormat(format);
  throw new EngineError('INPUT_SHAPE', message, { hint, location: { file: name, line: 1, column: 1 } });
}

function refuseBytes({ name, bytes }: Source): void {
  const fault = byteFault(bytes);
  if (fault === undefined) return;
  const before = regionOf(bytes, [0, fault.at]);
  const place = before.place(before.text.length);
  throw new EngineError(fault.code, fault.message, { hint: fault.hint, location: { file: name, ...place } });
}

function sectionsOf(source: Source, reader: YamlReader): readonly MixedSection[] {
  const { name, bytes, origins, mayRepeatKeysAt } = source;
  try {
    return readMixed(bytes, reader, origins !== undefined) ?? reader.read(bytes, name);
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    const rest = mayRepeatKeysAt && withoutOverridden(bytes, error.faults, mayRepeatKeysAt);
    if (rest !== undefined) return sectionsOf({ ...source, bytes: rest }, reader);
    const [first, ...more] = error.faults;
    if (first === undefined) throw error;
    throw new YamlError(name, [refine(first, bytes), ...more.map((fault) => refine(fault, bytes))], error);
  }
}

function refuseAliases({ name, bytes }: Source, { start, end }: YamlSection): void {
  const excess = aliasTooMany(bytes, [start, end]);
  if (excess === undefined) return;
  throw new EngineError('INPUT_ALIASES', 'the document has more than 100 aliases', {
    hint: 'replace the aliases with the values that they stand for',
    location: { file: name, ...excess },
  });
}

/** The error for a document that is a single text or number. No policy rule would find anything in it, so it would be allowed. */
function noCollection({ name, bytes }: Source, { start, end, startLine }: YamlSection): EngineError {
  const format = formatOfText(utf8.decode(bytes.subarray(start, end)));
  const { message, hint } = format === undefined ? PLAIN : unsupportedFormat(format);
  return new EngineError('INPUT_SHAPE', message, {
    hint,
    location: { file: name, line: startLine, column: 1 },
  });
}

const PLAIN = {
  message: 'the document is plain text, not an object or a list',
  hint: 'only YAML and JSON are read: convert other formats first, or leave the file out',
} as const;

const NAMESPACE = /^[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?$/;

function documentsOf(source: Source, section: YamlSection, index: number): readonly Document[] {
  const range = [section.start, section.end] as const;
  const file = source.name;
  const value: JsonValue = parseJson(utf8.decode(section.json));
  if (typeof value !== 'object') throw noCollection(source, section);
  const id = idOf(value);
  const sops = source.sops?.get(JSON.stringify(id));
  const generated = source.generated?.get(JSON.stringify(id));
  const document = {
    json: section.json,
    value,
    id,
    file,
    line: section.startLine,
    index,
    pointer: '',
    range,
    ...(generated && { generated }),
  };
  try {
    const documents = flatten(sops === undefined ? document : { ...document, sops });
    // Refuses a name or kind with characters that could forge a line in the listing of a set.
    if (source.isDraft !== true) documents.forEach(refuseUnlistable);
    const { destination = '' } = source;
    if (!NAMESPACE.test(destination)) return documents;
    return documents.map((one) => (one.id?.namespace === undefined ? { ...one, destination } : one));
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    const { code, message, hint } = error;
    throw new EngineError(code, message, {
      cause: error,
      ...(hint === undefined ? {} : { hint }),
      location: { file, line: section.startLine, column: 1 },
    });
  }
}
