// SPDX-License-Identifier: Apache-2.0
// Recognises the tier of an environment, such as production or staging, from the words in its name.
import type { Environment } from '../../engine/config/project.ts';

export type Tier = Environment['tier'];

/** The words that people use for environments, each with its tier and its full form. */
const WORDS: ReadonlyMap<string, readonly [tier: Tier, word: string]> = new Map([
  ...wordsOf('production', 'production', ['prod', 'production', 'prd', 'live']),
  ...wordsOf('staging', 'staging', ['staging', 'stage', 'stg']),
  ...wordsOf('staging', 'preproduction', ['preprod', 'preproduction']),
  ...wordsOf('staging', 'acceptance', ['uat', 'acceptance']),
  ...wordsOf('testing', 'testing', ['test', 'testing']),
  ...wordsOf('testing', 'nonproduction', ['nonprod', 'nonproduction']),
  ...wordsOf('testing', 'qa', ['qa']),
  ...wordsOf('testing', 'integration', ['integration']),
  ...wordsOf('development', 'development', ['dev', 'develop', 'development']),
  ...wordsOf('development', 'sandbox', ['sandbox']),
  ...wordsOf('development', 'preview', ['preview']),
  ...wordsOf('development', 'local', ['local']),
]);

function wordsOf(
  tier: Tier,
  full: string,
  forms: readonly string[],
): readonly (readonly [string, readonly [Tier, string]])[] {
  return forms.map((form) => [form, [tier, full] as const] as const);
}

/** The words of a name: `pre-prod_eu` is `preprod` and `eu`. */
export const splitName = (name: string): readonly string[] =>
  name
    .toLowerCase()
    .replace(/\b(pre|non)[-_.](?=prod)/, '$1')
    .split(/[-_.]/);

/** The tier that a name states, or undefined if it has no word for an environment. */
export const tierOf = (name: string): Tier | undefined =>
  splitName(name)
    .map((part) => WORDS.get(part)?.[0])
    .find((tier) => tier !== undefined);

/** The name with each word in its full form, so that `prod` and `production` are known to be one environment. */
export const fullName = (name: string): string =>
  splitName(name)
    .map((part) => WORDS.get(part)?.[1] ?? part)
    .join('-');

const ORDER: readonly Tier[] = ['production', 'staging', 'testing', 'development', 'other'];

/** Sorts the strictest tier first. */
export const byTier = (a: { readonly tier: Tier }, b: { readonly tier: Tier }): number =>
  ORDER.indexOf(a.tier) - ORDER.indexOf(b.tier);
