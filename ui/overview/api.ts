// SPDX-License-Identifier: Apache-2.0
// `GET /v1/reports/summary`: the data of the overview as JSON, or one of its tables as CSV. `GET /v1/reports/figures`: the same for
// the figures about delivery. `GET /v1/reports/history`: an earlier state.
import type { Table } from '../../reports/html/parts/index.ts';
import type { Dimension, Overview } from '../../reports/summary/summary.ts';
import { requireCurrent } from '../ledger/index.ts';
import {
  ADDRESSES,
  choiceIn,
  type Reply,
  refuseUnknown,
  type Site,
  timeIn,
  UiError,
  type Visit,
} from '../site/index.ts';
import { figuresOf } from './figures/figures.ts';
import { ownedBy, ownersIn } from './pages/exceptions.ts';
import {
  figuresOptionsOf,
  type OverviewRequest,
  overviewRequestOf,
  TABLES,
  type TableName,
} from './request.ts';
import { historyOf } from './summary/history.ts';
import { ownerRowsOf, ruleRowsOf } from './summary/organisation.ts';
import type { Overviews } from './summary/summaries.ts';
import { exceptionsTable } from './tables/exceptions.ts';
import { FIGURE_NAMES, teamsTable, weeksTable } from './tables/figures.ts';
import { ownersTable, rulesTable } from './tables/organisation.ts';
import { environmentsTable, healthTable, trendTable } from './tables/overview.ts';

export async function summaryReply(site: Site, summaries: Overviews, visit: Visit): Promise<Reply> {
  const request = overviewRequestOf(site, visit, false);
  const name = choiceIn(visit.query, 'table', TABLES);
  if (name === undefined && !visit.wantsCsv)
    return { kind: 'json', value: await summaries.summary(request, request.count) };
  if (name === undefined) throw tableMissing(TABLES);
  const overview = await summaries.overview(request);
  if (name !== 'health') refuseIncomplete(overview);
  return {
    kind: 'csv',
    name: `${name}-${request.days.to}.csv`,
    table: tablesOf(site, overview, request, visit.query)[name](),
  };
}

const FIGURE_TABLES = [...FIGURE_NAMES, 'teams'] as const;

export async function figuresReply(site: Site, visit: Visit): Promise<Reply> {
  refuseUnknown(visit.query, ['environment', 'team', 'weeks', 'table', 'format']);
  const options = figuresOptionsOf(site, visit);
  const name = choiceIn(visit.query, 'table', FIGURE_TABLES);
  if (name === undefined && visit.wantsCsv) throw tableMissing(FIGURE_TABLES);
  const figures = await figuresOf(site, options);
  if (name === undefined) return { kind: 'json', value: figures };
  refuseIncomplete(figures);
  const table =
    name === 'teams'
      ? teamsTable(figures.teams, (team) => ADDRESSES.figures({ team }))
      : weeksTable(name, figures, options.team === undefined);
  return { kind: 'csv', name: `figures-${name}-${figures.time.slice(0, 10)}.csv`, table };
}

const tableMissing = (tables: readonly string[]): UiError =>
  new UiError('UI_REQUEST', 'a CSV file holds one table', `add table=NAME, with one of ${tables.join(', ')}`);

/** A CSV file cannot carry a warning, so its numbers would be mistaken for complete. @throws {UiError} UI_UNAVAILABLE */
function refuseIncomplete({ incomplete: [lack] }: Pick<Overview, 'incomplete'>): void {
  if (lack !== undefined)
    throw new UiError(
      'UI_UNAVAILABLE',
      `the table would be incomplete. ${lack}`,
      'try again later, or ask for JSON, which names the missing parts',
    );
}

export async function historyReply(site: Site, visit: Visit): Promise<Reply> {
  refuseUnknown(visit.query, ['at', 'environment']);
  const request = overviewRequestOf(site, visit, false);
  const at = timeIn(visit.query, 'at', 'start') ?? request.now.getTime();
  if (at > request.now.getTime())
    throw new UiError(
      'UI_REQUEST',
      'the parameter "at" must be a time in the past',
      `the time of the server is ${request.now.toISOString()}`,
    );
  await requireCurrent(site);
  return { kind: 'json', value: await historyOf(site, new Date(at), request) };
}

function tablesOf(
  { records }: Site,
  overview: Overview,
  request: OverviewRequest,
  query: URLSearchParams,
): Readonly<Record<TableName, () => Table>> {
  const { trend } = overview;
  const owners = (by: Dimension) => () =>
    ownersTable(ownerRowsOf(records, overview, { ...request, by }), { ...request, by, overview });
  return {
    environments: () => environmentsTable(overview.environments, request),
    trend: () => trendTable(trend, request),
    exceptions: () => exceptionsTable(ownedBy(overview.exceptions, ownersIn(query)), request),
    health: () => healthTable(overview.health),
    projects: owners('project'),
    teams: owners('team'),
    groups: owners('group'),
    rules: () => rulesTable(ruleRowsOf(records, request.scope, request.days), request),
  };
}
