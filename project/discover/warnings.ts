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

/** Warnings that differ only in the object or template that they name, each with the text that stands for several. */
const KINDS: readonly (readonly [pattern: RegExp, summary: string])[] = [
  [
    /\*\*SOPS\*\* stands for/,
    '**SOPS** stands for the encrypted values of Secrets: only the cluster has the key',
  ],
  [
    /: rendering has no access to a cluster/,
    'templates use lookup, which finds nothing without a cluster; the result in a cluster may differ',
  ],
  [
    /, and an upgrade may differ$/,
    'templates depend on the state of the release: they were rendered as its first installation, and an upgrade may differ',
  ],
];

/** The warnings of all renderings. One that several have in common is given once, and so is each of the kinds. */
export function warningsOf(rendered: readonly RenderedStream[]): readonly string[] {
  const all = rendered.flatMap(({ source, warnings }) =>
    warnings.filter((text) => !isBeside(text)).map((text) => ({ name: source.name, text })),
  );
  const groups = Map.groupBy(all, ({ text }) => KINDS.find(([pattern]) => pattern.test(text))?.[1] ?? text);
  return [...groups].map(([summary, group]) => {
    const [text, other] = new Set(group.map((one) => one.text));
    return `${some([...new Set(group.map(({ name }) => name))])}: ${other === undefined ? text : summary}`;
  });
}
