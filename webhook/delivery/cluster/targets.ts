// SPDX-License-Identifier: Apache-2.0
// Chooses what to watch for a protected environment: the kinds of its approved objects, and in each of its namespaces the kinds in which
// an unapproved object does harm. The chart grants the rights for these.
import { isSecretId } from '../../../engine/delivery/drift/index.ts';
import { versionOf } from '../../../engine/delivery/drift/matching.ts';
import { splitObjectId } from '../../../engine/delivery/ids.ts';
import type { Situation } from '../../../engine/delivery/situation.ts';
import { GONE } from '../../../engine/delivery/timeline/events.ts';
import { openAnnouncements } from '../../../engine/delivery/timeline/starts.ts';
import { idsOf } from '../../../engine/delivery/timeline/succession.ts';
import { isInForce, openDrift, type Timeline } from '../../../engine/delivery/timeline/timeline.ts';
import { recordFault, startFault } from '../../../engine/delivery/timeline/validity.ts';
import type { Target } from './discovery.ts';
import { targetKey } from './mirror.ts';

const RBAC = 'rbac.authorization.k8s.io';

const kindsIn = (group: string, version: string, ...kinds: readonly string[]) =>
  kinds.map((kind) => ({ group, version, kind }));

const IN_EACH_NAMESPACE = [
  ...kindsIn('', 'v1', 'Pod', 'Service', 'ConfigMap', 'ServiceAccount', 'PersistentVolumeClaim'),
  ...kindsIn('', 'v1', 'ReplicationController', 'ResourceQuota', 'LimitRange'),
  ...kindsIn('apps', 'v1', 'Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet'),
  ...kindsIn('batch', 'v1', 'Job', 'CronJob'),
  ...kindsIn('autoscaling', 'v2', 'HorizontalPodAutoscaler'),
  ...kindsIn('networking.k8s.io', 'v1', 'Ingress', 'NetworkPolicy'),
  ...kindsIn('policy', 'v1', 'PodDisruptionBudget'),
  ...kindsIn(RBAC, 'v1', 'Role', 'RoleBinding'),
];

const WITHOUT_NAMESPACE = kindsIn(RBAC, 'v1', 'ClusterRole', 'ClusterRoleBinding');

/** The targets that show unapproved objects. The namespace `''` stands for the objects without one. */
export const usualTargets = (namespaces: ReadonlySet<string>): readonly Target[] =>
  [...namespaces].flatMap((namespace) =>
    (namespace === '' ? WITHOUT_NAMESPACE : IN_EACH_NAMESPACE).map((kind) => ({ ...kind, namespace })),
  );

/**
 * Whether an object that a set removes may still exist. Neither a report from before a rollback confirms the removal, nor one of an
 * earlier release, which lacks `completeAt`. A set that ended before it was complete leaves its removals open.
 */
function awaitsRemoval(id: string, set: string, timeline: Timeline): boolean {
  const reported = timeline.reported.get(set);
  const isCurrent = reported !== undefined && reported.time >= (timeline.started.get(set)?.time ?? '');
  const [status, , , completeAt] = isCurrent ? reported.summary.split(' ') : [];
  if (isInForce(timeline, set)) return completeAt === undefined;
  return timeline.started.has(set) && status !== 'complete' && timeline.seen.get(id)?.digest !== GONE;
}

/** The targets of the objects that are approved, that may be applied next, that must still be deleted, or that are drift. */
export function approvedTargets(situation: Situation): readonly Target[] {
  const { catalogue, timeline, now } = situation;
  const targets = new Map<string, Target>();
  const add = (id: string, digest?: string): void => {
    if (isSecretId(id)) return;
    const { group, kind, namespace } = splitObjectId(id);
    const apiVersion = versionOf(id, digest, situation)?.expected.apiVersion;
    const usual = IN_EACH_NAMESPACE.find((one) => one.group === group && one.kind === kind);
    const target = { group, kind, namespace, version: apiVersion?.split('/').at(-1) ?? usual?.version };
    targets.set(targetKey(target), target);
  };
  for (const [id, { digest, set }] of timeline.claims)
    if (digest !== GONE || awaitsRemoval(id, set, timeline)) add(id, digest);
  for (const { id } of openDrift(timeline)) add(id, timeline.claims.get(id)?.digest);
  const announced = openAnnouncements(timeline, now).map(({ record }) => record);
  for (const set of catalogue.sets) {
    const isWaiting =
      !timeline.started.has(set.digest) &&
      (recordFault(set, situation) ?? startFault(set, situation)) === undefined;
    if (isWaiting || announced.includes(set.record))
      for (const id of idsOf(set)) add(id, set.objects.get(id)?.digest);
  }
  return [...targets.values()];
}
