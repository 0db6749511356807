// SPDX-License-Identifier: Apache-2.0
// The six figures about delivery, with the words and the tables of each. A table by week is the text form of a chart, and its CSV file.
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../base/units.ts';
import {
  type Cell,
  type Column,
  dayText,
  html,
  plural,
  sparkPart,
  type Table,
  tableOf,
} from '../../../reports/html/parts/index.ts';
import type { Figures, FigureValues, TeamFigures, WeekFigures } from '../../../reports/summary/figures.ts';
import { NO_OWNER } from '../../site/index.ts';

export const FIGURE_NAMES = [
  'changes',
  'production',
  'approval',
  'rollbacks',
  'exceptions',
  'drift',
] as const;
export type FigureName = (typeof FIGURE_NAMES)[number];

export interface Figure {
  readonly title: string;
  /** The definition in short. */
  readonly meaning: string;
  /** The height of a bar. Undefined for a week without a measurement. */
  value(values: FigureValues): number | undefined;
  text(value: number): string;
  readonly isCount?: true;
  /** The result for a whole period, in a sentence. */
  result(total: FigureValues, weeks: number): string;
  readonly columns: readonly Column<FigureValues>[];
}

const numberText = (value: number): string => value.toLocaleString('en-US', { maximumFractionDigits: 1 });
const percentText = (share: number): string => `${numberText(100 * share)}%`;

/** A length of time that fits above a bar. Unlike `durationText`, it tells 1 hour from 1.9. */
function lengthText(seconds: number): string {
  const ms = seconds * 1_000;
  const [unit, name] = ms < HOUR_MS ? [MINUTE_MS, 'min'] : ms < 2 * DAY_MS ? [HOUR_MS, 'h'] : [DAY_MS, 'd'];
  return `${numberText(ms < 10 * unit ? ms / unit : Math.round(ms / unit))} ${name}`;
}

const NOTHING: Cell = { text: '', shown: html`<span class="quiet">none</span>` };

const counting = (name: string, key: keyof FigureValues): Column<FigureValues> => ({
  name,
  isNumber: true,
  cell: (values) => values[key],
});

/** A page shows the value with its unit. A CSV file has a plain number, and the unit in the column's name. */
const measuring = (
  name: string,
  unit: string,
  key: keyof FigureValues,
  text: Figure['text'],
): readonly Column<FigureValues>[] => [
  {
    name,
    isNumber: true,
    only: 'page',
    cell: ({ [key]: value }) => (value === undefined ? NOTHING : text(value)),
  },
  { name: `${name} (${unit})`, only: 'csv', cell: ({ [key]: value }) => value && Number(value.toFixed(4)) },
];

const TO_PRODUCTION = measuring('To production', 'median seconds', 'secondsToProduction', lengthText);
const TO_APPROVAL = measuring('Wait for approval', 'median seconds', 'secondsToApproval', lengthText);
const ROLLBACK_SHARE = measuring('Rollback share', '0 to 1', 'rollbackShare', percentText);
const exceptionsIn = ({ waivers, breakGlass, lifts }: FigureValues): number => waivers + breakGlass + lifts;

const medianText = (seconds: number | undefined, count: number, none: string): string =>
  seconds === undefined ? none : `The median is ${lengthText(seconds)}, of ${plural(count, 'change')}.`;

