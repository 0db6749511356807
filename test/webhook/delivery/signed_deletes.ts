// SPDX-License-Identifier: Apache-2.0
// Sets of version 2: what may be deleted under them, their rollbacks, and the deletes that a server computes for a change.
import { describe, expect, it } from '@jest/globals';
import { removalsOf } from '../../../engine/delivery/timeline/removals.ts';
import { listSet } from '../../../engine/record/set.ts';
import { documentOf } from '../../engine/evaluator.ts';
import { byHelm, config, job, POLICY, release, web } from './things.ts';
import { openWorld, rulesOf, type Thing, type World } from './world.ts';

const WEB = { application: 'web', version: 2 } as const;
const POLICY_ID = 'networking.k8s.io/NetworkPolicy/shop/closed';
const NAMESPACE: Thing = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
const DRY = { user: 'mallory', dryRun: true };

const mayDelete = async (world: World, thing: Thing): Promise<boolean> =>
  (await world.remove(thing, DRY)).findings.every(({ result }) => result !== 'fail');

describe('a set of version 2', () => {
  it('lets go of its deletes, and keeps the rest of the earlier set approved and protected', async () => {
    const world = await openWorld();
    await world.deploy([web('1'), config('old'), POLICY], WEB);
    await world.deploy([web('2')], { ...WEB, deletes: [config('old')] });
    expect([await mayDelete(world, config('old')), await mayDelete(world, POLICY)]).toEqual([true, false]);
    world.stored.clear();
    expect(rulesOf(await world.apply(POLICY))).toEqual(['approved']);
    expect(rulesOf(await world.apply(web('1')))).toEqual(['record']);
    await world.deploy([web('3')], { ...WEB, deletes: [POLICY] });
    expect([await mayDelete(world, POLICY), world.heldSets().length]).toEqual([true, 1]);
  });

  it('does not delete a Namespace with approved objects that it leaves alone', async () => {
    const world = await openWorld();
    await world.deploy([POLICY], { application: 'network' });
    await world.deploy([web()], { ...WEB, deletes: [NAMESPACE] });
    const request = { operation: 'DELETE', oldObject: NAMESPACE };
    expect((await world.send(NAMESPACE, request, DRY)).findings.map(({ message }) => message)).toEqual([
      expect.stringContaining(`deleting /Namespace//shop would also delete ${POLICY_ID}`),
    ]);
    await world.publish([], { ...WEB, deletes: [NAMESPACE, POLICY, web()] });
    expect(rulesOf(await world.send(NAMESPACE, request, DRY))).toEqual(['approved']);
  });

  it.each([
    ['version 2', WEB],
    ['version 1', { application: 'web' }],
  ])('is rolled back to a set of %s, even if the two share no object', async (_name, first) => {
    const world = await openWorld();
    await world.deploy([config('a')], first);
    await world.deploy([config('b')], { ...WEB, deletes: [config('a')] });
    await world.remove(config('a'));
    await world.deploy([config('b', '2'), config('c')], WEB);
    expect([await mayDelete(world, config('c')), rulesOf(await world.apply(config('a')))]).toEqual([
      false,
      ['record'],
    ]);
    await world.apply(release('pending-rollback'));
    expect(rulesOf(await world.apply(byHelm(config('a'))))).toEqual(['approved', 'rollback']);
    expect([await mayDelete(world, config('b')), await mayDelete(world, config('c'))]).toEqual([true, true]);
  });

  it('lets a rollback begin with a deletion, but only a declared one', async () => {
    const world = await openWorld();
    await world.deploy([web()], WEB);
    await world.deploy([web(), byHelm(config('added'))], WEB);
    expect(rulesOf(await world.remove(config('added')))).toEqual(['delete', 'record']);
    await world.apply(release('pending-rollback'));
    expect(rulesOf(await world.remove(config('added')))).toEqual(['approved', 'rollback']);
  });

  it('keeps in a rollback an object that was there before both sets', async () => {
    const world = await openWorld();
    await world.deploy([web('1'), POLICY], WEB);
    await world.deploy([web('2')], WEB);
    await world.deploy([web('3'), POLICY], WEB);
    expect(rulesOf(await world.apply(web('2'), { user: 'gitops' }))).toEqual(['approved', 'rollback']);
    expect(await mayDelete(world, POLICY)).toBe(false);
  });
});

describe('the deletes that a server computes', () => {
  const removals = (world: World, things: readonly Thing[], { isWhole = true, application = 'web' } = {}) =>
    removalsOf(
      listSet(things.map(documentOf), false, { heading: { application } }),
      world.heldSets(),
      isWhole,
    ).toSorted();

  it('leave out hooks, kept objects and those of another application', async () => {
    const world = await openWorld();
    const hook = config('hook', '1', { annotations: { 'helm.sh/hook': 'pre-install' } });
    const kept = config('kept', '1', { annotations: { 'helm.sh/resource-policy': 'keep' } });
    await world.deploy([web(), POLICY, job(), hook, kept, config('shared')], WEB);
    await world.deploy([config('shared'), config('own')], { application: 'other' });
    expect(removals(world, [web('2')])).toEqual(['batch/Job/shop/migrate', POLICY_ID]);
    expect([removals(world, []), removals(world, [web('2')], { application: 'adopted' })]).toEqual([[], []]);
  });

  it('have a Namespace only if nothing stays in it', () => {
    const id = '/Namespace//old';
    const inForce = (inside: string, isKept: boolean) => [
      {
        ...{ digest: 'a', application: 'web', objects: new Map(), deletes: new Set<string>() },
        held: new Map([
          [id, { isKept: false, container: { digest: '', json: new Uint8Array() } }],
          [inside, { isKept }],
        ]),
      },
    ];
    const next = listSet([documentOf(web())], false, { heading: { application: 'web' } });
    expect(removalsOf(next, inForce('/Secret/old/a', false), true)).toEqual([id, '/Secret/old/a']);
    expect(removalsOf(next, inForce('/Secret/old/a', true), true)).toEqual([]);
  });

  it('are those that version 1 would drop, unless the environment refuses that version', async () => {
    const world = await openWorld();
    await world.deploy([web(), POLICY, config('a')], WEB);
    expect(removals(world, [config('a', '2')], { isWhole: false })).toEqual([]);
    expect(removals(world, [config('a', '2')])).toEqual(['apps/Deployment/shop/web', POLICY_ID]);
  });

  it('stay the same when the job runs again after its set has started', async () => {
    const world = await openWorld();
    await world.deploy([web('1'), POLICY], WEB);
    await world.deploy([web('2')], { ...WEB, deletes: [POLICY] });
    expect([removals(world, [web('2')]), removals(world, [web('3')])]).toEqual([[POLICY_ID], []]);
    // The object has moved to another application.
    await world.deploy([POLICY], { application: 'network' });
    expect(removals(world, [web('2')])).toEqual([]);
  });
});
