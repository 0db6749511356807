// SPDX-License-Identifier: Apache-2.0
// Runs the templates of a helmfile: whole files, and single texts within entries.
import { dirname, resolve } from 'node:path';
import { EngineError, type Location } from '../../error.ts';
import type { TemplateResult } from '../template.ts';
import type { HelmfileContext } from './context.ts';
import { type Entry, jsonOf, mapScalars, readEntry, scalarsOf, withText } from './entry.ts';
import { actionsOf, callGap, type Gap, GapError, type Use, untraced, usesOf } from './gaps.ts';
import { type Passage, placesIn } from './lines.ts';

/** What a template sees. */
export interface Scope {
  readonly environment: string;
  readonly kubeContext?: string;
  readonly namespace?: string;
  readonly values: Entry;
  /** `.Release`, which only the templates of a release have. */
  readonly release?: object;
}

function dataOf({ environment, kubeContext = '', namespace = '', values, release }: Scope): object {
  const Values = jsonOf(values);
  return {
    Environment: { Name: environment, KubeContext: kubeContext, Values },
    Namespace: namespace,
    Values,
    StateValues: Values,
    ...(release === undefined ? {} : { Release: release, Chart: '', KubeContext: kubeContext }),
  };
}

/** The output of a template, with the unknown values that it may have used. */
export interface Output {
  readonly text: string;
  readonly uses: readonly Use[];
}

interface Run {
  /** The folder at which the paths of `readFile` begin. Absent: that of the file. */
  readonly folder?: string;
  readonly missingKey?: 'zero';
}

function send(
  texts: readonly string[],
  scope: Scope,
  run: Run & { folder: string },
  context: HelmfileContext,
) {
  const [data, folder] = [dataOf(scope), resolve(run.folder)];
  return context.template({
    functions: 'helmfile',
    missingKey: run.missingKey ?? 'error',
    root: context.root,
    variables: context.variables,
    templates: texts.map((text) => ({ name: 'helmfile', text, data, folder })),
  });
}

/**
 * Runs a file, or a part of one, as a template.
 * @throws {EngineError} RENDER_FAILED
 * @throws {GapError} if it fails after it got a marker
 */
export async function runPassage(
  passage: Passage,
  scope: Scope,
  run: Run,
  context: HelmfileContext,
): Promise<Output> {
  if (!passage.text.includes('{{')) return { text: passage.text, uses: [] };
  const [result] = await send([passage.text], scope, { folder: dirname(passage.file), ...run }, context);
  return outputOf(result, passage.text, placesIn(passage), { scope, context });
}

function outputOf(
  { text, error, unknown }: TemplateResult = { text: '', unknown: [] },
  template: string,
  toPlace: (line: number, column: number) => Location,
  { scope, context }: { readonly scope: Scope; readonly context: HelmfileContext },
): Output {
  const uses = [...usesOf(template, scope.values, context.markers)];
  for (const call of unknown) {
    if (call.function === 'env') {
      context.unset.add(call.argument);
      continue;
    }
    const needle = template.includes(`"${call.argument}"`) ? `"${call.argument}"` : call.function;
    const line = template.split('\n').findIndex((one) => one.includes(needle));
    const gap = callGap(call, toPlace(Math.max(line, 0) + 1, 1));
    context.markers.set(call.marker, gap);
    const count = actionsOf(template).filter((action) => action.includes(needle)).length;
    uses.push({ marker: call.marker, gap, count: Math.max(count, 1) });
  }
  if (error === undefined) return { text, uses };
  const location = toPlace(error.line, error.column);
  const [first] = uses;
  if (first !== undefined)
    throw new GapError({
      ...first.gap,
      reason: `${first.gap.reason}, and a template then fails: ${error.message}`,
    });
  throw new EngineError('RENDER_FAILED', `the template fails: ${error.message}`, { location });
}

/** Reads a file as YAML, after it ran as a template if its name says so. `gaps` are those that no marker shows. */
export async function readRendered(
  passage: Passage,
  scope: Scope,
  context: HelmfileContext,
): Promise<{ readonly entry: Entry; readonly gaps: readonly Gap[] }> {
  const { text, uses } = await runIfTemplate(passage, scope, context);
  return { entry: readEntry(text, placesIn(passage, text), context.yaml), gaps: untraced(uses, text) };
}

export const isTemplateFile = (file: string): boolean => file.endsWith('.gotmpl');

export const runIfTemplate = async (
  passage: Passage,
  scope: Scope,
  context: HelmfileContext,
): Promise<Output> =>
  isTemplateFile(passage.file) ? runPassage(passage, scope, {}, context) : { text: passage.text, uses: [] };

interface TextsRun {
  readonly folder: string;
  /** Selects the texts, by their path in the entry. */
  readonly isTemplate: (path: readonly string[], text: string) => boolean;
  /** Set if a text that fails stays as it is. */
  readonly mayFail?: true;
}

/** Runs texts within an entry as templates. `changed` has the paths of those that differ afterwards. @throws as {@link runPassage} */
export async function runTexts(
  entry: Entry,
  scope: Scope,
  { folder, isTemplate, mayFail }: TextsRun,
  context: HelmfileContext,
): Promise<{
  readonly entry: Entry;
  readonly gaps: readonly Gap[];
  readonly changed: readonly (readonly string[])[];
}> {
  const chosen = scalarsOf(entry).filter(
    ({ scalar: { text }, path }) => text?.includes('{{') && isTemplate(path, text),
  );
  if (chosen.length === 0) return { entry, gaps: [], changed: [] };
  const results = await send(
    chosen.map(({ scalar }) => scalar.text ?? ''),
    scope,
    { folder },
    context,
  );
  const outputs = chosen.flatMap(({ scalar, path }, index) =>
    mayFail && results[index]?.error !== undefined
      ? []
      : [{ scalar, path, ...outputOf(results[index], scalar.text ?? '', scalar.at, { scope, context }) }],
  );
  const texts = new Map(outputs.map(({ path, text }) => [JSON.stringify(path), text]));
  return {
    entry: mapScalars(entry, (scalar, path) => {
      const text = texts.get(JSON.stringify(path));
      return text === undefined ? scalar : withText(scalar, text);
    }),
    gaps: outputs.flatMap(({ uses, text }) => untraced(uses, text)),
    changed: outputs.filter(({ scalar, text }) => scalar.text !== text).map(({ path }) => path),
  };
}
