// SPDX-License-Identifier: Apache-2.0
// "Change bundles" of docs/reference/delivery.md on a real cluster: adopting what runs, and approving what Helm installs and uninstalls.
import { join } from 'node:path';
import { adoption, chart, listOf } from '../adopt/checks.ts';
import { RUNNING, WIDGETS, writeChart } from '../adopt/objects.ts';
import { type Access, kubectl } from '../api.ts';
import { startScene } from '../delivery/scene.ts';
import type { PartSetting } from '../part.ts';
import { openTerminal, scriptOf } from '../script.ts';
import { startWholeCluster } from '../whole.ts';
import { createNamespace, waitUntilReady } from '../workloads.ts';

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const cluster = await startWholeCluster(programs, join(directory, 'cluster'));
  const { access } = cluster;
  await fill(access);
  const scene = await startScene(access, directory, {
    environment: { clusterScoped: true },
    project: {
      ledger: { directory: '../pipeline' },
      deliverers: [{ name: 'admin', tools: ['helm', 'kubectl'], users: ['admin'] }],
    },
  });
  const cwd = scene.office.folder;
  writeChart(join(cwd, 'chart'));
  const terminal = openTerminal({ programs, directory }, { cwd, env: { KUBECONFIG: access.kubeconfig } });
  const stage = { access, scene, terminal, script: scriptOf('reference/delivery.md#change-bundles') };
  await adoption(stage, tally);
  await chart(stage, tally);
  await scene.stop();
  await cluster.stop();
}

/** Applies the objects, and waits until the controllers have made their own. */
async function fill(access: Access): Promise<void> {
  const must = async (args: readonly string[], input?: string): Promise<void> => {
    const { code, stderr } = await kubectl(access, ['-n', 'shop', ...args], input);
    if (code !== 0) throw new Error(stderr);
  };
  await createNamespace(access, 'shop');
  await must(['apply', '-f', '-'], JSON.stringify(WIDGETS));
  await must(['wait', '--for=condition=Established', '--timeout=50s', 'crd/widgets.shop.example']);
  await must(['apply', '-f', '-'], listOf(RUNNING));
  await must(['create', 'secret', 'generic', 'sh.helm.release.v1.old.v1', '--type=helm.sh/release.v1']);
  await waitUntilReady(access, { kind: 'Deployment', namespace: 'shop', name: 'api' });
  await must(['wait', '--for=create', '--timeout=50s', 'pvc/data-db-0']);
}
