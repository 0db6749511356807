// SPDX-License-Identifier: Apache-2.0
// Removes the entries of a mapping that a later entry with the same key overrides, as Helm and Argo CD do. This is only for the output of
// fetched charts: a user who writes a key twice gets an error.
import type { YamlFault } from '../toolchain/yaml.ts';
import { regionOf } from './region.ts';
import type { TreeNode } from './syntax.ts';

type Range = readonly [start: number, end: number];

/**
 * Returns the bytes with a comment in place of the overridden entries, so that every offset stays. Undefined if there are none.
 * @param isAllowedAt whether a key may be repeated on a line
 */
export function withoutOverridden(
  bytes: Uint8Array,
  faults: readonly YamlFault[],
  isAllowedAt: (line: number) => boolean,
): Uint8Array | undefined {
  const result = Buffer.from(bytes);
  for (const { start, end } of faults.filter(({ code }) => code === 'INPUT_DUPLICATE_KEY')) {
    const { text, tree, place } = regionOf(bytes, [start, end]);
    if (text !== result.toString('utf8', start, end)) continue;
    const beginsLine = (offset: number): boolean =>
      /^[ -]*$/.test(text.slice(text.lastIndexOf('\n', offset) + 1, offset));
    // A key that is repeated at the top shows a missing `---`.
    for (const [from, to] of childrenOf(tree()).flatMap(overriddenIn)) {
      const entry = text.slice(from, to);
      // An alias could refer to an anchor in the entry.
      if (!beginsLine(from) || !beginsLine(to) || /\s&\w/.test(entry) || !isAllowedAt(place(from).line))
        continue;
      const blank = entry.replaceAll(/[^\n]+/g, (line) => ' '.repeat(Buffer.byteLength(line)));
      // After a block scalar, spaces alone would become its content.
      result.write(`#${blank.slice(1)}`, start + Buffer.byteLength(text.slice(0, from)));
    }
  }
  return result.equals(bytes) ? undefined : result;
}

const childrenOf = (node: TreeNode | undefined): readonly TreeNode[] => [
  ...(node?.entries().flatMap(({ value }) => value ?? []) ?? []),
  ...(node?.items().filter((item) => item !== node) ?? []),
];

function overriddenIn(node: TreeNode): readonly Range[] {
  const entries = node.entries();
  const lasts = new Map(entries.map((entry) => [entry.key, entry]));
  const isPlain = entries.every(({ isMerge, isNoText }) => !isMerge && isNoText === undefined);
  const own = entries.flatMap((entry, index): readonly Range[] => {
    const next = entries[index + 1];
    return isPlain && next !== undefined && lasts.get(entry.key) !== entry
      ? [[entry.offset, next.offset]]
      : [];
  });
  return [...own, ...childrenOf(node).flatMap(overriddenIn)];
}
