// SPDX-License-Identifier: Apache-2.0
// The requests of ordinary charts that match no approved object: Helm's Namespace, the writes of hooks, and deletions for immutable fields.

import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import type { CustomKind } from '../../../engine/config/project.ts';
import type { StoredObjects } from '../../../engine/delivery/actor/derive/index.ts';
import { setsInCluster } from '../../../engine/delivery/scopes.ts';
import { removalsOf } from '../../../engine/delivery/timeline/removals.ts';
import type { JsonObject } from '../../../engine/manifest/index.ts';
import { listSet } from '../../../engine/record/set.ts';
import { openScopedApprovals } from '../../../webhook/delivery/scoped.ts';
import { documentOf } from '../../engine/evaluator.ts';
import { config, job, secret, web } from './things.ts';
import { openWorld, rulesOf, type Thing } from './world.ts';

const namespace = (labels: JsonObject): Thing => ({
  ...{ apiVersion: 'v1', kind: 'Namespace', spec: { finalizers: ['kubernetes'] } },
  metadata: { name: 'shop', labels },
});

describe('the Namespace of helm --create-namespace', () => {
  it('passes only bare, from Helm, and for the objects of an approved set', async () => {
    const world = await openWorld();
    const ask = async (labels: JsonObject, user = 'ci') =>
      rulesOf(await world.apply(namespace(labels), { user, dryRun: true }))[0];
    const unapproved = await ask({ name: 'shop' });
    const set = await world.publish([web()]);
    const answers = [
      await ask({ name: 'shop' }),
      await ask({ name: 'shop', a: 'b' }),
      await ask({ name: 'a' }),
    ];
    const stranger = await ask({ name: 'shop' }, 'eve');
    await world.change(set, { revoked: { message: 'revoked' } });
    expect([unapproved, ...answers, stranger, await ask({ name: 'shop' })]).toEqual([
      ...['candidates', 'helm-namespace', 'candidates', 'candidates', 'candidates', 'candidates'],
    ]);
  });

  it('does not change an approved label of the same key', async () => {
    const world = await openWorld();
    await world.deploy([namespace({ name: 'frontend' }), web()]);
    expect(rulesOf(await world.apply(namespace({ name: 'shop' })))).toEqual([
      'content',
      'content /metadata/labels/name',
    ]);
  });

  it('does not take the place of an approved Namespace, but may add its name to it', async () => {
    const world = await openWorld();
    await world.publish([namespace({ tier: 'a' }), web()]);
    const apply = async (labels: JsonObject) => rulesOf(await world.apply(namespace(labels)))[0];
    expect([
      await apply({ name: 'shop' }),
      await apply({ tier: 'a' }),
      await apply({ tier: 'a', name: 'other' }),
      await apply({ tier: 'a', name: 'shop' }),
    ]).toEqual(['content', 'approved', 'content', 'approved']);
  });
});

describe('a ClusterRole whose manifest states a namespace', () => {
  const role = (verb: string, metadata: JsonObject = {}): Thing => ({
    ...{
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'ClusterRole',
      metadata: { name: 'web', ...metadata },
    },
    rules: [{ apiGroups: [''], resources: ['pods'], verbs: [verb] }],
  });
  const WEB = { application: 'web', version: 2 } as const;

  it('is admitted, kept and deleted under its id in the cluster, and its set keeps its digest', async () => {
    const world = await openWorld();
    const stated = role('get', { namespace: 'shop' });
    const send = async (request: object) => rulesOf(await world.send(stated, { namespace: '', ...request }));
    const set = await world.publish([stated], WEB);
    const listed = listSet([documentOf(stated)], false, { heading: { application: 'web' } });
    expect(set.digest).toBe(listed.digest);
    expect(await send({ operation: 'CREATE', object: role('get') })).toEqual(['approved']);
    expect(await send({ operation: 'CREATE', object: role('list') })).toEqual([
      'content',
      'content /rules/0/verbs/0',
    ]);
    expect(await send({ operation: 'DELETE', oldObject: role('get') })).toEqual(['delete']);
    expect(removalsOf(listed, world.heldSets(), true)).toEqual([]);
    await world.publish([web()], { ...WEB, deletes: [stated] });
    expect(await send({ operation: 'DELETE', oldObject: role('get') })).toEqual(['approved']);
  });
});

