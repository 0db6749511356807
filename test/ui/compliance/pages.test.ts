// SPDX-License-Identifier: Apache-2.0

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import type { RecordedFinding } from '../../../engine/record/predicate.ts';
import type { ComplianceAssessment } from '../../../ui/compliance/result.ts';
import type { Runners } from '../../../ui/compliance/runners.ts';
import { assessAll } from '../../../ui/compliance/work/assess.ts';
import { complianceSettingsOf } from '../../../ui/compliance/work/settings.ts';
import type { Site } from '../../../ui/site/index.ts';
import { bodyOf, type Decided, NOW, record, visitorWith, wordsOf } from '../site.ts';
import { bytesOf, gap, openWorld, PROJECT, RUNNERS } from './world.ts';

const HOSTILE = '=cmd|<script>alert(1)</script>';
const id = (number: number): string => `019ab500-0000-7000-8000-${String(number).padStart(12, 'a')}`;
const finding = (more: Partial<RecordedFinding>): readonly RecordedFinding[] => [
  {
    rule: 'pod.privileged',
    result: 'warn',
    severity: 'high',
    object: 'apps/Deployment/shop/web',
    controls: [],
    ...more,
  },
];
const passed = { 'pod.privileged': 1, 'network.ingress-tls': 1 };
const DECISIONS: readonly Decided[] = [
  { environment: 'staging', repository: 'shop/web' },
  { environment: 'staging', application: 'search', waived: ['pod.privileged'] },
  { environment: 'production', repository: 'shop/web' },
  {
    environment: 'production',
    application: HOSTILE,
    with: { findings: finding({ exemption: { reason: HOSTILE, until: '2027-01-31' } }) },
  },
  { environment: 'production', with: { basis: 'break-glass', findings: finding({ waiver: 'glass-1' }) } },
  { environment: 'staging', repository: 'shop/web', failed: ['pod.privileged'] },
];
const records = DECISIONS.map((one, at): Decided => ({ ...one, with: { id: id(at), passed, ...one.with } }));
const world = await openWorld({ project: PROJECT, records: [...records, gap(['staging', 'production'])] });
afterAll(world.close);

let assessed: ComplianceAssessment | undefined;
const { get, ready } = world.open({
  assess: async (question, options) => {
    const outcome = await RUNNERS.assess(question, options);
    if (outcome.state === 'done') assessed ??= outcome.result;
    return outcome;
  },
});
const [HOME, ACME] = ['/ui/compliance', '/ui/compliance/frameworks/acme'];
const CONTROL = `${ACME}/controls/P%2F1`;
await ready(HOME);

const DATES = ',2026-09-18T14:30:00.000Z,2026-12-17T14:30:00.001Z,2026-12-17T14:30:00.000Z';
/** The rows of a table, without its head and without the dates that end each row. */
async function rows(address: string, table: string): Promise<readonly string[]> {
  const text = bodyOf(await get(`${address}${address.includes('?') ? '&' : '?'}format=csv&table=${table}`));
  return text
    .split(`${DATES}\r\n`)
    .slice(0, -1)
    .map((row) => row.replace(/^.*\r\n/, ''));
}

