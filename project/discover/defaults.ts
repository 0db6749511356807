// SPDX-License-Identifier: Apache-2.0
// The bare defaults of a chart are not an environment. If a search has found real values for the chart, and has rendered it with them,
// faults and errors of the defaults only warn. Each of those values files is evaluated fully, so a fault that one of them keeps blocks.
import { decide } from '../../engine/evaluate/decide/decision.ts';
import { UNREAD } from '../../engine/evaluate/decide/unread.ts';
import type { Decision, Finding, Source } from '../../engine/index.ts';
import type { Direct } from './rendering.ts';

/**
 * Joins the renderings of a chart with real values and the one with its bare defaults. The defaults are spare only if real values gave
 * objects. Otherwise they count fully.
 */
export function withDefaults(real: Direct, defaults: Direct): Direct {
  const [first, ...others] = real.rendered;
  if (first === undefined || real.rendered.every(({ source }) => (source.origins ?? []).length === 0))
    return {
      ...real,
      rendered: [...defaults.rendered, ...real.rendered],
      refusals: [...defaults.refusals, ...real.refusals],
    };
  const errors = defaults.refusals.map(
    ({ message }) => `with its default values alone, the chart fails: ${message}`,
  );
  // The renderings with real values say what they lack.
  const spare = defaults.rendered.map((one) => ({
    ...one,
    source: { ...one.source, isSpare: true as const },
    unchecked: [],
  }));
  return { ...real, rendered: [...spare, { ...first, warnings: [...first.warnings, ...errors] }, ...others] };
}

/** Turns the failures of spare defaults into warnings, and drops those that a rendering with real values has too. */
export function withSpareDefaults(decision: Decision, sources: readonly Source[]): Decision {
  if (!sources.some(({ isSpare }) => isSpare)) return decision;
  const named = new Map(sources.map((source) => [source.name, source]));
  const sourceOf = ({ location }: Finding): Source | undefined => named.get(location?.file ?? '');
  // Each rendering has a release name of its own, so the names of objects differ.
  const keyOf = (one: Finding): string =>
    JSON.stringify([
      sourceOf(one)?.rendering?.path,
      one.location?.source,
      one.rule,
      one.object.kind,
      one.path,
      one.message,
    ]);
  const real = new Set(decision.findings.filter((one) => sourceOf(one)?.isSpare !== true).map(keyOf));
  const findings = decision.findings.flatMap((one): readonly Finding[] => {
    // An error of a rule stays an error.
    if (sourceOf(one)?.isSpare !== true || (one.result === 'error' && one.rule !== UNREAD)) return [one];
    if (real.has(keyOf(one))) return [];
    const result = one.result === 'skip' ? 'skip' : 'warn';
    return [{ ...one, result, message: `${one.message} (only with the chart's default values)` }];
  });
  return decide({ ...decision, findings });
}
