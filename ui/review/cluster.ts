// SPDX-License-Identifier: Apache-2.0
// What happens to a change in the cluster: the webhook's denials, objects that have not arrived, drift, and its workloads.
import {
  capitalised,
  html,
  mark,
  type Part,
  plural,
  section,
  tableOf,
  tablePart,
  timePart,
} from '../../reports/html/parts/index.ts';
import { objectText } from '../changes/index.ts';
import { clusterViewOf } from '../cluster/index.ts';
import { changeDriftSection, workloadsTable } from '../deployments/index.ts';
import { ADDRESSES, type Change, type ChangeDetail, type IndexedRecord, type Site } from '../site/index.ts';

const MOST_ROWS = 20;
/** The webhook's denials are looked up for this many objects of a set. */
const MOST_OBJECTS = 100;
const MOST_WORKLOADS = 25;

export const clusterSections = async (site: Site, change: Change, detail: ChangeDetail): Promise<Part> => [
  ['released', 'refused', 'applying', 'expired'].includes(change.stage)
    ? denialsSection(site, change, detail)
    : undefined,
  arrivalSection(detail),
  await changeDriftSection(site, change),
  await workloadsSection(site, change, detail),
];

/** The objects that the webhook reports as missing, left over, unready or unconfirmed. */
function arrivalSection({ missing, extra, unreadable, unready, unconfirmed }: ChangeDetail): Part {
  const lost = (id: string): Part =>
    unreadable.includes(id)
      ? mark('error', 'the server may not read it: run countersign doctor')
      : mark('warn', 'did not arrive as approved');
  const items = [
    ...missing.map((id) => html`<li>${objectText(id)} ${lost(id)}</li>`),
    ...extra.map((id) => html`<li>${objectText(id)} ${mark('warn', 'should be gone')}</li>`),
    ...unready.map((id) => html`<li>${objectText(id)} ${mark('waits', 'not ready')}</li>`),
    ...unconfirmed.map((id) => html`<li>${objectText(id)} <small>unconfirmed: not read back</small></li>`),
  ];
  if (items.length === 0) return undefined;
  return section(
    `The webhook reports ${plural(items.length, 'object')}`,
    'This is its latest statement about the change.',
    html`<ul class="deploy-list">${items}</ul>`,
  );
}

/** The objects whose latest admission since the first check was a denial. The request may be somebody else's, so the table names the user. */
function denialsSection(
  { records }: Site,
  { environment, since }: Change,
  { objects, missing }: ChangeDetail,
): Part {
  const ids = [...new Set([...missing, ...(objects?.keys() ?? [])])].slice(0, MOST_OBJECTS);
  const filter = { scope: [environment], phase: 'admission', from: Date.parse(since) };
  const denials = ids
    .flatMap((object) => records.list({ ...filter, object }, { limit: 1 }).records)
    .filter(({ verdict }) => verdict !== 'allow');
  if (denials.length === 0) return undefined;
  const table = tableOf<IndexedRecord>(
    'Denied admissions',
    [
      {
        name: 'Object',
        cell: ({ object = '', id = '' }) => ({
          text: object,
          shown: html`<a href="${ADDRESSES.decision(id)}">${objectText(object)}</a>`,
        }),
      },
      { name: 'Denied by', cell: ({ failed }) => failed.join(', ') },
      {
        name: 'Sent by',
        cell: ({ requester, time = '' }) => ({
          text: '',
          shown: html`${requester}<small>${timePart(time)}</small>`,
        }),
      },
    ],
    denials.slice(0, MOST_ROWS),
  );
  return section(
    `The webhook has denied ${plural(denials.length, 'object')} of it`,
    'This is the latest request for each object. It may belong to another change.',
    tablePart(table),
  );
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
