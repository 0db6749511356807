// SPDX-License-Identifier: Apache-2.0
// The way of each application and the freezes, in the summary, on the overview and in `countersign status`.
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { paintFor } from '../../../cli/output/text/paint.ts';
import { statusText } from '../../../cli/status/text.ts';
import { projectIn } from '../../../engine/config/project.ts';
import type { AppliedImages, PromotionEvidence } from '../../../engine/process/facts.ts';
import { isSummary } from '../../../reports/summary/shape.ts';
import { openOverviews, overviewSection } from '../../../ui/overview/index.ts';
import type { Change, Scope, Site } from '../../../ui/site/index.ts';
import { newSigner } from '../../attest/fixture.ts';
import { countersign } from '../../cli/world.ts';
import { closeWorlds, type Given, openWorld, PENDING } from '../deployments/world.ts';
import { faultsOf, OPERATIONS } from '../described.ts';
import { NOW, visit, wordsOf } from '../site.ts';
import { checkIn, hoursAgo, imageOf, ranIn, runOf, startIn } from './process.ts';

afterEach(closeWorlds);

const WEEKEND = `{reason: weekend, start: "0 16 * * 5", end: "0 8 * * 1", timeZone: Europe/Berlin}`;
const environmentsOf = (team: string, freezes = WEEKEND): string => `
  - {name: ${team}/production, tier: production, cluster: eu, namespaces: [${team}], require: [policy, record], promotion: {from: [${team}/canary], soak: 2h}, freezes: [${freezes}]}
  - {name: ${team}/canary, tier: production, cluster: lab, namespaces: [${team}-canary], require: [policy, record]}`;
const projectOf = (environments: string): string =>
  `recordSources: [{ledger: own}]\nledger: {directory: .countersign}\nenvironments:${environments}`;
const PROJECT = projectOf(environmentsOf('pay'));

const [live, canary] = [checkIn('pay/production', '1', 50), checkIn('pay/canary', '2', 1)];
const RUNNING = [live, startIn(live, 50), ranIn(live, '1', 50, 49), canary, startIn(canary, 1)];
const WEB_1 = { environment: 'pay/production', runs: { name: 'web 1', set: live.set } };
const WEB_2 = { name: 'web 2', set: canary.set };

const siteWith = async (records: NonNullable<Given['records']>, project = PROJECT): Promise<Site> =>
  (await openWorld({ project, records })).site;
const summaryOf = (site: Site, scope: Scope = 'all', visible = scope) =>
  openOverviews(site).summary({ scope, visible, isAdministrator: true, now: NOW });
const nextIn = async (site: Site) => (await summaryOf(site)).ways?.[0]?.steps.at(-1)?.next;

/** The site of one cluster's server, which knows the other cluster only by evidence. */
function serverOf(site: Site, cluster: string, evidence: () => Promise<PromotionEvidence>): Site {
  const [found, { server }] = [site.found(), site];
  if (found === undefined || server === undefined) throw new Error('the site has a Project and a server');
  const own = { ...found, project: projectIn(cluster, found.project) };
  return { ...site, found: () => own, server: { ...server, evidence } };
}

const stated = (
  version: string,
  ...run: readonly [from: number, until: number, ended?: 'replaced']
): AppliedImages => {
  const one = checkIn('pay/canary', version, run[0]);
  return {
    ...{
      statement: `${version} ${run}`,
      environment: one.environment,
      set: one.set,
      record: one.record,
      time: hoursAgo(run[1]),
    },
    ...{
      application: 'web',
      revision: version,
      images: [imageOf(version)],
      runs: [runOf(one, version, ...run)],
    },
  };
};

