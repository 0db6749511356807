// SPDX-License-Identifier: Apache-2.0
// Drift: stored objects that differ from the sets in force.
import { describe, expect, it } from '@jest/globals';
import { forgetDeleted } from '../../../engine/delivery/drift/index.ts';
import { DRIFT_TYPE } from '../../../engine/delivery/drift/predicates.ts';
import type { JsonObject } from '../../../engine/manifest/index.ts';
import { config, job, POLICY, web } from './things.ts';
import { openWorld, type Thing, type World, type WorldOptions } from './world.ts';

const WEB = 'apps/Deployment/shop/web';
const CHANGED = 'changed /ConfigMap/shop/a /data/value';

/** A world in which these objects are approved, stored and complete. */
async function withSet(objects: readonly Thing[], options: WorldOptions = {}): Promise<World> {
  const world = await openWorld({ readsCluster: true, ...options });
  await world.deploy(objects);
  expect(await world.drift()).toEqual([]);
  return world;
}

const thing = (apiVersion: string, kind: string, metadata: Thing['metadata'], spec: JsonObject): Thing => ({
  ...{ apiVersion, kind, spec },
  metadata: { namespace: 'shop', ...metadata },
});
const ownedBy = (apiVersion: string, kind: string, name: string): JsonObject => ({
  ownerReferences: [{ apiVersion, kind, name, uid: name, controller: true }],
});
const AUTOSCALER = thing(
  'autoscaling/v2',
  'HorizontalPodAutoscaler',
  { name: 'web' },
  {
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
    maxReplicas: 9,
  },
);
const scaled = (replicas: number): Thing => web('1', { spec: { replicas } });

