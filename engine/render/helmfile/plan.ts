// SPDX-License-Identifier: Apache-2.0
// Says how to render one release of a helmfile: its chart or folder, its settings, and its patches.
import { join } from 'node:path';
import { fieldOf, type JsonValue, type Source, textField } from '../../manifest/index.ts';
import type { KustomizeChange } from '../after/build.ts';
import { openRootedReader } from '../folder.ts';
import type { HelmJob, ValueStep } from '../program.ts';
import type { ChartSource, KustomizeSource } from '../render.ts';
import { valuesToSearch } from '../unfetched.ts';
import { addedTo, chartOf } from './chart.ts';
import type { HelmfileContext } from './context.ts';
import { field, flagAt, listAt, refusal, textAt, textsAt, withText } from './entry.ts';
import { folderEdit } from './folder.ts';
import { type Gap, gapsBelow, PIPE } from './gaps.ts';
import { hookBefore } from './hooks.ts';
import type { Release } from './releases.ts';
import { documentsOf, valuesOf, withoutMarkers, yamlSteps } from './values.ts';

export type ReleasePlan = {
  readonly gaps: readonly Gap[];
  readonly patchFiles: readonly string[];
  /** The namespace of the release, if the helmfile states it. */
  readonly destination?: string | undefined;
} & Rendering;

type Rendering =
  | {
      readonly kind: 'chart';
      readonly source: ChartSource;
      /** The values with markers in place of the unknown ones, for a chart that requires them. */
      readonly marked: readonly ValueStep[];
    }
  | { readonly kind: 'kustomize'; readonly source: KustomizeSource };

/**
 * @param onChart gets the path of the chart, also if the values then fail
 * @throws {EngineError} RENDER_* | INPUT_*
 * @throws {GapError}
 */
export async function planRelease(
  release: Release,
  file: string,
  context: HelmfileContext,
  onChart: (path: string) => void,
): Promise<ReleasePlan> {
  // All of them run before one failure is thrown, so that each remote is asked for and each file counts as used.
  const tasks = [
    (async () => chartOf(release, file, context))(),
    valuesOf(release, context),
    changeOf(release, context),
    addedTo(release, file, context),
  ] as const;
  await Promise.allSettled(tasks);
  const chart = await tasks[0];
  onChart(chart.path);
  const [values, { change, gaps: ofPatches, patchFiles }] = [await tasks[1], await tasks[2]];
  const added = await tasks[3];
  for (const { path } of added) onChart(path);
  const forced = textAt(release.entry, 'forceNamespace');
  const gaps = [...release.gaps, ...values.gaps, ...ofPatches, ...notRun(release, context)];
  const steps = withoutMarkers(values.steps, context);
  const reader = openRootedReader(chart.root);
  const at = release.entry.at();
  if (reader.kindOf(chart.path) === 'folder' && reader.kindOf(join(chart.path, 'Chart.yaml')) === undefined) {
    const namespace = namespaceOf(release);
    const edit = folderEdit(chart, { namespace, steps, patches: change?.patches ?? [] }, context.yaml);
    if (
      change?.transformers?.length ||
      added.length > 0 ||
      forced ||
      steps.some(({ kind }) => kind !== 'yaml')
    )
      gaps.push({
        reason: '"transformers", "set", "dependencies" and "forceNamespace" are applied only to charts',
        remedy: PIPE,
        location: at,
      });
    return { kind: 'kustomize', source: { ...chart, edit }, gaps, patchFiles };
  }
  const source: ChartSource = {
    ...chart,
    job: { ...jobOf(release, context), values: [...steps, ...context.job.values] },
    valuesSlot: { ...at, keys: ['values', '-'] },
    readGiven: (path) => openRootedReader(context.root).file(path),
    added,
    ...((change ?? forced) && {
      after: {
        renderers: change ? [change] : [],
        ...(forced && { namespace: forced }),
        hooks: 'combined',
        at,
      },
    }),
  };
  return {
    kind: 'chart',
    source,
    marked: [...values.steps, ...context.job.values],
    gaps,
    patchFiles,
    destination: namespaceOf(release),
  };
}

/** The values of a release whose chart is not fetched, as a stream for rules to search. None if they fail too. */
export async function unfetchedValuesOf(
  release: Release,
  context: HelmfileContext,
): Promise<readonly Source[]> {
  const [values] = await Promise.allSettled([valuesOf(release, context)]);
  if (values.status === 'rejected') return [];
  const { entry } = release;
  const steps = withoutMarkers(values.value.steps, context);
  const name = textAt(entry, 'name') ?? 'release';
  return valuesToSearch({ name, namespace: namespaceOf(release), steps, at: entry.at() }, context.yaml);
}

