// SPDX-License-Identifier: Apache-2.0
// Each use of break-glass (the emergency override) must be reviewed afterwards. This file lists those reviews as open, overdue or done.

import { HOUR_MS } from '../../base/units.ts';
import type { Environment } from '../config/project.ts';
import { type AnySignedStatement, revocationsOf } from './signed.ts';

/** The review of one break-glass statement, by a person who did not sign it. */
export interface Review {
  /** The id of the break-glass statement. */
  readonly id: string;
  readonly incident: string;
  readonly by: string;
  /** The only users that the break-glass held for. Absent: everybody. */
  readonly users?: readonly string[];
  /** When the break-glass began. All times here are RFC 3339 in UTC. */
  readonly from: string;
  readonly until: string;
  /** The review is overdue from this time on. */
  readonly due: string;
  readonly state: 'open' | 'overdue' | 'reviewed';
  readonly reviewer?: string;
}

const DEFAULT_WITHIN_HOURS = 72;

/**
 * The reviews of all break-glass statements of an environment, including unused and revoked ones. A review ends only with an approval in
 * the role `review` that is not revoked. The reviewer must not have signed a break-glass for the same incident.
 */
export function reviewsOf(
  signed: readonly AnySignedStatement[],
  { breakGlass }: Environment,
  now: Date,
): readonly Review[] {
  const glasses = signed.flatMap((one) => (one.kind === 'break-glass' ? [one] : []));
  const isRevoked = revocationsOf(signed);
  const reviews = signed.flatMap((one) =>
    one.kind === 'approval' && one.statement.predicate.role === 'review' && !isRevoked(one) ? [one] : [],
  );
  return glasses.map(({ id, person, statement: { predicate } }): Review => {
    const { incident, time: from, until, users } = predicate;
    const breakers = glasses
      .filter((one) => one.statement.predicate.incident === incident)
      .map((one) => one.person);
    const review = reviews.find(
      (one) => one.statement.subject[0]?.digest.sha256 === id && !breakers.includes(one.person),
    );
    const within = breakGlass?.reviewWithinHours ?? DEFAULT_WITHIN_HOURS;
    const due = new Date(Date.parse(until) + within * HOUR_MS).toISOString();
    const about = { id, incident, by: person, ...(users && { users }), from, until, due };
    if (review !== undefined) return { ...about, state: 'reviewed', reviewer: review.person };
    return { ...about, state: now.getTime() >= Date.parse(due) ? 'overdue' : 'open' };
  });
}
