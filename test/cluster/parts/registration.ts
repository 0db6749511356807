// SPDX-License-Identifier: Apache-2.0
// Replicas register themselves, share their keys, and change certificates and CAs under load.
import { join } from 'node:path';
import { must } from '../api.ts';
import { startControlPlane } from '../control-plane.ts';
import type { PartSetting } from '../part.ts';
import { startBalancer } from '../registration/balancer.ts';
import { lateBundle, OVERLAP_SECONDS, rotations, slowReplica, wrongOrder } from '../registration/rotation.ts';
import {
  changeClusterAndPolicies,
  disagreement,
  firstRules,
  lateChanges,
  statusUpdates,
  writeProject,
} from '../registration/rules.ts';
import { install, type Scene } from '../registration/scene.ts';
import { adoption, damage, race } from '../registration/sharing.ts';

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const plane = await startControlPlane(programs, join(directory, 'control-plane'));
  const admin = plane.access;
  await must(admin, 'POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
  const scene: Scene = { admin, account: await install(admin), directory, tally };
  const balancer = await startBalancer();
  const flagsFor = (project: string): readonly string[] => [
    ...['--kubeconfig', scene.account.kubeconfig, '--register', '--secret', 'keys', '--url', balancer.url],
    ...[
      '--namespace',
      'countersign',
      '--ca-overlap',
      String(OVERLAP_SECONDS),
      '--project',
      project,
      '--refresh',
      '10',
    ],
  ];
  const flags = flagsFor(writeProject(scene, 'project'));
  const replicas = await adoption(scene, flags);
  const ports = replicas.map(({ port }) => port);
  balancer.use(ports);
  await firstRules(scene, flags);
  await changeClusterAndPolicies(scene);
  await lateBundle(scene, balancer);
  await rotations(scene, balancer, replicas);
  await lateChanges(scene);
  await statusUpdates(scene, balancer, ports);
  await slowReplica(scene, replicas);
  await wrongOrder(scene, balancer, replicas);
  await damage(scene);
  await race(scene);
  await disagreement(scene, flagsFor, replicas[0]);
  balancer.close();
  await Promise.all(
    [...replicas.map(({ running }) => running), plane.apiServer, plane.etcd].map((one) =>
      one.stop('SIGKILL'),
    ),
  );
}
