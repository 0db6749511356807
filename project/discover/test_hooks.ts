// SPDX-License-Identifier: Apache-2.0
// Argo CD never creates the objects of `helm test`, and Flux does so only if the release asks for it. Nobody can change them in a fetched
// chart, so their faults only warn.
import { textAt } from '../../base/json/fields.ts';
import { decide } from '../../engine/evaluate/decide/decision.ts';
import type { Decision, Document, Finding, Source } from '../../engine/index.ts';
import { isTestHook } from '../../engine/record/unpinned.ts';

/** Turns the failures of test hooks that no controller creates into warnings. */
export function withUnusedTests(
  decision: Decision,
  { sources, documents }: { readonly sources: readonly Source[]; readonly documents: readonly Document[] },
): Decision {
  const streams = new Map(sources.flatMap((one) => (one.runsNoTests ? [[one.name, one] as const] : [])));
  if (streams.size === 0) return decision;
  // Helm sees no hooks among the items of a List or in `crds/`, and creates those objects.
  const isSkipped = ({ file, line, pointer }: Document): boolean => {
    const origin = streams.get(file)?.origins?.findLast((one) => one.line <= line);
    return origin !== undefined && !origin.file.includes('/crds/') && pointer === '';
  };
  const isUnused = (document: Document): boolean =>
    isTestHook(document) &&
    textAt(document.value, 'metadata', 'annotations', 'argocd.argoproj.io/hook') === undefined &&
    [document, ...(document.repeats ?? [])].every(isSkipped);
  const named = Map.groupBy(documents, ({ file, id }) => JSON.stringify([file, id?.kind, id?.name]));
  const findings = decision.findings.map((one): Finding => {
    const own = named.get(JSON.stringify([one.location?.file, one.object.kind, one.object.name]));
    if (one.result !== 'fail' || own?.every(isUnused) !== true) return one;
    return { ...one, result: 'warn', message: `${one.message} (only if somebody runs helm test)` };
  });
  return decide({ ...decision, findings });
}
