// SPDX-License-Identifier: Apache-2.0
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { openRegoBuiltins } from '../../engine/toolchain/builtins.ts';
import { type Explanation, explainFindings } from '../../reports/explain/findings.ts';
import { type PolicyShelf, policyShelf } from '../../reports/replay/shelf.ts';

export interface ExplainQuestion {
  readonly state: string;
  readonly toolchain: string;
  readonly decision: DecisionPredicate;
}

const MOST_POLICIES = 16;

/** Returns the function that explains decisions. It keeps the last policies loaded. */
export function explainer(): (question: ExplainQuestion) => Explanation {
  let shelf: PolicyShelf | undefined;
  return ({ state, toolchain, decision }) => {
    shelf ??= policyShelf(openRegoBuiltins(toolchain), MOST_POLICIES);
    return explainFindings(state, decision, shelf);
  };
}
