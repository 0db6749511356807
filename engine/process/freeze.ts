// SPDX-License-Identifier: Apache-2.0
// Says when an environment is frozen. A freeze lasts from its latest start to the first end after that start. In a skipped or repeated
// hour, a start is read as the earlier instant and an end as the later one, so the freeze is the longer one.
import { textAt } from '../../base/json/fields.ts';
import { durationMs } from '../config/delivery.ts';
import type { FreezeRule } from '../config/process.ts';
import { type Schedule, scheduleOf } from './cron.ts';
import type { Freeze } from './facts.ts';
import { instantsOf, isTimeZone, offsetsAround, readingOf } from './local_time.ts';

/** The freezes that are in force at a time, in the order of their rules. */
export const freezesAt = (rules: readonly FreezeRule[] | undefined, time: Date): readonly Freeze[] =>
  (rules ?? []).flatMap((rule) => stateAt(rule, time.getTime()).current ?? []);

/** The first freeze that starts after a time. */
export const nextFreeze = (rules: readonly FreezeRule[] | undefined, time: Date): Freeze | undefined =>
  (rules ?? [])
    .flatMap((rule) => stateAt(rule, time.getTime()).next ?? [])
    .sort((a, b) => a.start.localeCompare(b.start))[0];

/** Freezes that follow each other more often than this count as one without an end. */
const MOST_IN_A_ROW = 64;

/** The first moment from `time` on in which no freeze is in force. Undefined if the freezes do not end. */
export function unfrozenAt(rules: readonly FreezeRule[] | undefined, time: Date): Date | undefined {
  let at = time;
  for (let step = 0; step < MOST_IN_A_ROW; step++) {
    const ends = freezesAt(rules, at).map(({ end }) => (end === undefined ? Infinity : Date.parse(end)));
    if (ends.length === 0) return at;
    if (ends.includes(Infinity)) return undefined;
    at = new Date(Math.max(...ends));
  }
  return undefined;
}

/** The state of one rule, which holds from `sinceMs` until just before `untilMs`. */
interface FreezeState {
  readonly current: Freeze | undefined;
  readonly next: Freeze | undefined;
  readonly sinceMs: number;
  readonly untilMs: number;
}

// Each admission asks, and many environments have equal rules. The few states of each rule serve the present and the end of a freeze.
const states = new Map<string, readonly FreezeState[]>();
const STATES_KEPT = MOST_IN_A_ROW + 4;
const RULES_KEPT = 20_000;

function stateAt(rule: FreezeRule, ms: number): FreezeState {
  const key = [rule.reason, rule.start, rule.end, rule.duration, rule.timeZone].join('\n');
  const known = states.get(key) ?? [];
  const found = known.find(({ sinceMs, untilMs }) => sinceMs <= ms && ms < untilMs);
  if (found !== undefined) return found;
  const state = computeState(rule, ms);
  if (states.size > RULES_KEPT) states.clear();
  states.set(key, [state, ...known].slice(0, STATES_KEPT));
  return state;
}

function computeState(rule: FreezeRule, ms: number): FreezeState {
  const starts = timesOf(rule.start);
  const offsets = offsetsAround(ms, zoneOf(rule));
  // Around a change of the clocks, the order of readings is not that of instants. So each reading of these hours is looked at.
  const [earliest, latest] = [ms + Math.min(...offsets), ms + Math.max(...offsets)];
  const readings = [starts.before(earliest + 1) ?? [], ...readingsBetween(starts, earliest, latest)].flat();
  const windows = readings.map((reading) => windowOf(rule, reading));
  const [current] = windows
    .filter(({ startMs, endMs }) => startMs <= ms && ms < endMs)
    .sort((a, b) => b.endMs - a.endMs || b.startMs - a.startMs);
  const [next] = windows.filter(({ startMs }) => startMs > ms).sort((a, b) => a.startMs - b.startMs);
  return {
    current: current && freezeOf(rule, current),
    next: next && freezeOf(rule, next),
    sinceMs: ms,
    untilMs: Math.min(current?.endMs ?? Infinity, next?.startMs ?? Infinity),
  };
}

