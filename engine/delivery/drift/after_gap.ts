// SPDX-License-Identifier: Apache-2.0
// Finds the result of a coverage gap: what the server found when it compared everything afterwards. Without a comparison it is unknown.
import type { Gap } from '../../record/gap.ts';
import type { Comparison, ComparisonPredicate } from './predicates.ts';
import { comparisonText } from './words.ts';

export interface GapResult {
  readonly result: Comparison['result'];
  /** Such as `nothing differed among 12 objects at …`. It begins with `unknown` if the result is. */
  readonly text: string;
}

/**
 * The comparison that names a gap, or else the first one after its end. Undefined if there is none, or if the gap still lasts. Replicas
 * see a gap begin and end at slightly different times, so an overlap counts as naming it.
 * @param comparisons verified statements, in any order
 */
export function comparisonAfter<T extends ComparisonPredicate>(
  { from, to, cluster }: Gap,
  environment: string,
  comparisons: readonly T[],
): T | undefined {
  if (to === undefined) return undefined;
  const own = comparisons
    .filter((one) => one.environment === environment && (cluster ?? one.cluster.name) === one.cluster.name)
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
  return (
    own.findLast(({ gap }) => gap !== undefined && gap.from < to && gap.to > from) ??
    own.find(({ time }) => time >= to)
  );
}

/** The result of a gap, given the value of `comparisonAfter`. */
export function gapResultOf(gap: Gap, comparison: ComparisonPredicate | undefined): GapResult {
  if (comparison !== undefined)
    return { result: comparison.result, text: `${comparisonText(comparison)} at ${comparison.time}` };
  const why = gap.to === undefined ? 'the gap has not ended' : 'no comparison followed';
  return { result: 'unknown', text: `unknown, because ${why}` };
}
