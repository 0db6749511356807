// SPDX-License-Identifier: Apache-2.0
// examples/organisation as docs/guides/process.md writes it, from a Friday to a Monday: two clusters, two servers and a real Prometheus.
import { aftermath } from '../organisation/aftermath.ts';
import { morning } from '../organisation/morning.ts';
import { setUp } from '../organisation/setup.ts';
import { onStage } from '../organisation/stage.ts';
import { weekend } from '../organisation/weekend.ts';
import type { PartSetting } from '../part.ts';

export const run = (setting: PartSetting): Promise<void> =>
  onStage(setting, async (stage) => {
    await setUp(stage);
    await morning(stage);
    await aftermath(stage, await weekend(stage));
  });