const namespaceOf = ({ entry, state }: Release): string | undefined =>
  textAt(state.spec, 'namespace') ?? textAt(entry, 'namespace');

const argumentsOf = ({ state }: Release): readonly string[] =>
  ['args', 'templateArgs', 'syncArgs']
    .flatMap((key) => textsAt(state.spec, 'helmDefaults', key))
    .flatMap((one) => one.split(/[\s=]+/));

function jobOf(release: Release, { job }: HelmfileContext): Omit<HelmJob, 'archive'> {
  const {
    entry,
    state: { spec },
  } = release;
  const name = textAt(entry, 'name');
  if (name === undefined) throw refusal('the release has no "name"', entry.at());
  const words = argumentsOf(release);
  const after = (flag: string): readonly string[] => words.filter((_, index) => words[index - 1] === flag);
  const kubeVersion =
    textAt(entry, 'kubeVersion') ?? textAt(spec, 'kubeVersion') ?? after('--kube-version')[0];
  const own = textsAt(entry, 'apiVersions');
  const stated = [...(own.length > 0 ? own : textsAt(spec, 'apiVersions')), ...after('--api-versions')];
  const skipsSchema = field(entry, 'skipSchemaValidation') ? entry : field(spec, 'helmDefaults');
  return {
    ...job,
    release: name,
    namespace: namespaceOf(release) ?? job.namespace,
    ...(kubeVersion === undefined ? {} : { kubeVersion }),
    apiVersions: [...(job.apiVersions ?? []), ...stated.flatMap((one) => one.split(','))],
    ...(words.includes('--include-crds') ? { includeCrds: true } : {}),
    skipHooks: words.includes('--no-hooks'),
    skipTests: words.includes('--skip-tests'),
    skipSchema: flagAt(skipsSchema, 'skipSchemaValidation') || words.includes('--skip-schema-validation'),
  };
}

/** What would change the objects of a release, but is not done here. */
function notRun(release: Release, { markers }: HelmfileContext): readonly Gap[] {
  const {
    entry,
    state: { spec },
  } = release;
  const flag = argumentsOf(release).find((word) => /^(?:-f$|--values|--set|--post-renderer$)/.test(word));
  const renderer = [field(entry, 'postRenderer'), field(spec, 'helmDefaults', 'postRenderer')].find(
    (one) => one?.text,
  );
  const causes = [
    [hookBefore(entry, spec), 'a hook would run a program that prepares it'],
    [renderer, 'its "postRenderer" is a program'],
    [flag && field(spec, 'helmDefaults'), `the argument ${flag} of "helmDefaults" is not applied`],
  ] as const;
  const switches = [
    'name',
    'namespace',
    'forceNamespace',
    'dependencies',
    'installed',
    'installedTemplate',
    'kubeVersion',
    'apiVersions',
  ];
  return [
    ...causes.flatMap(([cause, reason]) => (cause ? [{ reason, remedy: PIPE, location: cause.at() }] : [])),
    ...switches
      .map((key) => field(entry, key) ?? field(spec, key))
      .flatMap((one) => (one ? gapsBelow(one, markers) : [])),
  ];
}

/** The patches and transformers of a release, as Kustomize takes them. Undefined if it has none. */
async function changeOf(
  release: Release,
  context: HelmfileContext,
): Promise<Pick<ReleasePlan, 'gaps' | 'patchFiles'> & { readonly change: KustomizeChange | undefined }> {
  const patchFiles: string[] = [];
  const gaps: Gap[] = [];
  const read = async (items: ReturnType<typeof listAt>): Promise<readonly JsonValue[]> => {
    const found = await yamlSteps(items, release, context);
    gaps.push(...found.gaps);
    patchFiles.push(...found.steps.map(({ name }) => name));
    return found.steps.flatMap((step) => {
      const documents = documentsOf(step, context.yaml);
      if (documents === undefined)
        throw refusal(`${JSON.stringify(step.name)} must be valid YAML`, release.entry.at());
      return documents;
    });
  };
  const { entry } = release;
  const merges = await read(listAt(entry, 'strategicMergePatches'));
  const patches: object[] = merges.map((patch) => ({ patch: JSON.stringify(patch) }));
  for (const one of await read(listAt(entry, 'jsonPatches'))) {
    const path = textField(one, 'path');
    const [patch] = path === undefined ? [fieldOf(one, 'patch')] : await read([withText(entry, path)]);
    patches.push({
      target: fieldOf(one, 'target'),
      patch: typeof patch === 'string' ? patch : JSON.stringify(patch),
    });
  }
  const transformers = (await read(listAt(entry, 'transformers'))).map((one) => JSON.stringify(one));
  return {
    change: patches.length + transformers.length === 0 ? undefined : { patches, transformers },
    gaps,
    patchFiles,
  };
}
