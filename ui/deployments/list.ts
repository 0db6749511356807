// SPDX-License-Identifier: Apache-2.0
// `/ui/deployments`: the latest changes of all environments, or of one. A change is one set of objects in one environment. The page of one
// environment also shows its cluster, its running changes and the change bundles that the webhook refuses.

import { waitAtMost } from '../../base/async.ts';
import { shellWord } from '../../base/escape/shell.ts';
import {
  capitalised,
  emptyPart,
  filterForm,
  headline,
  html,
  inputField,
  olderPart,
  type Part,
  plural,
  section,
  selectField,
  shortDigest,
  tableOf,
  tablePart,
  tabsPart,
  timePart,
} from '../../reports/html/parts/index.ts';
import { imageText, isBlocked, SMALL_LEDGER, STAGES, stageMark, stageText } from '../changes/index.ts';
import { clusterViewOf } from '../cluster/index.ts';
import { visibleEnvironments } from '../records/index.ts';
import {
  ADDRESSES,
  type Change,
  type PublishedSet,
  type Reply,
  type Site,
  type Visit,
  withQuery,
} from '../site/index.ts';
import { changesCsv } from './api.ts';
import { alarmPart, clusterSections } from './cluster.ts';
import { driftAlarm } from './drift.ts';
import { type ChangesQuery, changesQuery, requireEnvironment, whyIncomplete } from './query.ts';
import { ablePart, changeLink, changesTable } from './table.ts';

interface DeploymentListContext {
  readonly site: Site;
  readonly visit: Visit;
  readonly environment: string | undefined;
  readonly query: ChangesQuery;
  readonly changes: readonly Change[];
  readonly next: string | undefined;
}

const MOST_RUNNING = 15;
const MOST_REFUSED = 10;
const PATIENCE_MS = 250;

function addressOf(
  { environment, query: { project, stage }, visit }: DeploymentListContext,
  more: Parameters<typeof withQuery>[1],
): string {
  const limit = visit.query.get('limit') ?? undefined;
  return withQuery(ADDRESSES.deployments(environment), { project, stage, limit, ...more });
}

export async function deploymentsPage(site: Site, visit: Visit): Promise<Reply> {
  const named = visit.params['environment'];
  const environment = named === undefined ? undefined : requireEnvironment(site, visit, named);
  // The page of an environment has further sections below the list.
  const query = changesQuery(visit, environment, visit.wantsCsv ? 500 : environment === undefined ? 25 : 10);
  // Only the unfiltered first page of one environment gets those sections.
  const isWhole =
    environment !== undefined &&
    !visit.wantsCsv &&
    (query.project ?? query.stage ?? query.before) === undefined;
  const [{ changes, next }, view] = await Promise.all([
    site.changes.list(query),
    isWhole ? clusterViewOf(site, environment) : undefined,
  ]);
  const listing: DeploymentListContext = { site, visit, environment, query, changes, next };
  if (visit.wantsCsv)
    return changesCsv(site, visit, changes, next && addressOf(listing, { before: next, format: 'csv' }));
  const own =
    environment === undefined || view === undefined
      ? undefined
      : [
          refusedSection(await site.changes.refused(environment)),
          clusterSections(view, environment, visit.visitor),
          runningSection(await runningSoon(site, environment), listing),
        ];
  const [top, alarm] = [await topOf(listing), view && environment && alarmPart(view, environment)];
  const drift = isWhole ? await driftAlarm(site, environment) : undefined;
  const title = environment === undefined ? 'Deployments' : `Deployments in ${environment}`;
  return {
    kind: 'page',
    title,
    current: 'deployments',
    isLive: true,
    main: [headline({ ...top, lead: [top.lead, drift, alarm] }), changesSection(listing), own],
  };
}

/** The heading. It reports the first of these: an incomplete index, changes that wait, a blocked change, the latest change. */
async function topOf(listing: DeploymentListContext): Promise<Parameters<typeof headline>[0]> {
  const { site, visit, environment, query, changes } = listing;
  const { project, stage } = query;
  const waiting = (await site.changes.waiting(query.scope)).filter(
    (one) => (project ?? one.project) === one.project,
  );
  const tabs = [undefined, ...visibleEnvironments(site, visit.visitor.scope)].map((name) => ({
    text: name ?? 'All environments',
    href: withQuery(ADDRESSES.deployments(name), { project, stage }),
    isCurrent: name === environment,
  }));
  const top = {
    above: ['Deployments', project && ` of ${project}`, environment && ` in ${environment}`],
    below: tabsPart('Environments', tabs),
  };
  const gap = whyIncomplete(site);
  if (gap !== undefined)
    return { ...top, title: 'The list of changes is incomplete', lead: `${capitalised(gap)}.` };
  const about = (one: Change): Part =>
    html`${changeLink(one)}${environment === undefined ? ` in ${one.environment}` : ''}`;
  const [oldest] = waiting;
  const isNewest = (stage ?? query.before) === undefined;
  if (oldest !== undefined) {
    const all = html` <a href="${addressOf(listing, { stage: 'waiting' })}">Show all that wait.</a>`;
    const other = isNewest ? changes.find((one) => isBlocked(one) && one.stage !== 'waiting') : undefined;
    const lead = html`${about(oldest)} has waited since ${timePart(oldest.since)}. ${oldest.note}${ablePart(oldest, visit.visitor)}${waiting.length > 1 ? all : undefined}${other && html` ${about(other)} is blocked too.`}`;
    return {
      ...top,
      title: `${plural(waiting.length, 'change')} ${waiting.length === 1 ? 'waits' : 'wait'}${waiting.every(({ approvals }) => approvals.state === 'waiting') ? ' for approval' : ''}`,
      lead,
    };
  }
  const shown = isNewest ? (changes.find(isBlocked) ?? changes[0]) : undefined;
  if (shown === undefined)
    return {
      ...top,
      title: 'No change waits for approval',
      lead: 'A change is one set of objects in one environment, from its first check to its end.',
    };
  const title = isBlocked(shown) ? `${shown.name} is blocked` : 'No change waits for approval';
  return {
    ...top,
    title,
    lead: html`${isBlocked(shown) ? '' : 'The latest change is '}${about(shown)}. ${shown.note}`,
  };
}

