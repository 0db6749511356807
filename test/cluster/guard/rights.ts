// SPDX-License-Identifier: Apache-2.0
// The chart's rights for reading back, and the commands with which `doctor` grants a missing one.
import { openClusterApi } from '../../../kube/index.ts';
import { checkReading } from '../../../webhook/doctor/reading.ts';
import { call, elements, field, list, must } from '../api.ts';
import { until } from '../chart/scene.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import type { Stage } from './stage.ts';

const RBAC = '/apis/rbac.authorization.k8s.io/v1';
const ACCOUNT = { namespace: 'countersign', name: 'countersign' };

/** The results of the access reviews, as if the server ran in a pod whose metrics are private. */
async function reviewed({ admin }: Stage, namespaces: readonly string[]): Promise<readonly string[]> {
  const api = await openClusterApi({
    kubeconfig: admin.kubeconfig,
    env: {},
    isInteractive: false,
    now: () => new Date(),
  });
  const pods = [{ metadata: ACCOUNT, spec: { serviceAccountName: ACCOUNT.name } }];
  const examined = checkReading({
    api,
    namespaces,
    pods,
    usualAccount: ACCOUNT,
    metrics: { why: '', hint: '' },
  });
  return (await examined.finally(() => api.close())).flatMap(({ result, details = [] }) => [
    result,
    ...details,
  ]);
}

export async function rights(stage: Stage): Promise<void> {
  const { admin, account, check, shell } = stage;
  await check(
    'Helm binds the role for reading in the protected namespaces that exist, and in no other',
    async () => {
      const bindings = await list(
        admin,
        `${RBAC}/rolebindings?fieldSelector=metadata.name=countersign-reader`,
      );
      const namespaces = bindings.map((one) => field(one, 'metadata', 'namespace'));
      expectSame('namespaces', namespaces, ['labelled', 'shop', 'team-a']);
    },
  );
  await check('the server may list in a protected namespace, but neither Secrets nor elsewhere', async () => {
    const paths = ['shop/configmaps', 'shop/secrets', 'open/configmaps'];
    const answers = await Promise.all(
      paths.map((path) => call(account, 'GET', `/api/v1/namespaces/${path}`)),
    );
    expectSame(
      'statuses',
      answers.map(({ status }) => status),
      [200, 403, 403],
    );
    expectSame('access reviews', await reviewed(stage, ['shop']), ['ok']);
  });
  await check(
    'doctor prints the right that a new protected namespace lacks, and its command grants it',
    async () => {
      await must(admin, 'POST', '/api/v1/namespaces', { metadata: { name: 'bank' } });
      const [result, command = ''] = await reviewed(stage, ['shop', 'bank']);
      expectSame('result and exit code', [result, (await shell(command)).code], ['fail', 0]);
      await until('the right is granted', async () => (await reviewed(stage, ['bank'])).join() === 'ok');
    },
  );
  await check(
    'doctor learns a missing right from the server, and the webhook admits only that RoleBinding',
    async () => {
      const later = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'later' } };
      await stage.scene.release([later], { checkFlags: ['--application', 'later'] });
      await must(admin, 'POST', '/api/v1/namespaces', later);
      const reading = async (): Promise<unknown> =>
        elements(
          JSON.parse((await shell('countersign doctor --format json 2>/dev/null')).output),
          'results',
        ).find((one) => field(one, 'subject') === 'reading');
      await until('the server reports it', async () =>
        (await metricsOf(stage)).includes('namespace="later",why="forbidden"'),
      );
      const unreadable = (await metricsOf(stage)).match(/^countersign_unreadable_resources.*/gm) ?? [];
      expectSame(
        'elsewhere',
        unreadable.filter((line) => !line.includes('"later"')),
        [],
      );
      const command = String(field(await reading(), 'details', 0));
      const other = await shell(command.replace('countersign:countersign', 'later:default'));
      expectParts('another subject', other.output, ['delivery.candidates']);
      expectSame(command, await shell(command), {
        code: 0,
        output: 'rolebinding.rbac.authorization.k8s.io/countersign-reader-added created\n',
      });
    },
  );
  await check(
    'an upgrade over a server that reads nothing back leaves the RoleBindings to a second run',
    async () => {
      const hasBindings = async (): Promise<boolean> =>
        (await stage.helm('upgrade', '--dry-run=server')).includes(
          'kind: ClusterRole, name: countersign-reader',
        );
      const [path, before] = [`${RBAC}/clusterroles`, await hasBindings()];
      const role = await must(admin, 'GET', `${path}/countersign-reader`);
      await must(admin, 'DELETE', `${path}/countersign-reader`);
      const without = await hasBindings();
      await must(admin, 'POST', path, {
        metadata: { name: 'countersign-reader' },
        rules: field(role, 'rules'),
      });
      expectSame('bindings', [before, without], [true, false]);
    },
  );
}

export const metricsOf = async ({ webhook }: Stage): Promise<string> =>
  (await call(webhook, 'GET', '/metrics')).message;
