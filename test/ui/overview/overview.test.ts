// SPDX-License-Identifier: Apache-2.0
import { afterAll, describe, expect, it } from '@jest/globals';
import { gapStatement } from '../../../engine/record/gap.ts';
import { reportStatement } from '../../../reports/packs/sealed.ts';
import { isSummary } from '../../../reports/summary/shape.ts';
import type { OverviewWithOrganisation } from '../../../reports/summary/summary.ts';
import { overviewSection } from '../../../ui/overview/index.ts';
import {
  type Change,
  type HealthCheck,
  openUpdates,
  type Section,
  type ServerLink,
  type Site,
} from '../../../ui/site/index.ts';
import {
  bodyOf,
  type Decided,
  type Given,
  NOW,
  SIGNER,
  testSite,
  visit,
  visitorWith,
  wordsOf,
} from '../site.ts';

const person = (name: string, group: string): string =>
  `  - {name: ${name}, groups: [${group}], identities: [{issuer: 'https://id.example.com', subject: ${name}}]}`;

const PROJECT = `
environments:
  - {name: production, tier: production, approvals: [{role: security, count: 1, from: [security]}]}
  - {name: staging, tier: staging}
people:
${person('alice', 'shop')}
${person('bob', 'security')}
exemptions:
  - {reason: The agent reads its node, until: '2026-12-20', namespaces: [agents], rules: [pod.host-path], environments: [production]}
`;

const HOSTILE = '=1+1<script>"x"</script>';
const EXEMPT = {
  rule: 'pod.host-path',
  result: 'skip',
  severity: 'high',
  object: '/Pod/agents/agent',
  controls: [],
  exemption: { reason: 'The agent reads its node', until: '2026-12-20' },
} as const;

const RECORDS: readonly Decided[] = [
  { environment: 'staging', repository: 'shop/web', failed: ['images.digest'], daysAgo: 3 },
  {
    environment: 'staging',
    repository: 'shop/web',
    failed: ['images.digest', 'pod.privileged'],
    daysAgo: 2,
    revision: '2',
  },
  {
    environment: 'staging',
    application: HOSTILE,
    object: '/Pod/other/x',
    failed: ['pod.privileged'],
    daysAgo: 2,
  },
  { environment: 'staging', failed: ['images.digest'], with: { phase: 'audit' } },
  {
    environment: 'production',
    repository: 'hidden/agent',
    object: '/Pod/agents/agent',
    daysAgo: 1,
    with: { findings: [EXEMPT] },
  },
  {
    environment: 'production',
    repository: 'shop/web',
    application: 'web',
    requester: 'alice',
    failed: ['approval.missing'],
    revision: '3',
    daysAgo: 1,
  },
];

const GOOD: HealthCheck = { part: 'Webhook', state: 'good', text: 'It answers.' };
const serverWith = (health: ServerLink['health']): ServerLink => ({
  health,
  published: async () => [],
  sets: async () => [],
  approvedSet: async () => undefined,
  recordKeys: async () => [],
  reread: async () => undefined,
  vouchForLogin: async (text) => text,
  requests: async () => [],
  requestContent: async () => undefined,
  signReport: () => Promise.reject(new Error('not used')),
});
const HEALTHY = { server: serverWith(async () => [GOOD]) };

const opened: Awaited<ReturnType<typeof testSite>>[] = [];
afterAll(() => Promise.all(opened.map((site) => site.close())));

async function siteWith(given: Given): Promise<Site> {
  const site = await testSite({ sources: HEALTHY, ...given });
  opened.push(site);
  return site;
}

const site = await siteWith({ project: PROJECT, records: RECORDS });
const section = overviewSection(site);

async function summaryOf(
  from: Section,
  visitor = visitorWith(),
  query = '',
): Promise<OverviewWithOrganisation> {
  const value: unknown = JSON.parse(bodyOf(await visit(from, `/v1/reports/summary${query}`, visitor)));
  if (!isSummary(value)) throw new Error('the answer is not a summary');
  return value;
}

const ADDRESSES = [
  '/ui',
  '/ui/organisation',
  '/ui/organisation?by=team',
  '/ui/exceptions',
  '/v1/reports/summary',
  ...'environments trend exceptions health projects teams groups rules'
    .split(' ')
    .map((table) => `/v1/reports/summary?table=${table}`),
];

