// SPDX-License-Identifier: Apache-2.0
// Limits the memory of a check with very many objects. Documents beyond a limit drop their parsed content, and load it again on each
// access.
import { parseJson } from '../../base/json/parse.ts';
import type { Document, JsonValue, ObjectId, Remark, Source } from './document.ts';

/** The fields of a Document that need much memory. */
type Content = Pick<Document, 'json' | 'value'>;

/**
 * Replaces Documents with lazy ones. Their JSON stays in memory up to a limit and is parsed again on access. Beyond that limit, the file is
 * read again. Only the content of the last Document or file stays in memory.
 */
export interface DocumentUnloader {
  /** Returns the same Documents without their content. `source` must be the file that was read last. */
  unload(source: Source, documents: readonly Document[]): readonly Document[];
}

const KEEP_JSON_BYTES = 32 * 1024 * 1024;

/**
 * Creates the unloader for the files of one check.
 * @param read reads a source, and must return the same Documents each time
 * @param keepBytes the size of the JSON that stays in memory
 */
export function openUnloader(
  read: (source: Source) => readonly Document[],
  keepBytes = KEEP_JSON_BYTES,
): DocumentUnloader {
  const same = idInterner();
  const readAgain = openFileRereader(read);
  let size = 0;
  return {
    unload: (source, documents) => {
      for (const { json } of documents) size += json.length;
      const contentAt = size > keepBytes ? readAgain(source, documents) : parseAgain(documents);
      return documents.map((document, at) => new LazyDocument(document, same(document.id), contentAt, at));
    },
  };
}

/** Loads the content of a Document by its index among those of its file. */
type ContentAt = (at: number) => Content;

/** Reads the content from the file again. Only the last file stays in memory. */
function openFileRereader(
  read: (source: Source) => readonly Document[],
): (source: Source, documents: readonly Document[]) => ContentAt {
  let last: { readonly source: Source; readonly documents: readonly Document[] } | undefined;
  return (source, documents) => {
    last = { source, documents };
    return (at) => {
      if (last?.source !== source) last = { source, documents: read(source) };
      const document = last.documents[at];
      if (document === undefined) throw new RangeError(`${source.name} has no document ${at}`);
      return document;
    };
  };
}

const utf8 = new TextDecoder();

/** The JSON that was parsed last, with its value. */
let parsed: Content | undefined;

function parseAgain(documents: readonly Document[]): ContentAt {
  const texts = documents.map(({ json }) => json);
  return (at) => {
    const json = texts[at];
    if (json === undefined) throw new RangeError(`there is no document ${at}`);
    if (parsed?.json !== json) parsed = { json, value: parseJson(utf8.decode(json)) };
    return parsed;
  };
}

/** Shares equal texts between ids to save memory, since many objects have the same kind and namespace. */
function idInterner(): (id: ObjectId | undefined) => ObjectId | undefined {
  const known = new Map<string, string>();
  const first = (text: string): string => {
    const found = known.get(text);
    if (found === undefined) known.set(text, text);
    return found ?? text;
  };
  return (id) =>
    id && {
      apiVersion: first(id.apiVersion),
      kind: first(id.kind),
      name: id.name,
      ...(id.namespace === undefined ? {} : { namespace: first(id.namespace) }),
    };
}

/**
 * A Document that loads its content on access. There may be very many, so all instances share their accessors. The accessors are own
 * fields, so that copies with `...` include the content.
 */
class LazyDocument implements Document {
  declare readonly json: Uint8Array;
  declare readonly value: JsonValue;
  readonly isHeld = true;
  readonly id: ObjectId | undefined;
  readonly file: string;
  readonly line: number;
  readonly index: number;
  readonly pointer: string;
  declare readonly range?: readonly [start: number, end: number];
  declare readonly remarks?: readonly Remark[];
  declare readonly sops?: JsonValue;
  declare readonly generated?: readonly string[];
  declare readonly repeats?: readonly Document[];
  declare readonly destination?: string;
  readonly #contentAt: (at: number) => Content;
  readonly #at: number;

  static readonly #accessors = {
    json: {
      enumerable: true,
      get(this: LazyDocument): Uint8Array {
        return this.#contentAt(this.#at).json;
      },
    },
    value: {
      enumerable: true,
      get(this: LazyDocument): JsonValue {
        return this.#contentAt(this.#at).value;
      },
    },
  };

  constructor(
    {
      file,
      line,
      index,
      pointer,
      range,
      remarks,
      sops,
      generated,
      repeats,
      destination,
    }: Omit<Document, keyof Content>,
    id: ObjectId | undefined,
    contentAt: (at: number) => Content,
    at: number,
  ) {
    this.id = id;
    this.file = file;
    this.line = line;
    this.index = index;
    this.pointer = pointer;
    if (range !== undefined) this.range = range;
    if (remarks !== undefined) this.remarks = remarks;
    if (sops !== undefined) this.sops = sops;
    if (generated !== undefined) this.generated = generated;
    if (repeats !== undefined) this.repeats = repeats;
    if (destination !== undefined) this.destination = destination;
    this.#contentAt = contentAt;
    this.#at = at;
    Object.defineProperties(this, LazyDocument.#accessors);
  }
}

let latest: { readonly of: symbol; readonly content: Content } | undefined;

/**
 * Returns a Document with another id, and the content that `change` returns. For a lazy Document (`isHeld`), `change` runs on access, and
 * only the latest result is kept.
 */
export function withContent(
  document: Document,
  id: ObjectId,
  change: (document: Document) => Content,
): Document {
  if (document.isHeld !== true) return { ...document, ...change(document), id };
  const of = Symbol();
  const content = (): Content => {
    if (latest?.of !== of) latest = { of, content: change(document) };
    return latest.content;
  };
  return new LazyDocument(document, id, content, 0);
}
