// SPDX-License-Identifier: Apache-2.0
// The only file that loads the cron library, on first use. It works on readings of a clock, and local_time.ts adds the time zone.
import { createRequire } from 'node:module';

/** The readings that a cron expression matches. Both functions leave out the given reading. */
export interface Schedule {
  after(reading: number): number | undefined;
  before(reading: number): number | undefined;
}

const load = createRequire(import.meta.url);
const schedules = new Map<string, Schedule>();
const DAY_MS = 86_400_000;
/** A 29 February on a given weekday returns within this time. */
const LONGEST_MS = 41 * 366 * DAY_MS;

/** @throws {Error} with the library's message if the text is not a cron expression of five fields */
export function scheduleOf(expression: string): Schedule {
  const schedule = schedules.get(expression) ?? parsed(expression);
  schedules.set(expression, schedule);
  return schedule;
}

function parsed(expression: string): Schedule {
  const { Cron }: typeof import('croner') = load('croner');
  // GitLab and Argo CD accept a step after a single number, as in `0/15`.
  const cron = new Cron(expression, { utcOffset: 0, mode: '5-part', sloppyRanges: true });
  const after = (reading: number): number | undefined => cron.nextRun(new Date(reading))?.getTime();
  return { after, before: (reading) => lastBefore(reading, after) };
}

/** Searches with `after` alone, so that both directions always agree. */
function lastBefore(reading: number, after: Schedule['after']): number | undefined {
  const hasMatchSince = (ms: number): boolean => (after(ms) ?? reading) < reading;
  let span = DAY_MS;
  while (!hasMatchSince(reading - span)) {
    if (span > LONGEST_MS) return undefined;
    span *= 4;
  }
  let [low, high] = [reading - span, reading];
  while (high - low > 30_000) {
    const middle = Math.floor((low + high) / 2);
    [low, high] = hasMatchSince(middle) ? [middle, high] : [low, middle];
  }
  return after(low);
}