describe('the summary', () => {
  it('counts denials by project and rule, without audits and without checks that only wait', async () => {
    const none = [0, 0, 0, 0, 0, 0, 0];
    expect((await summaryOf(section)).organisation).toMatchObject({
      from: '2026-11-18',
      to: '2026-12-17',
      projects: [
        {
          name: 'shop/web',
          decisions: 3,
          denied: 2,
          trend: [0, 0, 0, 1, 1, 0, 0],
          waiting: 1,
          exceptions: 0,
          rule: { id: 'images.digest', denied: 2 },
        },
        {
          name: HOSTILE,
          decisions: 1,
          denied: 1,
          waiting: 0,
          exceptions: 0,
          rule: { id: 'pod.privileged', denied: 1 },
        },
        { name: 'hidden/agent', decisions: 1, denied: 0, trend: none, waiting: 0, exceptions: 1 },
      ],
      rules: [
        { id: 'images.digest', denied: 2, waived: 0, projects: 1 },
        { id: 'pod.privileged', denied: 2, waived: 0, projects: 2 },
        { id: 'pod.host-path', denied: 0, waived: 1, projects: 0 },
      ],
    });
  });

  it('narrows the tables to some days and to one environment', async () => {
    const names = async (query: string) =>
      (await summaryOf(section, visitorWith(), query)).organisation.groups.map(({ name, denied }) => [
        name,
        denied,
      ]);
    expect(await names('?days=3')).toEqual([
      ['shop', 1],
      [undefined, 1],
      ['hidden', 0],
    ]);
    expect(await names('?environment=production')).toEqual([
      ['hidden', 0],
      ['shop', 0],
    ]);
  });

  it('lists the items that need attention, the most urgent first', async () => {
    const { headline, attention } = await summaryOf(section);
    expect([headline, attention.map(({ state, text }) => [state, text])]).toEqual([
      '4 things need attention',
      [
        ['warning', '1 exception ends within 7 days.'],
        ['waiting', expect.stringMatching(/^web \w+ has waited 24 h in production for /)],
        [
          'waiting',
          'agent 59b2817 is blocked in production. Its record says allow, but no trusted key has signed it.',
        ],
        ['waiting', `2 changes are blocked in staging: ${HOSTILE} 9ca5eeb and web 9ef7ead.`],
      ],
    ]);
    expect((await summaryOf(section, visitorWith({ scope: ['staging'] }))).headline).toBe(
      '1 thing needs attention',
    );
  });

  const TRUSTING = `environments: [{name: staging, tier: staging}]
trust: {keys: [{name: ci, uses: [record], environments: ['*'], publicKey: ${JSON.stringify(SIGNER.publicKeyPem)}}]}`;
  const RELEASE = {
    environment: 'staging',
    daysAgo: 1,
    with: { images: [{ ref: 'registry.example/web:2' }] },
  };

  it.each<[string, Given, string, readonly string[]]>([
    [
      'a release that the webhook has not seen',
      { records: [RELEASE] },
      '1 thing needs attention',
      [
        'web 2 is released and not applied in staging, as far as the records show. It may be applied. This ledger has no admission with its images yet.',
      ],
    ],
    [
      'a release that was admitted after a denial',
      {
        records: [
          { ...RELEASE, daysAgo: 2, revision: '0', failed: ['a'] },
          RELEASE,
          { ...RELEASE, daysAgo: 0, with: { ...RELEASE.with, phase: 'admission' } },
        ],
      },
      'Nothing needs attention',
      [],
    ],
  ])('says whether %s needs attention', async (_, given, title, texts) => {
    const { headline, attention } = await summaryOf(
      overviewSection(await siteWith({ project: TRUSTING, ...given })),
    );
    expect([headline, attention.map(({ text }) => text)]).toEqual([title, texts]);
  });

  it.each<[string, readonly number[], string, number, string]>([
    ['a young ledger by day', [2, 2], 'day', 7, '2 denials in 7 days'],
    [
      'a fall against the week before, without today',
      [14, 13, 12, 11, 10, 9, 9, 9, 8, 8, 8, 8, 7, 7, 1, 1, 0],
      'day',
      15,
      'Denials are down by 66%',
    ],
    ['an old ledger by week', [200, 8, 1, 1], 'week', 12, 'Denials are up from 1 to 2'],
    ['a ledger that has gone quiet', [200], 'week', 12, 'No decisions in 12 weeks'],
  ])('charts %s', async (_, days, unit, periods, finding) => {
    const { trend } = await summaryOf(
      overviewSection(await siteWith({ records: days.map((daysAgo) => ({ daysAgo, failed: ['a'] })) })),
    );
    expect([trend.unit, trend.periods.length, trend.periods.at(-1)?.to, trend.finding]).toEqual([
      unit,
      periods,
      '2026-12-17',
      finding,
    ]);
  });
});

