// SPDX-License-Identifier: Apache-2.0
// Describes the namespaces of protected environments in terms that an API server can evaluate: CEL about the name, and label selectors. The
// API server then sends deletions, Secrets and custom kinds only from these namespaces.
// The precedence follows engine/config/namespaces.ts: names and patterns, lists, selectors, the pattern `*`. A match condition sees only
// the name of a namespace, so each label selector requires its own entry in `webhooks`.

import { fitsName, isPattern, patternRank } from '../../../engine/config/names.ts';
import type { Environment, LabelSelector } from '../../../engine/config/sections.ts';
import { isGuarded } from '../../../engine/delivery/guarded.ts';
import { anyOf, nameMatchesAny } from './cel.ts';

/** One requirement of a label selector. */
export type LabelTerm = NonNullable<LabelSelector['matchExpressions']>[number];

/** The namespaces in the list of each environment with `namespacesFrom`. A list that could not be read is absent. */
export type NamespaceLists = ReadonlyMap<string, readonly string[]>;

/** The protected namespaces. `byName` and `byLabels` are CEL expressions in which `n` is the name of the namespace. */
export interface ProtectedNamespaces {
  /** True if the name alone makes a namespace protected. */
  readonly byName: string;
  /** All names for which `byName` is true. Undefined if there are patterns. */
  readonly exact: readonly string[] | undefined;
  /** True if no environment names or lists the namespace, so that its labels decide. */
  readonly byLabels: string;
  /** The labels that make such a namespace protected. */
  readonly selectors: readonly (readonly LabelTerm[])[];
}

/** Each selector costs an API server a little time for every request. */
const MOST_SELECTORS = 16;
const EVERY = '*';
const OPPOSITE = { In: 'NotIn', NotIn: 'In', Exists: 'DoesNotExist', DoesNotExist: 'Exists' } as const;

/**
 * A namespace is protected if `byName` is true, or if `byLabels` is true and one of `selectors` fits. This function builds these from the
 * environments. If no exact description exists, the result includes more namespaces, never fewer.
 * @param isProtected selects the environments. By default, those with freezes count too
 */
export function describeProtectedNamespaces(
  environments: readonly Environment[],
  lists: NamespaceLists,
  isProtected: (environment: Environment) => boolean = isGuarded,
): ProtectedNamespaces {
  const [protectedOnes, unprotectedOnes] = [
    environments.filter(isProtected),
    environments.filter((one) => !isProtected(one)),
  ];
  const namedBy = (some: readonly Environment[]): readonly string[] =>
    some.flatMap(({ namespaces = [] }) => namespaces).filter((name) => name !== EVERY);
  const listedBy = (some: readonly Environment[], unknown: readonly string[]): readonly string[] =>
    some.flatMap(({ name, namespacesFrom }) => (namespacesFrom ? (lists.get(name) ?? unknown) : []));
  // The unreadable list of a protected environment counts as `*`, so that no protected namespace is missed.
  const [protectedNames, unprotectedNames, listed] = [
    namedBy(protectedOnes),
    namedBy(unprotectedOnes),
    listedBy(protectedOnes, [EVERY]),
  ];
  const byLabels = `!${nameMatchesAny([...protectedNames, ...unprotectedNames, ...listed, ...listedBy(unprotectedOnes, [])])}`;
  const selectors = selectorsOf(protectedOnes, unprotectedOnes);
  // A selector without terms fits all labels, so every namespace that no environment names or lists is protected. `byName` covers that.
  const isRestProtected = selectors.some((terms) => terms.length === 0);
  const names = protectedNames.filter((one) => !isPattern(one));
  const byName = anyOf([
    ...(names.length > 0 ? [nameMatchesAny(names)] : []),
    ...protectedNames.filter(isPattern).map((pattern) => {
      // A more specific name or pattern of an unprotected environment takes its namespaces out of this pattern.
      const stronger = unprotectedNames.filter(
        (other) => patternRank(other) > patternRank(pattern) && fitsName(pattern, other),
      );
      return `${nameMatchesAny([pattern])} && !${nameMatchesAny(stronger)}`;
    }),
    ...(listed.length > 0 ? [`${nameMatchesAny(listed)} && !${nameMatchesAny(unprotectedNames)}`] : []),
    ...(isRestProtected ? [byLabels] : []),
  ]);
  const all = [...protectedNames, ...listed];
  const exact = isRestProtected || all.some(isPattern) ? undefined : [...new Set(all)].sort();
  return { byName, exact, byLabels, selectors: isRestProtected ? [] : selectors };
}

/**
 * The selectors for protected namespaces. If a protected environment has the pattern `*`, they select every namespace that no unprotected
 * environment selects. A selector without terms selects every namespace.
 */
function selectorsOf(
  protectedOnes: readonly Environment[],
  unprotectedOnes: readonly Environment[],
): ProtectedNamespaces['selectors'] {
  const termsOf = (some: readonly Environment[]): ProtectedNamespaces['selectors'] =>
    some.flatMap(({ namespaceSelector }) => (namespaceSelector ? [termsIn(namespaceSelector)] : []));
  if (!protectedOnes.some(({ namespaces }) => namespaces?.includes(EVERY))) return termsOf(protectedOnes);
  // Starts with all namespaces (`[[]]`) and subtracts each unprotected selector. If that takes too many selectors, all are selected.
  let rest: ProtectedNamespaces['selectors'] = [[]];
  for (const terms of termsOf(unprotectedOnes)) {
    rest = rest.flatMap((before) => complementOf(terms).map((more) => [...before, ...more]));
    if (rest.length > MOST_SELECTORS) return [[]];
  }
  return rest;
}

const termsIn = ({ matchLabels = {}, matchExpressions = [] }: LabelSelector): readonly LabelTerm[] => [
  ...Object.entries(matchLabels).map(([key, value]): LabelTerm => ({ key, operator: 'In', values: [value] })),
  ...matchExpressions,
];

/** Negates a selector: not (a and b) becomes [not a] or [a, not b]. No namespace fits two of these, so no request is sent twice. */
const complementOf = (terms: readonly LabelTerm[]): ProtectedNamespaces['selectors'] =>
  terms.map((term, index) => [...terms.slice(0, index), { ...term, operator: OPPOSITE[term.operator] }]);
