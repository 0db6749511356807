// SPDX-License-Identifier: Apache-2.0
import { dateOf, plural } from '../report/words.ts';
import type { Assessment, ControlStatus, EnvironmentAssessment } from './assessment.ts';

/** A limit of every assessment. */
export const UNRECORDED =
  'changes that bypassed Countersign, and objects that no decision of this period judged';

/** `shop / production` */
export const environmentName = ({
  project,
  environment = 'no environment',
}: EnvironmentAssessment): string => (project === undefined ? environment : `${project} / ${environment}`);

export const periodOf = ({ from, to }: Assessment): string => `${dateOf(from)} to ${dateOf(to)}`;

/** `9 covered, 2 gaps, 1 not applicable` */
export function tallyOf(results: readonly { readonly status: ControlStatus }[]): string {
  const count = (wanted: ControlStatus): number => results.filter(({ status }) => status === wanted).length;
  return `${count('covered')} covered, ${plural(count('gap'), 'gap')}, ${count('not applicable')} not applicable`;
}
