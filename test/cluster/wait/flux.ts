// SPDX-License-Identifier: Apache-2.0
// `wait --flux` with Flux's real kustomize-controller.
import { join } from 'node:path';
import { serviceAccount } from '../accounts.ts';
import { must } from '../api.ts';
import { expectParts } from '../checks/tally.ts';
import { FLUX, FLUX_PATHS, startFlux } from '../deliverers/flux.ts';
import { mustKubectl } from '../deliverers/install.ts';
import { createRepository } from '../deliverers/repository.ts';
import { configMap, type Stage } from './stage.ts';

const FLAGS = ['--flux', `Kustomization/${FLUX}/shop`];

export async function reconciliations(stage: Stage): Promise<void> {
  const { access, scene, check, waits, programs, ledger } = stage;
  const directory = join(stage.directory, 'flux');
  const repository = createRepository(directory);
  const commit = (value: string): string => {
    repository.write({ 'shop/settings.yaml': JSON.stringify(configMap('by-flux', value)) });
    return repository.push();
  };
  const flux = await startFlux(programs, access, { repository, directory });
  try {
    const revision = commit('1');
    const change = await scene.office.approve([configMap('by-flux', '1')], {
      checkFlags: ['--revision', revision],
    });
    await must(access, 'POST', FLUX_PATHS.kustomizations, {
      ...{ apiVersion: 'kustomize.toolkit.fluxcd.io/v1', kind: 'Kustomization', metadata: { name: 'shop' } },
      spec: {
        interval: '1h',
        path: './shop',
        prune: true,
        sourceRef: { kind: 'GitRepository', name: 'shop' },
      },
    });
    await check("a denial of Flux's dry run, which has no record, comes from its status", async () => {
      await waits(change, [...FLAGS, ...ledger], 1, 'dry-run failed', 'delivery.candidates');
    });
    await check('wait has Flux try again, and sees the approved revision applied', async () => {
      await scene.office.must('publish', change.bundle);
      await scene.logged('"event":"delivery"', `"record":"${change.record}"`);
      expectParts('output', await stage.runBlock('wait-flux', change), [
        `applied revision "main@sha1:${revision}"`,
      ]);
      await waits(change, [...FLAGS, ...ledger], 0, 'ledger: complete', 'shop: Flux has applied');
    });
    await check('a Kustomization that is ready with another revision does not count', async () => {
      const flags = [...FLAGS, '--read-only', '--revision', 'f'.repeat(40), '--timeout', '0s'];
      await waits(change, flags, 7, `not "${'f'.repeat(40)}"`);
    });
    await check('a job needs the right to read, but not the right to patch', async () => {
      const flags = [...FLAGS, '--kubeconfig', (await serviceAccount(access, FLUX, 'job')).kubeconfig];
      await waits(change, flags, 5, 'CLUSTER_REFUSED');
      const create = (...args: string[]) => mustKubectl(access, ['create', '-n', FLUX, ...args]);
      await create('role', 'job', '--verb=get', '--resource=kustomizations');
      await create('rolebinding', 'job', '--role=job', `--serviceaccount=${FLUX}:job`);
      await waits(change, flags, 0, `you may not patch Kustomization/${FLUX}/shop`);
    });
  } finally {
    await flux.stop();
  }
}
