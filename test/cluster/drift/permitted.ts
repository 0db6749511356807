// SPDX-License-Identifier: Apache-2.0
// Makes each change that admission permits without an approval. None is drift: gaps.ts lists all drift that the server has signed since.
import { field, list, must } from '../api.ts';
import { IMAGE, template } from '../healing/objects.ts';
import { allowed } from '../healing/scene.ts';
import { waitUntilReady } from '../workloads.ts';
import {
  configMap,
  custom,
  DEPLOYMENTS,
  deployment,
  GROUP,
  objectOf,
  SHOP,
  service,
  WEBHOOKS,
  webhookConfiguration,
} from './objects.ts';
import { becomes, type Stage } from './stage.ts';
import { latestAbout } from './statements.ts';

const CLAIM = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const SCALED = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'api' };

const shopWith = (image: string): readonly object[] => [
  JSON.parse(JSON.stringify(deployment('web', 2)).replace(IMAGE, image)),
  ...[deployment('api'), service('web'), configMap('settings'), configMap('spare'), custom('Widget', 'blue')],
  objectOf('autoscaling/v2', 'HorizontalPodAutoscaler', 'api', {
    spec: { scaleTargetRef: SCALED, minReplicas: 3, maxReplicas: 3 },
  }),
  objectOf('v1', 'PersistentVolumeClaim', 'files', { spec: CLAIM }),
  objectOf('apps/v1', 'StatefulSet', 'db', {
    spec: {
      selector: { matchLabels: { app: 'db' } },
      template: template('db', []),
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: CLAIM }],
    },
  }),
  ...[
    webhookConfiguration('Mutating', 'mesh'),
    webhookConfiguration('Validating', 'prices'),
    webhookConfiguration('Validating', 'stock'),
  ],
];

/** Sets the `caBundle` of a webhook configuration, as a field manager with the user's name. */
export async function injectCa({ cluster }: Stage, user: string, configuration: string): Promise<void> {
  const path = `${WEBHOOKS}/${configuration}?fieldManager=${user}`;
  const stored = JSON.stringify(await must(cluster.access, 'GET', path));
  const caBundle = `"clientConfig":{"caBundle":"${btoa(cluster.access.ca)}",`;
  await must(cluster.person(user), 'PUT', path, JSON.parse(stored.replace('"clientConfig":{', caBundle)));
}

export async function permittedChanges(stage: Stage): Promise<void> {
  const { cluster, check, release, apply, signs } = stage;
  const { access, person } = cluster;
  const rolledOut = (name: string, replicas: number): Promise<void> =>
    waitUntilReady(access, { kind: 'Deployment', namespace: 'shop', name }, replicas);
  await check('a set is ready after a rollout, with an autoscaled workload and bound claims', async () => {
    for (const image of [IMAGE, IMAGE.replace(/a$/, 'b')]) {
      const set = await release('shop', shopWith(image));
      // A second apply of the autoscaled Deployment would reset its replicas.
      await apply(image === IMAGE ? shopWith(image) : shopWith(image).slice(0, 1));
      await signs('the set is ready', (all) => latestAbout(all, set)?.readyAt !== undefined, true);
    }
    await rolledOut('api', 3);
    const phases = async (): Promise<unknown> =>
      (await list(access, `${SHOP}/persistentvolumeclaims`)).map((one) => field(one, 'status', 'phase'));
    await becomes('claims', phases, ['Bound', 'Bound']);
  });
  await check(
    'admission permits a mutation, the marks of a deliverer, a restart, and the writes of declared operators',
    async () => {
      const uid = field(
        await must(access, 'GET', `/apis/${GROUP}/v1/namespaces/shop/widgets/blue`),
        'metadata',
        'uid',
      );
      const ownerReferences = [{ apiVersion: `${GROUP}/v1`, kind: 'Widget', name: 'blue', uid }];
      const labels = { 'kustomize.toolkit.fluxcd.io/name': 'shop' };
      await Promise.all([
        must(person('alice'), 'PATCH', `${SHOP}/configmaps/spare`, {
          metadata: { annotations: { 'mesh.example/seen': 'yes' } },
        }),
        must(person('flux'), 'PATCH', `${SHOP}/configmaps/settings`, { metadata: { labels } }),
        allowed(person('alice'), 'shop', ['rollout', 'restart', 'deployment/web', 'statefulset/db']),
        must(person('tuner'), 'PATCH', `${DEPLOYMENTS}/api`, { spec: { minReadySeconds: 1 } }),
        must(person('maker'), 'POST', `${SHOP}/configmaps`, {
          metadata: { name: 'of-blue', ownerReferences },
        }),
        must(person('router'), 'PATCH', `${SHOP}/services/web`, { spec: { selector: { track: 'canary' } } }),
        must(person('router'), 'POST', `${SHOP}/services`, service('canary')),
        injectCa(stage, 'injector', 'mutatingwebhookconfigurations/mesh'),
      ]);
      await rolledOut('web', 2);
    },
  );
}
