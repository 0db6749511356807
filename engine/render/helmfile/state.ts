// SPDX-License-Identifier: Apache-2.0
// Reads one helmfile for one environment. Its `---` parts are read in order, each with its bases and with the values of the parts before.
import { dirname, resolve } from 'node:path';
import { EngineError } from '../../error.ts';
import { filesOf, type HelmfileContext, isAddress, noFile, readPassage } from './context.ts';
import { type Entry, field, listAt, merge, readEntry, refusal, textAt, without } from './entry.ts';
import { withSecretsOf, withValuesOf } from './environment.ts';
import { type Gap, GapError, untraced } from './gaps.ts';
import { documentsIn, type Passage, placesIn } from './lines.ts';
import { readRemoteBase } from './remote.ts';
import { isTemplateFile, type Output, runPassage, runTexts, type Scope } from './templates.ts';

/** A helmfile, as far as it is read. */
export interface State {
  /** The folder at which its paths begin, also those in its bases. */
  readonly folder: string;
  readonly environment: string;
  readonly spec: Entry;
  /** The values of `values`, of the environment, and of the parent helmfile. Each overrides those before. */
  readonly defaults: Entry;
  readonly own: Entry;
  readonly overrides: Entry;
  /** The repositories of the helmfiles above. helmfile adds them to Helm's own list, where a nested file finds them. */
  readonly repositories: readonly Entry[];
  /** The gaps that may touch every release. */
  readonly gaps: readonly Gap[];
}

export function scopeOf({ environment, spec, defaults, own, overrides }: State): Scope {
  return {
    environment,
    kubeContext: textAt(spec, 'environments', environment, 'kubeContext') ?? '',
    namespace: textAt(spec, 'namespace') ?? '',
    values: merge(merge(defaults, own, 'replace'), overrides, 'replace'),
  };
}

export const NESTING_MAX = 10;

export const emptyMap = ({ at }: Entry): Entry => ({ at, fields: new Map() });

/**
 * Reads a helmfile. `entry` is what names it.
 * @throws {EngineError} RENDER_SOURCE | RENDER_FAILED | INPUT_*
 * @throws {GapError}
 */
export function readState(
  file: string,
  entry: Entry,
  given: Pick<State, 'environment' | 'overrides' | 'repositories' | 'gaps'>,
  context: HelmfileContext,
): Promise<State> {
  const none = emptyMap(entry);
  const start = { ...given, folder: dirname(file), spec: none, defaults: none, own: none };
  return readParts(readPassage(file, entry, context), start, 0, context);
}

async function readParts(
  file: Passage,
  start: State,
  depth: number,
  context: HelmfileContext,
): Promise<State> {
  let state = start;
  context.included.add(resolve(file.file));
  for (const part of documentsIn(file))
    try {
      const { entry, gaps } = await readPart(part, state, depth, context);
      state = await withPart({ ...state, gaps: [...state.gaps, ...gaps] }, entry, depth, context);
    } catch (error) {
      throw explainedBy(state.gaps, error);
    }
  return state;
}

/** A template that fails for lack of unknown values is a gap, and not a fault of the helmfile. */
export const explainedBy = ([gap]: readonly Gap[], error: unknown): unknown =>
  gap !== undefined && error instanceof EngineError && error.code === 'RENDER_FAILED'
    ? new GapError({
        ...gap,
        reason: `${gap.reason}, and then ${[error, ...error.problems.slice(0, 2)].map(({ message }) => message).join(' ')}`,
      })
    : error;

/** Adds a part with its bases. Their lists are joined, but a list of a later part replaces that of an earlier one. */
async function withPart(before: State, part: Entry, depth: number, context: HelmfileContext): Promise<State> {
  let state = before;
  let layers = emptyMap(part);
  for (const base of listAt(part, 'bases')) {
    if (depth >= NESTING_MAX) throw refusal('the bases include each other without end', base.at());
    if (isAddress(base.text ?? '')) {
      state = await withPart(
        { ...state, spec: emptyMap(base) },
        readRemoteBase(base, context),
        depth + 1,
        context,
      );
      layers = layered(layers, state.spec, 'join');
      continue;
    }
    const files = filesOf(base, state.folder, context);
    if (files.length === 0) throw noFile(base);
    for (const file of files) {
      state = await readParts(
        readPassage(file, base, context),
        { ...state, spec: emptyMap(base) },
        depth + 1,
        context,
      );
      layers = layered(layers, state.spec, 'join');
    }
  }
  for (const [name, declared] of field(part, 'environments')?.fields ?? []) {
    context.environments.add(name);
    if (field(declared, 'values') !== undefined) context.configured.add(name);
  }
  const spec = layered(before.spec, layered(layers, without(part, ['bases']), 'join'), 'replace');
  const { folder } = state;
  const environment = field(part, 'environments', state.environment);
  const plain = await withValuesOf(
    environment,
    state.own,
    { scope: scopeOf({ ...state, spec }), folder },
    context,
  );
  const own = withSecretsOf(environment, plain.values, folder, context);
  const scope = scopeOf({ ...state, spec, own: own.values });
  const defaults = await withValuesOf(part, state.defaults, { scope, folder }, context);
  const gaps = [...state.gaps, ...plain.gaps, ...own.gaps, ...defaults.gaps];
  return { ...state, spec, own: own.values, defaults: defaults.values, gaps };
}

