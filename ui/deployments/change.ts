// SPDX-License-Identifier: Apache-2.0
// The web UI's page of one change, which is one set of objects in one environment: its stage, its signatures, its history, its workloads
// and its checks. `way` is the history, as a list of steps. A change is "released" once a signed check allows it.
import {
  capitalised,
  headline,
  html,
  linesPart,
  mark,
  type Part,
  plural,
  type SignatureLine,
  section,
  tableOf,
  tablePart,
  timePart,
} from '../../reports/html/parts/index.ts';
import { requesterText, stageMark, stageText } from '../changes/index.ts';
import { clusterViewOf } from '../cluster/index.ts';
import { approvalLines } from '../people/index.ts';
import {
  ADDRESSES,
  type Change,
  type ChangeDetail,
  type ChangeStep,
  type IndexedRecord,
  notFound,
  type Reply,
  type Site,
  type Visit,
  withQuery,
} from '../site/index.ts';
import { blockedSections } from './blocked.ts';
import { contentSections } from './content.ts';
import { changeDriftSection } from './drift.ts';
import { workloadsTable } from './live.ts';
import { requireEnvironment, whyIncomplete } from './query.ts';
import { ablePart, changeLink } from './table.ts';

const MOST_CHECKS = 10;
const MOST_WORKLOADS = 25;

export async function changePage(site: Site, visit: Visit): Promise<Reply> {
  const environment = requireEnvironment(site, visit, visit.params['environment']);
  const set = visit.params['set'] ?? '';
  const change = /^[0-9a-f]{64}$/.test(set) ? await site.changes.find(environment, set) : undefined;
  const detail = change && (await site.changes.detailOf(change));
  if (change === undefined || detail === undefined) throw notFound('the change', whyIncomplete(site));
  const next =
    change.successor === undefined ? undefined : await site.changes.find(environment, change.successor);
  const { project } = change;
  const above = [
    html`<a href="${ADDRESSES.deployments(environment)}">Deployments in ${environment}</a>`,
    project &&
      html` · <a href="${withQuery(ADDRESSES.deployments(), { project })}">${project} in all environments</a>`,
  ];
  const top = headline({
    above,
    title: titleOf(change),
    lead: [
      change.note,
      ablePart(change, visit.visitor),
      next && html` It was replaced by ${changeLink(next)}.`,
    ],
    below: linesPart(linesOf(change, detail, visit)),
  });
  const main = [
    top,
    blockedSections(site, change, detail),
    await changeDriftSection(site, change),
    historySection(change),
    await workloadsSection(site, change, detail),
    contentSections(change, detail, visit),
    checksSection(site, change),
  ];
  return {
    kind: 'page',
    title: `${change.name} in ${environment}`,
    current: 'deployments',
    isLive: true,
    main,
  };
}

const TITLES: Readonly<Partial<Record<Change['stage'], string>>> = {
  waiting: 'waits for approval',
  approved: 'needs a new check',
  expired: 'has expired',
  applying: 'is being applied',
  admitted: 'is admitted, not confirmed,',
  applied: 'is applied',
  released: 'is released',
  unverified: 'has no trusted release',
  refused: 'is refused by the webhook',
};

const titleOf = ({ name, stage, environment }: Change): string =>
  `${name} ${TITLES[stage] ?? `was ${stageText(stage)}`} in ${environment}`;

const when = (time: string | undefined): Part => time && html`, ${timePart(time)}`;

/** One line each, as on a paper form, for the requester, the approvers, the record and the webhook. An `open` line is still unsigned. */
function linesOf(
  change: Change,
  { decision }: ChangeDetail,
  { visitor }: Visit,
): readonly (SignatureLine | undefined)[] {
  const { requester, since, stage, way, approvals } = change;
  const [released, applied] = (['released', 'applied'] as const).map((name) =>
    way.find(({ step }) => step === name),
  );
  const isClaimed = decision.requester?.how === 'flag';
  const isOpen = stage === 'waiting';
  // Only a waiting change shows unsigned approval lines. Others keep the signed (`pen`) and imported (`done`) ones; `{}` is no visitor.
  const signed = approvalLines(approvals, isOpen ? visitor : {}).filter(
    ({ kind }) => isOpen || kind === 'pen' || kind === 'done',
  );
  return [
    requester === undefined
      ? { kind: 'open', name: 'Not named', note: html`Requested${when(since)}` }
      : {
          name: requesterText(requester),
          note: html`Requested${isClaimed ? ' (name not proved)' : ''}${when(since)}`,
        },
    ...signed,
    released === undefined
      ? {
          kind: 'open',
          name: 'Not released',
          note: stage === 'denied' ? stageMark(stage) : 'A check that passes releases it',
        }
      : { name: 'Signed record', note: html`${capitalised(released.text)}${when(released.time)}` },
    applied === undefined
      ? { kind: 'open', name: 'Not seen in the cluster', note: 'The webhook records its admission' }
      : { name: 'The webhook', note: html`${capitalised(applied.text)}${when(applied.time)}` },
  ];
}

