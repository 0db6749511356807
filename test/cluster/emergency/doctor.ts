// SPDX-License-Identifier: Apache-2.0
// `countersign doctor` in a cluster with a protected environment.
import { type Access, elements, field, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { mesh } from '../healing/objects.ts';
import { apply } from '../healing/scene.ts';
import { expectRun, type Stage } from './stage.ts';

const RBAC = '/apis/rbac.authorization.k8s.io/v1';

const binding = (role: string, user: string): object => ({
  metadata: { name: user },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: role },
  subjects: [{ kind: 'User', name: user }],
});

const definition = (group: string, kind: string, plural: string, scope: string): object => ({
  metadata: { name: `${plural}.${group}` },
  spec: {
    ...{ group, scope, names: { kind, plural } },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
  },
});

/** Adds some ways around the webhook to a cluster that is not guarded yet. */
export async function addBypasses(access: Access): Promise<void> {
  const rules = [{ apiGroups: [''], resources: ['users'], verbs: ['impersonate'] }];
  await must(access, 'POST', `${RBAC}/clusterroles`, { metadata: { name: 'sudo' }, rules });
  await must(access, 'POST', `${RBAC}/clusterrolebindings`, binding('sudo', 'eve'));
  await must(access, 'POST', `${RBAC}/namespaces/kube-system/rolebindings`, binding('cluster-admin', 'otto'));
  await must(access, 'POST', `${RBAC}/namespaces/default/rolebindings`, binding('cluster-admin', 'dora'));
  for (const one of [
    definition('shop.example', 'Machine', 'machines', 'Namespaced'),
    definition('shop.example', 'Fleet', 'fleets', 'Cluster'),
    definition('cilium.io', 'CiliumEndpoint', 'ciliumendpoints', 'Namespaced'),
  ])
    await must(access, 'POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', one);
  await apply(access, 'default', mesh());
}

export async function examine({ tally, terminal, pages }: Stage): Promise<void> {
  await tally.check(
    'doctor finds the cluster enrolled, and reads the age of the source from the server',
    async () => {
      expectParts('doctor', (await pages.bootstrap.run('doctor', terminal)).join(''), [
        'ok      require: environment "production" requires a record',
        'ok      enrolment: this cluster is enrolled as "main"',
        'ok      sources: the server read the record source "changes"',
        'warn    impersonation: these may impersonate',
      ]);
    },
  );
  await tally.check(
    "doctor lists each way around the webhook, but neither Kubernetes' controllers nor harmless rights",
    async () => {
      const results = elements(
        JSON.parse(await expectRun(terminal, 'countersign doctor --expect otto --format json', 0)),
        'results',
      );
      const lists = results.flatMap((one) =>
        elements(one, 'details').map((line) => `${field(one, 'result')} ${field(one, 'subject')}: ${line}`),
      );
      const otto = 'user otto, by RoleBinding kube-system/otto';
      expectSame('lists', lists, [
        'ok administrators: group system:masters, by ClusterRoleBinding cluster-admin',
        'warn impersonation: user eve, by ClusterRoleBinding eve',
        ...['impersonation', 'exempt', 'accounts', 'escalation', 'exec'].map(
          (subject) => `${subject === 'impersonation' ? 'warn' : 'ok'} ${subject}: ${otto}`,
        ),
        'warn mutation: MutatingAdmissionPolicy mesh, by binding mesh',
        'warn custom-kinds: CiliumEndpoint.cilium.io',
      ]);
    },
  );
}
