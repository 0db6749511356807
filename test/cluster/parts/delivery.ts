// SPDX-License-Identifier: Apache-2.0
// The way of a change as docs/reference/delivery.md writes it, and what each value of `require` does.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { call, field, kubectl, run as runProgram } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { startScene } from '../delivery/scene.ts';
import { baseline, pod, workload } from '../healing/objects.ts';
import { predicatesOf } from '../healing/scene.ts';
import type { PartSetting } from '../part.ts';
import { openTerminal, scriptOf, snippetOf } from '../script.ts';
import { LAUNCHER } from '../serve.ts';
import { startWholeCluster } from '../whole.ts';
import { createNamespace, waitUntilReady } from '../workloads.ts';

const PAGE = 'reference/delivery.md#without-a-server';
const APPROVALS = [{ role: 'security', count: 2, from: ['security'] }];
const other = (name: string, more: object): object => ({
  ...{ name, tier: 'production', namespaces: [name], packs: [baseline()], approvals: APPROVALS },
  ...more,
});
const OTHERS = [
  other('today', {}),
  other('chosen', { require: ['policy'] }),
  other('signed', { require: ['record'] }),
];

export async function run(setting: PartSetting): Promise<void> {
  const { programs, directory, tally } = setting;
  const cluster = await startWholeCluster(programs, join(directory, 'cluster'));
  try {
    const alice = cluster.person('alice');
    await Promise.all(['shop', 'today', 'chosen', 'signed'].map((name) => createNamespace(alice, name)));
    const { environments, recordSources } = parse(snippetOf(PAGE, 'project'));
    const scene = await startScene(cluster.access, directory, {
      environment: environments[0],
      others: OTHERS,
      project: { recordSources, ledger: { directory: '../pipeline' } },
    });
    const { folder } = scene.office;
    const web = { ...workload('Deployment', 'web', [], 2), metadata: { name: 'web', namespace: 'shop' } };
    mkdirSync(join(folder, 'deploy'));
    writeFileSync(join(folder, 'deploy', 'web.json'), JSON.stringify(web));

    await tally.check(`${PAGE} runs as it is written, and shows the real denial`, async () => {
      const script = scriptOf(PAGE);
      const outputs = await script.run(
        'way',
        openTerminal(setting, { cwd: folder, env: { KUBECONFIG: alice.kubeconfig } }),
      );
      expectParts('denial', outputs.at(-1) ?? '', snippetOf(PAGE, 'denial').trim().split('…'));
      expectSame('blocks that did not run', script.unused(), []);
      await waitUntilReady(alice, { kind: 'Deployment', namespace: 'shop', name: 'web' });
      return undefined;
    });

    await tally.check('the record of the admission names the approving record and the actor', async () => {
      const predicates = await predicatesOf(scene.settings.state, 'apps/Deployment/shop/web');
      const first = predicates.find((one) => field(one, 'verdict') === 'allow');
      const told = [
        field(first, 'actor', 'class'),
        field(first, 'actor', 'id'),
        typeof field(first, 'approval', 'sha256'),
      ];
      expectSame('class, id and approval', told, ['deliverer', 'alice', 'string']);
      return undefined;
    });

    const create = (namespace: string, object: object) =>
      call(alice, 'POST', `/api/v1/namespaces/${namespace}/pods`, object);
    await tally.check('approvals without require admit as before, with a warning', async () => {
      const { status, warnings } = await create('today', pod('a', []));
      expectSame('status', status, 201);
      expectParts('warnings', warnings.join(), ['delivery.unchecked: approvals are not checked here']);
      return undefined;
    });

    await tally.check(
      'require: [policy] admits without a record and without that warning, and gets no deletions',
      async () => {
        const { status, warnings } = await create('chosen', pod('a', []));
        expectSame('status and warnings', [status, warnings], [201, []]);
        expectSame(
          'exit code',
          (await kubectl(alice, ['-n', 'chosen', 'delete', 'pod', 'a', '--wait=false'])).code,
          0,
        );
        return undefined;
      },
    );

    await tally.check('require: [record] runs no rules, and [policy, record] runs both checks', async () => {
      const rulesIn = async (namespace: string): Promise<readonly string[]> => {
        const { message } = await create(namespace, pod('a', ['hostPID']));
        return [...message.matchAll(/^- (\w+)\./gm)].map(([, family = '']) => family);
      };
      expectSame(
        'rules',
        [await rulesIn('signed'), await rulesIn('shop')],
        [['delivery'], ['delivery', 'pod']],
      );
      return undefined;
    });

    await tally.check(
      'a Namespace can be deleted only with a record, and Kubernetes then empties it',
      async () => {
        const remove = ['delete', 'namespace', 'shop', '--timeout=50s'];
        expectParts('denial', (await kubectl(alice, remove)).stderr, ['delivery.delete']);
        const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
        await scene.release([], { deletes: [namespace] });
        expectParts('denial', (await kubectl(alice, remove)).stderr, ['would also delete apps/Deployment']);
        await scene.release([], { deletes: [namespace, web] });
        const { code, stderr } = await kubectl(alice, remove);
        expectSame(`exit code (${stderr})`, code, 0);
        return undefined;
      },
    );

    await scene.stop();
    await tally.check('replay repeats each decision without the bundles', async () => {
      const args = [LAUNCHER, 'replay', '--partial', '--from', '2000-01-01', '--state', scene.settings.state];
      const { code, stdout, stderr } = await runProgram(process.execPath, args, '', 180_000);
      expectSame(`exit code (${stdout}${stderr})`, code, 0);
      return (
        /^replayed (\d+ records): \d+ the same, 0 differ$/m.exec(stdout)?.[1] ??
        Promise.reject(new Error(stdout))
      );
    });
  } finally {
    await cluster.stop();
  }
}
