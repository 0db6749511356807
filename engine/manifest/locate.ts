// SPDX-License-Identifier: Apache-2.0
// Turns the JSON pointer of a finding into a file, line and column of the manifest.
import { at, listAt } from '../../base/json/fields.ts';
import { pointerOf, unescapeStep } from '../../base/json/pointer.ts';
import { countLeading } from '../../base/numbers.ts';
import type { Location } from '../error.ts';
import { contentAt, placeOfObject } from './beginning.ts';
import type { Document, Source } from './document.ts';
import { regionOf, type TextPosition } from './region.ts';
import type { TreeEntry, TreeNode } from './syntax.ts';

/**
 * Finds the place in the file of the value at `pointer` (RFC 6901, inside the Document). Columns are UTF-16 code units.
 *
 * - A field has the place of its key, and an item that of its first character.
 * - A value behind an alias or a merge has the place where it is written, not where it is used.
 * - A missing value has the place of its nearest ancestor that exists.
 * - If npm's yaml cannot read the text, every value has the place at which the YAML document begins.
 */
export function locate(source: Source, document: Document, pointer: string): Location {
  const steps = parsePointerOrNone(document.pointer + pointer);
  if (document.fileType === 'dockerfile')
    return { file: source.name, ...placeOfInstruction(document, steps) };
  const place =
    (steps.length === 0 ? placeOfObject(source.bytes, document) : undefined) ??
    placeInTree(source.bytes, document, steps);
  return withOrigin({ file: source.name, ...place }, source);
}

/** A Dockerfile is read as a list of instructions, so its pointers begin with `/instructions/<index>`. */
function placeOfInstruction({ value }: Document, [, index]: readonly string[]): TextPosition {
  return { line: Number(at(listAt(value, 'instructions')[Number(index)], 'line') ?? 1), column: 1 };
}

function placeInTree(bytes: Uint8Array, { range }: Document, steps: readonly string[]): TextPosition {
  const region = regionOf(bytes, range ?? [0, bytes.length]);
  const root = region.tree();
  return region.place(root === undefined ? contentAt(region.text) : offsetOf(root, steps));
}

/** The positions of one value: where its key (or its item) begins, and where the value itself begins. */
export interface ValuePositions {
  readonly at: TextPosition;
  readonly value: TextPosition;
}

/**
 * The positions of all values on the way to `pointer`: first the Document itself, last the deepest value that exists. Undefined if the text
 * cannot be read.
 */
export function positionsAlong(
  source: Source,
  document: Document,
  pointer: string,
): readonly ValuePositions[] | undefined {
  const region = regionOf(source.bytes, document.range ?? [0, source.bytes.length]);
  const root = region.tree();
  if (root === undefined) return undefined;
  const children = childrenAt(root, parsePointerOrNone(document.pointer + pointer));
  return [{ offset: root.offset, value: root }, ...children].map(({ offset, value }) => ({
    at: region.place(offset),
    value: region.place(value?.target()?.offset ?? offset),
  }));
}

/**
 * Finds the outermost value that begins at a position, or else the last one that begins before it. Returns the value's JSON pointer within
 * its YAML document, and the line on which it begins.
 */
export function pointerAt(
  { bytes }: Source,
  { range }: Pick<Document, 'range'>,
  position: TextPosition,
): { readonly pointer: string; readonly line: number } {
  const region = regionOf(bytes, range ?? [0, bytes.length]);
  const wanted = region.offset(position);
  const keys: string[] = [];
  let [node, offset] = [region.tree(), -1];
  while (node !== undefined && offset < wanted) {
    const children: readonly (Child & { readonly key: string })[] =
      node.kind === 'map'
        ? node.entries()
        : node.items().map((value, index) => ({ key: String(index), offset: value.offset, value }));
    const child = node.kind === 'alias' ? undefined : children.findLast((one) => one.offset <= wanted);
    if (child === undefined) break;
    keys.push(child.key);
    [node, offset] = [child.value, child.offset];
  }
  return { pointer: pointerOf(keys), line: region.place(Math.max(offset, 0)).line };
}

/** Adds the template or resource file that produced a line of a rendered stream. */
export function withOrigin(location: Location, { origins = [] }: Source): Location {
  const origin = origins[countLeading(origins, ({ line }) => line <= location.line) - 1];
  return origin === undefined ? location : { ...location, source: origin.file };
}

/** The unescaped reference tokens of a pointer; none if it does not begin with `/`. */
export const parsePointerOrNone = (pointer: string): readonly string[] =>
  pointer.startsWith('/') ? pointer.slice(1).split('/').map(unescapeStep) : [];

const offsetOf = (root: TreeNode, steps: readonly string[]): number =>
  childrenAt(root, steps).at(-1)?.offset ?? root.offset;

/** The values that the steps lead to, up to the first one that is missing. */
function childrenAt(root: TreeNode, steps: readonly string[]): readonly Child[] {
  const children: Child[] = [];
  let node: TreeNode | undefined = root;
  for (const step of steps) {
    const holder: TreeNode | undefined = node?.target();
    if (holder === undefined) break;
    const found: Child | undefined =
      holder.kind === 'map' ? fieldOf(holder, step, MERGE_MAX_DEPTH) : itemAt(holder, step);
    if (found === undefined) break;
    children.push(found);
    node = found.value;
  }
  return children;
}

type Child = Pick<TreeEntry, 'offset' | 'value'>;

/** The limit for nested merges, since a merged mapping may contain merges too. */
const MERGE_MAX_DEPTH = 100;

function fieldOf(map: TreeNode, key: string, depth: number): Child | undefined {
  const entries = map.entries();
  const own =
    entries.find((entry) => !entry.isMerge && entry.key === key) ??
    entries.find((entry) => !entry.isMerge && entry.written === key);
  if (own !== undefined || depth === 0) return own;
  for (const merged of entries.flatMap(mergedMaps)) {
    const found = fieldOf(merged, key, depth - 1);
    if (found !== undefined) return found;
  }
  return undefined;
}

function itemAt(sequence: TreeNode, step: string): Child | undefined {
  const item = /^(?:0|[1-9]\d*)$/.test(step) ? sequence.items()[Number(step)] : undefined;
  return item === undefined ? undefined : { offset: item.offset, value: item };
}

/** The mappings that a merge key (`<<`) adds; none for other entries. */
export function mergedMaps(entry: TreeEntry): readonly TreeNode[] {
  if (!entry.isMerge) return [];
  const value = entry.value?.target();
  const sources = value === undefined ? [] : value.kind === 'seq' ? value.items() : [value];
  return sources.flatMap((source) => {
    const target = source.target();
    return target?.kind === 'map' ? [target] : [];
  });
}
