// SPDX-License-Identifier: Apache-2.0
// `/ui`, the first page of the web UI: the problems that need attention, then applications, freezes, health, exceptions, trend and teams.
// A part that needs nobody takes one line.
import {
  barsPart,
  dayText,
  emptyPart,
  fold,
  type Html,
  headline,
  html,
  mark,
  type Part,
  plural,
  section,
  tablePart,
} from '../../../reports/html/parts/index.ts';
import type { Attention, Overview, OwnerRow } from '../../../reports/summary/summary.ts';
import { ADDRESSES, type Reply, type Site, type Visit } from '../../site/index.ts';
import { csvAddress, type OverviewRequest, overviewRequestOf } from '../request.ts';
import { ownerRowsOf } from '../summary/organisation.ts';
import type { Overviews } from '../summary/summaries.ts';
import { MARKS } from '../tables/cells.ts';
import { exceptionsTable } from '../tables/exceptions.ts';
import { ownersTable } from '../tables/organisation.ts';
import { healthTable, trendTable } from '../tables/overview.ts';
import { applicationsPart } from './applications.ts';
import { exceptionsText, noExceptionsPart } from './exceptions.ts';
import { freezesPart } from './freezes.ts';
import { deniedText, healthText } from './organisation.ts';
import { morePart, narrowedPart, sheetPart, viewsPart } from './parts.ts';

const [MOST_ATTENTION, MOST_EXCEPTIONS, MOST_TEAMS] = [5, 5, 8];

export async function overviewPage(site: Site, summaries: Overviews, visit: Visit): Promise<Reply> {
  const request = overviewRequestOf(site, visit);
  const overview = await summaries.overview(request);
  const teams = ownerRowsOf(site.records, overview, { ...request, by: 'team' });
  const main = [
    headline({
      above: narrowedPart(request, ADDRESSES.overview()),
      title: overview.headline,
      lead: leadOf(overview),
      below: [attentionPart(overview), viewsPart('overview', request)],
    }),
    applicationsPart(overview, request, visit.query, site.found()?.project),
    freezesPart(overview),
    healthPart(overview, request),
    exceptionsPart(overview, request),
    trendPart(overview, request, site.found()?.project.server !== undefined),
    teamsPart(teams, overview, request),
  ];
  return { kind: 'page', title: 'Overview', current: 'overview', main, isLive: true };
}

const linePart = ({ state, text, href }: Attention): Html =>
  mark(MARKS[state], html`<a href="${href}">${text}</a>`);

function leadOf({ attention: [first], hasDecisions, environments }: Overview): Part {
  if (first !== undefined) return linePart(first);
  if (environments.some(({ changes }) => changes?.waiting.length))
    return 'No change is blocked. Those that wait need only time.';
  return hasDecisions
    ? 'No change waits or is blocked, and no exception ends within 7 days.'
    : 'Each recorded check and each admission appears here within seconds.';
}

/** The further items that need attention. */
function attentionPart({ attention }: Overview): Part {
  const lines = attention.slice(1).map(linePart);
  const [shown, rest] = [lines.slice(0, MOST_ATTENTION), lines.slice(MOST_ATTENTION)];
  const list = (items: readonly Html[]): Html =>
    html`<ul>${items.map((item) => html`<li>${item}</li>`)}</ul>`;
  return shown.length === 0
    ? undefined
    : html`<div class="ov-attention">${list(shown)}${rest.length === 0 ? undefined : fold(`${rest.length} more`, list(rest))}</div>`;
}

function trendPart(
  { trend, hasDecisions, incomplete }: Overview,
  request: OverviewRequest,
  hasServer: boolean,
): Html {
  if (!hasDecisions && incomplete.length === 0)
    return section(
      'No decisions yet',
      'Denials and waivers are charted here by day, and later by week.',
      hasServer
        ? emptyPart('Ask for the first change:', 'countersign deploy PATH…')
        : emptyPart(
            'Record a check, or send admissions to this server:',
            'countersign check . --env NAME --record record.json --key KEY',
          ),
    );
  const { unit, periods, finding, text } = trend;
  const bars = periods.map(({ from, denied, waived }) => ({
    label: dayText(new Date(from)),
    denials: denied,
    waivers: waived,
  }));
  const legend = html`<p class="ov-legend">${mark('deny', 'Denied')}${mark('waived', 'With a waiver, exemption or break-glass')}<span class="quiet">by ${unit} in UTC; the last ${unit} is still running</span></p>`;
  const chart = barsPart(
    bars,
    `Denials and waivers by ${unit}. ${finding}. The table below has the numbers.`,
  );
  const table = fold(
    'The same as a table',
    tablePart(trendTable(trend, request), csvAddress('trend', request)),
  );
  return section(finding, text, html`<div class="ov-trend">${legend}${chart}${table}</div>`);
}

function exceptionsPart(overview: Overview, request: OverviewRequest): Html {
  const { exceptions } = overview;
  if (exceptions.length === 0 && overview.incomplete.length === 0)
    return html`<p class="ov-line">${mark('allow', 'No waiver, exemption or break-glass is open.')}</p>`;
  if (exceptions.length === 0)
    return section(
      'Exceptions',
      'Waivers, exemptions and break-glass are listed here while they last.',
      noExceptionsPart(overview),
    );
  const more =
    exceptions.length > MOST_EXCEPTIONS
      ? morePart(ADDRESSES.exceptions({ environment: request.environment }), `See all ${exceptions.length}`)
      : undefined;
  return section(
    plural(exceptions.length, 'open exception'),
    [exceptionsText(exceptions, request.now), more],
    sheetPart(
      exceptionsTable(exceptions.slice(0, MOST_EXCEPTIONS), request),
      csvAddress('exceptions', request),
    ),
  );
}

function healthPart({ health }: Overview, request: OverviewRequest): Html {
  const good = health.checks.filter(({ state }) => state === 'good').length;
  const sentence = `This covers the webhook, its ledger and its certificates. ${good} of ${plural(health.checks.length, 'part')} ${good === 1 ? 'is' : 'are'} known to work.${request.isAdministrator ? '' : ' Administrators see the details.'}`;
  const table = (checks: Overview['health']['checks']): Html =>
    sheetPart(healthTable({ ...health, checks }), csvAddress('health', request));
  const [well = [], others = []] = [true, false].map((isGood) =>
    health.checks.filter(({ state }) => (state === 'good') === isGood),
  );
  const line = (text: string): Html => fold(html`<span>${mark('allow', text)}</span>`, table(well));
  return others.length === 0 && good > 0
    ? html`<div id="health" class="ov-line">${line(`${healthText(health)}.`)}</div>`
    : html`<div id="health">${section(healthText(health), sentence, [table(others), good === 0 ? undefined : line(`${well.map(({ part }) => part).join(', ')}: good`)])}</div>`;
}

function teamsPart(teams: readonly OwnerRow[], overview: Overview, request: OverviewRequest): Part {
  if (teams.length === 0) return undefined;
  const { environment, count: days } = request;
  return section(
    'Teams',
    [
      overview.incomplete.length === 0
        ? `${deniedText(teams, 'team', request)}.`
        : 'The numbers may be too low.',
      morePart(ADDRESSES.organisation({ environment, days }), 'See all projects'),
      morePart(ADDRESSES.organisation({ by: 'team', environment, days }), 'See all teams'),
    ],
    sheetPart(
      ownersTable(teams.slice(0, MOST_TEAMS), { ...request, by: 'team', overview }),
      csvAddress('teams', request),
    ),
  );
}
