// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { FreezeRule } from '../../../engine/config/process.ts';
import { freezeFaults, freezesAt, nextFreeze, unfrozenAt } from '../../../engine/process/freeze.ts';

const BERLIN = 'Europe/Berlin';
const WEEKEND = { reason: 'weekend', start: '0 16 * * 5', end: '0 8 * * 1', timeZone: BERLIN };
const YEAR_END = { reason: 'year end', start: '2027-12-20T00:00', duration: '14d' };
const iso = (minute: string): string => `${minute}:00.000Z`;
const at = (minute: string, ms = 0): Date => new Date(Date.parse(iso(minute)) + ms);

// Berlin skips 02:00 to 03:00 on 28 March 2027, and repeats that hour on 31 October 2027. Both changes are at 01:00 UTC.
const TABLE: readonly (readonly [string, Omit<FreezeRule, 'reason'>, start: string, end: string])[] = [
  ['a weekend in winter', WEEKEND, '2027-01-08T15:00', '2027-01-11T07:00'],
  [
    'a step after a number',
    { start: '0 6/12 * * *', duration: '1h' },
    '2027-01-08T18:00',
    '2027-01-08T19:00',
  ],
  ['a weekend in summer', WEEKEND, '2027-07-02T14:00', '2027-07-05T06:00'],
  ['the weekend on which an hour is skipped', WEEKEND, '2027-03-26T15:00', '2027-03-29T06:00'],
  ['the weekend on which an hour is repeated', WEEKEND, '2027-10-29T14:00', '2027-11-01T07:00'],
  [
    'a start in the skipped hour',
    { start: '30 2 * * *', end: '0 6 * * *', timeZone: BERLIN },
    '2027-03-28T00:30',
    '2027-03-28T04:00',
  ],
  [
    'an end in the skipped hour',
    { start: '0 22 * * *', end: '30 2 * * *', timeZone: BERLIN },
    '2027-03-27T21:00',
    '2027-03-28T01:30',
  ],
  [
    'a freeze inside the skipped hour',
    { start: '10 2 * * *', end: '20 2 * * *', timeZone: BERLIN },
    '2027-03-28T00:10',
    '2027-03-28T01:20',
  ],
  [
    'a start in the repeated hour',
    { start: '30 2 * * *', end: '0 6 * * *', timeZone: BERLIN },
    '2027-10-31T00:30',
    '2027-10-31T05:00',
  ],
  [
    'an end in the repeated hour',
    { start: '0 22 * * *', end: '30 2 * * *', timeZone: BERLIN },
    '2027-10-30T20:00',
    '2027-10-31T01:30',
  ],
  [
    'a freeze inside the repeated hour',
    { start: '10 2 * * *', end: '20 2 * * *', timeZone: BERLIN },
    '2027-10-31T00:10',
    '2027-10-31T01:20',
  ],
  [
    'local times in the skipped hour',
    { start: '2027-03-28T02:15', end: '2027-03-28T02:45', timeZone: BERLIN },
    '2027-03-28T00:15',
    '2027-03-28T01:45',
  ],
  [
    'local times in the repeated hour',
    { start: '2027-10-31T02:15', end: '2027-10-31T02:45', timeZone: BERLIN },
    '2027-10-31T00:15',
    '2027-10-31T01:45',
  ],
  [
    'a day with a skipped hour',
    { start: '0 12 * * 6', duration: '1d', timeZone: BERLIN },
    '2027-03-27T11:00',
    '2027-03-28T11:00',
  ],
  [
    'a day with a repeated hour',
    { start: '0 12 * * 6', duration: '1d', timeZone: BERLIN },
    '2027-10-30T10:00',
    '2027-10-31T11:00',
  ],
  [
    'a skipped midnight in Havana',
    { start: '0 0 * * 0', end: '0 9 * * 0', timeZone: 'America/Havana' },
    '2027-03-14T04:00',
    '2027-03-14T13:00',
  ],
  [
    'a repeated half hour on Lord Howe',
    { start: '45 1 * * 0', duration: '1h', timeZone: 'Australia/Lord_Howe' },
    '2027-04-03T14:45',
    '2027-04-03T16:15',
  ],
  [
    'a zone with minutes',
    { start: '0 18 * * FRI', end: '0 9 * * MON', timeZone: 'Asia/Kathmandu' },
    '2027-01-08T12:15',
    '2027-01-11T03:15',
  ],
  ['a local time with a duration, in UTC', YEAR_END, '2027-12-20T00:00', '2028-01-03T00:00'],
  [
    'a day without a time',
    { start: '2027-12-24', end: '2027-12-27' },
    '2027-12-24T00:00',
    '2027-12-27T00:00',
  ],
  [
    'each turn of the year',
    { start: '0 0 20 12 *', end: '0 0 3 1 *' },
    '2027-12-20T00:00',
    '2028-01-03T00:00',
  ],
  [
    'the last day of February in a leap year',
    { start: '0 0 L * *', duration: '1d' },
    '2028-02-29T00:00',
    '2028-03-01T00:00',
  ],
  [
    'a day of the month or a weekday, as in cron',
    { start: '0 0 13 * 5', duration: '1h' },
    '2027-01-13T00:00',
    '2027-01-13T01:00',
  ],
  [
    'a local time up to a cron expression',
    { start: '2027-01-06T12:00', end: '0 8 * * 1' },
    '2027-01-06T12:00',
    '2027-01-11T08:00',
  ],
];

