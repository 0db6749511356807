// SPDX-License-Identifier: Apache-2.0
// The state of a requested change that waits for time. test/cli/deploy/waiting.slow.test.ts has the way through a real server.
import { describe, expect, it } from '@jest/globals';
import { deadlineOf } from '../../../../cli/deploy/approvals.ts';
import type { Approval } from '../../../../engine/approvals/index.ts';
import type { FreezeRule } from '../../../../engine/config/process.ts';
import type { RequestedChange, RequestFacts } from '../../../../engine/delivery/request/request.ts';
import { isSpent } from '../../../../engine/delivery/request/spent.ts';
import { bindingKey, statusOf } from '../../../../engine/delivery/request/state.ts';
import { emptyTimeline } from '../../../../engine/delivery/timeline/timeline.ts';
import { freezesAt } from '../../../../engine/process/freeze.ts';
import { freezeObstacle, notBeforeOf, onlyWaits } from '../../../../engine/process/waiting.ts';

const DAY_MS = 86_400_000;
const day = (number: number): Date => new Date(Date.UTC(2027, 0, 1) + number * DAY_MS);
const iso = (number: number): string => day(number).toISOString();
const SET = 'a'.repeat(64);
const WINTER = { reason: 'winter', start: '2027-01-01T00:00', duration: '40d' };
const INCIDENT = { reason: 'incident', start: '2027-01-03T00:00' };
const RULES = [
  { role: 'approver', count: 1, from: ['bob'] },
  { role: 'release', count: 1, from: ['dave'], lifts: ['freezes'] },
] as const;
const PEOPLE = [{ name: 'bob' }, { name: 'dave' }];

const approval = (person: string, role: string, signed: number): Approval => ({
  ...{ id: `${person}${signed}`, person, role, how: 'key', environment: 'production', digest: SET },
  ...{ projectDigest: 'p', time: iso(signed), expires: iso(signed + 7) },
});

/** A change as a check on day 1 has left it, in these freezes. */
function checkedIn(freezes: readonly FreezeRule[], more: Partial<RequestedChange> = {}): RequestedChange {
  const seen = freezesAt(freezes, day(1));
  return {
    ...{
      environment: 'production',
      application: 'web',
      set: SET,
      sent: SET,
      order: 1,
      check: 1,
      decision: 'd',
    },
    ...{ time: iso(1), checked: iso(1), identity: { oidc: [] }, asked: { authors: [] }, counted: [] },
    ...{ deniedBy: 'approvals', binding: bindingKey(undefined) },
    process: { obstacles: seen.map(freezeObstacle), freezes: seen, images: [], soaks: '' },
    ...more,
  };
}

function factsOn(
  today: number,
  changes: readonly RequestedChange[],
  freezes: readonly FreezeRule[],
  given: readonly Approval[] = [],
): RequestFacts {
  const environment = { name: 'production', tier: 'production', approvals: RULES, freezes } as const;
  return {
    project: { unmapped: 'deny', policies: [], digest: 'p', environments: [environment], people: PEOPLE },
    ...{ environment, changes, now: day(today), binding: undefined, timeline: emptyTimeline(), sets: [] },
    duty: { rules: RULES, people: PEOPLE, requester: 'asserted', projectDigest: 'p', given },
    mayAsk: () => true,
    evidence: () => ({ applied: [], revoked: [] }),
  };
}

const statusOn = (
  today: number,
  change: RequestedChange,
  freezes: readonly FreezeRule[],
  ...given: Approval[]
) => statusOf(change, factsOn(today, [change], freezes, given));

