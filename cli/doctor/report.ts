// SPDX-License-Identifier: Apache-2.0
// Prints the results of `doctor`.

import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import { plural } from '../../base/text.ts';
import type { Diagnosis } from '../../webhook/index.ts';
import { DIM, GREEN, type Paint, RED, YELLOW } from '../output/text/paint.ts';

type Result = Diagnosis['result'];

const COLOURS = { ok: GREEN, warn: YELLOW, fail: RED, unknown: RED } as const satisfies Record<
  Result,
  number
>;
const RESULT_WIDTH = 'unknown'.length;

/** How many results of each sort there are. */
export function countDiagnoses(diagnoses: readonly Diagnosis[]): Readonly<Record<Result, number>> {
  const count = (wanted: Result): number => diagnoses.filter(({ result }) => result === wanted).length;
  return { ok: count('ok'), warn: count('warn'), fail: count('fail'), unknown: count('unknown') };
}

export const doctorJson = (diagnoses: readonly Diagnosis[], time: Date): string =>
  `${jsonText({ apiVersion: 'countersign.dev/v1alpha1', kind: 'Diagnosis', time: time.toISOString(), counts: countDiagnoses(diagnoses), results: diagnoses }, 2)}\n`;

export function doctorText(diagnoses: readonly Diagnosis[], paint: Paint, isBrief = false): string {
  const lines = diagnoses
    .filter(({ result }) => !isBrief || result !== 'ok')
    .flatMap(({ subject, result, message, hint, details = [] }) => [
      `${paint(COLOURS[result], result.padEnd(RESULT_WIDTH))} ${subject}: ${oneLine(message)}`,
      ...details.map((line) => `${' '.repeat(RESULT_WIDTH)}     ${oneLine(line)}`),
      ...(hint === undefined ? [] : [`${' '.repeat(RESULT_WIDTH)} ${paint(DIM, `hint: ${oneLine(hint)}`)}`]),
    ]);
  const { ok, warn, fail, unknown } = countDiagnoses(diagnoses);
  const summary = [
    plural(fail, 'failure'),
    plural(warn, 'warning'),
    `${ok} ok`,
    ...(unknown > 0 ? [`${unknown} not examined`] : []),
  ];
  return `${[...lines, summary.join(', ')].join('\n')}\n`;
}
