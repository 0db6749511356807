// SPDX-License-Identifier: Apache-2.0
// The way from a pipeline to the webhook, through a real registry and PostgreSQL.
import { join } from 'node:path';
import { call } from '../api.ts';
import { startControlPlane } from '../control-plane.ts';
import type { PartSetting } from '../part.ts';
import { startPostgres } from '../postgres.ts';
import { changes, editedProject, outage, ownLedger, people, publishEdited } from '../sources/checks.ts';
import { startRegistry } from '../sources/registry.ts';
import { startScene } from '../sources/scene.ts';

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const [plane, registry, postgres] = await Promise.all([
    startControlPlane(programs, join(directory, 'control-plane')),
    startRegistry(programs.registry, directory),
    startPostgres(),
  ]);
  const { access } = plane;
  await call(access, 'POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
  const scene = await startScene({ access, registry, ledger: postgres.url, directory });
  // A server fetches its Project every ten seconds. Other checks run in the meantime.
  await publishEdited(scene);
  for (const checks of [changes, people, editedProject, outage, ownLedger]) await checks(scene, tally);
  await scene.stop();
  await Promise.all([
    registry.stop(),
    postgres.stop(),
    ...[plane.apiServer, plane.etcd].map((one) => one.stop('SIGKILL')),
  ]);
}
