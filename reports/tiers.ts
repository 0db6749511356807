// SPDX-License-Identifier: Apache-2.0
// Orders environments from development to production, by their tier and their promotion.
import type { Environment } from '../engine/config/sections.ts';

type Tier = Environment['tier'];

const TIERS: readonly Tier[] = ['development', 'testing', 'other', 'staging', 'production'];

const NAMES = [
  [/^(?:dev|review|preview)/i, 'development'],
  [/^(?:test|qa)/i, 'testing'],
  [/^(?:stag|pre-?prod)/i, 'staging'],
  [/^prod/i, 'production'],
] as const;

type DeclaredTiers = readonly Pick<Environment, 'name' | 'tier'>[];

/** The tier of an environment, for the order of lists only. If the Project does not declare the environment, its name is the only hint. */
export const tierOf = (name: string, declared: DeclaredTiers): Tier =>
  declared.find((one) => one.name === name)?.tier ??
  NAMES.find(([pattern]) => pattern.test(name))?.[1] ??
  'other';

/** A number that is highest for production. */
export const rankOf = (name: string, declared: DeclaredTiers): number =>
  TIERS.indexOf(tierOf(name, declared));

/** Returns the function that gives an environment's place on the way: that of its tier, but after all that it promotes from. */
export function orderOf(
  declared: readonly Pick<Environment, 'name' | 'tier' | 'promotion'>[],
): (name: string) => number {
  const byName = new Map(declared.map((one) => [one.name, one]));
  const known = new Map<string, number>();
  // A loaded Project has no cycle. A small step keeps an environment before the next tier.
  function placeOf(name: string): number {
    const own = byName.get(name);
    const place =
      known.get(name) ??
      Math.max(
        rankOf(name, own ? [own] : []),
        ...(own?.promotion?.from ?? []).map((one) => placeOf(one) + 0.001),
      );
    known.set(name, place);
    return place;
  }
  return placeOf;
}

/** Whether the Project says that an environment comes before production. The tier `other` may serve customers, so it does not. */
export const isBeforeProduction = (name: string | undefined, declared: DeclaredTiers): boolean =>
  declared.some((one) => one.name === name && one.tier !== 'production' && one.tier !== 'other');
