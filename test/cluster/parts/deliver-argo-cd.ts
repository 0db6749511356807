// SPDX-License-Identifier: Apache-2.0
// Argo CD's real application controller delivers to a protected environment, as docs/reference/delivery.md says.
import { join } from 'node:path';
import { automatedSync, manualSync } from '../deliverers/applications.ts';
import { startArgoCd } from '../deliverers/argo-cd.ts';
import { onStage } from '../deliverers/stage.ts';
import type { PartSetting } from '../part.ts';

export function run(setting: PartSetting): Promise<void> {
  return onStage(setting, 'reference/delivery.md#argo-cd-without-deploy', async (stage) => {
    const argoCd = await startArgoCd(stage.cluster.access, join(setting.directory, 'argo-cd'));
    try {
      await automatedSync(stage);
      await manualSync(stage, argoCd);
    } finally {
      await argoCd.stop();
    }
  });
}
