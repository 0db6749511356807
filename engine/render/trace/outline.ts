// SPDX-License-Identifier: Apache-2.0
// Reads from the text of a Helm template which value fills which field. The output cannot tell this for a field that is missing because its
// value is empty, nor for a field that a `define` has written.
import type { Definitions, TemplateBody } from './marks.ts';
import { valueRead, valuesIn } from './reads.ts';
import { type ContextPath, ELEMENT } from './references.ts';
import type { ScopedPart } from './scopes.ts';
import type { TraceStep } from './steps.ts';

/** A key or list item that a template may write. */
export interface OutlineField {
  readonly key: string;
  readonly indent: number;
  /** The fields that contain it, the outermost first. */
  readonly above: readonly OutlineField[];
  /** The offset of the field's line in the template. For a field inside a `define`, this is the line with the `include`. */
  readonly line: number;
  /** The actions that write its value, and the `with` or `if` right before it. */
  readonly actions: ScopedPart[];
  readonly condition: ScopedPart | undefined;
  /** The `name` of an item as it is written, with its actions. */
  name?: string;
  hasFields?: true;
}

const ITEM = '-';
const KEY = /^( *)(- +)?([\w./-]+):(?=\s|$)/gm;
const INDENT = /\bn?indent\s+(\d+)/;
/** Definitions may include each other many times, so the work has a limit. */
const [DEPTH_MAX, PARTS_MAX] = [6, 20_000];

const lineStart = (text: string, offset: number): number => text.lastIndexOf('\n', offset - 1) + 1;

/** All fields that a template may write, whatever its conditions say, also through the definitions that it includes. */
export function outlineOf(template: TemplateBody, definitions: Definitions): readonly OutlineField[] {
  const fields: OutlineField[] = [];
  let open: OutlineField[] = [];
  let condition: ScopedPart | undefined;
  let count = 0;
  const enter = (key: string, indent: number, line: number): void => {
    // The dashes of a list may be as far left as its key.
    open = open.filter(
      (one) => one.indent < indent || (one.indent === indent && key === ITEM && one.key !== ITEM),
    );
    const [field, parent] = [{ key, indent, above: open, line, actions: [], condition }, open.at(-1)];
    if (parent !== undefined) parent.hasFields = true;
    [open, condition] = [[...open, field], undefined];
    fields.push(field);
  };
  const readKeys = (
    text: string,
    { start, end }: ScopedPart,
    shift: number,
    line: number | undefined,
  ): void => {
    for (const { index, 1: spaces = '', 2: dash = '', 3: key = '' } of text.slice(start, end).matchAll(KEY)) {
      const [at, indent] = [start + index, shift + spaces.length];
      if (at !== 0 && text[at - 1] !== '\n') continue;
      if (dash !== '') enter(ITEM, indent, line ?? at);
      enter(key, indent + dash.length, line ?? at);
      const item = open.at(-2);
      if (key === 'name' && item?.key === ITEM) item.name = /:(.*)/.exec(text.slice(at, at + 300))?.[1] ?? '';
    }
  };
  const read = ({ text, parts }: TemplateBody, shift: number, depth: number, line?: number): void => {
    for (const part of parts) {
      if (++count > PARTS_MAX || depth > DEPTH_MAX) return;
      if (part.kind === 'text') readKeys(text, part, shift, line);
      else if (part.word !== undefined) condition = /^(?:with|if)$/.test(part.word) ? part : undefined;
      else if (part.code !== '') {
        const stated = INDENT.exec(part.code)?.[1];
        const indent = shift + Number(stated ?? 0);
        if (stated !== undefined) open = open.filter((one) => one.indent <= indent);
        const holder = stated === undefined ? open.at(-1) : open.findLast((one) => one.indent < indent);
        holder?.actions.push(part);
        for (const body of part.includes.flatMap((name) => definitions.get(name) ?? []))
          read(body, indent, depth + 1, line ?? lineStart(text, part.start));
      }
    }
  };
  read(template, 0, 0);
  return fields;
}

/** A field of the output, which may be missing. */
export interface WantedField {
  readonly steps: readonly TraceStep[];
  /** How many of the steps exist, and the offset in the template that wrote the last of these. */
  readonly written: number;
  readonly offset: number;
}

/** The value that fills a field, and how many of the steps lead to the place at which it is printed. */
export function valueInOutline(
  { fields, text }: { readonly fields: readonly OutlineField[]; readonly text: string },
  { steps, written, offset }: WantedField,
  definitions: Definitions,
): { readonly path: ContextPath; readonly depth: number } | undefined {
  const line = lineStart(text, offset);
  const found = fields.flatMap((field) => {
    if (field.key !== steps[field.above.length]?.key) return [];
    const way = [...field.above, field];
    const isHere =
      way[Math.min(written, way.length) - 1]?.line === line &&
      way.every((one, at) => fits(one, steps[at])) &&
      steps.slice(way.length).every(({ name }) => name === undefined);
    const path = isHere ? valueOfField(field, definitions) : undefined;
    const letters = way.flatMap(({ name = '' }) => literalsOf(name)).join('').length;
    return path === undefined ? [] : [{ path, depth: way.length, letters }];
  });
  // A name that is written out counts before one that an action prints.
  return found.toSorted((a, b) => b.letters - a.letters || b.depth - a.depth)[0];
}

const literalsOf = (name: string): readonly string[] =>
  name
    .split(/\{\{.*?\}\}/)
    .map((one) => one.replaceAll(/["']|\s#.*/g, '').trim())
    .filter((one) => one !== '');

function fits({ key, name = '' }: OutlineField, step: TraceStep | undefined): boolean {
  if (key !== ITEM) return key === step?.key;
  if (step === undefined || !/^\d+$/.test(step.key)) return false;
  const { name: own } = step;
  if (own === undefined) return true;
  return literalsOf(name).every((one) => (name.includes('{{') ? own.includes(one) : own === one));
}

/** Among several values, the one that is named like the field counts. */
function valueOfField(
  { key, actions, condition, hasFields }: OutlineField,
  definitions: Definitions,
): ContextPath | undefined {
  const own = valuesIn(actions, hasFields ? new Map() : definitions);
  const all = own.length === 0 && actions.length > 0 && condition ? valuesIn([condition], new Map()) : own;
  if (all.some((path) => path.includes(ELEMENT))) return undefined;
  const named = all.filter((path) => path.at(-1)?.toLowerCase().endsWith(key.toLowerCase()));
  // The more specific value overrides a common one.
  const [longest] = named.toSorted((a, b) => b.length - a.length);
  return longest ?? (hasFields ? undefined : valueRead(actions, definitions));
}
