// SPDX-License-Identifier: Apache-2.0
// Translates a Flux HelmRelease into a job for the chart renderer: the chart, its values in Flux's order, and its post-renderers.
import { hash } from 'node:crypto';
import { EngineError } from '../../error.ts';
import type { PostRendering } from '../after/index.ts';
import type { RenderFile, ValueStep } from '../program.ts';
import { decodeValuesFile } from '../text.ts';
import type { GitOpsContext, Plan } from './context.ts';
import { missingOptionalWarnings } from './data.ts';
import { chartOf, defaultsOf, type ReleasedChart } from './release_chart.ts';
import { type ReleaseValues, valuesOf } from './release_values.ts';
import type { SpecNode, UnsupportedFields } from './spec.ts';

const RELEASE_IGNORED = [
  'interval',
  'timeout',
  'suspend',
  'dependsOn',
  'maxHistory',
  'serviceAccountName',
  'kubeConfig',
  'test',
  'rollback',
  'uninstall',
  'driftDetection',
  'persistentClient',
  'storageNamespace',
  'waitStrategy',
  'healthCheckExprs',
];
const RELEASE_USED = [
  'chart',
  'chartRef',
  'releaseName',
  'targetNamespace',
  'values',
  'valuesFrom',
  'install',
  'upgrade',
  'commonMetadata',
  'postRenderers',
  'postRenderStrategy',
];

const UPGRADE: UnsupportedFields = {
  preserveValues: [
    'keeps the values of the previous release, which only the cluster has',
    'write all values into the release, and set "preserveValues" to false',
  ],
};

/**
 * Plans the chart that Flux's helm-controller installs: finds it, and collects its values and post-renderers. A `SpecNode` is a field of
 * the manifest. Its `allowOnly(used, ignored)` refuses all other fields, since they could change the objects unnoticed. In a search, a
 * release whose fetched chart cannot get its values counts like one without its chart, so a record can still list it as an object.
 */
export function helmRelease(release: SpecNode, context: GitOpsContext): Plan {
  const [spec, namespace] = [release.at('spec'), release.at('metadata').at('namespace').text()];
  spec.allowOnly(RELEASE_USED, RELEASE_IGNORED);
  if (spec.at('upgrade').at('preserveValues').flag()) spec.at('upgrade').refuseFields(UPGRADE);
  const after = postRendering(spec);
  const chart = chartOf(spec, namespace, context);
  try {
    return planOf(release, chart, after, context);
  } catch (cause) {
    const isOnlyObject = chart.source.foreign !== undefined && context.search !== undefined;
    if (!isOnlyObject || !(cause instanceof EngineError) || cause.code !== 'RENDER_SOURCE') throw cause;
    const { message, hint, location } = cause;
    throw new EngineError('RENDER_REMOTE', message, {
      cause,
      ...(hint && { hint }),
      ...(location && { location }),
    });
  }
}

function planOf(
  release: SpecNode,
  chart: ReleasedChart,
  after: PostRendering | undefined,
  context: GitOpsContext,
): Plan {
  const [spec, metadata] = [release.at('spec'), release.at('metadata')];
  const name = metadata.at('name').requiredText();
  const target = spec.at('targetNamespace').text();
  const namespace = metadata.at('namespace').text();
  const { valuesFiles, defaults: [defaults, ...more] = [] } = defaultsOf(chart);
  const values = valuesOf(spec, namespace, context);
  const hasHooks = !['install', 'upgrade'].every((action) => spec.at(action).at('disableHooks').flag());
  return {
    kind: 'chart',
    destination: target ?? namespace,
    // A post-renderer could make an ordinary object look like a test hook.
    runsNoTests: after === undefined && spec.at('test').at('enable').value !== true,
    warnings: missingOptionalWarnings(spec.at('valuesFrom'), namespace, context),
    ...chart.plan,
    ...unknownIn(values, chart, context),
    source: {
      ...chart.source,
      valuesSlot: spec.at('values').slot(),
      refusesRepeatedKeys: true,
      ...(defaults === undefined ? {} : { defaults }),
      ...(after === undefined ? {} : { after }),
      job: {
        release: shortened(
          spec.at('releaseName').text() ?? (target === undefined ? name : `${target}-${name}`),
        ),
        namespace: target ?? namespace ?? 'default',
        ...(hasHooks ? {} : { skipHooks: true }),
        ...crdsOf(spec),
        skipSchema: spec.at('install').at('disableSchemaValidation').flag(),
        valuesFiles,
        values: [...more.map(stepOfFile), ...values.steps],
        ...context.cluster,
      },
    },
  };
}

