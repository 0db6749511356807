// SPDX-License-Identifier: Apache-2.0
// Servers audit a cluster in the background, with only the rights that the manual lists.
import { join } from 'node:path';
import { election } from '../audit/election.ts';
import { environments } from '../audit/environments.ts';
import { findings, withoutApis } from '../audit/findings.ts';
import { startReplica } from '../audit/replica.ts';
import { setUp } from '../audit/scene.ts';
import { upkeep } from '../audit/upkeep.ts';
import type { PartSetting } from '../part.ts';
import { startWholeCluster } from '../whole.ts';

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const cluster = await startWholeCluster(programs, join(directory, 'cluster'));
  const admin = cluster.access;
  const scene = { admin, account: await setUp(admin, directory), directory, tally };
  const first = await startReplica(scene, 'first', ['--audit-every', '3600']);
  await withoutApis(scene, first);
  await findings(scene, first);
  await environments(scene);
  await upkeep(scene, first);
  await election(scene, first, cluster.auditLog);
  await first.running.stop('SIGTERM');
  await cluster.stop();
}