describe('the statuses of controls', () => {
  it('equal those of report controls, byte for byte in CSV and OSCAL', async () => {
    const oscal = join(world.folder, 'oscal.json');
    const argv = [
      'report',
      'controls',
      '--framework',
      'iso27001',
      ...world.project,
      '-o',
      'csv',
      '-o',
      `oscal=${oscal}`,
    ];
    const { out } = await world.command(...argv);
    const ISO = `${HOME}/frameworks/iso27001`;
    expect(bytesOf(await get(`${ISO}/controls.csv`)).toString()).toBe(out);
    expect(bytesOf(await get(`${ISO}/oscal.json`))).toEqual(readFileSync(oscal));
    const counts = (environment: string): string =>
      ['covered', 'partly', 'gap', 'not applicable']
        .map(
          (status) =>
            out
              .split('\r\n')
              .filter((line) => line.includes(`,${environment},`) && line.includes(`,${status},`)).length,
        )
        .join();
    expect(await rows(ISO, 'environments')).toEqual([
      `production,3,${counts('production')}`,
      `staging,3,${counts('staging')}`,
    ]);
  });

  it('are shown for each control, beginning with production', async () => {
    expect(await rows(ACME, 'controls')).toEqual([
      'P/1,nothing is privileged,gap,In production: 2 findings went through without a waiver: pod.privileged,gap,covered',
      'N-1,traffic is encrypted,not applicable,No decision had an object that the rules are about,not applicable,not applicable',
      'R-1,changes are recorded,covered,In production: 3 of 3 allowed changes had a signed record in the ledger,covered,covered',
    ]);
  });

  it('begin with production on the first page', async () => {
    expect(wordsOf(await get(HOME))).toMatch(
      /^2 of 18 controls hold in production In production, of .* In all 2 environments together, /,
    );
    expect((await rows(HOME, 'production'))[0]).toBe('acme,gap,1,0,1,1');
    expect(wordsOf(await get(`${HOME}?environment=staging`))).toMatch(
      /^3 of 18 controls hold Of the controls .* 1 holds partly/,
    );
  });

  it('are "partly" without all required evidence, and name the missing evidence', async () => {
    const address = `${HOME}/frameworks/iso27001/controls/A.8.9?environment=staging`;
    expect(wordsOf(await get(address))).toMatch(
      /A\.8\.9 holds only partly .* The environment lacks evidence .* To complete the evidence Add a pack .* Evidence for 0 of 1 requirement .* Records without the evidence/,
    );
    expect(await rows(address, 'evidence')).toEqual([
      expect.stringMatching(
        /^secure settings of pods,pod\.added-capabilities .*,staging,no,"not in use: pod\.added-capabilities, /,
      ),
    ]);
  });

  it('have no gap for approvals that staging did not ask for', async () => {
    expect((await rows(`${HOME}/frameworks/iso27001`, 'controls'))[0]).toMatch(
      /^A\.5\.3,.*,gap,not applicable$/,
    );
  });

  it('are counted for each project from its own records', async () => {
    expect(await rows(ACME, 'projects')).toEqual([
      `'${HOSTILE},1,1,0,1,1`,
      'search,1,1,0,1,1',
      'shop/web,3,2,0,0,1',
      '(none),1,1,0,1,1',
    ]);
    expect(wordsOf(await get(CONTROL))).toContain('P/1 has a gap in production');
    expect(wordsOf(await get(`${CONTROL}?project=shop/web`))).toContain('P/1 holds');
    expect(wordsOf(await get(`${CONTROL}?environment=staging`))).toContain('P/1 holds');
  });

  it('are not shown for a framework that report controls refuses', async () => {
    expect((await rows(HOME, 'frameworks')).filter((row) => !row.startsWith('iso'))).toEqual([
      'acme,gap,1,0,1,1',
      'faulty,no answer,,,,',
    ]);
    expect(wordsOf(await get(`${HOME}/frameworks/faulty`))).toMatch(
      /faulty cannot be assessed .*faulty\.yaml:3:\d+: unknown process/,
    );
    await expect(get(`${HOME}/frameworks/faulty/oscal.json`)).rejects.toMatchObject({ code: 'UI_CONFLICT' });
  });
});