function historySection({ way, stage }: Change): Part {
  const table = tableOf<ChangeStep>(
    'Steps',
    [
      { name: 'Step', cell: ({ text }) => capitalised(text) },
      {
        name: 'Time',
        cell: ({ time }) => ({
          text: '',
          shown: time === undefined ? html`<span class="quiet">not known</span>` : timePart(time),
        }),
      },
      { name: 'By', cell: ({ by }) => by && requesterText(by) },
    ],
    way,
  );
  return section('Its history', html`Now: ${stageMark(stage)}`, tablePart(table));
}

/** The workloads of the cluster that were compared with this change. */
async function workloadsSection(
  site: Site,
  { environment, set, stage }: Change,
  { objects }: ChangeDetail,
): Promise<Part> {
  if (!['applying', 'admitted', 'applied', 'revoked'].includes(stage)) return undefined;
  const view = await clusterViewOf(site, environment);
  if (view.kind === 'absent') return undefined;
  if (view.kind !== 'read')
    return section(
      'Its workloads are unknown',
      'The ledger alone does not say whether pods run.',
      html`<p>${mark('error', view.text)}</p>`,
    );
  const own = view.state.workloads.filter(({ id, match }) => match.change?.set === set || objects?.has(id));
  const troubles = view.state.troubles
    .filter(({ about }) => about === 'workloads')
    .map(({ text }) => html`<p>${mark('error', capitalised(text))}</p>`);
  if (own.length + troubles.length === 0) return undefined;
  const more =
    own.length > MOST_WORKLOADS
      ? html`<p><a href="${ADDRESSES.workloads(environment)}">All workloads of ${environment}</a></p>`
      : undefined;
  const table =
    own.length === 0 ? undefined : tablePart(workloadsTable(own.slice(0, MOST_WORKLOADS), environment));
  return section(
    'Its workloads',
    'As the cluster reports them now. Open one for its pods, events and logs.',
    html`<div class="stack">${troubles}${table}${more}</div>`,
  );
}

function verdictPart({ verdict, isPending, failed }: IndexedRecord): Part {
  if (isPending) return mark('waits', 'approvals were missing');
  if (verdict === 'allow') return mark('allow', 'allowed');
  return verdict === 'deny'
    ? mark('deny', `denied by ${plural(failed.length, 'rule')}`)
    : mark('error', 'error');
}

function checksSection(site: Site, { environment, set, entry, decision, approvals }: Change): Part {
  const { records, next } = site.records.list(
    { scope: [environment], phase: 'check', set },
    { limit: MOST_CHECKS },
  );
  const table = tableOf<IndexedRecord>(
    'Checks',
    [
      {
        name: 'Decision',
        cell: ({ id = '', time = '' }) => ({
          text: id,
          shown: html`<a href="${ADDRESSES.decision(id)}">${timePart(time)}</a>`,
        }),
      },
      { name: 'Verdict', cell: (record) => ({ text: '', shown: verdictPart(record) }) },
      { name: 'Requested by', cell: ({ requester }) => requester && requesterText(requester) },
    ],
    records,
  );
  const parts = [
    entry === undefined
      ? html`<p>The latest decision, <code>${decision}</code>, is in the ledger of a pipeline. This server has verified its change bundle.</p>`
      : undefined,
    records.length === 0 ? undefined : tablePart(table),
    next === undefined
      ? undefined
      : html`<p><a href="${ADDRESSES.decisions({ environment, set })}">All decisions about this set</a></p>`,
    approvals.state === 'unneeded'
      ? undefined
      : html`<p><a href="${ADDRESSES.approval(environment, set)}">The approvals of this change</a></p>`,
  ];
  return section(
    'Its decisions',
    'A decision has the findings, the differences and the proof.',
    html`<div class="stack">${parts}</div>`,
  );
}