function changesSection(listing: DeploymentListContext): Part {
  const { visit, environment, query, changes, next } = listing;
  const stages = STAGES.map((stage) => [stage, stageText(stage)] as const);
  const filter = filterForm(ADDRESSES.deployments(environment), [
    inputField({ name: 'project', label: 'Project', value: query.project }),
    selectField({ name: 'stage', label: 'Stage', value: query.stage }, [['', 'any'], ...stages]),
  ]);
  const csv = addressOf(listing, { before: query.before, format: 'csv' });
  const table =
    changes.length === 0
      ? emptyOf(listing)
      : tablePart(changesTable(changes, visit.visitor, environment === undefined), csv);
  const older = olderPart(next && addressOf(listing, { before: next }), 'Older changes');
  return section(
    query.before === undefined ? 'Latest changes' : 'Older changes',
    'The change with the latest check comes first.',
    html`<div class="stack deploy-changes">${filter}<div>${table}${older}</div></div>`,
  );
}

function emptyOf({ site, environment, query, next }: DeploymentListContext): Part {
  if (whyIncomplete(site) !== undefined)
    return emptyPart('No change was found in the records that have been read.');
  if (next !== undefined)
    return emptyPart(
      'None of the checks that this page has looked at matches. Go on with the older changes.',
    );
  if ((query.project ?? query.stage ?? query.before) !== undefined)
    return emptyPart(
      html`No change matches. A project needs its whole name, such as <code>shop/web</code>. <a href="${ADDRESSES.deployments(environment)}">Show all changes.</a>`,
    );
  return emptyPart(
    'No check has reached this ledger yet. Let a pipeline ask this server:',
    `countersign check deploy --env ${shellWord(environment ?? 'NAME')} --server URL --record record.json`,
  );
}

/**
 * The running changes. Undefined if reading them takes long, as after a start with a large ledger; a live page then reloads when it ends.
 */
async function runningSoon(site: Site, environment: string): Promise<readonly Change[] | undefined> {
  const reading = site.changes.running(environment);
  if (site.records.progress().total < SMALL_LEDGER) return reading;
  const running = await waitAtMost(reading, PATIENCE_MS);
  const announce = (): void => site.updates.announce('records');
  if (running === undefined) reading.then(announce, announce);
  return running;
}

function runningSection(running: readonly Change[] | undefined, listing: DeploymentListContext): Part {
  if (running === undefined)
    return section(
      'Changes that run',
      'One for each application.',
      emptyPart('They are still being read. Load this page again in a moment.'),
    );
  if (running.length === 0) return undefined;
  const appliedAt = ({ way }: Change) => way.find(({ step }) => step === 'applied')?.time;
  const images = ({ images }: Change): Part => [
    images.slice(0, 3).map((image) => html`<div><code>${imageText(image)}</code></div>`),
    images.length > 3 ? html`<small>and ${images.length - 3} more</small>` : undefined,
  ];
  const since = (time: string | undefined): Part => time && html`<small>${timePart(time)}</small>`;
  const table = tableOf<Change>(
    'Changes that run',
    [
      { name: 'Change', cell: (one) => ({ text: one.name, shown: changeLink(one) }) },
      {
        name: 'Stage',
        cell: (one) => ({ text: one.stage, shown: [stageMark(one.stage), since(appliedAt(one))] }),
      },
      { name: 'Images', cell: (one) => ({ text: '', shown: images(one) }) },
    ],
    running.slice(0, MOST_RUNNING),
  );
  const more = running.length > MOST_RUNNING ? addressOf(listing, { stage: 'applied' }) : undefined;
  return section(
    `${plural(running.length, 'change')} ${running.length === 1 ? 'runs' : 'run'}`,
    'One for each application, according to the records of the webhook.',
    [tablePart(table), olderPart(more, 'All applied changes')],
  );
}

function refusedSection(bundles: readonly PublishedSet[]): Part {
  if (bundles.length === 0) return undefined;
  const table = tableOf<PublishedSet>(
    'Refused change bundles',
    [
      {
        name: 'Claimed set',
        cell: ({ digest, time }) => ({
          text: digest,
          shown: html`<code>${shortDigest(digest)}</code><small>${timePart(time)}</small>`,
        }),
      },
      { name: 'Reason', cell: ({ refusal }) => capitalised(refusal?.message ?? '') },
      { name: 'Next step', cell: ({ refusal }) => capitalised(refusal?.remedy ?? '') },
    ],
    bundles.slice(0, MOST_REFUSED),
  );
  const cut = bundles.length > MOST_REFUSED ? ` The newest ${MOST_REFUSED} are shown.` : '';
  return section(
    `The webhook refuses ${plural(bundles.length, 'change bundle')}`,
    `A refused change bundle approves nothing.${cut}`,
    tablePart(table),
  );
}
