// SPDX-License-Identifier: Apache-2.0
// The real controllers of Kubernetes work in a protected namespace. Requests that only look like theirs are denied.
import { call, field, list, must } from '../api.ts';
import { expectSame } from '../checks/tally.ts';
import { IMAGE } from '../healing/objects.ts';
import { apply, PATIENCE, predicatesOf, waitForRecord } from '../healing/scene.ts';
import { waitFor } from '../process.ts';
import { type Workload, waitUntilReady } from '../workloads.ts';
import { NEXT_IMAGE, templateOf, workloadOf } from './objects.ts';
import { denied, ownedBy, PLAYED, replacePod, type Stage } from './stage.ts';

const APPS = '/apis/apps/v1/namespaces/shop';
const CORE = '/api/v1/namespaces/shop';
const CREATE = ['create', '-f', '-'];

export async function derivedWrites({ cluster, scene, tally }: Stage): Promise<void> {
  const { access } = cluster;
  const ready = (kind: Workload['kind'], name: string, replicas?: number): Promise<void> =>
    waitUntilReady(access, { kind, namespace: 'shop', name }, replicas);
  const derivedFrom = (made: string, owner: string): Promise<unknown> =>
    waitForRecord(
      scene.settings.state,
      made,
      (one) =>
        field(one, 'verdict') === 'allow' &&
        field(one, 'actor', 'class') === 'controller' &&
        String(field(one, 'actor', 'owner')).startsWith(owner),
    );
  // A missed run starts at once, so the check does not wait for the next minute.
  await must(access, 'PATCH', '/apis/batch/v1/namespaces/shop/cronjobs/nightly/status', {
    status: { lastScheduleTime: new Date(Date.now() - 120_000).toISOString().replace(/\.\d+/, '') },
  });
  await tally.check(
    'an approved Deployment gets its ReplicaSet and its pods, and their records name the owners',
    async () => {
      await ready('Deployment', 'web', 2);
      await derivedFrom('apps/ReplicaSet/shop/web-', 'apps/Deployment/shop/web');
      await derivedFrom('/Pod/shop/web-', 'apps/ReplicaSet/shop/web-');
      return undefined;
    },
  );
  await tally.check(
    'a StatefulSet, an ephemeral volume and a DaemonSet get their claims, volumes and pods',
    async () => {
      await Promise.all([
        ready('StatefulSet', 'db'),
        ready('Deployment', 'scratch'),
        ready('DaemonSet', 'agent'),
      ]);
      await derivedFrom('/PersistentVolumeClaim/shop/data-db-0', 'apps/StatefulSet/shop/db');
      await derivedFrom('/PersistentVolumeClaim/shop/scratch-', '/Pod/shop/scratch-');
      return undefined;
    },
  );
  await tally.check('a CronJob gets its Job and its pod', async () => {
    await derivedFrom('batch/Job/shop/nightly-', 'batch/CronJob/shop/nightly');
    await derivedFrom('/Pod/shop/nightly-', 'batch/Job/shop/nightly-');
    return undefined;
  });
  await tally.check(
    'a Service gets its IPAddress and its endpoints, and the Secret of a token is filled',
    async () => {
      const address = field(await must(access, 'GET', `${CORE}/services/web`), 'spec', 'clusterIP');
      await must(access, 'GET', `/apis/networking.k8s.io/v1/ipaddresses/${address}`);
      const at = (path: string, ...keys: string[]): Promise<unknown> =>
        waitFor(
          `${path} has ${keys.join('.')}`,
          async () => field((await call(access, 'GET', path)).body, ...keys),
          PATIENCE,
        );
      await Promise.all([
        at(`${CORE}/endpoints/web`, 'subsets'),
        at(`${CORE}/secrets/token`, 'data', 'token'),
      ]);
      return undefined;
    },
  );
  await tally.check(
    'the autoscaler scales a Deployment, and the approved one can be applied again',
    async () => {
      await ready('Deployment', 'api', 3);
      await apply(cluster.person('alice'), 'shop', workloadOf('Deployment', 'api', { replicas: 1 }));
      await ready('Deployment', 'api', 3);
      return undefined;
    },
  );
  await tally.check('a Deployment from before the protection still replaces its pod', async () => {
    await replacePod(access, 'legacy');
    return undefined;
  });
}

export async function earlierRevision({ cluster: { access }, tally }: Stage): Promise<void> {
  await tally.check('a partitioned StatefulSet replaces its pod in the earlier revision', async () => {
    const isRolling = async (): Promise<true | undefined> => {
      const status = field(await must(access, 'GET', `${APPS}/statefulsets/db`), 'status');
      return field(status, 'updateRevision') !== field(status, 'currentRevision') || undefined;
    };
    await waitFor('the StatefulSet has a new revision', isRolling, PATIENCE);
    expectSame('image', field(await replacePod(access, 'db'), 'spec', 'containers', 0, 'image'), IMAGE);
    return undefined;
  });
}

export async function forgedWrites({ cluster, tally }: Stage): Promise<void> {
  const { access, person } = cluster;
  const [stored] = await list(access, `${APPS}/replicasets?labelSelector=app%3Dapi`);
  const ofSet = await ownedBy(access, `${APPS}/replicasets/${field(stored, 'metadata', 'name')}`);
  const podOf = (template: unknown): object => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'forged', labels: field(template, 'metadata', 'labels'), ...ofSet },
    spec: field(template, 'spec'),
  });
  const exact = field(stored, 'spec', 'template');
  await tally.check(
    "a ReplicaSet with a changed template is denied, also from the controller's user",
    async () => {
      const metadata = { name: 'forged', ...(await ownedBy(access, `${APPS}/deployments/api`)) };
      const forged = {
        ...workloadOf('ReplicaSet', 'api', { template: templateOf('api', NEXT_IMAGE) }),
        metadata,
      };
      const parts = [
        'delivery.derived',
        'the template of Deployment "api" has',
        '/spec/template/spec/containers/0/image',
      ];
      return denied(person(PLAYED.deploymentController), CREATE, parts, forged);
    },
  );
  await tally.check("a pod with a changed template is denied, also from the controller's user", () =>
    denied(
      person(PLAYED.replicaSetController),
      CREATE,
      ['delivery.derived', 'the template of ReplicaSet', '/spec/containers/0/image'],
      podOf(JSON.parse(JSON.stringify(exact).replace(IMAGE, NEXT_IMAGE))),
    ),
  );
  await tally.check(
    "a person's pod with a forged owner needs a record, although it has the exact template",
    () => denied(person('alice'), CREATE, ['delivery.candidates'], podOf(exact)),
  );
}

export async function noWrongDenial({ scene, tally }: Stage): Promise<void> {
  await tally.check('no write of the real controllers was denied', async () => {
    const all = await predicatesOf(scene.settings.state, '');
    const own = all.filter(
      (one) =>
        field(one, 'actor', 'type') === 'controller' &&
        !String(field(one, 'set', 'objects', 0, 'id')).endsWith('/forged'),
    );
    const wrong = own.filter((one) => field(one, 'verdict') !== 'allow');
    expectSame(
      'denials',
      wrong.map((one) => [field(one, 'actor', 'id'), field(one, 'findings')]),
      [],
    );
    expectSame('more than 20 writes', own.length > 20, true);
    return `${own.length} writes`;
  });
}