describe('the overview page', () => {
  const change = (name: string, more: Partial<Change>): Change => ({
    ...{
      environment: 'production',
      set: 'a'.repeat(64),
      name,
      decision: 'id',
      since: '2026-12-17T12:00:00.000Z',
    },
    ...{ stage: 'applied', note: '', way: [], objects: 1, images: [] },
    approvals: { state: 'unneeded', roles: [], rejections: [] },
    ...more,
  });
  const role = {
    role: 'security',
    count: 2,
    given: [{ person: 'carol', how: 'login' }],
    able: ['bob', 'dave'],
    excluded: [],
  } as const;
  const approvals = { state: 'waiting', roles: [role], rejections: [] } as const;
  const changes = {
    ...site.changes,
    running: async () => [change('shop 1.0', {})],
    lastApproved: async () => change('shop 1.1', { approvals }),
    waiting: async () => [change('shop 1.2', { approvals })],
    stalled: async () => [
      change('shop 1.3', { stage: 'denied', note: 'It was denied.' }),
      change('shop 1.1', { stage: 'released', note: 'It may be applied.' }),
    ],
  };

  it('has one row for an application, with what runs and what waits, and one line for a healthy webhook', async () => {
    const reply = await visit(overviewSection({ ...site, changes }), '/ui?environment=production');
    expect(wordsOf(reply)).toContain(
      'Application production shop 1.0 1.2 waits 2 h for bob or dave (security) 1.3 blocked 1.1 not applied 1 environment',
    );
    expect(wordsOf(reply)).toContain('production shop 1.1 by carol, 17 Dec 2026, 12:00 UTC');
    expect(bodyOf(reply)).toMatch(
      /<div id="health" class="ov-line">\n<details><summary>.*The webhook is healthy/,
    );
  });

  it('does not wait for the changes of a large ledger, says so, and announces them', async () => {
    const slow = Promise.withResolvers<readonly Change[]>();
    const records = { ...site.records, progress: () => ({ done: 100_000, total: 100_000 }) };
    const own = overviewSection({ ...site, records, changes: { ...changes, running: () => slow.promise } });
    expect(wordsOf(await visit(own, '/ui'))).toMatch(/still being read.*changes may be missing\. Unknown/);
    const announced = new Promise((resolve) => site.updates.listen(resolve));
    slow.resolve([change('shop 1.0', {})]);
    await announced;
    expect(wordsOf(await visit(own, '/ui'))).toContain('Application staging production shop 1.0');
  });

  it('sends an approver and others to the page of the change', async () => {
    const waits = async (name: string) =>
      (
        await summaryOf(
          overviewSection({ ...site, changes }),
          visitorWith({ person: name }),
          '?environment=production',
        )
      ).attention.find(({ state }) => state === 'waiting')?.href;
    expect([await waits('bob'), await waits('alice')]).toEqual(
      Array(2).fill(`/ui/changes/production/${'a'.repeat(64)}`),
    );
  });

  it.each([
    [5, 5],
    [30, 1],
  ])('shows the versions of %i environments in %i columns', async (count, columns) => {
    const records = Array.from({ length: count }, (_, index) => ({ environment: `place-${index}` }));
    const body = bodyOf(await visit(overviewSection({ ...(await siteWith({ records })), changes }), '/ui'));
    expect([
      body.match(/<th scope="col">(?:place-\d+|Versions)</g)?.length,
      body.includes(`>place-${count - 1}</a>`),
    ]).toEqual([columns, true]);
  });

  it('says what to do in a fresh folder', async () => {
    const fresh = overviewSection(await siteWith({}));
    expect(wordsOf(await visit(fresh, '/ui'))).toMatch(
      /^Nothing has been decided yet .*countersign init.*countersign check/,
    );
    expect(wordsOf(await visit(fresh, '/ui/organisation'))).toContain('countersign check');
    expect(wordsOf(await visit(fresh, '/ui/exceptions'))).toMatch(
      /^No exception is open .*To ask for a waiver/,
    );
  });
});

