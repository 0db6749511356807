// SPDX-License-Identifier: Apache-2.0
// Writes a resolved Project as YAML, with the file and line of each value as a comment. The text is a valid Project with the same digests.
import { oneLine } from '../../../base/escape/log.ts';
import { isRecord } from '../../../base/json/fields.ts';
import { escapeStep } from '../../../base/json/pointer.ts';
import { lineOf } from '../file.ts';
import type { ResolvedProject } from './resolve.ts';

/** The keys that come first in a mapping, because they say what it is. The reader has sorted all keys by name. */
const FIRST = 'apiVersion kind name role reason to tier cluster namespaces start count from'.split(' ');
const rank = (key: string): number => (FIRST.includes(key) ? FIRST.indexOf(key) : FIRST.length);

export function projectText({ stated, originOf }: ResolvedProject): string {
  const lineAt = (pointer: string): string => oneLine(lineOf(originOf(pointer)));

  /** The lines of a value below its key or dash. A list of plain values takes one line, if they all come from one. */
  function linesOf(head: string, value: unknown, pointer: string): readonly string[] {
    const children = childrenOf(value).map(([key, child]) => ({
      key,
      child,
      at: `${pointer}/${escapeStep(key)}`,
    }));
    const line = (text: string, at: string): readonly string[] => [`${head} ${text}  # ${lineAt(at)}`];
    const [first] = children;
    if (first === undefined) return line(scalar(value), pointer);
    const isList = Array.isArray(value);
    if (
      isList &&
      children.every(({ child, at }) => typeof child !== 'object' && lineAt(at) === lineAt(first.at))
    )
      return line(`[${value.map(scalar).join(', ')}]`, first.at);
    const [top = '', ...rest] = children.flatMap(({ key, child, at }) =>
      linesOf(isList ? '-' : `${scalar(key)}:`, child, at),
    );
    const indented = (lines: readonly string[]): readonly string[] => lines.map((one) => `  ${one}`);
    return head === '-' ? [`- ${top}`, ...indented(rest)] : [head, ...indented([top, ...rest])];
  }

  const lines = childrenOf(stated).flatMap(([key, value]) => linesOf(`${key}:`, value, `/${key}`));
  return `${lines.join('\n')}\n`;
}

function childrenOf(value: unknown): readonly (readonly [string, unknown])[] {
  if (Array.isArray(value)) return Object.entries(value);
  return isRecord(value) ? Object.entries(value).sort(([a], [b]) => rank(a) - rank(b)) : [];
}

/** A text that YAML 1.1 reads as itself without quotes: a word, a name, a path or a duration. */
const PLAIN = /^(?!(?:y|n|yes|no|on|off|true|false|null)$)(?:[a-z][-\w./]*|\d+[smhd])$/i;

const scalar = (value: unknown): string =>
  typeof value === 'string' && PLAIN.test(value)
    ? value
    : JSON.stringify(value).replace(
        /[\x7f-\x9f\u2028\u2029\ufeff]/g,
        (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
      );
