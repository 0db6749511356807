// SPDX-License-Identifier: Apache-2.0
// Kubernetes refuses to update some fields, such as the selector of a Deployment. An approved change of such a field can be applied only by
// deleting the object and creating it again. This file recognises that deletion.
import { at, textAt } from '../../base/json/fields.ts';
import { kindName } from './actor/declared.ts';
import { shortSetDigest } from './situation.ts';
import { storedDifferences } from './stored.ts';
import { validityOf } from './timeline/validity.ts';
import type { DeliveryContext } from './verdict.ts';

const SELECTOR = /^\/spec\/selector(?:\/|$)/;
const ROLE = /^\/roleRef(?:\/|$)/;

/**
 * The immutable fields, by kind. Namespaces, CustomResourceDefinitions, claims, volumes and custom kinds are left out, because deleting
 * them can take other objects or data along.
 */
const IMMUTABLE: Readonly<Record<string, RegExp>> = {
  'apps/Deployment': SELECTOR,
  'apps/DaemonSet': SELECTOR,
  'apps/ReplicaSet': SELECTOR,
  'apps/StatefulSet': /^\/spec\/(?:selector|serviceName|volumeClaimTemplates|podManagementPolicy)(?:\/|$)/,
  'batch/Job':
    /^\/spec\/(?:selector|template|completions|completionMode|podFailurePolicy|successPolicy|backoffLimitPerIndex|managedBy)(?:\/|$)/,
  Pod: /^\/spec\/(?!tolerations|activeDeadlineSeconds|schedulingGates|\w*[cC]ontainers\/\d+\/image$)/,
  Service: /^\/spec\/(?:clusterIPs?|loadBalancerClass|healthCheckNodePort)(?:\/|$)/,
  Secret: /^\/type$/,
  ResourceQuota: /^\/spec\/scopes(?:\/|$)/,
  'rbac.authorization.k8s.io/RoleBinding': ROLE,
  'rbac.authorization.k8s.io/ClusterRoleBinding': ROLE,
  'networking.k8s.io/IngressClass': /^\/spec\/controller$/,
  'node.k8s.io/RuntimeClass': /^\/handler$/,
  'scheduling.k8s.io/PriorityClass': /^\/(?:value|preemptionPolicy)$/,
  'storage.k8s.io/CSIDriver': /^\/spec\/(?:attachRequired|volumeLifecycleModes)(?:\/|$)/,
  'storage.k8s.io/StorageClass': /^\/(?:provisioner|parameters|reclaimPolicy|volumeBindingMode)(?:\/|$)/,
};

/** The further immutable fields of a ConfigMap or a Secret with `immutable: true`. */
const SEALED = /^\/(?:data|binaryData|immutable|type)(?:\/|$)/;

/** The immutable fields of a stored object. Undefined if the object may not be replaced. */
function immutableFieldsOf(kind: string, stored: unknown): RegExp | undefined {
  if ((kind === 'ConfigMap' || kind === 'Secret') && at(stored, 'immutable') === true) return SEALED;
  const takesClaimsAlong =
    textAt(stored, 'spec', 'persistentVolumeClaimRetentionPolicy', 'whenDeleted') === 'Delete';
  return takesClaimsAlong || !Object.hasOwn(IMMUTABLE, kind) ? undefined : IMMUTABLE[kind];
}

/** Why an object must be deleted before a version that may be applied now can be. Undefined if an update suffices for every such version. */
export function whyRecreated({ request, situation, project, intent }: DeliveryContext): string | undefined {
  const { id, old } = request;
  const fields = old && immutableFieldsOf(kindName(request.group, request.kind), old.value);
  if (old === undefined || fields === undefined) return undefined;
  for (const set of situation.catalogue.listing(id)) {
    const expected = situation.catalogue.expected(set, id);
    // A deliverer's standing right to roll back does not count. Otherwise one earlier selector would let it delete the object for months.
    const validity = validityOf(set, id, situation, { mayRollBack: intent.isRollingBack === true });
    if (expected === undefined || validity.is === 'refused') continue;
    const path = storedDifferences(expected, old, project, situation.environment).find((one) =>
      fields.test(one),
    );
    if (path !== undefined)
      return `set ${shortSetDigest(set.digest)} changes the immutable field ${path}, so the object must be created again`;
  }
  return undefined;
}