/** An empty key changes nothing, and a release template replaces the one of its name as a whole. */
function layered(base: Entry, over: Entry, lists: 'join' | 'replace'): Entry {
  const empty = [...(over.fields ?? [])].filter(([, one]) => !(one.fields ?? one.items?.[0] ?? one.text));
  const templates = field(base, 'templates');
  const kept = templates && without(templates, [...(field(over, 'templates')?.fields?.keys() ?? [])]);
  const below = kept ? { ...base, fields: new Map([...(base.fields ?? []), ['templates', kept]]) } : base;
  return merge(
    below,
    without(
      over,
      empty.map(([key]) => key),
    ),
    lists,
  );
}

interface Part {
  readonly entry: Entry;
  readonly gaps: readonly Gap[];
}

/**
 * Runs a part as a template. Before version 1, helmfile did so for every file, and twice, so that a part saw its own environment. Such
 * files are read in the old way.
 */
async function readPart(part: Passage, state: State, depth: number, context: HelmfileContext): Promise<Part> {
  const parse = ({ text, uses }: Output): Part => ({
    entry: documentsIn({ ...part, line: 1, text })
      .map(({ line, text: one }) => {
        const toPlace = placesIn(part, text);
        const entry = readEntry(one, (at, column) => toPlace(line + at - 1, column), context.yaml);
        if (entry.items ?? entry.text ?? field(entry, 'kind'))
          throw refusal('a helmfile must be a map of its settings and releases', entry.at());
        return entry;
      })
      .reduce((all, one) => merge(all, one, 'join')),
    gaps: untraced(uses, text),
  });
  if (!part.text.includes('{{')) return parse({ text: part.text, uses: [] });
  const run = async (known: State): Promise<Part> =>
    parse(await runPassage(part, scopeOf(known), { folder: state.folder }, context));
  const isOld =
    !isTemplateFile(part.file) || (/^environments:/m.test(part.text) && /^releases:/m.test(part.text));
  const modern = isOld ? undefined : await attempt(() => run(state));
  if (modern !== undefined) return modern;
  const known = (await attempt(() => preview(part, state, depth, context))) ?? state;
  const plain = isTemplateFile(part.file)
    ? undefined
    : await attempt(async () => parse({ text: part.text, uses: [] }));
  const read = plain === undefined ? run(known) : withTexts(plain.entry, known, context);
  return read.catch((error: unknown) => Promise.reject(explainedBy(known.gaps, error)));
}

async function attempt<T>(run: () => Promise<T>): Promise<T | undefined> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof EngineError && /^RENDER_(?:FAILED|SOURCE)$/.test(error.code)) return undefined;
    throw error;
  }
}

/** The state with the values that a part itself declares. */
async function preview(part: Passage, state: State, depth: number, context: HelmfileContext): Promise<State> {
  const blocks = part.text
    .split(/^(?=[A-Za-z]\w*:)/m)
    .filter((one) => /^(?:environments|bases|values):/.test(one));
  const passage = { ...part, text: blocks.join('') };
  const { text } = await runPassage(
    passage,
    scopeOf(state),
    { folder: state.folder, missingKey: 'zero' },
    context,
  );
  return withPart(state, readEntry(text, placesIn(part, text), context.yaml), depth, context);
}

/** Whether helmfile runs the text at this path of a release as a template. */
export const isReleaseTemplate = ([key = '', ...rest]: readonly string[]): boolean =>
  /^(?:name|chart|namespace|version|labels|secrets|\w+Template)$/.test(key) ||
  (key === 'values' && rest.length === 1);

/**
 * Runs the texts of a part that is YAML as it stands. Its structure stays as helmfile 1 reads it, so that an action in a comment cannot
 * hide a release. Texts of a release that helmfile runs later are left until then, unless they are quoted for two runs.
 */
async function withTexts(entry: Entry, state: State, context: HelmfileContext): Promise<Part> {
  const isOfRelease = ([top]: readonly string[]): boolean => top === 'releases' || top === 'templates';
  const isLater = (path: readonly string[]): boolean => isOfRelease(path) && isReleaseTemplate(path.slice(2));
  const isTemplate = (path: readonly string[], text: string): boolean =>
    !isLater(path) || /\{\{-?\s*[`"]\{\{/.test(text);
  const done = await runTexts(
    entry,
    scopeOf(state),
    { folder: state.folder, isTemplate, mayFail: true },
    context,
  );
  if (done.changed.some((path) => !isLater(path)))
    context.warnings.add(
      `${entry.at().file} is read as a template, as before helmfile 1: add .gotmpl to its name, so that every version does so`,
    );
  return done;
}
