// SPDX-License-Identifier: Apache-2.0
// Applies objects by server-side apply, and deletes those that a change removes. Dry runs come first, so that a refusal leaves nothing half done.
import { setTimeout as sleep } from 'node:timers/promises';
import { textAt } from '../../base/json/fields.ts';
import { parseJsonBytes } from '../../base/json/parse.ts';
import { quotesDenial } from '../../engine/delivery/gitops/progress/progress.ts';
import { isDefinitionId, isNamespace, splitObjectId } from '../../engine/delivery/ids.ts';
import { ClusterError } from '../../kube/error.ts';
import { hostOf } from '../io.ts';
import { objectName } from '../people/sets/change_text.ts';
import type { WriteResult } from './cluster.ts';
import { ApplyError, type InCluster, type Objects } from './deployment.ts';
import { takeoverPatch } from './managers.ts';
import { inApplyOrder, isHookObject } from './objects.ts';

/** The writes of a change. */
export interface Writes {
  readonly objects: Objects;
  readonly deletes: readonly string[];
}

type Refusal = WriteResult & { readonly id: string };

const AT_ONCE = 8;
const IMMUTABLE = /immutable|may not change|updates to \w+ spec|cannot change roleRef/;
const RETRY = 'next: remove the cause, and run this command again';
const RECREATE =
  'next: delete the object with kubectl, which the approved change permits, and run this command again';

/** Server-side apply refuses a list with a repeated key, and keeps defaults that contradict a new value. */
const NOT_MERGED = /duplicate entries for key|may not be (?:specified|used) when/;
const BY_KUBECTL = 'if only server-side apply refuses the object, add: -- kubectl apply -f -';

async function refusedDryRuns(
  { objects, deletes }: Writes,
  { cluster }: InCluster,
): Promise<readonly Refusal[]> {
  const ids = [...objects.keys(), ...deletes];
  const refusals: Refusal[] = [];
  for (let start = 0; start < ids.length; start += AT_ONCE) {
    const tried = ids.slice(start, start + AT_ONCE).map(async (id) => {
      const json = objects.get(id);
      return {
        id,
        ...(await (json === undefined ? cluster.delete(id, true) : cluster.apply(id, json, true))),
      };
    });
    refusals.push(...(await Promise.all(tried)).filter(({ isDone }) => !isDone));
  }
  return refusals;
}

/** Whether a refusal would remain after the objects before it are applied. A Pod, for example, needs its ServiceAccount. */
function isLasting({ id, status, message }: Refusal, objects: Objects): boolean {
  const { group, kind, namespace } = splitObjectId(id);
  const defines = ([other, json]: readonly [string, Uint8Array]): boolean => {
    const value = isDefinitionId(other) ? parseJsonBytes(json) : undefined;
    return textAt(value, 'spec', 'group') === group && textAt(value, 'spec', 'names', 'kind') === kind;
  };
  // The definition in the change may add the kind, or the fields that the cluster refuses now.
  const isDefinedHere = [...objects].some(defines);
  if (status === 404) return message.startsWith('namespaces ') && !objects.has(`/Namespace//${namespace}`);
  if (status === 401 || status === 403) return status === 401 || / cannot \w+ resource /.test(message);
  return (
    !isDefinedHere && (status === 0 || status === 422 || message.includes('failed to create typed patch'))
  );
}

const lineOf = ({ id, message }: Refusal): string => `${objectName(id)}: ${message}`;

/**
 * Finds out, before people are asked, whether the cluster would refuse the writes whatever they approve. The webhook's denials are expected
 * until then, and are returned.
 * @param isByHelm Helm removes the fields that it has applied before, and is less strict. So only a new object is known to be invalid
 * Rejects with {ClusterError} CLUSTER_REFUSED
 */
