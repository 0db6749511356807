// SPDX-License-Identifier: Apache-2.0
// The section of the overview with the freezes in force and the next ones. Environments with the same freeze share a row.
import {
  durationText,
  html,
  mark,
  type Part,
  section,
  tableOf,
  tablePart,
  timePart,
} from '../../../reports/html/parts/index.ts';
import { type SharedFreeze, sharedFreezes } from '../../../reports/summary/process.ts';
import type { Overview } from '../../../reports/summary/summary.ts';
import { counted, namesText } from '../../../reports/summary/words.ts';

const MOST_ROWS = 8;

export function freezesPart({ environments, time }: Overview): Part {
  const all = sharedFreezes(environments);
  const [first] = all;
  if (first === undefined) return undefined;
  const frozen = new Set(all.flatMap((one) => (one.isCurrent ? one.environments : []))).size;
  const cell = (shown: Part) => ({ text: '', shown });
  const table = tableOf<SharedFreeze>(
    'Freezes',
    [
      { name: 'Reason', cell: ({ reason }) => reason },
      { name: 'State', cell: ({ isCurrent }) => cell(isCurrent ? mark('waits', 'in force') : 'next') },
      { name: 'Environments', cell: (one) => namesText(one.environments, 'and') },
      { name: 'From', cell: ({ start }) => cell(timePart(start)) },
      { name: 'Until', cell: ({ end }) => cell(end === undefined ? mark('warn', 'no end') : timePart(end)) },
    ],
    all.slice(0, MOST_ROWS),
  );
  const heading =
    frozen > 0
      ? `${counted(frozen, 'environment is', 'environments are')} frozen`
      : `The next freeze starts in ${durationText(Date.parse(first.start) - Date.parse(time))}`;
  const more =
    all.length > MOST_ROWS
      ? ` ${counted(all.length - MOST_ROWS, 'later one is', 'later ones are')} left out.`
      : '';
  return html`<div id="freezes">${section(heading, `No change starts during a freeze. Rollbacks and healing go on.${more}`, html`<div class="ov-sheet">${tablePart(table)}</div>`)}</div>`;
}
