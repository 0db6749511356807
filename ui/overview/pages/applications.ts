// SPDX-License-Identifier: Apache-2.0
// The section of the overview that has one row for each application, with its version in each environment, and what waits or soaks
// for it. The environments of all teams share the columns.

import { sum } from '../../../base/numbers.ts';
import { allEnvironments, teamOf } from '../../../engine/config/environments.ts';
import type { Project } from '../../../engine/config/project.ts';
import {
  durationText,
  emptyPart,
  fold,
  type Html,
  html,
  mark,
  type Part,
  plural,
  section,
  tableOf,
  tablePart,
  timePart,
} from '../../../reports/html/parts/index.ts';
import {
  type NextVersion,
  soakText,
  splitName,
  urgencyOf,
  wayName,
  withinTeam,
} from '../../../reports/summary/process.ts';
import type {
  EnvironmentState,
  NamedChange,
  Overview,
  WaitingChange,
} from '../../../reports/summary/summary.ts';
import { counted, lacksApproval, needsText } from '../../../reports/summary/words.ts';
import { orderOf } from '../../../reports/tiers.ts';
import { ADDRESSES } from '../../site/index.ts';
import { csvAddress, type OverviewRequest } from '../request.ts';
import { environmentsTable } from '../tables/overview.ts';
import { paged, sheetPart } from './parts.ts';

/** More places than this share one column. A place is the name of an environment within its team, such as `staging`. */
const MOST_COLUMNS = 6;
/** The table of environments has this many rows on the page. Its CSV file has all. */
const MOST_ENVIRONMENTS = 50;
/** Drift unfolds that table only up to this length. */
const MOST_UNFOLDED = 12;

/** One version of an application in an environment. `state` is absent for a version that runs as approved. */
interface Version {
  /** The name of the application, with its team. */
  readonly application: string;
  readonly environment: string;
  readonly link: Part;
  readonly state: Part;
  /** Applications are listed by this number: 0 for a version that runs, 3 for a held change, and else as `urgencyOf` says. */
  readonly urgency: number;
}

const placeOf = (environment: string): string => withinTeam(environment, teamOf({ name: environment }));

function soakPart(next: NextVersion, environment: string, now: Date): Html {
  const text = soakText(next, now, teamOf({ name: environment }));
  return html`<small>${next.soak === 'finished' || next.soak === 'running' ? text : mark('warn', text)}</small>`;
}

function versionsIn(
  { name: environment, changes }: EnvironmentState,
  soaks: ReadonlyMap<string, NextVersion>,
  now: Date,
): readonly Version[] {
  const { running = [], waiting = [], blocked = [], unapplied = [] } = changes ?? {};
  const version = ({ name, set }: NamedChange, state: Part, urgency = 3): Version => ({
    application: wayName(teamOf({ name: environment }), splitName(name)[0]),
    ...{ environment, state, urgency },
    link: html`<a href="${ADDRESSES.change(environment, set)}" aria-label="${name} in ${environment}">${splitName(name)[1]}</a>`,
  });
  const waitPart = (one: WaitingChange): Part => {
    const next = soaks.get(`${environment} ${one.set}`);
    return [
      mark('waits', `waits ${durationText(now.getTime() - Date.parse(one.since))}`),
      html`<small>for ${needsText(one)}${one.notBefore === undefined ? undefined : html`; not before ${timePart(one.notBefore)}`}</small>`,
      next === undefined || next.soak === 'finished' ? undefined : soakPart(next, environment, now),
    ];
  };
  return [
    ...running.map((one) =>
      version(
        one,
        one.stage === 'applied'
          ? undefined
          : one.stage === 'admitted'
            ? html`<span class="quiet">not confirmed</span>`
            : mark('warn', one.stage),
        0,
      ),
    ),
    ...waiting.map((one) => version(one, waitPart(one))),
    ...blocked.map((one) => version(one, mark('deny', 'blocked'))),
    ...unapplied
      .filter(({ stage }) => stage !== 'applying')
      .map((one) => version(one, mark('waits', 'not applied'))),
  ];
}

