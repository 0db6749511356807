// SPDX-License-Identifier: Apache-2.0
// Has the user's Helm render a chart for a revision of the release, with the cluster's capabilities and `lookup`. Helm gets its history
// from a file instead of the cluster, so it can also render a revision that exists or was interrupted, and needs no definition to be installed.
import { posix } from 'node:path';
import type { Source } from '../../../engine/manifest/index.ts';
import type { ChartSource } from '../../../engine/render/index.ts';
import type { Deployment } from '../deployment.ts';
import { contentOf, type Release } from './release.ts';

export const DRY_RUN = ['--dry-run=server', '--output=json'] as const;

const VALUE_FLAGS = { set: '--set', string: '--set-string', file: '--set-file' } as const;

/** A chart with its values, for one release. */
export interface HelmChart {
  /** The arguments that install or upgrade it. */
  readonly upgrade: readonly string[];
  /** Makes a stream of Helm a source, with the definitions of `crds/` before it. */
  sourceOf(stream: string): Source;
  /** Renders the revision after `earlier`, which is 0 for an installation. */
  render(earlier: number): Promise<Source>;
}

/** Rejects with {EngineError} RENDER_FAILED */
export async function openChart(
  { path, job, foreign }: ChartSource,
  release: Release,
  { writePrivate }: Deployment,
): Promise<HelmChart> {
  // Values files are copied, because Helm reads them several times, and a pipe can be read only once.
  const values = job.values.map(({ kind, text }, index) =>
    kind === 'yaml'
      ? `--values=${writePrivate(`values-${index}.yaml`, text)}`
      : `${VALUE_FLAGS[kind]}=${text}`,
  );
  const chart = [release.name, /^[./]|^\w:/.test(path) ? path : `./${path}`, ...values];
  // Without `--reset-values`, an upgrade without values would keep those of the last revision. `deploy` applies the definitions itself.
  const upgrade = ['upgrade', '--install', ...chart, '--reset-values', '--skip-crds'];
  const after = (version: number): Readonly<Record<string, string>> => {
    const { name, namespace } = release;
    const history =
      version === 0
        ? []
        : [{ name, namespace, version, info: { status: 'deployed' }, chart: { metadata: { name } } }];
    return {
      HELM_DRIVER: 'memory',
      HELM_MEMORY_DRIVER_DATA: writePrivate(`history-${version}.json`, JSON.stringify(history)),
    };
  };
  const definitions = await definitionsOf(chart, release, after(0));
  const sourceOf = (stream: string): Source => streamSource(foreign?.name ?? path, definitions + stream);
  return {
    upgrade,
    sourceOf,
    render: async (earlier) =>
      sourceOf(contentOf(await release.helm([...upgrade, ...DRY_RUN], after(earlier))).stream),
  };
}

const SOURCE = '# Source: ';
const IN_CRDS = /^---\n# Source: [^/\n]+\/(?:charts\/[^/\n]+\/)*crds\//;

/** The files of `crds/` in the chart and its enabled subcharts. Only `helm template` prints them with their names. */
async function definitionsOf(
  chart: readonly string[],
  release: Release,
  env: Readonly<Record<string, string>>,
): Promise<string> {
  if ((await release.helm(['show', 'crds', chart[1] ?? ''])).out.trim() === '') return '';
  const result = await release.helm(
    ['template', ...chart, '--include-crds', '--dry-run=server', ...(release.isHelm4 ? [] : ['--validate'])],
    env,
  );
  if (!result.isSuccess) contentOf(result);
  return result.out
    .split(/^(?=---\n# Source: )/m)
    .filter((part) => IN_CRDS.test(part))
    .join('');
}

const fileIn = (path: string, steps: readonly string[]): string =>
  path.includes('://') ? [path, ...steps].join('/') : posix.join(path, ...steps);

/** A stream as a source. Helm's comments say which template each object comes from, below the name of the chart. */
export function streamSource(path: string, stream: string): Source {
  const origins = stream
    .split('\n')
    .flatMap((text, line) =>
      text.startsWith(SOURCE) ? [{ line, file: fileIn(path, text.split('/').slice(1)) }] : [],
    );
  return { name: path, bytes: Buffer.from(stream), origins };
}
