// SPDX-License-Identifier: Apache-2.0
// The figures about delivery, from a signed ledger. The time is Thursday 14:30, so the current week began 86.5 hours ago.
import { afterEach, describe, expect, it } from '@jest/globals';
import { at } from '../../../base/json/fields.ts';
import { eventStatements } from '../../../engine/delivery/timeline/statements.ts';
import type { DecisionPredicate } from '../../../engine/record/predicate.ts';
import { figuresOf } from '../../../ui/overview/figures/figures.ts';
import { occurrencesOf } from '../../../ui/overview/figures/occurrences.ts';
import { overviewSection } from '../../../ui/overview/index.ts';
import type { CheckMilestone, Site } from '../../../ui/site/index.ts';
import { newSigner } from '../../attest/fixture.ts';
import { closeWorlds, type Given, openWorld, PENDING, startOf, WEB } from '../deployments/world.ts';
import { faultsOf, OPERATIONS } from '../described.ts';
import { bodyOf, NOW, visit, visitorWith, wordsOf } from '../site.ts';
import { approvedBy, checkIn, driftIn, hoursAgo, imageOf, startIn } from './process.ts';

afterEach(closeWorlds);

const PROJECT = `environments:
  - {name: pay/staging, tier: staging, namespaces: [pay-staging], require: [policy, record]}
  - {name: pay/production, tier: production, namespaces: [pay], require: [policy, record]}
  - {name: cart/production, tier: production, namespaces: [cart], require: [policy, record]}
  - {name: legacy, tier: production, namespaces: [shop]}
recordSources: [{ledger: own}]`;

const ZERO = {
  ...{ changes: 0, rollbacks: 0, promoted: 0, approved: 0 },
  ...{ waivers: 0, breakGlass: 0, lifts: 0, drift: 0, withoutRecord: 0, unverified: 0 },
};
const HOUR = 3_600;
const OPTIONS = { scope: 'all', environment: undefined, team: undefined, weeks: 2, now: NOW } as const;

const siteWith = async (records: NonNullable<Given['records']>): Promise<Site> =>
  (await openWorld({ project: PROJECT, records })).site;
const totalOf = async (site: Site, options: Partial<Parameters<typeof figuresOf>[1]> = {}) =>
  (await figuresOf(site, { ...OPTIONS, ...options })).total;

/** A check and its start. */
function deployed(...given: Parameters<typeof checkIn>) {
  const one = checkIn(...given);
  return [one, startIn(one, given[2])] as const;
}

const GLASS: Partial<DecisionPredicate> = {
  basis: 'break-glass',
  findings: [
    { rule: 'pod.privileged', result: 'warn', severity: 'high', object: WEB, controls: [], waiver: 'G-1' },
  ],
};

/** Version 1 of pay passes staging last week. Version 2 waits for an approval and is rolled back. cart uses a waiver and drifts. */
function twoWeeks() {
  const [first, firstStart] = deployed('pay/production', '1', 100);
  return [
    ...deployed('pay/staging', '1', 104),
    ...[first, firstStart],
    ...deployed('pay/staging', '2', 30),
    checkIn('pay/production', '2', 23, PENDING),
    ...deployed('pay/production', '2', 20, { with: approvedBy() }),
    startIn(first, 10, { how: 'rolled-back' }),
    ...deployed('cart/production', '2', 5, { waived: ['images.digest'] }),
    driftIn('cart/production', 2),
  ];
}