describe('the way of an application', () => {
  it('follows promotion.from within a tier, and has the rest of the soak and the next freeze', async () => {
    const site = await siteWith([...RUNNING, ranIn(canary, '2', 0.75, 0.75)]);
    const summary = await summaryOf(site);
    const next = {
      ...WEB_2,
      soak: 'running',
      environment: 'pay/canary',
      soakedAt: '2026-12-17T15:45:00.000Z',
    };
    expect(summary.ways).toEqual([
      {
        team: 'pay',
        application: 'web',
        steps: [
          { environment: 'pay/canary', runs: WEB_2 },
          { ...WEB_1, next },
        ],
      },
    ]);
    const weekend = { reason: 'weekend', start: '2026-12-18T15:00:00.000Z', end: '2026-12-21T07:00:00.000Z' };
    expect(summary.environments.map(({ name, freezes }) => [name, freezes])).toEqual([
      ['pay/canary', undefined],
      ['pay/production', { current: [], next: weekend }],
    ]);
    const operation = OPERATIONS.find(({ path }) => path === '/v1/reports/summary')?.operation;
    const headers = new Headers({ 'content-type': 'application/json' });
    expect(faultsOf(operation, { status: 200, headers, text: JSON.stringify(summary) })).toEqual([]);
    const words = wordsOf(await visit(overviewSection(site), '/ui'));
    expect(words).toContain(
      'Application canary production pay/web 2 1 next: 2 soaks in canary for another 1 h 15 min',
    );
    expect(words).toContain('The next freeze starts in 24 h');
    expect(words).toContain('weekend next pay/production 18 Dec 2026, 15:00 UTC 21 Dec 2026, 07:00 UTC');
    const project = join(site.host.homeDirectory, 'countersign.yaml');
    const { exit, out } = await countersign(['status', '--project', project, '--env', 'pay/production'], {
      now: () => NOW,
    });
    expect([exit, ...out.split('\n\n').slice(1, 3)]).toEqual([
      0,
      `The way of 1 application
  way        pay/web: canary ${canary.set.slice(0, 7)} > production 1
    next     for production: ${canary.set.slice(0, 7)} soaks in canary for another 1 h 15 min`,
      `Freezes
  next       pay/production: weekend, from 2026-12-18 15:00 UTC until 2026-12-21
               07:00 UTC`,
    ]);
  });

  it.each([
    ['finished', [ranIn(canary, '2', 3, 1)], { soak: 'finished' }],
    [
      'interrupted',
      [ranIn(canary, '2', 1, 1), ranIn(canary, '2', 1, 0.5, 'unready')],
      { soak: 'interrupted', environment: 'pay/canary' },
    ],
    ['unknown', [], { soak: 'unknown', environment: 'pay/canary' }],
  ] as const)('says that a soak is %s', async (_, records, expected) => {
    expect(await nextIn(await siteWith([...RUNNING, ...records]))).toEqual({ ...WEB_2, ...expected });
  });

  it('has no next version if its image is not new, and believes no other key', async () => {
    const world = await openWorld({ project: PROJECT, records: [...RUNNING, ranIn(canary, '1', 1, 1)] });
    await world.addBy(newSigner(), ranIn(canary, '2', 3, 0.5));
    expect(await nextIn(world.site)).toBeUndefined();
  });

  it('prefers the requested version to the version in the earlier environment when it shows a soak', async () => {
    const asked = checkIn('pay/production', '3', 0.5, PENDING);
    const site = await siteWith([...RUNNING, ranIn(canary, '2', 3, 1), asked]);
    const change = await site.changes.find('pay/production', asked.set);
    if (change === undefined) throw new Error('the check is in the ledger');
    const roles = [
      { role: 'release', count: 1, lifts: ['promotion'], given: [], able: ['dana'], excluded: [] },
    ] as const;
    const held: Change = {
      ...change,
      stage: 'waiting',
      waitsFor: ['process.soak'],
      approvals: { state: 'unneeded', roles, rejections: [] },
    };
    const waiting: Site['changes']['waiting'] = async (scope) =>
      scope.includes('pay/production') ? [held] : [];
    const summary = await summaryOf({
      ...site,
      changes: { ...site.changes, waiting, stalled: async () => [] },
    });
    expect(summary.ways?.[0]?.steps[1]?.next).toEqual({
      name: 'web 3',
      set: asked.set,
      soak: 'missing',
      environment: 'pay/canary',
    });
    expect(summary.attention.filter(({ state }) => state === 'waiting').map(({ text }) => text)).toEqual([
      'web 3 waits in pay/production for its soak, with no end in sight; a lift needs dana (release).',
    ]);
  });

  it("takes another cluster from the server's last known evidence, for visitors who may see it", async () => {
    const applied = [stated('2', 1, 1), stated('0', 9, 0.9, 'replaced')];
    const base = await siteWith(RUNNING.slice(0, 3));
    const site = serverOf(base, 'eu', async () => ({
      applied,
      revoked: [{ environment: 'pay/canary', digest: applied[0]?.record ?? '' }],
    }));
    expect((await summaryOf(site)).ways?.[0]?.steps).toEqual([
      { environment: 'pay/canary', cluster: 'lab', runs: WEB_2 },
      { ...WEB_1, next: { ...WEB_2, soak: 'revoked', environment: 'pay/canary' } },
    ]);
    expect(wordsOf(await visit(overviewSection(site), '/ui'))).toContain(
      'pay/web 2 in cluster lab 1 next: 2 was revoked in canary',
    );
    expect((await summaryOf(site, ['pay/production'])).ways?.[0]?.steps).toEqual([WEB_1]);
    const failing = await summaryOf(serverOf(base, 'eu', () => Promise.reject(new Error('no answer'))));
    expect([failing.ways, failing.incomplete]).toEqual([undefined, ['The soaks cannot be read: no answer']]);
  });

  it('tells the server of the earlier environment how long the soak for the other cluster lasts', async () => {
    const site = serverOf(await siteWith(RUNNING.slice(3)), 'lab', async () => ({
      applied: [stated('2', 1, 1)],
      revoked: [],
    }));
    const next = { ...WEB_2, soak: 'running', environment: 'pay/canary', soakedAt: hoursAgo(-1) };
    expect((await summaryOf(site)).ways?.[0]?.steps).toEqual([
      { environment: 'pay/canary', runs: WEB_2 },
      { environment: 'pay/production', cluster: 'eu', next },
    ]);
  });
});

