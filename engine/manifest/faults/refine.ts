// SPDX-License-Identifier: Apache-2.0
// Improves the errors of Kubernetes' YAML reader, which often lack a line or a key. The refused document is parsed again with npm's yaml to
// find them.
import type { YamlFault } from '../../toolchain/yaml.ts';
import { mergedMaps } from '../locate.ts';
import { type Region, regionOf } from '../region.ts';
import { deepestAt, type TreeEntry, type TreeNode } from '../syntax.ts';
import { template } from './causes.ts';
import { placeOfEscape } from './escapes.ts';
import { refineSyntax } from './syntax_error.ts';

const DEPTH_MAX = 100;

/**
 * Returns a fault of the reader with its line and column, and often a clearer message. The fault's code tells what to search for in the
 * `region`: the text and syntax tree of the refused document. If nothing is found, the place stays as it was.
 */
export function refine(fault: YamlFault, bytes: Uint8Array): YamlFault {
  const region = regionOf(bytes, [fault.start, fault.end]);
  switch (fault.code) {
    case 'INPUT_DUPLICATE_KEY':
      return refineKey(fault, region);
    case 'INPUT_KEY':
      return refineTextless(fault, region);
    case 'INPUT_NUMBER':
      return atOffset(fault, region, first(region.tree(), beyond));
    case 'INPUT_ENCODING':
      return placeOfEscape(fault, region);
    case 'INPUT_TOO_DEEP':
      // The reader may report the far higher limit of its library.
      return {
        ...atOffset(fault, region, deepestAt(region.text, DEPTH_MAX)),
        message: `nested deeper than ${DEPTH_MAX} levels`,
        hint: 'reduce the nesting, and look for brackets that are not closed',
      };
    case 'INPUT_ALIASES':
      return {
        ...atOffset(fault, region, largestAlias(region.tree())),
        hint: 'replace the aliases with the values that they stand for',
      };
    case 'INPUT_SYNTAX':
      return refineSyntax(fault, bytes);
    default:
      return fault;
  }
}

const atOffset = (fault: YamlFault, region: Region, offset: number | undefined): YamlFault =>
  offset === undefined ? fault : { ...fault, ...region.place(offset) };

function refineKey(fault: YamlFault, region: Region): YamlFault {
  const search = (keep: (entries: readonly TreeEntry[]) => readonly TreeEntry[]) =>
    first(region.tree(), (node) => (node.kind === 'map' ? duplicateIn(keep(node.entries())) : undefined));
  // Below the top, a key may be written twice with the same value, so another key is the likelier fault.
  const match = duplicateIn(region.tree()?.entries() ?? []) ?? search(withoutCopies) ?? search((all) => all);
  if (match === undefined) return fault;
  const { key, offset, by } = match;
  const place = region.place(offset);
  const beginsObject = by === 'key' && place.column === 1 && OF_EVERY_OBJECT.includes(key);
  const { says, hint } = DUPLICATES[beginsObject ? 'object' : by];
  return {
    ...fault,
    ...place,
    message: `key ${JSON.stringify(key)} is set twice${says}`,
    ...(hint === undefined ? {} : { hint }),
  };
}

/**
 * The ways in which a key can be set twice: written twice (`key`), by a missing `---` (`object`), before a merge with `<<` (`merge`), or by
 * two merges. A key that follows a merge is allowed, since it overrides the merged value.
 */
const DUPLICATES = {
  key: { says: '', hint: undefined },
  object: {
    says: '',
    hint: 'put a line of --- between two objects, or remove one of them: kubectl would silently use the last one',
  },
  merge: {
    says: ', once by a merge',
    hint: 'move the line with << above the key: kubectl would take the merged value, other tools the written one',
  },
  merges: {
    says: ', by two merges',
    hint: 'merge both with one <<: [*first, *second], where the first wins: tools handle two merges differently',
  },
} as const;

/** One of these fields appears twice if the `---` between two objects is missing, or is not on a line of its own. */
const OF_EVERY_OBJECT: readonly string[] = ['apiVersion', 'kind', 'metadata'];

interface Duplicate {
  readonly key: string;
  readonly offset: number;
  readonly by: 'key' | 'merge' | 'merges';
}

const withoutCopies = (entries: readonly TreeEntry[]): readonly TreeEntry[] => {
  const firsts = new Map(entries.toReversed().map((entry) => [entry.key, entry]));
  return entries.filter((entry) => {
    const before = firsts.get(entry.key);
    return before === entry || entry.value?.kind !== 'scalar' || before?.value?.value !== entry.value.value;
  });
};

