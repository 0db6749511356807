// SPDX-License-Identifier: Apache-2.0
// Tracks which objects each cluster of a repository gets, so that a Flux source finds the ConfigMap or repository of its own cluster. A
// cluster is known by the folder of its outermost GitOps sources, such as `clusters/production`.
import { resolve, sep } from 'node:path';
import { type Deliverer, type Document, fieldOf, textField } from '../../engine/manifest/index.ts';
import type { GitOpsOptions } from '../../engine/render/index.ts';

export interface Cluster {
  /** The absolute path of the folder with its outermost sources. */
  readonly folder: string;
  /** The names of those sources. */
  readonly roots: Set<string>;
  /** Its objects, as the controllers apply them. */
  readonly objects: Set<Document>;
  /** The GitOps sources that were met, by their JSON, with each stream that holds them. A source is planned only the first time. */
  readonly met: Map<string, Deliverer[]>;
}

/** Two folders with an outermost source of the same name cannot belong to one cluster. Others may. */
const isOther = (one: Cluster, other: Cluster): boolean =>
  one !== other && [...one.roots].some((name) => other.roots.has(name));

/**
 * The objects that a source of a cluster may refer to.
 * @param loose the objects of files and overlays that no source has applied so far
 */
export const objectsFor = (
  cluster: Cluster,
  clusters: readonly Cluster[],
  loose: readonly Document[],
): readonly Document[] => [
  ...new Set([...clusters.flatMap((one) => (isOther(cluster, one) ? [] : [...one.objects])), ...loose]),
];

/** Chooses among objects of one name: that in the source's own stream, then that of its cluster, then that in the nearest folder. */
export const nearestTo =
  ({ file }: Document, cluster: Cluster): NonNullable<GitOpsOptions['nearest']> =>
  (candidates) => {
    const nearness = (one: Document): number => {
      if (one.file === file) return Number.MAX_SAFE_INTEGER;
      return cluster.objects.has(one) ? Number.MAX_SAFE_INTEGER - 1 : sharedSteps(one.file, cluster.folder);
    };
    const best = Math.max(...candidates.map(nearness));
    return candidates.filter((one) => nearness(one) === best);
  };

/** Counts the steps that a file has in common with the folder of a cluster. The cluster's name counts anywhere, as in `vars/production`. */
function sharedSteps(file: string, folder: string): number {
  const [steps, own] = [resolve(file).split(sep), folder.split(sep)];
  const differing = own.findIndex((step, index) => step !== steps[index]);
  if (differing < 0) return own.length;
  return differing + (steps.slice(differing).includes(own[differing] ?? '') ? 0.5 : 0);
}

/**
 * The turn of a GitOps source; the lowest is rendered first. A Kustomization waits while its cluster lacks an object that it refers to,
 * because another one may apply that object. HelmReleases wait for all Kustomizations.
 */
export function turnOf({ id, value }: Document, { objects }: Cluster): number {
  if (id?.kind === 'HelmRelease') return 3;
  // Other sources may apply the Secrets of clusters that it generates Applications for.
  if (id?.kind === 'ApplicationSet') return 1;
  if (id?.kind !== 'Kustomization') return 0;
  const spec = fieldOf(value, 'spec');
  const isMissing = (reference: Document['value'] | undefined): boolean =>
    ![...objects].some(
      (one) =>
        one.id?.name === textField(reference, 'name') &&
        one.id?.kind === textField(reference, 'kind') &&
        (one.id?.namespace ?? id.namespace) === (textField(reference, 'namespace') ?? id.namespace),
    );
  const variables = fieldOf(fieldOf(spec, 'postBuild'), 'substituteFrom');
  if (Array.isArray(variables) && variables.some(isMissing)) return 2;
  return isMissing(fieldOf(spec, 'sourceRef')) ? 1 : 0;
}
