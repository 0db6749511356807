// SPDX-License-Identifier: Apache-2.0
// Combines `approvals` and `deployers` of several layers. Roles add up. A list of people is a permission, so the narrower one counts.
import { isDeepStrictEqual } from 'node:util';
import { peopleAmong } from '../deployers.ts';
import type { ApprovalRule } from '../people.ts';
import type { Deployer, Environment } from '../sections.ts';
import {
  fieldsOf,
  itemsOf,
  type Merge,
  refuse,
  refuseWeaker,
  type Setting,
  settingsOf,
  strictest,
} from './layer.ts';

export function mergeRoles(merge: Merge): Pick<Environment, 'approvals' | 'deployers'> {
  const listed = itemsOf(merge, '/approvals', ({ approvals }) => approvals);
  const approvals = [...Map.groupBy(listed, ({ value }) => value.role).values()].flatMap((same, index) =>
    mergeRole(merge, same, `/approvals/${index}`),
  );
  const deployers = mergeDeployers(merge);
  return { ...(approvals.length > 0 && { approvals }), ...(deployers && { deployers }) };
}

function mergeRole(merge: Merge, same: readonly Setting<ApprovalRule>[], pointer: string): ApprovalRule[] {
  const [first, ...later] = same;
  if (first === undefined) return [];
  merge.note(pointer, first);
  refuseOwnLift(merge, first);
  if (later.length === 0) return [first.value];
  const { role, lifts, imported } = first.value;
  for (const one of later.filter(({ value }) => `${value.lifts?.toSorted()}` !== `${lifts?.toSorted()}`))
    refuse(
      merge,
      [one, first],
      (line) => `role ${role} has other lifts at ${line}: give this role another name`,
    );
  const count = strictest(merge, `count of role ${role}`, fieldsOf(same, 'count'), (value) => value);
  if (count !== undefined) merge.note(`${pointer}/count`, count);
  const from = narrowest(merge, `from of role ${role}`, fieldsOf(same, 'from'), merge.isWithin);
  if (from !== undefined) merge.note(`${pointer}/from`, from);
  const imports = same.map((one) => ({ ...one, value: one.value.imported ?? 'none' }));
  const isNoWider = (value: unknown, floor: unknown): boolean =>
    value === 'none' || isDeepStrictEqual(value, floor);
  refuseWeaker(merge, `imported of role ${role}`, imports, isNoWider);
  const isImported =
    imported !== undefined && imports.every(({ value }) => isDeepStrictEqual(value, imported));
  return [
    {
      role,
      count: count?.value ?? first.value.count,
      from: from?.value ?? first.value.from,
      ...(isImported && { imported }),
      ...(lifts && { lifts }),
    },
  ];
}

/** A role lifts all freezes or the whole promotion of its environment. So only a minimum may name the people who lift a minimum's. */
function refuseOwnLift(merge: Merge, rule: Setting<ApprovalRule>): void {
  if (rule.layer.kind === 'minimum') return;
  for (const key of rule.value.lifts ?? []) {
    const floor = settingsOf(merge, key).find(({ layer }) => layer.kind === 'minimum');
    const what = `role ${rule.value.role} would lift the ${key}`;
    if (floor !== undefined)
      refuse(merge, [rule, floor], (line) => `${what} that ${line} requires: move the role to a minimum`);
  }
}

/** The entries that every list permits. */
function narrowest<T>(
  merge: Merge,
  what: string,
  all: readonly Setting<readonly T[]>[],
  isWithin: (one: T, list: readonly T[]) => boolean,
): Setting<readonly T[]> | undefined {
  const isNoWider = (list: readonly T[], floor: readonly T[]): boolean =>
    list.every((one) => isWithin(one, floor));
  refuseWeaker(merge, what, all, isNoWider);
  const found = all.findLast((one) => all.every(({ value }) => isNoWider(one.value, value)));
  const [first, last] = [all[0], all.findLast(({ layer }) => layer.kind === 'minimum')];
  if (found !== undefined || first === undefined || last === undefined) return found;
  const entries = new Map(all.flatMap(({ value }) => value).map((one) => [JSON.stringify(one), one]));
  const value = [...entries.values()].filter((one) => all.every((list) => isWithin(one, list.value)));
  if (value.length === 0 && last !== first)
    refuse(merge, [last, first], (line) => `${what} has no entry in common with ${line}`);
  return { ...last, value };
}

function mergeDeployers(merge: Merge): readonly Deployer[] | undefined {
  const all = settingsOf(merge, 'deployers');
  const found = narrowest(merge, 'deployers', all, (one, list) =>
    typeof one === 'string'
      ? merge.isWithin(one, peopleAmong(list))
      : list.some((other) => isDeepStrictEqual(one, other)),
  );
  if (found === undefined) return undefined;
  merge.note('/deployers', found);
  // A list without projects of an issuer accepts every job of that issuer that one of its people starts.
  const issuersOf = (list: readonly Deployer[]) =>
    list.flatMap((one) => (typeof one === 'string' ? [] : one.issuer));
  const kept = issuersOf(found.value);
  for (const floor of peopleAmong(found.value).length === 0 ? [] : all)
    for (const issuer of issuersOf(floor.value).filter((one) => !kept.includes(one)))
      refuse(
        merge,
        [found, floor],
        (line) => `deployers without a project of issuer ${issuer} accept more jobs than ${line}: keep one`,
      );
  return found.value;
}