/** The readings after `from`, up to the first one after `to`. */
function readingsBetween(times: Schedule, from: number, to: number): readonly number[] {
  const found: number[] = [];
  for (let at = times.after(from); at !== undefined; at = at > to ? undefined : times.after(at))
    found.push(at);
  return found;
}

interface Window {
  readonly startMs: number;
  readonly endMs: number;
}

function windowOf(rule: FreezeRule, reading: number): Window {
  const starts = instantsOf(reading, zoneOf(rule));
  const startMs = Math.min(...starts);
  const lastOf = (end: number): number => Math.max(...instantsOf(end, zoneOf(rule)));
  if (rule.duration === undefined) {
    const end = rule.end === undefined ? undefined : timesOf(rule.end).after(reading);
    return { startMs, endMs: end === undefined ? Infinity : Math.max(lastOf(end), ...starts) };
  }
  // A duration that spans a change of the clocks is the longer of the time that passes and the time that the clock shows.
  const length = durationMs(rule.duration);
  return { startMs, endMs: Math.max(Math.max(...starts) + length, lastOf(reading + length)) };
}

const freezeOf = ({ reason }: FreezeRule, { startMs, endMs }: Window): Freeze => ({
  reason,
  start: new Date(startMs).toISOString(),
  ...(endMs !== Infinity && { end: new Date(endMs).toISOString() }),
});

const zoneOf = ({ timeZone = 'UTC' }: FreezeRule): string => timeZone;

/** A local time as a schedule with one reading, or else a cron expression. */
function timesOf(text: string): Schedule {
  const only = readingOf(text);
  if (only === undefined) return scheduleOf(text);
  return {
    after: (reading) => (only > reading ? only : undefined),
    before: (reading) => (only < reading ? only : undefined),
  };
}

/** The mistakes of a freeze that its schema cannot find, each with its key. */
export function freezeFaults(
  rule: FreezeRule,
): readonly { readonly key: string; readonly message: string }[] {
  const { start, end, duration } = rule;
  const [from, to] = [readingOf(start), readingOf(end ?? '')];
  const unreadable = Object.entries({ start: timeFault(start), end: end && timeFault(end) });
  const faults: readonly (readonly [string, string | false | undefined])[] = unreadable.some(([, one]) => one)
    ? unreadable
    : [
        ['duration', end !== undefined && duration !== undefined && 'a freeze has end or duration, not both'],
        [
          'start',
          from === undefined &&
            (end ?? duration) === undefined &&
            'a cron expression requires end or duration',
        ],
        ['end', from === undefined && to !== undefined && 'end must be a cron expression, as start is'],
        ['end', from !== undefined && to !== undefined && to <= from && 'end must be after start'],
      ];
  const zone = `${JSON.stringify(rule.timeZone)} is not a time zone such as Europe/Berlin`;
  return [...faults, ['timeZone', !isTimeZone(zoneOf(rule)) && zone] as const].flatMap(([key, message]) =>
    message ? [{ key, message }] : [],
  );
}

const checked = new Map<string, string | undefined>();

function timeFault(text: string): string | undefined {
  if (!checked.has(text)) checked.set(text, readingOf(text) === undefined ? cronFault(text) : undefined);
  return checked.get(text);
}

function cronFault(text: string): string | undefined {
  const forms = `${JSON.stringify(text)} must be a cron expression such as "0 16 * * 5", or a local time without a zone such as "2027-12-20T00:00"`;
  if (text.includes(':') || text.trim().split(/\s+/).length !== 5) return forms;
  try {
    return scheduleOf(text).after(0) === undefined ? `${JSON.stringify(text)} matches no day` : undefined;
  } catch (error) {
    return `${JSON.stringify(text)} is not a cron expression: ${String(textAt(error, 'message')).replace(/^CronPattern: /, '')}`;
  }
}
