// SPDX-License-Identifier: Apache-2.0
// A server records each time in which its configuration was not whole, and replaces pods while its database is down.
import { serviceAccount } from '../accounts.ts';
import { elements, field, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { template } from '../healing/objects.ts';
import { annotate, CONFIGURATION, until } from '../registration/scene.ts';
import type { Guarding } from './guarding.ts';

const CONTROLLER = 'system:serviceaccount:kube-system:replicaset-controller';

/** The causes of the gaps that have ended. A slow repair may add a statement without an end. */
const gapsIn = async ({ recorded }: Guarding, hasEnded = true): Promise<readonly unknown[]> =>
  (await recorded('--type', 'coverage-gap', '--env', 'production'))
    .filter((gap) => (field(gap, 'to') !== undefined) === hasEnded)
    .map((gap) => field(gap, 'cause'));

async function untilGaps(scene: Guarding, wanted: readonly string[]): Promise<undefined> {
  await until(
    `the ledger has ${wanted.length} gaps`,
    async () => (await gapsIn(scene)).length >= wanted.length,
  );
  return void expectSame('gaps', await gapsIn(scene), wanted);
}

/** Changes the webhook that gets the Secrets and deletions. */
async function alter({ admin }: Guarding, change: object): Promise<void> {
  const webhooks = elements(await must(admin, 'GET', CONFIGURATION), 'webhooks');
  await must(admin, 'PATCH', CONFIGURATION, {
    webhooks: webhooks.map((one, index) => (index === 1 ? { ...Object(one), ...change } : one)),
  });
}

const doctor = async ({ office, admin }: Guarding): Promise<string> =>
  office.must('doctor', '--kubeconfig', admin.kubeconfig).catch(String);

export async function gaps(scene: Guarding): Promise<void> {
  const { admin, tally, metrics } = scene;
  await tally.check('an installation has no gap, and doctor accepts its configuration', async () => {
    expectSame('gaps', await scene.recorded('--type', 'coverage-gap'), []);
    expectParts('doctor', await doctor(scene), [
      'the rules and match conditions are current',
      'protected environments also send their deletions',
    ]);
    return undefined;
  });
  await tally.check('an altered configuration is repaired, and the gap is in the ledger', async () => {
    await alter(scene, { objectSelector: { matchLabels: { never: 'true' } } });
    return untilGaps(scene, ['altered']);
  });
  await tally.check(
    'a webhook that is switched off is a gap at once, which ends when it is on again',
    async () => {
      await annotate(admin, 'off', 'incident');
      await until('the gap is in the ledger', async () => (await gapsIn(scene, false)).includes('off'));
      expectParts('while off', await metrics(), ['countersign_coverage_gap_open 1']);
      await annotate(admin, 'off', null);
      await untilGaps(scene, ['altered', 'off']);
      expectParts('afterwards', await metrics(), [
        'countersign_coverage_gap_open 0',
        'countersign_coverage_gap_timestamp_seconds{cause="off"}',
      ]);
      return undefined;
    },
  );
}

export async function outage(scene: Guarding): Promise<void> {
  const { admin, tally, office, postgres } = scene;
  const spec = { selector: { matchLabels: { app: 'web' } }, template: template('web', []) };
  const replicaSet = {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    metadata: { name: 'web', namespace: 'shop' },
    spec,
  };
  const absent = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'absent', namespace: 'shop' } };
  const approved = await office.approve([replicaSet, absent]);
  await office.must('publish', approved.bundle);
  await until('the server knows the set', () => scene.log().includes(`"record":"${approved.record}"`));
  const stored = await must(admin, 'POST', '/apis/apps/v1/namespaces/shop/replicasets', replicaSet);
  const owner = {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    name: 'web',
    uid: field(stored, 'metadata', 'uid'),
    controller: true,
  };
  const controller = await serviceAccount(admin, 'kube-system', 'replicaset-controller');
  const replace = (name: string) =>
    must(controller, 'POST', '/api/v1/namespaces/shop/pods', {
      ...spec.template,
      metadata: { name, labels: { app: 'web' }, ownerReferences: [owner] },
    });

  await tally.check('a set with a missing object counts as incomplete', () =>
    until('the gauge is 1', async () =>
      (await scene.metrics()).includes('countersign_incomplete_sets{environment="production"} 1'),
    ),
  );
  await tally.check(
    'with the database down, pods are replaced before and after a restart of the server',
    async () => {
      await postgres.crash();
      await replace('web-1');
      await scene.stop();
      await alter(scene, { failurePolicy: 'Ignore' });
      expectParts('doctor', await doctor(scene), [
        '"protected.admit.countersign.dev" differs in failurePolicy',
      ]);
      await scene.start();
      await replace('web-2');
      return undefined;
    },
  );
  await tally.check(
    'afterwards the ledger has their records in order, and the time in which failures were ignored',
    async () => {
      await postgres.start();
      await untilGaps(scene, ['altered', 'off', 'failures-ignored']);
      const pods = async () =>
        (await scene.recorded('--actor', CONTROLLER)).map((one) => field(one, 'set', 'objects', 0, 'id'));
      await until('both pods are recorded', async () => (await pods()).length >= 2);
      return void expectSame('records', await pods(), ['/Pod/shop/web-1', '/Pod/shop/web-2']);
    },
  );
  await tally.check(
    'the rights of the chart were enough',
    async () => void expectSame('refusals', scene.log().match(/.*CLUSTER_REFUSED.*/g), null),
  );
}