export const FIGURES: Readonly<Record<FigureName, Figure>> = {
  changes: {
    title: 'Changes a week',
    meaning: 'Each deployment and each rollback is a change.',
    value: ({ changes }) => changes,
    text: numberText,
    isCount: true,
    result: ({ changes }, weeks) => `The mean is ${numberText(changes / weeks)}.`,
    columns: [counting('Changes', 'changes')],
  },
  production: {
    title: 'Time to production',
    meaning: 'It begins when the first environment gets a new image, which is followed by its digest.',
    value: ({ secondsToProduction }) => secondsToProduction,
    text: lengthText,
    result: ({ secondsToProduction, promoted }) =>
      medianText(secondsToProduction, promoted, 'No new image came from an earlier environment.'),
    columns: [...TO_PRODUCTION, counting('Changes with a new image', 'promoted')],
  },
  approval: {
    title: 'Wait for approval',
    meaning: 'It lasts from the request to the last approval.',
    value: ({ secondsToApproval }) => secondsToApproval,
    text: lengthText,
    result: ({ secondsToApproval, approved }) =>
      medianText(secondsToApproval, approved, 'No change waited for an approval.'),
    columns: [...TO_APPROVAL, counting('Changes that waited', 'approved')],
  },
  rollbacks: {
    title: 'Share of rollbacks',
    meaning: 'Only declared rollbacks count.',
    value: ({ rollbackShare }) => rollbackShare,
    text: (share) => (share < 0.01 ? percentText(share) : `${Math.round(100 * share)}%`),
    result: ({ rollbacks, changes, rollbackShare = 0 }) =>
      `It is ${percentText(rollbackShare)}: ${numberText(rollbacks)} of ${plural(changes, 'change')}.`,
    columns: [...ROLLBACK_SHARE, counting('Rollbacks', 'rollbacks'), counting('All changes', 'changes')],
  },
  exceptions: {
    title: 'Exceptions',
    meaning: 'These are uses of waivers and of break-glass, and lifts of a freeze or a promotion.',
    value: exceptionsIn,
    text: numberText,
    isCount: true,
    result: (total) =>
      `There ${exceptionsIn(total) === 1 ? 'was' : 'were'} ${plural(exceptionsIn(total), 'exception')}.`,
    columns: [
      counting('Waivers', 'waivers'),
      counting('Break-glass', 'breakGlass'),
      counting('Lifts', 'lifts'),
    ],
  },
  drift: {
    title: 'Drift',
    meaning: 'Only a server that watches a protected environment finds drift.',
    value: ({ drift }) => drift,
    text: numberText,
    isCount: true,
    result: ({ drift }) => `${plural(drift, 'object')} began to differ from what is approved.`,
    columns: [counting('Objects that drifted', 'drift')],
  },
};

/** A CSV file cannot carry a note, so it counts what the figures lack. */
const LACKS: readonly Column<FigureValues>[] = [
  { ...counting('Changes without their record', 'withoutRecord'), only: 'csv' },
  { ...counting('Unverified statements', 'unverified'), only: 'csv' },
];

/** One figure by week. `isByTeam` adds the weeks of each team below those of all teams together. */
export function weeksTable(name: FigureName, { weeks, teams }: Figures, isByTeam: boolean): Table {
  const rowsOf = (team: string, own: readonly WeekFigures[]) => own.map((week) => ({ team, ...week }));
  return tableOf(
    FIGURES[name].title,
    [
      { name: 'Week from (UTC)', cell: ({ from }) => ({ text: from, shown: dayText(new Date(from)) }) },
      ...(isByTeam ? [{ name: 'Team', cell: ({ team }: { readonly team: string }) => team }] : []),
      ...FIGURES[name].columns,
      ...LACKS,
    ],
    [
      ...rowsOf('(all)', weeks),
      ...(isByTeam ? teams.flatMap((one) => rowsOf(one.name ?? NO_OWNER, one.weeks)) : []),
    ],
  );
}

/** All figures of the whole period, with one row for each team. */
export function teamsTable(teams: readonly TeamFigures[], address: (team: string) => string): Table {
  const ofTotal = (column: Column<FigureValues>): Column<TeamFigures> => ({
    ...column,
    cell: ({ total }) => column.cell(total),
  });
  return tableOf(
    'Figures by team',
    [
      {
        name: 'Team',
        cell: ({ name }) => ({
          text: name ?? NO_OWNER,
          shown: html`<a href="${address(name ?? NO_OWNER)}">${name ?? 'No team'}</a>`,
        }),
      },
      ofTotal(counting('Changes', 'changes')),
      {
        name: 'By week',
        only: 'page',
        cell: ({ weeks }) => ({ text: '', shown: sparkPart(weeks.map(({ changes }) => changes)) }),
      },
      ...[...TO_PRODUCTION, ...TO_APPROVAL, ...ROLLBACK_SHARE].map(ofTotal),
      ofTotal({ name: 'Exceptions', isNumber: true, only: 'page', cell: exceptionsIn }),
      ...FIGURES.exceptions.columns.map((column) => ofTotal({ ...column, only: 'csv' })),
      ...[counting('Drift', 'drift'), ...LACKS].map(ofTotal),
    ],
    teams,
  );
}
