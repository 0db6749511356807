// SPDX-License-Identifier: Apache-2.0
// Translates the `helm` settings of an Argo CD Application into a job for the chart renderer, with the values in the order in which Argo CD
// applies them.
import type { ValueStep } from '../../program.ts';
import { decodeValuesFile } from '../../text.ts';
import type { Plan } from '../context.ts';
import type { SpecNode } from '../spec.ts';
import { allOf, eachOf, type Outcomes } from './each.ts';
import { type BuildEnvironment, expanded } from './environment.ts';
import { type FileScope, fileAt, filesMatching, type NamedFile, referenceIn } from './files.ts';
import { foreignAt, isUrl, type Repository, stated } from './repository.ts';

/** The data that all sources of an Application share, with the path of the chart of this source. */
export interface ChartSourceSettings extends FileScope {
  readonly release: string;
  readonly namespace: string;
}

/** The fields of `helm` that change the rendered objects. */
export const HELM_FIELDS = [
  'valueFiles',
  'values',
  'valuesObject',
  'parameters',
  'fileParameters',
  'releaseName',
  'ignoreMissingValueFiles',
  'skipCrds',
  'skipTests',
  'skipSchemaValidation',
  'namespace',
  'kubeVersion',
  'apiVersions',
];

/**
 * Plans the rendering of a chart with the settings that Argo CD passes to `helm template`. `helm` is that field of the manifest: its
 * `allowOnly` refuses unknown fields, and its `refuse` throws an error at its line.
 */
export function chartPlan(helm: SpecNode, settings: ChartSourceSettings, repository: Repository): Plan {
  helm.allowOnly(HELM_FIELDS, ['version', 'passCredentials']);
  const kubeVersion = stated(helm.at('kubeVersion'));
  const apiVersions = helm.at('apiVersions').texts();
  const files = allOf(valueFiles(helm, settings, repository));
  const given = fileParametersOf(helm.at('fileParameters'), settings, repository);
  return {
    kind: 'chart',
    runsNoTests: true,
    source: {
      path: settings.path,
      root: repository.root,
      ...foreignAt(settings.path, repository),
      valuesSlot: helm.at('valuesObject').slot(),
      job: {
        release: stated(helm.at('releaseName')) ?? settings.release,
        namespace: stated(helm.at('namespace')) ?? settings.namespace,
        includeCrds: !helm.at('skipCrds').flag(),
        skipTests: helm.at('skipTests').flag(),
        skipSchema: helm.at('skipSchemaValidation').flag(),
        ...repository.cluster,
        // Argo CD passes the APIs of the cluster. Every cluster has this one, but Helm's own list lacks it.
        apiVersions: [...(repository.cluster.apiVersions ?? []), 'apiregistration.k8s.io/v1'],
        ...(kubeVersion === undefined ? {} : { kubeVersion }),
        ...(apiVersions.length === 0 ? {} : { apiVersions }),
        values: [
          ...files,
          ...inlineValues(helm),
          ...parametersOf(helm.at('parameters'), settings.environment),
          ...given.map(({ step }) => step),
        ],
      },
      readGiven: (path) => given.find(({ file }) => file.name === path)?.file.read() ?? repository.read(path),
    },
  };
}

