// SPDX-License-Identifier: Apache-2.0
// What our own renderer makes of the chart: its refusals, its alerts, and the plain manifests in a whole cluster.
import { readFileSync } from 'node:fs';
import { openChartRenderer, renderChart } from '../../../scripts/manifests.ts';
import { objectsOf } from '../../deploy/objects.ts';
import { alerts } from '../chart/alerts.ts';
import { inCluster } from '../chart/cluster.ts';
import { NAMESPACE, oneReplica } from '../chart/plain.ts';
import { EVERYTHING } from '../chart/three.ts';
import { values } from '../chart/values.ts';
import type { PartSetting } from '../part.ts';

export async function run(setting: PartSetting): Promise<void> {
  const { directory, tally } = setting;
  const renderer = openChartRenderer();
  try {
    await values(renderer, tally);
    await alerts(
      objectsOf(await renderChart(renderer, [readFileSync(EVERYTHING, 'utf8')])),
      directory,
      tally,
    );
  } finally {
    await renderer.close();
  }
  await inCluster(setting, NAMESPACE, oneReplica);
}
