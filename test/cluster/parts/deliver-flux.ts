// SPDX-License-Identifier: Apache-2.0
// Flux's real controllers deliver to a protected environment, as docs/reference/delivery.md says.
import { join } from 'node:path';
import { startFlux } from '../deliverers/flux.ts';
import { helmRelease, remediation } from '../deliverers/helm-release.ts';
import { applyAndPrune, dailyWork } from '../deliverers/kustomization.ts';
import { onStage } from '../deliverers/stage.ts';
import type { PartSetting } from '../part.ts';

export function run(setting: PartSetting): Promise<void> {
  return onStage(setting, 'reference/delivery.md#flux-without-deploy', async (stage) => {
    const place = { repository: stage.repository, directory: join(setting.directory, 'flux') };
    const flux = await startFlux(setting.programs, stage.cluster.access, place);
    try {
      for (const act of [applyAndPrune, dailyWork, remediation, helmRelease]) await act(stage);
    } finally {
      await flux.stop();
    }
  });
}
