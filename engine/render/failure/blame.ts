// SPDX-License-Identifier: Apache-2.0
// Searches the files of a failed Kustomize build for its cause, so that the error names a file and a line.
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { EngineError, type Location } from '../../error.ts';
import type { RenderFile } from '../program.ts';
import { KUSTOMIZATIONS } from '../recognise.ts';
import { shownPath } from '../root.ts';
import { encodingError } from '../text.ts';

const UNSET = /variable not set \(strict mode\): "(\w+)"/;
/** The end of the message for a variable of Flux that nobody sets. */
export const IS_UNSET = 'is not set and has no default';
const TEXT = /\.(?:ya?ml|json)$/;

/**
 * Finds the cause of a failure that the message of Kustomize does not explain well. The causes are:
 * - a variable that is not set, reported at the file that uses it
 * - a file that a source of Flux leaves out
 * - a resource that does not exist, a patch without its object, and a key that is set twice
 * - a manifest or patch that is not UTF-8
 *
 * Undefined if it is none of these: the caller then reports Kustomize's own message.
 * @param files the files of the build, with absolute paths
 * @param absent paths at which Kustomize found nothing
 */
export function explainKustomizeFailure(
  message: string,
  files: readonly RenderFile[],
  absent: ReadonlySet<string>,
): EngineError | undefined {
  const variable = UNSET.exec(message)?.[1];
  if (variable !== undefined) return unset(variable, files);
  // A file that is on the disk but was absent for Kustomize is one that Flux leaves out.
  const hidden = [...absent].find((path) => message.includes(`'${path}'`) && existsSync(path));
  if (hidden !== undefined) return leftOut(shownPath(hidden));
  return (
    firstEncodingError(files) ??
    missing(message, files) ??
    unmatched(message, files) ??
    repeated(message, files)
  );
}

const failedAt = (location: Location | undefined, message: string, hint: string): EngineError | undefined =>
  location && new EngineError('RENDER_FAILED', message, { location, hint });

/** A word of a YAML file, with or without quotes. */
const wordOf = (text: string, before = ''): RegExp =>
  new RegExp(`(?<=^[^#]*${before}[\\s"'[,])${text.replaceAll(/[^\w/-]/g, '\\$&')}(?=[\\s"'\\],}]|$)`);

const MISSING = /accumulating resources from '([^']+)': '(\/[^']+)' doesn't exist/;

function missing(message: string, files: readonly RenderFile[]): EngineError | undefined {
  const [, entry, path] = MISSING.exec(message) ?? [];
  if (entry === undefined || path === undefined) return undefined;
  const file = files.find(
    (one) =>
      KUSTOMIZATIONS.some((name) => name === basename(one.path)) && join(dirname(one.path), entry) === path,
  );
  return failedAt(
    file && locateMatch(file, wordOf(entry)),
    `the resource ${JSON.stringify(shownPath(path))} does not exist`,
    'correct the path; if a job writes the file, check after that step, or leave the folder out with --exclude',
  );
}

const UNMATCHED = /^no resource matches strategic merge patch "(\w+)\.[^/"]*\/([^"]+)\.[^."]+"/;

function unmatched(message: string, files: readonly RenderFile[]): EngineError | undefined {
  const [, kind, name] = UNMATCHED.exec(message) ?? [];
  if (kind === undefined || name === undefined) return undefined;
  const [only, other] = files.flatMap((file) => locateMatch(file, wordOf(name, 'name:')) ?? []);
  return other === undefined
    ? failedAt(only, message, `correct the patch: the build has no such ${kind}`)
    : undefined;
}

const REPEATED = /line (\d+): mapping key "([^"]+)" already defined at line (\d+)/;

/** Kustomize counts the lines of one document, so the key is searched by the distance between its two lines. */
function repeated(message: string, files: readonly RenderFile[]): EngineError | undefined {
  const [, second, key, first] = REPEATED.exec(message) ?? [];
  if (key === undefined) return undefined;
  const [only, other] = files.flatMap(({ path, bytes }) => {
    const lines = Buffer.from(bytes).toString('utf8').split('\n');
    const columns = lines.map((text) => text.indexOf(`${key}:`) + 1);
    return columns.flatMap((column, at) =>
      column > 0 && columns[at - Number(second) + Number(first)] === column
        ? [{ file: shownPath(path), line: at + 1, column }]
        : [],
    );
  });
  const hint = 'remove one of them: Kustomize refuses a repeated key';
  return other === undefined ? failedAt(only, `key ${JSON.stringify(key)} is set twice`, hint) : undefined;
}

/** The error for the first YAML or JSON file that is not UTF-8. Messages of Helm and Kustomize have neither its place nor a hint. */
export const firstEncodingError = (files: readonly RenderFile[]): EngineError | undefined =>
  files
    .filter(({ path }) => TEXT.test(path))
    .map(({ path, bytes }) => encodingError(shownPath(path), bytes))
    .find((error) => error !== undefined);

const leftOut = (path: string): EngineError =>
  new EngineError('RENDER_FAILED', `${JSON.stringify(path)} is not in the source that Flux builds from`, {
    location: { file: path, line: 1, column: 1 },
    hint: 'change .sourceignore, or "ignore" of the source and pass its manifest with --values-from; replace a symbolic link with its file',
  });

function unset(name: string, files: readonly RenderFile[]): EngineError {
  const uses = new RegExp(`\\$\\{#?${name}\\b`);
  const location = files.map((file) => locateMatch(file, uses)).find((place) => place !== undefined);
  return new EngineError('RENDER_FAILED', `variable ${JSON.stringify(name)} ${IS_UNSET}`, {
    ...(location === undefined ? {} : { location }),
    hint: `set it in "spec.postBuild.substitute", give a default as \${${name}:=text}, or write $\${${name}} if it is literal text, as in a script`,
  });
}

function locateMatch({ path, bytes }: RenderFile, wanted: RegExp): Location | undefined {
  const lines = Buffer.from(bytes).toString('utf8').split('\n');
  const line = lines.findIndex((text) => wanted.test(text));
  if (line < 0) return undefined;
  return { file: shownPath(path), line: line + 1, column: (lines[line] ?? '').search(wanted) + 1 };
}
