// SPDX-License-Identifier: Apache-2.0
// Sets over time: start, drift, supersession, rollback, revocation, and what replicas and rebuilt clusters know.
import { describe, expect, it } from '@jest/globals';
import type { ApprovedSet, Order } from '../../../engine/delivery/bundle/set.ts';
import { findInstallation } from '../../../project/installation.ts';
import { openCatalogues } from '../../../webhook/delivery/catalogues.ts';
import { later, PRODUCTION } from '../../engine/delivery/bundle/approved.ts';
import { byHelm, config, job, POLICY, release, web } from './things.ts';
import { openWorld, rulesOf, UID, type World } from './world.ts';

const DAY = 24;
const OTHER_UID = '22222222-2222-2222-2222-222222222222';

const about = ({ time }: World) => ({
  ...{ id: '0'.repeat(64), environment: 'production' },
  ...{ time: time.toISOString(), until: later(8, time).toISOString() },
});
const rollbackTo = (set: ApprovedSet, world: World): Order => ({
  kind: 'rollback',
  set: set.digest,
  person: 'bob',
  ...about(world),
});
const reinstate = (sets: readonly ApprovedSet[], clusterUid: string, world: World): Order => ({
  ...{ kind: 'reinstate', sets: sets.map(({ digest }) => digest), clusterUid, people: ['bob', 'carol'] },
  ...about(world),
});

/** A world in which version 2 has replaced version 1 an hour ago. */
async function upgraded(options?: Parameters<typeof openWorld>[0]) {
  const world = await openWorld(options);
  const [first, second] = [await world.deploy([web('1')]), await world.deploy([web('2')])];
  world.pass(1);
  return { world, first, second };
}

