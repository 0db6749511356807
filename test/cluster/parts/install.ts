// SPDX-License-Identifier: Apache-2.0
// `countersign install` on this machine and in the cluster, with one replica, by printed manifests, and with three replicas on PostgreSQL.
import { oneReplica, printed, threeReplicas } from '../install/inside.ts';
import { local } from '../install/local.ts';
import { withInstallStage } from '../install/stage.ts';
import type { PartSetting } from '../part.ts';

export const run = (setting: PartSetting): Promise<void> =>
  withInstallStage(setting, async (stage) => {
    for (const checks of [local, oneReplica, printed, threeReplicas]) await checks(setting, stage);
  });
