// SPDX-License-Identifier: Apache-2.0
// The last line of the text report: the verdict with its counts.

import { oneLine } from '../../../base/escape/log.ts';
import { plural } from '../../../base/text.ts';
import type { Decision, Finding } from '../../../engine/index.ts';
import { partsText } from '../../../reports/html/report/words.ts';
import type { ReportContext } from '../context.ts';
import { type SkippedCounts, skippedText } from '../skipped.ts';
import { GREEN, type Paint, RED } from './paint.ts';

const VERDICTS = { allow: ['allowed', GREEN], deny: ['denied', RED], error: ['no decision', RED] } as const;

/** The verdict, and before it the line about a searched folder, which counts the files that were left out. */
export const verdictLines = (
  decision: Decision,
  { origin, skipped }: Pick<ReportContext, 'origin' | 'skipped'>,
  paint: Paint,
): string =>
  origin === undefined
    ? summary(decision, paint, skipped)
    : `${oneLine(origin)}\n${summary(decision, paint, undefined)}`;

/** The verdict with its counts, which are always complete: `denied: 1 failure, 0 warnings in 2 objects, 1 rule`. */
function summary(decision: Decision, paint: Paint, files: SkippedCounts | undefined): string {
  const [word, colour] = VERDICTS[decision.verdict];
  const count = (result: Finding['result']): number =>
    decision.findings.filter((finding) => finding.result === result).length;
  const waived = decision.findings.filter(
    ({ waiver, result }) => waiver !== undefined && result === 'skip',
  ).length;
  const exempt = decision.findings.filter(({ exemption }) => exemption !== undefined).length;
  const skipped = count('skip') - waived - exempt;
  const unenforced = decision.findings.filter(({ wouldDeny }) => wouldDeny === true).length;
  const parts = [
    ...[partsText(decision) ?? []].flat(),
    plural(count('fail'), 'failure'),
    plural(count('warn'), 'warning'),
    ...(count('error') > 0 ? [plural(count('error'), 'error')] : []),
    ...(skipped > 0 ? [`${skipped} skipped`] : []),
    ...(waived > 0 ? [`${waived} waived`] : []),
    ...(exempt > 0 ? [`${exempt} exempt`] : []),
    ...(unenforced > 0 ? [`${unenforced} would deny if enforced`] : []),
    ...(decision.basis === 'break-glass' ? ['let through by break-glass'] : []),
  ];
  const { objects, rules } = decision.evaluated;
  const left = skippedText(files);
  const counted = `${parts.join(', ')} in ${plural(objects, 'object')}, ${plural(rules, 'rule')}${versionedPacks(decision)}`;
  return `${paint(colour, word)}: ${counted}${left === undefined ? '' : `; ${oneLine(left)}`}`;
}

/** The name of a policy that consists of packs, at least one of them in a later version than the first: `baseline@2+network`. */
const VERSIONED_PACKS = /^[a-z0-9+-]+@\d[a-z0-9@+-]*$/;

/**
 * Names the packs with their versions. If all are in version 1, nothing is added, because scripts may rely on the line as earlier releases
 * print it.
 */
function versionedPacks({ policies }: Decision): string {
  const packs = policies.find(({ name }) => VERSIONED_PACKS.test(name));
  return packs === undefined ? '' : ` (${packs.name})`;
}
