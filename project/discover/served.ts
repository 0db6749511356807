// SPDX-License-Identifier: Apache-2.0
// Many charts ask the cluster which version of a kind it serves, and fall back to an old one. An installation passes the answer to the
// chart, but `helm template` does not. This file finds the answers that a rendering has lacked.
import { type Document, fieldOf, type Source, textField } from '../../engine/manifest/index.ts';
import type { ChartSource, RenderedStream, Renderer } from '../../engine/render/index.ts';
import { groupOf, KUBERNETES_MINOR, preferredApiVersion, servedVersions } from '../../engine/schema/index.ts';

/**
 * The APIs, as charts ask for them, of those kinds that a stream has in an alpha or beta version although the cluster serves a better one.
 * @param objects the cluster's other objects and CRDs, which show the versions of custom kinds
 */
export function betterApis(
  stream: Source,
  objects: readonly Document[],
  kubeVersion: string | undefined,
): readonly string[] {
  const minor = Number(kubeVersion?.split('.')[1] ?? KUBERNETES_MINOR);
  const parts = Buffer.from(stream.bytes).toString().split(/^---/m);
  const apis = parts.flatMap((part) => {
    const [, used] = /^apiVersion: *["']?([\w.-]+\/v\d+(?:alpha|beta)\d+)/m.exec(part) ?? [];
    const [, kind] = /^kind: *["']?(\w+)/m.exec(part) ?? [];
    if (used === undefined || kind === undefined) return [];
    const group = groupOf(used);
    const known = objects.flatMap((object) => versionsIn(object, group, kind));
    const builtIn = servedVersions(group, kind, minor);
    const best = preferredApiVersion([used, ...(builtIn.length > 0 ? builtIn : known)]);
    return best === used ? [] : [best, `${best}/${kind}`];
  });
  return [...new Set(apis)].sort();
}

/** Renders a chart again if it has lacked such an API of Kubernetes. `first` is its rendering without. */
export async function withBetterApis(
  first: RenderedStream,
  chart: ChartSource,
  renderer: Renderer,
): Promise<RenderedStream> {
  const { job } = chart;
  const better = betterApis(first.source, [], job.kubeVersion);
  const apiVersions = [...(job.apiVersions ?? []), ...better];
  return better.length === 0 ? first : renderer.chart({ ...chart, job: { ...job, apiVersions } });
}

/** The versions of a kind that an object has itself, or serves as its CRD. */
function versionsIn(object: Document, group: string, kind: string): readonly string[] {
  const { id } = object;
  if (id?.kind === kind && groupOf(id.apiVersion) === group) return [id.apiVersion];
  if (id?.kind !== 'CustomResourceDefinition' || !id.name.endsWith(`.${group}`)) return [];
  const spec = fieldOf(object.value, 'spec');
  const versions = fieldOf(spec, 'versions');
  if (textField(fieldOf(spec, 'names'), 'kind') !== kind || !Array.isArray(versions)) return [];
  return versions.flatMap((one) =>
    fieldOf(one, 'served') === true ? `${group}/${textField(one, 'name')}` : [],
  );
}
