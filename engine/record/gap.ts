// SPDX-License-Identifier: Apache-2.0
// The statement about a time in which changes could reach a protected environment without a judgement, or without a record.
import { hash } from 'node:crypto';
import { at, textAt, textsAt } from '../../attest/members.ts';
import { parseJson } from '../../attest/parse.ts';
import { canonicalText } from './canonical.ts';
import { DELIVERY_TYPES } from './delivery.ts';

/** Each cause with its words for people. */
export const GAP_CAUSES = {
  missing: 'the webhook configuration was missing',
  off: 'the webhook was switched off',
  'failures-ignored': 'the API server allowed every request that no replica answered',
  altered: 'the webhook configuration was altered',
  'records-lost': 'records of derived admissions were lost',
} as const;

export type GapCause = keyof typeof GAP_CAUSES;

/** The predicate of `coverage-gap/v1`. Times are RFC 3339 in UTC with milliseconds, so they compare as text. */
export interface Gap {
  /** When the statement was made. */
  readonly time: string;
  readonly cause: GapCause;
  /** The last moment at which the coverage is known to have been whole. */
  readonly from: string;
  /** Absent if the gap still lasted at `time`. A later statement then has the end. */
  readonly to?: string;
  /** The protected environments of the server. */
  readonly environments: readonly string[];
  readonly cluster?: string;
  /** The name of the webhook configuration. Absent for lost records. */
  readonly configuration?: string;
  /** The number of lost records. Absent if a crash made it unknown. */
  readonly records?: number;
}

export function gapStatement(gap: Gap): string {
  const name = `${gap.cluster ?? ''}/${gap.configuration ?? ''}`;
  const subject = [{ name: 'webhook', digest: { sha256: hash('sha256', name, 'hex') } }];
  const statement = {
    _type: 'https://in-toto.io/Statement/v1',
    subject,
    predicateType: DELIVERY_TYPES.gap,
    predicate: gap,
  };
  return canonicalText(parseJson(JSON.stringify(statement)));
}

const isCause = (text: string | undefined): text is GapCause =>
  text !== undefined && Object.hasOwn(GAP_CAUSES, text);

/** Reads a predicate; undefined if it is malformed. */
export function gapOf(predicate: unknown): Gap | undefined {
  const [time, cause, from, to, cluster, configuration] = [
    'time',
    'cause',
    'from',
    'to',
    'cluster',
    'configuration',
  ].map((name) => textAt(predicate, name));
  const records = at(predicate, 'records');
  if (time === undefined || from === undefined || !isCause(cause)) return undefined;
  return {
    time,
    cause,
    from,
    ...(to === undefined ? {} : { to }),
    environments: textsAt(predicate, 'environments'),
    ...(cluster === undefined ? {} : { cluster }),
    ...(configuration === undefined ? {} : { configuration }),
    ...(typeof records === 'number' ? { records } : {}),
  };
}

/** One sentence about a gap. */
export const gapText = ({ cause, from, to, records }: Gap): string =>
  `${GAP_CAUSES[cause]}${records === undefined ? '' : ` (${records})`} ${to === undefined ? `since ${from}` : `between ${from} and ${to}`}`;

/** From the mildest to the worst. */
const RANKS: readonly GapCause[] = ['records-lost', 'altered', 'failures-ignored', 'off', 'missing'];

export const worseOf = (a: GapCause, b: GapCause): GapCause => (RANKS.indexOf(b) > RANKS.indexOf(a) ? b : a);