describe('the summary of many environments', () => {
  it('has one item for a freeze without an end, a short text, and is accepted without the new fields', async () => {
    const incident = `${WEEKEND}, {reason: incident 7, start: "2026-12-17T09:00"}`;
    const teams = ['pay', ...Array.from({ length: 11 }, (_, index) => `t${index}`)];
    const summary = await summaryOf(
      await siteWith([], projectOf(teams.map((team) => environmentsOf(team, incident)).join(''))),
    );
    const text = statusText(summary, paintFor(false), true)
      .split('\n\n')
      .map((block) => block.replace(/\s+/g, ' '));
    const names = 'pay/production, t0/production, t1/production and 9 others';
    expect(summary.attention.filter(({ state }) => state === 'warning')).toEqual([
      {
        state: 'warning',
        text: `The freeze "incident 7" has no end, and has stopped changes since 2026-12-17 09:00 UTC in ${names}.`,
        href: '/ui#freezes',
      },
    ]);
    expect(text.slice(1, -1)).toEqual([
      `Freezes frozen ${names}: incident 7, since 2026-12-17 09:00 UTC without an end next ${names}: weekend, from 2026-12-18 15:00 UTC until 2026-12-21 07:00 UTC`,
      '24 environments details countersign status --env NAME, or --format json for all',
    ]);
    const older = {
      ...summary,
      ways: undefined,
      environments: summary.environments.map(({ freezes: _, ...one }) => one),
    };
    const broken = { ...summary, ways: [{ application: 'web', steps: [{ environment: 'a', next: WEB_2 }] }] };
    expect([summary, older, broken].map(isSummary)).toEqual([true, true, false]);
  });
});
