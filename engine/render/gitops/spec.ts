// SPDX-License-Identifier: Apache-2.0
// Reads the fields of a Flux or Argo CD manifest with type checks. Every value knows its line, so that an unsupported or invalid field
// gives an error that points at it.

import { escapeStep } from '../../../base/json/pointer.ts';
import { EngineError, type Location } from '../../error.ts';
import {
  type Document,
  fieldOf,
  isObject,
  type JsonValue,
  locate,
  parsePointerOrNone,
  type Slot,
  type Source,
} from '../../manifest/index.ts';

/** The message and hint for fields that Countersign does not support, by field name. */
export type UnsupportedFields = Readonly<Record<string, readonly [why: string, hint: string]>>;

/** A value in a GitOps source that knows its place in the file, so that errors can point to it. */
export class SpecNode {
  readonly value: JsonValue | undefined;
  readonly #document: Document;
  readonly #source: Source;
  readonly #pointer: string;
  /** Fields that come from another file, or were merged from two. */
  readonly #fields: ReadonlyMap<string, SpecNode>;

  constructor(
    document: Document,
    source: Source,
    value: JsonValue | undefined,
    pointer: string,
    fields: ReadonlyMap<string, SpecNode> = new Map(),
  ) {
    this.value = value;
    this.#document = document;
    this.#source = source;
    this.#pointer = pointer;
    this.#fields = fields;
  }

  get isPresent(): boolean {
    return this.value !== undefined && this.value !== null;
  }

  at(key: string): SpecNode {
    const known = this.#fields.get(key);
    if (known !== undefined) return known;
    const step = escapeStep(key);
    return new SpecNode(this.#document, this.#source, fieldOf(this.value, key), `${this.#pointer}/${step}`);
  }

  /** @throws {EngineError} RENDER_SOURCE for anything but text */
  text(): string | undefined {
    if (!this.isPresent) return undefined;
    return typeof this.value === 'string' ? this.value : this.refuse('must be text');
  }

  requiredText(): string {
    return this.text() ?? this.refuse('is missing');
  }

  flag(): boolean {
    if (!this.isPresent) return false;
    return typeof this.value === 'boolean' ? this.value : this.refuse('must be true or false');
  }

  list(): readonly SpecNode[] {
    if (!this.isPresent) return [];
    const { value } = this;
    if (!Array.isArray(value)) return this.refuse('must be a list');
    return value.map(
      (item: JsonValue, index) =>
        this.#fields.get(String(index)) ??
        new SpecNode(this.#document, this.#source, item, `${this.#pointer}/${index}`),
    );
  }

  /** A value of another object that this value refers to. Errors in that value point to the reference. */
  standingFor(value: JsonValue): SpecNode {
    return new SpecNode(this.#document, this.#source, value, this.#pointer);
  }

  /** The same value with other fields, each of which keeps its own location. */
  withFields(value: JsonValue, fields: ReadonlyMap<string, SpecNode>): SpecNode {
    return new SpecNode(this.#document, this.#source, value, this.#pointer, fields);
  }

  texts(): readonly string[] {
    return this.list().map((item) => item.requiredText());
  }

  /** A map whose values are text. As in Kubernetes, numbers and booleans must be quoted. */
  map(): Readonly<Record<string, string>> | undefined {
    if (!this.isPresent) return undefined;
    return Object.fromEntries(this.keys().map((key) => [key, this.at(key).requiredText()]));
  }

  object(): object {
    return isObject(this.value) ? this.value : this.refuse('must be a map');
  }

  objects(): readonly object[] {
    return this.list().map((item) => item.object());
  }

  keys(): readonly string[] {
    if (!this.isPresent) return [];
    return isObject(this.value) ? Object.keys(this.value) : this.refuse('must be a map');
  }

  /**
   * Refuses unknown fields: Countersign would ignore them, but the controller would not, so the rendered objects could differ.
   * @param used fields that the caller reads
   * @param ignored fields that do not change the objects
   * @param unsupported messages and hints for known fields that are not supported
   */
  allowOnly(
    used: readonly string[],
    ignored: readonly string[] = [],
    unsupported: UnsupportedFields = {},
  ): void {
    for (const key of this.keys()) {
      if (used.includes(key) || ignored.includes(key)) continue;
      const [why, hint] = (Object.hasOwn(unsupported, key) ? unsupported[key] : undefined) ?? [
        'is not supported',
      ];
      this.at(key).refuse(why, hint);
    }
  }

  /** Refuses only the fields in `unsupported`. */
  refuseFields(unsupported: UnsupportedFields): void {
    for (const [key, [why, hint]] of Object.entries(unsupported))
      if (this.at(key).isPresent) this.at(key).refuse(why, hint);
  }

  /** The location of the value in its file. */
  location(): Location {
    return locate(this.#source, this.#document, this.#pointer);
  }

  /** The place at which a fix writes this value, which may be missing. */
  slot(): Slot {
    const { line, pointer } = this.#document;
    return { file: this.#source.name, line, keys: parsePointerOrNone(pointer + this.#pointer) };
  }

  /** The location of a value below this one. */
  locationBelow(keys: readonly string[]): Location {
    return keys.reduce<SpecNode>((spec, key) => spec.at(key), this).location();
  }

  /**
   * Converts a position inside this string to a location in its file. Only a block scalar (`|`) has its lines there; any other string gives
   * the location of its key.
   */
  locationInText({ line, column }: Pick<Location, 'line' | 'column'>): Location {
    const key = this.location();
    const lines = Buffer.from(this.#source.bytes).toString('utf8').split('\n');
    if (!/[|>][-+]?\s*$/.test(lines[key.line - 1] ?? '')) return key;
    const first = lines.slice(key.line).find((text) => text.trim() !== '') ?? '';
    return { ...key, line: key.line + line, column: first.length - first.trimStart().length + column };
  }

  refuse(why: string, hint?: string): never {
    const name = this.#pointer.slice(1).replaceAll('/', '.');
    throw new EngineError('RENDER_SOURCE', `${JSON.stringify(name)} ${why}`, {
      location: this.location(),
      hint:
        hint ??
        'docs/reference/rendering.md#supported-fields lists the fields of Flux and Argo CD that are supported',
    });
  }

  refuseRemote(what: string): never {
    throw new EngineError('RENDER_REMOTE', `${what} is remote, and cannot be fetched`, {
      location: this.location(),
      hint: 'download it, and pass its folder or archive with --chart PATH',
    });
  }
}