describe('the page of a control', () => {
  it('says where its rules are enforced, and links to them', async () => {
    expect(await rows(CONTROL, 'rules')).toEqual([
      'pod.privileged,"production, staging (only warns today)",6,1,1,2',
    ]);
    expect(bodyOf(await get(CONTROL))).toContain('href="/ui/policies/rules/pod.privileged"');
  });

  it('lists the exceptions of its rules, and no others', async () => {
    const time = NOW.toISOString();
    const off =
      '"the webhook was switched off between 2026-12-16T10:00:00.000Z and 2026-12-16T11:00:00.000Z; afterwards: unknown, because no comparison followed"';
    const gaps = [`coverage gap,${off},,,staging,,,,`, `coverage gap,${off},,,production,,,,`];
    expect(await rows(CONTROL, 'exceptions')).toEqual([
      ...gaps,
      `break-glass,glass-1,,pod.privileged,production,,1,${time},${id(4)}`,
      `exemption,exempt until 2027-01-31: ${HOSTILE},,pod.privileged,production,'${HOSTILE},1,${time},${id(3)}`,
      `waiver,W-1,,pod.privileged,staging,search,1,${time},${id(1)}`,
    ]);
    expect(await rows(`${ACME}/controls/N-1`, 'exceptions')).toEqual(gaps);
    expect(await rows(`${CONTROL}?project=shop/web&environment=staging`, 'exceptions')).toEqual(
      gaps.slice(0, 1),
    );
  });

  it('names a coverage gap right below a passing status', async () => {
    expect(wordsOf(await get(`${ACME}/controls/R-1`))).toMatch(
      /R-1 holds .* The webhook had 1 coverage gap .* First day/,
    );
  });

  it('links to the records that cause a gap, and to those that prove it', async () => {
    const row = (number: number, rest: string): string => `${id(number)},${NOW.toISOString()},${rest}`;
    expect(await rows(CONTROL, 'records')).toEqual([
      row(3, 'production,gap'),
      row(4, 'production,gap'),
      row(5, 'staging,proof'),
      row(0, 'staging,proof'),
    ]);
    expect(bodyOf(await get(CONTROL))).toContain(`href="/ui/decisions/${id(3)}"`);
  });
});

describe('every page', () => {
  const PAGES = [HOME, ACME, CONTROL];

  it('keeps untrusted text as text', async () => {
    for (const address of PAGES) {
      const body = bodyOf(await get(`${address}?project=${encodeURIComponent(HOSTILE)}`));
      expect(body).toContain('&lt;script&gt;');
      expect(body).not.toMatch(/<script|<rules/);
    }
  });

  it('tells a viewer of staging nothing about production', async () => {
    const viewer = visitorWith({ scope: ['staging'] });
    await ready(HOME, viewer);
    const files = [`${ACME}/controls.csv`, `${ACME}/oscal.json`].map(async (address) =>
      bytesOf(await get(address, viewer)).toString(),
    );
    for (const text of await Promise.all([
      ...PAGES.map(async (address) => bodyOf(await get(address, viewer))),
      ...files,
    ])) {
      expect(text).toContain('staging');
      expect(text).not.toMatch(new RegExp(`production|alert|glass-1|${id(2)}|${id(3)}`));
    }
    for (const query of [
      'environment=production',
      'environment=unknown',
      `project=${encodeURIComponent(HOSTILE)}`,
    ])
      await expect(get(`${HOME}?${query}`, viewer)).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
  });

  it.each([
    [`${HOME}?from=2026-02-30`, 'UI_REQUEST'],
    [`${HOME}?from=2026-12-02&to=2026-12-01`, 'UI_REQUEST'],
    [`${HOME}?from=2027-01-01`, 'UI_REQUEST'],
    [`${HOME}?projects=-1`, 'UI_REQUEST'],
    [`${HOME}?format=csv&table=constructor`, 'UI_REQUEST'],
    [`${HOME}/frameworks/soc2`, 'UI_NOT_FOUND'],
    [`${ACME}/controls/P-2`, 'UI_NOT_FOUND'],
  ])('refuses %s', (address, code) => expect(get(address)).rejects.toMatchObject({ code }));

  it('says what to do if there is nothing to assess', async () => {
    expect(wordsOf(await ready(HOME, visitorWith({ scope: [] })))).toMatch(
      /^No records to assess .* countersign check /,
    );
  });
});

/** A section whose jobs answer with the assessment from above, or fail. */
function repeating(changes: Partial<ComplianceAssessment> = {}, site: Partial<Site> = {}) {
  const control = { starts: 0, failure: '' };
  const assess: Runners['assess'] = async ({ edition, now }) => {
    control.starts++;
    if (control.failure !== '' || assessed === undefined)
      return { state: 'failed', failure: { code: control.failure, message: 'it went wrong' } };
    const entries = world.site.records.progress().total;
    return {
      state: 'done',
      bytes: 1,
      result: { ...assessed, edition, entries, at: now.toISOString(), ...changes },
    };
  };
  return { ...world.open({ assess }, site), control };
}

