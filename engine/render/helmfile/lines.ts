// SPDX-License-Identifier: Apache-2.0
// Finds the line of a template that a line of its output came from, so that errors and findings point to the user's file.
import type { ToPlace } from './entry.ts';

/** A text in a file of the user. `line` is the line on which it begins. */
export interface Passage {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

/** How far a search looks back and ahead, in lines. */
const REACH = 1_000;

/** Places the lines of `output` in its template. A line that an action printed gets the place of the last line that was found. */
export function placesIn({ file, line: first, text }: Passage, output = text): ToPlace {
  let lines: readonly number[] | undefined;
  return (line, column) => {
    if (output === text) return { file, line: first + line - 1, column };
    lines ??= align(text.split('\n'), output.split('\n'));
    return { file, line: first + (lines[line - 1] ?? 0), column };
  };
}

/** Each line is looked for after the last one that was found, and then before it, since a loop repeats lines. */
function align(template: readonly string[], output: readonly string[]): readonly number[] {
  const starts = template.map((line) => line.split('{{')[0] ?? '');
  let last = -1;
  return output.map((line) => {
    const isSource = (index: number): boolean => {
      const start = starts[index] ?? '';
      return /[^\s-]/.test(start) && (start === template[index] ? start === line : line.startsWith(start));
    };
    const ahead = Array.from(
      { length: Math.min(REACH, template.length - last - 1) },
      (_, step) => last + 1 + step,
    );
    const behind = Array.from({ length: Math.min(REACH, last + 1) }, (_, step) => last - step);
    last = ahead.find(isSource) ?? behind.find(isSource) ?? last;
    return Math.max(last, 0);
  });
}

/** Splits a text at its `---` lines. */
export function documentsIn({ file, line, text }: Passage): readonly Passage[] {
  let next = line;
  return text.split(/^---[ \t]*(?:#.*)?\r?(?:\n|$)/m).map((one) => {
    const passage = { file, line: next, text: one };
    next += one.split('\n').length;
    return passage;
  });
}
