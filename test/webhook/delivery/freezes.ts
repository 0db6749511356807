// SPDX-License-Identifier: Apache-2.0
// Freezes at admission, with and without records.
import { describe, expect, it } from '@jest/globals';
import type { Environment } from '../../../engine/config/project.ts';
import { uncheckedWarning } from '../../../engine/delivery/findings.ts';
import type { Delivery } from '../../../engine/delivery/outcome.ts';
import type { JsonObject } from '../../../engine/manifest/index.ts';
import { openFreezeFilter } from '../../../webhook/delivery/freezes.ts';
import { later, PRODUCTION } from '../../engine/delivery/bundle/approved.ts';
import { COMMIT, NEXT } from '../../engine/delivery/gitops/requests.ts';
import { config, job, secret, web } from './things.ts';
import { openWorld, rulesOf, type Thing, type World, type WorldOptions } from './world.ts';

const RULE = { reason: 'sale', start: '2026-11-24T13:00', duration: '4h' };
const SALE = { reason: 'sale', start: later(1).toISOString(), end: later(5).toISOString() };
const FROZEN = ['process.freeze'];
const DRY = { dryRun: true };
const SECOND = 1 / 3600;
const HOOK = { annotations: { 'helm.sh/hook': 'pre-upgrade' } };
const ANN = { users: ['ann'], may: ['scale', 'pause', 'run-job'] } as const;

const open = (environment: Partial<Environment> = {}, more: WorldOptions = {}): Promise<World> =>
  openWorld({ readsCluster: true, ...more, environment: { freezes: [RULE], ...environment } });

/** Moves the clock to some hours after the start of the freeze. */
function enter(world: World, hours = 0): void {
  world.time = later(1 + hours);
}