const later = (ms: number): void => {
  world.clock.now = new Date(world.clock.now.getTime() + ms);
};
const add = async (one: Decided | Uint8Array): Promise<void> => {
  await record(world.state, [one]);
  await world.site.records.catchUp();
};

describe('an assessment', () => {
  it('shows 200 projects in pages, and has all of them in the CSV file', async () => {
    const slice = assessed?.projects.get('search') ?? { cells: [], details: [] };
    const { ready: many } = repeating({
      projects: new Map(Array.from({ length: 200 }, (_, at) => [`app-${1000 + at}`, slice])),
    });
    const page = await many(`${HOME}?projects=175`);
    expect(bodyOf(page).match(/>app-\d+<\/a>/g)).toEqual(
      Array.from({ length: 25 }, (_, at) => `>app-${1175 + at}</a>`),
    );
    expect(wordsOf(page)).toContain('176 to 200 of 200 Previous projects');
    expect(bodyOf(await many(`${HOME}?format=csv&table=projects`)).match(/^app-/gm)).toHaveLength(200);
  });

  it('is shown as in progress, and offers no file, until the first one is finished', async () => {
    expect(await repeating().get(HOME)).toMatchObject({
      title: 'The assessment is being made',
      status: 202,
      refreshSeconds: 2,
    });
    for (const address of [`${HOME}?format=csv`, `${ACME}/oscal.json`])
      await expect(repeating().get(address)).rejects.toMatchObject({ code: 'UI_UNAVAILABLE' });
  });

  it.each([
    ['a new decision', () => add({ environment: 'staging' }), 'The ledger has newer records.'],
    ['a new coverage gap', () => add(gap(['staging'])), 'The ledger has newer records.'],
    ['16 minutes', () => later(16 * 60_000), 'Keys or policies may have changed since.'],
  ])('is marked as the last assessment after %s, until the next one is finished', async (_, change, why) => {
    const pages = repeating();
    expect(wordsOf(await pages.ready(HOME))).not.toContain('last assessment');
    await change();
    expect(wordsOf(await pages.get(HOME))).toMatch(
      new RegExp(
        `hold in production \\(last assessment\\) .* This is the assessment of 17 Dec 2026, 14:30 UTC. ${why} The next one is being made`,
      ),
    );
    expect(wordsOf(await pages.ready(HOME))).not.toContain('last assessment');
    expect(pages.control.starts).toBe(2);
  });

  it('says that the Project has changed only if it differs from the one that was assessed', async () => {
    let found = world.site.found();
    const pages = repeating({}, { found: () => found });
    const announced = async (next: typeof found): Promise<string> => {
      await pages.ready(HOME);
      found = next;
      world.site.updates.announce('project');
      return wordsOf(await pages.get(HOME));
    };
    expect(await announced(structuredClone(found))).not.toContain('last assessment');
    expect(await announced(found && { ...found, project: { ...found.project, environments: [] } })).toContain(
      'The Project has changed since.',
    );
  });

  it('stays current after a decision outside its scope or its period', async () => {
    const pages = repeating();
    const asked = [
      [HOME, visitorWith({ scope: ['staging'] })],
      [`${HOME}?to=2026-12-16`, visitorWith()],
    ] as const;
    for (const [address, visitor] of asked) await pages.ready(address, visitor);
    await add({ environment: 'production' });
    for (const [address, visitor] of asked)
      expect(wordsOf(await pages.get(address, visitor))).not.toContain('last assessment');
  });

  it('shows a failure with or without an earlier result, and tries again later', async () => {
    const pages = repeating();
    pages.control.failure = 'LEDGER_UNAVAILABLE';
    expect(wordsOf(await pages.ready(HOME))).toContain(
      'The assessment could not be made It went wrong. LEDGER_UNAVAILABLE',
    );
    pages.control.failure = '';
    later(10_000);
    expect(await pages.ready(HOME)).toMatchObject({ title: 'Compliance' });
    pages.control.failure = 'LEDGER_UNAVAILABLE';
    later(16 * 60_000);
    expect(wordsOf(await pages.ready(HOME))).toMatch(
      /\(last assessment\) .* The last attempt at a newer one failed\. It went wrong/,
    );
  });

  it('is no longer shown or downloaded once the ledger is found damaged', async () => {
    const pages = repeating();
    await pages.ready(HOME);
    pages.control.failure = 'LEDGER_CORRUPT';
    later(16 * 60_000);
    expect(await pages.ready(HOME)).toMatchObject({ title: 'The assessment could not be made' });
    await expect(pages.get(`${ACME}/oscal.json`)).rejects.toMatchObject({ code: 'UI_UNAVAILABLE' });
  });
});