describe('drift', () => {
  it('is signed once when it begins and once when it ends, also across a restart', async () => {
    const world = await withSet([config('a'), POLICY]);
    const managedFields = [
      { manager: 'kubectl-edit', time: '2026-01-02T00:00:00Z' },
      { manager: 'helm', time: '2026-01-01T00:00:00Z' },
    ];
    await world.plant(config('a', '2', { managedFields }));
    await world.plant(config('b'));
    world.stored.delete('networking.k8s.io/v1/NetworkPolicy/closed');
    const found = [
      CHANGED,
      'unapproved /ConfigMap/shop/b',
      'missing networking.k8s.io/NetworkPolicy/shop/closed',
    ];
    expect(await world.drift()).toEqual(found);
    const restarted = await world.replica();
    expect(await restarted.drift()).toEqual(found);
    for (const approved of [config('a'), POLICY]) await restarted.apply(approved);
    world.stored.delete('v1/ConfigMap/b');
    expect(await restarted.drift()).toEqual([]);
    const signed = world.ledger
      .map((text) => JSON.parse(text))
      .filter((one) => one.predicateType === DRIFT_TYPE);
    expect(signed.map(({ predicate: { began, ended } }) => [began.length, ended.length])).toEqual([
      [3, 0],
      [0, 3],
    ]);
    expect(signed[0].predicate.began[0].manager).toBe('kubectl-edit');
  });

  it('names the manager of a scale, which has no time', async () => {
    const world = await withSet([scaled(1)]);
    const managedFields = [
      { manager: 'kubectl', subresource: 'scale' },
      { manager: 'helm', time: '2026-01-01T00:00:00Z' },
    ];
    await world.plant({ ...scaled(2), metadata: { ...scaled(2).metadata, managedFields } });
    await world.drift();
    const signed = world.ledger
      .map((text) => JSON.parse(text))
      .find((one) => one.predicateType === DRIFT_TYPE);
    expect(signed.predicate.began[0].manager).toBe('kubectl');
  });

  it('ends when the change is approved', async () => {
    const world = await withSet([config('a')]);
    await world.plant(config('a', '2'));
    expect(await world.drift()).toEqual([CHANGED]);
    await world.publish([config('a', '2')]);
    expect(await world.drift()).toEqual([]);
  });

  it('stays open while the object cannot be read', async () => {
    const world = await withSet([config('a')]);
    await world.plant(config('a', '2'));
    await world.drift();
    await world.plant(config('a'));
    world.forbidden.add('ConfigMap');
    expect(await world.drift()).toEqual([CHANGED]);
  });

  it('gives a deliverer time for the rest of a set, but not for other content', async () => {
    const world = await withSet([web('1'), config('a'), config('b'), POLICY]);
    await world.publish([web('2'), config('a', '2'), config('b', '2'), config('c')]);
    await world.apply(web('2'));
    await world.plant(config('b', '3'));
    expect(await world.drift()).toEqual(['changed /ConfigMap/shop/b /data/value']);
    world.pass(1);
    expect(await world.drift()).toEqual([
      CHANGED,
      'changed /ConfigMap/shop/b /data/value',
      'missing /ConfigMap/shop/c',
      'unapproved networking.k8s.io/NetworkPolicy/shop/closed',
    ]);
  });

  it('is not caused by allowed mutations, the marks of a deliverer, or an expired Job', async () => {
    const world = await withSet([config('a'), job()], { environment: { mutations: { labels: ['mesh/*'] } } });
    await world.plant(
      config('a', '1', { labels: { 'mesh/a': 'b', 'app.kubernetes.io/managed-by': 'Helm' } }),
    );
    world.stored.delete('batch/v1/Job/migrate');
    world.pass(1);
    expect(await world.drift()).toEqual([]);
  });

  it.each([
    ['without an autoscaler', [], [`changed ${WEB} /spec/replicas`]],
    ['with an autoscaler', [AUTOSCALER], []],
  ])('of the replicas is found %s', async (_what, others, expected) => {
    const world = await withSet([web(), ...others]);
    await world.plant(scaled(7));
    expect(await world.drift()).toEqual(expected);
  });

  it('names the person on call until the act is undone, even beside an autoscaler', async () => {
    const onCall = [{ users: ['ann'], may: ['scale' as const] }];
    const world = await withSet([web(), AUTOSCALER], { environment: { onCall } });
    await world.apply(scaled(0), { user: 'ann' });
    expect(await world.drift()).toEqual([`changed ${WEB} /spec/replicas ann on-call`]);
    await world.apply(scaled(2), { user: 'ann' });
    expect(await world.drift()).toEqual([]);
  });

  it('names the person who has broken the glass', async () => {
    const world = await withSet([config('a'), config('b')]);
    const asking = { user: 'ben', isForced: true };
    for (const changed of [config('a', '2'), config('c')]) await world.apply(changed, asking);
    await world.remove(config('b'), asking);
    expect(await world.drift()).toEqual(
      [CHANGED, 'missing /ConfigMap/shop/b', 'unapproved /ConfigMap/shop/c'].map(
        (one) => `${one} ben break-glass`,
      ),
    );
  });

  it('is not caused by a declared operator, but by others who write the same kind', async () => {
    const world = await withSet([config('a')], {
      project: { derived: [{ user: 'op', kinds: ['ConfigMap'] }] },
    });
    for (const written of [config('a', '2'), config('b')]) await world.apply(written, { user: 'op' });
    await world.apply(config('b', '9'), { user: 'op', isRefused: true });
    expect(await world.drift()).toEqual([]);
    for (const edited of [config('a', '3'), config('b', '3')]) await world.plant(edited);
    const found = [CHANGED, 'unapproved /ConfigMap/shop/b'];
    expect(await world.drift()).toEqual(found);
    await world.apply(config('a', '3', { labels: { a: 'b' } }), { user: 'op' });
    expect(await world.drift()).toEqual([`${CHANGED} /metadata/labels/a`, found[1]]);
  });

  it("is not caused by the binding of an operator's pod, which is forgotten once it is gone", async () => {
    const world = await withSet([config('a')], { project: { derived: [{ user: 'op', kinds: ['Pod'] }] } });
    const pod = (image: string, metadata: JsonObject = {}, spec: JsonObject = {}): Thing =>
      thing('v1', 'Pod', { name: 'task', ...metadata }, { containers: [{ name: 'a', image }], ...spec });
    const fieldsV1 = { 'f:metadata': { 'f:annotations': { 'f:cni/address': {} } } };
    const bound = {
      ...{ labels: { 'topology.kubernetes.io/zone': 'a' }, annotations: { 'cni/address': '10.0.0.1' } },
      managedFields: [{ manager: 'cni', subresource: 'status', fieldsV1 }],
    };
    const remembered = (): readonly string[] => {
      forgetDeleted(world.inspection());
      return [...world.inspection().situation.timeline.permitted.keys()];
    };
    await world.apply(pod('task:1'), { user: 'op' });
    await world.plant(pod('task:1', bound, { nodeName: 'node-1' }));
    world.pass(2);
    expect([remembered(), await world.drift()]).toEqual([['/Pod/shop/task'], []]);
    await world.plant(pod('task:2', bound, { nodeName: 'node-1' }));
    expect(await world.drift()).toEqual(['unapproved /Pod/shop/task']);
    world.stored.delete('v1/Pod/task');
    expect(remembered()).toEqual([]);
  });

  it.each([
    ['while it is rolled out', 0, []],
    [
      'that is updated, although no pod is available',
      1,
      ['changed /Pod/shop/web-0 /spec/containers/0/image'],
    ],
  ])('is evaluated in the pod of a StatefulSet %s', async (_when, updatedReplicas, expected) => {
    const set = { ...web('1'), kind: 'StatefulSet' };
    const world = await withSet([set]);
    const status = { observedGeneration: 1, replicas: 1, updatedReplicas };
    await world.plant({ ...set, metadata: { ...set.metadata, uid: 'web' }, status });
    const containers = [{ name: 'web', image: 'registry.example/web:2' }];
    await world.plant(
      thing('v1', 'Pod', { name: 'web-0', ...ownedBy('apps/v1', 'StatefulSet', 'web') }, { containers }),
    );
    expect(await world.drift()).toEqual(expected);
  });

  it('is found in a pod that differs from its owner, or has no owner that makes pods', async () => {
    const world = await withSet([web()]);
    const spec = (version: string) => ({
      containers: [{ name: 'web', image: `registry.example/web:${version}` }],
    });
    const pod = (name: string, version: string, owner: JsonObject) =>
      thing('v1', 'Pod', { name, ...owner }, spec(version));
    const replicaSet = ownedBy('apps/v1', 'ReplicaSet', 'web-1');
    for (const stored of [
      web('1', { metadata: { uid: 'web' } }),
      thing(
        'apps/v1',
        'ReplicaSet',
        { name: 'web-1', uid: 'web-1', ...ownedBy('apps/v1', 'Deployment', 'web') },
        {
          template: { spec: spec('1') },
        },
      ),
      pod('good', '1', replicaSet),
      pod('other-image', '2', replicaSet),
      pod('odd-owner', '1', ownedBy('apps/v1', 'Deployment', 'web')),
      pod('orphan', '1', ownedBy('apps/v1', 'ReplicaSet', 'gone')),
    ])
      await world.plant(stored);
    const [odd, other] = [
      'unapproved /Pod/shop/odd-owner',
      'changed /Pod/shop/other-image /spec/containers/0/image',
    ];
    expect(await world.drift()).toEqual([odd, other]);
    world.pass(0.1);
    expect(await world.drift()).toEqual([odd, 'unapproved /Pod/shop/orphan', other]);
  });

  it.each([
    ['its user', {}, 'cainjector', false],
    ['its user within its paths', { paths: ['/spec/hooks/*/caBundle'] }, 'cert-manager-cainjector', false],
    ['its stated manager', { manager: 'pilot' }, 'pilot', false],
    ['somebody else', {}, 'kubectl-edit', true],
    ['somebody else within its paths', { paths: ['/spec/hooks'] }, 'kubectl-edit', true],
    ['its user outside its paths', { paths: ['/spec/port'] }, 'cainjector', true],
    ['its user without its owner', { owner: 'example.com/Issuer' }, 'cainjector', true],
  ])(
    'is evaluated in a caBundle of the kind of an operator, written by %s',
    async (_by, entry, manager, isDrift) => {
      const guard = (first: JsonObject, metadata: JsonObject = {}): Thing =>
        thing(
          'example.com/v1',
          'Guard',
          { name: 'a', ...metadata },
          { hooks: [{ name: 'a', ...first }, { name: 'b' }] },
        );
      const user = 'system:serviceaccount:certificates:cert-manager-cainjector';
      const world = await withSet([guard({})], {
        project: { derived: [{ user, kinds: ['example.com/Guard'], ...entry }] },
      });
      const write = (by: string, name: string): JsonObject => ({
        ...{ manager: by, time: world.time.toISOString() },
        fieldsV1: { 'f:spec': { 'f:hooks': { [`k:{"name":"${name}"}`]: { 'f:caBundle': {} } } } },
      });
      // The operator's later write to another hook vouches for nothing.
      await world.plant(
        guard({ caBundle: 'AA==' }, { managedFields: [write(manager, 'a'), write('cainjector', 'b')] }),
      );
      expect(await world.drift()).toEqual(
        isDrift ? ['changed example.com/Guard/shop/a /spec/hooks/0/caBundle'] : [],
      );
    },
  );

  it('is not caused by a caBundle that is written while a hook runs, but by a later one', async () => {
    const service = (more: JsonObject, metadata: JsonObject = {}): Thing =>
      thing('example.com/v1', 'Guard', { name: 'a', ...metadata }, { port: 1, ...more });
    const hook = job('1', { annotations: { 'helm.sh/hook': 'post-install' } });
    const world = await withSet([service({}), hook]);
    const write = (caBundle: string): Promise<void> => {
      const fieldsV1 = { 'f:spec': { 'f:caBundle': {} } };
      return world.plant(
        service(
          { caBundle },
          { managedFields: [{ manager: 'a', time: world.time.toISOString(), fieldsV1 }] },
        ),
      );
    };
    await write('AA==');
    await world.remove(hook);
    world.pass(1);
    expect(await world.drift()).toEqual([]);
    await write('AQ==');
    expect(await world.drift()).toEqual(['changed example.com/Guard/shop/a /spec/caBundle']);
  });
});
