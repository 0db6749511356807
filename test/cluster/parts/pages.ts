// SPDX-License-Identifier: Apache-2.0
// The pages of deployments against a real API server: workloads, Flux and Argo CD, drift, and logs under the cluster's RBAC.
import { join } from 'node:path';
import { startProvider } from '../../ui/provider.ts';
import { must } from '../api.ts';
import { startControlPlane } from '../control-plane.ts';
import { installArgoCdDefinitions } from '../deliverers/argo-cd.ts';
import { installFluxDefinitions } from '../deliverers/flux.ts';
import { startKubelet } from '../pages/kubelet.ts';
import { logs } from '../pages/logs.ts';
import { createDeliverers, createPods } from '../pages/objects.ts';
import { ACCOUNTS, openStage, SERVER_TOKEN } from '../pages/stage.ts';
import { workloads } from '../pages/workloads.ts';
import type { PartSetting } from '../part.ts';

const NAMESPACES = ['shop', 'preview-1', 'labelled', 'other', 'flux-system', 'argocd'];

export async function run(setting: PartSetting): Promise<void> {
  const folder = join(setting.directory, 'cluster');
  const plane = await startControlPlane(setting.programs, folder, {
    tokens: [`${SERVER_TOKEN},countersign,countersign`],
  });
  const stops: (() => unknown)[] = [() => plane.etcd.stop('SIGKILL'), () => plane.apiServer.stop('SIGKILL')];
  try {
    const { access } = plane;
    for (const name of NAMESPACES)
      await must(access, 'POST', '/api/v1/namespaces', {
        metadata: { name, labels: { preview: name === 'labelled' ? 'yes' : 'no' } },
      });
    const kubelet = await startKubelet(access, folder);
    stops.push(kubelet.close);
    const provider = await startProvider({ accounts: ACCOUNTS });
    stops.push(provider.close);
    await Promise.all([installFluxDefinitions(access), installArgoCdDefinitions(access), createPods(access)]);
    await createDeliverers(access);
    const stage = await openStage(access, provider, setting);
    stops.push(() => stage.serve.running.stop('SIGTERM'));
    const lastOfLogs = await logs(stage, kubelet);
    await workloads(stage);
    await lastOfLogs();
  } finally {
    for (const stop of stops.reverse()) await stop();
  }
}
