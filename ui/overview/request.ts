// SPDX-License-Identifier: Apache-2.0
// Reads the query parameters that the overview pages and the reports under `/v1/reports` share.
import { visibleEnvironments } from '../records/index.ts';
import { narrowed, notFound, numberIn, type Site, textIn, type Visit, withQuery } from '../site/index.ts';
import type { FiguresOptions } from './figures/figures.ts';
import { type Days, lastDays, type OverviewOptions } from './summary/options.ts';
import { DEFAULT_DAYS } from './summary/summaries.ts';
import type { LinkOptions } from './tables/cells.ts';

export const SUMMARY_PATH = '/v1/reports/summary';
export const FIGURES_PATH = '/v1/reports/figures';
export const TABLES = [
  'environments',
  'trend',
  'exceptions',
  'health',
  'projects',
  'teams',
  'groups',
  'rules',
] as const;
export type TableName = (typeof TABLES)[number];

const MOST_DAYS = 366;
const [DEFAULT_WEEKS, MOST_WEEKS] = [12, 53];

export interface OverviewRequest extends OverviewOptions, LinkOptions {
  /** The parameter `days`, if it was given. */
  readonly count: number | undefined;
  readonly days: Days;
}

/**
 * Reads `environment` and `days`. `isHurried` lets a page use the previous changes of a large ledger instead of waiting.
 * @throws {UiError} UI_REQUEST, or UI_NOT_FOUND for an environment that is unknown or outside the visitor's scope
 */
export function overviewRequestOf(site: Site, { visitor, query }: Visit, isHurried = true): OverviewRequest {
  const environment = textIn(query, 'environment');
  if (environment !== undefined && !visibleEnvironments(site, visitor.scope).includes(environment))
    throw notFound(`the environment ${JSON.stringify(environment)}`);
  const [now, count] = [site.host.now(), numberIn(query, 'days', { least: 1, most: MOST_DAYS })];
  const { isAdministrator, person } = visitor;
  return {
    scope: narrowed(visitor.scope, environment),
    visible: visitor.scope,
    isAdministrator,
    person,
    now,
    isHurried,
    environment,
    count,
    days: lastDays(now, count ?? DEFAULT_DAYS),
  };
}

/** Reads `environment`, `team` and `weeks`. @throws {UiError} as `overviewRequestOf` does */
export function figuresOptionsOf(site: Site, visit: Visit): FiguresOptions {
  const { environment, now } = overviewRequestOf(site, visit);
  const weeks = numberIn(visit.query, 'weeks', { least: 1, most: MOST_WEEKS }) ?? DEFAULT_WEEKS;
  return { scope: visit.visitor.scope, environment, team: textIn(visit.query, 'team'), weeks, now };
}

export const csvAddress = (
  table: TableName,
  { environment, count }: OverviewRequest,
  more: Parameters<typeof withQuery>[1] = {},
): string => withQuery(SUMMARY_PATH, { table, environment, days: count, ...more, format: 'csv' });