describe('a freeze in a protected environment', () => {
  it('stops a set that was allowed before it, says until when and who can lift it, and lets the set start afterwards', async () => {
    const lifting = { role: 'release', count: 1, from: ['managers'], lifts: ['freezes'] } as const;
    const world = await open({ approvals: [lifting] });
    const set = await world.publish([web()]);
    enter(world);
    expect((await world.apply(web())).findings.filter(({ result }) => result === 'fail')).toEqual([
      {
        ...{ rule: 'process.freeze', result: 'fail', severity: 'high', controls: [], notBefore: SALE.end },
        message:
          'the environment is frozen for "sale" since 2026-11-24T13:00:00Z; the change can pass from 2026-11-24T17:00:00Z; role "release" (1 of managers) or a break-glass (alice, bob, carol) can lift this',
        remedy: expect.stringContaining('countersign approve --role release'),
      },
    ]);
    enter(world, 4);
    expect([rulesOf(await world.apply(web())), world.inForce()]).toEqual([['approved'], [set.digest]]);
  });

  it('stops the deletions, hooks and syncs of a waiting set, and its start without a request', async () => {
    const world = await open();
    const first = await world.deploy([web(), config('old')], { revision: COMMIT });
    await world.publish([web('2'), job('2', HOOK)], { deletes: [config('old')], revision: NEXT });
    await world.publish([config('present')]);
    enter(world);
    await world.plant(config('present'));
    await world.tend();
    const sync = async (revision: string): Promise<readonly string[]> => {
      const oldObject = {
        ...{ apiVersion: 'argoproj.io/v1alpha1', kind: 'Application', metadata: { name: 'shop' } },
        spec: { destination: { namespace: 'shop' } },
      };
      const object = { ...oldObject, operation: { sync: { revision } } };
      return rulesOf(
        await world.send(object, { operation: 'UPDATE', namespace: 'unmapped', oldObject, object }),
      );
    };
    expect({
      deletion: rulesOf(await world.remove(config('old'))),
      hook: rulesOf(await world.apply(job('2', HOOK))),
      sync: await sync(NEXT),
      repair: await sync(COMMIT),
      inForce: world.inForce(),
    }).toEqual({ deletion: FROZEN, hook: FROZEN, sync: FROZEN, repair: ['sync'], inForce: [first.digest] });
  });

  it('lets a started set finish, and lets repairs, acts on call and a declared rollback through', async () => {
    const world = await open({ onCall: [ANN] });
    const first = await world.deploy([web(), config('a')]);
    const second = await world.publish([web('2'), config('a', '2')]);
    await world.apply(config('a', '2'));
    enter(world, 2);
    const rest = rulesOf(await world.apply(web('2')));
    await world.plant(config('a', 'drifted'));
    const repair = rulesOf(await world.apply(config('a', '2')));
    const scale = rulesOf(await world.apply(web('2', { spec: { replicas: 9 } }), { user: 'ann', ...DRY }));
    const declare = (set: string): Promise<void> => {
      world.pass(SECOND);
      return world.order({
        ...{ kind: 'rollback', id: set, environment: 'production', person: 'bob', set },
        ...{ time: world.time.toISOString(), until: later(9).toISOString() },
      });
    };
    await declare(first.digest);
    const back = rulesOf(await world.apply(web()));
    const forth = rulesOf(await world.apply(web('2')));
    await declare(second.digest);
    const declared = rulesOf(await world.apply(web('2')));
    expect({ rest, repair, scale, back, forth, declared }).toEqual({
      ...{ rest: ['approved'], repair: ['approved'], scale: ['on-call.scale'] },
      ...{ back: ['approved', 'rollback'], forth: FROZEN, declared: ['approved'] },
    });
  });

  it('lets a set finish whose hook was running when the freeze began', async () => {
    const world = await open();
    await world.deploy([web()]);
    const set = await world.publish([web('2'), job('2', HOOK)]);
    enter(world, -0.1);
    await world.apply(job('2', HOOK));
    enter(world, 1);
    const tooLate = rulesOf(await world.apply(web('2')));
    enter(world, 0.5);
    expect([tooLate, rulesOf(await world.apply(web('2'))), world.inForce()]).toEqual([
      FROZEN,
      ['approved'],
      [set.digest],
    ]);
  });

  it('lets a write finish that was checked just before it, but keeps no way open for writes that the API server refuses', async () => {
    const world = await open();
    await world.publish([web(), config('a')]);
    enter(world, -SECOND);
    const end = await world.beginApply(web(), { isRefused: true });
    enter(world);
    const answers = [rulesOf(await end())];
    for (const seconds of [30, 59, 60]) {
      enter(world, seconds * SECOND);
      answers.push(rulesOf(await world.apply(config('a'), { isRefused: true })));
    }
    expect(answers).toEqual([['approved'], ['approved'], ['approved'], FROZEN]);
  });

  it('is lifted for one set and one occurrence', async () => {
    const world = await open();
    const [lifted, other] = [await world.publish([config('a')]), await world.publish([config('b')])];
    await world.change(lifted, { liftedFreezes: [SALE] });
    await world.change(other, { liftedFreezes: [{ ...SALE, start: later(-23).toISOString() }] });
    enter(world);
    expect([rulesOf(await world.apply(config('a'))), rulesOf(await world.apply(config('b')))]).toEqual([
      ['approved'],
      FROZEN,
    ]);
  });

  it('starts an approved set without drift if a break-glass lets it through', async () => {
    const world = await open();
    const set = await world.publish([web()]);
    enter(world, 1);
    await world.apply(web(), { isForced: true });
    expect([world.inForce(), await world.drift()]).toEqual([[set.digest], []]);
  });

  it('is not softened by enforceRecord', async () => {
    const world = await open({ enforceRecord: 'warn' });
    await world.publish([web()]);
    enter(world);
    expect([rulesOf(await world.apply(web())), rulesOf(await world.apply(config('a')))]).toEqual([
      FROZEN,
      FROZEN,
    ]);
  });
});

const cronJob = {
  ...{ apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'report', namespace: 'shop', uid: 'u' } },
  spec: { jobTemplate: { spec: job()['spec'] ?? {} } },
};
const ownedBy = (apiVersion: string, kind: string): JsonObject => ({
  ownerReferences: [{ apiVersion, kind, name: 'report', uid: 'u', controller: true }],
});
const run = (version: string): Thing =>
  job(version, {
    ...ownedBy('batch/v1', 'CronJob'),
    annotations: { 'cronjob.kubernetes.io/instantiate': 'manual' },
  });
const POD: Thing = {
  ...{
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'p', namespace: 'shop', ...ownedBy('apps/v1', 'ReplicaSet') },
  },
  spec: { containers: [{ name: 'injected', image: 'registry.example/proxy:1' }] },
};

