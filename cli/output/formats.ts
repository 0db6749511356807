// SPDX-License-Identifier: Apache-2.0
// The table of report formats for `--format`. Each format has a file of its own.
import type { Decision } from '../../engine/index.ts';
import type { CheckReport } from '../../reports/html/report/check_report.ts';
import { reportPage } from '../../reports/html/report/index.ts';
import type { Io } from '../io.ts';
import { azureReport } from './azure.ts';
import type { ReportContext } from './context.ts';
import { csvReport } from './csv.ts';
import { githubReport } from './github.ts';
import { codeQualityReport, sastReport } from './gitlab.ts';
import { jsonReport } from './json.ts';
import { junitReport } from './junit.ts';
import { markdownReport } from './markdown.ts';
import { withoutRepeats } from './repeats.ts';
import { fromTop } from './repository.ts';
import { sarifReport } from './sarif.ts';
import { skippedText } from './skipped.ts';
import { tapReport } from './tap.ts';
import { textReport } from './text/index.ts';

/** Formats for one Decision. */
const SINGLE = { text: textReport, json: jsonReport, sarif: sarifReport, junit: junitReport };

/** Formats that can hold the decisions of several environments, and errors that left no decision. */
const JOINT = {
  html: reportPage,
  markdown: markdownReport,
  github: githubReport,
  'gitlab-codequality': codeQualityReport,
  'gitlab-sast': sastReport,
  azure: azureReport,
  tap: tapReport,
  csv: csvReport,
};

export type JointFormat = keyof typeof JOINT;
export type FormatName = keyof typeof SINGLE | JointFormat;

export const FORMAT_NAMES: readonly string[] = [...Object.keys(SINGLE), ...Object.keys(JOINT)];

export const isJoint = (name: string): name is JointFormat => Object.hasOwn(JOINT, name);
export const isFormat = (name: string): name is FormatName => Object.hasOwn(SINGLE, name) || isJoint(name);

/**
 * Formats whose file paths must be relative to the top of the repository, because a CI service looks them up there. SARIF and JUnit need
 * that too.
 */
const FROM_TOP: ReadonlySet<FormatName> = new Set(['github', 'gitlab-codequality', 'gitlab-sast', 'azure']);

/** The report on one Decision. @param env the variables of the job */
export function reportIn(
  format: FormatName,
  decision: Decision,
  context: ReportContext,
  env: Io['env'] = {},
): string {
  if (isJoint(format)) return jointReportIn(format, [reportDataOf(decision, context)], env);
  if (format === 'json') return SINGLE[format](decision, context);
  if (format === 'text') return SINGLE[format](withoutRepeats(decision), context);
  const moved = fromTop({ ...context, decision: withoutRepeats(decision) }, env);
  return SINGLE[format](moved.decision, moved, env['GITHUB_ACTIONS'] === 'true');
}

/** One report on several decisions. @param env the variables of the job */
export const jointReportIn = (
  format: JointFormat,
  reports: readonly CheckReport[],
  env: Io['env'] = {},
): string => {
  const shown =
    format === 'csv' ? reports : reports.map((one) => ({ ...one, decision: withoutRepeats(one.decision) }));
  return JOINT[format](FROM_TOP.has(format) ? shown.map((report) => fromTop(report, env)) : shown);
};

export function reportDataOf(
  decision: CheckReport['decision'],
  context: Omit<ReportContext, 'colour'>,
): CheckReport {
  const { version, titles, sources, paths, project, record, explanation } = context;
  const skipped = skippedText(context.skipped);
  return {
    ...{ decision, version, titles },
    ...(skipped === undefined ? {} : { skipped }),
    ...(sources === undefined ? {} : { sources }),
    ...(paths === undefined ? {} : { paths }),
    ...(project === undefined ? {} : { project }),
    ...(record === undefined ? {} : { record }),
    ...(explanation === undefined || decision.verdict !== 'deny' ? {} : { explanation }),
  };
}
