// SPDX-License-Identifier: Apache-2.0
// Follows the pods of a lasting workload from one status to the next, for the soak of its images. A rolling update or a scaling leaves
// pods unavailable for a while, which is no break. A pod that stops being available by itself is one.
import { at, type Fields, listAt, textAt } from '../../../base/json/fields.ts';
import { kindNameOf } from '../compare/free.ts';
import { count, isAvailable, replicasOf } from './available.ts';

/** The pods of a workload, with what its earlier statuses have shown. */
export interface Pods {
  /** `changing`: an update or a scaling is under way. `unsure`: some pods are unavailable, and no earlier status says why. */
  readonly state: 'ready' | 'changing' | 'unsure' | 'unready' | 'idle';
  /** Counts the breaks, so that a reader notices one that was over before it looked. */
  readonly breaks: number;
  readonly available: number;
  /** The generation and the wanted number of pods when all were last available. */
  readonly readySpec?: string | undefined;
  /** Whether pods of an earlier template have run since then. */
  readonly isRolling?: boolean;
}

interface Counts {
  readonly wanted: number;
  readonly available: number;
  readonly hasOldPods: boolean;
}

const ofReplicas = (object: Fields): Counts => ({
  wanted: replicasOf(object),
  available: count(object, 'availableReplicas'),
  hasOldPods: count(object, 'updatedReplicas') < count(object, 'replicas'),
});

const ofOneTemplate = (object: Fields): Counts => ({ ...ofReplicas(object), hasOldPods: false });

const ofOne = (isUp: boolean): Counts => ({ wanted: 1, available: Number(isUp), hasOldPods: false });

const COUNTS: Readonly<Record<string, (object: Fields) => Counts | undefined>> = {
  'apps/Deployment': ofReplicas,
  'apps/StatefulSet': ofReplicas,
  'argoproj.io/Rollout': ofReplicas,
  'apps/ReplicaSet': ofOneTemplate,
  ReplicationController: ofOneTemplate,
  'apps/DaemonSet': (set) => ({
    wanted: count(set, 'desiredNumberScheduled'),
    available: count(set, 'numberAvailable'),
    hasOldPods: count(set, 'updatedNumberScheduled') < count(set, 'desiredNumberScheduled'),
  }),
  'serving.knative.dev/Service': (service) => ofOne(isAvailable(service)),
  Pod: (pod) =>
    (textAt(pod, 'spec', 'restartPolicy') || 'Always') === 'Always'
      ? ofOne(isAvailable(pod) && at(pod, 'status', 'phase') !== 'Succeeded')
      : undefined,
};

/** Whether an object keeps pods running, and says in its status how many are available. */
export const keepsPods = (object: Fields): boolean => COUNTS[kindNameOf(object)]?.(object) !== undefined;

/** The pods of an object after its latest status. Undefined unless it `keepsPods`. */
export function podsOf(object: Fields, before: Pods | undefined): Pods | undefined {
  const counts = COUNTS[kindNameOf(object)]?.(object);
  if (counts === undefined) return undefined;
  const { wanted, available, hasOldPods } = counts;
  const { state, breaks = 0, readySpec } = before ?? {};
  const spec = `${at(object, 'metadata', 'generation')} ${wanted}`;
  if (wanted > 0 && available > 0 && isAvailable(object))
    return { state: 'ready', breaks, available, readySpec: spec };
  const wasRunning = state === 'ready' || state === 'changing';
  const isRolling = hasOldPods || before?.isRolling === true;
  const isExpected = spec !== readySpec && (isRolling || available >= (before?.available ?? 0));
  if (wasRunning && wanted > 0 && available > 0 && (isExpected || available >= wanted))
    return { state: 'changing', breaks, available, readySpec, isRolling };
  const isUnsure = available > 0 && (state === undefined || state === 'unsure');
  return {
    state: wanted === 0 ? 'idle' : isUnsure ? 'unsure' : 'unready',
    breaks: breaks + Number(wasRunning),
    available,
  };
}

/** Whether the status of an object that does not `keepsPods` says that its pods fail. Operators mostly use the field names of Kubernetes. */
export function reportsFailure(object: Fields): boolean {
  const text = (name: string): string => textAt(object, 'status', name) ?? '';
  if (kindNameOf(object) === 'batch/CronJob')
    return (
      listAt(object, 'status', 'active').length === 0 && text('lastSuccessfulTime') < text('lastScheduleTime')
    );
  const isDown = (condition: unknown): boolean =>
    ['Ready', 'Available'].includes(textAt(condition, 'type') ?? '') && at(condition, 'status') === 'False';
  const ready = at(object, 'status', 'readyReplicas') ?? at(object, 'status', 'availableReplicas');
  // A Pod that has finished is not ready either.
  if (text('phase') === 'Succeeded') return false;
  return (
    text('phase') === 'Failed' ||
    listAt(object, 'status', 'conditions').some(isDown) ||
    (typeof ready === 'number' && ready < count(object, 'replicas'))
  );
}
