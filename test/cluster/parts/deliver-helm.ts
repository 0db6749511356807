// SPDX-License-Identifier: Apache-2.0
// The real Helm installs, upgrades, rolls back and uninstalls in a protected environment, as docs/reference/delivery.md says.
import { join } from 'node:path';
import { list } from '../api.ts';
import { readAuditLog } from '../audit-log.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { ordinaryCharts } from '../deliverers/ordinary-charts.ts';
import { expectDenialsOnlyTo, expectExit, settingsOf, VALUES, WEB } from '../deliverers/shop.ts';
import { onStage, type Stage } from '../deliverers/stage.ts';
import type { PartSetting } from '../part.ts';
import { program } from '../programs.ts';
import { waitUntilReady } from '../workloads.ts';

const hookRequests = ({ cluster }: Stage): readonly string[] =>
  readAuditLog(cluster.auditLog)
    .filter(({ user, resource, status }) => user === 'deploy-job' && resource === 'jobs' && status < 300)
    .map(({ verb }) => verb);

async function install(stage: Stage): Promise<void> {
  await stage.check('an installation without an approval is denied at its first hook', async () => {
    const output = await expectExit(stage, 'helm upgrade --install web deploy/chart', 1);
    expectParts('helm', output, ['delivery.candidates', 'batch/Job/shop/web-migrate']);
    expectSame('denials', stage.denials(), ['deploy-job patch jobs/web-migrate']);
  });
  await stage.check(
    'without an approval, --create-namespace is denied, although the namespace exists',
    async () => {
      const output = await expectExit(stage, 'helm install other deploy/chart --create-namespace', 1);
      expectParts('helm', output, ['delivery.candidates', '/Namespace//shop']);
      expectSame('denials', stage.denials(), ['deploy-job patch namespaces/shop']);
    },
  );
  await stage.check('the approved chart is installed, and its hook runs and is deleted', async () => {
    await stage.script.run('release', stage.terminal);
    await waitUntilReady(stage.cluster.access, WEB, 2);
    expectSame('settings', await settingsOf(stage, 'web'), ['Hello', 'Sale']);
    expectSame('requests for the hook', hookRequests(stage), ['patch', 'delete']);
    expectSame('denials', stage.denials(), []);
  });
  await stage.check('a user who is no deliverer cannot use Helm, even for the approved chart', async () => {
    const { kubeconfig } = stage.cluster.person('alice');
    const output = await expectExit(stage, `helm upgrade web deploy/chart --kubeconfig ${kubeconfig}`, 1);
    expectParts('helm', output, ['is not listed as a deliverer that uses Helm']);
    expectSame('denials', stage.denials(), ['alice create secrets/sh.helm.release.v1.web.v3']);
  });
  await stage.check('another value is denied with both values, and Helm restores the release', async () => {
    const command = 'helm upgrade web deploy/chart --set greeting=Bye --rollback-on-failure';
    const output = await expectExit(stage, command, 1);
    expectParts('helm', output, ['/data/GREETING', 'approved "Hello", given "Bye"', 'has been rolled back']);
    expectSame('settings', await settingsOf(stage, 'web'), ['Hello', 'Sale']);
    expectSame('denials', stage.denials(), ['deploy-job patch configmaps/web']);
  });
}

