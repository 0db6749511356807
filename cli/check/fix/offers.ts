// SPDX-License-Identifier: Apache-2.0
// For `check --fix`: selects the findings that have a fix, and finds the object that each fix changes.

import type { FixOperation } from '../../../engine/fix/index.ts';
import { type Document, type Finding, objectId, type Source } from '../../../engine/index.ts';
import { objectOfFinding } from '../../../project/discover/trace_findings.ts';
import type { Scope } from './scopes.ts';

/** A fix with its finding, and the object that it changes. `source` is the file or rendering that has the object. */
export interface FixOffer {
  readonly scope: Scope;
  readonly finding: Finding;
  readonly source: Source;
  readonly document: Document;
  readonly fix: readonly FixOperation[];
}

/** A fix that cannot be applied, with the reason. */
export interface UnappliedFix {
  readonly finding: Finding;
  readonly reason: string;
}

/**
 * The fixes of all findings that block or warn. Findings that existed before `--against` (`inherited`) are left alone. A finding has one
 * offer for each rendering that repeats its object.
 */
export function collectFixOffers(scope: Scope): readonly (FixOffer | UnappliedFix)[] {
  const { sources, documents, evaluation } = scope.evaluated;
  const byName = new Map(sources.map((source) => [source.name, source] as const));
  const byObject = Map.groupBy(documents, (document) => keyOf(document.file, document.id));
  return evaluation.decision.findings
    .filter(isOpen)
    .flatMap((finding): readonly (FixOffer | UnappliedFix)[] => {
      const own = byName.get(finding.location?.file ?? '');
      // `fixFault` says why the rule's own fix is unusable.
      if (finding.fixFault !== undefined) return [{ finding, reason: finding.fixFault }];
      if (own?.name === '-')
        return [{ finding, reason: 'standard input cannot be changed: name the file instead' }];
      const same = byObject.get(keyOf(own?.name ?? '', finding.object)) ?? [];
      const first = same.length === 1 ? same[0] : own && objectOfFinding(finding, own, same);
      if (first === undefined) return [{ finding, reason: 'its object is not in a file of this check' }];
      return [first, ...(first.repeats ?? [])].flatMap((document) => {
        const source = byName.get(document.file);
        return source === undefined ? [] : [{ scope, finding, source, document, fix: finding.fix ?? [] }];
      });
    });
}

const isOpen = ({ result, inherited, fix, fixFault }: Finding): boolean =>
  (result === 'fail' || result === 'warn') &&
  inherited === undefined &&
  (fix !== undefined || fixFault !== undefined);

const keyOf = (file: string, id: Document['id']): string =>
  `${file}\n${id === undefined || id.kind === '' ? '' : objectId(id)}`;
