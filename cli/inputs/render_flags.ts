// SPDX-License-Identifier: Apache-2.0
// The flags for rendering Helm charts, Kustomize folders and GitOps sources, and the settings that they turn into.
import type { ValueStep } from '../../engine/render/index.ts';
import {
  type Cluster,
  clusterOf,
  type RenderedFor,
  type RenderSettings,
  valuesFile,
} from '../../project/discover/settings.ts';
import type { Args, Flag } from '../args.ts';
import { UsageError } from '../exit.ts';

/** `check` and `render` share these flags. */
export const RENDER_FLAGS = {
  fetch: {
    help: 'download remote charts and bases that the cache lacks, and pin new ones in countersign.lock, unless this run signs',
  },
  repo: { value: 'URL', help: 'Helm repository of the chart whose name stands in place of PATH' },
  version: { value: 'VERSION', help: 'version of a chart from --repo or oci://… (default: the newest)' },
  values: { value: 'FILE', multiple: true, help: 'YAML file of chart values, as in helm template --values' },
  set: { value: 'KEY=VALUE', multiple: true, help: 'one chart value, in the notation of Helm' },
  'set-string': { value: 'KEY=VALUE', multiple: true, help: 'like --set, but the value is always text' },
  'set-file': {
    value: 'KEY=FILE',
    multiple: true,
    help: 'like --set, with the content of a file as the value',
  },
  release: { value: 'NAME', help: 'name of the release (default release-name)' },
  namespace: {
    value: 'NAME',
    help: "namespace of the release and of objects that name none (default: the environment's only namespace, else default; never the last for --record and approve)",
  },
  'kube-version': { value: 'VERSION', help: 'Kubernetes version that a chart sees (default 1.37)' },
  'api-versions': {
    value: 'GROUP/VERSION',
    multiple: true,
    help: 'API versions that a chart sees in addition to those of Kubernetes',
  },
  'include-crds': { help: 'render the CRDs of a chart too' },
  'helmfile-var': {
    value: 'NAME=VALUE',
    multiple: true,
    help: 'a variable for env and requiredEnv in a helmfile, which see no others',
  },
  from: {
    value: 'FILE',
    help: 'a Flux Kustomization or HelmRelease, or an Argo CD Application: render what its controller would apply',
  },
  'values-from': {
    value: 'FILE',
    multiple: true,
    help: 'ConfigMaps and Secrets that the source of --from refers to',
  },
  chart: { value: 'PATH', help: 'folder or archive of the chart that the source of --from names' },
  root: {
    value: 'DIR',
    help: 'folder whose files may be read (default: the Git work tree, or the working folder)',
  },
} as const satisfies Readonly<Record<string, Flag>>;

const OF_CHARTS = ['values', 'set', 'set-string', 'set-file', 'release', 'include-crds'] as const;
const OF_SOURCES = ['values-from', 'chart'] as const;
const OF_CLUSTERS = ['kube-version', 'api-versions'] as const;

/** Refuses flags that would have no effect, because the user expects one. */
export function refuseIdleRenderFlags(
  args: Args,
  given: {
    readonly hasChart: boolean;
    readonly hasSource: boolean;
    readonly namesObjects: boolean;
    readonly hasHelmfile?: boolean;
  },
): void {
  if (args.has('helmfile-var') && !given.hasHelmfile)
    throw new UsageError('--helmfile-var applies only to helmfiles, and no path has one', 'leave it out');
  const isRendered = given.hasChart || given.hasSource || given.hasHelmfile;
  const idle = [
    ...(given.hasChart ? [] : OF_CHARTS),
    ...(given.hasSource ? [] : OF_SOURCES),
    ...(isRendered ? [] : OF_CLUSTERS),
    ...(isRendered || given.namesObjects ? [] : (['namespace'] as const)),
  ].find((name) => args.has(name));
  if (idle === undefined) return;
  const isOfSource = OF_SOURCES.some((name) => name === idle);
  throw new UsageError(
    isOfSource ? `--${idle} needs --from` : `--${idle} applies only to charts, and no path is a chart`,
    isOfSource
      ? 'name a Flux or Argo CD source with --from FILE'
      : 'name the folder that holds Chart.yaml, or a packed chart',
  );
}

/** The render settings from the flags. @throws {UsageError} if a flag conflicts with the environment */
export function renderSettings(args: Args, environment: RenderedFor | undefined): RenderSettings {
  const [root, release, namespace] = [args.text('root'), args.text('release'), args.text('namespace')];
  return {
    ...(root === undefined ? {} : { root }),
    ...(release === undefined ? {} : { release }),
    ...(namespace === undefined ? {} : { namespace }),
    ...(args.has('include-crds') ? { includeCrds: true } : {}),
    ...(args.has('helmfile-var')
      ? { variables: Object.fromEntries(args.list('helmfile-var').map(variableOf)) }
      : {}),
    values: valueSteps(args),
    cluster: clusterFromFlags(args, environment),
  };
}

function variableOf(text: string): readonly [name: string, value: string] {
  const [, name, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (name === undefined)
    throw new UsageError('--helmfile-var must be NAME=VALUE', 'write it like --helmfile-var TAG="$TAG"');
  return [name, value];
}

/** The Kubernetes version and the API versions that a chart sees. */
function clusterFromFlags(args: Args, environment: RenderedFor | undefined): Cluster {
  const kubeVersion = args.text('kube-version');
  if (kubeVersion !== undefined && environment?.kubernetes !== undefined)
    throw new UsageError(
      `--kube-version is not allowed: environment ${JSON.stringify(environment.name)} states its own version`,
      'leave --kube-version out',
    );
  const more = args.list('api-versions').flatMap((list) => list.split(','));
  return { ...(kubeVersion === undefined ? {} : { kubeVersion }), ...clusterOf(environment, more) };
}

/** Values from flags, in the order in which Helm applies them. */
function valueSteps(args: Args): readonly ValueStep[] {
  const flag = (name: string, kind: ValueStep['kind']): readonly ValueStep[] =>
    args.list(name).map((text) => ({ kind, name: `--${name} ${text}`, text: wellFormed(name, text) }));
  return [
    ...args.list('values').flatMap(valuesFile),
    ...flag('set', 'set'),
    ...flag('set-string', 'string'),
    ...flag('set-file', 'file'),
  ];
}

/** Node replaces bytes of the command line that are not UTF-8 with U+FFFD. */
function wellFormed(flag: string, text: string): string {
  if (!text.includes('\ufffd')) return text;
  throw new UsageError(
    `--${flag} ${JSON.stringify(text)} is not valid UTF-8`,
    'run it in a terminal or script whose encoding is UTF-8',
  );
}