describe.each<Partial<Environment>>([{ require: ['policy'] }, { enforceRecord: 'warn' }])(
  'a freeze with %j',
  (settings) => {
    it('denies the changes that would need a record, and nothing else', async () => {
      const world = await open(
        { ...settings, onCall: [ANN] },
        {
          project: { derived: [{ user: 'issuer', kinds: ['Secret'] }] },
          owners: { watched: () => [], read: async () => ({ objects: [cronJob] }) },
        },
      );
      await world.plant(web());
      const scale = (user: string): Promise<Delivery> => {
        const [oldObject, object] = [2, 5].map((replicas) => ({
          ...{ apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name: 'web', namespace: 'shop' } },
          spec: { replicas },
        }));
        return world.send(web(), { operation: 'UPDATE', subResource: 'scale', oldObject, object }, { user });
      };
      const create = (object: Thing) => world.send(object, { operation: 'CREATE', object }, { user: 'ann' });
      const restarted = JSON.parse(JSON.stringify(web()));
      restarted.spec.template.metadata.annotations = { 'kubectl.kubernetes.io/restartedAt': SALE.start };
      const controller = (name: string): string => `system:serviceaccount:kube-system:${name}`;
      const requests = {
        apply: () => world.apply(config('a'), DRY),
        'set image': () => world.apply(web('2'), DRY),
        'set image on call': () => world.apply(web('2'), { user: 'ann', ...DRY }),
        delete: () => world.remove(web(), DRY),
        secret: () => world.apply(secret({ a: 'AA==' }), DRY),
        scale: () => scale('ci'),
        'pod with an owner': () => world.apply(POD, DRY),
        'other job on call': () => create(run('2')),
        unchanged: () => world.apply(web(), DRY),
        restart: () => world.apply(restarted, DRY),
        status: () => world.apply({ ...web(), status: { replicas: 1 } }, DRY),
        'delete pod': () => world.remove(POD, DRY),
        healing: () => world.apply(POD, { user: controller('replicaset-controller'), ...DRY }),
        autoscaler: () => scale(controller('horizontal-pod-autoscaler')),
        operator: () => world.apply(secret({ a: 'AA==' }), { user: 'issuer', ...DRY }),
        'scale on call': () => scale('ann'),
        'job on call': () => create(run('1')),
      };
      const stopped = async (): Promise<readonly string[]> => {
        const names: string[] = [];
        for (const [name, send] of Object.entries(requests))
          if ((await send()).findings.some(({ result }) => result === 'fail')) names.push(name);
        return names;
      };
      const before = await stopped();
      enter(world);
      expect([before, await stopped()]).toEqual([[], Object.keys(requests).slice(0, 8)]);
    });
  },
);

describe('an environment without require', () => {
  it('warns that admissions do not check its approvals, but not of roles that only lift', () => {
    const role = { role: 'release', count: 1, from: ['managers'] };
    const all: readonly Environment[] = [
      { name: 'production', tier: 'production', approvals: [role] },
      { name: 'production', tier: 'production', approvals: [{ ...role, lifts: ['freezes'] }] },
    ];
    expect(all.map((one) => uncheckedWarning(one)?.rule)).toEqual(['delivery.unchecked', undefined]);
  });
});

describe('an environment with freezes and without records', () => {
  it('keeps deletions and Secrets from the rules, which never saw them before', async () => {
    const world = await open({ require: ['policy'] });
    const answers = [await world.remove(web()), await world.apply(secret({})), await world.apply(web())];
    expect(answers.map(({ skipsRules }) => skipsRules)).toEqual([true, true, undefined]);
    expect(answers.slice(0, 2).map(rulesOf)).toEqual([['unprotected'], ['unprotected']]);
  });

  it('lets leader election and the controller of Argo Rollouts go on in a freeze', async () => {
    const world = await open({ require: ['policy'] });
    const metadata = { name: 'web', namespace: 'shop' };
    const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata };
    const oldObject = { apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout', metadata, spec: {} };
    const annotations = { 'rollout.argoproj.io/revision': '2' };
    const object = { ...oldObject, metadata: { ...metadata, annotations } };
    const note = (user: string) => world.send(object, { operation: 'UPDATE', oldObject, object }, { user });
    enter(world);
    const answers = [
      await world.send(lease, { operation: 'CREATE', object: lease }),
      await note('system:serviceaccount:argo-rollouts:argo-rollouts'),
      await note('ann'),
    ];
    expect(answers.map(rulesOf)).toEqual([[], [], FROZEN]);
  });

  it('has only deletions and Secrets parsed outside its freezes', () => {
    const concerns = openFreezeFilter([{ ...PRODUCTION, freezes: [RULE] }]);
    const [create, deletion] = [Buffer.from('{"operation":"CREATE"}'), Buffer.from('{"operation":"DELETE"}')];
    expect([0, 1, 4.9, 5, 2, 0].map((hours) => concerns(create, later(hours)))).toEqual([
      false,
      true,
      true,
      false,
      true,
      false,
    ]);
    expect([concerns(deletion, later(0)), openFreezeFilter([PRODUCTION])(deletion, later(1))]).toEqual([
      true,
      false,
    ]);
  });
});
