// SPDX-License-Identifier: Apache-2.0
// The requests that protected environments send, and the gaps that a server records.
import { join } from 'node:path';
import { startControlPlane } from '../control-plane.ts';
import { startListener } from '../coverage/listener.ts';
import { installKinds } from '../coverage/objects.ts';
import { argo, createNamespaces, kinds, places, recovery } from '../coverage/requests.ts';
import type { PartSetting } from '../part.ts';
import { install } from '../registration/scene.ts';

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const plane = await startControlPlane(programs, join(directory, 'control-plane'));
  const admin = plane.access;
  await install(admin);
  await createNamespaces(admin);
  await installKinds(admin);
  const listener = await startListener(admin, join(directory, 'listener'));
  for (const checks of [kinds, recovery, argo, places]) await checks({ admin, listener, tally });
  await listener.close();
  await Promise.all([plane.apiServer, plane.etcd].map((one) => one.stop('SIGKILL')));
}