describe('the start of a set', () => {
  it('is denied after startBy', async () => {
    const world = await openWorld();
    await world.publish([web()]);
    world.pass(8.1);
    expect((await world.apply(web())).findings[0]?.message).toMatch(
      /does not count: it had to be applied by 2026-11-24T20:01Z$/,
    );
  });

  it('lets the rest of the set follow after startBy', async () => {
    const world = await openWorld();
    await world.publish([web(), POLICY]);
    await world.apply(web());
    world.pass(400 * DAY);
    expect(rulesOf(await world.apply(POLICY))).toEqual(['approved']);
  });

  it('does not happen in a dry run', async () => {
    const world = await openWorld();
    await world.publish([web()]);
    expect(rulesOf(await world.apply(web(), { dryRun: true }))).toEqual(['approved']);
    world.pass(9);
    expect(rulesOf(await world.apply(web()))).toEqual(['record']);
  });

  it('is noticed in a dry run if the stored object already is the approved one', async () => {
    const world = await openWorld();
    await world.deploy([web('1')]);
    await world.apply(web('2'), { isForced: true });
    await world.publish([web('2')]);
    await world.apply(web('2'), { dryRun: true });
    world.pass(9);
    await world.plant(web('3'));
    expect(rulesOf(await world.apply(web('2')))).toEqual(['approved']);
  });

  it.each([
    ['a variable', web('1', { container: { env: [{ name: 'DEBUG', value: '1' }] } })],
    ['the number of replicas', web('1', { spec: { replicas: 5 } })],
  ])('happens if the set only approves %s that a break-glass has stored', async (_what, fixed) => {
    const world = await openWorld();
    await world.deploy([web('1')]);
    await world.apply(fixed, { isForced: true });
    await world.publish([fixed]);
    await world.apply(fixed, { dryRun: true });
    world.pass(9);
    world.stored.clear();
    expect(rulesOf(await world.apply(fixed))).toEqual(['approved']);
  });

  it('does not happen when the set in force is applied again', async () => {
    const world = await openWorld();
    const first = await world.deploy([web('1'), POLICY]);
    await world.publish([web('2'), POLICY]);
    const answers = [await world.apply(POLICY), await world.apply(web('1'))];
    expect(answers.map(({ approval, previous }) => [approval, previous])).toEqual([
      [first.record, undefined],
      [first.record, undefined],
    ]);
  });

  it('chooses the older of two waiting sets, so that both can still be applied', async () => {
    const world = await openWorld();
    const older = await world.publish([web('1'), POLICY]);
    await world.publish([web('2'), POLICY]);
    expect((await world.apply(POLICY)).approval).toBe(older.record);
    for (const version of ['1', '2']) expect(rulesOf(await world.apply(web(version)))).toEqual(['approved']);
  });

  it('is refused if it cannot be recorded, and the set then has not started', async () => {
    const world = await openWorld();
    await world.publish([web()]);
    world.isLedgerDown = true;
    await expect(world.apply(web())).rejects.toThrow('the ledger is down');
    world.isLedgerDown = false;
    world.pass(9);
    expect(rulesOf(await world.apply(web()))).toEqual(['record']);
  });

  it('is refused if a newer set starts while the request is evaluated', async () => {
    const world = await openWorld();
    await world.publish([web('1')]);
    await world.publish([web('2')]);
    const end = await world.beginApply(web('1'));
    await world.apply(web('2'));
    await expect(end()).rejects.toMatchObject({ code: 'SET_OVERTAKEN' });
  });

  it('is skipped without a refusal if a newer set starts meanwhile and records are not enforced', async () => {
    const world = await openWorld({ environment: { enforceRecord: 'warn' } });
    await world.publish([web('1')]);
    const newer = await world.publish([web('2')]);
    const end = await world.beginApply(web('1'));
    await world.apply(web('2'));
    await end();
    const { approval, previous } = await world.apply(web('2'));
    expect([approval, previous]).toEqual([newer.record, undefined]);
  });

  it('happens by itself for an adopted set', async () => {
    const world = await openWorld();
    await world.publish([web(), POLICY], { application: 'adopted' });
    await world.tend();
    world.pass(9);
    expect([rulesOf(await world.apply(web())), world.reports()]).toEqual([['approved'], [['admitted']]]);
  });

  it('is not reported as an admission for an adopted set', async () => {
    const world = await openWorld();
    await world.publish([config('a')], { application: 'adopted' });
    await world.tend();
    expect(JSON.parse(world.ledger.at(-1) ?? '').predicate.unseen).toEqual(['/ConfigMap/shop/a']);
  });

  it('does not happen for an adopted set that lacks an approval', async () => {
    const world = await openWorld();
    await world.publish([web()], { application: 'adopted', approvers: ['bob'] });
    await world.tend();
    expect(rulesOf(await world.apply(web()))).toEqual(['record']);
  });

  it('supersedes only those objects of an adopted set that the new set has', async () => {
    const world = await openWorld();
    await world.publish([web('1'), POLICY], { application: 'adopted' });
    await world.tend();
    await world.deploy([web('2')]);
    const answers = [await world.remove(POLICY), await world.apply(POLICY), await world.apply(web('1'))];
    expect(answers.map(rulesOf)).toEqual([['delete'], ['approved'], ['record']]);
  });
});

