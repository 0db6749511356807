// SPDX-License-Identifier: Apache-2.0
// The section of the overview page that shows the environments side by side, with production last. Each column has the changes that
// were approved last, that wait, that are blocked and that run.

import { sum } from '../../../base/numbers.ts';
import {
  durationText,
  emptyPart,
  type Html,
  html,
  linesPart,
  mark,
  type Part,
  plural,
  type SignatureLine,
  section,
  timePart,
} from '../../../reports/html/parts/index.ts';
import type {
  EnvironmentChanges,
  EnvironmentState,
  NamedChange,
  Overview,
} from '../../../reports/summary/summary.ts';
import { approversText, counted, needsText } from '../../../reports/summary/words.ts';
import { stageText } from '../../changes/index.ts';
import { ADDRESSES } from '../../site/index.ts';
import { csvAddress, type OverviewRequest } from '../request.ts';
import { deniedAddress, driftPart, environmentsTable } from '../tables/overview.ts';
import { morePart, sheetPart } from './parts.ts';

/** More environments than this are rows of a table. */
const MOST_COLUMNS = 6;
const MOST_LINES = 8;

export function environmentsPart({ environments, incomplete }: Overview, request: OverviewRequest): Html {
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
  const total = (list: 'running' | 'waiting'): number =>
    sum(environments.map(({ changes }) => changes?.[list].length ?? 0));
  const csv = csvAddress('environments', request);
  const columns = () =>
    html`<div class="ov-places"><div>${environments.map((one) => environmentColumn(one, request, isComplete))}</div></div><p class="csv"><a href="${csv}" download aria-label="Download as CSV: Environments">Download as CSV</a></p>`;
  return section(
    plural(environments.length, 'environment'),
    isComplete
      ? `The records show ${plural(total('running'), 'running change')}. ${total('waiting') === 0 ? 'None waits' : counted(total('waiting'), 'change waits', 'changes wait')} for approval.`
      : 'Not everything could be read, so changes may be missing.',
    environments.length > MOST_COLUMNS ? sheetPart(environmentsTable(environments, request), csv) : columns(),
  );
}

/** One environment. `drift` compares its cluster with the records. If anything could not be read, an empty list says "Unknown". */
function environmentColumn(
  environment: EnvironmentState,
  request: OverviewRequest,
  isComplete: boolean,
): Html {
  const { name, denied, changes, drift } = environment;
  const unknown = html`<p>${mark('error', 'Unknown')}</p>`;
  const none = (text: string): Html => (isComplete ? html`<p class="quiet">${text}</p>` : unknown);
  const denials =
    denied === 0
      ? none('No denials in 7 days')
      : html`<p>${mark('deny', html`<a href="${deniedAddress(name, request)}">${plural(denied, 'denial')} in 7 days</a>`)}</p>`;
  const approved = changes?.lastApproved && linesPart([approvedLine(name, changes.lastApproved)]);
  return html`<div class="ov-place">
<div><h3><a href="${ADDRESSES.deployments(name)}">${name}</a></h3>${drift && html`<p>${driftPart(environment)}</p>`}${denials}</div>
<div><h4>Approved last</h4>${approved ?? none('No change has been approved yet.')}</div>
<div><h4>Waits for approval</h4>${(changes && waitingPart(name, changes, request.now)) ?? none('Nothing waits.')}</div>
<div><h4>Blocked or not applied</h4>${(changes && stalledPart(name, changes)) ?? none('Nothing is held up.')}</div>
<div><h4>Runs now</h4>${(changes && runningPart(name, changes)) ?? none('No checked change is known to run.')}</div>
</div>`;
}

const changeLink = (environment: string, { set, name }: NamedChange): Html =>
  html`<a href="${ADDRESSES.change(environment, set)}">${name}</a>`;

/** The approvers as a signature line. `pen` is the look for a person's signature; approvals from GitLab or GitHub (`forge`) have none. */
function approvedLine(
  environment: string,
  change: NonNullable<EnvironmentChanges['lastApproved']>,
): SignatureLine {
  const note = html`${changeLink(environment, change)}, ${timePart(change.time)}`;
  const isSigned = change.approvers.some(({ how }) => how !== 'forge');
  return { kind: isSigned ? 'pen' : 'done', name: approversText(change) || 'Allowed by the rules', note };
}

function listPart(lines: readonly Part[], more: string): Html | undefined {
  if (lines.length === 0) return undefined;
  const shown = lines.length > MOST_LINES ? lines.slice(0, MOST_LINES - 1) : lines;
  return html`<ul class="ov-list">${shown.map((line) => html`<li>${line}</li>`)}</ul>${shown === lines ? undefined : morePart(more, `See all ${lines.length}`)}`;
}

const waitingPart = (environment: string, { waiting }: EnvironmentChanges, now: Date): Html | undefined =>
  listPart(
    waiting.map(
      (change) =>
        html`${changeLink(environment, change)}${mark('waits', durationText(now.getTime() - Date.parse(change.since)))}<small>for ${needsText(change)}</small>`,
    ),
    ADDRESSES.approvals(),
  );

const stalledPart = (
  environment: string,
  { blocked = [], unapplied = [] }: EnvironmentChanges,
): Html | undefined =>
  listPart(
    [...blocked, ...unapplied].map(
      (change) =>
        html`${changeLink(environment, change)}${blocked.includes(change) ? mark('deny', 'blocked') : mark('waits', 'not applied')}<small>${change.note}</small>`,
    ),
    ADDRESSES.deployments(environment),
  );

/** The name of a change ends with its version. Versions stand at the right, so that the eye can compare environments. */
function runningLine(environment: string, change: NamedChange): Html {
  const [, name = change.name, version] = /^(.+?) (\S+(?: and \d+ more)?)$/s.exec(change.name) ?? [];
  const stage =
    change.stage === 'applied'
      ? undefined
      : html`<small>${change.stage === 'admitted' ? stageText(change.stage) : change.stage}</small>`;
  return html`${changeLink(environment, { ...change, name })}<span class="ov-version">${version}</span>${stage}`;
}

const runningPart = (environment: string, { running }: EnvironmentChanges): Html | undefined =>
  listPart(
    running.map((change) => runningLine(environment, change)),
    ADDRESSES.deployments(environment),
  );