/**
 * Whether Flux creates the objects in `crds/` of a chart. If only an upgrade creates them, `includeCrds` is absent. They are then not
 * rendered, and the renderer refuses anything in that folder but CustomResourceDefinitions.
 */
function crdsOf(spec: SpecNode): { readonly includeCrds?: boolean } {
  if (spec.at('install').at('crds').text() !== 'Skip') return { includeCrds: true };
  return (spec.at('upgrade').at('crds').text() ?? 'Skip') === 'Skip' ? { includeCrds: false } : {};
}

const stepOfFile = ({ path, bytes }: RenderFile): ValueStep => ({
  kind: 'yaml',
  name: path,
  text: decodeValuesFile(path, bytes),
});

/**
 * The part of a plan about unknown values.
 * @throws {EngineError} RENDER_SOURCE for one that is not harmless, if the objects must be exact
 */
function unknownIn(
  { unknown }: ReleaseValues,
  chart: ReleasedChart,
  { search }: GitOpsContext,
): Pick<Plan, 'unknown' | 'unchecked'> {
  if (unknown.length === 0) return {};
  const remedy =
    'write the values that are not secret into the release, and set each secret with "targetPath"';
  const unchecked = unknown.flatMap(({ at, reason }) =>
    reason === undefined ? [] : [{ part: '', reason, remedy, location: at.location() }],
  );
  const [first] = unchecked;
  if (first !== undefined && !search?.mayLack)
    throw new EngineError('RENDER_SOURCE', first.reason, { location: first.location, hint: remedy });
  return {
    unknown: { objects: [...new Set(unknown.map(({ name }) => name))] },
    unchecked: [...(chart.plan?.unchecked ?? []), ...unchecked],
  };
}

/** The changes that a release makes to the rendered objects; undefined if there are none. */
function postRendering(spec: SpecNode): PostRendering | undefined {
  const renderers = spec.at('postRenderers');
  const metadata = spec.at('commonMetadata');
  const hooks = HOOKS.find((one) => one === spec.at('postRenderStrategy').text());
  if (spec.at('postRenderStrategy').isPresent && hooks === undefined)
    spec.at('postRenderStrategy').refuse('is not a strategy of Flux', `set it to one of ${HOOKS.join(', ')}`);
  metadata.allowOnly(['labels', 'annotations']);
  if (renderers.list().length === 0 && !metadata.isPresent) return undefined;
  const [labels, annotations] = [metadata.at('labels').map() ?? {}, metadata.at('annotations').map() ?? {}];
  return {
    renderers: renderers.list().flatMap(changeOf),
    ...(metadata.isPresent ? { metadata: { labels, annotations } } : {}),
    hooks,
    at: (renderers.isPresent ? renderers : metadata).location(),
  };
}

const HOOKS = ['combined', 'separate', 'nohooks'] as const;

const OLD: UnsupportedFields = {
  patchesStrategicMerge: [
    'belongs to API versions that Flux no longer supports',
    'move its patches to "patches"',
  ],
  patchesJson6902: ['belongs to API versions that Flux no longer supports', 'move its patches to "patches"'],
};

/**
 * The change of one post-renderer. An empty one gives none, as in Flux: even a build without changes would remove objects that are
 * annotated as local.
 */
function changeOf(renderer: SpecNode): PostRendering['renderers'] {
  renderer.allowOnly(['kustomize']);
  const kustomize = renderer.at('kustomize');
  if (!kustomize.isPresent) return [];
  kustomize.allowOnly(['patches', 'images'], [], OLD);
  for (const patch of kustomize.at('patches').list()) patch.allowOnly(['patch', 'target']);
  return [{ patches: kustomize.at('patches').objects(), images: kustomize.at('images').objects() }];
}

const NAME_MAX = 53;
const HASH_LENGTH = 12;

/** Shortens a release name to Helm's limit. Flux appends a part of its hash, so that long names stay distinct. */
const shortened = (name: string): string =>
  name.length <= NAME_MAX
    ? name
    : `${name.slice(0, NAME_MAX - HASH_LENGTH - 1)}-${hash('sha256', name, 'hex').slice(0, HASH_LENGTH)}`;