describe('a set in force', () => {
  it('may repair drift long after startBy', async () => {
    const world = await openWorld();
    await world.deploy([web()]);
    world.pass(400 * DAY);
    await world.plant(web('drifted', { pod: { hostNetwork: true } }));
    expect(rulesOf(await world.apply(web()))).toEqual(['approved']);
  });

  it('allows no change after startBy', async () => {
    const world = await openWorld();
    await world.deploy([web()]);
    world.pass(9);
    expect(rulesOf(await world.apply(web('2')))[0]).toBe('content');
  });

  it('survives a change of the Project', async () => {
    const world = await openWorld();
    await world.change(await world.deploy([web()]), { startRefusal: { message: 'another Project' } });
    await world.plant(web('drifted'));
    expect(rulesOf(await world.apply(web()))).toEqual(['approved']);
  });

  it.each<[string, Partial<ApprovedSet> | 'gone', string]>([
    ['is revoked', { revoked: { message: 'bob revoked it' } }, 'record'],
    ['no longer verifies', { refusal: { message: 'its key is not trusted' } }, 'record'],
    ['is deleted from the store', 'gone', 'candidates'],
  ])('ends when its record %s', async (_what, change, rule) => {
    const world = await openWorld();
    await world.change(await world.deploy([web()]), change);
    await world.plant(web('drifted'));
    expect(rulesOf(await world.apply(web()))).toEqual([rule]);
  });

  it('stays revoked when the revocation disappears, also for a new replica', async () => {
    const world = await openWorld();
    const set = await world.publish([web()]);
    await world.change(set, { revoked: { message: 'bob revoked it' } });
    await world.tend();
    await world.change(set, {});
    expect((await (await world.replica()).apply(web())).findings[0]?.message).toMatch(/bob revoked it$/);
  });

  it('is revoked at once, while a set of another environment is still being prepared', async () => {
    const set = await (await openWorld()).publish([web()]);
    const catalogues = openCatalogues(findInstallation().toolchain);
    const environments = [{ ...PRODUCTION, name: 'staging' }, PRODUCTION];
    await catalogues.use({ sets: [set], orders: [] }, environments);
    const revoked = { ...set, revoked: { message: 'bob revoked it' } };
    const preparing = catalogues.use(
      { sets: [{ ...set, environment: 'staging' }, revoked], orders: [] },
      environments,
    );
    expect(catalogues.of('production').sets).toEqual([revoked]);
    await preparing;
  });

  it('is prepared in the same way while it waits, and is in no catalogue before its release', async () => {
    const set = await (await openWorld()).publish([web(), config('settings')]);
    const open = () => openCatalogues(findInstallation().toolchain);
    const [early, late] = [open(), open()];
    const forget = await early.anticipate(
      [...set.objects.values()].map(({ json }) => json),
      PRODUCTION,
    );
    expect(early.of('production').sets).toEqual([]);
    await Promise.all([early, late].map((one) => one.use({ sets: [set], orders: [] }, [PRODUCTION])));
    forget();
    const [first, second] = [early, late].map((one) =>
      [...set.objects.keys()].map((id) => one.of('production').expected(set, id)?.defaulted),
    );
    expect([first, first?.includes(undefined)]).toEqual([second, false]);
  });

  it('stays in force under a second valid record when the first is removed', async () => {
    const world = await openWorld();
    const first = await world.deploy([web()]);
    const second = await world.publish([web()]);
    await world.tend();
    await world.change(first, 'gone');
    world.pass(9);
    await world.plant(web('drifted'));
    expect((await world.apply(web())).approval).toBe(second.record);
  });

  it('does not stay in force under a second record without approvals', async () => {
    const world = await openWorld();
    const first = await world.deploy([web()]);
    await world.publish([web()], { approvers: [] });
    await world.tend();
    await world.change(first, { revoked: { message: 'bob revoked it' } });
    await world.plant(web('drifted'));
    expect(rulesOf(await world.apply(web()))).toEqual(['record']);
  });

  it('is not disturbed by another application that shares an object', async () => {
    const world = await openWorld();
    await world.deploy([web(), POLICY, config('shared')]);
    await world.deploy([web('1', { name: 'cart' }), config('cart'), config('shared')]);
    world.pass(9);
    await world.plant(web('drifted'));
    expect(rulesOf(await world.apply(web()))).toEqual(['approved']);
  });
});

