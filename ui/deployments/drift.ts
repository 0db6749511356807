// SPDX-License-Identifier: Apache-2.0
// The web UI's page about the drift of a protected environment: the objects that differ from what is approved, the coverage gaps with
// their results, and the webhook's latest statements about both.
import { tryParseJsonBytes } from '../../base/json/parse.ts';
import type { Drift } from '../../engine/delivery/drift/predicates.ts';
import { unreadableText } from '../../engine/delivery/drift/words.ts';
import { describeDeliveryStatement } from '../../engine/record/outcome.ts';
import {
  capitalised,
  emptyPart,
  headline,
  html,
  mark,
  olderPart,
  type Part,
  plural,
  section,
  type Table,
  tableOf,
  tablePart,
  timePart,
} from '../../reports/html/parts/index.ts';
import { type ClusterDrift, clusterName, type GapState } from '../../reports/summary/drift.ts';
import { objectText } from '../changes/index.ts';
import { DRIFT_MARKS } from '../cluster/index.ts';
import {
  ADDRESSES,
  type Change,
  notFound,
  numberIn,
  type Reply,
  type Site,
  type Visit,
  withQuery,
} from '../site/index.ts';
import { stacked } from './cluster.ts';
import { requireEnvironment } from './query.ts';

const MOST_STATEMENTS = 20;
const TITLES = {
  same: 'No drift in',
  differs: 'Objects have drifted in',
  unknown: 'Drift is unknown in',
} as const;

export async function driftPage(site: Site, visit: Visit): Promise<Reply> {
  const environment = requireEnvironment(site, visit, visit.params['environment']);
  const drift = await site.changes.drift(environment);
  if (drift === undefined)
    throw notFound('the drift', 'the webhook compares only environments that require a record');
  const top = headline({
    above: html`<a href="${ADDRESSES.deployments(environment)}">Deployments in ${environment}</a>`,
    title: `${TITLES[drift.state]} ${environment}`,
    lead: drift.text,
  });
  const main = [
    top,
    drift.clusters.map((one) => clusterSection(one, environment, drift.clusters.length > 1)),
    gapsSection(drift.gaps),
    await statementsSection(site, environment, numberIn(visit.query, 'before')),
  ];
  return { kind: 'page', title: `Drift in ${environment}`, current: 'deployments', isLive: true, main };
}

export const driftTable = (objects: readonly Drift[], environment: string): Table =>
  tableOf<Drift>(
    'Drift',
    [
      {
        name: 'Object',
        cell: ({ id, set }) => ({
          text: id,
          shown:
            set === undefined
              ? objectText(id)
              : html`<a href="${ADDRESSES.change(environment, set)}">${objectText(id)}</a>`,
        }),
      },
      {
        name: 'Drift',
        cell: ({ kind, paths }) => ({
          text: [kind, ...paths].join(' '),
          shown: [mark('warn', kind), paths.map((path) => html`<div><code>${path}</code></div>`)],
        }),
      },
      {
        name: 'By',
        cell: ({ by, manager }) => ({
          text: by?.user ?? '',
          shown: [
            by && `${by.user}, under ${by.under}`,
            manager && html`<small>field manager ${manager}</small>`,
          ],
        }),
      },
      { name: 'Since', cell: ({ since }) => ({ text: since, shown: timePart(since) }) },
    ],
    objects,
  );

const REMEDY = 'Apply the approved set again, or have the change approved.';

function clusterSection(drift: ClusterDrift, environment: string, isNamed: boolean): Part {
  const { cluster, count, objects, unreadable, state, text } = drift;
  if (!isNamed && count + unreadable.length === 0) return undefined;
  const place = isNamed ? ` in ${clusterName(cluster)}` : '';
  const unread = unreadable.map(
    (one) => html`<p>${mark('error', `The server cannot read ${unreadableText(one)}.`)}</p>`,
  );
  return section(
    `${count === 0 ? 'Comparison' : `${plural(count, 'object')} with drift`}${place}`,
    count === 0
      ? mark(DRIFT_MARKS[state], text)
      : `${REMEDY}${count > objects.length ? ` The first ${objects.length} are shown.` : ''}`,
    stacked(
      count === 0 ? undefined : tablePart(driftTable(objects, environment)),
      unread,
      unread.length === 0
        ? undefined
        : emptyPart('This command prints the right that the server lacks:', 'countersign doctor'),
    ),
  );
}