describe('a custom object without a namespace whose manifest states one', () => {
  const pool = (metadata: JsonObject = {}): Thing => ({
    ...{ apiVersion: 'shop.example/v1', kind: 'Pool', spec: { size: 1 } },
    metadata: { name: 'a', ...metadata },
  });
  const KIND = { group: 'shop.example', kind: 'Pool', scope: 'Cluster' } as const;
  const WEB = { application: 'web', version: 2 } as const;
  const stated = pool({ namespace: 'shop' });

  it('is admitted and kept under its id in the cluster, once the server knows its kind', async () => {
    const world = await openWorld();
    const set = await world.publish([stated], WEB);
    const create = async () =>
      rulesOf(await world.send(stated, { namespace: '', operation: 'CREATE', object: pool() }));
    const kinds: CustomKind[] = [];
    const scoped = openScopedApprovals({
      kinds: () => kinds,
      onChange: ({ sets: [first = set] }) => world.change(set, first),
    });
    await scoped.use({ sets: [set], orders: [] });
    expect(await create()).toEqual(['candidates']);
    kinds.push(KIND);
    scoped.refresh();
    while (!scoped.isCurrent()) await setImmediate();
    expect(await create()).toEqual(['approved']);
    const listed = listSet([documentOf(stated)], false, { heading: { application: 'web' } });
    expect([world.heldSets().length, removalsOf(listed, world.heldSets(), true)]).toEqual([1, []]);
  });

  it('gets its scope from a definition in its set, unless the cluster has another', async () => {
    const definition: Thing = {
      ...{ apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition' },
      metadata: { name: 'pools.shop.example' },
      spec: { group: KIND.group, scope: 'Cluster', names: { kind: 'Pool', plural: 'pools' } },
    };
    const set = await (await openWorld()).publish([definition, stated], WEB);
    const ids = (known: readonly CustomKind[]) =>
      setsInCluster([set], known).flatMap(({ objects }) =>
        [...objects.keys()].filter((id) => id.includes('/Pool/')),
      );
    expect([ids([]), ids([{ ...KIND, scope: 'Namespaced' }])]).toEqual([
      ['shop.example/Pool//a'],
      ['shop.example/Pool/shop/a'],
    ]);
  });
});

describe('a caBundle from the service account of an approved hook', () => {
  const hook = job('1', { annotations: { 'helm.sh/hook': 'post-install' } });
  const service = (spec: JsonObject = {}): Thing => ({
    ...{ apiVersion: 'apiregistration.k8s.io/v1', kind: 'APIService', metadata: { name: 'v1.shop.example' } },
    spec: { group: 'shop.example', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1, ...spec },
  });

  it('is denied after the hook has ended, although the approved object may be restored', async () => {
    const world = await openWorld({ owners: { watched: () => [], read: async () => ({ objects: [] }) } });
    await world.publish([hook, service(), web('1')]);
    await world.apply(web('1'));
    const update = async (object: Thing) => {
      const request = {
        namespace: '',
        operation: 'UPDATE',
        oldObject: service({ caBundle: 'QQ==' }),
        object,
      };
      const [first] = (await world.send(object, request, { user: 'system:serviceaccount:shop:default' }))
        .findings;
      return first?.result === 'fail' ? first.message : first?.rule;
    };
    expect([await update(service({ caBundle: 'Qg==' })), await update(service())]).toEqual([
      'this service account may write only while its hook Job "migrate" runs',
      'delivery.approved',
    ]);
  });

  it('passes until a set in force states one, although an earlier set had the same hook', async () => {
    const world = await openWorld({ owners: { watched: () => [], read: async () => ({ objects: [hook] }) } });
    const update = async (oldObject: Thing, object: Thing, user: string) =>
      rulesOf(await world.send(object, { namespace: '', operation: 'UPDATE', oldObject, object }, { user }));
    const byHook = (old: Thing) =>
      update(old, service({ caBundle: 'Qg==' }), 'system:serviceaccount:shop:default');
    const pinned = service({ caBundle: 'QQ==' });
    await world.publish([hook, service(), web('1')]);
    await world.apply(web('1'));
    const open = await byHook(service());
    await world.publish([hook, pinned, web('2')]);
    await world.apply(web('2'));
    expect([open, await byHook(pinned)]).toEqual([['derived'], ['content', 'content /spec/caBundle']]);
  });
});

describe('a file in a ConfigMap', () => {
  it('may only gain empty lines after its last line break, as Helm 4 renders it', async () => {
    const world = await openWorld();
    await world.publish([config('file', 'a\n'), config('word', 'a')]);
    const ask = async (name: string, value: string) =>
      rulesOf(await world.apply(config(name, value), { dryRun: true }))[0];
    expect([
      await ask('file', 'a\n\n'),
      await ask('file', 'a\n\nb\n'),
      await ask('file', 'a'),
      await ask('word', 'a\n'),
    ]).toEqual(['approved', 'content', 'content', 'content']);
  });
});

describe('a deletion in order to change an immutable field', () => {
  const selected = (kind: string, app: string, spec: JsonObject = {}): Thing => ({
    ...web('1', { spec: { selector: { matchLabels: { app } }, ...spec } }),
    kind,
  });
  const pruning = { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } };
  const claim = (storageClassName: string): Thing => ({
    ...{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data', namespace: 'shop' } },
    spec: { storageClassName },
  });
  const sealed = (value: string): Thing => ({ ...config('a', value), immutable: true });

  it.each<[string, string, Thing, Thing]>([
    ['a selector', 'replaceable', selected('Deployment', 'a'), selected('Deployment', 'b')],
    ['a StatefulSet', 'replaceable', selected('StatefulSet', 'a'), selected('StatefulSet', 'b')],
    ['an immutable ConfigMap', 'replaceable', sealed('1'), sealed('2')],
    ['the type of a Secret', 'replaceable', secret({ a: '' }), secret({ a: '' }, 'example.com/a')],
    ['an image', 'delete', web('1'), web('2')],
    ['another ConfigMap', 'delete', config('a', '1'), config('a', '2')],
    ['a claim', 'delete', claim('a'), claim('b')],
    [
      'an owner of claims',
      'delete',
      selected('StatefulSet', 'a', pruning),
      selected('StatefulSet', 'b', pruning),
    ],
  ])('for %s gives %s', async (_what, rule, before, after) => {
    const world = await openWorld();
    await world.deploy([before]);
    await world.publish([after]);
    expect(rulesOf(await world.remove(before))).toEqual([rule]);
  });

  it('is denied for a version that is revoked or superseded', async () => {
    const world = await openWorld();
    const [a, b] = [selected('Deployment', 'a'), selected('Deployment', 'b')];
    await world.deploy([a]);
    await world.deploy([b]);
    await world.change(await world.publish([selected('Deployment', 'c')]), {
      revoked: { message: 'revoked' },
    });
    expect(rulesOf(await world.remove(b, { user: 'gitops' }))).toEqual(['delete']);
  });
});

describe('a Secret from the service account of an approved hook', () => {
  const HOOK = { annotations: { 'helm.sh/hook': 'pre-install' } };
  const user = 'system:serviceaccount:shop:default';

  it('passes only as a new, plain Secret, while the hook runs as it was approved', async () => {
    let running: JsonObject[] = [];
    const owners: StoredObjects = { watched: () => [], read: async () => ({ objects: running }) };
    const world = await openWorld({ owners });
    const set = await world.publish([job('1', HOOK), secret({ b: '' }, 'Opaque', 'approved')]);
    const plain = secret({ a: '' });
    const ask = async (hook: JsonObject | undefined, thing = plain, sender = user) => {
      running = hook === undefined ? [] : [hook];
      const [first] = (await world.apply(thing, { user: sender, dryRun: true })).findings;
      return first?.rule === 'delivery.derived' ? first.message : first?.rule;
    };
    const ended = { ...job('1', HOOK), status: { conditions: [{ type: 'Complete', status: 'True' }] } };
    const NOT_RUNNING = 'this service account may write only while its hook Job "migrate" runs';
    expect({
      runs: await ask(job('1', HOOK)),
      absent: await ask(undefined),
      ended: await ask(ended),
      changed: await ask(job('2', HOOK)),
      stranger: await ask(job('1', HOOK), plain, 'system:serviceaccount:shop:web'),
      token: await ask(job('1', HOOK), secret({}, 'kubernetes.io/service-account-token')),
      approved: await ask(job('1', HOOK), secret({ a: '' }, 'Opaque', 'approved')),
      configMap: await ask(job('1', HOOK), config('a')),
      update: await world.plant(plain).then(() => ask(job('1', HOOK), secret({ a: 'AA==' }))),
      revoked: await world
        .change(set, { revoked: { message: 'revoked' } })
        .then(() => ask(job('1', HOOK), secret({ a: '' }, 'Opaque', 'other'))),
    }).toEqual({
      runs: 'no record is needed: the approved hook Job "migrate" makes this write',
      absent: NOT_RUNNING,
      ended: NOT_RUNNING,
      changed: 'the running Job "migrate" differs from the approved hook',
      stranger: 'delivery.candidates',
      token: 'a hook may not create a Secret of type "kubernetes.io/service-account-token"',
      approved: 'delivery.secret',
      configMap: 'delivery.candidates',
      update: 'delivery.candidates',
      revoked: 'delivery.candidates',
    });
  });

  it('is refused for the reason of the hook that runs, if two hooks share the account', async () => {
    let running: JsonObject[] = [];
    const owners: StoredObjects = {
      watched: () => [],
      read: async ({ name }) => ({ objects: name === 'migrate' ? running : [] }),
    };
    const world = await openWorld({ owners });
    await world.publish([
      { ...job('1', HOOK), metadata: { name: 'check', namespace: 'shop', ...HOOK } },
      job('1', HOOK),
    ]);
    const ask = async (...hooks: JsonObject[]) => {
      running = hooks;
      return (await world.apply(secret({ a: '' }), { user, dryRun: true })).findings[0]?.message;
    };
    expect([await ask(), await ask(job('2', HOOK)), await ask(job('1', HOOK))]).toEqual([
      'this service account may write only while its hook Job "check" or Job "migrate" runs',
      'the running Job "migrate" differs from the approved hook',
      'no record is needed: the approved hook Job "migrate" makes this write',
    ]);
  });

  it('is denied if the webhook cannot see that the hook runs', async () => {
    const world = await openWorld();
    await world.deploy([job('1', HOOK)]);
    const { findings } = await world.apply(secret({ a: '' }), { user });
    expect(findings.map(({ result, message }) => [result, message])).toEqual([
      ['fail', 'Job "migrate" cannot be read: the server has no connection to the cluster'],
    ]);
  });
});