describe('a superseded set', () => {
  it('is denied, with the command for a rollback', async () => {
    const { world, first } = await upgraded();
    const [finding] = (await world.apply(web('1'))).findings;
    expect([finding?.rule, finding?.remedy]).toEqual([
      'delivery.record',
      expect.stringContaining(`countersign rollback sha256:${first.digest} --env production`),
    ]);
  });

  it('stays denied when the newer record is deleted from the store', async () => {
    const { world, second } = await upgraded();
    await world.change(second, 'gone');
    expect(rulesOf(await world.apply(web('1')))).toEqual(['record']);
  });

  it('is denied if it never started, although its record is valid', async () => {
    const world = await openWorld();
    await world.publish([web('1')]);
    await world.deploy([web('2')]);
    expect(rulesOf(await world.apply(web('1'), { user: 'gitops' }))).toEqual(['record']);
  });

  it('needs a rollback once a second record, signed before the set was superseded, has expired', async () => {
    const world = await openWorld();
    const first = await world.deploy([web('1')]);
    await world.publish([web('2')]);
    await world.publish([web('1')]);
    await world.tend();
    await world.apply(web('2'));
    await world.change(first, 'gone');
    world.pass(9);
    const answers = [await world.apply(web('1')), await world.apply(web('1'), { user: 'gitops' })];
    expect(answers.map(rulesOf)).toEqual([['record'], ['approved', 'rollback']]);
  });

  it('cannot change an object that a newer set has left as it was', async () => {
    const world = await openWorld();
    await world.deploy([web('1'), POLICY, config('a')]);
    await world.deploy([config('a', '2')]);
    await world.apply(config('a'), { user: 'gitops' });
    await world.deploy([web('2'), POLICY, config('a')]);
    expect(rulesOf(await world.apply(config('a', '2')))).toEqual(['record']);
  });

  it('may start again with a newer record', async () => {
    const { world, second } = await upgraded();
    await world.publish([web('1')]);
    expect((await world.apply(web('1'))).previous).toEqual({ digest: second.record, relation: 'supersedes' });
  });
});

describe('a rollback', () => {
  it('is allowed after a signed declaration, warns, and is recorded as one', async () => {
    const { world, first } = await upgraded();
    world.pass(89 * DAY);
    await world.order(rollbackTo(first, world));
    const answer = await world.apply(web('1'));
    expect([rulesOf(answer), answer.previous]).toEqual([
      ['approved', 'rollback'],
      { digest: first.record, relation: 'rollback-to' },
    ]);
  });

  it.each([
    ['beyond the default window', {}, 91 * DAY],
    ['beyond a shorter window', { rollback: { within: '2d' } }, 2 * DAY],
    ['if the window is 0d', { rollback: { within: '0d' } }, 0],
  ])('is denied %s', async (_what, environment, hours) => {
    const { world, first } = await upgraded({ environment });
    world.pass(hours);
    await world.order(rollbackTo(first, world));
    expect((await world.apply(web('1'), { user: 'gitops' })).findings[0]?.message).toMatch(
      /rollbacks are allowed for \d+d$/,
    );
  });

  it('is denied to a revoked set', async () => {
    const { world, first } = await upgraded();
    await world.change(first, { revoked: { message: 'bob revoked it' } });
    expect(rulesOf(await world.apply(web('1'), { user: 'gitops' }))).toEqual(['record']);
  });

  it('is denied after the declaration has expired', async () => {
    const { world, first } = await upgraded();
    await world.order(rollbackTo(first, world));
    world.pass(9);
    expect(rulesOf(await world.apply(web('1')))).toEqual(['record']);
  });

  it('may be undone by the newer set, which consumes the declaration', async () => {
    const { world, first } = await upgraded();
    world.pass(DAY);
    await world.order(rollbackTo(first, world));
    await world.apply(web('1'));
    world.pass(1);
    expect([await world.apply(web('2')), await world.apply(web('1'))].map(rulesOf)).toEqual([
      ['approved'],
      ['record'],
    ]);
  });

  it('needs no declaration from a deliverer that the Project allows to roll back', async () => {
    const { world } = await upgraded();
    expect(rulesOf(await world.apply(web('1'), { user: 'gitops' }))).toEqual(['approved', 'rollback']);
  });

  it('is declared by Helm for one user and one release, until Helm has finished', async () => {
    const { world } = await upgraded();
    const rules = async (name: string, user = 'ci') => {
      await world.plant(byHelm(web('2'), name));
      return rulesOf(await world.apply(byHelm(web('1'), name), { user, dryRun: true }))[0];
    };
    await world.apply(release('pending-rollback'));
    expect([await rules('shop'), await rules('other'), await rules('shop', 'mallory')]).toEqual([
      'approved',
      'record',
      'record',
    ]);
    await world.apply(release('failed'));
    expect(await rules('shop')).toBe('record');
  });

  it('is not declared by a dry run of Helm, nor for ever by an interrupted run', async () => {
    const { world } = await upgraded();
    await world.plant(byHelm(web('2')));
    await world.apply(release('pending-rollback'), { dryRun: true });
    expect(rulesOf(await world.apply(byHelm(web('1'))))).toEqual(['record']);
    await world.apply(release('pending-rollback'));
    world.pass(1);
    expect(rulesOf(await world.apply(byHelm(web('1'))))).toEqual(['record']);
  });

  it('may begin with a deletion, but a mistaken one does not return to an older set', async () => {
    const world = await openWorld();
    await world.deploy([web('1')]);
    await world.deploy([web('2'), POLICY]);
    await world.deploy([web('2'), POLICY, config('a')]);
    expect(rulesOf(await world.remove(POLICY, { user: 'gitops' }))[0]).toBe('delete');
    expect(rulesOf(await world.remove(config('a'), { user: 'gitops' }))).toEqual(['approved', 'rollback']);
  });
});