describe('a freeze', () => {
  it.each(TABLE)('covers %s', (_title, times, start, end) => {
    const rules = [{ ...times, reason: 'test' }];
    const freeze = { reason: 'test', start: iso(start), end: iso(end) };
    const middle = new Date((at(start).getTime() + at(end).getTime()) / 2);
    const moments = [at(end), at(end, -1), middle, at(start), at(start, -1)];
    expect({
      faults: rules.flatMap(freezeFaults),
      inForce: moments.map((time) => freezesAt(rules, time)),
      next: nextFreeze(rules, at(start, -1)),
      over: unfrozenAt(rules, at(start)),
    }).toEqual({ faults: [], inForce: [[], [freeze], [freeze], [freeze], []], next: freeze, over: at(end) });
  });

  it('without an end lasts until it is removed', () => {
    const rules = [WEEKEND, { reason: 'incident', start: '2027-01-09T10:00' }];
    expect([freezesAt(rules, at('2031-05-06T00:00')), unfrozenAt(rules, at('2027-01-08T16:00'))]).toEqual([
      [{ reason: 'incident', start: iso('2027-01-09T10:00') }],
      undefined,
    ]);
  });

  it('is over only when the freezes that follow it are over too', () => {
    const rules = [WEEKEND, { ...YEAR_END, start: '2027-12-19T00:00' }];
    expect(unfrozenAt(rules, at('2027-12-17T16:00'))).toEqual(at('2028-01-03T07:00'));
  });

  it('that starts again whenever it ends has no end', () => {
    const always = [{ reason: 'always', start: '0 * * * *', duration: '1h' }];
    expect(unfrozenAt(always, at('2027-01-01T00:30'))).toBeUndefined();
  });

  it('holds whenever the local clock is between its times, and at most an hour longer at each end', () => {
    const clock = new Intl.DateTimeFormat('en-GB', { timeZone: BERLIN, timeStyle: 'short' });
    const minute = fc.integer({ min: 0, max: 35 }).map((step) => step * 10);
    const cron = (minutes: number): string => `${minutes % 60} ${Math.floor(minutes / 60)} * * *`;
    const change = fc.constantFrom('2027-03-28T01:00', '2027-10-31T01:00');
    const property = fc.property(
      minute,
      minute,
      change,
      fc.integer({ min: -200, max: 200 }),
      (from, to, day, shift) => {
        fc.pre(from !== to);
        const isBetween = (minutes: number): boolean => {
          const [hours = 0, rest = 0] = clock
            .format(at(day, minutes * 60_000))
            .split(':')
            .map(Number);
          return (hours * 60 + rest - from + 1440) % 1440 < (to - from + 1440) % 1440;
        };
        const rules = [{ reason: 'test', start: cron(from), end: cron(to), timeZone: BERLIN }];
        const isFrozen = freezesAt(rules, at(day, shift * 60_000)).length > 0;
        return Math.abs(shift) > 60 ? isFrozen === isBetween(shift) : isFrozen || !isBetween(shift);
      },
    );
    expect(fc.check(property, { seed: 38, numRuns: 300 }).counterexample).toBeNull();
  });

  const FORMS =
    'must be a cron expression such as "0 16 * * 5", or a local time without a zone such as "2027-12-20T00:00"';
  it.each<[Omit<FreezeRule, 'reason'>, string, unknown]>([
    [{ start: 'friday' }, 'start', `"friday" ${FORMS}`],
    [{ start: '2027-12-20T00:00:00Z' }, 'start', `"2027-12-20T00:00:00Z" ${FORMS}`],
    [{ start: '2027-02-30T00:00' }, 'start', `"2027-02-30T00:00" ${FORMS}`],
    [{ start: '0 0 16 * * 5', duration: '1h' }, 'start', `"0 0 16 * * 5" ${FORMS}`],
    [{ start: '0 0 30 2 *', duration: '1h' }, 'start', '"0 0 30 2 *" matches no day'],
    [
      { ...WEEKEND, end: '0 25 * * 1' },
      'end',
      expect.stringMatching(/^"0 25 \* \* 1" is not a cron expression: .*25/),
    ],
    [{ start: '0 16 * * 5' }, 'start', 'a cron expression requires end or duration'],
    [{ ...WEEKEND, duration: '1h' }, 'duration', 'a freeze has end or duration, not both'],
    [{ ...WEEKEND, end: '2027-12-20T00:00' }, 'end', 'end must be a cron expression, as start is'],
    [{ start: '2027-12-20T00:00', end: '2027-01-03T00:00' }, 'end', 'end must be after start'],
    [{ ...WEEKEND, timeZone: 'Berlin' }, 'timeZone', '"Berlin" is not a time zone such as Europe/Berlin'],
    [{ ...WEEKEND, timeZone: 'BST' }, 'timeZone', '"BST" is not a time zone such as Europe/Berlin'],
  ])('is refused with %j', (times, key, message) => {
    expect(freezeFaults({ ...times, reason: 'test' })).toEqual([{ key, message }]);
  });
});
