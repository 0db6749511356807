// SPDX-License-Identifier: Apache-2.0
// The Helm chart and the plain manifests in a whole cluster: installed, run with their own rights, upgraded and removed.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openChartRenderer, renderChart } from '../../../scripts/manifests.ts';
import { objectsOf } from '../../deploy/objects.ts';
import { must } from '../api.ts';
import { alerts } from '../chart/alerts.ts';
import { oneReplica } from '../chart/plain.ts';
import { auditPolicy } from '../chart/rights.ts';
import { EVERYTHING, NAMESPACE, threeReplicas } from '../chart/three.ts';
import { values } from '../chart/values.ts';
import type { PartSetting } from '../part.ts';
import { startWholeCluster } from '../whole.ts';
import { createNamespace } from '../workloads.ts';

async function withoutCluster({ directory, tally }: PartSetting): Promise<void> {
  const renderer = openChartRenderer();
  try {
    await values(renderer, tally);
    await alerts(
      objectsOf(await renderChart(renderer, [readFileSync(EVERYTHING, 'utf8')])),
      directory,
      tally,
    );
  } finally {
    await renderer.close();
  }
}

export async function run(setting: PartSetting): Promise<void> {
  const { programs, directory, tally } = setting;
  const policy = join(directory, 'audit-policy.json');
  writeFileSync(policy, JSON.stringify(auditPolicy(['countersign', NAMESPACE])));
  const [cluster] = await Promise.all([
    startWholeCluster(programs, join(directory, 'cluster'), {
      flags: [`--audit-policy-file=${policy}`],
      nodeGraceSeconds: 120,
    }),
    withoutCluster(setting),
  ]);
  try {
    const { access: admin, auditLog } = cluster;
    await createNamespace(admin, 'shop', { tier: 'production' });
    // Nothing mounts these volumes. The scheduler only requires that each claim is bound.
    for (const name of ['a', 'b', 'c', 'd'])
      await must(admin, 'POST', '/api/v1/persistentvolumes', {
        metadata: { name },
        spec: {
          capacity: { storage: '10Gi' },
          accessModes: ['ReadWriteOnce'],
          hostPath: { path: join(directory, name) },
        },
      });
    const scene = { admin, auditLog, directory, tally };
    await oneReplica(scene);
    await threeReplicas(scene, programs.helm);
  } finally {
    await cluster.stop();
  }
}
