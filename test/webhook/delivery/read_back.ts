// SPDX-License-Identifier: Apache-2.0
// Sets start, and become complete and ready, by what the server reads back.
import { describe, expect, it } from '@jest/globals';
import { APPLIED_TYPE, type AppliedPredicate } from '../../../engine/delivery/timeline/applied.ts';
import { approvedTargets } from '../../../webhook/delivery/cluster/targets.ts';
import { config, job, POLICY, secret, web } from './things.ts';
import { openWorld, rulesOf, type Thing, type World, type WorldOptions } from './world.ts';

const open = (options: WorldOptions = {}): Promise<World> => openWorld({ readsCluster: true, ...options });
const POLICY_ID = 'networking.k8s.io/NetworkPolicy/shop/closed';
const HOOK = { annotations: { 'helm.sh/hook': 'pre-upgrade' } };

const statements = (world: World): readonly AppliedPredicate[] =>
  world.ledger
    .map((text) => JSON.parse(text))
    .filter(({ predicateType }) => predicateType === APPLIED_TYPE)
    .map(({ predicate }) => predicate);

/** Lets `completeWithin` pass, and returns the reports. */
async function overdue(world: World): Promise<readonly unknown[]> {
  world.pass(1);
  await world.tend();
  return world.reports();
}

const running = (thing: Thing, status: object): Thing => ({
  ...thing,
  status: { observedGeneration: 1, replicas: 2, updatedReplicas: 2, availableReplicas: 2, ...status },
});

describe('the start of a set on a server that reads its cluster', () => {
  it.each([
    ['a write that the API server refuses afterwards', { isRefused: true }],
    ['a dry run', { dryRun: true }],
  ])('does not follow from %s', async (_what, asking) => {
    const world = await open();
    const first = await world.deploy([web('1')]);
    await world.publish([web('2')]);
    expect(rulesOf(await world.apply(web('2'), asking))).toEqual(['approved']);
    await world.tend();
    expect([world.inForce(), rulesOf(await world.apply(web('1')))]).toEqual([[first.digest], ['approved']]);
  });

  it('follows from a stored object, and ends the earlier set', async () => {
    const world = await open();
    await world.deploy([web('1')]);
    const second = await world.deploy([web('2')]);
    expect([world.inForce(), rulesOf(await world.apply(web('1')))]).toEqual([[second.digest], ['record']]);
  });

  it('names the approvers, the application and the revision', async () => {
    const world = await open();
    const { approvers, revision } = await world.deploy([web()], { application: 'web' });
    const { predicate } = JSON.parse(world.ledger.at(-1) ?? '');
    expect([predicate.events.at(-1)].map((one) => [one.approvers, one.application, one.revision])).toEqual([
      [approvers, 'web', revision],
    ]);
  });

  it('does not follow from a hook, unless the set changes nothing else', async () => {
    const world = await open();
    const first = await world.deploy([web('1'), job('1', HOOK)]);
    await world.publish([web('2'), job('2', HOOK)]);
    await world.remove(job('1', HOOK));
    await world.apply(job('2', HOOK));
    expect([await world.drift(), world.inForce()]).toEqual([[], [first.digest]]);
    await world.remove(job('2', HOOK));
    const third = await world.deploy([web('1'), job('3', HOOK)]);
    expect(world.inForce()).toEqual([third.digest]);
  });

  it('does not follow from a request and a dropped object that was gone before', async () => {
    const world = await open();
    const first = await world.deploy([web('1'), job()]);
    await world.remove(job());
    await world.publish([web('2')]);
    await world.apply(web('2'), { isRefused: true });
    await world.tend();
    expect(world.inForce()).toEqual([first.digest]);
  });

  it('does not wait for a changed hook if the cluster has the other changes', async () => {
    const world = await open();
    const first = await world.deploy([web('1')]);
    await world.publish([web('1'), job('1', HOOK)]);
    await world.tend();
    expect(world.inForce()).toEqual([first.digest]);
    await world.plant(web('2'));
    const third = await world.publish([web('2'), job('2', HOOK)]);
    expect([await world.drift(), world.inForce()]).toEqual([[], [third.digest]]);
  });

  it('follows from a stored deletion of a dropped object', async () => {
    const world = await open();
    await world.deploy([web('1'), POLICY]);
    const second = await world.publish([web('2')]);
    await world.remove(POLICY);
    expect(world.inForce()).toEqual([second.digest]);
  });

  it('needs no request if the cluster has the whole set, and one if it has only a part', async () => {
    const world = await open();
    await world.plant(config('a'));
    const set = await world.publish([config('a'), config('b')]);
    await world.tend();
    expect(world.inForce()).toEqual([]);
    await world.plant(config('b'));
    await world.tend();
    expect([world.inForce(), world.reports()]).toEqual([[set.digest], [['complete']]]);
  });

  it('does not follow from the name "adopted" unless an object is stored', async () => {
    const world = await open();
    await world.publish([web(), POLICY], { application: 'adopted' });
    expect([await overdue(world), world.inForce()]).toEqual([[], []]);
    await world.plant(web());
    await world.tend();
    expect(await overdue(world)).toEqual([['partial', POLICY_ID]]);
  });

  it('does not follow from a change that an autoscaler could hide, until it is applied', async () => {
    const derived = [{ user: 'keda', kinds: ['apps/Deployment'], paths: ['/spec/replicas'] }];
    const world = await open({ project: { derived } });
    const first = await world.deploy([web('1')]);
    await world.publish([web('1', { spec: { replicas: 5 } })]);
    await world.tend();
    expect(world.inForce()).toEqual([first.digest]);
  });

  it('follows from an admission if the server may not read the object, and the set stays partial', async () => {
    const world = await open();
    world.forbidden.add('NetworkPolicy');
    const set = await world.deploy([POLICY]);
    expect([await overdue(world), world.inForce()]).toEqual([[['partial', POLICY_ID]], [set.digest]]);
    expect(statements(world).map(({ unreadable }) => unreadable)).toEqual([[POLICY_ID]]);
  });

  it('follows from a Secret alone only if all else is stored', async () => {
    const world = await open();
    await world.deploy([web('1'), secret({ a: 'AA==' })]);
    const second = await world.deploy([secret({ b: 'AA==' }), web('1')]);
    await world.publish([secret({ c: 'AA==' }), web('2')]);
    await world.apply(secret({ c: 'AA==' }));
    await world.tend();
    expect(world.inForce()).toEqual([second.digest]);
  });

  it('is recorded by another replica if the admitting one has stopped', async () => {
    const world = await open();
    const set = await world.publish([web(), POLICY]);
    await world.apply(web(), { isRefused: true });
    await world.plant(web());
    const other = await world.replica();
    await other.tend();
    expect(other.inForce()).toEqual([set.digest]);
  });
});

