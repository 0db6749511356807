// SPDX-License-Identifier: Apache-2.0
// Turns the difference between a manifest's value and its fixed value into minimal edits of the YAML or JSON text. Comments and formatting
// around the changed values survive.
import { isDeepStrictEqual } from 'node:util';
import { isObject, type JsonObject, type JsonValue } from '../manifest/document.ts';
import { addToFlow, removeFromFlow, replaceInFlow } from './flow.ts';
import { fieldNamed, type LayoutField, type LayoutNode } from './layout.ts';
import { FixRefusal } from './refusal.ts';
import {
  blockLines,
  indented,
  indentOf,
  inlineText,
  isFilled,
  isFirstOnLine,
  lineEnd,
  type StyledText,
  type TextEdit,
} from './style.ts';

/**
 * The edits after which `node` (a value with its offsets in the text) has the value `after` instead of `before`. `isFlow` marks collections
 * in brackets, whose edits are in flow.ts.
 * @throws {FixRefusal} if the text is laid out in a way that these edits do not cover
 */
export function editsOf(
  node: LayoutNode,
  before: JsonValue,
  after: JsonValue,
  source: StyledText,
): readonly TextEdit[] {
  if (before === after) return [];
  if (node.kind === 'map' && isObject(before) && isObject(after) && areBothFilled(before, after))
    return fieldsEdits(node, before, after, source);
  if (node.kind === 'seq' && Array.isArray(before) && Array.isArray(after) && areBothFilled(before, after))
    return itemsEdits(node, before, after, source);
  if (isDeepStrictEqual(before, after)) return [];
  throw new FixRefusal('the whole document would be replaced: write it anew by hand');
}

/** Whether a collection has content before and after the fix. Otherwise it is rewritten as a whole. */
const areBothFilled = (before: object, after: object): boolean =>
  Object.keys(before).length > 0 && Object.keys(after).length > 0;

/** Changes or removes the written fields of a mapping, then appends new ones. An unchanged field from a merge key (`<<`) gets no edit. */
function fieldsEdits(
  node: LayoutNode,
  before: JsonObject,
  after: JsonObject,
  source: StyledText,
): readonly TextEdit[] {
  const existing = Object.keys(before).flatMap((key) => {
    const field = fieldNamed(node, key);
    if (field === undefined) return [];
    const next = Object.hasOwn(after, key) ? after[key] : undefined;
    if (next === undefined)
      return node.isFlow ? removeFromFlow(node.fields, field) : [withoutField(node, field, source)];
    return fieldEdits(
      field,
      { before: before[key] ?? null, after: next },
      { sheet: source, isFlow: node.isFlow },
    );
  });
  const added = Object.entries(after).filter(
    ([key, value]) => fieldNamed(node, key) === undefined && !isDeepStrictEqual(before[key], value),
  );
  if (added.length === 0) return existing;
  const value = Object.fromEntries(added);
  return [...existing, ...(node.isFlow ? addToFlow(node, value, source) : [addedBelow(node, value, source)])];
}

interface Difference {
  readonly before: JsonValue;
  readonly after: JsonValue;
}

interface EditContext {
  readonly sheet: StyledText;
  readonly isFlow: boolean;
}

/** Whether the parts of a value can be changed one by one. */
function isSameKind({ kind }: LayoutNode, { before, after }: Difference): boolean {
  if (kind === 'map') return isObject(before) && isObject(after) && areBothFilled(before, after);
  return kind === 'seq' && Array.isArray(before) && Array.isArray(after) && areBothFilled(before, after);
}

/** Changes one field's value: inside it if it stays the same kind of collection, and otherwise by replacing all after the colon. */
function fieldEdits(
  field: LayoutField,
  difference: Difference,
  { sheet: source, isFlow }: EditContext,
): readonly TextEdit[] {
  const { before, after } = difference;
  const { value } = field;
  if (isDeepStrictEqual(before, after)) return [];
  if (value !== undefined && isSameKind(value, difference)) return editsOf(value, before, after, source);
  if (isFlow) return replaceInFlow(value, after, source);
  if (value !== undefined && isBlockText(value, after, source)) return [replacedBlock(value, after, source)];
  const colon = source.text.indexOf(':', field.keyEnd) + 1;
  const end = Math.max(value?.end ?? colon, colon);
  if (!isFilled(after)) return [replacedScalar({ start: colon, end, value }, after, source)];
  // A comment on the line of the key stays there, so the new lines begin after it.
  const indent = indentOf(source.text, field.start);
  const below = Array.isArray(after) && !source.isDashIndented ? indent : indent + source.step;
  const lines = blockLines(after, source).map((line) => source.eol + indented(line, below));
  const until = lineEnd(source.text, end);
  return [
    { start: colon, end, text: '' },
    { start: until, end: until, text: lines.join('') },
  ];
}

/** The edit that replaces the value after a colon with a scalar. A string keeps its style of quotes. */
function replacedScalar(
  {
    start,
    end,
    value,
  }: { readonly start: number; readonly end: number; readonly value: LayoutNode | undefined },
  after: JsonValue,
  source: StyledText,
): TextEdit {
  const text = quotedAs(value?.quote ?? '', after, source);
  const isInPlace = value !== undefined && value.kind === 'scalar' && value.end > value.start;
  return isInPlace ? { start: value.start, end, text } : { start, end, text: ` ${text}` };
}