describe('with several replicas and clusters,', () => {
  it('a replica reads the ledger before it denies a set that another replica has started', async () => {
    const world = await openWorld();
    const other = await world.replica();
    await world.publish([web(), POLICY]);
    await world.apply(web());
    world.pass(9);
    expect(rulesOf(await other.apply(POLICY))).toEqual(['approved']);
  });

  it('a snapshot alone tells a new replica which sets are in force and which are superseded', async () => {
    const { world } = await upgraded();
    world.ledger.length = 0;
    await world.tend();
    world.pass(9);
    await world.plant(web('drifted'));
    const fresh = await world.replica();
    expect([await fresh.apply(web('1')), await fresh.apply(web('2'))].map(rulesOf)).toEqual([
      ['record'],
      ['approved'],
    ]);
  });

  it('a replica that cannot read the ledger denies, until it can', async () => {
    const world = await openWorld();
    await world.publish([web()]);
    world.isLedgerDown = true;
    const fresh = await world.replica();
    expect((await fresh.apply(web())).findings[0]?.message).toMatch(/does not know which sets are in force/);
    world.isLedgerDown = false;
    expect(rulesOf(await fresh.apply(web()))).toEqual(['approved']);
  });

  it('a rebuilt cluster has no set in force until people reinstate it there', async () => {
    const { world, second } = await upgraded();
    world.pass(DAY);
    world.stored.clear();
    const rebuilt = await world.replica(OTHER_UID);
    const rules = async (version: string) => {
      await rebuilt.tend();
      return rulesOf(await rebuilt.apply(web(version)));
    };
    await world.order(reinstate([second], UID, world));
    expect(await rules('2')).toEqual(['record']);
    await world.order(reinstate([second], OTHER_UID, world));
    expect([await rules('1'), await rules('2')]).toEqual([['record'], ['approved']]);
  });

  it('a reinstatement does not start a rejected set', async () => {
    const world = await openWorld();
    const set = await world.publish([web()]);
    await world.change(set, { startRefusal: { rule: 'approval.rejected', message: 'bob rejected it' } });
    await world.order(reinstate([set], UID, world));
    expect((await world.apply(web())).findings.map(({ rule }) => rule)).toEqual(['approval.rejected']);
  });

  it('a reinstatement that is dated in the future does not count yet', async () => {
    const world = await openWorld();
    const set = await world.publish([web()]);
    world.pass(9);
    await world.order({ ...reinstate([set], UID, world), time: later(1, world.time).toISOString() });
    await world.tend();
    expect(rulesOf(await world.apply(web()))).toEqual(['record']);
  });

  it('a reinstatement does not undo a newer set', async () => {
    const world = await openWorld();
    const older = await world.publish([web('1')]);
    await world.deploy([web('2')]);
    await world.order(reinstate([older], UID, world));
    await world.tend();
    expect(rulesOf(await world.apply(web('1')))).toEqual(['record']);
  });

  it('a cluster that the Project does not list accepts no record, until people reinstate sets in it', async () => {
    const world = await openWorld({ project: { clusters: [{ name: 'eu-1', uid: UID }] } });
    const other = await world.replica(OTHER_UID);
    await world.publish([web()]);
    expect(rulesOf(await world.apply(web(), { dryRun: true }))).toEqual(['approved']);
    expect((await other.apply(web())).findings[0]?.message).toMatch(
      /this cluster \(uid 2{8}-.*\) is not enrolled$/,
    );
    await world.order(reinstate([], OTHER_UID, world));
    await other.tend();
    expect(rulesOf(await other.apply(web()))).toEqual(['approved']);
  });
});

