// SPDX-License-Identifier: Apache-2.0
// The lines about fixes on standard error. The report itself goes to standard output, as in any check.

import { oneLine } from '../../../base/escape/log.ts';
import { plural } from '../../../base/text.ts';
import type { Decision, Finding } from '../../../engine/index.ts';
import { positionToEdit } from '../../../engine/location.ts';
import { positionPrefix } from '../../../reports/location.ts';
import type { FixMode } from './flag.ts';
import type { UnappliedFix } from './offers.ts';

/** One file with the findings whose fixes were applied. */
export interface FixedFile {
  readonly name: string;
  readonly findings: readonly Finding[];
}

/** The most lines about fixes that were not applied. */
const LINES_MAX = 10;

/** Lists the files that were fixed, or could be, and the fixes that were not applied. */
export function fixedText(
  mode: FixMode,
  files: readonly FixedFile[],
  unfixed: readonly UnappliedFix[],
): string {
  const done = files.map(
    ({ name, findings }) =>
      `${mode === 'write' ? 'fixed' : 'can fix'} ${plural(findings.length, 'finding')} in ${oneLine(name)}: ${rulesOf(findings)}\n`,
  );
  const lines = linesOf(unfixed);
  const more = lines.length - LINES_MAX;
  const rest = more > 0 ? [`not fixed: ${more} more places\n`] : [];
  const nothing = files.length + unfixed.length === 0 ? ['nothing to fix: no finding has a fix\n'] : [];
  return [...done, ...lines.slice(0, LINES_MAX), ...rest, ...nothing].join('');
}

/** One line for each reason in a file. A chart may have very many findings with the same one. */
function linesOf(unfixed: readonly UnappliedFix[]): readonly string[] {
  const groups = Map.groupBy(unfixed, ({ finding, reason }) =>
    JSON.stringify([finding.location && positionToEdit(finding.location).file, reason]),
  );
  return [...groups.values()].map((group) => {
    const findings = [...new Set(group.map(({ finding }) => finding))];
    const [first] = group;
    const more = findings.length === 1 ? '' : ` (and ${findings.length - 1} more there)`;
    return `not fixed: ${positionPrefix(first?.finding.location)}${oneLine(first?.reason ?? '')} [${rulesOf(findings)}]${more}\n`;
  });
}

const rulesOf = (findings: readonly Finding[]): string =>
  [...new Set(findings.map(({ rule }) => oneLine(rule)))].sort().join(', ');

/** Lists the rules whose findings remain after the fixes. */
export function remainingFindingsText(decision: Decision): string {
  const left = decision.findings.filter(
    ({ result, inherited }) => (result === 'fail' || result === 'warn') && inherited === undefined,
  );
  if (left.length === 0) return '';
  const rules = Map.groupBy(left, ({ rule }) => rule);
  const parts = [...rules]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([rule, own]) => `${oneLine(rule)} (${own.length})`);
  return `${plural(left.length, 'finding')} ${left.length === 1 ? 'needs' : 'need'} a person: ${parts.join(', ')}\n`;
}
