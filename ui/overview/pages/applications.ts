// SPDX-License-Identifier: Apache-2.0
// The section of the overview that has one row for each application, with its version in each environment and what waits there.

import { sum } from '../../../base/numbers.ts';
import {
  durationText,
  emptyPart,
  fold,
  html,
  mark,
  type Part,
  plural,
  section,
  tableOf,
  tablePart,
} from '../../../reports/html/parts/index.ts';
import type { EnvironmentState, NamedChange, Overview } from '../../../reports/summary/summary.ts';
import { counted, needsText } from '../../../reports/summary/words.ts';
import { ADDRESSES } from '../../site/index.ts';
import { csvAddress, type OverviewRequest } from '../request.ts';
import { environmentsTable } from '../tables/overview.ts';
import { paged, sheetPart } from './parts.ts';

/** More environments than this share one column. */
const MOST_COLUMNS = 6;

/** One version of an application in an environment. `state` is absent for a version that runs as approved. */
interface Version {
  readonly application: string;
  readonly environment: string;
  readonly link: Part;
  readonly state: Part;
}

function versionsIn({ name: environment, changes }: EnvironmentState, now: Date): readonly Version[] {
  const { running = [], waiting = [], blocked = [], unapplied = [] } = changes ?? {};
  const version = ({ name, set }: NamedChange, state: Part): Version => {
    // The name of a change is its application, a space and its version.
    const [application = name, ...rest] = name.split(' ');
    return {
      application,
      environment,
      state,
      link: html`<a href="${ADDRESSES.change(environment, set)}" aria-label="${name} in ${environment}">${rest.join(' ')}</a>`,
    };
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
      ),
    ),
    ...waiting.map((one) =>
      version(
        one,
        html`${mark('waits', `waits ${durationText(now.getTime() - Date.parse(one.since))}`)}<small>for ${needsText(one)}</small>`,
      ),
    ),
    ...blocked.map((one) => version(one, mark('deny', 'blocked'))),
    ...unapplied
      .filter(({ stage }) => stage !== 'applying')
      .map((one) => version(one, mark('waits', 'not applied'))),
  ];
}

export function applicationsPart(
  { environments, incomplete }: Overview,
  request: OverviewRequest,
  query: URLSearchParams,
): Part {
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
  const held = new Set(
    environments.flatMap(({ changes }) =>
      [...(changes?.waiting ?? []), ...(changes?.blocked ?? []), ...(changes?.unapplied ?? [])].map(
        ({ name }) => name.split(' ')[0],
      ),
    ),
  );
  // Applications with a change that is held up come first.
  const all = [
    ...Map.groupBy(
      environments.flatMap((one) => versionsIn(one, request.now)),
      (one) => one.application,
    ),
  ].sort(([a], [b]) => Number(held.has(b)) - Number(held.has(a)) || a.localeCompare(b, 'en'));
  const { rows, next } = paged(all, query, (page) =>
    ADDRESSES.overview({ environment: request.environment, page }),
  );
  const isWide = environments.length > MOST_COLUMNS;
  const cell = (versions: readonly Version[]) => ({
    text: '',
    shown:
      versions.length === 0
        ? isComplete
          ? undefined
          : mark('error', 'Unknown')
        : html`<ul>${versions.map(({ environment, link, state }) => html`<li>${isWide ? `${environment}: ` : ''}${link} ${state}</li>`)}</ul>`,
  });
  const columns = (isWide ? [undefined] : environments).map((place) => ({
    name: place?.name ?? 'Versions',
    cell: ([, versions]: (typeof all)[number]) =>
      cell(versions.filter((one) => isWide || one.environment === place?.name)),
  }));
  const table = tableOf<(typeof all)[number]>(
    'Applications',
    [{ name: 'Application', cell: ([name]) => name }, ...columns],
    rows,
  );
  const waiting = sum(environments.map(({ changes }) => changes?.waiting.length ?? 0));
  const none = isComplete
    ? emptyPart('No checked change is known to run or to wait. Request one:', 'countersign deploy PATH')
    : html`<p>${mark('error', 'Unknown')}</p>`;
  const places = fold(
    html`<span><b>${plural(environments.length, 'environment')}</b>: approvals, denials and drift</span>`,
    sheetPart(environmentsTable(environments, request), csvAddress('environments', request)),
    environments.some(({ drift }) => drift?.state === 'differs'),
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
