// SPDX-License-Identifier: Apache-2.0
// Inserts invisible marks into a copy of a Helm template. The marks appear in the rendered output and show which line or action wrote each
// part, so that a finding can name its template line.

import { countLeading } from '../../../base/numbers.ts';
import type { ContextPath } from './references.ts';
import { type ScopedPart, scoped } from './scopes.ts';
import { templateParts } from './template.ts';

/** A place of a template that writes output. */
export interface Mark {
  /** The offset in the template, in UTF-16 code units. */
  readonly offset: number;
  /** True for a line of literal text, and false for an action (`{{ … }}`). */
  readonly isText: boolean;
  /** The paths that an action reads, such as `.Values.image.tag`, and the names of the definitions that it includes. */
  readonly reads: readonly ContextPath[];
  readonly includes: readonly string[];
}

/** The parts of a template outside of its definitions, or those of one definition (`define`). `text` is the whole file. */
export interface TemplateBody {
  readonly text: string;
  readonly parts: readonly ScopedPart[];
}

export type Definitions = ReadonlyMap<string, TemplateBody>;

/** A template that also writes marks, which tell where each part of its output comes from. */
export interface MarkedTemplate {
  readonly text: string;
  readonly marks: readonly Mark[];
  readonly body: TemplateBody;
  readonly definitions: Definitions;
}

const [BEGIN, END] = ['\u0001', '\u0002'];
const MARK = new RegExp(`${BEGIN}(\\d+)${END}`);

/**
 * Puts a mark before each line of text and each action: the index of its entry in `marks`, between two control characters. A `define` gets
 * no marks, because its output may be processed further, such as hashed. Undefined if the template cannot be parsed, or has such a
 * character.
 */
export function markTemplate(template: string): MarkedTemplate | undefined {
  const parts = template.includes(BEGIN) ? undefined : templateParts(template);
  if (parts === undefined) return undefined;
  const marks: Mark[] = [];
  const mark = (offset: number, action?: ScopedPart): string => {
    marks.push({
      offset,
      isText: action === undefined,
      reads: action?.reads ?? [],
      includes: action?.includes ?? [],
    });
    return `${BEGIN}${marks.length - 1}${END}`;
  };
  const all = scoped(template, parts);
  const text = all.map((part) => {
    const written = template.slice(part.start, part.end);
    if (part.definition !== undefined) return written;
    if (part.kind === 'text') return markText(template, part, mark);
    // Comments and control actions (`word` is `if`, `end` and so on) print nothing. Others get an action before them that prints the mark.
    if (part.code === '' || (part.word !== undefined && part.word !== 'block')) return written;
    return written.replace(/^\{\{(?:-\s)?\s*/, (open) => `${open}"${mark(part.start, part)}" }}{{`);
  });
  return { text: text.join(''), marks, ...bodiesIn(template, all) };
}

function markText(template: string, part: ScopedPart, mark: (offset: number) => string): string {
  const [first, last] = part.kept;
  if (first === last) return template.slice(part.start, part.end);
  let text = template.slice(part.start, first);
  for (let at = first; at < last; ) {
    const newline = template.indexOf('\n', at);
    const next = newline < 0 || newline >= last ? last : newline + 1;
    text += mark(at) + template.slice(at, next);
    at = next;
  }
  return text + template.slice(last, part.end);
}

function bodiesIn(text: string, all: readonly ScopedPart[]): Pick<MarkedTemplate, 'body' | 'definitions'> {
  const groups = Map.groupBy(all, ({ definition }) => definition);
  const named = [...groups].flatMap(([name, parts]) =>
    name === undefined ? [] : [[name, { text, parts }] as const],
  );
  return { body: { text, parts: groups.get(undefined) ?? [] }, definitions: new Map(named) };
}

/** A part of the output, up to the next one. */
export interface Segment {
  /** The offset in the output, in UTF-16 code units. */
  readonly start: number;
  /** The index of its mark. */
  readonly mark: number;
}

/** The output of a template without its marks, and the segments that they stood for. */
export interface UnmarkedOutput {
  readonly text: string;
  readonly segments: readonly Segment[];
}

/** Takes the marks out of an output. Go writes `<no value>` for a missing value, which Helm removes. */
export function unmark(output: string): UnmarkedOutput {
  const segments: Segment[] = [];
  const [before = '', ...rest] = output.replaceAll('<no value>', '').split(MARK);
  let text = before;
  for (let at = 0; at < rest.length; at += 2) {
    segments.push({ start: text.length, mark: Number(rest[at]) });
    text += rest[at + 1] ?? '';
  }
  return { text, segments };
}

/** The index of the last item that begins at or before `offset`; -1 if there is none. */
export const indexAt = (items: readonly { readonly start: number }[], offset: number): number =>
  countLeading(items, ({ start }) => start <= offset) - 1;
