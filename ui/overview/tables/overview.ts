// SPDX-License-Identifier: Apache-2.0
// The tables of the overview page, as HTML and as CSV: environments, trend and health.

import {
  type Cell,
  capitalised,
  dayText,
  html,
  mark,
  type Table,
  tableOf,
  timePart,
} from '../../../reports/html/parts/index.ts';
import type {
  EnvironmentChanges,
  EnvironmentState,
  Health,
  Trend,
} from '../../../reports/summary/summary.ts';
import { approversText, needsText } from '../../../reports/summary/words.ts';
import { DRIFT_MARKS } from '../../cluster/index.ts';
import { ADDRESSES } from '../../site/index.ts';
import { driftAddress } from '../summary/drift.ts';
import { lastDays } from '../summary/options.ts';
import { countCell, decisionsAddress, type LinkOptions, MARKS } from './cells.ts';

const driftPart = (one: EnvironmentState) =>
  one.drift && mark(DRIFT_MARKS[one.drift.state], html`<a href="${driftAddress(one)}">${one.drift.text}</a>`);

const deniedAddress = (environment: string, { now }: LinkOptions): string =>
  decisionsAddress({ environment, now }, { verdict: 'deny', ...lastDays(now, 7) });

export function environmentsTable(environments: readonly EnvironmentState[], links: LinkOptions): Table {
  const known =
    (cell: (changes: EnvironmentChanges, name: string) => Cell) =>
    ({ changes, name }: EnvironmentState): Cell =>
      changes === undefined ? 'unknown' : cell(changes, name);
  return tableOf(
    'Environments',
    [
      {
        name: 'Environment',
        cell: ({ name }) => ({
          text: name,
          shown: html`<a href="${ADDRESSES.overview({ environment: name })}">${name}</a>`,
        }),
      },
      {
        name: 'Approved last',
        cell: known(
          ({ lastApproved: last }, name) =>
            last && {
              text: last.name,
              shown: html`<a href="${ADDRESSES.change(name, last.set)}">${last.name}</a><small>by ${approversText(last) || 'the rules'}, ${timePart(last.time)}</small>`,
            },
        ),
      },
      {
        name: 'Approved by',
        only: 'csv',
        cell: known(({ lastApproved: last }) => last?.approvers.map(({ person }) => person).join(', ')),
      },
      { name: 'Approved at', only: 'csv', cell: known(({ lastApproved }) => lastApproved?.time) },
      {
        name: 'Running',
        isNumber: true,
        cell: known(({ running }, name) => countCell(running.length, ADDRESSES.deployments(name))),
      },
      {
        name: 'Runs now',
        only: 'csv',
        cell: known(({ running }) => running.map(({ name }) => name).join(', ')),
      },
      {
        name: 'Waiting',
        isNumber: true,
        cell: known(({ waiting }, name) => countCell(waiting.length, ADDRESSES.deployments(name))),
      },
      { name: 'Waits for', cell: known(({ waiting }) => [...new Set(waiting.map(needsText))].join('; ')) },
      {
        name: 'Denied in 7 days',
        isNumber: true,
        cell: ({ name, denied }) => countCell(denied, deniedAddress(name, links)),
      },
      {
        name: 'Cluster',
        ...(environments.some(({ drift }) => drift !== undefined) ? {} : { only: 'csv' }),
        cell: (one) => ({ text: one.drift?.text ?? 'no cluster is configured', shown: driftPart(one) }),
      },
      {
        name: 'Blocked',
        isNumber: true,
        cell: known(({ blocked = [] }, name) => countCell(blocked.length, ADDRESSES.deployments(name))),
      },
      {
        name: 'Not applied',
        isNumber: true,
        cell: known(({ unapplied = [] }, name) => countCell(unapplied.length, ADDRESSES.deployments(name))),
      },
    ],
    environments,
  );
}

export const trendTable = ({ unit, periods }: Trend, links: LinkOptions): Table =>
  tableOf(
    `Denials and waivers by ${unit}`,
    [
      {
        name: unit === 'day' ? 'Day (UTC)' : 'Week from (UTC)',
        cell: ({ from }) => ({ text: from, shown: dayText(new Date(from)) }),
      },
      {
        name: 'Decisions',
        isNumber: true,
        cell: ({ from, to, decisions }) => countCell(decisions, decisionsAddress(links, { from, to })),
      },
      {
        name: 'Denied',
        isNumber: true,
        cell: ({ from, to, denied }) =>
          countCell(denied, decisionsAddress(links, { verdict: 'deny', from, to })),
      },
      { name: 'With a waiver', isNumber: true, cell: ({ waived }) => waived },
    ],
    periods,
  );

export const healthTable = ({ checks }: Health): Table =>
  tableOf(
    'Health',
    [
      { name: 'Part', cell: ({ part }) => capitalised(part) },
      { name: 'State', cell: ({ state }) => ({ text: state, shown: mark(MARKS[state], state) }) },
      { name: 'Details', cell: ({ text }) => text },
      {
        name: 'Next step',
        ...(checks.some(({ next }) => next !== undefined) ? {} : { only: 'csv' }),
        cell: ({ next }) => next && capitalised(next),
      },
    ],
    checks,
  );