describe('the key ui.frameworks', () => {
  it('must not list two frameworks with one name', async () => {
    const found = world.site.found();
    const twice = found && {
      ...found,
      project: { ...found.project, ui: { frameworks: ['acme.yaml', './acme.yaml'] } },
    };
    const setting = { ...complianceSettingsOf(world.site, 'all'), found: twice };
    const question = {
      work: 'assess',
      setting,
      period: { from: undefined, to: undefined },
      edition: 0,
      now: NOW,
    } as const;
    await expect(assessAll(question, () => undefined)).rejects.toMatchObject({
      code: 'POLICY_METADATA',
      message: 'two frameworks have the name "acme"',
    });
  });
});

describe('a rule below the failOn of an environment', () => {
  it('is not shown as enforced there', async () => {
    const mild = await openWorld({
      project: PROJECT.replace('rules: {pod.privileged: warn}', 'failOn: critical'),
      records: ['staging', 'production'].map((environment) => ({ environment, with: { passed } })),
    });
    try {
      const pages = mild.open();
      await pages.ready(HOME);
      expect(bodyOf(await pages.get(`${ACME}/controls/N-1?format=csv&table=rules`))).toContain(
        'network.ingress-tls,"production, staging (only warns today)"',
      );
    } finally {
      await mild.close();
    }
  });
});

describe('a period from which retention has removed records', () => {
  it('says that the statuses rest on the remaining records', async () => {
    const thinned = await openWorld({
      project: PROJECT.replace(
        '.countersign}',
        '.countersign, retention: [{environment: staging, keep: 30d}]}',
      ),
      records: [{ environment: 'staging', daysAgo: 50 }],
    });
    const records = (...argv: string[]) => thinned.command('records', ...argv, ...thinned.project);
    try {
      await record(thinned.state, [{ environment: 'production', daysAgo: 40 }]);
      await records('archive', '--all');
      await record(thinned.state, [{ environment: 'production', daysAgo: 1 }]);
      expect((await records('retain', '--today', '2026-12-17')).out).toContain('removed 1 ');
      const pages = thinned.open();
      expect(wordsOf(await pages.ready(HOME))).toContain('Retention has removed records');
      expect(wordsOf(await pages.ready(`${HOME}?from=2026-12-10`))).not.toContain('Retention');
    } finally {
      await thinned.close();
    }
  });
});

describe('a ledger without a Project', () => {
  it('has only gaps in an environment with a record that does not verify', async () => {
    const plain = await openWorld({
      records: [{ environment: 'staging', with: { policies: [] } }, { environment: 'production' }],
    });
    try {
      const pages = plain.open();
      const words = wordsOf(await pages.ready(`${HOME}?environment=staging`));
      expect(words).toMatch(
        /^0 of \d+ controls hold .* 1 record could not be verified.* No exception was found/,
      );
      expect(wordsOf(await pages.get(`${HOME}?environment=production`))).toMatch(
        /^[1-9]\d* of \d+ controls hold .* No exception was used/,
      );
    } finally {
      await plain.close();
    }
  });
});
