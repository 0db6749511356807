// SPDX-License-Identifier: Apache-2.0
// Splits a Helm template into literal text and actions (`{{ … }}`), for tracing findings.

/** Text or an action of a Go template, from `start` up to `end`. */
export interface TemplatePart {
  readonly kind: 'text' | 'action';
  readonly start: number;
  readonly end: number;
  /** The part of the text that is left after actions such as `{{-` removed white space around them. */
  readonly kept: readonly [start: number, end: number];
  /** The content of an action without its braces; empty for text and for comments. */
  readonly code: string;
}

const OPEN = '{{';
/** One action with its braces. Quoted text and comments may contain braces. */
const ACTION =
  /\{\{(-(?=\s))?\s*(\/\*[\s\S]*?\*\/|(?:"(?:\\.|[^"\\])*"|`[^`]*`|'(?:\\.|[^'\\])*'|[^"'`}]|\}(?!\}))*?)(\s-)?\}\}/y;

/**
 * Splits a template into text and actions, in their order. Undefined for a template that Go would not accept either.
 * @see https://pkg.go.dev/text/template#hdr-Text_and_spaces
 */
export function templateParts(template: string): readonly TemplatePart[] | undefined {
  const parts: TemplatePart[] = [];
  let isTrimmed = false;
  for (let at = 0; at < template.length; ) {
    const open = template.indexOf(OPEN, at);
    ACTION.lastIndex = open;
    const action = open < 0 ? undefined : ACTION.exec(template);
    if (action === null) return undefined;
    const end = open < 0 ? template.length : open;
    const kept = keptOf(template, [at, end], [isTrimmed, action?.[1] !== undefined]);
    if (end > at) parts.push({ kind: 'text', start: at, end, kept, code: '' });
    at = end;
    if (action === undefined) continue;
    at = end + action[0].length;
    const code = (action[2] ?? '').startsWith('/*') ? '' : (action[2] ?? '').trim();
    parts.push({ kind: 'action', start: end, end: at, kept: [end, at], code });
    isTrimmed = action[3] !== undefined;
  }
  return parts;
}

const isSpace = (character: string | undefined): boolean =>
  character !== undefined && ' \t\r\n'.includes(character);

function keptOf(
  template: string,
  [start, end]: readonly [number, number],
  [before, after]: readonly [boolean, boolean],
): readonly [number, number] {
  let [first, last] = [start, end];
  while (before && first < last && isSpace(template[first])) first++;
  while (after && last > first && isSpace(template[last - 1])) last--;
  return [first, last];
}
