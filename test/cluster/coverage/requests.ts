// SPDX-License-Identifier: Apache-2.0
// Which requests a real API server sends for protected environments, and that it sends none twice.
import type { Environment } from '../../../engine/config/project.ts';
import { type Access, call, kubectl, must } from '../api.ts';
import { expectSame, type Tally } from '../checks/tally.ts';
import type { Listener } from './listener.ts';
import { create, DEPLOYMENT_SPEC, live, POD_SPEC, type Sample, sample } from './objects.ts';

export interface Routing {
  readonly admin: Access;
  readonly listener: Listener;
  readonly tally: Tally;
}

const guarded = (more: Partial<Environment>): Environment => ({
  name: 'production',
  tier: 'production',
  require: ['policy', 'record'],
  ...more,
});
const open = (more: Partial<Environment>): Environment => ({ name: 'testing', tier: 'testing', ...more });
const all = (resource: string): readonly string[] =>
  ['CREATE', 'UPDATE', 'DELETE'].map((one) => `${one} ${resource}`);
const writes = (resource: string): readonly string[] => all(resource).slice(0, 2);

const NAMESPACES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  shop: { tier: 'test' },
  'shop-eu': {},
  'shop-test-1': { tier: 'live' },
  labelled: { tier: 'live' },
  trial: { tier: 'test', team: 'a' },
  half: { tier: 'test' },
  listed: {},
};

export async function createNamespaces(admin: Access): Promise<void> {
  for (const [name, labels] of Object.entries(NAMESPACES))
    await must(admin, 'POST', '/api/v1/namespaces', { metadata: { name, labels } });
}

export async function kinds({ admin, listener, tally }: Routing): Promise<void> {
  const sent = (one: Sample) => listener.during(() => live(admin, one));
  const inside = async (namespace: string) => [
    ...(await sent(sample('v1', 'ConfigMap', namespace))),
    ...(await sent(
      sample('v1', 'Secret', namespace, { metadata: { labels: { 'countersign.dev/off': 'true' } } }),
    )),
    ...(await sent(sample('shop.example/v1', 'Widget', namespace))),
    ...(await listener.during(async () => {
      const path = await create(admin, sample('apps/v1', 'Deployment', namespace, { spec: DEPLOYMENT_SPEC }));
      await must(admin, 'PATCH', `${path}/scale`, { spec: { replicas: 3 } });
      await must(admin, 'PATCH', `${path}/status`, { status: { replicas: 3 } });
    })),
  ];
  const outside = async () => [
    ...(await sent(sample('rbac.authorization.k8s.io/v1', 'ClusterRole', undefined))),
    ...(await sent(sample('storage.k8s.io/v1', 'StorageClass', undefined, { provisioner: 'a.example/b' }))),
    ...(await sent(sample('shop.example/v1', 'Approved', undefined))),
    ...(await sent(sample('shop.example/v1', 'Approved', undefined, { metadata: { name: 'named' } }))),
    ...(await sent(sample('shop.example/v1', 'Machine', undefined))),
    ...(await sent(sample('v1', 'Node', undefined))),
  ];
  await listener.use({ environments: [guarded({ namespaces: ['shop'] }), open({ clusterScoped: true })] });
  await tally.check(
    'a protected namespace sends Secrets, custom kinds, deletions and scaling, each once',
    async () =>
      void expectSame('requests', await inside('shop'), [
        ...all('configmaps'),
        ...all('secrets'),
        ...all('widgets'),
        'CREATE deployments',
        'UPDATE deployments/scale',
      ]),
  );
  await tally.check(
    'other namespaces and objects without a namespace send only what rules evaluate or a set names',
    async () =>
      void expectSame(
        'requests',
        [await inside('trial'), await inside('countersign'), await outside()],
        [
          [...writes('configmaps'), 'CREATE deployments'],
          [],
          [...writes('clusterroles'), ...all('approveds')],
        ],
      ),
  );
  await listener.use({ environments: [guarded({ namespaces: ['shop'], clusterScoped: true })] });
  await tally.check(
    'a protected clusterScoped environment sends built-in kinds and named objects, but no nodes',
    async () =>
      void expectSame('requests', await outside(), [
        ...all('clusterroles'),
        ...all('storageclasses'),
        ...all('approveds'),
      ]),
  );
}

