// SPDX-License-Identifier: Apache-2.0
// The server reads approved objects back, and reports drift. It runs as the chart's service account, in a cluster with real controllers.
import { afterGaps } from '../drift/gaps.ts';
import { permittedChanges } from '../drift/permitted.ts';
import { readBack, unreadable } from '../drift/read-back.ts';
import { openStage } from '../drift/stage.ts';
import type { PartSetting } from '../part.ts';

export async function run(setting: PartSetting): Promise<void> {
  const stage = await openStage(setting);
  try {
    await readBack(stage);
    await Promise.all([permittedChanges(stage), unreadable(stage)]);
    await afterGaps(stage);
  } finally {
    await stage.stop();
  }
}
