// SPDX-License-Identifier: Apache-2.0
// Turns findings into annotations for GitHub Actions and Azure Pipelines, whose runners read them from the log and show them beside the
// changed lines.

import { oneLine } from '../../base/escape/log.ts';
import { type FilePosition, isRemoteName, positionToEdit } from '../../engine/location.ts';
import type { CheckReport } from '../../reports/html/report/check_report.ts';
import { countedText, exemptionsIn } from '../../reports/html/report/exemptions.ts';
import { byRule, bySpot, type Group, worstFirst } from '../../reports/html/report/groups.ts';
import { isBlocking, plural, summaryOf, VERDICTS } from '../../reports/html/report/words.ts';
import { settingOf } from '../../reports/location.ts';
import { isInFile } from './repository.ts';
import { nextLine } from './text/layout.ts';

export interface Annotation {
  readonly level: 'error' | 'warning';
  readonly title: string;
  readonly text: string;
  readonly place?: FilePosition;
}

/** GitHub and Azure Pipelines show this many errors and as many warnings of a step, and drop the others. */
const MOST = 10;
/** The runner of GitHub cuts a message after 4,096 characters. */
const MOST_CHARACTERS = 4000;

/**
 * The log of a step: the worst places as annotations, the others as plain lines in a group that can be folded, and one line of summary
 * for each decision.
 */
export function annotatedLog(
  reports: readonly CheckReport[],
  write: {
    readonly annotation: (one: Annotation) => string;
    readonly group: (title: string, lines: readonly string[]) => readonly string[];
  },
): string {
  const all = [...new Map(reports.flatMap(annotationsOf).map((one) => [JSON.stringify(one), one])).values()];
  const parts = (['error', 'warning'] as const).map((level) =>
    split(all.filter((one) => one.level === level)),
  );
  const left = parts.flatMap(({ hidden }) => hidden);
  return [
    ...parts.flatMap(({ shown }) => shown).map(write.annotation),
    ...(left.length === 0 ? [] : write.group(plural(left.length, 'more place'), left.flatMap(plain))),
    ...reports.flatMap(({ decision }) =>
      exemptionsIn(decision.findings).map((one) => oneLine(countedText(one))),
    ),
    ...reports.flatMap(summaryLines),
    '',
  ].join('\n');
}

/** Splits annotations at the runner's limit. The last one that is shown then says how many others there are. */
function split(all: readonly Annotation[]): {
  readonly shown: readonly Annotation[];
  readonly hidden: readonly Annotation[];
} {
  const [first] = all;
  if (first === undefined || all.length <= MOST) return { shown: all, hidden: [] };
  const hidden = all.slice(MOST - 1);
  const text = `${plural(hidden.length, 'more place')} to look at: the log of this step lists them`;
  return { shown: [...all.slice(0, MOST - 1), { level: first.level, title: 'Countersign', text }], hidden };
}

/** A decision other than allow always gets an error annotation, even if it has no findings. */
function annotationsOf(report: CheckReport): readonly Annotation[] {
  const { findings, verdict } = report.decision;
  const blocking = findings.filter(isBlocking);
  const warning = findings.filter(({ result }) => result === 'warn');
  const errors = worstFirst(bySpot(blocking)).map((group) => annotationOf(group, 'error', report));
  const warnings = worstFirst(bySpot(warning)).map((group) => annotationOf(group, 'warning', report));
  if (verdict === 'allow' || errors.length > 0) return [...errors, ...warnings];
  return [
    { level: 'error', title: 'Countersign', text: `${VERDICTS[verdict]}: ${summaryOf(report.decision)}` },
    ...warnings,
  ];
}

function annotationOf(findings: Group, level: Annotation['level'], { titles }: CheckReport): Annotation {
  const [worst, ...others] = findings;
  const title = titles.get(worst.rule)?.title ?? worst.rule;
  const place = worst.location && positionToEdit(worst.location);
  const text = [...byRule(findings).flatMap(linesOf), ...new Set(findings.flatMap(foreignLinesOf))].join(
    '\n',
  );
  return {
    level,
    title: others.length === 0 ? title : `${title}, and ${others.length} more`,
    text: text.length > MOST_CHARACTERS ? `${text.slice(0, MOST_CHARACTERS)}…` : text,
    ...(isInFile(place) && { place }),
  };
}

/** Names the value and the template behind a finding in a fetched chart. The annotation itself may only point to the release. */
const foreignLinesOf = ({ location }: Group[number]): readonly string[] =>
  location !== undefined && isRemoteName(location.source ?? '') ? [settingOf(location) ?? []].flat() : [];

/** The findings of one rule, and its fix once. */
const linesOf = (findings: Group): readonly string[] => [
  ...findings.map(({ result, severity, message, rule }) =>
    result === 'error' ? `${message} [${rule}]` : `${severity}: ${message} [${rule}]`,
  ),
  ...new Set(findings.flatMap(({ remedy }) => (remedy === undefined ? [] : [`fix: ${remedy}`]))),
];

function plain({ level, text, place }: Annotation): readonly string[] {
  const where = place === undefined ? '' : `${place.file}:${place.line}:${place.column}: `;
  return text.split('\n').map((line) => oneLine(`${where}${level}: ${line}`));
}

function summaryLines({ decision, explanation }: CheckReport): readonly string[] {
  const where = decision.environment === undefined ? '' : `${decision.environment}: `;
  const summary = oneLine(`${where}${VERDICTS[decision.verdict]}: ${summaryOf(decision)}`);
  return explanation === undefined ? [summary] : [summary, nextLine(explanation)];
}
