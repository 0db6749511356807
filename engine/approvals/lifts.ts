// SPDX-License-Identifier: Apache-2.0
// An entry of `approvals` with `lifts` is an exception: it is needed only if a promotion or a freeze would deny. This file finds the
// roles that make such an exception, without taking a person away from a role that is always required.
import type { ApprovalRule } from '../config/people.ts';
import type { Liftable } from '../config/process.ts';
import type { Freeze } from '../process/facts.ts';
import { assignRoles } from './roles.ts';

/** What would deny a set: its promotion, and the freezes in force. */
export interface Hindrances {
  readonly promotion: boolean;
  readonly freezes: readonly Freeze[];
}

/** A role whose approvals lift something. */
export interface RoleLift {
  readonly what: Liftable;
  readonly role: string;
}

/** A role that could lift what denies a set. */
export interface LiftingRole {
  readonly role: string;
  readonly count: number;
  readonly lifts: readonly Liftable[];
}

interface Signature {
  readonly person: string;
  readonly role: string;
  readonly time: string;
}

/** The entries of `approvals` that every change needs. */
export const requiredRules = <T extends Pick<ApprovalRule, 'lifts'>>(
  rules: readonly T[] = [],
): readonly T[] => rules.filter(({ lifts }) => lifts === undefined);

/** Whether an approval can lift these freezes. A freeze without an end is for an incident, which an earlier approver did not know of. */
export const canLiftFreezes = ({ time }: Pick<Signature, 'time'>, freezes: readonly Freeze[]): boolean =>
  freezes.every(({ start, end }) => end !== undefined || Date.parse(time) >= Date.parse(start));

/** How the valid approvals of a set are used. */
interface LiftChoice<T> {
  readonly lifts: readonly RoleLift[];
  /** The further roles that could lift what still denies. */
  readonly open: readonly RoleLift[];
  /** The approvals in the required roles, and in those of `lifts` and `open`. */
  readonly usable: readonly T[];
  /** The approvals that fill the required roles and those of `lifts`. */
  readonly chosen: readonly T[];
}

/**
 * Finds the lifts that the approvals are enough for, as many as possible. Without `hindrances`, nothing is lifted, and every role gets the
 * people that it can.
 */
export function chooseLifts<T extends Signature>(
  eligible: readonly T[],
  rules: readonly ApprovalRule[],
  hindrances: Hindrances | undefined,
): LiftChoice<T> {
  const required = requiredRules(rules);
  const exceptional = rules.filter(({ lifts }) => lifts !== undefined);
  if (hindrances === undefined || exceptional.length === 0)
    return { lifts: [], open: [], usable: eligible, chosen: assignRoles(eligible, required, exceptional) };
  const { promotion, freezes } = hindrances;
  const optionsFor = (what: Liftable, isNeeded: boolean): readonly RoleLift[] =>
    rules.filter(({ lifts }) => isNeeded && lifts?.includes(what)).map(({ role }) => ({ what, role }));
  const [thawing, promoting] = [
    optionsFor('freezes', freezes.length > 0),
    optionsFor('promotion', promotion),
  ];
  const serves = (one: T, { what, role }: RoleLift): boolean =>
    one.role === role && (what === 'promotion' || canLiftFreezes(one, freezes));
  const attempt = (lifts: readonly RoleLift[]) => {
    const lifting = exceptional.filter(({ role }) => lifts.some((one) => one.role === role));
    const usable = eligible.filter(
      (one) =>
        [...required, ...lifting].some(({ role }) => role === one.role) &&
        lifts.every((lift) => lift.role !== one.role || serves(one, lift)),
    );
    const chosen = assignRoles(usable, required, lifting);
    const isMet = lifting.every(
      ({ role, count }) => chosen.filter((one) => one.role === role).length >= count,
    );
    return { lifts, usable, chosen, isMet };
  };
  const pairs = thawing.flatMap((first) => promoting.map((second) => [first, second]));
  const attempts = [...pairs, ...[...thawing, ...promoting].map((one) => [one])].map(attempt);
  const { lifts, usable, chosen } = attempts.find(({ isMet }) => isMet) ?? attempt([]);
  const open = [...thawing, ...promoting].filter(({ what }) => !lifts.some((one) => one.what === what));
  const isUsable = (one: T): boolean => usable.includes(one) || open.some((lift) => serves(one, lift));
  return { lifts, open, chosen, usable: eligible.filter(isUsable) };
}

/** The roles of `open`, each once, with its count and what it could lift. */
export const liftingRoles = (
  open: readonly RoleLift[],
  rules: readonly ApprovalRule[],
): readonly LiftingRole[] =>
  rules
    .map(({ role, count }) => ({
      role,
      count,
      lifts: open.flatMap((one) => (one.role === role ? one.what : [])),
    }))
    .filter(({ lifts }) => lifts.length > 0);
