// SPDX-License-Identifier: Apache-2.0
// `deploy` after `protect` and `install --local`, with real ssh-agents, Helm 4 and Helm 3.
import { withHelm3, withHelm4, writeChart } from '../deploy/charts.ts';
import { withGitOps } from '../deploy/gitops.ts';
import { withCommand, withManifests } from '../deploy/manifests.ts';
import { inScene } from '../deploy/scene.ts';
import type { PartSetting } from '../part.ts';

export function run(setting: PartSetting): Promise<void> {
  return inScene(setting, async (scene) => {
    writeChart(scene);
    await scene.run('countersign protect shop --approvers bob=bob.pub,carol=carol.pub --need 2');
    await scene.run('countersign install --local');
    // Each has an application of its own. Only the first stops the scheduler and changes what `lookup` finds.
    await Promise.all([
      withHelm4(scene).then(() => withHelm3(scene)),
      withManifests(scene).then(() => withGitOps(scene)),
    ]);
    await withCommand(scene);
  });
}
