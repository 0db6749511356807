// SPDX-License-Identifier: Apache-2.0
// Counts the parts of a check, so that its verdict says how much it covers.
import { mergedParts, type Parts, type UncheckedPart } from '../../engine/evaluate/decide/parts.ts';
import type { Decision, EngineError, Source } from '../../engine/index.ts';
import type { EvaluatedObjects } from './documents.ts';

/**
 * Counts each rendering, each file with objects, each part that was not checked, and each part with an error. A rendering that lacks
 * something counts once, as not checked.
 */
function partsOf({ inputs, all, unread }: EvaluatedObjects): Parts {
  const failed = unread.flatMap(failedParts);
  const unchecked = mergedParts([...(inputs.unchecked ?? []), ...failed]);
  const names = new Set(unchecked.map(({ part }) => part));
  const files = new Set(all.map(({ file }) => file));
  const isChecked = (source: Source): boolean =>
    (source.origins !== undefined || files.has(source.name)) &&
    (source.isPartial ?? source.isValues) !== true &&
    !names.has(source.name);
  const checked = inputs.sources.filter(isChecked).length;
  return {
    total: checked + unchecked.length,
    checked,
    unchecked: unchecked.map(({ part, reason }) => ({ part, reason })),
  };
}

/** An error of reading may be about several files. */
function failedParts(error: EngineError): readonly UncheckedPart[] {
  const problems = error.code.startsWith('INPUT_') && error.problems.length > 0 ? error.problems : [error];
  return problems.map(({ message, location }) => ({
    part: error.part ?? location?.file ?? message,
    reason: message,
  }));
}

/** Adds the count to a decision, unless it is about plain files that were all checked. */
export function withParts(decision: Decision, read: EvaluatedObjects): Decision {
  const parts = partsOf(read);
  const isRendered = read.inputs.searched !== undefined && read.inputs.sources.some(({ origins }) => origins);
  return parts.unchecked.length > 0 || isRendered ? { ...decision, parts } : decision;
}
