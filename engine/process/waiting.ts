// SPDX-License-Identifier: Apache-2.0
// Says whether a denied change only waits, what it waits for, and from when it can pass. The server, the commands and the web UI share it.
import { at, listAt, textAt, textsAt } from '../../base/json/fields.ts';
import { APPROVAL_RULE } from '../approvals/approval.ts';
import { canLiftFreezes } from '../approvals/lifts.ts';
import type { ApprovalRule } from '../config/people.ts';
import type { FreezeRule, Liftable } from '../config/process.ts';
import type { Freeze } from './facts.ts';
import { unfrozenAt } from './freeze.ts';
import { FREEZE_RULE, isProcessRule, liftedAs, METRIC_RULE, SOAK_RULE } from './rules.ts';

/** A soak, a metric or a freeze that holds a change back. `rule` is that of its finding. */
export interface Obstacle {
  readonly rule: string;
  readonly message: string;
  /** When it ends, RFC 3339. Absent if that is unknown. */
  readonly notBefore?: string;
}

type Role = { readonly lifts?: readonly Liftable[] };
type Timed = Pick<Obstacle, 'rule' | 'notBefore'>;

/** The words of a role's `lifts` that these findings call for. */
export const liftsFor = ({ lifts = [] }: Role, found: readonly Timed[]): readonly Liftable[] =>
  lifts.filter((word) => found.some(({ rule }) => liftedAs(rule) === word));

/** Returns a test that fails for the approval of a role that lifts freezes, if it is too early for these. */
export const canLiftInRole =
  (rules: readonly ApprovalRule[], freezes: readonly Freeze[]) =>
  (approval: { readonly role: string; readonly time: string }): boolean =>
    canLiftFreezes(approval, freezes) ||
    !rules.some(({ role, lifts }) => role === approval.role && lifts?.includes('freezes'));

/** What a person is told before they sign a lift. An approval names its role, and not the finding that they saw. */
export const LIFT_SCOPE =
  'it counts for all that the role can lift until it expires, and the record names you';

/** Such as `the freeze and the promotion`. */
export const liftsText = (lifts: readonly Liftable[]): string =>
  lifts.map((word) => (word === 'freezes' ? 'the freeze' : 'the promotion')).join(' and ');

/**
 * Whether a denied check can still pass through approvals, time or a lift. Waiting fixes neither a failed metric nor a missing digest.
 * @param predicate of a record, which need not be verified or well-formed
 */
export function onlyWaits(predicate: unknown): boolean {
  if (at(predicate, 'verdict') !== 'deny' || at(predicate, 'phase') !== 'check') return false;
  const canEnd = (rule: string | undefined): boolean => {
    if (rule === METRIC_RULE)
      return listAt(predicate, 'approvalRule', 'lifting').some((role) =>
        textsAt(role, 'lifts').includes('promotion'),
      );
    if (rule === SOAK_RULE)
      return listAt(predicate, 'process', 'promotion', 'images').every((image) => textAt(image, 'digest'));
    return rule === APPROVAL_RULE || rule === FREEZE_RULE;
  };
  const blocking = [...listAt(predicate, 'findings'), ...listAt(predicate, 'omittedFindings')].filter((one) =>
    ['fail', 'error'].includes(textAt(one, 'result') ?? ''),
  );
  return blocking.length > 0 && [...new Set(blocking.map((one) => textAt(one, 'rule')))].every(canEnd);
}

/** The findings that hold a change back for a soak, a metric or a freeze. */
export const obstaclesAmong = <One extends { readonly rule: string; readonly result: string }>(
  findings: readonly One[],
): readonly One[] => findings.filter(({ rule, result }) => result === 'fail' && isProcessRule(rule));

export const freezeObstacle = ({ reason, end }: Freeze): Obstacle => ({
  rule: FREEZE_RULE,
  message: `the freeze ${JSON.stringify(reason)} has begun`,
  ...(end !== undefined && { notBefore: end }),
});

/** The first moment at which all obstacles have ended and no freeze is in force. Undefined without obstacles, and if an end is unknown. */
export function notBeforeOf(
  obstacles: readonly Timed[],
  freezes: readonly FreezeRule[] | undefined,
): string | undefined {
  const last = Math.max(...obstacles.map(({ notBefore = '' }) => Date.parse(notBefore)));
  return Number.isFinite(last) ? unfrozenAt(freezes, new Date(last))?.toISOString() : undefined;
}

const AWAITED = [
  [SOAK_RULE, 'its soak'],
  [METRIC_RULE, 'a lift of a failed metric'],
  [FREEZE_RULE, 'the end of a freeze'],
] as const;

/** What a change waits for, as phrases that follow "it waits for". */
export const awaitedOf = (obstacles: readonly Timed[]): readonly string[] =>
  AWAITED.flatMap(([own, phrase]) => (obstacles.some(({ rule }) => rule === own) ? [phrase] : []));

/** Whether time alone may end one of these. Such time does not count towards the expiry of a change. */
export const isTimed = (obstacles: readonly Timed[]): boolean =>
  obstacles.some(({ rule, notBefore }) => rule === FREEZE_RULE || notBefore !== undefined);
