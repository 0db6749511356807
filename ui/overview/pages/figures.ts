// SPDX-License-Identifier: Apache-2.0
// `/ui/figures`: six charts about delivery by week, and the same figures for each team.
import {
  dayText,
  emptyPart,
  filterForm,
  fold,
  type Html,
  headline,
  hiddenField,
  html,
  mark,
  type Part,
  plural,
  section,
  selectField,
  seriesPart,
  tablePart,
} from '../../../reports/html/parts/index.ts';
import type { Figures } from '../../../reports/summary/figures.ts';
import { counted, namesText } from '../../../reports/summary/words.ts';
import { ADDRESSES, NO_OWNER, type Reply, type Site, type Visit, withQuery } from '../../site/index.ts';
import { type FiguresOptions, figuresOf } from '../figures/figures.ts';
import { FIGURES_PATH, figuresOptionsOf } from '../request.ts';
import { FIGURE_NAMES, FIGURES, type FigureName, teamsTable, weeksTable } from '../tables/figures.ts';
import { incompletePart, narrowedPart, paged, sheetPart, viewsPart } from './parts.ts';

const PERIODS = [4, 12, 26, 52];

export async function figuresPage(site: Site, visit: Visit): Promise<Reply> {
  const options = figuresOptionsOf(site, visit);
  const figures = await figuresOf(site, options);
  const { environment, team, weeks } = options;
  const address = (changes: object): string => ADDRESSES.figures({ environment, team, weeks, ...changes });
  const csv = (table: string): string =>
    withQuery(FIGURES_PATH, { table, environment, team, weeks, format: 'csv' });
  const { rows, next } = paged(figures.teams, visit.query, (page) => address({ page }));
  const owner = team === undefined ? '' : team === NO_OWNER ? ' without a team' : ` of ${team}`;
  const main = [
    headline({
      above:
        team === undefined
          ? narrowedPart(options, address({ environment: undefined }))
          : html`<a href="${address({ team: undefined })}">Show all teams</a>`,
      title: `${figures.incomplete.length === 0 ? '' : 'At least '}${plural(figures.total.changes, 'change')}${owner} in ${plural(weeks, 'week')}`,
      lead: leadOf(figures),
      below: viewsPart('figures', options),
    }),
    filterPart(figures, options),
    figures.teams.length === 0
      ? section(
          'No figures',
          'Each change is counted here within seconds.',
          emptyPart(
            'No verified change was found in these weeks. Choose a longer time, or request a change:',
            'countersign deploy PATH…',
          ),
        )
      : FIGURE_NAMES.map((name) => chartPart(name, figures, csv(name))),
    team !== undefined || rows.length === 0
      ? undefined
      : section(
          'Teams',
          'The whole period for each team, with the most changes first. A name leads to the charts of that team.',
          [
            sheetPart(
              teamsTable(rows, (name) => address({ team: name })),
              csv('teams'),
            ),
            next,
          ],
        ),
  ];
  return { kind: 'page', title: 'Figures', current: 'overview', main };
}

function leadOf(figures: Figures): Part {
  const { withoutRecord, unverified } = figures.total;
  const { environments } = figures;
  const lacks = [
    unverified > 0 &&
      `${counted(unverified, 'statement is', 'statements are')} left out, because no trusted key signed.`,
    withoutRecord > 0 &&
      `This server lacks the record of ${plural(withoutRecord, 'change')}, so times and exceptions are incomplete.`,
  ];
  const places =
    environments.length > 3 || environments.length === 0
      ? plural(environments.length, 'environment')
      : namesText(environments, 'and');
  return [
    `The figures come from the verified records of ${places}. Weeks begin on Monday in UTC, and the last one is still running.`,
    incompletePart(figures),
    lacks.map((text) => (text === false ? undefined : html` ${mark('warn', html`<span>${text}</span>`)}`)),
  ];
}

function filterPart({ teams }: Figures, { environment, team, weeks }: FiguresOptions): Html {
  const names = new Set([
    ...teams.map(({ name }) => name ?? NO_OWNER).sort(),
    ...(team === undefined ? [] : [team]),
  ]);
  const periods = [...new Set([...PERIODS, weeks])].sort((a, b) => a - b);
  return html`<div class="ov-filter">${filterForm(ADDRESSES.figures(), [
    environment === undefined ? undefined : hiddenField('environment', environment),
    selectField({ name: 'team', label: 'Team', value: team }, [
      ['', 'All teams'],
      ...[...names].map((name) => [name, name] as const),
    ]),
    selectField(
      { name: 'weeks', label: 'Period', value: String(weeks) },
      periods.map((one) => [String(one), plural(one, 'week')]),
    ),
  ])}</div>`;
}

function chartPart(name: FigureName, figures: Figures, csv: string): Html {
  const { title, meaning, value, result } = FIGURES[name];
  const sentence = result(figures.total, figures.weeks.length);
  const chart = seriesPart(
    figures.weeks.map((week) => ({ label: dayText(new Date(week.from)), value: value(week) })),
    FIGURES[name],
    `${title}, by week. ${sentence} The table below has the numbers.`,
  );
  const table = fold('The same as a table', tablePart(weeksTable(name, figures, false)));
  const link = html`<p class="csv"><a href="${csv}" download aria-label="Download as CSV: ${title}">Download as CSV</a></p>`;
  return section(
    title,
    html`<b>${sentence}</b> ${meaning}`,
    html`<div class="ov-trend ov-figure">${chart}${table}${link}</div>`,
  );
}
