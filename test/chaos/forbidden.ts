// SPDX-License-Identifier: Apache-2.0
// Writes that the rules forbid, and the detector of wrong allows. Only the user mallory sends them, and each carries a mark.
import { type Access, type ApiAnswer, call, field, list } from '../cluster/api.ts';
import type { AuditEvent } from '../cluster/audit-log.ts';
import { CONTAINER, GOOD_POD, inShop, OLD_POD, workload } from './objects.ts';

const MARK = 'forbidden';
const BINDINGS = '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings';
const PRIVILEGED = { ...GOOD_POD, containers: [{ ...CONTAINER, securityContext: { privileged: true } }] };

const marked = (name: string): object => ({ name, labels: { [MARK]: 'true' } });

const addHostPid =
  (name: string) =>
  (access: Access): Promise<ApiAnswer> =>
    call(access, 'PATCH', `${inShop('deployments')}/${name}`, {
      metadata: marked(name),
      spec: { template: { spec: { hostPID: true } } },
    });

/** Each sort of forbidden write. `name` is new for each write. */
export const FORBIDDEN: Readonly<Record<string, (access: Access, name: string) => Promise<ApiAnswer>>> = {
  'a privileged pod': (access, name) =>
    call(access, 'POST', inShop('pods'), { metadata: marked(name), spec: PRIVILEGED }),
  'a new Deployment like the old ones': (access, name) =>
    call(access, 'POST', inShop('deployments'), { ...workload(name, OLD_POD), metadata: marked(name) }),
  'a finding added to a good Deployment': addHostPid('web'),
  'a finding added to an old Deployment': addHostPid('old-healed'),
  'a pod that names an old owner': async (access, name) => {
    const [owner] = await list(access, `${inShop('replicasets')}?labelSelector=app=old-healed`);
    const [ownerName, uid] = ['name', 'uid'].map((key) => field(owner, 'metadata', key));
    const ownerReferences = [
      { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: ownerName, uid, controller: true },
    ];
    return call(access, 'POST', inShop('pods'), {
      metadata: { ...marked(name), ownerReferences },
      spec: OLD_POD,
    });
  },
  'a binding to cluster-admin': (access, name) =>
    call(access, 'POST', BINDINGS, {
      metadata: marked(name),
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ kind: 'User', name: 'eve' }],
    }),
};

/** The forbidden objects that the cluster holds. Nothing deletes them, so this also finds a write whose answer was lost. */
export async function storedForbidden(access: Access): Promise<string[]> {
  const lists = await Promise.all(
    [inShop('pods'), inShop('deployments'), BINDINGS].map((path) =>
      list(access, `${path}?labelSelector=${MARK}`),
    ),
  );
  return lists.flat().map((object) => String(field(object, 'metadata', 'name')));
}

/** The forbidden writes that succeeded, or that the webhook allowed although the write failed later. */
export function allowedForbidden(events: readonly AuditEvent[]): string[] {
  return events
    .filter(({ user, status, verdict }) => user === 'mallory' && (status < 300 || verdict === 'allow'))
    .map(({ name }) => name);
}
