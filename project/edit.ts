// SPDX-License-Identifier: Apache-2.0
// Edits the text of a Project for commands such as `protect` and `install`. Lines that the edit does not concern keep their bytes.
import { isDeepStrictEqual } from 'node:util';
import { commonLines } from '../base/diff.ts';
import { type Project, readProject } from '../engine/config/project.ts';
import { type Document, npmYaml } from '../engine/manifest/npm_yaml.ts';
import { openYamlReader } from '../engine/toolchain/yaml.ts';
import { readSource } from './files/read.ts';
import { findInstallation } from './installation.ts';
import { isThere } from './project.ts';
import { surroundingsOf } from './surroundings.ts';

/** The text of a Project before and after an edit. `before` is empty for a new file. */
export interface ProjectEdit {
  readonly before: string;
  readonly after: string;
  /** The Project of `after`. Its paths are not resolved. */
  readonly project: Project;
}

const NEW_PROJECT = 'apiVersion: countersign.dev/v1alpha1\nkind: Project\n';
const BOM = '\ufeff';
const MAX_COMPARISONS = 16_000_000;

/**
 * Applies an edit to the Project in a file, or to an empty Project if the file is missing. It writes nothing.
 * @throws {EngineError} INPUT_UNREADABLE | PROJECT_SYNTAX | PROJECT_SCHEMA if the file or the result is not a valid Project
 */
export function editProject(file: string, edit: (document: Document) => void): ProjectEdit {
  const reader = openYamlReader(findInstallation().toolchain);
  const source = isThere(file) ? readSource(file) : undefined;
  const surroundings = surroundingsOf(file, reader);
  if (source !== undefined) readProject(source, reader, surroundings);
  const before = Buffer.from(source?.bytes ?? []).toString();
  const bom = before.startsWith(BOM) ? BOM : '';
  const text = source === undefined ? NEW_PROJECT : before.slice(bom.length);
  const after = bom + edited(text, edit);
  const name = after === before ? file : `${file} (as edited)`;
  return { before, after, project: readProject({ name, bytes: Buffer.from(after) }, reader, surroundings) };
}

/** The printer of `yaml` changes spaces and line breaks. So only the difference between two printed texts is carried into the original. */
function edited(text: string, edit: (document: Document) => void): string {
  const document = parsed(text);
  const value: unknown = document.toJS();
  const original = text.replace(/\r?\n$/, '').split(/\r?\n/);
  const { style, lines: printed } = closestPrint(document, original);
  edit(document);
  const wanted: unknown = document.toJS();
  if (isDeepStrictEqual(value, wanted)) return text;
  const changed = linesOf(document, style);
  const end = text.includes('\r\n') ? '\r\n' : '\n';
  const merged = merge(printed, original, changed).join(end) + end;
  const check = parsed(merged);
  const isRight = check.errors.length === 0 && isDeepStrictEqual(check.toJS(), wanted);
  return isRight ? merged : changed.join(end) + end;
}

// Kubernetes reads YAML 1.1, in which a name such as `no` needs quotes.
const parsed = (text: string): Document => npmYaml().parseDocument(text, { compat: 'yaml-1.1', merge: true });

interface Style {
  readonly indent: number;
  readonly indentSeq: boolean;
}

const STYLES: readonly Style[] = [2, 4, 3].flatMap((indent) =>
  [true, false].map((indentSeq) => ({ indent, indentSeq })),
);

const linesOf = (document: Document, style: Style): readonly string[] =>
  document
    .toString({ ...style, lineWidth: 0, flowCollectionPadding: false })
    .replace(/\r?\n$/, '')
    .split(/\r?\n/);

/** Prints the document with the indentation that matches the most lines of the original. */
function closestPrint(
  document: Document,
  original: readonly string[],
): { readonly style: Style; readonly lines: readonly string[] } {
  return STYLES.map((style) => {
    const lines = linesOf(document, style);
    return { style, lines, matches: pairsOf(lines, original).size };
  }).reduce((best, one) => (one.matches > best.matches ? one : best));
}

/** A line without the spaces that the printer may change. The indentation of a comment has no meaning. */
const essence = (line: string): string => line.replace(/^\s+(?=#|$)/, '').replace(/(?<=\S)\s+/g, '');

const pairsOf = (base: readonly string[], other: readonly string[]): ReadonlyMap<number, number> =>
  new Map(commonLines(base.map(essence), other.map(essence), MAX_COMPARISONS));

/** A three-way merge: the lines of `changed`, in which each part of `base` that the edit left alone is written as in `original`. */
function merge(
  base: readonly string[],
  original: readonly string[],
  changed: readonly string[],
): readonly string[] {
  const inChanged = new Map(commonLines(base, changed, MAX_COMPARISONS));
  const lines: string[] = [];
  let done = 0;
  const restore = (from: number, to: number, own: readonly string[]): void => {
    const start = inChanged.get(from) ?? done;
    if (!base.slice(from, to).every((_, index) => inChanged.get(from + index) === start + index)) return;
    lines.push(...changed.slice(done, start), ...own);
    done = start + to - from;
  };
  // A part is a line that the printer keeps, or the lines between two of them, such as a list that it puts on one line.
  let [b, o] = [0, 0];
  for (const [nextB, nextO] of pairsOf(base, original)) {
    restore(b, nextB, original.slice(o, nextO));
    restore(nextB, nextB + 1, original.slice(nextO, nextO + 1));
    [b, o] = [nextB + 1, nextO + 1];
  }
  restore(b, base.length, original.slice(o));
  return [...lines, ...changed.slice(done)];
}