/** Reads `valueFiles` in their order. Each becomes a `ValueStep`: one change of the chart's values, which later steps override. */
function valueFiles(
  helm: SpecNode,
  scope: FileScope,
  repository: Repository,
  fields = helm.at('valueFiles').list(),
): Outcomes<ValueStep> {
  const mayMiss = helm.at('ignoreMissingValueFiles').flag();
  const seen = new Set<string>();
  const plain = eachOf(fields, (field) => (isPattern(field) ? [] : [fileAt(field, scope, repository).name]));
  const stepOf = (field: SpecNode, { name, isForeign, read }: NamedFile): ValueStep => {
    seen.add(name);
    const text = decodeValuesFile(name, read());
    return { kind: 'yaml', name, text, ...(isForeign && { locate: () => field.location() }) };
  };
  const matchedBy = (field: SpecNode): readonly ValueStep[] => {
    const files = filesMatching(field, scope, repository);
    if (!mayMiss && files.length === 0) field.refuse('matches no file', 'correct the pattern');
    // A version without patterns fails, unless it may skip the entry.
    if (mayMiss && files.length > 0)
      field.refuse(
        'is a pattern, which older versions of Argo CD skip with "ignoreMissingValueFiles"',
        'list each file, or remove "ignoreMissingValueFiles"',
      );
    return files
      .filter(({ name }) => !seen.has(name) && !plain.results.includes(name))
      .map((file) => stepOf(field, file));
  };
  const stepsOf = (field: SpecNode): readonly ValueStep[] => {
    if (isPattern(field)) return matchedBy(field);
    const file = fileAt(field, scope, repository);
    if (mayMiss && !file.exists) return [];
    if (seen.has(file.name))
      return field.refuse(
        'is listed twice, which versions of Argo CD handle differently',
        'list the file once, at the position where its values should apply',
      );
    return [stepOf(field, file)];
  };
  return eachOf(fields, stepsOf);
}

const isPattern = (field: SpecNode): boolean =>
  !isUrl(field.requiredText()) && /[*?[]/.test(field.requiredText());

/** The values that can be read without the chart: all but its own files. */
export function valuesWithoutChart(
  helm: SpecNode,
  scope: FileScope,
  repository: Repository,
): readonly ValueStep[] {
  const others = helm
    .at('valueFiles')
    .list()
    .filter((field) => scope.refs.has(referenceIn(field.requiredText()).ref));
  return [
    ...valueFiles(helm, scope, repository, others).results,
    ...inlineValues(helm),
    ...eachOf([helm.at('parameters')], (parameters) => parametersOf(parameters, scope.environment)).results,
  ];
}

/** The values in the Application itself. If there are both, Argo CD uses `valuesObject` and ignores `values`. */
function inlineValues(helm: SpecNode): readonly ValueStep[] {
  const object = helm.at('valuesObject');
  if (object.isPresent)
    return [
      {
        kind: 'yaml',
        name: 'helm.valuesObject',
        text: JSON.stringify(object.object()),
        locate: (keys) => object.locationBelow(keys),
        slot: object.slot(),
      },
    ];
  const values = helm.at('values');
  const text = values.text();
  const locate: ValueStep['locate'] = (_keys, inText) =>
    inText === undefined ? values.location() : values.locationInText(inText);
  return text === undefined ? [] : [{ kind: 'yaml', name: 'helm.values', text, locate, slot: values.slot() }];
}

/** Escapes commas as Argo CD does, since Helm reads a comma as the end of an assignment. A list (`{a,b}`) keeps its commas. */
const escaped = (value: string): string =>
  value.startsWith('{') && value.endsWith('}') ? value : value.replace(/(?<!\\),/g, '\\,');

/** The parameters in the order in which Helm applies them: `--set` before `--set-string`. */
function parametersOf(parameters: SpecNode, environment: BuildEnvironment): readonly ValueStep[] {
  const steps = parameters.list().map((parameter): ValueStep => {
    parameter.allowOnly(['name', 'value', 'forceString']);
    const value = parameter.at('value');
    const name = parameter.at('name').requiredText();
    return {
      kind: parameter.at('forceString').flag() ? 'string' : 'set',
      name: `parameter ${JSON.stringify(name)}`,
      text: `${name}=${value.isPresent ? escaped(expanded(value, environment)) : ''}`,
      locate: () => value.location(),
    };
  });
  return [...steps.filter(({ kind }) => kind === 'set'), ...steps.filter(({ kind }) => kind === 'string')];
}

const fileParametersOf = (
  parameters: SpecNode,
  scope: FileScope,
  repository: Repository,
): readonly { readonly step: ValueStep; readonly file: NamedFile }[] =>
  parameters.list().map((parameter) => {
    parameter.allowOnly(['name', 'path']);
    const name = parameter.at('name').requiredText();
    const file = fileAt(parameter.at('path'), scope, repository);
    const text = `${name}=${escaped(file.name)}`;
    return { file, step: { kind: 'file', name, text, locate: () => parameter.location() } };
  });