export async function recovery({ admin, listener, tally }: Routing): Promise<void> {
  const owned = (controller: boolean): Sample =>
    sample('v1', 'Pod', 'shop', {
      metadata: {
        ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'a', controller }],
      },
      spec: POD_SPEC,
    });
  const deleted = async (one: Sample, ...as: readonly string[]) => {
    const path = await create(admin, one);
    return listener.during(async () => {
      const { code, stderr } = await kubectl(admin, [
        'delete',
        '--raw',
        path,
        ...as.map((user) => `--as=${user}`),
        ...(as.length > 0 ? ['--as-group=system:masters'] : []),
      ]);
      expectSame(stderr, code, 0);
    });
  };
  await tally.check(
    'leases, events, evictions and the end of a deletion never reach the webhook',
    async () => {
      const pod = await create(
        admin,
        sample('v1', 'Pod', 'shop', { metadata: { name: 'evicted' }, spec: POD_SPEC }),
      );
      const held = await create(
        admin,
        sample('v1', 'Secret', 'shop', { metadata: { finalizers: ['a.example/b'] } }),
      );
      await must(admin, 'DELETE', held);
      const seen = await listener.during(async () => {
        await live(admin, sample('coordination.k8s.io/v1', 'Lease', 'shop'));
        await live(admin, sample('v1', 'Event', 'shop', { involvedObject: { namespace: 'shop' } }));
        await live(admin, sample('cilium.io/v1', 'CiliumEndpoint', 'shop'));
        await must(admin, 'POST', `${pod}/eviction`, {
          apiVersion: 'policy/v1',
          kind: 'Eviction',
          metadata: { name: 'evicted' },
        });
        await must(admin, 'DELETE', held);
        await must(admin, 'PATCH', held, { metadata: { finalizers: null } });
      });
      expectSame('requests', [seen, (await call(admin, 'GET', held)).status], [[], 404]);
      return undefined;
    },
  );
  await tally.check(
    'deletions pass only for pods with a controller and for the controllers of Kubernetes',
    async () => {
      const secret = sample('v1', 'Secret', 'shop', { metadata: owned(true).body.metadata });
      const seen = [
        await deleted(owned(true)),
        await deleted(owned(false)),
        await deleted(secret),
        await deleted(secret, 'system:serviceaccount:kube-system:generic-garbage-collector'),
        await deleted(secret, 'system:serviceaccount:shop:generic-garbage-collector'),
      ];
      expectSame('requests', seen, [[], ['DELETE pods'], ['DELETE secrets'], [], ['DELETE secrets']]);
      return undefined;
    },
  );
}

export async function argo({ admin, listener, tally }: Routing): Promise<void> {
  const syncs = async (home: string, namespace: string) => {
    const path = await create(
      admin,
      sample('argoproj.io/v1', 'Application', home, { spec: { destination: { namespace } } }),
    );
    const patch = (body: object) => listener.during(() => must(admin, 'PATCH', path, body));
    return [
      await patch({ operation: { sync: { revision: 'a' } } }),
      await patch({ status: { phase: 'Running' } }),
    ].map(({ length }) => length);
  };
  await tally.check(
    'a sync into a protected namespace arrives once, wherever its Application is',
    async () => {
      const seen = [
        await syncs('countersign', 'shop'),
        await syncs('trial', 'shop'),
        await syncs('shop', 'shop'),
        await syncs('countersign', 'trial'),
        await syncs('countersign', 'countersign'),
      ];
      expectSame('requests', seen, [
        [1, 0],
        [1, 0],
        [1, 0],
        [0, 0],
        [0, 0],
      ]);
      return undefined;
    },
  );
  await tally.check('the status of a Rollout arrives only for a promotion', async () => {
    const path = await create(admin, sample('argoproj.io/v1', 'Rollout', 'shop'));
    const patch = (status: object) =>
      listener.during(() => must(admin, 'PATCH', `${path}/status`, { status }));
    expectSame(
      'requests',
      [await patch({ replicas: 2 }), await patch({ promoteFull: true })],
      [[], ['UPDATE rollouts/status']],
    );
    return undefined;
  });
}

export async function places({ admin, listener, tally }: Routing): Promise<void> {
  /** A namespace that sends a request twice is listed twice. */
  const sending = async (): Promise<readonly string[]> => {
    const names: string[] = [];
    for (const name of [...Object.keys(NAMESPACES), 'kube-system']) {
      const seen = await listener.during(() => create(admin, sample('v1', 'Secret', name)));
      names.push(...seen.map(() => name));
    }
    return names;
  };
  const namespacesFrom = { configMap: { namespace: 'countersign', name: 'list' } };
  await tally.check(
    'patterns, lists and selectors protect the namespaces that the server gives to the environment',
    async () => {
      const environments = [
        guarded({
          namespaces: ['shop', 'shop-*'],
          namespaceSelector: { matchLabels: { tier: 'live' } },
          namespacesFrom,
        }),
        open({ namespaces: ['shop-test-*'] }),
      ];
      await listener.use({ environments }, new Map([['production', ['listed', 'labelled', 'shop-test-1']]]));
      expectSame('with a list', await sending(), ['shop', 'shop-eu', 'labelled', 'listed']);
      await listener.use({ environments }, new Map([['production', []]]));
      expectSame('with an empty list', await sending(), ['shop', 'shop-eu', 'labelled']);
      return undefined;
    },
  );
  await tally.check(
    'each change of a protected Namespace arrives once, also with a generated name',
    async () => {
      const patch = (name: string, labels: object) =>
        listener.during(() => must(admin, 'PATCH', `/api/v1/namespaces/${name}`, { metadata: { labels } }));
      const seen = [
        await listener.during(() =>
          must(admin, 'POST', '/api/v1/namespaces', { metadata: { generateName: 'shop-x' } }),
        ),
        await patch('labelled', { other: 'a' }),
        await patch('shop-eu', { tier: 'live' }),
        await patch('trial', { other: 'a' }),
        await listener.during(() => must(admin, 'DELETE', '/api/v1/namespaces/labelled?dryRun=All')),
      ];
      expectSame('requests', seen, [
        ['CREATE namespaces'],
        ['UPDATE namespaces'],
        ['UPDATE namespaces'],
        [],
        ['DELETE namespaces'],
      ]);
      return undefined;
    },
  );
  await tally.check('the pattern * protects every namespace that no other environment takes', async () => {
    const others = open({
      namespaces: ['shop-*'],
      namespaceSelector: { matchLabels: { tier: 'test', team: 'a' } },
    });
    await listener.use({ environments: [guarded({ namespaces: ['*'] }), others] });
    expectSame('namespaces', await sending(), ['shop', 'labelled', 'half', 'listed']);
    return undefined;
  });
}
