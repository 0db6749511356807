// SPDX-License-Identifier: Apache-2.0
// Lists the releases that a helmfile and its nested helmfiles install in one environment, with their templates applied.
import { resolve } from 'node:path';
import { filesOf, type HelmfileContext, isOptional, noFile, pathOf } from './context.ts';
import {
  type Entry,
  field,
  flagAt,
  jsonOf,
  listAt,
  merge,
  refusal,
  textAt,
  textsAt,
  without,
} from './entry.ts';
import { withValuesOf } from './environment.ts';
import { type Gap, gapsBelow } from './gaps.ts';
import { clusterHooks } from './hooks.ts';
import {
  emptyMap,
  explainedBy,
  isReleaseTemplate,
  NESTING_MAX,
  readState,
  type State,
  scopeOf,
} from './state.ts';
import { runTexts, type Scope } from './templates.ts';

export interface Release {
  readonly entry: Entry;
  readonly state: State;
  readonly gaps: readonly Gap[];
}

/** A release, or the failure of a release or a whole helmfile. */
export type Listed = { readonly file: string; readonly entry?: Entry } & (
  | { readonly release: Release }
  | { readonly failure: unknown }
  | { readonly gaps: readonly Gap[] }
);

/** How a helmfile is included. */
interface Inclusion extends Pick<State, 'environment' | 'overrides' | 'repositories' | 'gaps'> {
  /** The entry that names the file. */
  readonly entry: Entry;
  /** A release is installed if one of them matches. Empty: all are. */
  readonly selectors: readonly string[];
  /** The helmfiles that led here. */
  readonly above: readonly string[];
}

/** Lists the releases of a helmfile, those of its nested helmfiles first. One failure hides no other release. */
export function listReleases(
  file: string,
  environment: string,
  context: HelmfileContext,
): Promise<readonly Listed[]> {
  const entry = { at: () => ({ file, line: 1, column: 1 }) };
  return listFile(
    file,
    { entry, environment, overrides: emptyMap(entry), repositories: [], gaps: [], selectors: [], above: [] },
    context,
  );
}

const orFailure = (
  place: Omit<Listed, 'release'>,
  run: () => Promise<readonly Listed[]>,
): Promise<readonly Listed[]> => run().catch((failure: unknown) => [{ ...place, failure }]);

function listFile(file: string, how: Inclusion, context: HelmfileContext): Promise<readonly Listed[]> {
  return orFailure({ file }, async () => {
    if (how.above.includes(resolve(file)) || how.above.length > NESTING_MAX)
      throw refusal('the helmfiles include each other without end', how.entry.at());
    const state = await readState(file, how.entry, how, context);
    if (!hasEnvironment(file, state, how, context)) return [];
    const nested = listAt(state.spec, 'helmfiles').map((entry) =>
      orFailure({ file }, () =>
        listNested(entry, state, { ...how, above: [...how.above, resolve(file)] }, context),
      ),
    );
    const own = listAt(state.spec, 'releases').map((entry) =>
      orFailure({ file, entry }, async () => {
        const release = await resolved(entry, state, context);
        if (!isSelected(release, how.selectors)) return [];
        return isInstalled(release, context)
          ? [{ file, entry: release.entry, release }]
          : doubts(file, release);
      }),
    );
    const listed = (await Promise.all([...nested, ...own])).flat();
    const gaps = [...(listed.length === 0 ? state.gaps : []), ...clusterHooks(state.spec)];
    return gaps.length === 0 ? listed : [...listed, { file, gaps }];
  });
}

/** helmfile passes over a nested file that lacks the environment, unless the file has no environments and gets values. */
function hasEnvironment(
  file: string,
  { spec, environment }: State,
  how: Inclusion,
  context: HelmfileContext,
): boolean {
  const declared = field(spec, 'environments')?.fields ?? new Map();
  const isOpen = declared.size === 0 && (how.above.length === 0 || (how.overrides.fields?.size ?? 0) > 0);
  if (declared.size === 0 && !isOpen && listAt(spec, 'releases').length > 0) {
    context.environments.add('default');
    if (environment !== 'default')
      context.warnings.add(
        `${file} has no environments, so helmfile installs its releases only in "default"`,
      );
  }
  return environment === 'default' || declared.has(environment) || isOpen;
}

async function listNested(
  entry: Entry,
  state: State,
  how: Inclusion,
  context: HelmfileContext,
): Promise<readonly Listed[]> {
  const path = field(entry, 'path') ?? entry;
  const files = filesOf(path, state.folder, context);
  if (
    files.length === 0 &&
    !isOptional(textAt(state.spec, 'missingFileHandler'), pathOf(path, state.folder), context)
  )
    throw noFile(path);
  const given = await withValuesOf(
    entry,
    emptyMap(entry),
    { scope: scopeOf(state), folder: state.folder },
    context,
  );
  const isInherited = field(entry, 'selectors') === undefined || flagAt(entry, 'selectorsInherited');
  const inclusion = {
    ...how,
    entry: path,
    overrides: given.values,
    repositories: [...state.repositories, ...listAt(state.spec, 'repositories')],
    gaps: [...state.gaps, ...given.gaps],
    selectors: isInherited ? how.selectors : textsAt(entry, 'selectors'),
  };
  return (await Promise.all(files.map((file) => listFile(file, inclusion, context)))).flat();
}

