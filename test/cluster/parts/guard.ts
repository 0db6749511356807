// SPDX-License-Identifier: Apache-2.0
// A webhook with the chart's own rights and a client CA, whose record source and Project fail in turn.
import { certificates, damageCaFile } from '../guard/certificates.ts';
import { failingProject, failingSource } from '../guard/failures.ts';
import { rights } from '../guard/rights.ts';
import { openStage } from '../guard/stage.ts';
import type { PartSetting } from '../part.ts';

export async function run(setting: PartSetting): Promise<void> {
  const stage = await openStage(setting);
  try {
    damageCaFile(stage);
    for (const checks of [rights, failingSource, failingProject, certificates]) await checks(stage);
  } finally {
    await stage.stop();
  }
}
