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

/**
 * The lifts that valid approvals are enough for, as many as possible. `usable` has the approvals of the required and the lifting roles, and
 * `chosen` those that fill them. Without `hindrances`, nothing is lifted, and every role gets the people that it can.
 */
export function chooseLifts<T extends Signature>(
  eligible: readonly T[],
  rules: readonly ApprovalRule[],
  hindrances: Hindrances | undefined,
): { readonly lifts: readonly RoleLift[]; readonly usable: readonly T[]; readonly chosen: readonly T[] } {
  if (hindrances === undefined) {
    const lifting = rules.filter(({ lifts }) => lifts !== undefined);
    return { lifts: [], usable: eligible, chosen: assignRoles(eligible, requiredRules(rules), lifting) };
  }
  const { promotion, freezes } = hindrances;
  const optionsFor = (what: Liftable, isNeeded: boolean): readonly (readonly RoleLift[])[] => [
    ...rules.filter(({ lifts }) => isNeeded && lifts?.includes(what)).map(({ role }) => [{ what, role }]),
    [],
  ];
  const attempt = (lifts: readonly RoleLift[]) => {
    const lifting = rules.filter(({ role }) => lifts.some((one) => one.role === role));
    const counted = [...requiredRules(rules), ...lifting];
    const thawing = lifts.find(({ what }) => what === 'freezes')?.role;
    const usable = eligible
      .filter((one) => counted.some(({ role }) => role === one.role))
      .filter((one) => one.role !== thawing || canLiftFreezes(one, freezes));
    const chosen = assignRoles(usable, requiredRules(rules), lifting);
    const isMet = lifting.every(
      ({ role, count }) => chosen.filter((one) => one.role === role).length >= count,
    );
    return { lifts, usable, chosen, isMet };
  };
  const attempts = optionsFor('freezes', freezes.length > 0)
    .flatMap((first) => optionsFor('promotion', promotion).map((second) => [...first, ...second]))
    .filter((lifts) => lifts.length > 0)
    .sort((a, b) => b.length - a.length);
  return attempts.map(attempt).find(({ isMet }) => isMet) ?? attempt([]);
}
