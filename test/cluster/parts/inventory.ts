// SPDX-License-Identifier: Apache-2.0
// Rules read other objects of the cluster, at admission and in audits.
import { join } from 'node:path';
import { kubectl, must } from '../api.ts';
import { startReplica } from '../audit/replica.ts';
import { PATIENCE } from '../audit/scene.ts';
import { startControlPlane } from '../control-plane.ts';
import { audits, hosts, stale, unlisted } from '../inventory/hosts.ts';
import { ingressesOf, ingressOf, setUp } from '../inventory/scene.ts';
import type { PartSetting } from '../part.ts';
import { waitFor } from '../process.ts';
import { printManifest } from '../serve.ts';

/** Readers require Node.js 26.10. */
const HAS_READERS = process.versions.node.localeCompare('26.10', 'en', { numeric: true }) >= 0;

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const plane = await startControlPlane(programs, join(directory, 'control-plane'));
  const admin = plane.access;
  const scene = { admin, account: await setUp(admin, directory), directory, tally };
  for (const namespace of ['team-a', 'team-b'])
    await must(admin, 'POST', ingressesOf(namespace), ingressOf('old', 'old.example'));
  const replica = await startReplica(scene, 'server', [
    '--audit-every',
    '3600',
    '--readers',
    HAS_READERS ? '2' : '0',
  ]);
  await waitFor('the first scan', () => replica.logged('incomplete')[0], PATIENCE);
  const { code, stderr } = await kubectl(
    admin,
    ['apply', '-f', '-'],
    (await printManifest(replica.settings)).stdout,
  );
  if (code !== 0) throw new Error(stderr);
  await unlisted(scene, replica);
  await hosts(scene);
  await audits(scene, replica);
  await stale(scene, replica);
  await replica.running.stop('SIGTERM');
  await Promise.all([plane.apiServer.stop('SIGKILL'), plane.etcd.stop('SIGKILL')]);
}