describe('the figures', () => {
  it('count the changes of production by team and by week', async () => {
    const last = { ...ZERO, changes: 1, rollbackShare: 0, promoted: 1, secondsToProduction: 4 * HOUR };
    const waited = {
      rollbacks: 1,
      promoted: 1,
      secondsToProduction: 10 * HOUR,
      approved: 1,
      secondsToApproval: 3 * HOUR,
    };
    const both = { ...ZERO, ...waited, promoted: 2, secondsToProduction: 7 * HOUR };
    const cart = { ...ZERO, changes: 1, rollbackShare: 0, waivers: 1, drift: 1 };
    const weeks = (before: object, now: object) => [
      { from: '2026-12-07', ...before },
      { from: '2026-12-14', ...now },
    ];
    expect(await figuresOf(await siteWith(twoWeeks()), OPTIONS)).toEqual({
      time: NOW.toISOString(),
      incomplete: [],
      environments: ['pay/production', 'cart/production', 'legacy'],
      total: { ...both, changes: 4, rollbackShare: 1 / 4, waivers: 1, drift: 1 },
      weeks: weeks(last, { ...cart, ...waited, changes: 3, rollbackShare: 1 / 3 }),
      teams: [
        {
          name: 'pay',
          total: { ...both, changes: 3, rollbackShare: 1 / 3 },
          weeks: weeks(last, { ...ZERO, ...waited, changes: 2, rollbackShare: 1 / 2 }),
        },
        { name: 'cart', total: cart, weeks: weeks(ZERO, cart) },
      ],
    });
  });

  it('count once what replicas, clusters and snapshots repeat, and no adopted set', async () => {
    const [one, two] = [checkIn('pay/production', '1', 9), checkIn('pay/production', '2', 8)];
    const place = { environment: 'pay/production', cluster: {}, time: hoursAgo(1) };
    const snapshot = eventStatements(startOf(checkIn('pay/production', '0', 11), 0.4), place, {
      id: 's',
      covers: 0,
    });
    const site = await siteWith([
      ...[one, two, startIn(one, 9), startIn(one, 8.9), startIn(two, 8), startIn(one, 7, { cluster: 'us' })],
      ...[startIn(one, 6, { how: 'rolled-back' }), startIn(one, 5.9, { how: 'rolled-back' })],
      startIn(checkIn('pay/production', '3', 5), 5, { how: 'adopted' }),
      ...[driftIn('pay/production', 3), driftIn('pay/production', 3, 2), Buffer.from(snapshot.join(''))],
      ...[driftIn('pay/production', 3 - 1 / HOUR), driftIn('pay/production', 1)],
    ]);
    expect(await totalOf(site)).toEqual({
      ...ZERO,
      changes: 3,
      rollbacks: 1,
      rollbackShare: 1 / 3,
      drift: 2,
    });
  });

  it('leave out what no trusted key has signed, and say so', async () => {
    const world = await openWorld({ project: PROJECT });
    const [forged, start] = deployed('pay/production', '1', 9, { waived: ['images.digest'] });
    await world.addBy(
      newSigner(),
      forged,
      startIn(checkIn('pay/production', '2', 5), 5),
      driftIn('pay/production', 1),
    );
    await world.add(start);
    expect(await totalOf(world.site)).toEqual({
      ...ZERO,
      changes: 1,
      rollbackShare: 0,
      withoutRecord: 1,
      unverified: 3,
    });
    expect(wordsOf(await visit(overviewSection(world.site), '/ui/figures'))).toContain(
      '3 statements are left out, because no trusted key signed. This server lacks the record of 1 change, so times and exceptions are incomplete.',
    );
  });

  it("begin the time to production with the soak in the record, and follow no image that is known or another team's", async () => {
    const soak = {
      environment: 'pay/staging',
      state: 'finished',
      statement: 'b'.repeat(64),
      set: 'c'.repeat(64),
      ...{ workloads: [WEB], from: hoursAgo(15), until: hoursAgo(13), end: hoursAgo(13) },
    } as const;
    const images = [{ ref: 'web', digest: imageOf('1'), soaks: [soak] }];
    const promotion = {
      from: ['pay/staging'],
      soak: '2h',
      images,
      metrics: [],
      statements: [soak.statement],
    };
    const site = await siteWith([
      ...deployed('pay/production', '1', 9, { with: { process: { promotion } } }),
      ...deployed('pay/staging', '1+config', 8),
      ...deployed('pay/production', '1+config', 7),
      ...deployed('cart/production', '1', 6),
    ]);
    expect(await totalOf(site)).toEqual({
      ...ZERO,
      changes: 3,
      rollbackShare: 0,
      promoted: 1,
      secondsToProduction: 6 * HOUR,
    });
  });

  it('tell lifts from break-glass, and count a break-glass once for the writes that no record approves', async () => {
    const lifted = (more: object) => ({ process: { lifted: [{ what: 'freezes', ...more } as const] } });
    const write = (hours: number) =>
      checkIn('pay/production', 'x', hours, { with: { ...GLASS, phase: 'admission' } });
    const site = await siteWith([
      ...deployed('pay/production', '1', 9, { with: lifted({ role: 'release' }) }),
      ...deployed('pay/production', '2', 8, {
        with: { ...GLASS, ...lifted({ breakGlass: 'd'.repeat(64) }) },
      }),
      ...[write(7), write(6)],
    ]);
    expect(await totalOf(site)).toEqual({ ...ZERO, changes: 2, rollbackShare: 0, lifts: 1, breakGlass: 2 });
  });

  it('take the first allow of a set for its change where no record is required', async () => {
    const site = await siteWith([
      ...[checkIn('legacy', '1', 9), checkIn('legacy', '2', 8), checkIn('legacy', '1', 7)],
      ...[checkIn('legacy', '3', 6, { failed: ['images.digest'] }), checkIn('pay/production', '1', 5)],
    ]);
    const { teams } = await figuresOf(site, OPTIONS);
    expect(teams.map(({ name, total }) => [name, total])).toEqual([
      ['shop', { ...ZERO, changes: 2, rollbackShare: 0 }],
    ]);
  });

  it('end the wait for approval with the last signature, not with the freeze after it', () => {
    const asked: CheckMilestone = {
      ...{ kind: 'check', environment: 'production', at: 10, record: 'asked', set: 'one' },
      ...{
        isAllow: false,
        isRollback: false,
        lacksApproval: true,
        approvals: [],
        images: [],
        exceptions: [],
      },
    };
    const released = {
      ...asked,
      at: 900,
      record: 'released',
      isAllow: true,
      lacksApproval: false,
      approvals: ['20', '70'],
    };
    const around = { isProtected: () => false, isBefore: () => false, approvedAt: Number };
    expect(occurrencesOf([asked, { ...asked, at: 20 }, released], around)).toEqual([
      { environment: 'production', at: 900, counts: ['changes'], toApproval: 60 },
    ]);
  });

  it('use nothing of an environment that the visitor may not see', async () => {
    const site = await siteWith(twoWeeks());
    const own = {
      ...ZERO,
      changes: 3,
      rollbacks: 1,
      rollbackShare: 1 / 3,
      approved: 1,
      secondsToApproval: 3 * HOUR,
    };
    expect(await totalOf(site, { scope: ['pay/production'] })).toEqual(own);
    expect(await totalOf(site, { environment: 'pay/production' })).toEqual({
      ...own,
      promoted: 2,
      secondsToProduction: 7 * HOUR,
    });
    expect(await totalOf(site, { scope: ['pay/staging'] })).toEqual({
      ...ZERO,
      changes: 2,
      rollbackShare: 0,
    });
    expect(await totalOf(site, { scope: ['pay/production'], team: 'cart' })).toEqual(ZERO);
    const visitor = visitorWith({ scope: ['pay/staging'] });
    await expect(
      visit(overviewSection(site), '/ui/figures?environment=legacy', visitor),
    ).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
  });
});

