// SPDX-License-Identifier: Apache-2.0
// Notes unquoted values that Kubernetes reads differently than many authors expect, such as `no` (false) and `010` (8). The manifest is
// valid, so these are remarks and not errors.

import { escapeStep } from '../../../base/json/pointer.ts';
import type { Remark } from '../document.ts';
import { regionOf } from '../region.ts';
import type { TreeNode } from '../syntax.ts';

/** Unquoted words that are booleans in YAML 1.1, but text in YAML 1.2. */
const WORDS = '[yYnN]|[yY]es|YES|[nN]o|NO|[oO]n|ON|[oO]ff|OFF';
const WORD = new RegExp(`^(?:${WORDS})$`);
const OCTAL = /^[-+]?0[0-7_]*[0-7]$/;
/** The modes of files in a volume are meant to be octal. */
const FILE_MODE = /\/(?:defaultMode|items\/\d+\/mode)$/;
/**
 * Matches every text that may need a remark. Other texts are not parsed with npm's yaml, which saves time. A word with another word before
 * or after it on its line is only a part of a value.
 */
const MAYBE = new RegExp(
  `(?:^|[\\s,[{:&!-])(?:(?:${WORDS})(?! [A-Za-z])(?<! [A-Za-z]{1,30} [A-Za-z]{1,3})|[-+]?0[0-7_]+|[-+]?\\d[0-9a-fA-FxobXOB_.eE+-]*:)(?=$|[\\s,\\]}:])`,
  'm',
);

/** Remarks on values that YAML 1.1 reads as booleans or octal numbers. The messages do not quote numbers, which may come from a Secret. */
export function remarksOn(
  bytes: Uint8Array,
  range: readonly [start: number, end: number],
): readonly Remark[] {
  const region = regionOf(bytes, range);
  const root = MAYBE.test(region.text) ? region.tree() : undefined;
  const remarks: Remark[] = [];
  if (root !== undefined) remark(root, '', remarks);
  return remarks;
}

function remark(node: TreeNode, pointer: string, into: Remark[]): void {
  const { written, value } = node;
  if (written !== undefined && typeof value !== 'string') {
    if (WORD.test(written))
      into.push({
        pointer,
        message: `${JSON.stringify(written)} is read as ${value}`,
        hint: `write ${value}, or quote it if it is text`,
      });
    else if (OCTAL.test(written) && !FILE_MODE.test(pointer))
      into.push({
        pointer,
        message: 'a number that begins with 0 is read as an octal',
        hint: 'write the decimal number, or quote it if it is text',
      });
  }
  node.items().forEach((item, index) => {
    remark(item, `${pointer}/${index}`, into);
  });
  for (const entry of node.entries()) {
    const at = `${pointer}/${escapeStep(entry.key)}`;
    if (entry.key !== entry.written && !entry.isMerge)
      into.push({
        pointer: at,
        message: `key ${JSON.stringify(entry.written)} is read as ${JSON.stringify(entry.key)}`,
        hint: 'quote it',
      });
    if (entry.value !== undefined) remark(entry.value, at, into);
  }
}
