// SPDX-License-Identifier: Apache-2.0
// The platform engineer's steps in the guide: the template, the people, and a server in each cluster.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expectParts } from '../checks/tally.ts';
import { PIPELINE_KEY } from './pipeline.ts';
import type { Stage } from './stage.ts';

export async function setUp(stage: Stage): Promise<void> {
  const { guide, work, prometheus, keys, step } = stage;
  await step('init writes the template, and render shows the minimums in each environment', async () => {
    const [, rendered = ''] = await guide.run('init', stage.terminal('alice'));
    expectParts('the resolved Project', rendered, ['pay/staging', 'shop/staging', 'teams/shop.yaml', '4h']);
  });
  await step('install starts a server in each cluster', async () => {
    const file = join(work, 'countersign.yaml');
    writeFileSync(
      file,
      readFileSync(file, 'utf8').replaceAll('https://prometheus.shop.example', prometheus.url),
    );
    stage.edit((project) => {
      for (const [index, key] of keys.entries()) project.setIn(['people', index, 'ssh'], [key]);
      project.set('trust', { keys: [PIPELINE_KEY] });
    });
    await guide.run('install', stage.terminal('alice'));
  });
}
