// SPDX-License-Identifier: Apache-2.0
// The four commands of the README in a cluster with Flux's real controllers, and then the variant of the manual.
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { field, must } from '../api.ts';
import { until } from '../chart/scene.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { FLUX, FLUX_PATHS, startFlux } from '../deliverers/flux.ts';
import { kustomization } from '../deliverers/kustomization.ts';
import { commandsOf, README, withFlags } from '../four/lines.ts';
import type { Started } from '../four/people.ts';
import { approve, CHART, greetingOf, idOf, inScene, type Scene, setUp, writesOf } from '../four/scene.ts';
import type { PartSetting } from '../part.ts';
import { snippetOf } from '../script.ts';

const SECTION = 'guides/delivery.md#deploy-with-flux';

export const run = (setting: PartSetting): Promise<void> =>
  inScene(setting, async (scene) => {
    const { alice, check, stage, repository } = scene;
    const place = { repository, directory: join(setting.directory, 'flux') };
    const flux = await startFlux(setting.programs, stage.cluster.access, place);
    try {
      await check('install finds Flux, and lists it as a deliverer', async () => {
        expectParts('the output', await setUp(scene), ['found: Flux']);
        const project: unknown = parse(readFileSync(join(alice.cwd, 'countersign.yaml'), 'utf8'));
        expectSame('the entry', field(project, 'deliverers', 1), { name: 'flux', tools: ['flux'] });
        return undefined;
      });
      await check('deploy --gitops wakes a HelmRelease that was denied, and applies nothing itself', () =>
        outside(scene),
      );
      await check('the command of the manual deploys a HelmRelease of the protected namespace', () =>
        inside(scene),
      );
    } finally {
      await flux.stop();
    }
  });

/** The HelmRelease lives in Flux's namespace. The chart is in Git before its approvals. */
async function outside(scene: Scene): Promise<undefined> {
  await must(scene.stage.cluster.access, 'POST', FLUX_PATHS.helmReleases, {
    apiVersion: 'helm.toolkit.fluxcd.io/v2',
    kind: 'HelmRelease',
    metadata: { name: 'web', namespace: FLUX },
    spec: {
      ...{ interval: '1h', releaseName: 'web', targetNamespace: 'shop', storageNamespace: 'shop' },
      chart: { spec: { chart: 'chart', sourceRef: { kind: 'GitRepository', name: 'shop' } } },
    },
  });
  const deploy = scene.alice.start(withFlags(README.deploy, '--gitops'));
  await until('Flux is denied', () => writesOf(scene).some(({ verdict }) => verdict === 'deny'));
  await approveAndFollow(scene, deploy, 'Hello');
}

/** A Kustomization applies the HelmRelease, which takes the release over. Flux leaves the release of a suspended HelmRelease alone. */
async function inside(scene: Scene): Promise<undefined> {
  const { alice, repository, stage } = scene;
  const [admin, earlier] = [stage.cluster.access, `${FLUX_PATHS.helmReleases}/web`];
  await must(admin, 'PATCH', earlier, { spec: { suspend: true } });
  await alice.run(`kubectl delete helmrelease web --namespace ${FLUX}`);
  cpSync(CHART, join(alice.cwd, 'deploy/chart'), { recursive: true });
  repository.write({
    'deploy/flux/release.yaml': snippetOf(SECTION, 'release'),
    'deploy/chart/values.yaml': readFileSync(join(CHART, 'values.yaml'), 'utf8').replace('Hello', 'Welcome'),
  });
  repository.push();
  await must(admin, 'POST', FLUX_PATHS.kustomizations, kustomization('releases', 'deploy/flux'));
  await approveAndFollow(scene, alice.start(commandsOf(SECTION)), 'Welcome');
}

async function approveAndFollow(scene: Scene, deploy: Started, greeting: string): Promise<void> {
  const id = await idOf(deploy);
  await Promise.all([approve(scene.bob, id), approve(scene.carol, id)]);
  await deploy.end(0, [`applied: change ${id}`, 'Flux has applied']);
  expectSame('greeting', await greetingOf(scene), greeting);
  const own = writesOf(scene).filter(({ user, resource }) => user === 'alice' && resource !== 'helmreleases');
  expectSame('writes of alice', own, []);
}
