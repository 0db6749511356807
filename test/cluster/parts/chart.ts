import { readFileSync } from 'node:fs';
import { openChartRenderer, renderChart } from '../../../scripts/manifests.ts';
import { objectsOf } from '../../deploy/objects.ts';
import { alerts } from '../chart/alerts.ts';
import { values } from '../chart/values.ts';
import type { PartSetting } from '../part.ts';
export async function run({ directory, tally }: PartSetting): Promise<void> {
  const renderer = openChartRenderer();
  await values(renderer, tally);
  await alerts(objectsOf(await renderChart(renderer, [readFileSync('test/deploy/everything.yaml', 'utf8')])), directory, tally);
  await renderer.close();
}
