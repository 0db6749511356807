// SPDX-License-Identifier: Apache-2.0
import { bytewise } from '../../engine/decide/finding.ts';
import { type Scope, type Site, sees } from '../site/index.ts';

const TIERS = ['development', 'testing', 'other', 'staging', 'production'];

/** Without a Project, the name of an environment is the only hint of its tier. */
const NAMES = [
  [/^(?:dev|review|preview)/i, 'development'],
  [/^(?:test|qa)/i, 'testing'],
  [/^(?:stag|pre-?prod)/i, 'staging'],
  [/^prod/i, 'production'],
] as const;

/**
 * The names of the environments in a scope, from the first to production. These are the Project's, in its order within a tier.
 * Without a Project, or if it declares none, they are the environments that records name.
 */
export function environmentsOf(site: Pick<Site, 'found' | 'records'>, scope: Scope): readonly string[] {
  const declared = site.found()?.project.environments ?? [];
  return (declared.length > 0 ? declared : recorded(site, scope))
    .filter(({ name }) => sees(scope, name))
    .sort((a, b) => TIERS.indexOf(a.tier) - TIERS.indexOf(b.tier))
    .map(({ name }) => name);
}

const recorded = ({ records }: Pick<Site, 'records'>, scope: Scope) =>
  records
    .count({ scope }, ['environment'])
    .flatMap(({ keys }) => keys.environment ?? [])
    .sort(bytewise)
    .map((name) => ({ name, tier: NAMES.find(([pattern]) => pattern.test(name))?.[1] ?? 'other' }));
