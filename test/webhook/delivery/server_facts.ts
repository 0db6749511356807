// SPDX-License-Identifier: Apache-2.0
// What the state of the server itself changes: a record source that has failed for too long, and the RoleBinding for its own account.
import { describe, expect, it } from '@jest/globals';
import type { JsonObject } from '../../../engine/manifest/index.ts';
import { later } from '../../engine/delivery/bundle/approved.ts';
import { config, POLICY, web } from './things.ts';
import { openWorld, rulesOf, type Thing, UID, type World } from './world.ts';

const STALE = { staleSource: { message: 'no new set starts' } };
const started = ({ ledger }: World, how: string): boolean =>
  ledger.some((text) => text.includes(`"how":"${how}"`));

describe('while a record source has failed for too long', () => {
  it('no new set starts, but sets in force and rollbacks go on', async () => {
    const world = await openWorld();
    await world.deploy([web('1')]);
    await world.publish([web('2'), POLICY]);
    await world.apply(web('2'));
    await world.tend();
    await world.publish([config('new')], { application: 'other' });
    world.server = STALE;
    expect((await world.apply(config('new'))).findings[0]?.message).toMatch(/: no new set starts$/);
    expect(rulesOf(await world.apply(POLICY))).toEqual(['approved']);
    expect(rulesOf(await world.apply(web('1'), { user: 'gitops' }))).toEqual(['approved', 'rollback']);
    world.server = {};
    expect(rulesOf(await world.apply(config('new')))).toEqual(['approved']);
  });

  it.each(['adopted', 'reinstated'])('a set is not %s', async (how) => {
    const world = await openWorld();
    world.server = STALE;
    await world.plant(web());
    const set = await world.publish([web()], how === 'adopted' ? { application: how } : {});
    if (how === 'reinstated')
      await world.order({
        ...{ kind: 'reinstate', id: '0'.repeat(64), environment: 'production', people: ['bob', 'carol'] },
        ...{ sets: [set.digest], clusterUid: UID },
        ...{ time: world.time.toISOString(), until: later(8, world.time).toISOString() },
      });
    await world.tend();
    const before = started(world, how);
    world.server = {};
    await world.tend();
    expect([before, started(world, how)]).toEqual([false, true]);
  });
});

describe('the RoleBinding with which the webhook reads a namespace', () => {
  const account = { namespace: 'countersign', name: 'countersign' };
  const own = { kind: 'ServiceAccount', ...account };
  const binding = (roleRef: JsonObject = {}, subjects: readonly JsonObject[] = [own]): Thing => ({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: 'reader', namespace: 'shop' },
    roleRef: {
      apiGroup: 'rbac.authorization.k8s.io',
      kind: 'ClusterRole',
      name: 'countersign-reader',
      ...roleRef,
    },
    subjects: [...subjects],
  });

  it('needs no record, unless it has another role or another subject', async () => {
    const world = await openWorld();
    const rules = async (thing: Thing) => rulesOf(await world.apply(thing, { dryRun: true })).join();
    expect(await rules(binding())).toBe('candidates');
    world.server = { account };
    const others = [
      binding({ name: 'admin' }),
      binding({ kind: 'Role' }),
      binding({}, [own, { kind: 'User', name: 'eve' }]),
      binding({}, [{ ...own, namespace: 'shop' }]),
      binding({}, [{ ...own, name: 'default' }]),
      binding({}, [{ ...own, kind: 'User' }]),
      { ...binding(), metadata: { ...binding().metadata, ownerReferences: [{ kind: 'Pod', name: 'gone' }] } },
    ];
    expect(await Promise.all([binding(), ...others].map(rules))).toEqual([
      'reader',
      ...others.map(() => 'candidates'),
    ]);
    expect(rulesOf(await world.remove(binding()))).toEqual(['delete']);
    await world.plant(binding({}, [{ kind: 'User', name: 'eve' }]));
    expect(await rules(binding())).toBe('candidates');
  });

  it('does not take the name of an approved RoleBinding', async () => {
    const world = await openWorld();
    world.server = { account };
    await world.publish([binding({ name: 'view' })]);
    expect(rulesOf(await world.apply(binding()))).toEqual(['content', 'content /roleRef/name']);
  });
});
