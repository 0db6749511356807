// SPDX-License-Identifier: Apache-2.0
// Match conditions that keep a cluster running while the webhook is down. The webhook gets every write and deletion in a protected
// namespace, so these conditions exclude Kubernetes' own housekeeping. They read no label or annotation, because a requester could set
// those.
import { CONTROLLER_MANAGER } from '../../../engine/controllers/users.ts';
import { NEVER_PROTECTED } from '../../../engine/delivery/reach.ts';
import type { MatchCondition } from './cel.ts';
import { anyOf, byUser, celList, IS_DELETE, resourceIn, unless } from './cel.ts';

/** The users of Kubernetes' controllers that delete objects, for example when an owner, node or namespace is gone. */
const DELETERS: readonly string[] = [
  ...[
    'cronjob-controller',
    'daemon-set-controller',
    'deployment-controller',
    'endpoint-controller',
    'endpointslice-controller',
    'endpointslicemirroring-controller',
    'generic-garbage-collector',
    'job-controller',
    'legacy-service-account-token-cleaner',
    'namespace-controller',
    'node-controller',
    'persistent-volume-binder',
    'pod-garbage-collector',
    'replicaset-controller',
    'replication-controller',
    'resource-claim-controller',
    'statefulset-controller',
    'ttl-after-finished-controller',
  ].map((name) => `system:serviceaccount:kube-system:${name}`),
  CONTROLLER_MANAGER,
  'system:kube-scheduler',
];

const IS_POD = resourceIn(['/pods']);

export const BOOKKEEPING_KINDS: MatchCondition = {
  why: 'leases, events and other bookkeeping that a cluster needs in order to run',
  name: 'not-bookkeeping',
  expression: `!${anyOf([`request.resource.group in ${celList(NEVER_PROTECTED.groups)}`, resourceIn(NEVER_PROTECTED.resources)])}`,
};

export const RECOVERY_CONDITIONS: readonly MatchCondition[] = [
  BOOKKEEPING_KINDS,
  {
    why: 'writes of the API server itself, which does not start if one of them fails',
    name: 'not-by-api-server',
    expression: unless(byUser(['system:apiserver'])),
  },
  {
    why: "deletions by Kubernetes' controllers, such as the garbage collector",
    name: 'not-deleted-by-kubernetes',
    expression: unless(IS_DELETE, byUser(DELETERS)),
  },
  {
    why: 'deletions of pods that have a controller, and deletions of pods by their node',
    name: 'not-replacing-a-pod',
    expression: unless(
      IS_DELETE,
      IS_POD,
      anyOf([
        'has(oldObject.metadata.ownerReferences) && oldObject.metadata.ownerReferences.exists(o, has(o.controller) && o.controller)',
        "request.userInfo.username.startsWith('system:node:') && has(request.userInfo.groups) && 'system:nodes' in request.userInfo.groups",
      ]),
    ),
  },
  {
    why: 'deletions of objects whose deletion has already begun',
    name: 'not-deleted-already',
    expression: unless(IS_DELETE, 'has(oldObject.metadata.deletionTimestamp)'),
  },
];