function duplicateIn(entries: readonly TreeEntry[]): Duplicate | undefined {
  const own = new Set<string>();
  const merged = new Set<string>();
  for (const entry of entries) {
    const { offset } = entry;
    const keys = entry.isMerge ? keysMergedBy(entry, DEPTH_MAX) : [entry.key];
    for (const key of keys) {
      if (own.has(key)) return { key, offset, by: entry.isMerge ? 'merge' : 'key' };
      if (entry.isMerge && merged.has(key)) return { key, offset, by: 'merges' };
    }
    for (const key of keys) (entry.isMerge ? merged : own).add(key);
  }
  return undefined;
}

/** The keys that a merge adds, without duplicates, since the merged mappings may share keys. */
const keysMergedBy = (entry: TreeEntry, depth: number): readonly string[] => [
  ...new Set(mergedMaps(entry).flatMap((map) => keysOf(map, depth))),
];

const keysOf = (map: TreeNode, depth: number): readonly string[] =>
  depth === 0
    ? []
    : map.entries().flatMap((entry) => (entry.isMerge ? keysMergedBy(entry, depth - 1) : [entry.key]));

/** Explains a key that is not text. Kubernetes' reader reports such a key without its place. */
function refineTextless(fault: YamlFault, region: Region): YamlFault {
  const braces = template({ text: region.text, offset: region.text.length });
  if (braces !== undefined && fault.message.includes('collection'))
    return { ...atOffset(fault, region, braces.offset), message: braces.message, hint: braces.hint };
  const match = first(region.tree(), (node) => node.entries().find(({ isNoText }) => isNoText !== undefined));
  if (match?.isNoText === undefined) return fault;
  const name = match.isNoText === 'a collection' ? 'a key' : `key ${JSON.stringify(match.written)}`;
  const message = `${name} is ${match.isNoText}, not text`;
  const becomes = match.isNoText === 'a boolean' || match.key !== match.written;
  return {
    ...atOffset(fault, region, match.offset),
    message,
    ...(becomes ? { hint: `quote it: kubectl would read it as ${JSON.stringify(match.key)}` } : {}),
  };
}

const childrenOf = (node: TreeNode): readonly TreeNode[] =>
  node.kind === 'map'
    ? node.entries().flatMap(({ value }) => (value === undefined ? [] : [value]))
    : node.items();

/** Calls `match` for the nodes of a tree, in the order of the text, and returns its first result that is not undefined. */
function first<T>(node: TreeNode | undefined, match: (node: TreeNode) => T | undefined): T | undefined {
  if (node === undefined) return undefined;
  const own = match(node);
  if (own !== undefined) return own;
  for (const child of childrenOf(node)) {
    const below = first(child, match);
    if (below !== undefined) return below;
  }
  return undefined;
}

const INT64_LIMIT = 2n ** 63n;

/** The offset of a node whose number does not fit into a 64-bit integer; undefined for other nodes. */
const beyond = ({ value, offset }: TreeNode): number | undefined => (isBeyond(value) ? offset : undefined);

const isBeyond = (value: unknown): boolean =>
  typeof value === 'bigint'
    ? value >= INT64_LIMIT || value < -INT64_LIMIT
    : typeof value === 'number' && !(Math.abs(value) < 2 ** 63);

/** The offset of the alias that expands to the most nodes, including nested aliases. If several are equal, the first one. */
function largestAlias(root: TreeNode | undefined): number | undefined {
  const sizes = new Map<number, number>();
  let largest: { readonly offset: number; readonly size: number } | undefined;
  const sizeOf = (node: TreeNode): number => {
    const known = sizes.get(node.offset);
    if (known !== undefined && node.kind !== 'alias') return known;
    if (node.kind === 'alias') {
      const target = node.target();
      const size = target === undefined || target.kind === 'alias' ? 1 : sizeOf(target);
      if (size > (largest?.size ?? 0)) largest = { offset: node.offset, size };
      return size;
    }
    // This entry stops the recursion for an alias inside its own anchor, which the reader refuses anyway.
    sizes.set(node.offset, 1);
    const size = childrenOf(node).reduce((sum, child) => sum + sizeOf(child), 1);
    sizes.set(node.offset, size);
    return size;
  };
  if (root !== undefined) sizeOf(root);
  return largest?.offset;
}
