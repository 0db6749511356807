// SPDX-License-Identifier: Apache-2.0
// Recognises the requests that `onCall` can allow. A request is an act only if it does nothing else, and only one act.
import { at, textAt } from '../../../base/json/fields.ts';
import type { OnCallAct } from '../../config/on_call.ts';
import { ownerOf } from '../../controllers/index.ts';
import { kindName, type WriteRequest } from '../actor/index.ts';
import { changesOfUpdate } from '../compare/index.ts';
import type { DeliveryContext } from '../verdict.ts';

/** An act that is an update of one field. */
interface FieldUpdate {
  readonly act: OnCallAct;
  /** Absent for every kind. */
  readonly kinds?: readonly string[];
  /** Absent for the object itself. */
  readonly subResource?: string;
  readonly pointer: string;
}

export const ROLLOUT = 'argoproj.io/Rollout';
const SCALED = ['apps/Deployment', 'apps/StatefulSet', 'apps/ReplicaSet', 'ReplicationController', ROLLOUT];

const UPDATES: readonly FieldUpdate[] = [
  { act: 'scale', subResource: 'scale', pointer: '/spec' },
  { act: 'scale', kinds: SCALED, pointer: '/spec/replicas' },
  { act: 'pause', kinds: ['apps/Deployment', ROLLOUT], pointer: '/spec/paused' },
  { act: 'pause', kinds: ['batch/CronJob', 'batch/Job'], pointer: '/spec/suspend' },
  { act: 'label-pod', kinds: ['Pod'], pointer: '/metadata/labels' },
  { act: 'debug', kinds: ['Pod'], subResource: 'ephemeralcontainers', pointer: '/spec/ephemeralContainers' },
];

/** The annotation with which `kubectl create job --from` marks its Job. */
export const MANUAL = ['cronjob.kubernetes.io/instantiate', 'manual'] as const;

/** The act that a request does. Undefined if it does none, or anything besides. The cluster's own `mutations` do not count. */
export function actOf({ request, situation }: DeliveryContext): OnCallAct | undefined {
  const { old, object, subResource } = request;
  if (old === undefined || object === undefined) {
    const isManual = textAt((object ?? old)?.value, 'metadata', 'annotations', MANUAL[0]) === MANUAL[1];
    return isManual && cronJobOf(request) !== undefined ? 'run-job' : undefined;
  }
  const kind = kindName(request.group, request.kind);
  const rows = UPDATES.filter(
    (row) => row.subResource === subResource && (row.kinds?.includes(kind) ?? true),
  );
  if (rows.length === 0) return undefined;
  const { mutations = {} } = situation.environment;
  const paths = changesOfUpdate(old, object, [mutations]).map(({ path }) => `${path}/`);
  return rows.find(({ pointer }) => paths.length > 0 && paths.every((path) => path.startsWith(`${pointer}/`)))
    ?.act;
}

/** The id of the CronJob that a Job names as its owner. Undefined for every other object. */
export function cronJobOf({ group, kind, namespace, old, object }: WriteRequest): string | undefined {
  const owner = ownerOf((old ?? object)?.value);
  return kindName(group, kind) === 'batch/Job' && owner?.apiVersion === 'batch/v1' && owner.kind === 'CronJob'
    ? `batch/CronJob/${namespace}/${owner.name}`
    : undefined;
}

/** Whether a `scale` or a `pause` only stops something: it lowers the number of replicas, pauses or suspends. */
export function isStopping(
  act: 'scale' | 'pause',
  { old, object, group, subResource }: WriteRequest,
): boolean {
  if (act === 'pause') return at(object?.value, 'spec', group === 'batch' ? 'suspend' : 'paused') === true;
  // A Scale leaves out zero replicas, and a workload without a number has one.
  const replicasOf = (value: unknown): number =>
    Number(at(value, 'spec', 'replicas') ?? (subResource === 'scale' ? 0 : 1));
  return replicasOf(object?.value) <= replicasOf(old?.value);
}
