// SPDX-License-Identifier: Apache-2.0
// Recognises the RoleBinding that lets the webhook read the objects of a protected namespace back. It needs no approval, because no set can
// be confirmed before it exists. The chart creates it, and `countersign doctor` prints the command for it.
import { listAt, textAt } from '../../base/json/fields.ts';

/** The service account of the webhook. */
export interface ServerAccount {
  readonly namespace: string;
  readonly name: string;
}

/** The name of the ClusterRole that may list and watch the objects of a protected namespace. */
export const readerRoleOf = ({ name }: ServerAccount): string => `${name}-reader`;

/**
 * Whether an object is a RoleBinding of that role to the webhook's account, and to nobody else. It must have no owner, because Kubernetes
 * deletes an object whose owner is gone, and the server could then no longer find drift.
 * @param id `<group>/<Kind>/<namespace>/<name>`
 * @param account undefined if the server has no connection to its cluster
 */
export function isReaderBinding(id: string, object: unknown, account: ServerAccount | undefined): boolean {
  if (account === undefined || !id.startsWith('rbac.authorization.k8s.io/RoleBinding/')) return false;
  const subjects = listAt(object, 'subjects');
  return (
    textAt(object, 'roleRef', 'kind') === 'ClusterRole' &&
    textAt(object, 'roleRef', 'name') === readerRoleOf(account) &&
    listAt(object, 'metadata', 'ownerReferences').length === 0 &&
    subjects.length === 1 &&
    textAt(subjects[0], 'kind') === 'ServiceAccount' &&
    textAt(subjects[0], 'namespace') === account.namespace &&
    textAt(subjects[0], 'name') === account.name
  );
}
