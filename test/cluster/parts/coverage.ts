// SPDX-License-Identifier: Apache-2.0
// The requests that protected environments send, and the gaps that a server records.
import { join } from 'node:path';
import { must } from '../api.ts';
import { startControlPlane } from '../control-plane.ts';
import { gaps, outage } from '../coverage/gaps.ts';
import { openGuarding } from '../coverage/guarding.ts';
import { startListener } from '../coverage/listener.ts';
import { installKinds } from '../coverage/objects.ts';
import { argo, createNamespaces, kinds, places, recovery } from '../coverage/requests.ts';
import type { PartSetting } from '../part.ts';
import { startPostgres } from '../postgres.ts';

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const [plane, postgres] = await Promise.all([
    startControlPlane(programs, join(directory, 'control-plane')),
    startPostgres(),
  ]);
  const admin = plane.access;
  await must(admin, 'POST', '/api/v1/namespaces', { metadata: { name: 'countersign' } });
  await createNamespaces(admin);
  await installKinds(admin);
  const listener = await startListener(admin, join(directory, 'listener'));
  for (const checks of [kinds, recovery, argo, places]) await checks({ admin, listener, tally });
  await listener.close();
  const guarding = await openGuarding({ admin, tally, postgres }, directory);
  await guarding.start();
  await gaps(guarding);
  await outage(guarding);
  await guarding.stop();
  await postgres.stop();
  await Promise.all([plane.apiServer, plane.etcd].map((one) => one.stop('SIGKILL')));
}
