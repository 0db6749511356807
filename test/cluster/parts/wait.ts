// SPDX-License-Identifier: Apache-2.0
// `countersign wait` with each of its sources, the gates for Argo CD's syncs and the promotion of Rollouts, and drift.
import { join } from 'node:path';
import { must } from '../api.ts';
import { expectSame } from '../checks/tally.ts';
import { startControlPlane } from '../control-plane.ts';
import { installArgoCdDefinitions, installRolloutDefinition } from '../deliverers/argo-cd.ts';
import type { PartSetting } from '../part.ts';
import { syncs } from '../wait/argo-cd.ts';
import { readinessAndDrift } from '../wait/drift.ts';
import { reconciliations } from '../wait/flux.ts';
import { receiver } from '../wait/receiver.ts';
import { createUnsafeRollout, promotions } from '../wait/rollouts.ts';
import { openStage } from '../wait/stage.ts';
import { callers, statements } from '../wait/statements.ts';

export async function run(setting: PartSetting): Promise<void> {
  const plane = await startControlPlane(setting.programs, join(setting.directory, 'cluster'));
  try {
    const { access } = plane;
    for (const name of ['shop', 'staging', 'argocd'])
      await must(access, 'POST', '/api/v1/namespaces', { metadata: { name } });
    await installArgoCdDefinitions(access);
    await installRolloutDefinition(access);
    await createUnsafeRollout(access);
    const stage = await openStage(access, setting);
    try {
      for (const checks of [
        statements,
        callers,
        receiver,
        reconciliations,
        syncs,
        promotions,
        readinessAndDrift,
      ])
        await checks(stage);
      await setting.tally.check('every block of the manual about wait has run', async () => {
        expectSame('unused blocks', stage.unused(), []);
        return undefined;
      });
    } finally {
      await stage.scene.stop();
    }
  } finally {
    await plane.apiServer.stop('SIGKILL');
    await plane.etcd.stop('SIGKILL');
  }
}
