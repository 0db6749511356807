// SPDX-License-Identifier: Apache-2.0
// The text output of `report controls`.

import { oneLine } from '../../../base/escape/log.ts';
import type { Assessment, EnvironmentAssessment } from '../../../reports/html/controls/assessment.ts';
import { liftText } from '../../../reports/html/controls/assessment.ts';
import { environmentName, periodOf, tallyOf, UNRECORDED } from '../../../reports/html/controls/words.ts';
import { countedText } from '../../../reports/html/report/exemptions.ts';
import { plural } from '../../../reports/html/report/words.ts';

/** The status of all controls for a terminal: one table for each environment. */
export function controlsText(assessment: Assessment): string {
  const { framework, environments } = assessment;
  const parts = environments.flatMap(({ controls }) =>
    controls.flatMap(({ id, notCovered }) => (notCovered === undefined ? [] : [`${id}: ${notCovered}`])),
  );
  // What the report cannot show: parts of controls, whole controls, and anything that left no record.
  const limits = [...new Set(parts), ...framework.notCovered.map(({ title }) => title), UNRECORDED];
  return [
    `${oneLine(framework.title)}: ${periodOf(assessment)}`,
    ...environments.flatMap(environmentLines),
    '',
    'not covered by this report:',
    ...limits.map((limit) => `  - ${oneLine(limit)}`),
    '',
  ].join('\n');
}

const COLUMNS = ['objects', 'denials', 'waivers'];

function environmentLines(environment: EnvironmentAssessment): readonly string[] {
  const { controls, decisions, coverageGaps = [], lifts = [] } = environment;
  const width = Math.max('control'.length, ...controls.map(({ id }) => oneLine(id).length));
  const row = (status: string, id: string, figures: readonly (string | number)[], text: string): string =>
    [
      '',
      status.padEnd(14),
      oneLine(id).padEnd(width),
      ...figures.map((one) => `${one}`.padStart(7)),
      oneLine(text),
    ]
      .join('  ')
      .trimEnd();
  return [
    '',
    `${oneLine(environmentName(environment))}: ${tallyOf(controls)}, from ${plural(decisions, 'decision')}`,
    ...coverageGaps.map((gap) => `  coverage gap: ${oneLine(gap)}`),
    ...lifts.map((lift) => `  ${oneLine(liftText(lift))}`),
    row('status', 'control', COLUMNS, ''),
    ...controls.flatMap(
      ({
        id,
        title,
        status,
        reason,
        judged: evaluated,
        denials,
        waivers,
        causes: [cause],
        exemptions = [],
      }) => [
        row(status, id, [evaluated, denials, waivers], title),
        `${' '.repeat(20)}${oneLine(reason)}${cause === undefined ? '' : ` (first: ${oneLine(cause)})`}`,
        ...exemptions.map((one) => `${' '.repeat(20)}${oneLine(countedText(one))}`),
      ],
    ),
  ];
}
