// SPDX-License-Identifier: Apache-2.0
// Helm installs, upgrades and removes the chart in a whole cluster. Three replicas on PostgreSQL run with the chart's own rights.
import { inCluster } from '../chart/cluster.ts';
import { NAMESPACE, threeReplicas } from '../chart/three.ts';
import type { PartSetting } from '../part.ts';

export const run = (setting: PartSetting): Promise<void> =>
  inCluster(setting, NAMESPACE, (scene) => threeReplicas(scene, setting.programs.helm));
