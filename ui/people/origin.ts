// SPDX-License-Identifier: Apache-2.0
// Finds the requester and the authors of a checked change. Their approvals never count, so the web UI must not offer them as approvers.
import { APPROVAL_RULE, type ChangeOrigin } from '../../engine/approvals/index.ts';
import { isLarge } from '../../engine/record/listing.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { storedInputsOrReason } from '../../reports/explain/stored_inputs.ts';

const MOST_CACHED = 5_000;

/**
 * Returns a function that gives the origin of a check. A record names an author only after that author has approved, so the stored inputs
 * of a waiting change are read too. Those of a large set would take too long.
 */
export function openOrigins(state: string): (decision: DecisionPredicate) => ChangeOrigin {
  const cache = new Map<string, readonly string[]>();
  const storedAuthors = (decision: DecisionPredicate): readonly string[] => {
    const { inputs, set, findings } = decision;
    const isOpen = findings.some(({ rule }) => rule === APPROVAL_RULE) || decision.approvalRule?.lifting;
    if (inputs === undefined || isLarge(set) || !isOpen) return [];
    const before = cache.get(inputs.digest.sha256);
    if (before !== undefined) return before;
    const stored = storedInputsOrReason(state, decision);
    // The inputs may still be on their way to the disk.
    if (typeof stored === 'string') return [];
    if (cache.size >= MOST_CACHED) cache.clear();
    const authors = stored.change.asked?.authors ?? [];
    cache.set(inputs.digest.sha256, authors);
    return authors;
  };
  return (decision) => {
    const { requester, approvalRule } = decision;
    const named = (approvalRule?.excluded ?? [])
      .filter(({ why }) => why === 'author')
      .map(({ person }) => person);
    return {
      authors: [...named, ...storedAuthors(decision)],
      // The type requires `how`, but counting uses only the name of the requester, so `flag` is a placeholder.
      ...(requester && { requester: { id: requester.id, trust: requester.trust, how: 'flag' } }),
    };
  };
}
