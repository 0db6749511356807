// SPDX-License-Identifier: Apache-2.0
// Finds the Helm release of an application that runs, for `--rollback` and `--remove`.

import { listAt, textAt } from '../../../base/json/fields.ts';
import { splitObjectId } from '../../../engine/delivery/ids.ts';
import { UsageError } from '../../exit.ts';
import { namespaceFor } from '../../inputs/schema.ts';
import type { InCluster, Objects } from '../deployment.ts';
import { nameInCluster } from '../flags.ts';
import { isHookObject, only } from '../objects.ts';
import { openRelease, type Release } from './release.ts';

const MOST_READ = 5;

/** The first few of these objects as the cluster has them. Their marks say which tool has applied them. */
export async function liveSample(
  objects: Objects,
  { cluster }: Pick<InCluster, 'cluster'>,
): Promise<readonly unknown[]> {
  const ids = [
    ...only(objects, (id, json) => splitObjectId(id).namespace !== '' && !isHookObject(json)).keys(),
  ];
  return (await Promise.all(ids.slice(0, MOST_READ).map((id) => cluster.read(id)))).filter(
    (one) => one !== undefined,
  );
}

/** Undefined if Helm has not installed the objects. Rejects with {UsageError} if Flux has, or if Helm is missing */
export async function findRelease(
  objects: Objects,
  deletes: readonly string[],
  run: InCluster,
): Promise<Release | undefined> {
  const { args, cluster } = run;
  const live = await liveSample(objects, run);
  const mark = (...keys: readonly string[]): string | undefined =>
    live.map((one) => textAt(one, 'metadata', ...keys)).find(Boolean);
  if (mark('labels', 'helm.toolkit.fluxcd.io/name') !== undefined)
    throw new UsageError(
      'Flux manages the release of this application',
      'add --gitops, and make the same change in Git',
    );
  const name = args.text('release') ?? mark('annotations', 'meta.helm.sh/release-name') ?? nameInCluster(run);
  const namespace =
    mark('annotations', 'meta.helm.sh/release-namespace') ??
    namespaceFor(args, run.environment) ??
    [...objects.keys(), ...deletes].map((id) => splitObjectId(id).namespace).find(Boolean);
  if (namespace === undefined) return undefined;
  const query = new URLSearchParams({
    labelSelector: `owner=helm,name=${name},status!=uninstalled`,
    limit: '1',
  });
  const { value } = await cluster.api.ask({
    path: `/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets?${query}`,
    returnsRefusal: true,
  });
  const isMarked = mark('annotations', 'meta.helm.sh/release-name') !== undefined;
  // Objects that run without Helm's marks do not belong to a release that happens to have the same name.
  const exists =
    value === undefined ? isMarked : listAt(value, 'items').length > 0 && (isMarked || live.length === 0);
  return exists ? openRelease(name, namespace, run) : undefined;
}
