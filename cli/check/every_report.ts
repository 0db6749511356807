// SPDX-License-Identifier: Apache-2.0
// The reports of a check of several environments: one text for each format, and the last line.
import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import type { Decision } from '../../engine/index.ts';
import type { ReportedDecision } from '../../reports/html/report/check_report.ts';
import type { ExitCode } from '../exit.ts';
import type { Io } from '../io.ts';
import type { ReportContext } from '../output/context.ts';
import { type FormatName, isJoint, jointReportIn, reportDataOf, reportIn } from '../output/formats.ts';
import { joinedJunit, joinedSarif } from '../output/joined.ts';
import { jsonOf } from '../output/json.ts';
import { DEFAULT_LAYOUT } from '../output/text/layout.ts';

/** The outcome for one environment, or for the files that belong to none. After an error, `decision` has only that error. */
export interface Outcome {
  readonly name: string;
  readonly heading: string;
  readonly decision: ReportedDecision;
  readonly report: Omit<ReportContext, 'colour'>;
  readonly exit: ExitCode;
}

/** The report on all outcomes. JSON is a list of decisions. */
export function everyReport(format: FormatName, outcomes: readonly Outcome[], env: Io['env']): string {
  if (isJoint(format))
    return jointReportIn(
      format,
      outcomes.map(({ decision, report }) => reportDataOf(decision, report)),
      env,
    );
  if (format === 'json')
    return `${jsonText(
      outcomes.map(({ decision, report }) => jsonOf(asDecision(decision), report)),
      2,
    )}\n`;
  const reports = outcomes.map(({ name, heading, decision, report }) => {
    const layout = { ...(report.layout ?? DEFAULT_LAYOUT), isWhole: true };
    return {
      name,
      heading,
      text: reportIn(format, asDecision(decision), { ...report, layout, colour: false }, env),
    };
  });
  if (format === 'sarif') return joinedSarif(reports.map(({ text }) => text));
  if (format === 'junit') return joinedJunit(reports);
  return `${reports.map(({ heading, text }) => `${heading}${text}`).join('')}${lastLine(outcomes)}`;
}

/** A check that ended with an error has no id and no digests. They are empty. */
function asDecision(decision: ReportedDecision): Decision {
  const { id = '', phase = 'check', operations = [], enforced = true, policies = [] } = decision;
  const { inputDigest = '', setDigest = '', contextDigest = '' } = decision;
  const fields = { id, phase, operations, enforced, policies, inputDigest, setDigest, contextDigest };
  return { apiVersion: 'countersign.dev/v1alpha1', kind: 'Decision', ...decision, ...fields };
}

const WORDS = [
  ['error', 'no decision'],
  ['deny', 'denied'],
  ['allow', 'allowed'],
] as const;

/** The worst verdict first: `denied: staging; allowed: production; 3 parts not checked`. */
export function lastLine(outcomes: readonly Outcome[]): string {
  const verdicts = WORDS.flatMap(([verdict, word]) => {
    const names = outcomes.filter(({ decision }) => decision.verdict === verdict).map(({ name }) => name);
    return names.length === 0 ? [] : [`${word}: ${names.join(', ')}`];
  });
  const lacking = outcomes.reduce((all, { decision }) => all + (decision.parts?.unchecked.length ?? 0), 0);
  const note = lacking === 0 ? [] : [`${lacking} ${lacking === 1 ? 'part' : 'parts'} not checked`];
  return `\n${oneLine([...verdicts, ...note].join('; '))}\n`;
}
