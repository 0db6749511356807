// SPDX-License-Identifier: Apache-2.0
// Converts between instants and the readings of a clock in a time zone. A reading is written as milliseconds, as if its zone were UTC.

const DAY_MS = 86_400_000;
const formats = new Map<string, Intl.DateTimeFormat>();

/** @throws {RangeError} for an unknown time zone */
function formatOf(timeZone: string): Intl.DateTimeFormat {
  const format =
    formats.get(timeZone) ?? new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  formats.set(timeZone, format);
  return format;
}

/** Abbreviations do not count: the runtime reads BST as Bangladesh, and EST as a zone without summer time. */
export function isTimeZone(name: string): boolean {
  if (/^(?!UTC|GMT)[a-z]{3}$/i.test(name)) return false;
  try {
    return name === 'UTC' || Boolean(formatOf(name));
  } catch {
    return false;
  }
}

/** How many milliseconds the zone's clocks are ahead of UTC at an instant. */
function offsetAt(ms: number, timeZone: string): number {
  if (timeZone === 'UTC') return 0;
  const [, sign, hours = 0, minutes = 0] =
    /GMT([-+\u2212])(\d\d):(\d\d)/.exec(formatOf(timeZone).format(ms)) ?? [];
  return (sign === '+' ? 1 : -1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

/** The offsets of the day before and the day after. They differ around a change of daylight saving time. */
export const offsetsAround = (ms: number, timeZone: string): readonly number[] =>
  [ms - DAY_MS, ms + DAY_MS].map((one) => offsetAt(one, timeZone));

/** The instants that a reading can mean: one as a rule, and two in a repeated or a skipped hour. */
export function instantsOf(reading: number, timeZone: string): readonly number[] {
  const possible = [...new Set(offsetsAround(reading, timeZone))].map((offset) => reading - offset);
  const real = possible.filter((ms) => possible.length === 1 || ms + offsetAt(ms, timeZone) === reading);
  return real.length > 0 ? real : possible;
}

/** The reading of a text such as `2027-12-20T00:00`. Undefined for any other text, and for a day that does not exist. */
export function readingOf(text: string): number | undefined {
  const [, day, time = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d)?))?$/.exec(text) ?? [];
  const ms = Date.parse(`${day}T${time}Z`);
  return Number.isNaN(ms) || !new Date(ms).toISOString().startsWith(`${day}T`) ? undefined : ms;
}