describe('the applied/v1 statement', () => {
  const POLICY_ID = 'networking.k8s.io/NetworkPolicy/shop/closed';

  it('says complete once, when the last object has been admitted', async () => {
    const world = await openWorld();
    await world.publish([web(), POLICY]);
    await world.apply(web());
    await world.tend();
    expect(world.reports()).toEqual([]);
    await world.apply(POLICY);
    for (const replica of [world, world, await world.replica()]) await replica.tend();
    expect(world.reports()).toEqual([['admitted']]);
  });

  it('says partial for a set without its NetworkPolicy, and complete when that follows', async () => {
    const world = await openWorld();
    await world.publish([web(), POLICY]);
    await world.apply(web());
    await world.apply(POLICY, { dryRun: true });
    world.pass(0.2);
    await world.tend();
    await world.tend();
    await world.apply(POLICY);
    await world.tend();
    expect(world.reports()).toEqual([['partial', POLICY_ID], ['admitted']]);
  });

  it('says extra while a dropped object is still there', async () => {
    const world = await openWorld();
    await world.deploy([web(), POLICY]);
    await world.deploy([web('2')]);
    world.pass(0.01);
    await world.tend();
    await world.remove(POLICY);
    await world.tend();
    expect(world.reports()).toEqual([['extra', POLICY_ID], ['admitted']]);
  });

  it('counts an unchanged object that the deliverer does not send again', async () => {
    const world = await openWorld();
    await world.deploy([web(), POLICY]);
    await world.publish([web('2'), POLICY]);
    await world.apply(web('2'));
    await world.tend();
    expect(world.reports()).toEqual([['admitted']]);
  });

  it('does not count an object that was changed during a break-glass', async () => {
    const world = await openWorld({ environment: { completeWithin: '1s' } });
    await world.deploy([web(), config('a')]);
    await world.apply(config('a', '2'), { isForced: true });
    await world.publish([web('2'), config('a')]);
    await world.apply(web('2'));
    world.pass(0.01);
    await world.tend();
    expect(world.reports()).toEqual([['partial', '/ConfigMap/shop/a']]);
  });

  it('does not wait for hooks, for finished Jobs, or for kinds that the webhook never gets', async () => {
    const world = await openWorld();
    const hook = config('hook', '1', { annotations: { 'helm.sh/hook': 'test' } });
    await world.publish([job(), hook, { ...config('a'), apiVersion: 'example.com/v1', kind: 'Unsent' }]);
    await world.apply(job());
    await world.remove(job());
    await world.tend();
    expect(world.reports()).toEqual([['admitted']]);
  });

  it('adds up the objects that several replicas have admitted', async () => {
    const world = await openWorld();
    const other = await world.replica();
    await world.publish([web(), POLICY]);
    await world.apply(web());
    await other.apply(POLICY);
    await other.tend();
    await world.tend();
    expect(world.reports()).toEqual([['admitted']]);
  });

  it('is written again after a rollback', async () => {
    const world = await openWorld();
    for (const version of ['1', '2']) {
      await world.deploy([web(version)]);
      await world.tend();
    }
    await world.apply(web('1'), { user: 'gitops' });
    await world.tend();
    expect(world.reports()).toEqual([['admitted'], ['admitted'], ['admitted']]);
  });
});
