// SPDX-License-Identifier: Apache-2.0
// Drift, readiness and earlier states, as the web UI and `countersign status` read them from the webhook's statements.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { openLedger } from '../../../attest/index.ts';
import type { Comparison, DriftPredicate } from '../../../engine/delivery/drift/predicates.ts';
import { comparisonStatement, driftStatement } from '../../../engine/delivery/timeline/statements.ts';
import { gapStatement } from '../../../engine/record/gap.ts';
import { overviewSection } from '../../../ui/overview/index.ts';
import { ADDRESSES } from '../../../ui/site/index.ts';
import { newSigner, trustedKey, trustOf } from '../../attest/fixture.ts';
import { countersign } from '../../cli/world.ts';
import { NOW, SIGNER, visit, wordsOf } from '../site.ts';
import { ago, applied, check, closeWorlds, events, openWorld, started, startOf, WEB } from './world.ts';

afterEach(closeWorlds);

const HOUR = 1 / 24;
const cluster = { uid: 'eu-1' };
const scope = (daysAgo: number) => ({ environment: 'production', cluster, time: ago(daysAgo) });
const COUNTS = { objects: 1, drift: 0, unreadable: 0, secrets: 0 };
const compared = (daysAgo: number, more: Partial<Comparison> = {}): Buffer =>
  Buffer.from(
    comparisonStatement({
      ...scope(daysAgo),
      result: 'same',
      counts: COUNTS,
      drift: [],
      unreadable: [],
      ...more,
    }),
  );
const drifts = (daysAgo: number, more: Partial<DriftPredicate>): Buffer =>
  Buffer.from(driftStatement({ ...scope(daysAgo), began: [], ended: [], ...more }));
const gap = (from: number, to: number): Buffer =>
  Buffer.from(
    gapStatement({
      time: ago(to),
      cause: 'off',
      from: ago(from),
      to: ago(to),
      environments: ['production'],
      configuration: 'c',
    }),
  );

const got = [{ digest: { sha256: 'a'.repeat(64) }, person: 'bob', role: 'security' }];
const one = check('1', 0.2, {
  with: {
    change: { system: 'git', id: '1', trust: 'asserted' },
    approvalRule: { required: [{ role: 'security', count: 1 }], got, excluded: [] },
  },
});
const by = { user: 'carol', under: 'on-call' } as const;
const SCALED = {
  id: WEB,
  kind: 'changed',
  since: ago(2 * HOUR),
  paths: ['/spec/replicas'],
  manager: 'kubectl',
  set: one.set,
  by,
} as const;
const SCALED_TEXT = `${WEB} is changed at /spec/replicas; by carol under on-call; last field manager "kubectl"; since ${SCALED.since}`;

/** A ledger in which one set has started. `status` reads it as the command does, and returns the rows about production on one line. */
async function openLedgerWith(...records: readonly Buffer[]) {
  const world = await openWorld({ records: [one, events(startOf(one, 4 * HOUR), cluster), ...records] });
  const project = join(world.site.host.homeDirectory, 'countersign.yaml');
  const trust = join(world.site.host.homeDirectory, 'webhook.json');
  const ledger = openLedger({ directory: world.site.place.state, now: () => NOW, create: false });
  writeFileSync(trust, JSON.stringify(trustOf([trustedKey(SIGNER)], [ledger])));
  await ledger.close();
  const flags = [
    '--trust',
    trust,
    '--project',
    project,
    '--state',
    world.site.place.state,
    '--env',
    'production',
  ];
  async function status(...more: readonly string[]) {
    const { exit, out, err } = await countersign(['status', ...flags, ...more], { now: () => NOW });
    return { exit, text: (out + err).replace(/\s+/g, ' ') };
  }
  return { ...world, status };
}

it('names a set in force whose check is in another ledger', async () => {
  const other = check('2', 2 * HOUR);
  const { status } = await openLedgerWith(events(startOf(other, HOUR, one), cluster));
  expect((await status()).text).toContain(`runs set ${other.set.slice(0, 7)} denied`);
});

describe('drift', () => {
  it('is unknown until everything was compared by a server that still writes', async () => {
    const { status, add, addBy } = await openLedgerWith();
    const said = async (): Promise<string | undefined> =>
      /7 days drift (.*?\.) [A-Z0-9]/.exec((await status()).text)?.[1];
    await addBy(newSigner(), compared(3 * HOUR));
    expect(await said()).toBe('unknown, because the server has never compared the cluster.');
    const unreadable = [
      { group: 'apps', resource: 'deployments', namespace: 'shop', why: 'forbidden' },
    ] as const;
    await add(compared(2 * HOUR, { result: 'unknown', counts: { ...COUNTS, unreadable: 1 }, unreadable }));
    expect(await said()).toBe(
      'unknown, because the server cannot read deployments.apps in shop (forbidden).',
    );
    await add(compared(HOUR));
    expect(await said()).toBe(`none as of ${ago(HOUR)}, when the server last signed a statement.`);
    await add(drifts(HOUR / 2, { cluster: {} }));
    expect(await said()).toBe('unknown, because the server has no connection to the cluster.');
  });

  it('is unknown after the server has fallen silent', async () => {
    const { site } = await openWorld({ records: [compared(1)] });
    const [{ drift } = { drift: undefined }] = (await site.changes.history('production', NOW)).clusters;
    expect(drift?.text).toBe(`Drift: unknown, because the server has signed nothing since ${ago(1)}.`);
  });

  it('shows with its paths, person and manager until the webhook ends it', async () => {
    const { status, get, add, addBy } = await openLedgerWith(
      compared(3 * HOUR),
      drifts(2 * HOUR, { began: [SCALED] }),
    );
    const ended = drifts(HOUR, { ended: [SCALED] });
    await addBy(newSigner(), ended);
    expect((await status()).text).toContain(`drift 1 object differs from what is approved. ${SCALED_TEXT}`);
    const row = 'Deployment shop/web changed /spec/replicas carol, under on-call field manager kubectl';
    const pages = [
      ADDRESSES.drift('production'),
      ADDRESSES.change('production', one.set),
      ADDRESSES.webhookStatement('production', 3),
    ];
    for (const page of pages) expect(wordsOf(await get(page))).toContain(row);
    expect(wordsOf(await get(ADDRESSES.webhookStatement('production', 4)))).toContain(
      'No key of the webhook has signed it',
    );
    await add(drifts(HOUR / 2, { ended: [SCALED] }));
    expect((await status()).text).toContain(`drift none as of ${ago(HOUR / 2)}, `);
    expect(wordsOf(await get(ADDRESSES.drift('production')))).not.toContain(row);
  });

  it('has no page in an unprotected environment, and a decision has no page as a statement', async () => {
    const { get } = await openLedgerWith();
    for (const page of [ADDRESSES.drift('dev'), ADDRESSES.webhookStatement('production', 0)])
      await expect(get(page)).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
  });
});