async function upgrade(stage: Stage): Promise<void> {
  await stage.check('an approved upgrade changes the image and drops an object', async () => {
    stage.edit(VALUES, 'sha256:6', 'sha256:7');
    stage.edit(VALUES, 'Hello', 'Welcome');
    stage.edit(VALUES, 'banner: Sale', 'banner: ""');
    stage.repository.push();
    await stage.script.run('release', stage.terminal);
    await waitUntilReady(stage.cluster.access, WEB, 2);
    expectSame('settings', await settingsOf(stage, 'web'), ['Welcome', undefined]);
    expectSame('denials', stage.denials(), []);
  });
  await stage.check('helm rollback returns to the earlier set without a new approval', async () => {
    const [output = ''] = await stage.script.run('rollback', stage.terminal);
    await waitUntilReady(stage.cluster.access, WEB, 2);
    expectParts('helm', output, ['this change rolls back from set']);
    expectSame('settings', await settingsOf(stage, 'web'), ['Hello', 'Sale']);
    expectSame('denials', stage.denials(), []);
  });
  await stage.check(
    'the newer set may be applied again, but helm upgrade to the older one is denied',
    async () => {
      await expectExit(stage, 'helm upgrade web deploy/chart', 0);
      const output = await expectExit(
        stage,
        'git checkout -q HEAD~ deploy && helm upgrade web deploy/chart',
        1,
      );
      expectParts('helm', output, ['superseded it', 'countersign rollback']);
      expectSame('settings', await settingsOf(stage, 'web'), ['Welcome', undefined]);
      expectSame('denials', stage.denials(), ['deploy-job patch jobs/web-migrate']);
      await expectExit(stage, 'helm rollback web', 0);
    },
  );
}

async function uninstall(stage: Stage): Promise<void> {
  await stage.check('helm uninstall without an approval deletes nothing', async () => {
    await expectExit(stage, 'helm uninstall web', 1);
    expectParts('status', await expectExit(stage, 'helm status web', 0), ['STATUS: uninstalling']);
    const kinds = ['configmaps', 'deployments', 'services'];
    expectSame(
      'denials',
      stage.denials(),
      kinds.map((kind) => `deploy-job delete ${kind}/web`),
    );
    expectParts('status', await expectExit(stage, 'helm rollback web && helm status web', 0), [
      'STATUS: deployed',
    ]);
  });
  await stage.check('an approved uninstall deletes the objects and the release', async () => {
    await stage.script.run('uninstall', stage.terminal);
    expectSame('settings', await settingsOf(stage, 'web'), [undefined, undefined]);
    expectSame('Secrets', await list(stage.cluster.access, '/api/v1/namespaces/shop/secrets'), []);
    // The audit log does not mark the dry run of a deletion.
    expectDenialsOnlyTo(stage, 'deploy-job');
  });
}

async function withHelm3(stage: Stage): Promise<void> {
  const helm = (command: string, code = 0): Promise<string> =>
    expectExit(stage, `${program('helm3')} ${command}`, code);
  const chart = [join(stage.repository.work, 'deploy/chart'), '--release', 'api'];
  await stage.check('Helm 3 installs the approved chart, and nothing else', async () => {
    const { bundle } = await stage.release('api', chart);
    await helm('install api deploy/chart');
    await stage.waitUntilApplied(bundle);
    expectParts('helm', await helm('upgrade api deploy/chart --set replicas=5 --atomic', 1), [
      'approved 2, given 5',
    ]);
    expectSame('denials', stage.denials(), ['deploy-job patch deployments/api']);
  });
  await stage.check('Helm 3 applies a set that only drops an object, and rolls it back', async () => {
    const { bundle } = await stage.release('api', [...chart, '--set', 'banner=']);
    await helm('upgrade api deploy/chart --set banner=');
    await stage.waitUntilApplied(bundle);
    expectSame('after the upgrade', await settingsOf(stage, 'api'), ['Hello', undefined]);
    await helm('rollback api');
    expectSame('after the rollback', await settingsOf(stage, 'api'), ['Hello', 'Sale']);
    expectSame('denials', stage.denials(), []);
  });
  await stage.check('Helm 3 uninstalls after an approval', async () => {
    await helm('get manifest api > gone.yaml');
    const { bundle } = await stage.release('api', ['--delete', join(stage.repository.work, 'gone.yaml')]);
    await helm('uninstall api');
    await stage.waitUntilApplied(bundle);
    expectSame('settings', await settingsOf(stage, 'api'), [undefined, undefined]);
    expectSame('denials', stage.denials(), []);
  });
}

export function run(setting: PartSetting): Promise<void> {
  return onStage(setting, 'reference/delivery.md#helm-without-deploy', async (stage) => {
    for (const act of [install, upgrade, uninstall, withHelm3, ordinaryCharts]) await act(stage);
  });
}
