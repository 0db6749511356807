// SPDX-License-Identifier: Apache-2.0
// The settings for rendering Helm charts, combined from the caller's flags and the Project's environment.
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { isProtected } from '../../engine/config/delivery.ts';
import { exactNamespaces } from '../../engine/config/namespaces.ts';
import type { Environment } from '../../engine/config/project.ts';
import { chartsWithValues, isForEveryChart } from '../../engine/config/values.ts';
import { EngineError, type Source } from '../../engine/index.ts';
import type { ChartSource, Renderer, ValueStep } from '../../engine/render/index.ts';
import type { FindRemote } from '../../engine/render/remote.ts';
import { decodeValuesFile } from '../../engine/render/text.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { readSource } from '../files/read.ts';
import type { Covered } from './covered_paths.ts';

/** The part of an environment that rendering depends on. */
export type RenderedFor = Pick<Environment, 'name'> & {
  /** Set if the environment only lends its rules to the files that belong to no environment. */
  readonly rest?: Covered;
} & Partial<
    Pick<
      Environment,
      | 'namespaces'
      | 'namespaceSelector'
      | 'namespacesFrom'
      | 'paths'
      | 'siblings'
      | 'instance'
      | 'shortName'
      | 'values'
      | 'kubernetes'
      | 'apiVersions'
      | 'generators'
      | 'require'
      | 'approvals'
      | 'clusterScoped'
    >
  >;

/** The Kubernetes version and the API versions that a chart sees. */
export interface Cluster {
  readonly kubeVersion?: string;
  readonly apiVersions?: readonly string[];
}

/** The caller's settings for rendering, for example from flags. */
export interface RenderSettings {
  /** The folder outside of which rendering may read nothing. Absent: `rootOf` derives it from the path. */
  readonly root?: string;
  /** Absent: `release-name`, as in `helm template`. */
  readonly release?: string;
  readonly namespace?: string;
  /** Absent: CRDs are included only if the environment requires a record for cluster-scoped objects. */
  readonly includeCrds?: boolean;
  /** Values, in the order in which Helm applies them. */
  readonly values: readonly ValueStep[];
  readonly cluster: Cluster;
  /** The only environment variables that the templates of a helmfile see. */
  readonly variables?: Readonly<Record<string, string>>;
}

/** Everything needed to read the paths of a check and to render its charts and overlays. */
export interface ManifestReadOptions {
  readonly reader: YamlReader;
  readonly renderer: Renderer;
  /** The same function that the renderer has. Absent: nothing remote is fetched. */
  readonly find?: FindRemote;
  /** The environment variables, to ask Git for the remotes of the repository. Absent: they are not known. */
  readonly environ?: Readonly<Record<string, string | undefined>>;
  readonly environment: RenderedFor | undefined;
  readonly settings: RenderSettings;
  /** Whether reading goes on if a chart or overlay cannot be rendered. False for a signed record, whose objects must be complete. */
  readonly mayLack: boolean;
  /** The file of `--from`, whose GitOps sources are rendered too. */
  readonly from?: Source | undefined;
  readonly stdin: () => Promise<Uint8Array>;
}

/** The release name, namespace and values for a chart. The environment's values files come first, so flags override them. */
export const chartJob = (
  { release = 'release-name', namespace, includeCrds, values, cluster }: RenderSettings,
  environment: RenderedFor | undefined,
  chart: string,
): ChartSource['job'] => ({
  release,
  namespace: namespace ?? onlyNamespace(environment) ?? 'default',
  ...((includeCrds ?? guardsDefinitions(environment)) && { includeCrds: true }),
  values: [...(statedValues(environment, chart) ?? []).flatMap(valuesFile), ...values],
  ...cluster,
});

/**
 * The values files that the environment states for a chart. An empty list states that the chart is installed with its defaults.
 * @throws {EngineError} INPUT_UNREADABLE for values of a chart that does not exist, because a misspelt chart would get none
 */
export function statedValues(
  environment: RenderedFor | undefined,
  chart: string,
): readonly string[] | undefined {
  const { values = [], name } = environment ?? {};
  if (isForEveryChart(values)) return values.length === 0 ? undefined : values;
  const missing = chartsWithValues(values).find((path) => !existsSync(path));
  if (missing !== undefined)
    throw new EngineError(
      'INPUT_UNREADABLE',
      `environment ${JSON.stringify(name)} has values for the chart ${JSON.stringify(missing)}, which does not exist`,
      { hint: 'correct "values" in the Project; paths begin at the folder of the Project' },
    );
  return Object.entries(values).find(([path]) => resolve(path) === resolve(chart))?.[1];
}

/** `helm install` creates the CRDs of a chart. If the environment requires a record for them, they must be among its objects. */
const guardsDefinitions = (environment: RenderedFor | undefined): boolean =>
  environment?.clusterScoped === true && isProtected(environment);

/** The namespace of objects that name none, if the environment or its instance has exactly one. */
export function onlyNamespace(environment: Omit<RenderedFor, 'name'> | undefined): string | undefined {
  const [only, second] = exactNamespaces(environment ?? {}) ?? [];
  return environment?.instance?.namespace ?? (second === undefined ? only : undefined);
}

/** The versions that the environment states, with further API versions. */
export function clusterOf(environment: RenderedFor | undefined, more: readonly string[] = []): Cluster {
  const kubeVersion = environment?.kubernetes;
  const apiVersions = [...(environment?.apiVersions ?? []), ...more];
  return {
    ...(kubeVersion === undefined ? {} : { kubeVersion }),
    ...(apiVersions.length === 0 ? {} : { apiVersions }),
  };
}

export function valuesFile(path: string): readonly ValueStep[] {
  return [{ kind: 'yaml', name: path, text: decodeValuesFile(path, readLocal(path)) }];
}

/** @throws {EngineError} RENDER_REMOTE for a URL */
export function readLocal(path: string): Uint8Array {
  if (/^[a-z][a-z0-9+.-]*:\/\//i.test(path))
    throw new EngineError('RENDER_REMOTE', `${JSON.stringify(path)} is remote, and must be a local file`, {
      hint: 'download it, keep it in the repository, and name that file',
    });
  return readSource(path).bytes;
}
