// SPDX-License-Identifier: Apache-2.0
// Reads from the status of a workload whether all its pods run its current template, and are available. A set is ready when that holds
// for each of its workloads, because their templates have the approved images.
import { at, type Fields, listAt } from '../../../base/json/fields.ts';
import { kindNameOf } from '../compare/free.ts';

export const count = (object: Fields, name: string): number => Number(at(object, 'status', name) ?? 0);

const isTrue = (object: Fields, type: string): boolean =>
  listAt(object, 'status', 'conditions').some(
    (one) => at(one, 'type') === type && at(one, 'status') === 'True',
  );

/** A status from before the last change of the spec says nothing about that change. */
const isObserved = (object: Fields): boolean =>
  count(object, 'observedGeneration') >= Number(at(object, 'metadata', 'generation') ?? 1);

/** Whether each of these counts of the status equals the wanted number of pods. A greater `replicas` means that old pods still run. */
const hasAll = (object: Fields, wanted: number, ...names: readonly string[]): boolean =>
  isObserved(object) && names.every((name) => count(object, name) === wanted);

export const replicasOf = (object: Fields): number => Number(at(object, 'spec', 'replicas') ?? 1);

const isRolledOut = (object: Fields): boolean =>
  hasAll(object, replicasOf(object), 'replicas', 'updatedReplicas', 'availableReplicas');

const isScaled = (object: Fields): boolean =>
  hasAll(object, replicasOf(object), 'replicas', 'availableReplicas');

const CHECKS: Readonly<Record<string, (object: Fields) => boolean>> = {
  'apps/Deployment': isRolledOut,
  'apps/StatefulSet': isRolledOut,
  'apps/DaemonSet': (set) =>
    hasAll(set, count(set, 'desiredNumberScheduled'), 'updatedNumberScheduled', 'numberAvailable'),
  'apps/ReplicaSet': isScaled,
  ReplicationController: isScaled,
  Pod: (pod) => isTrue(pod, 'Ready') || at(pod, 'status', 'phase') === 'Succeeded',
  'batch/Job': (job) => isTrue(job, 'Complete') || at(job, 'spec', 'suspend') === true,
  'argoproj.io/Rollout': (rollout) => isObserved(rollout) && at(rollout, 'status', 'phase') === 'Healthy',
  'serving.knative.dev/Service': (service) => isObserved(service) && isTrue(service, 'Ready'),
};

/** Whether the controller of a StatefulSet or DaemonSet has made all its pods from the current template. They need not be available. */
export const isUpdated = (object: Fields): boolean =>
  object['kind'] === 'DaemonSet'
    ? hasAll(object, count(object, 'desiredNumberScheduled'), 'updatedNumberScheduled')
    : object['kind'] === 'StatefulSet' && hasAll(object, count(object, 'replicas'), 'updatedReplicas');

export const hasFailed = (object: Fields): boolean =>
  kindNameOf(object) === 'batch/Job' && isTrue(object, 'Failed');

/** True for every object that is not a workload. A Job must have succeeded, unless it is approved as suspended. */
export const isAvailable = (object: Fields): boolean => CHECKS[kindNameOf(object)]?.(object) ?? true;