describe('the report of a server that reads its cluster', () => {
  it('is partial while an admitted object is not stored', async () => {
    const world = await open();
    await world.publish([web(), POLICY]);
    await world.apply(web());
    await world.apply(POLICY, { isRefused: true });
    await overdue(world);
    await world.apply(POLICY);
    await world.tend();
    expect(world.reports()).toEqual([['partial', POLICY_ID], ['complete']]);
  });

  it('says ready once, when only updated pods run and all are available', async () => {
    const world = await open();
    await world.deploy([web()]);
    const completeAt = world.time;
    for (const status of [{ observedGeneration: 0 }, { replicas: 3 }, { availableReplicas: 1 }, {}, {}]) {
      await world.plant(running(web(), status));
      await world.tend();
      world.pass(1);
    }
    const hoursOf = (time?: string) =>
      time && Math.round((Date.parse(time) - completeAt.getTime()) / 3_600_000);
    expect(
      statements(world).map((one) => [hoursOf(one.completeAt), hoursOf(one.readyAt), one.unready]),
    ).toEqual([
      [0, undefined, ['apps/Deployment/shop/web']],
      [0, 3, []],
    ]);
  });

  it('lists an admitted Secret, an absent hook and an expired Job as unconfirmed', async () => {
    const world = await open();
    await world.publish([secret({ a: 'AA==' }), config('hook', '1', HOOK), job(), POLICY]);
    for (const thing of [secret({ a: 'AA==' }), job(), POLICY]) await world.apply(thing);
    world.stored.delete('batch/v1/Job/migrate');
    await world.tend();
    expect(statements(world).map(({ status, unconfirmed }) => [status, unconfirmed])).toEqual([
      ['complete', ['/ConfigMap/shop/hook', '/Secret/shop/database', 'batch/Job/shop/migrate']],
    ]);
  });

  it.each([
    ['Complete', true],
    ['Failed', false],
  ])('remembers the condition %s of a Job that has expired', async (type, isReady) => {
    const world = await open();
    await world.publish([job(), POLICY]);
    await world.apply(job());
    await world.plant({ ...job(), status: { conditions: [{ type, status: 'True' }] } });
    await world.apply(POLICY);
    world.stored.delete('batch/v1/Job/migrate');
    await world.tend();
    expect(statements(world).map(({ status, readyAt }) => [status, readyAt !== undefined])).toEqual([
      ['complete', isReady],
    ]);
  });

  it('misses a Secret that was not admitted, and a hook or a Job that was refused', async () => {
    const world = await open();
    await world.publish([secret({ a: 'AA==' }), config('hook', '1', HOOK), job(), POLICY]);
    await world.apply(POLICY);
    for (const thing of [config('hook', '1', HOOK), job()]) await world.apply(thing, { isRefused: true });
    expect(await overdue(world)).toEqual([
      ['partial', '/ConfigMap/shop/hook', '/Secret/shop/database', 'batch/Job/shop/migrate'],
    ]);
  });

  it('says ready although the kind of a removed object is not watched any more', async () => {
    const world = await open();
    await world.deploy([web('1'), POLICY]);
    await world.deploy([web('2')]);
    await world.remove(POLICY);
    await world.tend();
    world.forbidden.add('NetworkPolicy');
    await world.plant(running(web('2'), {}));
    await world.tend();
    expect(statements(world).map(({ readyAt }) => readyAt !== undefined)).toEqual([false, true]);
  });

  it('rests on a watch of what a rollback removes, until the set is complete again', async () => {
    const world = await open();
    const kinds = () => approvedTargets(world.inspection().situation).map(({ kind }) => kind);
    await world.deploy([web('1')]);
    await world.tend();
    await world.deploy([web('2'), POLICY]);
    await world.apply(web('1'), { user: 'gitops' });
    expect(kinds()).toEqual(['Deployment', 'NetworkPolicy']);
    await world.remove(POLICY, { user: 'gitops' });
    await world.tend();
    expect(kinds()).toEqual(['Deployment']);
  });

  it('is extra while an admitted deletion has not happened', async () => {
    const world = await open();
    await world.deploy([web('1'), POLICY]);
    await world.deploy([web('2')]);
    await world.remove(POLICY, { isRefused: true });
    expect(await overdue(world)).toEqual([['extra', POLICY_ID]]);
  });
});
