// SPDX-License-Identifier: Apache-2.0
// Renders the stage and the steps of a change as HTML.
import { type Html, html, type Mark, mark } from '../../reports/html/parts/index.ts';
import type { Change, Stage } from '../site/index.ts';

/** Stages that are over have no mark, so that the eye goes to the changes that matter now. */
const MARKS: Readonly<Record<Stage, Mark | undefined>> = {
  denied: 'deny',
  waiting: 'waits',
  rejected: 'deny',
  approved: 'waits',
  unverified: 'error',
  released: 'waits',
  refused: 'deny',
  expired: undefined,
  applying: 'waits',
  admitted: 'warn',
  applied: 'allow',
  superseded: undefined,
  'rolled-back': 'warn',
  revoked: 'deny',
};

const isStage = (word: string): word is Stage => Object.hasOwn(MARKS, word);

/** All stages, in the order in which a change passes them. */
export const STAGES: readonly Stage[] = Object.keys(MARKS).filter(isStage);

export const stageText = (stage: Stage): string =>
  stage === 'admitted' ? 'admitted, not confirmed' : stage.replace('-', ' ');

export function stageMark(stage: Stage): Html {
  const kind = MARKS[stage];
  return kind === undefined
    ? html`<span class="quiet">${stageText(stage)}</span>`
    : mark(kind, stageText(stage));
}

/** The steps of a change in one line, such as `checked → approved 1 of 2`. It may stand inside a paragraph. */
export const wayPart = ({ way }: Pick<Change, 'way'>): Html =>
  html`<span class="way">${way.map(
    ({ text }, index) =>
      html`${index === 0 ? undefined : html` <span aria-hidden="true">→</span>&nbsp;`}<span>${text}</span>`,
  )}</span>`;
