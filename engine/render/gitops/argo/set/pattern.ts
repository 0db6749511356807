// SPDX-License-Identifier: Apache-2.0
// Matches the paths of an ApplicationSet's `git` generator. Argo CD has three syntaxes for them.
import { type Glob, matches, parseGlob } from '../../../../policy/bundle/manifest/glob.ts';
import type { SpecNode } from '../../spec.ts';

/**
 * - `folders`: a star stays within one name.
 * - `git`, the default for files: a star matches slashes too, and a folder matches all files below it.
 * - `doublestar`, an option for files: `**` matches any number of names, and braces list alternatives.
 */
type Syntax = 'folders' | 'git' | 'doublestar';

export interface PathPattern {
  /** The folder that holds all matches, with a final slash. Empty for the top. */
  readonly folder: string;
  /** The most names that a match has. */
  readonly depth: number;
  matches(path: string): boolean;
}

export function patternOf(field: SpecNode, syntax: Syntax): PathPattern {
  const written = field.requiredText();
  const text = syntax === 'folders' ? written : written.replace(/^(?:\.\/)+/, '');
  const folder = /^[^*?[{\\]*\//.exec(text)?.[0] ?? '';
  const globOf = (part: string): Glob => {
    const escaped = syntax === 'doublestar' ? part : part.replace(/[{}]/g, '\\$&');
    try {
      return parseGlob(escaped.replaceAll('[^', '[!'));
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      return field.refuse(`is not a valid pattern: ${error.message}`, 'write it like "apps/*"');
    }
  };
  if (syntax === 'git') {
    const [glob, below] = [globOf(text), `${text.replace(/\/+$/, '')}/`];
    return { folder, depth: Infinity, matches: (path) => matches(glob, path) || path.startsWith(below) };
  }
  const parts = text
    .split('/')
    .map((part) => (part === '**' && syntax === 'doublestar' ? part : globOf(part)));
  return {
    folder,
    depth: parts.includes('**') ? Infinity : parts.length,
    matches: (path) => matchesNames(parts, path.split('/')),
  };
}

/** Keeps the numbers of names that the parts so far can have matched, so the cost stays low with many `**`. */
function matchesNames(parts: readonly (Glob | '**')[], names: readonly string[]): boolean {
  const ends = parts.reduce<readonly number[]>(
    (starts, part) =>
      part === '**'
        ? [...names.keys(), names.length].filter((at) => at >= (starts[0] ?? Infinity))
        : starts.filter((at) => at < names.length && matches(part, names[at] ?? '')).map((at) => at + 1),
    [0],
  );
  return ends.includes(names.length);
}
