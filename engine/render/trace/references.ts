// SPDX-License-Identifier: Apache-2.0
// Resolves the references in an action of a Helm template, such as `.tag` or `$image.tag`, to full paths such as `.Values.image.tag`.
// Findings are traced to values files by these paths.

/** A path below the root context of a template: `.Values.image.tag` is `['Values', 'image', 'tag']`. */
export type ContextPath = readonly string[];

/** The meaning of `.` and of variables at one place of a template. A missing variable, or `dot` undefined, is not known. */
export interface Scope {
  readonly dot: ContextPath | undefined;
  readonly variables: ReadonlyMap<string, ContextPath | undefined>;
}

/** The scope at the beginning of a template. */
export const ROOT: Scope = { dot: [], variables: new Map([['$', []]]) };

/** Stands for the elements of a list or map that a `range` visits. */
export const ELEMENT = '*';

/** Quoted text in an action. */
const STRINGS = /"(?:\\.|[^"\\])*"|`[^`]*`|'(?:\\.|[^'\\])*'/g;
const REFERENCE = /(?<![\w)\].$])(\$\w*)?((?:\.[A-Za-z_]\w*)+|\.(?!\w))?/g;

/** The paths that an action reads, in their order. References whose context is not known are left out. */
export function referencesIn(action: string, scope: Scope): readonly ContextPath[] {
  const code = withIndexes(action).replace(STRINGS, '""');
  return [...code.matchAll(REFERENCE)].flatMap(([all, variable, fields = '']) => {
    if (all === '') return [];
    const base = variable === undefined ? scope.dot : scope.variables.get(variable);
    return base === undefined ? [] : [[...base, ...fields.split('.').filter(Boolean)]];
  });
}

/** Writes `index .Values "a" "b"` as `.Values.a.b`, if the keys are names. */
const withIndexes = (action: string): string =>
  action.replace(/\bindex\s+(\$?[\w.]+)((?:\s+"\w+")+)/g, (_all, base: string, keys: string) =>
    [base, ...keys.matchAll(/\w+/g)].join('.').replace(/^\.\./, '.'),
  );

/** Functions that compute a new value, instead of returning a part of their arguments. */
const MAKES_NEW = /\b(?:include|tpl|lookup|fromYaml|fromJson|printf|print|until|untilStep|keys|list|dict)\b/;

/** The path whose value a pipeline gives; undefined if it computes something else. */
export function pathOf(pipeline: string, scope: Scope): ContextPath | undefined {
  const [path, second] = referencesIn(pipeline, scope);
  return second !== undefined || MAKES_NEW.test(pipeline.replace(STRINGS, '""')) ? undefined : path;
}

const DECLARATION = /^\s*(\$\w*)(?:\s*,\s*(\$\w+))?\s*:?=/;

/** The variables that an action declares or sets, and the pipeline behind them. */
export function declaredIn(action: string): { readonly names: readonly string[]; readonly pipeline: string } {
  const [all = '', first, second] = DECLARATION.exec(action) ?? [];
  const names = [first, second].filter((name) => name !== undefined);
  return { names, pipeline: action.slice(all.length) };
}

export const withVariables = (
  { dot, variables }: Scope,
  more: readonly (readonly [string, ContextPath | undefined])[],
): Scope => ({ dot, variables: new Map([...variables, ...more]) });