/** Whether a text of several lines replaces one that is written below a `|`. */
const isBlockText = ({ kind, start }: LayoutNode, after: JsonValue, { text }: StyledText): after is string =>
  kind === 'scalar' && text[start] === '|' && typeof after === 'string' && after.includes('\n');

/** Replaces the lines below a `|`, with the same indentation. */
function replacedBlock(node: LayoutNode, after: string, { text, eol }: StyledText): TextEdit {
  const start = lineEnd(text, node.start);
  const before = text.slice(start, node.end).replace(/(?:\r?\n *)+$/, '');
  const indent = /\n( *)\S/.exec(before)?.[1] ?? '';
  const lines = after.replace(/\n+$/, '').split('\n');
  return {
    start,
    end: start + before.length,
    text: lines.map((line) => eol + indented(line, indent)).join(''),
  };
}

function quotedAs(quote: '"' | "'" | '', value: JsonValue, source: StyledText): string {
  if (typeof value !== 'string' || quote === '' || value.includes('\n')) return inlineText(value, source);
  return quote === '"' ? JSON.stringify(value) : `'${value.replaceAll("'", "''")}'`;
}

/** New fields below the last one of a block mapping, or new items below the last one of a list. */
function addedBelow(node: LayoutNode, value: JsonValue, source: StyledText): TextEdit {
  const { text, eol } = source;
  const indent = indentOf(text, node.start);
  const at = lineEnd(text, node.end);
  const lines = blockLines(value, source).map((line) => eol + indented(line, indent));
  return { start: at, end: at, text: lines.join('') };
}

/** Removes the lines of a field. The first field of a list item shares its line with a dash, so the next field moves up. */
function withoutField({ fields }: LayoutNode, field: LayoutField, { text }: StyledText): TextEdit {
  const end = field.value?.end ?? field.keyEnd;
  if (isFirstOnLine(text, field.start)) return withoutLines(text, field.start, end);
  const next = fields[fields.indexOf(field) + 1];
  if (next === undefined) throw new FixRefusal('the fix would leave an empty list item: remove it by hand');
  return { start: field.start, end: next.start, text: '' };
}

function withoutLines(text: string, start: number, end: number): TextEdit {
  const before = text.lastIndexOf('\n', start - 1);
  const until = lineEnd(text, end);
  if (before < 0) return { start: 0, end: text.indexOf('\n', until) + 1, text: '' };
  return { start: text[before - 1] === '\r' ? before - 1 : before, end: until, text: '' };
}

function itemsEdits(
  node: LayoutNode,
  before: readonly JsonValue[],
  after: readonly JsonValue[],
  source: StyledText,
): readonly TextEdit[] {
  const { isFlow, items } = node;
  // Equal items at both ends stay. The items between them are changed pairwise, and any surplus is removed or inserted.
  const head = sameAtStart(before, after);
  const tail = sameAtStart(before.slice(head).reverse(), after.slice(head).reverse());
  const [old, fresh] = [before.slice(head, before.length - tail), after.slice(head, after.length - tail)];
  const edits = old.flatMap((item, index) => {
    const written = items[head + index];
    const next = fresh[index];
    if (written === undefined)
      throw new FixRefusal('the list is laid out in an unusual way: change it by hand');
    if (next !== undefined)
      return itemEdits(written, { before: item, after: next }, { sheet: source, isFlow });
    return isFlow ? removeFromFlow(items, written) : [withoutLines(source.text, written.start, written.end)];
  });
  const added = fresh.slice(old.length);
  if (added.length === 0) return edits;
  if (tail > 0)
    return [...edits, insertedBefore(items[before.length - tail], added, { sheet: source, isFlow })];
  return [...edits, ...(isFlow ? addToFlow(node, added, source) : [addedBelow(node, added, source)])];
}

function sameAtStart(a: readonly JsonValue[], b: readonly JsonValue[]): number {
  const end = Math.min(a.length, b.length);
  for (let index = 0; index < end; index++) if (!isDeepStrictEqual(a[index], b[index])) return index;
  return end;
}

/** Changes one list item, like `fieldEdits`. The first new line follows the item's dash, so only the later lines are indented. */
function itemEdits(
  written: LayoutNode,
  difference: Difference,
  { sheet: source, isFlow }: EditContext,
): readonly TextEdit[] {
  const { before, after } = difference;
  if (isSameKind(written, difference)) return editsOf(written, before, after, source);
  if (isFlow) return replaceInFlow(written, after, source);
  if (isBlockText(written, after, source)) return [replacedBlock(written, after, source)];
  const indent = indentOf(source.text, written.start);
  const text = isFilled(after)
    ? blockLines(after, source)
        .map((line, index) => (index === 0 ? line : source.eol + indented(line, indent)))
        .join('')
    : quotedAs(written.quote, after, source);
  return [{ start: written.start, end: written.end, text }];
}

function insertedBefore(
  next: LayoutNode | undefined,
  added: readonly JsonValue[],
  { sheet: source, isFlow }: EditContext,
): TextEdit {
  if (next === undefined) throw new FixRefusal('the list is laid out in an unusual way: change it by hand');
  const { text, eol } = source;
  if (isFlow) {
    const own = added.map((item) => `${inlineText(item, source)}, `).join('');
    return { start: next.start, end: next.start, text: own };
  }
  const begin = text.lastIndexOf('\n', next.start - 1) + 1;
  const indent = /^[ \t]*/.exec(text.slice(begin))?.[0] ?? '';
  const lines = blockLines(added, source).map((line) => indented(line, indent) + eol);
  return { start: begin, end: begin, text: lines.join('') };
}
