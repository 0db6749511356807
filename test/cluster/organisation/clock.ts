// SPDX-License-Identifier: Apache-2.0
// The clock of all commands and servers. It starts on a past Friday, because the API servers check certificates by the real time.
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../base/units.ts';

export interface Clock {
  /** The variables that give a program this clock. */
  readonly env: Readonly<Record<string, string>>;
  now(): number;
  /** A time of the story in Berlin, where its freezes are. */
  at(day: 'Friday' | 'Monday', time: string): number;
  /** Jumps forward. The clock then runs until `limitMs`, so that a slow machine cannot miss a moment. */
  moveTo(timeMs: number, limitMs?: number): void;
}

const FRIDAY = 5;
const BERLIN = new Intl.DateTimeFormat('en', {
  timeZone: 'Europe/Berlin',
  hour: 'numeric',
  hourCycle: 'h23',
});

/** The start, in UTC, of the latest Friday whose Monday is over, and whose weekend is outside the freeze of the year's end. */
function pastFriday(): number {
  for (let dayMs = (Math.floor(Date.now() / DAY_MS) - 5) * DAY_MS; ; dayMs -= DAY_MS) {
    const day = new Date(dayMs);
    const monthAndDay = day.toISOString().slice(5, 10);
    if (day.getUTCDay() === FRIDAY && monthAndDay > '01-04' && monthAndDay < '12-15') return dayMs;
  }
}

/** Starts the clock on Friday at 7:00. */
export function startClock(directory: string): Clock {
  const [file, fridayMs] = [join(directory, 'clock'), pastFriday()];
  let state = { shiftMs: Number.NEGATIVE_INFINITY, limitMs: Number.POSITIVE_INFINITY };
  const clock: Clock = {
    env: {
      WEEK_CLOCK: file,
      NODE_OPTIONS: `--require ${JSON.stringify(join(import.meta.dirname, '../week/clock.cjs'))}`,
    },
    now: () => Math.min(Date.now() + state.shiftMs, state.limitMs),
    at(day, time) {
      const dayMs = fridayMs + (day === 'Monday' ? 3 * DAY_MS : 0);
      const offsetHours = Number(BERLIN.format(dayMs + 12 * HOUR_MS)) - 12;
      const [hours = 0, minutes = 0] = time.split(':').map(Number);
      return dayMs + (hours - offsetHours) * HOUR_MS + minutes * MINUTE_MS;
    },
    moveTo(timeMs, limitMs = Number.POSITIVE_INFINITY) {
      if (timeMs < clock.now()) throw new Error(`the clock is past ${new Date(timeMs).toISOString()}`);
      state = { shiftMs: timeMs - Date.now(), limitMs };
      writeFileSync(`${file}.new`, `${state.shiftMs} ${limitMs}`);
      renameSync(`${file}.new`, file);
    },
  };
  clock.moveTo(clock.at('Friday', '7:00'));
  return clock;
}
