// SPDX-License-Identifier: Apache-2.0
// Evaluates a change (the objects of a check or an admission request) against the rules of an environment.
// - change.ts has the types of input and output, and rules.ts the rules of an environment.
// - evaluator.ts is the whole evaluation. object.ts collects the findings of one object, and document.ts runs the policies on it.
// - set.ts, scale.ts, deletes.ts, sops.ts and environment.ts handle special cases. actor.ts and metadata.ts add facts for the record.
// - process.ts adds the findings about promotion and freezes.
// - existing.ts, owner.ts, previous.ts and proof.ts find the faults that are older than the request.
// - decide/ has the pure functions that turn results into findings and a verdict.
// - packed.ts opens the same evaluator in other threads, and conclude.ts signs and records the result. Both load many more modules, so
//   other files import them directly.
export type { Change, StoredInputs } from './change.ts';
export { openEvaluator } from './evaluator.ts';
export type { EnvironmentRules, EvaluatedEnvironment } from './rules.ts';
