// SPDX-License-Identifier: Apache-2.0
// Turns the flags of `records list` and `records export` into a query for the ledger's search index.
import type { SearchQuery, SearchTerm } from '../../attest/index.ts';
import { DELIVERY_TYPES } from '../../engine/record/delivery.ts';
import type { Args, Flags } from '../args.ts';
import { UsageError } from '../exit.ts';

/** The flags that select records. Several values of one flag are alternatives; different flags must all match. */
export const RECORD_QUERY_FLAGS: Flags = {
  artefact: {
    value: 'WHAT',
    multiple: true,
    help: 'set, object or image by its digest (sha256:…), object id, or image reference',
  },
  env: { value: 'NAME', multiple: true, help: 'environment; production/* means all below production' },
  actor: { value: 'NAME', multiple: true, help: 'person who requested or approved the change' },
  rule: { value: 'CODE', multiple: true, help: 'rule that has a finding in the record' },
  verdict: { value: 'allow|deny|error', multiple: true, help: 'verdict of the decision' },
  type: {
    value: 'URI',
    multiple: true,
    help: 'predicate type of the statement, or applied, delivery-event, drift, comparison, coverage-gap or project',
  },
  from: { value: 'TIME', help: 'only records since this day or RFC 3339 time' },
  to: { value: 'TIME', help: 'only records up to this day (to its end, UTC) or time' },
};

const TERMS: Readonly<Record<string, string>> = {
  artefact: 'artefact',
  env: 'environment',
  actor: 'actor',
  rule: 'rule',
  verdict: 'verdict',
  type: 'type',
};
const VERDICTS = ['allow', 'deny', 'error'];

/** Builds `terms` with one list for each flag. A record must match one term of every list. @throws {UsageError} */
export function recordQuery(args: Args): Omit<SearchQuery, 'limit' | 'before'> {
  const unknown = args.list('verdict').find((verdict) => !VERDICTS.includes(verdict));
  if (unknown !== undefined)
    throw new UsageError(`unknown verdict ${JSON.stringify(unknown)}`, `verdicts are ${VERDICTS.join(', ')}`);
  // The index finds exact names and `prefix/*` only. Any other pattern would silently find nothing.
  const pattern = args.list('env').find((name) => name.replace(/\/\*$/, '').includes('*'));
  if (pattern !== undefined)
    throw new UsageError(
      `--env ${JSON.stringify(pattern)} is not the name of an environment`,
      'use a whole name, or production/* for all below production',
    );
  const terms = Object.entries(TERMS).flatMap(([flag, name]): (readonly SearchTerm[])[] => {
    const values = args.list(flag).map((value) => termValue(flag, value));
    return values.length === 0 ? [] : [values.map((value) => ({ name, value }))];
  });
  const [from, to] = [timeOf(args, 'from', 'T00:00:00.000Z'), timeOf(args, 'to', 'T23:59:59.999Z')];
  return { terms, ...(from === undefined ? {} : { from }), ...(to === undefined ? {} : { to }) };
}

function termValue(flag: string, text: string): string {
  if (flag === 'artefact') return text.replace(/^sha256:/, '');
  const short = flag === 'type' ? Object.entries(DELIVERY_TYPES).find(([name]) => name === text) : undefined;
  return short?.[1] ?? text;
}

const DAY = /^\d{4}-\d{2}-\d{2}$/;
const TIME = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(?:\.\d{1,9})?(?:Z|[+-]\d{2}:\d{2})$/;

/** Parses a day or a time into milliseconds. A time must state its zone, or it would mean another time on another machine. */
function timeOf(args: Args, flag: string, ofDay: string): number | undefined {
  const text = args.text(flag);
  if (text === undefined) return undefined;
  const time = DAY.test(text)
    ? Date.parse(`${text}${ofDay}`)
    : TIME.test(text)
      ? Date.parse(text)
      : Number.NaN;
  const isDay = new Date(time).toString() !== 'Invalid Date';
  if (isDay && (!DAY.test(text) || new Date(time).toISOString().startsWith(text))) return time;
  throw new UsageError(
    `--${flag} ${JSON.stringify(text)} is not a time`,
    'use a day (2026-11-24), or a time with its zone (2026-11-24T08:00:00Z)',
  );
}

/** A whole number from 1 to `most`. @throws {UsageError} */
export function positiveInteger(args: Args, flag: string, most: number): number | undefined {
  const text = args.text(flag);
  if (text === undefined) return undefined;
  const number = /^\d{1,15}$/.test(text) ? Number(text) : 0;
  if (number >= 1 && number <= most) return number;
  throw new UsageError(
    `--${flag} ${JSON.stringify(text)} is not a valid number`,
    `use a number from 1 to ${most}`,
  );
}
