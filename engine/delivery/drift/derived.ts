// SPDX-License-Identifier: Apache-2.0
// Explains a stored object that no approved set lists: Kubernetes or a declared operator has made it. Anybody can write an owner
// reference. So the owner must exist, and a pod or Job must run what the owner's template says.
import { at, type Fields, listAt, textAt } from '../../../base/json/fields.ts';
import { ownerOf } from '../../controllers/index.ts';
import { groupOf } from '../../schema/table.ts';
import { ownerClaimsOf } from '../actor/derive/operators.ts';
import { missingFromTemplate } from '../compare/index.ts';
import { splitObjectId } from '../ids.ts';
import { isReaderBinding } from '../reader.ts';
import { isPermitted } from './fingerprints.ts';
import { type Inspection, isStored } from './inspection.ts';
import { fingerprintIn } from './matching.ts';
import { cachedPaths, fieldWritesOf, type StoredContent, type StoredObject, unpack } from './stored.ts';
import { declaredMutations, operatorsOf } from './tolerated.ts';

/**
 * The paths at which a derived object differs from its owner's template; empty if it is as its maker wrote it. `unexplained`: nothing
 * accounts for the object. `orphan`: its owner is gone, so the garbage collector should soon delete it. `unknown`: the owner is unreadable.
 */
export type Explanation = readonly string[] | 'unexplained' | 'orphan' | 'unknown';

/** The kinds of owners for which Kubernetes' controllers make an object of each kind. Both are written as the start of an id. */
const OWNERS: Readonly<Record<string, readonly string[]>> = {
  '/Pod': ['apps/ReplicaSet', 'apps/StatefulSet', 'apps/DaemonSet', 'batch/Job', '/ReplicationController'],
  'apps/ReplicaSet': ['apps/Deployment'],
  'batch/Job': ['batch/CronJob'],
  'apps/ControllerRevision': ['apps/StatefulSet', 'apps/DaemonSet'],
  '/PersistentVolumeClaim': ['/Pod'],
  'discovery.k8s.io/EndpointSlice': ['/Service', '/Endpoints'],
  'resource.k8s.io/ResourceClaim': ['/Pod'],
};

export function explain(id: string, { content }: StoredObject, inspection: Inspection): Explanation {
  const { project, situation, cluster } = inspection;
  const [maker, ownerId = '', ownerUid, ...debugging] = cachedPaths(content, [project], () =>
    makerOf(id, unpack(content).value, inspection),
  );
  if (maker === 'declared') return debugging;
  if (situation.timeline.permitted.has(id) && isPermitted(id, fingerprintIn(content, ''), situation.timeline))
    return debugging;
  if (isClaimOfStatefulSet(id, inspection)) return [];
  if (id.startsWith('/Endpoints/')) return ofEndpoints(id, inspection);
  if (maker !== 'controller') return 'unexplained';
  const owner = cluster.read(ownerId);
  if (!isStored(owner)) return owner === 'absent' ? 'orphan' : 'unknown';
  if (owner.content.uid !== ownerUid) return 'orphan';
  const keys = [project, owner.content, owner.isAvailable || owner.isUpdated];
  return [...debugging, ...cachedPaths(content, keys, () => templatePaths(id, content, owner, inspection))];
}

/** Who has made an object, as `[maker, id of the owner, uid of the owner, …paths of the debug containers that run]`. */
function makerOf(id: string, object: Fields, inspection: Inspection): readonly string[] {
  const { group, kind, namespace } = splitObjectId(id);
  const debugging = listAt(object, 'spec', 'ephemeralContainers').map(
    (_container, index) => `/spec/ephemeralContainers/${index}`,
  );
  const types = ownerClaimsOf(object).map(({ type }) => type);
  const isOperators = operatorsOf(id, inspection).some(
    ({ owner, paths }) => paths === undefined && owner !== undefined && types.includes(owner),
  );
  const owner = ownerOf(object);
  // No kubelet runs a mirror pod. It only shows a static pod of a node.
  const isMirror =
    owner?.kind === 'Node' &&
    textAt(object, 'metadata', 'annotations', 'kubernetes.io/config.mirror') !== undefined;
  const isBuiltIn = types.length === 0 && inspection.isBuiltIn(object);
  if (isOperators || isMirror || isBuiltIn || isReaderBinding(id, object, inspection.situation.account))
    return ['declared', '', '', ...debugging];
  const ownerKind = owner && `${groupOf(owner.apiVersion)}/${owner.kind}`;
  return owner !== undefined && OWNERS[`${group}/${kind}`]?.includes(ownerKind ?? '') === true
    ? ['controller', `${ownerKind}/${namespace}/${owner.name}`, owner.uid, ...debugging]
    : ['nobody', '', '', ...debugging];
}

/** A StatefulSet names its claims `<template>-<set>-<ordinal>`. It does not own them by default, and they outlive it. */
function isClaimOfStatefulSet(id: string, { situation, cluster }: Inspection): boolean {
  const { group, kind, namespace, name } = splitObjectId(id);
  if (group !== '' || kind !== 'PersistentVolumeClaim' || !/-\d+$/.test(name)) return false;
  const words = name.split('-').slice(0, -1);
  return words
    .map((_word, index) => `apps/StatefulSet/${namespace}/${words.slice(index + 1).join('-')}`)
    .some((set) => situation.timeline.claims.has(set) || isStored(cluster.read(set)));
}

/** Kubernetes keeps the Endpoints of a Service with a selector under the same name, and gives them no owner. */
function ofEndpoints(id: string, { cluster }: Inspection): Explanation {
  const service = cluster.read(id.replace('/Endpoints/', '/Service/'));
  if (!isStored(service)) return service === 'absent' ? 'orphan' : 'unknown';
  const selectorOf = () => Object.keys(Object(at(unpack(service.content).value, 'spec', 'selector')));
  return cachedPaths(service.content, ['selector'], selectorOf).length > 0 ? [] : 'unexplained';
}

/** The parts of a pod that decide what runs, and with which rights. Others, such as its node or its resources, change while it runs. */
const WHAT_RUNS =
  /^\/spec\/(?:template\/spec\/)?(?:(?:initC|c)ontainers(?!\/\d+\/resources)|volumes|host[A-Z]|serviceAccount|securityContext)/;

function templatePaths(
  id: string,
  content: StoredContent,
  owner: StoredObject,
  inspection: Inspection,
): readonly string[] {
  const [made, template] = [unpack(content).value, unpack(owner.content).value];
  if (!mustEqualTemplate(made, template, owner.isAvailable || owner.isUpdated)) return [];
  return missingFromTemplate({ owner: template, made, mutations: declaredMutations(id, inspection) })
    .map(({ path }) => path)
    .filter((path) => WHAT_RUNS.test(path));
}

/** Whether an object was made from the template that its owner has now. A Deployment replaces an edited ReplicaSet by itself. */
function mustEqualTemplate(made: Fields, owner: Fields, isRolledOut: boolean): boolean {
  if (made['kind'] === 'Pod') return owner['kind'] === 'ReplicaSet' || owner['kind'] === 'Job' || isRolledOut;
  if (made['kind'] !== 'Job') return false;
  const changedMs = fieldWritesOf(owner)[0]?.timeMs ?? Infinity;
  return Date.parse(textAt(made, 'metadata', 'creationTimestamp') ?? '') > changedMs;
}
