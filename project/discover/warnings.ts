// SPDX-License-Identifier: Apache-2.0
// Words the warnings from rendering a folder. They are merged, so that a repository with many charts gets a few lines and not one for each
// chart.
import { BESIDE, type RenderedStream } from '../../engine/render/index.ts';

const NAMES_MAX = 3;

/** Names the first few, and counts the others. */
function some(names: readonly string[]): string {
  const left = names.length - NAMES_MAX;
  return left > 1 ? `${names.slice(0, NAMES_MAX).join(', ')} and ${left} others` : names.join(', ');
}

/** Whether a warning is about manifests that lie beside a chart or overlay. It is dropped, because a folder search evaluates them too. */
const isBeside = (text: string): boolean => text.endsWith(BESIDE);

/** The warnings of all renderings. One that several have in common is given once. */
export function warningsOf(rendered: readonly RenderedStream[]): readonly string[] {
  const all = rendered.flatMap(({ source, warnings }) =>
    warnings.filter((text) => !isBeside(text)).map((text) => ({ name: source.name, text })),
  );
  const groups = Map.groupBy(all, ({ text }) => text);
  return [...groups].map(([text, group]) => `${some(group.map(({ name }) => name))}: ${text}`);
}