function gapsSection(gaps: readonly GapState[]): Part {
  if (gaps.length === 0) return undefined;
  const table = tableOf<GapState>(
    'Coverage gaps',
    [
      { name: 'Gap', cell: ({ text }) => capitalised(text) },
      {
        name: 'Afterwards',
        cell: ({ result, afterwards }) => ({
          text: afterwards,
          shown: mark(DRIFT_MARKS[result], capitalised(afterwards)),
        }),
      },
    ],
    gaps.toReversed(),
  );
  return section(
    `${plural(gaps.length, 'coverage gap')} in 7 days`,
    'In these times, changes could pass without a decision. The server compares everything afterwards.',
    tablePart(table),
  );
}

/** The latest `drift/v1` and `comparison/v1` before a ledger entry. */
async function statementsSection(
  { records }: Site,
  environment: string,
  before: number | undefined,
): Promise<Part> {
  const found = (['drift', 'comparison'] as const)
    .flatMap(
      (kind) => records.list({ scope: [environment], kind }, { limit: MOST_STATEMENTS + 1, before }).records,
    )
    .sort((a, b) => b.entry - a.entry);
  const rows = await Promise.all(
    found.slice(0, MOST_STATEMENTS).map(async ({ entry, kind, time = '' }) => {
      const row = await records.row(entry);
      return { entry, kind, time, text: row && describeDeliveryStatement(tryParseJsonBytes(row.payload)) };
    }),
  );
  if (rows.length === 0) return undefined;
  const table = tableOf<(typeof rows)[number]>(
    'Statements',
    [
      {
        name: 'Time',
        cell: ({ entry, time }) => ({
          text: time,
          shown: html`<a href="${ADDRESSES.webhookStatement(environment, entry)}">${timePart(time)}</a>`,
        }),
      },
      { name: 'Statement', cell: ({ kind }) => kind },
      { name: 'Says', cell: ({ text = 'it cannot be read' }) => capitalised(text) },
    ],
    rows,
  );
  const older =
    found.length > rows.length
      ? withQuery(ADDRESSES.drift(environment), { before: rows.at(-1)?.entry })
      : undefined;
  return section('Statements in the ledger', 'Open one to see whether the webhook has signed it.', [
    tablePart(table),
    olderPart(older, 'Older statements'),
  ]);
}

/** A sentence for the top of an environment's page. */
export async function driftAlarm(site: Site, environment: string): Promise<Part> {
  const drift = await site.changes.drift(environment);
  return drift && html` <a href="${ADDRESSES.drift(environment)}">${drift.text}</a>`;
}

/** The section on the page of a change in force about those of its objects that have drifted. */
export async function changeDriftSection(site: Site, { environment, set, stage }: Change): Promise<Part> {
  const drift = ['applying', 'admitted', 'applied', 'revoked'].includes(stage)
    ? await site.changes.drift(environment)
    : undefined;
  if (drift === undefined) return undefined;
  const all = html`<a href="${ADDRESSES.drift(environment)}">All drift in ${environment}</a>`;
  const own = drift.clusters.flatMap(({ objects }) => objects.filter((one) => one.set === set));
  if (own.length > 0)
    return section(
      `${own.length} of its objects ${own.length === 1 ? 'has' : 'have'} drifted`,
      html`${REMEDY} ${all}`,
      tablePart(driftTable(own, environment)),
    );
  if (drift.state !== 'unknown') return undefined;
  return section('Its drift is unknown', all, html`<p>${mark('error', drift.text)}</p>`);
}
