// SPDX-License-Identifier: Apache-2.0
// The match conditions of the configuration, in CEL. The API server evaluates them itself, so they hold while the webhook is down.
// A request reaches the webhook only if all of them are true. An error in one of them refuses the request.

/** One match condition. */
export interface Condition {
  /** The comment in the printed configuration. */
  readonly why: string;
  readonly name: string;
  readonly expression: string;
}

const text = (value: string): string => `'${value.replaceAll(/['\\]/g, '\\$&')}'`;
const list = (values: readonly string[]): string => `[${values.map(text).join(', ')}]`;

const KEEPERS_OF_ROLES = [
  'system:apiserver',
  'system:serviceaccount:kube-system:clusterrole-aggregation-controller',
];

/** Leaves out what Kubernetes itself must write. */
export const ownWrites = (): readonly Condition[] => [
  {
    why: 'changes that Kubernetes itself makes to its roles',
    name: 'not-kubernetes-own-roles',
    expression: `request.kind.group != 'rbac.authorization.k8s.io' || !(request.userInfo.username in ${list(KEEPERS_OF_ROLES)})`,
  },
];

/** True if two maps are equal apart from some keys. */
const sameBut = (now: string, before: string, keys: readonly string[]): string =>
  `${now}.all(k, k in ${list(keys)} || k in ${before} && ${now}[k] == ${before}[k]) && ${before}.all(k, k in ${list(keys)} || k in ${now})`;

/** The members of `metadata` that the API server changes with an update. */
const BOOKKEEPING = ['generation', 'managedFields', 'resourceVersion'];

/**
 * Leaves out an update that does nothing but remove finalizers, so that deletions finish without the webhook. The whole object is
 * compared: an update that also changes an image is judged, even if the object is being deleted (CVE-2023-34091).
 */
export const FINALIZER_REMOVAL: Condition = {
  why: 'updates that only remove finalizers',
  name: 'not-only-removing-finalizers',
  expression: `!(${[
    "request.operation == 'UPDATE'",
    'has(oldObject.metadata.finalizers)',
    '(!has(object.metadata.finalizers) || size(object.metadata.finalizers) < size(oldObject.metadata.finalizers) && object.metadata.finalizers.all(f, f in oldObject.metadata.finalizers))',
    sameBut('object.metadata', 'oldObject.metadata', ['finalizers', ...BOOKKEEPING]),
    sameBut('object', 'oldObject', ['metadata']),
  ].join(' && ')})`,
};

/** Leaves out the status that a controller writes to a kind without the subresource `status`, such as Argo CD's Application. */
export const STATUS_UPDATE: Condition = {
  why: 'updates that only change the status',
  name: 'not-only-status',
  expression: `!(${[
    "request.operation == 'UPDATE'",
    'has(object.status)',
    '(!has(oldObject.status) || object.status != oldObject.status)',
    sameBut('object.metadata', 'oldObject.metadata', BOOKKEEPING),
    sameBut('object', 'oldObject', ['metadata', 'status']),
  ].join(' && ')})`,
};

/**
 * Limits the requests about namespaces to changes of some labels.
 * @param areJudged whether policies judge namespaces themselves. Only writes to their subresources are then limited
 */
export function namespaceLabels(keys: readonly string[], areJudged: boolean): Condition {
  const label = (object: string): string =>
    `(has(${object}.metadata.labels) && k in ${object}.metadata.labels ? [${object}.metadata.labels[k]] : [])`;
  const alternatives = [
    "request.resource.group != ''",
    "request.resource.resource != 'namespaces'",
    ...(areJudged ? ["!has(request.subResource) || request.subResource == ''"] : []),
    `${list(keys)}.exists(k, ${label('object')} != ${label('oldObject')})`,
  ];
  return {
    why: 'updates of namespaces that keep the labels which choose their environment',
    name: 'namespace-changes-environment',
    expression: alternatives.join(' || '),
  };
}
