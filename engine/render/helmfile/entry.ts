// SPDX-License-Identifier: Apache-2.0
// Reads the YAML of a helmfile into entries, which keep their place through templates, anchors and merges. helmfile reads YAML 1.2, where
// `yes` is text, and takes `version: 1.10` as it is written. So the values do not come from Kubernetes' reader.
import { EngineError, type Location } from '../../error.ts';
import type { JsonValue } from '../../manifest/index.ts';
import { type TreeNode, treeOf } from '../../manifest/syntax.ts';
import { YamlError, type YamlReader } from '../../toolchain/yaml.ts';

/** A map (`fields`), a list (`items`) or a scalar. */
export interface Entry {
  readonly at: () => Location;
  readonly fields?: ReadonlyMap<string, Entry>;
  readonly items?: readonly Entry[];
  readonly scalar?: string | number | boolean;
  /** The scalar as it is written. */
  readonly text?: string;
}

/** Converts a position in a rendered text to the place in the user's file. */
export type ToPlace = (line: number, column: number) => Location;

export const refusal = (message: string, location: Location, hint?: string): EngineError =>
  new EngineError('RENDER_SOURCE', message, { location, ...(hint === undefined ? {} : { hint }) });

const ENTRIES_MAX = 500_000;
const DEPTH_MAX = 100;

/** Reads one YAML document. @throws {EngineError} RENDER_SOURCE */
export function readEntry(text: string, toPlace: ToPlace, yaml: YamlReader): Entry {
  refuseSyntax(text, toPlace, yaml);
  let count = 0;
  const placeOf = (offset: number) => (): Location => {
    const lines = text.slice(0, offset).split('\n');
    return toPlace(lines.length, (lines.at(-1) ?? '').length + 1);
  };
  const entryOf = (written: TreeNode | undefined, offset: number, depth: number): Entry => {
    const [node, at] = [written?.target(), placeOf(offset)];
    if (++count > ENTRIES_MAX || depth > DEPTH_MAX) throw refusal('the YAML is too large or too deep', at());
    if (node?.kind === 'seq')
      return { at, items: node.items().map((item) => entryOf(item, item.offset, depth + 1)) };
    if (node?.kind !== 'map') return { at, ...scalarOf(node) };
    const own = new Map<string, Entry>();
    const merged: Entry[] = [];
    for (const { isMerge, isNoText, written: key, offset: start, value } of node.entries()) {
      if (isNoText === 'a collection') throw refusal('a key must be text', placeOf(start)());
      const entry = entryOf(value, start, depth + 1);
      if (isMerge) merged.unshift(...(entry.items ?? [entry]).toReversed());
      else own.set(key, entry);
    }
    return { at, fields: new Map([...merged.flatMap(({ fields = [] }) => [...fields]), ...own]) };
  };
  const root = treeOf(text);
  return entryOf(root, root?.offset ?? 0, 0);
}

/** npm's yaml reads on after a fault, so Go's reader decides what is YAML. */
function refuseSyntax(text: string, toPlace: ToPlace, yaml: YamlReader): void {
  try {
    yaml.read(Buffer.from(text));
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    const fault = error.faults.find(({ code }) => /SYNTAX|ENCODING|ALIASES|TOO_/.test(code));
    if (fault !== undefined) throw refusal(fault.message, toPlace(fault.line, fault.column), fault.hint);
  }
}

function scalarOf(node: TreeNode | undefined): Pick<Entry, 'scalar' | 'text'> {
  const { value, written } = node ?? {};
  if (value === null || value === undefined) return {};
  const text = written ?? String(value);
  if (typeof value === 'boolean') return { text, scalar: /^(?:true|false)$/i.test(text) ? value : text };
  const isNumber = (typeof value === 'number' || typeof value === 'bigint') && !text.includes(':');
  return { text, scalar: isNumber && Number.isFinite(Number(value)) ? Number(value) : text };
}

