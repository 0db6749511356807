// SPDX-License-Identifier: Apache-2.0
// Lists the differences from an approved object that do not count as drift, because admission permits them. A stored object does
// not say who wrote it. So a change is tolerated here if any deliverer, controller or declared operator may make it.
import { at, type Fields, textAt } from '../../../base/json/fields.ts';
import { parsePointer } from '../../../base/json/pointer.ts';
import type { DerivedWrites, Mutations } from '../../config/delivery.ts';
import { appliesIn, kindName } from '../actor/declared.ts';
import { CONTROLLER_WRITES } from '../actor/derive/writes.ts';
import type { ApprovedSet } from '../bundle/set.ts';
import { marksOf } from '../compare/index.ts';
import { gatedFields } from '../gitops/index.ts';
import { isHook, isJob, splitObjectId } from '../ids.ts';
import { GONE } from '../timeline/events.ts';
import { isCaBundle, isInjected } from './ca_bundle.ts';
import { valueAtPointer } from './fingerprints.ts';
import { type Inspection, patienceMs } from './inspection.ts';
import { fieldWritesOf, type StoredContent, unpack } from './stored.ts';

const REPLICAS = '/spec/replicas';

/** The Project's `derived` entries for the kind of an object. */
export function operatorsOf(id: string, { project, situation }: Inspection): readonly DerivedWrites[] {
  const { group, kind } = splitObjectId(id);
  return (project.derived ?? []).filter(
    (entry) => appliesIn(entry, situation.environment.name) && entry.kinds.includes(kindName(group, kind)),
  );
}

/** The changes that every correct apply may bring: the marks of the deliverers' tools, and what Kubernetes writes afterwards. */
export function routineMutations(id: string, object: Fields, inspection: Inspection): readonly Mutations[] {
  const { group, kind } = splitObjectId(id);
  const controllers = CONTROLLER_WRITES.filter(
    ({ kinds, when }) => kinds?.includes(kindName(group, kind)) === true && (when?.(object) ?? true),
  );
  return [
    marksOf(deliverersIn(inspection).flatMap(({ tools }) => tools ?? [])),
    ...controllers.flatMap(({ changes }) => changes ?? []),
    // The scheduler's binding copies these labels from the node.
    ...(kind === 'Pod' ? [{ labels: ['topology.kubernetes.io/*'] }] : []),
    gatedFields({ group, kind }),
  ];
}

/** The changes that the Project allows. An operator without `paths` is tolerated by fingerprint instead, but a Scale leaves none. */
export const declaredMutations = (id: string, inspection: Inspection): readonly Mutations[] => [
  ...statedMutations(inspection),
  ...operatorsOf(id, inspection).map(({ paths }) => ({ paths: paths ?? [REPLICAS] })),
];

/** The `mutations` of the environment and of its deliverers. */
export const statedMutations = (inspection: Inspection): readonly Mutations[] =>
  [inspection.situation.environment, ...deliverersIn(inspection)].flatMap(({ mutations }) => mutations ?? []);

const deliverersIn = ({ project, situation }: Inspection) =>
  (project.deliverers ?? []).filter((entry) => appliesIn(entry, situation.environment.name));

/** A stored object with its approved version (`stated`) and the set that has that version. */
export interface ComparedObject {
  readonly id: string;
  readonly content: StoredContent;
  readonly stated: Fields;
  readonly set: ApprovedSet;
}

/** Whether a differing path is written by Kubernetes, an operator or a hook, without an admission that could be remembered. */
export function isWrittenByCluster(path: string, compared: ComparedObject, inspection: Inspection): boolean {
  const { id, content, stated } = compared;
  const isOpen = (valueAtPointer(stated, path) ?? '') === '';
  const writesOf = (field: string) =>
    fieldWritesOf(unpack(content).value).filter(({ fields }) =>
      fields.includes(JSON.stringify(`f:${field}`)),
    );
  const [first, second, key = ''] = parsePointer(path);
  if (path === REPLICAS)
    return (
      hasAutoscaler(id, inspection) ||
      // An autoscaler that is removed leaves its last number.
      (isOpen && writesOf('replicas').some(({ manager }) => manager === 'kube-controller-manager'))
    );
  if (first === 'rules' && at(stated, 'aggregationRule') !== undefined) return true;
  if (path === '/spec/nodeName' && textAt(stated, 'kind') === 'Pod') return isOpen;
  // A write to the subresource `status` is not sent to the webhook, and may set annotations. Network plugins do so.
  if (first === 'metadata' && second === 'annotations')
    return isOpen && writesOf(key).some(({ subresource }) => subresource === 'status');
  if (!isCaBundle(path)) return false;
  if (isInjected(path, unpack(content).value, operatorsOf(id, inspection))) return true;
  const [latest] = writesOf('caBundle');
  return latest !== undefined && latest.timeMs <= endOfHooks(compared, inspection);
}

function hasAutoscaler(id: string, { cluster }: Inspection): boolean {
  const autoscalers = cluster.list('autoscaling/HorizontalPodAutoscaler', splitObjectId(id).namespace);
  return [...autoscalers].some(({ content }) => content.scales === id);
}

/** The clock of the API server may be ahead by this much. */
const SKEW_MS = 5_000;

/** The time until which a hook Job of the object's set can have written: its deletion, or else `completeWithin` after its admission. */
function endOfHooks({ set }: ComparedObject, { situation }: Inspection): number {
  const ends = [...set.objects]
    .filter(([id, object]) => isJob(id) && isHook(object))
    .flatMap(([id]) => situation.timeline.seen.get(id) ?? [])
    .map(({ digest, time }) => Date.parse(time) + (digest === GONE ? SKEW_MS : patienceMs(situation)));
  return Math.max(-Infinity, ...ends);
}
