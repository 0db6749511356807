// SPDX-License-Identifier: Apache-2.0
// The layout of `countersign status`: blocks of labelled rows under a heading. All untrusted text passes through `wrap`, which escapes it.
import { BOLD, DIM, type Paint } from '../output/text/paint.ts';
import { wrap } from '../output/text/wrap.ts';

const LABEL = 11;

/** One row: a label of `LABEL` characters, and text that wraps in the column beside it. */
export type Entry = readonly [label: string, text: string, colour?: number];
export type Block = readonly [heading: string, entries: readonly Entry[]];

/** The rows of the first few items of a list, and how many are left. */
export const someOf = <Item>(
  items: readonly Item[],
  entries: (item: Item) => readonly Entry[],
  most = 5,
): readonly Entry[] => [
  ...items.slice(0, most).flatMap(entries),
  ...(items.length > most
    ? [['', `… and ${items.length - most} more; --format json lists all`] as const]
    : []),
];

export function blocksText(blocks: readonly Block[], paint: Paint): string {
  const linesOf = ([label, text, colour = DIM]: Entry): readonly string[] =>
    wrap(text, LABEL + 2, 2).map((line, index) =>
      index === 0 && label !== '' ? `  ${paint(colour, label.padEnd(LABEL))}${line.slice(LABEL + 2)}` : line,
    );
  const blockText = ([heading, entries]: Block): string =>
    [...wrap(heading, 0).map((line) => paint(BOLD, line)), ...entries.flatMap(linesOf)].join('\n');
  return `${blocks.map(blockText).join('\n\n')}\n`;
}
