// SPDX-License-Identifier: Apache-2.0
import type { Document } from '../manifest/index.ts';
import { byObject, causeOf, keyOf } from './cause.ts';
import { type Decision, decide } from './decision.ts';
import { type Finding, objectId } from './finding.ts';
import { inheritedOf } from './inherited.ts';

/** The objects of an earlier state and the findings about them. */
export interface State {
  readonly findings: readonly Finding[];
  readonly documents: readonly Document[];
}

/**
 * Turns fails that existed before into inherited warnings. The same rule must have reported the same for the same object and path, and the
 * cause must be unchanged. Errors are never inherited.
 * @param now the objects that the Decision is about
 * @param before the earlier state of the same sources
 */
export function sinceThen(decision: Decision, now: readonly Document[], before: State): Decision {
  const known = new Set(before.findings.filter(({ result }) => result === 'fail').map(keyOf));
  const [is, was] = [byObject(now), byObject(before.documents)];
  const isAsItWas = (finding: Finding): boolean => {
    const id = objectId(finding.object);
    const past = was.get(id) ?? [];
    // Several files may contain an object with the same id, for example for several clusters. Each of them needs an unchanged counterpart.
    // A document that is neither an object nor a file of a known type has no id, so there is nothing to compare.
    return (is.get(id) ?? []).every((present) => past.some((one) => isCauseKept(finding, one, present)));
  };
  const findings = decision.findings.map((finding) =>
    finding.result === 'fail' && known.has(keyOf(finding)) && isAsItWas(finding)
      ? inheritedOf(finding)
      : finding,
  );
  return decide({ ...decision, findings });
}

function isCauseKept({ path }: Finding, past: Document, present: Document): boolean {
  const cause = causeOf(path, present);
  return cause !== undefined && cause === causeOf(path, past);
}