/** A release with the templates that it inherits. Their lists come first, and a later template overrides an earlier one. */
function inherited(entry: Entry, spec: Entry, names: readonly Entry[], depth = 0): Entry {
  let all = emptyMap(entry);
  for (const one of names) {
    const name = textAt(one, 'template') ?? one.text ?? '';
    const template = field(spec, 'templates', name);
    if (template === undefined) throw refusal(`there is no template ${JSON.stringify(name)}`, one.at());
    if (depth > NESTING_MAX) throw refusal('the templates inherit from each other without end', one.at());
    const whole = inherited(template, spec, listAt(template, 'inherit'), depth + 1);
    all = merge(all, without(whole, textsAt(one, 'except')), 'join');
  }
  return merge(all, without(entry, ['inherit']), 'join');
}

/** What the templates of a release see. */
export function releaseScope({ entry, state }: Omit<Release, 'gaps'>): Scope {
  const text = (key: string): string => textAt(entry, key) ?? '';
  const labels = merge(field(state.spec, 'commonLabels'), field(entry, 'labels') ?? emptyMap(entry), 'join');
  const release = {
    Name: text('name'),
    Namespace: textAt(state.spec, 'namespace') ?? text('namespace'),
    Labels: Object.fromEntries([...(labels.fields ?? [])].map(([key, one]) => [key, one.text ?? ''])),
    Chart: text('chart'),
    ChartVersion: text('version'),
    KubeContext: text('kubeContext'),
  };
  return { ...scopeOf(state), release };
}

/** Fields may refer to each other, so helmfile runs their templates several times. */
const ROUNDS = 6;

async function resolved(written: Entry, state: State, context: HelmfileContext): Promise<Release> {
  const own = listAt(written, 'inherit');
  const always = field(state.spec, 'defaultInherit');
  const isNew = ({ text }: Entry): boolean =>
    text !== undefined && !own.some((one) => textAt(one, 'template') === text);
  let entry = inherited(written, state.spec, [
    ...(always?.items ?? (always ? [always] : [])).filter(isNew),
    ...own,
  ]);
  const gaps = [...state.gaps];
  const run = { folder: state.folder, isTemplate: isReleaseTemplate };
  for (let round = 0; round < ROUNDS; round++) {
    const done = await runTexts(entry, releaseScope({ entry, state }), run, context).catch((error: unknown) =>
      Promise.reject(explainedBy(gaps, error)),
    );
    gaps.push(...done.gaps);
    entry = done.entry;
    if (done.changed.length === 0) return { entry, state, gaps };
  }
  throw refusal('the templates of the release refer to each other without end', written.at());
}

function isSelected(release: Release, selectors: readonly string[]): boolean {
  const { entry, state } = release;
  const own = {
    name: textAt(entry, 'name'),
    namespace: textAt(entry, 'namespace'),
    chart: textAt(entry, 'chart')?.split('/').at(-1),
  };
  const labelOf = (key: string): string | undefined =>
    new Map(Object.entries(own)).get(key) ??
    textAt(entry, 'labels', key) ??
    textAt(state.spec, 'commonLabels', key);
  const holds = (term: string): boolean => {
    const [, key = '', not, value] = /^([^!=]*)(!?)=(.*)$/.exec(term) ?? [];
    if (value === undefined)
      throw refusal(`the selector ${JSON.stringify(term)} must be KEY=VALUE or KEY!=VALUE`, entry.at());
    return (labelOf(key) === value) === (not === '');
  };
  return selectors.length === 0 || selectors.some((selector) => selector.split(',').every(holds));
}

/** A switch whose value is not known counts as on. */
function isInstalled(release: Release, context: HelmfileContext): boolean {
  const { entry } = release;
  const installed = textAt(entry, 'installedTemplate') ?? textAt(entry, 'installed') ?? '';
  if (/^(?:false|no|off|n)$/i.test(installed.trim())) return false;
  const condition = field(entry, 'condition');
  if (!condition?.text) return true;
  const keys = condition.text.split('.');
  const { values } = scopeOf(release.state);
  if (field(values, ...keys.slice(0, -1)) === undefined && release.gaps.length === 0)
    throw refusal(`the values have no ${JSON.stringify(condition.text)}`, condition.at());
  const value = field(values, ...keys);
  return jsonOf(value) === true || (value !== undefined && gapsBelow(value, context.markers).length > 0);
}

/** An unknown value may be the reason why a release is switched off. */
const doubts = (file: string, { entry, gaps }: Release): readonly Listed[] =>
  gaps.length === 0 ? [] : [{ file, entry, gaps }];
