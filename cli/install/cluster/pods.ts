// SPDX-License-Identifier: Apache-2.0
// Follows the pods of an installation until each has a revision in force, and names the cause if one does not start.
import { at, listAt, textAt } from '../../../base/json/fields.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import { NAME } from '../place.ts';
import { listAll } from '../survey/objects.ts';
import { type Pending, type Progress, progressOf } from '../wait.ts';
import { readSecret, reportOf, type SecretFields } from './keys.ts';

const REVISION = 'countersign.dev/revision';
const MOST_RESTARTS = 3;

export const statefulSetPath = (namespace: string): string =>
  `/apis/apps/v1/namespaces/${namespace}/statefulsets/${NAME}`;

/** Looks once at all replicas. When they are done, the result is the Secret with their reports. */
export async function replicasProgress(
  api: ClusterApi,
  namespace: string,
  revision: string,
): Promise<Progress<SecretFields>> {
  const { value: set } = await api.ask({ path: statefulSetPath(namespace) });
  if (at(set, 'status', 'observedGeneration') !== at(set, 'metadata', 'generation'))
    return { waiting: 'the cluster has not created the pods yet' };
  const secret = await readSecret(api, namespace);
  const replicas = Array.from({ length: Number(at(set, 'spec', 'replicas')) }, async (_, ordinal) => {
    const name = `${NAME}-${ordinal}`;
    const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
    const { value: pod } = await api.ask({ path });
    if (pod === undefined)
      return { waiting: `pod ${name} does not exist yet${await warningAbout(api, namespace, NAME)}` };
    const isReady = conditionOf(pod, 'Ready', 'status') === 'True';
    if (
      textAt(pod, 'metadata', 'labels', 'controller-revision-hash') !==
      textAt(set, 'status', 'updateRevision')
    ) {
      // A StatefulSet never replaces a pod that is not ready, such as one with a wrong image.
      if (!isReady && at(pod, 'metadata', 'deletionTimestamp') === undefined)
        await api.ask({ method: 'DELETE', path });
      return { waiting: `pod ${name} is being replaced`, isOld: true };
    }
    // A kubelet refreshes the volumes of a pod at once when the pod changes, and otherwise only after a minute.
    if (textAt(pod, 'metadata', 'annotations', REVISION) !== revision) {
      const body = { metadata: { annotations: { [REVISION]: revision } } };
      await api.ask({ method: 'PATCH', path, body, contentType: 'application/merge-patch+json' });
    }
    const report = reportOf(secret, ordinal);
    const progress = progressOf(
      `pod ${name}`,
      report?.pod === textAt(pod, 'metadata', 'uid') ? report : undefined,
      revision,
    );
    const hint = `kubectl logs --namespace ${namespace} ${name} shows its log`;
    if (isReady) return { hint, ...progress };
    return (
      (await troubleOf(api, pod)) ?? {
        hint,
        ...('done' in progress ? { waiting: `pod ${name} is not ready yet` } : progress),
      }
    );
  });
  const pending = (await Promise.all(replicas)).flatMap((one): readonly Pending[] =>
    'done' in one ? [] : [one],
  );
  return (
    pending.find(({ isHopeless }) => isHopeless) ??
    pending.find((one) => !('isOld' in one)) ??
    pending[0] ?? { done: secret }
  );
}

const conditionOf = (pod: unknown, type: string, field: string): string | undefined =>
  textAt(
    listAt(pod, 'status', 'conditions').find((one) => at(one, 'type') === type),
    field,
  );

/** Why a pod does not run, if Kubernetes knows. */
async function troubleOf(api: ClusterApi, pod: unknown): Promise<Pending | undefined> {
  const [namespace = '', name = ''] = ['namespace', 'name'].map((key) => textAt(pod, 'metadata', key));
  if (conditionOf(pod, 'PodScheduled', 'status') === 'False') {
    const message = conditionOf(pod, 'PodScheduled', 'message') ?? '';
    if (!message.includes('PersistentVolumeClaim'))
      return {
        waiting: `pod ${name} fits on no node: ${message}`,
        hint: 'add a node, or lower resources.requests with --set',
      };
    return {
      waiting: `the volume claim state-${name} is not bound${await warningAbout(api, namespace, `state-${name}`)}`,
      hint: 'give the cluster a default StorageClass, or create a PersistentVolume of 10Gi',
    };
  }
  const container = listAt(pod, 'status', 'containerStatuses').find((one) => at(one, 'name') === NAME);
  const [reason, message = ''] = ['reason', 'message'].map((key) =>
    textAt(container, 'state', 'waiting', key),
  );
  if (reason === undefined) return undefined;
  if (reason.includes('Image'))
    return {
      waiting: `pod ${name} cannot get its image (${reason}): ${message}`,
      hint: 'correct --image, or name a pull secret with --set imagePullSecrets[0].name=NAME',
      isHopeless: reason !== 'ErrImagePull',
    };
  const lastWords = textAt(container, 'lastState', 'terminated', 'message')
    ?.trim()
    .split('\n')
    .slice(-2)
    .join('; ');
  const cause = lastWords ?? textAt(container, 'lastState', 'terminated', 'reason') ?? message;
  return {
    waiting: `pod ${name} is in ${reason}${cause === '' ? await warningAbout(api, namespace, name) : `: ${cause}`}`,
    hint: `kubectl describe pod --namespace ${namespace} ${name} says more`,
    isHopeless: reason === 'CrashLoopBackOff' && Number(at(container, 'restartCount')) >= MOST_RESTARTS,
  };
}

/** The latest event of an object that explains a delay, as the end of a message. */
async function warningAbout(api: ClusterApi, namespace: string, name: string): Promise<string> {
  const events = await listAll(
    api,
    `/api/v1/namespaces/${namespace}/events?fieldSelector=involvedObject.name%3D${name}`,
  );
  const message = textAt(
    events.findLast((one) => textAt(one, 'reason')?.includes('Failed')),
    'message',
  );
  return message === undefined ? '' : `: ${message}`;
}