describe('/ui/figures and /v1/reports/figures', () => {
  it('give each chart a CSV file, and describe their JSON', async () => {
    const section = overviewSection(await siteWith(twoWeeks()));
    const get = async (address: string) => bodyOf(await visit(section, address));
    const page = await get('/ui/figures?weeks=2');
    expect([...page.matchAll(/role="img" aria-label="([^"]*) The table/g)].map(([, text]) => text)).toEqual([
      'Changes a week, by week. The mean is 2.',
      'Time to production, by week. The median is 7 h, of 2 changes.',
      'Wait for approval, by week. The median is 3 h, of 1 change.',
      'Share of rollbacks, by week. It is 25%: 1 of 4 changes.',
      'Exceptions, by week. There was 1 exception.',
      'Drift, by week. 1 object began to differ from what is approved.',
    ]);
    const links = [...page.matchAll(/href="([^"]*)" download/g)].map(([, href = '']) =>
      href.replaceAll('&amp;', '&'),
    );
    const files = (await Promise.all(links.map(get))).map((text) => text.trimEnd().split('\r\n'));
    const lacks = 'Changes without their record,Unverified statements';
    expect(files.map((lines) => lines.length)).toEqual([7, 7, 7, 7, 7, 7, 3]);
    expect(files[1]).toEqual([
      `Week from (UTC),Team,To production (median seconds),Changes with a new image,${lacks}`,
      ...['2026-12-07,(all),14400,1,0,0', '2026-12-14,(all),36000,1,0,0'],
      ...['2026-12-07,pay,14400,1,0,0', '2026-12-14,pay,36000,1,0,0'],
      ...['2026-12-07,cart,,0,0,0', '2026-12-14,cart,,0,0,0'],
    ]);
    expect(files[6]).toEqual([
      `Team,Changes,To production (median seconds),Wait for approval (median seconds),Rollback share (0 to 1),Waivers,Break-glass,Lifts,Drift,${lacks}`,
      'pay,3,25200,10800,0.3333,0,0,0,0,0,0',
      'cart,1,,,0,1,0,0,1,0,0',
    ]);
    const operation = OPERATIONS.find(({ path }) => path === '/v1/reports/figures')?.operation;
    const headers = new Headers({ 'content-type': 'application/json' });
    expect(faultsOf(operation, { status: 200, headers, text: await get('/v1/reports/figures') })).toEqual([]);
  });

  it('say that the ledger is not read yet, and then refuse a CSV file', async () => {
    const site = await siteWith([]);
    const section = overviewSection({
      ...site,
      records: { ...site.records, progress: () => ({ done: 5_000, total: 10_000 }) },
    });
    expect(at(await visit(section, '/v1/reports/figures'), 'value', 'incomplete')).toEqual([
      'The ledger is still being read (50%), so lists and counts are incomplete.',
    ]);
    expect(wordsOf(await visit(section, '/ui/figures'))).toMatch(/^At least 0 changes in 12 weeks /);
    await expect(visit(section, '/v1/reports/figures?table=drift')).rejects.toMatchObject({
      code: 'UI_UNAVAILABLE',
    });
    for (const query of ['weeks=0', 'weeks=54', 'table=x', 'format=csv', 'teams=pay'])
      await expect(visit(section, `/v1/reports/figures?${query}`)).rejects.toMatchObject({
        code: 'UI_REQUEST',
      });
  });
});
