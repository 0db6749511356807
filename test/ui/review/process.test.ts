// SPDX-License-Identifier: Apache-2.0
// A change that waits for its soak or a freeze: its page, the lift in the browser, and what a polling pipeline is told.
import { afterEach, expect, it } from '@jest/globals';
import type { DecisionPredicate } from '../../../engine/record/predicate.ts';
import { decisionsSection } from '../../../ui/decisions/index.ts';
import { as, OBJECT, openWorld, PROJECT, type World } from '../approvals/world.ts';
import { bodyOf, NOW, visit, wordsOf } from '../site.ts';

const hours = (count: number): string => new Date(NOW.getTime() + count * 3_600_000).toISOString();
const [HEX, DIGEST] = ['5'.repeat(64), `sha256:${'a'.repeat(64)}`];
const SALE = { reason: 'sale', start: '2026-12-17T00:00:00.000Z', end: '2026-12-19T00:00:00.000Z' };
const FREEZES = "freezes: [{reason: sale, start: '2026-12-17T00:00', duration: 2d}]";
const PROMOTION =
  'promotion: {from: [staging], soak: 2h, metrics: [{name: errors, prometheus: "https://prometheus.example", query: errors, below: 5}]}';

const projectWith = (keys: string): string =>
  PROJECT.replace('namespaces: [staging]', '$&, require: [policy, record]').replace(
    'count: 2, from: [security]}]',
    `count: 1, from: [security]}, {role: release, count: 1, from: [carol, dave], lifts: [freezes, promotion]}], ${keys}`,
  );

const failing = (rule: string, notBefore?: string) =>
  ({
    rule,
    result: 'fail',
    severity: 'high',
    object: OBJECT,
    controls: [],
    ...(notBefore && { notBefore }),
  }) as const;

function promotion(state: 'running' | 'finished', from: number, values?: readonly string[]) {
  const [workload, end] = ['apps/Deployment/staging/web', hours(from + 2)];
  const run = { from: hours(from), until: state === 'running' ? hours(from) : end, end };
  const soaks = [{ environment: 'staging', state, statement: HEX, set: HEX, workloads: [workload], ...run }];
  const query = { name: 'errors', environment: 'staging', workload, query: 'errors', time: end };
  return {
    ...{ from: ['staging'], soak: '2h', statements: [HEX] },
    images: [{ ref: `registry.example/web@${DIGEST}`, digest: DIGEST, soaks }],
    metrics: values ? [{ ...query, prometheus: 'https://prometheus.example', values, passes: false }] : [],
  };
}

let world: World;
afterEach(() => world.close());

async function open(keys: string, more: Partial<DecisionPredicate>): Promise<void> {
  world = await openWorld({ project: projectWith(keys), decision: { daysAgo: 0, with: more } });
}

async function polled(): Promise<unknown> {
  const reply = await visit(decisionsSection(world.site), `/v1/decisions/${world.id}`);
  return reply.kind === 'json' ? reply.value : reply;
}

it('a running soak shows its rest, polls as pending, and asks for a new check when its time has come', async () => {
  await open(PROMOTION, {
    findings: [failing('approval.missing'), failing('process.soak', hours(1.5))],
    process: { promotion: promotion('running', -0.5) },
  });
  const words = wordsOf(await world.get(world.change, as('bob')));
  expect(words).toContain(
    'It needs 1 approval as security. It waits for its soak, and can pass from 17 Dec 2026, 16:00 UTC.',
  );
  expect(words).toMatch(
    /How it did in staging.*1h30m of 2h left.*The metrics are measured when the soak is finished/,
  );
  expect(words).not.toContain('An exception:');
  await world.sign(world.change, 'bob', { answer: 'approve', role: 'security' });
  expect(await polled()).toMatchObject({
    ...{ status: 'pending', next: 'wait', notBefore: hours(1.5), reasons: [{ code: 'process.soak' }] },
    approvals: [{ role: 'security' }, { role: 'release', lifts: ['promotion'], able: ['carol', 'dave'] }],
  });
  expect(world.site.records.count({ scope: 'all' }, [])).toMatchObject([{ denied: 0, pending: 1 }]);
  world.pass(90);
  expect(await polled()).toMatchObject({ status: 'pending', next: 'check-again' });
});

it('a person who lifts a metric and a freeze is told so, and one with both roles chooses', async () => {
  const lifting = [{ role: 'release', count: 1, lifts: ['freezes', 'promotion'] }] as const;
  await open(`${PROMOTION}, ${FREEZES}`, {
    findings: [failing('approval.missing'), failing('process.metric'), failing('process.freeze', SALE.end)],
    process: { promotion: promotion('finished', -3, ['7']), freezes: [SALE] },
    approvalRule: { required: [{ role: 'security', count: 1 }], got: [], excluded: [], lifting },
  });
  const page = await world.get(world.change, as('dave'));
  expect(wordsOf(page)).toMatch(
    /ready for 2h, needs 2h.*errors of web.*Failed ?7, must be below 5.*Freezes.*sale/,
  );
  expect(wordsOf(page)).toContain(
    'an approval as release lifts the freeze and the promotion for this change',
  );
  expect(bodyOf(page)).toContain('>Lift the freeze and the promotion</button>');
  expect(bodyOf(await world.get(world.change, as('carol'))).match(/(?<=<option[^>]*>)[^<]+/g)).toEqual([
    'security',
    'release: lifts the freeze and the promotion',
  ]);
  expect(
    wordsOf(await world.post(world.change, as('dave'), { answer: 'approve', role: 'release' })),
  ).toContain('Sign your lift of the freeze and the promotion');
  await world.sign(world.change, 'dave', { answer: 'approve', role: 'release' });
  expect(await polled()).toMatchObject({
    reasons: [{ code: 'approval.missing', message: 'it needs 1 approval as security' }],
  });
});

it('a role that has nothing to lift is not offered', async () => {
  await open(PROMOTION, {});
  expect(await polled()).toMatchObject({ approvals: [{ role: 'security' }] });
  await expect(world.post(world.change, as('dave'), { answer: 'approve', role: 'release' })).rejects.toThrow(
    'only makes exceptions, and this change needs none',
  );
});

it('an allow polls as pending while a freeze keeps it from starting', async () => {
  await open(FREEZES, { verdict: 'allow', findings: [] });
  expect(await polled()).toMatchObject({ status: 'pending', next: 'wait', notBefore: SALE.end });
  world.pass(48 * 60);
  expect(await polled()).toMatchObject({ status: 'allow' });
});
