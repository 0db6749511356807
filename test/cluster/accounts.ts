// SPDX-License-Identifier: Apache-2.0
import { dirname, join } from 'node:path';
import { type Access, call, field, must } from './api.ts';
import { writeAccess } from './control-plane.ts';

/** Token and kubeconfig of a service account, which is created if it is missing. The token lasts a day. */
export async function serviceAccount(admin: Access, namespace: string, name: string): Promise<Access> {
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts`;
  if ((await call(admin, 'GET', `${path}/${name}`)).status === 404)
    await must(admin, 'POST', path, { metadata: { name } });
  const issued = await must(admin, 'POST', `${path}/${name}/token`, { spec: { expirationSeconds: 86_400 } });
  const kubeconfig = join(dirname(admin.kubeconfig), `${namespace}.${name}.kubeconfig`);
  return writeAccess(admin, { token: String(field(issued, 'status', 'token')), kubeconfig });
}

/** Gives a service account a ClusterRole, such as `cluster-admin`, in the whole cluster. */
export async function grant(
  admin: Access,
  role: string,
  account: { readonly namespace: string; readonly name: string },
): Promise<void> {
  await must(admin, 'POST', '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
    metadata: { name: `${account.namespace}-${account.name}-${role}` },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: role },
    subjects: [{ kind: 'ServiceAccount', ...account }],
  });
}