/** The changes of the environments, and what only the ways know: versions in other environments, and those that are not requested yet. */
function versionsOf({ environments, ways = [] }: Overview, now: Date): readonly Version[] {
  const steps = ways.flatMap(({ team, application, steps: own }) =>
    own.map((step) => ({ ...step, application: wayName(team, application) })),
  );
  const soaks = new Map(
    steps.flatMap(({ environment, next }) => (next ? [[`${environment} ${next.set}`, next] as const] : [])),
  );
  const shown = new Map(environments.map(({ name, changes }) => [name, changes]));
  const further = steps.flatMap(({ application, environment, cluster, runs, next }): readonly Version[] => {
    const place = { application, environment };
    const { waiting = [], blocked = [], unapplied = [] } = shown.get(environment) ?? {};
    const isRequested = [...waiting, ...blocked, ...unapplied].some(({ name }) => name === next?.name);
    const where = cluster === undefined ? undefined : html`<span class="quiet">in cluster ${cluster}</span>`;
    return [
      ...(runs === undefined || shown.has(environment)
        ? []
        : [{ ...place, link: html`<span>${splitName(runs.name)[1]}</span>`, state: where, urgency: 0 }]),
      ...(next === undefined || isRequested
        ? []
        : [
            {
              ...place,
              link: html`<span class="quiet">next: ${splitName(next.name)[1]}</span>`,
              state: soakPart(next, environment, now),
              urgency: urgencyOf(next),
            },
          ]),
    ];
  });
  return [...environments.flatMap((one) => versionsIn(one, soaks, now)), ...further];
}

export function applicationsPart(
  overview: Overview,
  request: OverviewRequest,
  query: URLSearchParams,
  project: Project | undefined,
): Part {
  const { environments, incomplete } = overview;
  if (environments.length === 0)
    return section(
      'No environments',
      'Environments stand here side by side, from the first to production.',
      request.scope === 'all'
        ? emptyPart(
            'A Project declares the environments. This command writes one for a repository:',
            'countersign init',
          )
        : emptyPart('Ask an administrator for access to an environment.'),
    );
  const isComplete = incomplete.length === 0;
  const mostUrgent = (versions: readonly Version[]): number =>
    Math.max(...versions.map(({ urgency }) => urgency));
  // Applications with a version that is on its way come first.
  const all = [...Map.groupBy(versionsOf(overview, request.now), (one) => one.application)].sort(
    ([a, first], [b, second]) => mostUrgent(second) - mostUrgent(first) || a.localeCompare(b, 'en'),
  );
  const { rows, next } = paged(all, query, (page) =>
    ADDRESSES.overview({ environment: request.environment, page }),
  );
  const order = orderOf(project ? allEnvironments(project) : []);
  const inOrder = (a: Pick<Version, 'environment'>, b: Pick<Version, 'environment'>): number =>
    order(a.environment) - order(b.environment);
  const named = [
    ...environments.map(({ name }) => ({ environment: name })),
    ...rows.flatMap(([, versions]) => versions),
  ];
  const names = [...new Set(named.sort(inOrder).map(({ environment }) => placeOf(environment)))];
  const isWide = names.length > MOST_COLUMNS;
  const cell = (versions: readonly Version[]) => ({
    text: '',
    shown:
      versions.length === 0
        ? isComplete
          ? undefined
          : mark('error', 'Unknown')
        : html`<ul>${versions.toSorted(inOrder).map(({ environment, link, state }) => html`<li>${isWide ? `${placeOf(environment)}: ` : ''}${link} ${state}</li>`)}</ul>`,
  });
  const columns = (isWide ? [undefined] : names).map((place) => ({
    name: place ?? 'Versions',
    cell: ([, versions]: (typeof all)[number]) =>
      cell(versions.filter((one) => isWide || placeOf(one.environment) === place)),
  }));
  const table = tableOf<(typeof all)[number]>(
    'Applications',
    [{ name: 'Application', cell: ([name]) => name }, ...columns],
    rows,
  );
  const waiting = sum(environments.map(({ changes }) => changes?.waiting.filter(lacksApproval).length ?? 0));
  const none = isComplete
    ? emptyPart('No checked change is known to run or to wait. Request one:', 'countersign deploy PATH')
    : html`<p>${mark('error', 'Unknown')}</p>`;
  const listed =
    environments.length <= MOST_ENVIRONMENTS
      ? environments
      : environments
          .toReversed()
          .sort((a, b) => Number(b.drift?.state === 'differs') - Number(a.drift?.state === 'differs'))
          .slice(0, MOST_ENVIRONMENTS);
  const places = fold(
    html`<span><b>${plural(environments.length, 'environment')}</b>: approvals, denials and drift</span>`,
    [
      listed === environments
        ? undefined
        : html`<p class="quiet">These are ${MOST_ENVIRONMENTS} of them, with drift and production first. The CSV file has all.</p>`,
      sheetPart(environmentsTable(listed, request), csvAddress('environments', request)),
    ],
    environments.length <= MOST_UNFOLDED && environments.some(({ drift }) => drift?.state === 'differs'),
  );
  return [
    section(
      isComplete ? plural(all.length, 'application') : 'Applications',
      isComplete
        ? `The version that runs in each environment. ${waiting === 0 ? 'No change waits' : counted(waiting, 'change waits', 'changes wait')} for approval.`
        : 'Not everything could be read, so changes may be missing.',
      html`<div class="ov-versions">${all.length === 0 ? none : tablePart(table)}${next}</div>`,
    ),
    html`<div class="ov-line">${places}</div>`,
  ];
}
