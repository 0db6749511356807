// SPDX-License-Identifier: Apache-2.0
// Finds the entry of `.Values` that some actions of a Helm template read. This is one step of tracing a finding back to a values file.
import type { Definitions, Mark } from './marks.ts';
import { type ContextPath, ELEMENT } from './references.ts';

const VALUES = 'Values';
/** Reads of `.Values.global` are ignored. Such values are mostly fallbacks, which a chart's own values override. */
const GLOBAL = 'global';

/**
 * The path below `.Values` that some actions (`{{ … }}`) read. If they read several, it is the common parent; undefined if there is none.
 * `definitions` has the actions inside each `define` of the chart.
 */
export function valueRead(
  actions: readonly Pick<Mark, 'reads' | 'includes'>[],
  definitions: Definitions,
): ContextPath | undefined {
  const [path = [], ...others] = valuesIn(actions, definitions).map(upToElement);
  const length = path.findIndex((step, at) => others.some((other) => other[at] !== step));
  const common = length < 0 ? path : path.slice(0, length);
  return common.length === 0 ? undefined : common;
}

/** All paths below `.Values` that some actions read. */
export const valuesIn = (
  actions: readonly Pick<Mark, 'reads' | 'includes'>[],
  definitions: Definitions,
): readonly ContextPath[] =>
  allReads(actions, definitions).flatMap(([first, ...path]) =>
    first === VALUES && path[0] !== GLOBAL ? [path] : [],
  );

/** Cuts a path at the first `range`, because the index of the visited element is unknown. */
function upToElement(path: ContextPath): ContextPath {
  const at = path.indexOf(ELEMENT);
  return at < 0 ? path : path.slice(0, at);
}

/** The paths that some actions read, also through definitions that they include with the whole context. */
function allReads(
  actions: readonly Pick<Mark, 'reads' | 'includes'>[],
  definitions: Definitions,
): readonly ContextPath[] {
  const seen = new Set<string>();
  const follow = (action: Pick<Mark, 'reads' | 'includes'>): readonly ContextPath[] => [
    ...action.reads,
    ...action.includes.flatMap((name) => {
      if (seen.has(name)) return [];
      seen.add(name);
      return (definitions.get(name)?.parts ?? []).filter(({ word }) => word === undefined).flatMap(follow);
    }),
  ];
  return actions.flatMap(follow);
}