it('a coverage gap has the result of the comparison that names it or follows it, and is unknown without one', async () => {
  const named = {
    result: 'differs',
    counts: { ...COUNTS, drift: 1 },
    gap: { from: ago(5), to: ago(4.5) },
  } as const;
  const { site, status } = await openLedgerWith(
    gap(5, 4.5),
    compared(4.4),
    compared(4.3, named),
    gap(3, 2),
    compared(1.5),
    compared(1),
    gap(0.5, 0.4),
  );
  expect((await site.changes.drift('production'))?.gaps.map(({ afterwards }) => afterwards)).toEqual([
    `1 object differed at ${ago(4.3)}`,
    `nothing differed among 1 object at ${ago(1.5)}`,
    'unknown, because no comparison followed',
  ]);
  const { text } = await status();
  expect(text).toContain(
    `gap the webhook was switched off between ${ago(3)} and ${ago(2)}; afterwards: nothing differed`,
  );
  expect(text).toContain('Afterwards in production: unknown, because no comparison followed.');
});

it('a change is applied only if it was read back, and then becomes ready', async () => {
  const { stages, add } = await openWorld({ records: [one, started(one, 0.1)] });
  const after = async (...given: Parameters<typeof applied>) => {
    await add(applied(...given));
    return (await stages()).map((text) => text.replace(/\(.*released, /, '('));
  };
  expect([
    ...(await after(one, 0.09, [], { status: 'admitted' })),
    ...(await after(one, 0.08, [], {})),
    ...(await after(one, 0.07, [], { completeAt: ago(0.07), readyAt: ago(0.07) })),
  ]).toEqual([
    'web 1: admitted (admitted, not confirmed)',
    'web 1: applied (applied, not confirmed)',
    'web 1: applied (applied, ready)',
  ]);
});

describe('the state at an earlier time', () => {
  const two = check('2', 2 * HOUR);
  const openStory = () =>
    openLedgerWith(
      compared(4 * HOUR),
      applied(one, 3.5 * HOUR, [], { cluster, completeAt: ago(3.5 * HOUR) }),
      drifts(2 * HOUR, { began: [SCALED] }),
      gap(2 * HOUR, 1.2 * HOUR),
      events(startOf(two, HOUR, one), cluster),
    );

  it('has the sets, approvers, records, drift and gaps of that time', async () => {
    const { status } = await openStory();
    expect(await status('--at', ago(1.5 * HOUR))).toEqual({
      exit: 0,
      text: [
        `The state at ${ago(1.5 * HOUR)} production ran application web, revision 1, 1 object, set sha256:${one.set}`,
        `since ${ago(4 * HOUR)}, when a deployment started it state complete since ${ago(3.5 * HOUR)}, not ready yet image registry.example/web:1`,
        `record ${one.id} of ${one.time}, approved by bob (security) drift 1 object differs from what is approved. ${SCALED_TEXT}`,
        `gap the webhook was switched off between ${ago(2 * HOUR)} and ${ago(1.2 * HOUR)}; afterwards: unknown, because no comparison followed `,
      ].join(' '),
    });
    expect((await status('--at', ago(3.8 * HOUR))).text).toMatch(
      /state started, not complete yet .* drift none as of [^;]*$/,
    );
  });

  it('is incomplete if a record is missing, and unknown before the first statement', async () => {
    const { status } = await openStory();
    const [late, early] = [await status('--at', ago(0)), await status('--at', ago(9))];
    expect([late.exit, early.exit]).toEqual([5, 0]);
    expect(late.text).toContain(`record sha256:${two.record}, approvers unknown`);
    expect(late.text).not.toContain(one.set);
    expect(early.text).toContain(
      `ran unknown: the webhook's statements about this environment begin at ${ago(4 * HOUR)}`,
    );
  });

  it('is that of the start of the day for a plain date', async () => {
    const { status } = await openStory();
    expect(await status('--at', '2026-01-01')).toEqual(await status('--at', '2026-01-01T00:00:00Z'));
    expect((await status('--at', '2026-01-01')).exit).toBe(0);
  });

  it('is refused for the future and for a malformed time, by the command and by the server', async () => {
    const { status, site } = await openStory();
    const section = overviewSection(site);
    for (const time of [ago(-1), 'yesterday', '2026-02-30T00:00:00Z', '2026-02-30']) {
      expect((await status('--at', time)).exit).toBe(2);
      await expect(visit(section, `/v1/reports/history?at=${time}`)).rejects.toMatchObject({
        code: 'UI_REQUEST',
      });
    }
    await section.close?.();
  });
});