export async function refuseUnappliable(
  writes: Writes,
  run: InCluster,
  isByHelm = false,
): Promise<readonly Refusal[]> {
  const { denied = [], others = [] } = Object.groupBy(await refusedDryRuns(writes, run), ({ message }) =>
    quotesDenial(message) ? 'denied' : 'others',
  );
  for (const refusal of others.filter((one) => isLasting(one, writes.objects))) {
    const { id, status, message } = refusal;
    const isImmutable = status === 422 && IMMUTABLE.test(message);
    // A hook is deleted before it runs again.
    if (isImmutable && !isHookObject(writes.objects.get(id) ?? Buffer.from('{}')))
      hostOf(run.io).warn(`${objectName(id)} changes an immutable field`, 'delete it after the approvals');
    const isUnsure =
      isByHelm &&
      (status >= 500 || status === 400 || (status === 422 && (await run.cluster.read(id)) !== undefined));
    const live = status === 422 ? await run.cluster.read(id) : undefined;
    // The fields of kubectl may be the cause, and are removed only after the approvals.
    if (isImmutable || isUnsure || takeoverPatch(live) !== undefined) continue;
    throw new ClusterError(
      'CLUSTER_REFUSED',
      `the change could not be applied, so nobody is asked: ${lineOf(refusal)}`,
      {
        hint: [401, 403].includes(status)
          ? 'use a kubeconfig with this right, or let Flux or Argo CD apply the change with --gitops'
          : `correct the object or prepare the cluster, then run this command again${!isByHelm && NOT_MERGED.test(message) ? `; ${BY_KUBECTL}` : ''}`,
      },
    );
  }
  return denied;
}

/** A controller may write the status between the read and the patch. */
const TAKEOVER_TRIES = 5;

/** Becomes the manager of the fields that kubectl has written. No value changes. Rejects with {ApplyError} */
export async function takeOver(objects: Objects, { cluster }: Pick<InCluster, 'cluster'>): Promise<void> {
  const take = async (id: string, tries = 1): Promise<void> => {
    const patch = takeoverPatch(await cluster.read(id));
    const result = patch && (await cluster.patch(id, patch));
    if (result === undefined || result.isDone) return;
    if (result.status === 409 && tries < TAKEOVER_TRIES) return take(id, tries + 1);
    throw new ApplyError('cluster', lineOf({ id, ...result }), [RETRY]);
  };
  const ids = [...objects.keys()];
  for (let start = 0; start < ids.length; start += AT_ONCE)
    await Promise.all(ids.slice(start, start + AT_ONCE).map((id) => take(id)));
}

/** Tries all writes of an approved change as dry runs. Rejects with {ApplyError} */
export async function tryWrites(writes: Writes, run: InCluster): Promise<void> {
  // A Namespace or a definition may be deleted only after its content.
  const deletes = writes.deletes.filter((id) => !isNamespace(id) && !isDefinitionId(id));
  const refusals = (await refusedDryRuns({ ...writes, deletes }, run)).filter(
    (one) => quotesDenial(one.message) || isLasting(one, writes.objects),
  );
  if (refusals.length === 0) return;
  const next = refusals.some(({ message }) => IMMUTABLE.test(message)) ? [RECREATE] : [];
  throw new ApplyError('cluster', 'a dry run was refused, so nothing was applied', [
    ...refusals.map(lineOf),
    ...next,
  ]);
}

const DEFINITION_TRIES = 60;
const DEFINITION_PAUSE_MS = 250;

/** Applies the objects in order, and then deletes in the opposite order. Rejects with {ApplyError} */
export async function write({ objects, deletes }: Writes, { cluster, stopped }: InCluster): Promise<void> {
  const hasDefinitions = [...objects.keys()].some(isDefinitionId);
  for (const id of [...inApplyOrder(objects.keys()), ...inApplyOrder(deletes).toReversed()]) {
    stopped.throwIfAborted();
    const json = objects.get(id);
    const send = (): Promise<WriteResult> =>
      json === undefined ? cluster.delete(id) : cluster.apply(id, json);
    let result = await send();
    // The API server serves a new kind a moment after its definition is stored.
    for (
      let tries = 0;
      hasDefinitions && [0, 404].includes(result.status) && !result.isDone && tries < DEFINITION_TRIES;
      tries++
    ) {
      await sleep(DEFINITION_PAUSE_MS);
      result = await send();
    }
    if (!result.isDone) throw new ApplyError('cluster', lineOf({ id, ...result }), [RETRY]);
  }
}