export const field = (entry: Entry | undefined, ...keys: readonly string[]): Entry | undefined =>
  keys.reduce((holder, key) => holder?.fields?.get(key), entry);

const isEmpty = ({ fields, items, text }: Entry): boolean =>
  (fields ?? items ?? (text || undefined)) === undefined;

/** The text of a field; undefined if it is missing or empty. */
export const textAt = (entry: Entry | undefined, ...keys: readonly string[]): string | undefined =>
  field(entry, ...keys)?.text || undefined;

/** Whether a field says yes. */
export const flagAt = (entry: Entry | undefined, ...keys: readonly string[]): boolean =>
  /^(?:true|yes|on|y)$/i.test(textAt(entry, ...keys) ?? '');

/** The items of a field. @throws {EngineError} RENDER_SOURCE if it is not a list */
export function listAt(entry: Entry | undefined, ...keys: readonly string[]): readonly Entry[] {
  const list = field(entry, ...keys);
  if (list === undefined || isEmpty(list)) return [];
  if (list.items === undefined) throw refusal(`${JSON.stringify(keys.at(-1))} must be a list`, list.at());
  return list.items;
}

export const textsAt = (entry: Entry | undefined, ...keys: readonly string[]): readonly string[] =>
  listAt(entry, ...keys).flatMap(({ text }) => text ?? []);

export function jsonOf(entry: Entry | undefined): JsonValue {
  if (entry?.fields !== undefined)
    return Object.fromEntries([...entry.fields].map(([key, one]) => [key, jsonOf(one)]));
  return entry?.items?.map(jsonOf) ?? entry?.scalar ?? null;
}

/** The place of a value below an entry, or of its nearest parent. */
export function placeBelow(entry: Entry, [key, ...rest]: readonly string[]): Location {
  const child = key === undefined ? undefined : (entry.fields?.get(key) ?? entry.items?.[Number(key)]);
  return child === undefined ? entry.at() : placeBelow(child, rest);
}

/** Lays `over` on `base`. Maps are merged. `lists` says whether lists are joined, as for bases, or replaced, as for values. */
export function merge(base: Entry | undefined, over: Entry, lists: 'join' | 'replace'): Entry {
  if (base === undefined) return over;
  if (lists === 'join' && isEmpty(over)) return base;
  if (lists === 'join' && base.items && over.items) return { ...over, items: [...base.items, ...over.items] };
  if (base.fields === undefined || over.fields === undefined) return over;
  const fields = new Map(base.fields);
  for (const [key, one] of over.fields) fields.set(key, merge(fields.get(key), one, lists));
  return { ...over, fields };
}

/** The same map without some fields. */
export const without = (entry: Entry, keys: readonly string[]): Entry => ({
  ...entry,
  fields: new Map([...(entry.fields ?? [])].filter(([key]) => !keys.includes(key))),
});

/** The same entry, with each scalar replaced. `path` has the keys and indexes that lead to the scalar. */
export function mapScalars(
  entry: Entry,
  change: (scalar: Entry, path: readonly string[]) => Entry,
  path: readonly string[] = [],
): Entry {
  const below = (one: Entry, key: string): Entry => mapScalars(one, change, [...path, key]);
  if (entry.fields !== undefined)
    return { ...entry, fields: new Map([...entry.fields].map(([key, one]) => [key, below(one, key)])) };
  if (entry.items === undefined) return change(entry, path);
  return { ...entry, items: entry.items.map((one, index) => below(one, String(index))) };
}

/** The scalars of an entry, each with its path. */
export function scalarsOf(
  entry: Entry,
): readonly { readonly scalar: Entry; readonly path: readonly string[] }[] {
  const found: { scalar: Entry; path: readonly string[] }[] = [];
  mapScalars(entry, (scalar, path) => {
    found.push({ scalar, path });
    return scalar;
  });
  return found;
}

export const withText = ({ at }: Entry, text: string): Entry => ({ at, text, scalar: text });
