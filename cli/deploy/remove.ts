// SPDX-License-Identifier: Apache-2.0
// `deploy --remove`: asks for a change that deletes the objects of the application's set in force, and then deletes them.

import { textAt } from '../../base/json/fields.ts';
import { parseJsonBytes } from '../../base/json/parse.ts';
import { isDefinitionId, splitObjectId } from '../../engine/delivery/ids.ts';
import { nameOnly } from '../../engine/evaluate/deletes.ts';
import { readDocumentsIfAny } from '../../engine/manifest/index.ts';
import { listSet } from '../../engine/record/set.ts';
import { plain } from '../../project/discover/paths.ts';
import type { ReadSet } from '../check/server/check.ts';
import { UsageError } from '../exit.ts';
import { countSkipped } from '../output/skipped.ts';
import { objectName } from '../people/sets/change_text.ts';
import { readChange } from '../server/changes.ts';
import { tryWrites, write } from './apply.ts';
import type { ClusterObjects } from './cluster.ts';
import { inCluster, isDelegated, prepareDelivery } from './delivery.ts';
import {
  type Apply,
  ApplyError,
  type Deployment,
  type InCluster,
  type Objects,
  type Plan,
} from './deployment.ts';
import { normalFormsOf } from './helm/compare.ts';
import { findRelease } from './helm/find.ts';
import { type Release, refuseUnreleasable } from './helm/release.ts';
import { streamSource } from './helm/render.ts';
import { annotationOf, isHookObject, isKeptObject, leftBehind, only, withSecretValues } from './objects.ts';
import { askFor, changeOf } from './request.ts';

/** Rejects with {UsageError} if the application does not run; {ClusterError} CLUSTER_* */
export async function planRemoval(run: Deployment): Promise<Plan> {
  const { server, environment, application, current } = run;
  if (current === undefined)
    throw new UsageError(
      `application ${JSON.stringify(application)} does not run in ${JSON.stringify(environment.name)}`,
      'countersign status shows the applications; choose one with --application NAME',
    );
  const hasBegun = current.deletes.length > 0 && leftBehind(current.objects, new Map()).every(isDefinitionId);
  const release = isDelegated(run)
    ? undefined
    : await findRelease(current.objects, current.deletes, inCluster(run));
  const staying = await stayingObjects(current.objects, release, run);
  const deletes = hasBegun ? current.deletes : leftBehind(current.objects, staying);
  const writes = { objects: new Map(), deletes };
  const apply = await (release === undefined
    ? prepareDelivery(writes, run)
    : prepareUninstall(release, deletes, inCluster(run)));
  if (hasBegun)
    return {
      apply,
      ask: async () =>
        changeOf(
          await readChange(server, current.set, { environment: environment.name }),
          current.content.objects,
          run,
        ),
    };
  const read = removalOf(
    staying,
    only(current.objects, (id) => deletes.includes(id)),
    run,
  );
  return { read, apply, ask: () => askFor(read, run) };
}

/** The objects of the release's last revision. */
async function storedObjects(release: Release, { reader, found }: Deployment): Promise<Objects> {
  const last = (await release.history()).at(-1);
  const stream = last === undefined ? '' : (await release.stored(last.number)).stream;
  return normalFormsOf(streamSource(release.name, stream), { reader, found, namespace: release.namespace });
}

/** Helm deletes what its release has, and `--release` or an annotation may name another release. Rejects with {ApplyError} */
export async function refuseOtherDeletes(
  stored: Objects,
  deletes: readonly string[],
  cluster: Pick<ClusterObjects, 'read'>,
): Promise<void> {
  const lines: string[] = [];
  for (const id of leftBehind(stored, new Map()))
    if (!deletes.includes(id) && (await cluster.read(id)) !== undefined)
      lines.push(`${objectName(id)} is not in the change`);
  if (lines.length > 0)
    throw new ApplyError('helm', 'Helm would delete other objects than were approved, so it was not run', [
      ...lines,
      'next: name the release of this application with --release, or deploy its chart first',
    ]);
}

/** The objects that the change still approves: those that are marked to be kept, Helm's delete hooks, and the definitions of `crds/`. */
async function stayingObjects(
  objects: Objects,
  release: Release | undefined,
  run: Deployment,
): Promise<Objects> {
  const stored = release && (await storedObjects(release, run));
  return only(objects, (id, json) =>
    isHookObject(json)
      ? /\b(?:pre|post)-delete\b/.test(annotationOf(json, 'helm.sh/hook') ?? '')
      : isKeptObject(json) || (isDefinitionId(id) && stored?.has(id) === false),
  );
}

/** The request, as if its objects had been read from files. A set has only the keys of a Secret, so any value stands in. */
function removalOf(staying: Objects, deleted: Objects, { reader }: Deployment): ReadSet {
  const lines = [...staying].flatMap(([id, json]) => [
    withSecretValues(id, json, () => 'AA=='),
    Buffer.from('\n'),
  ]);
  const sources =
    lines.length === 0 ? [] : [{ name: '(hooks and kept objects)', bytes: Buffer.concat(lines) }];
  const placed = sources.flatMap((source) => readDocumentsIfAny(source, reader));
  const deletes = [...deleted].map(([id, json]) => {
    const { kind, namespace, name } = splitObjectId(id);
    return nameOnly({
      apiVersion: textAt(parseJsonBytes(json), 'apiVersion') ?? '',
      kind,
      name,
      ...(namespace !== '' && { namespace }),
    });
  });
  const set = listSet(placed, false, { deletes });
  return {
    inputs: plain(sources),
    documents: placed,
    placed,
    deletes,
    namespace: undefined,
    set,
    skipped: countSkipped([], 0),
    unsent: [],
  };
}

async function prepareUninstall(
  release: Release,
  deletes: readonly string[],
  run: InCluster,
): Promise<Apply> {
  await refuseUnreleasable(release, { objects: new Map(), deletes }, run);
  return async (change) => {
    const writes = { objects: new Map(), deletes: change.deletes };
    await refuseOtherDeletes(await storedObjects(release, run), change.deletes, run.cluster);
    await tryWrites(writes, run);
    await release.change(['uninstall', release.name, '--ignore-not-found']);
    await write(writes, run);
  };
}
