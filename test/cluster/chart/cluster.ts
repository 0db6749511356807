// SPDX-License-Identifier: Apache-2.0
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../api.ts';
import type { PartSetting } from '../part.ts';
import { startWholeCluster } from '../whole.ts';
import { createNamespace } from '../workloads.ts';
import { auditPolicy } from './rights.ts';
import type { Scene } from './scene.ts';

/** Runs checks in a whole cluster that has the namespace `shop` and three volumes, and that logs the chart's account in `namespace`. */
export async function inCluster(
  { programs, directory, tally }: PartSetting,
  namespace: string,
  checks: (scene: Scene) => Promise<void>,
): Promise<void> {
  const policy = join(directory, 'audit-policy.json');
  writeFileSync(policy, JSON.stringify(auditPolicy(namespace)));
  const options = { flags: [`--audit-policy-file=${policy}`], nodeGraceSeconds: 120 };
  const {
    access: admin,
    auditLog,
    stop,
  } = await startWholeCluster(programs, join(directory, 'cluster'), options);
  try {
    await createNamespace(admin, 'shop', { tier: 'production' });
    // Nothing mounts these volumes. The scheduler only requires that each claim is bound.
    for (const name of ['a', 'b', 'c'])
      await must(admin, 'POST', '/api/v1/persistentvolumes', {
        metadata: { name },
        spec: {
          capacity: { storage: '10Gi' },
          accessModes: ['ReadWriteOnce'],
          hostPath: { path: join(directory, name) },
        },
      });
    await checks({ admin, auditLog, directory, tally });
  } finally {
    await stop();
  }
}
