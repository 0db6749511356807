// SPDX-License-Identifier: Apache-2.0
// `/ui/organisation`: denials, waiting changes and exceptions by project, team or group.

import { sum } from '../../../base/numbers.ts';
import {
  capitalised,
  emptyPart,
  type Html,
  headline,
  html,
  type Link,
  mark,
  plural,
  section,
  tabsPart,
} from '../../../reports/html/parts/index.ts';
import {
  DIMENSIONS,
  type Dimension,
  type Health,
  type OwnerRow,
  type RuleRow,
} from '../../../reports/summary/summary.ts';
import { ADDRESSES, choiceIn, type Reply, type Site, type Visit } from '../../site/index.ts';
import { csvAddress, type OverviewRequest, overviewRequestOf } from '../request.ts';
import { byName, ownerRowsOf, ruleRowsOf } from '../summary/organisation.ts';
import { DEFAULT_DAYS, type Overviews } from '../summary/summaries.ts';
import { MARKS } from '../tables/cells.ts';
import { ownersTable, rulesTable } from '../tables/organisation.ts';
import { incompletePart, morePart, narrowedPart, paged, sheetPart, viewsPart } from './parts.ts';

const SORTS = ['denied', 'waiting', 'exceptions', 'decisions', 'name'] as const;
const PERIODS = [7, DEFAULT_DAYS, 90];
const MOST_RULES = 5;

const HEALTH: Readonly<Record<Health['state'], string>> = {
  good: 'The webhook is healthy',
  warning: 'The webhook needs attention',
  failing: 'The webhook has a fault',
  unknown: 'The health of the webhook is unknown',
};

export const healthText = ({ state, checks }: Health): string =>
  state === 'unknown' && checks.some((check) => check.state === 'good')
    ? 'The webhook shows no fault, but a part is unknown'
    : HEALTH[state];

/** A sentence such as `12 of 200 projects had denials in 30 days`. */
export function deniedText(
  rows: readonly OwnerRow[],
  by: Dimension,
  { count = DEFAULT_DAYS }: OverviewRequest,
): string {
  const named = rows.filter(({ name }) => name !== undefined);
  const denied = named.filter((row) => row.denied > 0).length;
  if (named.length === 0) return `No decision of the last ${plural(count, 'day')} names a ${by}`;
  return `${denied.toLocaleString('en-US')} of ${plural(named.length, by)} had denials in ${plural(count, 'day')}`;
}

export async function organisationPage(site: Site, summaries: Overviews, visit: Visit): Promise<Reply> {
  const request = overviewRequestOf(site, visit);
  const [by = 'project', sort = 'denied'] = [
    choiceIn(visit.query, 'by', DIMENSIONS),
    choiceIn(visit.query, 'sort', SORTS),
  ];
  const overview = await summaries.overview(request);
  const { environment, count: days = DEFAULT_DAYS } = request;
  const address = (changes: object): string =>
    ADDRESSES.organisation({ by, sort, days, environment, ...changes });
  const owners = ownerRowsOf(site.records, overview, { ...request, by }).toSorted(
    sort === 'name' ? byName : (a, b) => b[sort] - a[sort],
  );
  const { rows, next } = paged(owners, visit.query, (page) => address({ page }));
  const total = (column: 'denied' | 'decisions'): number => sum(owners.map((row) => row[column]));
  const choices = <Value extends string | number>(
    label: string,
    name: string,
    values: readonly Value[],
    current: Value,
    text: (value: Value) => string,
  ): Html =>
    html`<div><b>${label}</b>${tabsPart(
      label,
      values.map(
        (value): Link => ({
          text: text(value),
          href: address({ [name]: value }),
          isCurrent: value === current,
        }),
      ),
    )}</div>`;
  const health = mark(
    MARKS[overview.health.state],
    html`<a href="${ADDRESSES.overview({ environment })}#health">${healthText(overview.health)}</a>`,
  );
  const isWhole = overview.incomplete.length === 0;
  const main = [
    headline({
      above: narrowedPart(request, address({ environment: undefined })),
      title: isWhole ? deniedText(owners, by, request) : `Denials by ${by}, as far as they are known`,
      lead: html`${isWhole ? 'The records have' : 'The records read so far have'} ${plural(total('denied'), 'denial')} among ${plural(total('decisions'), 'decision')}. ${health}${incompletePart(overview)}`,
      below: viewsPart('organisation', request),
    }),
    rulesPart(ruleRowsOf(site.records, request.scope, request.days), total('denied'), request),
    section(`${capitalised(by)}s`, MEANINGS[by], [
      html`<div class="ov-sort">${choices('Show', 'by', DIMENSIONS, by, (one) => `${one}s`)}${choices('Last', 'days', PERIODS, days, (one) => `${one} days`)}${choices('Sort by', 'sort', SORTS, sort, String)}</div>`,
      rows.length === 0
        ? emptyPart(
            'No decision was found in these days. Choose a longer time, or record a check:',
            'countersign check . --application NAME --env NAME --record record.json --key KEY',
          )
        : sheetPart(ownersTable(rows, { ...request, by, overview }), csvAddress(`${by}s`, request)),
      next,
    ]),
  ];
  return { kind: 'page', title: `${capitalised(by)}s`, current: 'overview', main, isLive: true };
}

const MEANINGS: Readonly<Record<Dimension, string>> = {
  project:
    'A project is the repository of a job, or else the application that a check names. Admissions have none.',
  team: 'A team is the part before the slash in the name of an environment. Otherwise it is the label “team” of the objects, or else their namespace.',
  group: 'A group owns the repository of a job. Without a job, it is the first group of the requester.',
};

function rulesPart(rules: readonly RuleRow[], denials: number, request: OverviewRequest): Html | undefined {
  const [first] = rules;
  if (first === undefined || first.denied === 0) return undefined;
  return section(
    `${plural(rules.filter(({ denied }) => denied > 0).length, 'rule')} caused denials`,
    [
      html`<code>${first.id}</code> is behind ${first.denied.toLocaleString('en-US')} of ${plural(denials, 'denial')}.`,
      rules.length > MOST_RULES ? morePart(ADDRESSES.policies(), 'See all rules') : undefined,
    ],
    sheetPart(rulesTable(rules.slice(0, MOST_RULES), request, denials), csvAddress('rules', request)),
  );
}