describe('the organisation page', () => {
  it('links each number to the things that it counts', async () => {
    const body = bodyOf(await visit(section, '/ui/organisation')).replaceAll('&amp;', '&');
    expect(body).toContain(
      '"/ui/decisions?project=shop%2Fweb&verdict=deny&from=2026-11-18&to=2026-12-17&audits=no">2<',
    );
    expect(body).toContain('"/ui/exceptions?project=hidden%2Fagent">1<');
    expect(wordsOf(await visit(section, '/ui/exceptions?project=hidden/agent'))).toContain(
      '1 exception is open',
    );
    expect(wordsOf(await visit(section, '/ui/exceptions?project=shop/web'))).toContain(
      'No exception is open',
    );
  });

  it('sorts and pages many projects, and its CSV has all', async () => {
    const records = Array.from({ length: 60 }, (_, index) => ({
      repository: `g/p${index + 10}`,
      failed: index === 59 ? ['a'] : [],
    }));
    const many = overviewSection(await siteWith({ records }));
    const names = async (query: string) =>
      bodyOf(await visit(many, `/ui/organisation${query}`)).match(/(?<=rowheader">)g\/p\d+/g) ?? [];
    expect(wordsOf(await visit(many, '/ui/organisation'))).toMatch(
      /^1 of 60 projects had denials in 30 days .*The webhook is healthy/,
    );
    expect([
      (await names(''))[0],
      (await names('?sort=name'))[0],
      (await names('')).length,
      (await names('?page=2')).length,
    ]).toEqual(['g/p69', 'g/p10', 50, 10]);
    expect(
      bodyOf(await visit(many, '/v1/reports/summary?table=projects'))
        .trimEnd()
        .split('\r\n'),
    ).toHaveLength(61);
  });
});

describe('the health status', () => {
  const FAILING: HealthCheck = {
    part: 'Ledger',
    state: 'failing',
    text: '/var/state is full.',
    next: 'free space',
  };
  const failing = overviewSection({ ...site, server: serverWith(async () => [GOOD, FAILING]) });

  it('has details only for administrators', async () => {
    expect((await summaryOf(failing)).health).toEqual({ state: 'failing', checks: [GOOD, FAILING] });
    const viewer = visitorWith({ isAdministrator: false });
    expect((await summaryOf(failing, viewer)).attention[0]).toEqual({
      state: 'failing',
      text: 'Ledger: This part does not work.',
      href: '/ui#health',
    });
    for (const address of ADDRESSES)
      expect(bodyOf(await visit(failing, address, viewer))).not.toContain('/var/state');
  });

  it('is unknown if the server does not answer', async () => {
    const silent = overviewSection({ ...site, server: serverWith(() => Promise.reject(new Error('gone'))) });
    const { health, attention } = await summaryOf(silent);
    expect([health.state, attention[0]?.state]).toEqual(['unknown', 'unknown']);
  });

  it('names an unknown part last, and then never calls the webhook healthy', async () => {
    const quiet = overviewSection({
      ...site,
      server: serverWith(async () => [GOOD, { part: 'Admissions', state: 'unknown', text: 'None came.' }]),
    });
    expect((await summaryOf(quiet)).attention.map(({ state }) => state)).toEqual([
      'warning',
      'waiting',
      'waiting',
      'waiting',
      'unknown',
    ]);
    expect(wordsOf(await visit(quiet, '/ui/organisation'))).toContain(
      'The webhook shows no fault, but a part is unknown',
    );
  });

  it('is unknown until the newest records are read, because they may contain a gap', async () => {
    const records = { ...site.records, progress: () => ({ done: 6, total: 6_000 }) };
    expect((await summaryOf(overviewSection({ ...site, records }))).health.state).toBe('unknown');
  });

  it('fails if the newest records were deleted from the ledger', async () => {
    const rows = async () => ({ ...(await site.rows()), size: async () => 2 });
    const { health, incomplete } = await summaryOf(overviewSection({ ...site, rows }));
    expect([health.state, incomplete.length]).toEqual(['failing', 1]);
  });

  it('reloads live pages when it changes, and only then', async () => {
    const reports = [[GOOD], [GOOD], [GOOD], [FAILING]];
    const [announced, asked] = [[] as number[], Promise.withResolvers<void>()];
    const server = serverWith(async () => reports.shift() ?? [FAILING]);
    const updates = openUpdates();
    updates.listen(() => {
      announced.push(reports.length);
      if (reports.length === 0) asked.resolve();
    });
    const watched = overviewSection({ ...site, server, updates }, 1);
    await asked.promise;
    await watched.close?.();
    expect(announced).toEqual([3, 0]);
  });

  it('comes first in the headline when a part fails', async () => {
    expect((await summaryOf(failing)).headline).toBe(
      'The webhook has a fault, and 4 more things need attention',
    );
  });

  it("warns of a recent gap in the webhook's coverage, even behind many other statements", async () => {
    const time = NOW.toISOString();
    const gap = gapStatement({ time, cause: 'off', from: time, to: time, environments: ['production'] });
    const reports = Array.from({ length: 100 }, (_, files) =>
      reportStatement({ sha256: 'a'.repeat(64), files }, NOW),
    );
    const section = overviewSection(await siteWith({ records: [Buffer.from(gap), ...reports] }));
    const plain = await summaryOf(section, visitorWith({ isAdministrator: false }));
    expect(plain.health.checks.at(-1)?.text).toBe('The webhook had a coverage gap in the last 7 days.');
    const { health } = await summaryOf(section);
    expect(health.checks.at(-1)).toMatchObject({
      part: 'Earlier coverage',
      state: 'warning',
      text: expect.stringContaining('switched off'),
    });
  });
});

describe('a failed or unfinished read', () => {
  const fail = () => Promise.reject(new Error('secret path'));
  it.each<[string, Partial<Site>]>([
    ['changes', { changes: { ...site.changes, waiting: fail } }],
    ['statements', { people: { ...site.people, gathered: fail } }],
    [
      'a broken ledger',
      { records: { ...site.records, progress: () => ({ done: 6, total: 6, trouble: 'secret path' }) } },
    ],
    ['a large ledger', { records: { ...site.records, progress: () => ({ done: 6, total: 6_000 }) } }],
  ])('of %s is never shown as if nothing needed attention', async (_, broken) => {
    const own = overviewSection({ ...site, ...broken });
    const viewer = visitorWith({ scope: ['staging'], isAdministrator: false });
    expect((await summaryOf(own, viewer)).incomplete).toHaveLength(1);
    expect(wordsOf(await visit(own, '/ui', viewer))).not.toMatch(
      /Nothing needs|Nothing waits|None waits|No exception is open|secret path/,
    );
    expect(wordsOf(await visit(own, '/ui/exceptions', viewer))).toMatch(/^The open exceptions are unknown/);
    await expect(visit(own, '/v1/reports/summary?table=projects', viewer)).rejects.toMatchObject({
      code: 'UI_UNAVAILABLE',
    });
  });
});

describe('every address', () => {
  it.each(ADDRESSES)(
    '%s shows nothing outside the scope, and keeps untrusted text as text',
    async (address) => {
      const viewer = visitorWith({ scope: ['staging'], isAdministrator: false });
      const reply = await visit(section, address, viewer);
      expect(bodyOf(reply).replace('first to production', '')).not.toMatch(/production|hidden\/|agent|bob/);
      if (reply.kind !== 'json')
        expect(bodyOf(reply)).not.toMatch(reply.kind === 'csv' ? /(?:^|,)"?=/m : /<script>/);
      const other = `${address}${address.includes('?') ? '&' : '?'}environment=production`;
      await expect(visit(section, other, viewer)).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
    },
  );

  it.each([
    '/ui?days=0',
    '/ui/organisation?by=person',
    '/ui/organisation?sort=x',
    '/ui/exceptions?page=0',
    '/v1/reports/summary?table=x',
    '/v1/reports/summary?format=csv',
  ])('%s is refused', (address) =>
    expect(visit(section, address)).rejects.toMatchObject({ code: 'UI_REQUEST' }),
  );
});
