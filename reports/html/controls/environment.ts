// SPDX-License-Identifier: Apache-2.0
// Renders one environment of the HTML compliance report: a foldable row for each control, with its figures, rules and processes.

import { type Html, html, type Part } from '../html.ts';
import { type Mark, mark } from '../marks.ts';
import { facts, fold, section } from '../page.ts';
import { countedText } from '../report/exemptions.ts';
import { capitalised, plural } from '../report/words.ts';
import type {
  ControlAssessment,
  ControlStatus,
  EnvironmentAssessment,
  Figures,
  ProcessAssessment,
} from './assessment.ts';
import { liftText } from './assessment.ts';
import { columns, table } from './table.ts';
import { environmentName, evidenceText, tallyOf } from './words.ts';

/** The icon of each status. The `error` icon is a grey dash, so it also serves for "not applicable" and for an optional process. */
const MARKS = { covered: 'allow', partly: 'warn', gap: 'deny', 'not applicable': 'error' } as const;

export const statusMark = (status: ControlStatus): Html => mark(MARKS[status], status);

export const processMark = ({ isShown, isOptional }: ProcessAssessment): Mark =>
  isShown ? 'allow' : isOptional ? 'error' : 'deny';

/** Shows the id of a decision. An evidence pack links to the record. */
export type ShowDecision = (id: string) => Html;

export const anchorOf = (environment: number, control: number): string => `control-${environment}-${control}`;

/** The section of one environment. `index` is its position in the report, and makes the anchors of its controls unique. */
export function environmentSection(
  environment: EnvironmentAssessment,
  index: number,
  show: ShowDecision,
): Html {
  const { controls, decisions, coverageGaps = [], lifts = [] } = environment;
  const folds = controls.map((control, place) =>
    fold(
      html`<span><b>${control.id}</b> ${capitalised(control.title)}<small>${capitalised(control.reason)}</small></span><span class="num">${figuresLine(control)}</span>${statusMark(control.status)}`,
      html`<div class="inside" id="${anchorOf(index, place)}">${rulesTable(control)}${details(control, show)}</div>`,
    ),
  );
  return section(
    environmentName(environment),
    `${tallyOf(controls)}, from ${plural(decisions, 'decision')}.`,
    html`${coverageGaps.map((gap) => html`<p class="note">${mark('warn', `Coverage gap: ${gap}.`)}</p>`)}${lifts.map((lift) => html`<p class="note">${liftText(lift)}</p>`)}<div class="folds controls">${folds}</div>`,
  );
}

const figuresLine = ({ judged: evaluated, denials, waivers }: Figures): string =>
  [
    plural(evaluated, 'object'),
    ...(denials > 0 ? [plural(denials, 'denial')] : []),
    ...(waivers > 0 ? [plural(waivers, 'waiver')] : []),
  ].join(', ');

const FIGURES = ['Objects', 'Denials', 'Waivers', 'Let through'];

function rulesTable({ id, rules }: ControlAssessment): Part {
  const rows = rules
    .filter(({ isUsed }) => isUsed)
    .map(({ code, title, judged: evaluated, denials, waivers, letThrough }) => [
      html`<th scope="row">${title}<code>${code}</code></th>`,
      [evaluated, denials, waivers, letThrough].map(
        (count) =>
          html`<td class="num">${count === 0 ? 0 : html`<b>${count.toLocaleString('en-US')}</b>`}</td>`,
      ),
    ]);
  const head = [columns(['Rule']), FIGURES.map((name) => html`<th scope="col" class="num">${name}</th>`)];
  return rows.length === 0 ? undefined : table(`Rules of ${id}`, head, rows);
}

/** The lists below a control's rules, without the empty ones. `isShown` means that the records prove a requirement or process. */
function details(
  { status, rules, evidence, processes, causes, notCovered, exemptions = [] }: ControlAssessment,
  show: ShowDecision,
): Part {
  const lists: readonly (readonly [string, readonly Part[]])[] = [
    [
      'Required evidence',
      evidence.map((one) => mark(one.isShown ? 'allow' : 'warn', capitalised(evidenceText(one)))),
    ],
    ['Processes', processes.map((one) => mark(processMark(one), capitalised(one.reason)))],
    ['Exemptions', exemptions.map(countedText)],
    [`First decisions ${status === 'partly' ? 'without the evidence' : 'with the gap'}`, causes.map(show)],
    ['Needs other evidence', notCovered === undefined ? [] : [capitalised(notCovered)]],
    [
      'Rules not in use',
      rules.filter(({ isUsed }) => !isUsed).map(({ code, title }) => html`${title} <code>${code}</code>`),
    ],
  ];
  return facts(
    lists
      .filter(([, items]) => items.length > 0)
      .map(([term, items]) => [term, html`<ul>${items.map((item) => html`<li>${item}</li>`)}</ul>`]),
  );
}
