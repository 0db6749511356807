// SPDX-License-Identifier: Apache-2.0
// The checks of Flux's helm-controller.
import { join } from 'node:path';
import { call, elements, field, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { waitFor } from '../process.ts';
import { program } from '../programs.ts';
import { snippetOf } from '../script.ts';
import { waitUntilReady } from '../workloads.ts';
import { FLUX, FLUX_PATHS, reconcile } from './flux.ts';
import { kustomization } from './kustomization.ts';
import { drift, expectDenialsOnlyTo, expectExit, PATIENCE, settingsOf, VALUES, WEB } from './shop.ts';
import type { Stage } from './stage.ts';

const RELEASE = '/apis/helm.toolkit.fluxcd.io/v2/namespaces/shop/helmreleases/web';

/** The HelmRelease of the page. It lives in the protected namespace, and a Kustomization applies it. Its last commit stays denied. */
export async function helmRelease(stage: Stage): Promise<void> {
  const { access } = stage.cluster;
  const { repository, script, terminal } = stage;
  let previous = '';
  await stage.check('a HelmRelease installs the approved chart, with its hook', async () => {
    repository.write({
      'deploy/flux/release.yaml': snippetOf('guides/delivery.md#deploy-with-flux', 'release'),
    });
    const folder = join(repository.work, 'deploy/flux');
    previous = (await stage.release('web', [folder, '--from', join(folder, 'release.yaml')])).bundle;
    repository.push();
    await must(access, 'POST', FLUX_PATHS.kustomizations, kustomization('releases', 'deploy/flux'));
    const source = ['--flux', 'HelmRelease/shop/web', '--kubeconfig', access.kubeconfig];
    await stage.scene.office.must('wait', previous, '--env', 'production', '--timeout', '3m', ...source);
    await stage.waitUntilApplied(previous);
    expectSame('settings', await settingsOf(stage, 'web'), ['Hello', 'Sale']);
    expectSame('denials', stage.denials(), []);
  });
  await stage.check('two people approve a Helm-based production change, and Flux applies it', async () => {
    await script.run('change', terminal);
    await stage.waitUntilApplied(join(repository.work, 'change'));
    await waitUntilReady(access, WEB, 2);
    expectSame('settings', await settingsOf(stage, 'web'), ['Welcome', 'Sale']);
    expectDenialsOnlyTo(stage, 'helm-controller');
  });
  await stage.check('a declared rollback lets Flux apply the reverted commit', async () => {
    await script.run('rollback', { ...terminal, env: { ...terminal.env, PREVIOUS: previous } });
    expectSame('settings', await settingsOf(stage, 'web'), ['Hello', 'Sale']);
    expectDenialsOnlyTo(stage, 'helm-controller');
  });
  await stage.check('anybody may suspend and resume a HelmRelease, and Flux then repairs drift', async () => {
    const flux = `${program('flux')} --namespace shop`;
    await expectExit(stage, `${flux} suspend helmrelease web`, 0);
    await drift(stage, 'web');
    await expectExit(stage, `${flux} resume helmrelease web && ${flux} reconcile helmrelease web`, 0);
    expectSame('settings', await settingsOf(stage, 'web'), ['Hello', 'Sale']);
    expectSame('denials', stage.denials(), []);
  });
  await stage.check('an edit of the values in the HelmRelease is denied', async () => {
    const patch = { spec: { values: { greeting: 'Bye' } } };
    const { message } = await call(stage.cluster.person('alice'), 'PATCH', RELEASE, patch);
    expectParts('answer', message, ['delivery.content', '/spec/values']);
    expectSame('denials', stage.denials(), ['alice patch helmreleases/web']);
  });
  await stage.check('an unapproved chart is denied, and the HelmRelease says why', async () => {
    stage.edit(VALUES, 'Hello', 'Bye');
    repository.push();
    const ask = async (): Promise<string | undefined> => {
      const { isReady, message } = await reconcile(access, RELEASE);
      return !isReady && message.includes('upgrade failed') ? message : undefined;
    };
    expectParts('Ready', await waitFor('the upgrade fails', ask, PATIENCE), [
      'approved "Hello", given "Bye"',
    ]);
    expectSame('settings', await settingsOf(stage, 'web'), ['Hello', 'Sale']);
    expectSame('denials', stage.denials(), ['helm-controller patch configmaps/web']);
  });
}

/** A HelmRelease outside the protected namespace, whose upgrade is denied halfway. */
export async function remediation(stage: Stage): Promise<void> {
  const { access } = stage.cluster;
  const { repository } = stage;
  const path = `${FLUX_PATHS.helmReleases}/cart`;
  const quick = { disableWait: true, disableHooks: true };
  const spec = {
    ...{ interval: '1h', releaseName: 'cart', targetNamespace: 'shop', storageNamespace: 'shop' },
    chart: { spec: { chart: 'deploy/chart', sourceRef: { kind: 'GitRepository', name: 'shop' } } },
    install: quick,
    upgrade: { ...quick, remediation: { remediateLastFailure: true } },
  };
  const release = (values: object): object => ({
    ...{ apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease' },
    ...{ metadata: { name: 'cart', namespace: FLUX }, spec: { ...spec, values } },
  });
  const approve = (values: object): ReturnType<Stage['release']> => {
    repository.write({ 'deploy/cart.json': JSON.stringify(release(values)) });
    return stage.release('cart', ['--from', join(repository.work, 'deploy/cart.json')]);
  };
  await stage.check("Flux's remediation rolls back a failed upgrade without a declaration", async () => {
    const { bundle } = await approve({});
    await must(access, 'POST', FLUX_PATHS.helmReleases, release({}));
    await stage.waitUntilApplied(bundle);
    await approve({ greeting: 'Hi' });
    await must(access, 'PATCH', path, { spec: { values: { greeting: 'Hi', replicas: 3 } } });
    const ask = async (): Promise<unknown> =>
      elements(await must(access, 'GET', path), 'status', 'conditions').find(
        (one) => field(one, 'type') === 'Remediated',
      );
    expectSame(
      'reason',
      field(await waitFor('Flux remediates', ask, PATIENCE), 'reason'),
      'RollbackSucceeded',
    );
    expectSame('settings', await settingsOf(stage, 'cart'), ['Hello', 'Sale']);
    expectSame('denials', stage.denials(), ['helm-controller patch deployments/cart']);
  });
}