describe('a change in a freeze', () => {
  const change = checkedIn([WINTER]);

  it('says what it waits for, until when, and who can lift it', () => {
    expect(statusOn(2, change, [WINTER])).toEqual({
      state: 'waiting',
      note: 'it waits for 1 approval and the end of a freeze, and can pass from 2027-02-10T00:00:00Z',
      notBefore: iso(40),
      waitsFor: change.process?.obstacles,
      approvals: [
        { role: 'approver', count: 1, approvedBy: [], missing: ['bob'] },
        { role: 'release', count: 1, approvedBy: [], missing: ['dave'], lifts: ['freezes'] },
      ],
    });
  });

  it('outlasts a freeze of 40 days, and asks again for an approval that has expired', () => {
    const bob = approval('bob', 'approver', 1);
    const approved = { ...change, counted: [{ digest: bob.id, person: 'bob', role: 'approver' }] };
    expect(statusOn(5, approved, [WINTER], bob).note).toMatch(/^it waits for the end of a freeze/);
    expect(statusOn(40, approved, [WINTER], bob)).toEqual({
      ...{ state: 'waiting', note: 'it waits for 1 approval', due: 'time' },
      approvals: [{ role: 'approver', count: 1, approvedBy: [], missing: ['bob'] }],
    });
  });

  it('still has its two weeks after the freeze', () => {
    const thawed = checkedIn([], { checked: iso(40), heldMs: 39 * DAY_MS });
    expect([53, 55].map((today) => statusOn(today, thawed, [WINTER]).state)).toEqual(['waiting', 'expired']);
  });

  it('is stored for 30 days after a newer change has ended its wait', () => {
    const newer = { ...change, set: 'b'.repeat(64), order: 2, check: 2, time: iso(38), checked: iso(38) };
    const spent = (today: number): boolean => isSpent(change, factsOn(today, [newer, change], [WINTER]));
    expect([spent(39), spent(69)]).toEqual([false, true]);
  });

  it('is checked again for a lift or a removed freeze, and not while all stays the same', () => {
    expect([
      statusOn(2, change, [WINTER]).due,
      statusOn(2, change, [WINTER], approval('dave', 'release', 2)).due,
      statusOn(2, change, []).due,
    ]).toEqual([undefined, 'people', 'time']);
  });

  it('asks for a new lift when the freeze of an incident begins', () => {
    const { notBefore, approvals } = statusOn(3, change, [WINTER, INCIDENT], approval('dave', 'release', 1));
    expect([notBefore, approvals[1]]).toEqual([
      undefined,
      { role: 'release', count: 1, approvedBy: [], missing: ['dave'], lifts: ['freezes'] },
    ]);
  });

  it('is requested again only after the freeze if a rule reads its Secrets', () => {
    const secret = { ...change, needsSecrets: true } as const;
    const states = [39, 40].map(
      (today) => statusOn(today, secret, [WINTER], approval('bob', 'approver', 38)).state,
    );
    expect(states).toEqual(['waiting', 'expired']);
  });
});

it('a released change expires when a set that its soak rests on is revoked', () => {
  const { deniedBy: _, ...change } = checkedIn([]);
  const restsOn = [{ environment: 'staging', digest: 'b'.repeat(64) }];
  const bundle = {
    ...{ id: change.decision, digest: SET, record: 'r', environment: 'production', time: iso(1), restsOn },
    ...{ objects: new Map(), deletes: new Set<string>(), images: new Set<string>(), approvers: [] },
  };
  const statusWith = (revoked: typeof restsOn) =>
    statusOf(change, {
      ...factsOn(2, [change], []),
      sets: [bundle],
      evidence: () => ({ applied: [], revoked }),
    });
  expect([statusWith([]), statusWith(restsOn)]).toMatchObject([
    { state: 'released' },
    {
      state: 'expired',
      note: 'its promotion rests on a set that was revoked in "staging"; run the same deploy again',
    },
  ]);
});

it('a soak that ends in a freeze passes after that freeze, and an unknown end gives no time', () => {
  const soak = { rule: 'process.soak', notBefore: iso(3) };
  expect([
    notBeforeOf([soak], []),
    notBeforeOf([soak], [WINTER]),
    notBeforeOf([soak, { rule: 'process.metric' }], []),
    notBeforeOf([], [WINTER]),
  ]).toEqual([iso(3), iso(40), undefined, undefined]);
});

it.each([
  ['approvals, a soak and a freeze', ['approval.missing', 'process.soak', 'process.freeze'], {}, true],
  ['a freeze and a rule', ['process.freeze', 'pod.privileged'], {}, false],
  ['a freeze at admission', ['process.freeze'], { phase: 'admission' }, false],
  [
    'an image without a digest',
    ['process.soak'],
    { process: { promotion: { images: [{ ref: 'web:1' }] } } },
    false,
  ],
  [
    'a metric that nobody can lift',
    ['process.metric'],
    { approvalRule: { lifting: [{ lifts: ['freezes'] }] } },
    false,
  ],
  [
    'a metric that a role can lift',
    ['process.metric'],
    { approvalRule: { lifting: [{ lifts: ['promotion'] }] } },
    true,
  ],
])('a denial for %s only waits or not', (_title, rules, more, expected) => {
  const findings = rules.map((rule) => ({ rule, result: 'fail' }));
  expect(onlyWaits({ verdict: 'deny', phase: 'check', findings, ...more })).toBe(expected);
});

it.each([
  ['an hour', undefined, undefined, 1],
  ['an hour beyond a time within a day', iso(0.5), undefined, 13],
  ['an hour if the time is further away', iso(2), undefined, 1],
  ['as long as --timeout says', iso(0.5), 7_200_000, 2],
])('deploy waits %s', (_title, notBefore, timeoutMs, hours) => {
  const startMs = day(0).getTime();
  expect(deadlineOf({ ...(notBefore && { notBefore }) }, { startMs, timeoutMs })).toBe(
    startMs + hours * 3_600_000,
  );
});
