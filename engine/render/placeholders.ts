// SPDX-License-Identifier: Apache-2.0
// Writes placeholders into a rendered stream, where two renderings differ in a way that a set can leave open (engine/record/unpinned.ts).
// Each approver and the pipeline then compute the same set digest. All lines keep their numbers.
import { at, isRecord } from '../../base/json/fields.ts';
import { pointerOf } from '../../base/json/pointer.ts';
import { type Document, positionsAlong, type Source } from '../manifest/index.ts';
import { parseExact } from '../record/canonical.ts';
import { isSecret } from '../record/secret.ts';
import { fitsUnpinned, RANDOM_NAME, UNPINNED } from '../record/unpinned.ts';

/** One path at which two renderings of an object differ. */
interface Variation {
  readonly steps: readonly string[];
  readonly first: unknown;
  readonly second: unknown;
}

/** A text of the stream, and the placeholder to write instead. */
export interface Replacement {
  readonly document: Document;
  readonly pointer: string;
  readonly text: string;
  readonly placeholder: string;
}

function variationsOf(first: unknown, second: unknown, steps: readonly string[]): readonly Variation[] {
  if (Array.isArray(first) && Array.isArray(second) && first.length === second.length)
    return first.flatMap((item, index) => variationsOf(item, second[index], [...steps, String(index)]));
  if (isRecord(first) && isRecord(second))
    return Object.keys({ ...first, ...second }).flatMap((key) =>
      variationsOf(at(first, key), at(second, key), [...steps, key]),
    );
  return first === second ? [] : [{ steps, first, second }];
}

/** A set has only the keys of a Secret, so its values may differ. */
const isSecretValue = ({ steps: [field, ...rest], first, second }: Variation): boolean =>
  (field === 'data' || field === 'stringData') &&
  rest.length === 1 &&
  first !== undefined &&
  second !== undefined;

/** Compares two renderings of an object. Returns the values that may be unpinned, and the pointers of all other differences. */
export function compareRenderings(
  document: Document,
  other: Document,
): { readonly replacements: readonly Replacement[]; readonly unstable: readonly string[] } {
  const { value } = document;
  const variations = variationsOf(parseExact(document.json), parseExact(other.json), []).filter(
    (one) => !(isSecret(value) && isSecretValue(one)),
  );
  const { open = [], unstable = [] } = Object.groupBy(variations, ({ steps, first, second }) =>
    fitsUnpinned(value, steps, first) && fitsUnpinned(value, steps, second) ? 'open' : 'unstable',
  );
  return {
    replacements: open.map(({ steps, first }) => ({
      document,
      pointer: pointerOf(steps),
      text: String(first).trim(),
      placeholder: UNPINNED,
    })),
    unstable: unstable.map(({ steps }) => pointerOf(steps)),
  };
}

/** Renames a test hook after the words that both of its names begin with, so that a waiver can name it. */
export function renaming(document: Document, other: Document): Replacement {
  const [name = '', otherName = ''] = [document.id?.name, other.id?.name];
  const [words, otherWords] = [name.split('-'), otherName.split('-')];
  const same = words.slice(0, -1);
  const end = same.findIndex((word, index) => word !== otherWords[index]);
  const prefix = same.slice(0, end < 0 ? undefined : end).map((word) => `${word}-`);
  // A plain scalar of YAML cannot begin with `%`.
  return {
    document,
    pointer: '/metadata/name',
    text: name,
    placeholder: `${prefix.join('') || 'test-'}${RANDOM_NAME}`,
  };
}

/** Returns the stream with its placeholders. A text that is not written literally at its place stays as it is. */
export function withPlaceholders(source: Source, replacements: readonly Replacement[]): Source {
  if (replacements.length === 0) return source;
  const lines = Buffer.from(source.bytes).toString().split('\n');
  const placed = replacements.flatMap((one) => {
    const place = positionsAlong(source, one.document, one.pointer)?.at(-1)?.value;
    return place === undefined ? [] : [{ ...one, ...place }];
  });
  // From right to left, so that a replacement does not move the next one on its line.
  for (const { line, column, text, placeholder } of placed.sort((a, b) => b.column - a.column)) {
    const own = lines[line - 1] ?? '';
    const [index, start] = /^[|>]/.test(own.slice(column - 1)) ? [line, 0] : [line - 1, column - 1];
    const old = lines[index] ?? '';
    lines[index] = old.slice(0, start) + old.slice(start).replace(text, () => placeholder);
  }
  return { ...source, bytes: Buffer.from(lines.join('\n')), printed: source.bytes };
}
