// SPDX-License-Identifier: Apache-2.0
// The first page: how each framework stands, and where the gaps and exceptions are.
import {
  type Cell,
  type Column,
  html,
  mark,
  meterPart,
  type Part,
  plural,
  section,
  tableOf,
} from '../../pages/parts/index.ts';
import { withQuery } from '../site/index.ts';
import { evidenceAddress, PATHS } from './addresses.ts';
import { breakdownOf, COUNT_COLUMNS, gapsText } from './breakdown.ts';
import { exceptionsSection, exceptionsTable, exceptionsText } from './exceptions.ts';
import { countsText, head, pagedPart, type Sheet, statusPart } from './frame.ts';
import { type Counts, countsOf, frameworksIn, type Placed, type View } from './view.ts';

/** A framework with faults has no counts. */
interface Row extends Placed {
  readonly counts: Counts | undefined;
}

function statusCell({ counts }: Row): { readonly text: string; readonly shown: Part } {
  if (counts === undefined) return { text: 'no answer', shown: mark('error', 'no answer') };
  const status = counts.gap > 0 ? 'gap' : counts.covered > 0 ? 'covered' : 'not applicable';
  return { text: status, shown: html`<span class="compliance-status">${statusPart(status)}</span>` };
}

/** Controls that do not apply are left out. */
function shareCell({ counts }: Row): Cell {
  const all = counts === undefined ? 0 : counts.covered + counts.gap;
  if (counts === undefined || all === 0) return undefined;
  return { text: '', shown: meterPart(counts.covered / all) };
}

const columnsOf = ({ filter }: View): readonly Column<Row>[] => [
  {
    name: 'Framework',
    cell: ({ name, title }) => ({
      text: name,
      shown: html`<a href="${withQuery(PATHS.framework(name), filter)}">${title}</a>`,
    }),
  },
  { name: 'Status', cell: statusCell },
  { name: 'Share that holds', only: 'page', cell: shareCell },
  ...COUNT_COLUMNS,
];

export function homeSheet(view: View): Sheet {
  const rows = frameworksIn(view).map(
    (one): Row => ({ ...one, counts: one.faults.length > 0 ? undefined : countsOf(view.cells, [one]) }),
  );
  const sound = rows.filter(({ counts }) => counts !== undefined);
  const counts = countsOf(view.cells, sound);
  const all = counts.covered + counts.gap + counts['not applicable'];
  const breakdown = breakdownOf(view, PATHS.home, sound);
  const frameworks = tableOf('Frameworks', columnsOf(view), rows);
  const faulty = rows.length - sound.length;
  const lead = [
    `Of the controls about deployments in ${plural(sound.length, 'framework')}, ${countsText(counts)}.`,
    faulty === 0 ? undefined : ` ${plural(faulty, 'further framework')} cannot be assessed.`,
    view.exceptions.length === 0
      ? undefined
      : html` The period has <a href="#exceptions">${exceptionsText(view.exceptions)}</a>.`,
  ];
  const withGaps = sound.filter((row) => (row.counts?.gap ?? 0) > 0).length;
  return {
    title: 'Compliance',
    tables: { frameworks, ...breakdown.tables, exceptions: exceptionsTable(view, view.exceptions) },
    main: () => [
      head(view, PATHS.home, {
        title: sound.length === 0 ? 'No framework can be assessed' : holdText(counts.covered, all),
        lead,
      }),
      section(
        faulty === 0 ? gapsText(withGaps, rows.length, 'framework') : 'Frameworks',
        'A control is one requirement of a framework, and holds only if signed records prove it. Open a framework to see its controls.',
        pagedPart(view, PATHS.home, 'frameworks', frameworks),
      ),
      exceptionsSection(view, PATHS.home, view.exceptions),
      sound.length === 0 ? undefined : breakdown.sections(),
      auditorSection(view),
    ],
  };
}

const holdText = (covered: number, all: number): string =>
  `${covered} of ${plural(all, 'control')} ${covered === 1 ? 'holds' : 'hold'}`;

/** The way to the reports that an auditor can verify. `more` holds further downloads. */
export const auditorSection = ({ filter }: View, framework?: string, more?: Part, below?: Part): Part =>
  section(
    'For the auditor',
    'An evidence pack or a sample is one file, which the auditor verifies offline.',
    html`<div class="stack"><p class="buttons"><a class="button primary" href="${evidenceAddress(filter, framework)}">Make an evidence pack or a sample</a>${more}</p>${below}</div>`,
  );
