// SPDX-License-Identifier: Apache-2.0
// Gives each approver one role, so that as many roles as possible have their count.
import type { ApprovalRule } from '../config/people.ts';

type Rules = readonly Pick<ApprovalRule, 'role' | 'count'>[];

const slotsOf = (rules: Rules): readonly string[] =>
  rules.flatMap(({ role, count }) => Array.from({ length: count }, () => role));

/**
 * Chooses approvals so that as many required slots as possible are filled and each person fills only one. A person with two roles gets the
 * role that the other people leave open (bipartite matching with augmenting paths).
 * @param further roles that get a person only if no slot of `rules` becomes empty by that
 */
export function assignRoles<T extends { readonly person: string; readonly role: string }>(
  eligible: readonly T[],
  rules: Rules,
  further: Rules = [],
): readonly T[] {
  const required = slotsOf(rules);
  const slots = [...required, ...slotsOf(further)];
  const people = [...new Set(eligible.map(({ person }) => person))];
  const holder = new Map<number, string>();
  const fills = (person: string, slot: number): boolean =>
    eligible.some((one) => one.person === person && one.role === slots[slot]);
  const seat = (person: string, seen: Set<number>): boolean => {
    for (const slot of required.keys()) {
      if (seen.has(slot) || !fills(person, slot)) continue;
      seen.add(slot);
      const before = holder.get(slot);
      if (before === undefined || seat(before, seen)) {
        holder.set(slot, person);
        return true;
      }
    }
    return false;
  };
  // A person leaves a slot only if somebody else takes it.
  const fill = (slot: number, seen: Set<string>): boolean => {
    for (const person of people) {
      if (seen.has(person) || !fills(person, slot)) continue;
      seen.add(person);
      const [before] = [...holder].find(([, one]) => one === person) ?? [];
      if (before === undefined || fill(before, seen)) {
        holder.set(slot, person);
        return true;
      }
    }
    return false;
  };
  for (const person of people) seat(person, new Set());
  for (let slot = required.length; slot < slots.length; slot++) fill(slot, new Set());
  return [...holder].flatMap(([slot, person]) => {
    const found = eligible.find((one) => one.person === person && one.role === slots[slot]);
    return found === undefined ? [] : [found];
  });
}
