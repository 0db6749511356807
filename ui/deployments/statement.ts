// SPDX-License-Identifier: Apache-2.0
// The web UI's page of one `drift/v1` or `comparison/v1` statement: what it says, whether the webhook has signed it, and its proof.
import { tryParseJsonBytes } from '../../base/json/parse.ts';
import { statedComparison, statedDrift } from '../../engine/delivery/drift/stated.ts';
import { unreadableText } from '../../engine/delivery/drift/words.ts';
import { describeDeliveryStatement } from '../../engine/record/outcome.ts';
import { digestOfStatement } from '../../engine/record/revocation.ts';
import {
  capitalised,
  emptyPart,
  headline,
  html,
  mark,
  type Part,
  section,
  tablePart,
  timePart,
} from '../../reports/html/parts/index.ts';
import { objectText } from '../changes/index.ts';
import { ADDRESSES, notFound, type Reply, type Site, type Visit } from '../site/index.ts';
import { driftTable } from './drift.ts';
import { requireEnvironment } from './query.ts';

const listSection = (title: string, lead: string, lines: readonly Part[]): Part =>
  lines.length === 0
    ? undefined
    : section(title, lead, html`<ul class="deploy-list">${lines.map((line) => html`<li>${line}</li>`)}</ul>`);

export async function statementPage(site: Site, visit: Visit): Promise<Reply> {
  const environment = requireEnvironment(site, visit, visit.params['environment']);
  const entry = /^\d{1,15}$/.test(visit.params['entry'] ?? '') ? Number(visit.params['entry']) : -1;
  const [indexed] = site.records.list({ scope: [environment] }, { limit: 1, before: entry + 1 }).records;
  const row = indexed?.entry === entry ? await site.records.row(entry) : undefined;
  const statement =
    row && digestOfStatement(row.payload) === indexed?.digest ? tryParseJsonBytes(row.payload) : undefined;
  const [drift, comparison] = [statedDrift(statement), statedComparison(statement)];
  const time = (drift ?? comparison)?.time;
  if (time === undefined) throw notFound('the statement');
  const title =
    drift === undefined ? `A comparison of ${environment}` : `A statement about drift in ${environment}`;
  const signature = (await site.changes.isByWebhook(environment, entry))
    ? mark('allow', 'A key of the webhook has signed it.')
    : mark('error', 'No key of the webhook has signed it, so it does not count.');
  const main = [
    headline({
      above: html`<a href="${ADDRESSES.drift(environment)}">Drift in ${environment}</a> · ${timePart(time)}`,
      title,
      lead: `${capitalised(describeDeliveryStatement(statement) ?? 'it names no object')}.`,
      below: html`<p>${signature}</p>`,
    }),
    drift === undefined || drift.began.length === 0
      ? undefined
      : section(
          'Drift that began',
          'The statement holds no value of an object.',
          tablePart(driftTable(drift.began, environment)),
        ),
    listSection(
      'Drift that ended',
      'These objects no longer differ from what is approved.',
      (drift?.ended ?? []).map(({ id, since }) => html`${objectText(id)}, since ${timePart(since)}`),
    ),
    listSection(
      'Objects that differed',
      'The statement names at most 100.',
      (comparison?.drift ?? []).map(objectText),
    ),
    listSection(
      'Resources that could not be read',
      'Their drift is unknown.',
      (comparison?.unreadable ?? []).map(unreadableText),
    ),
    section(
      'Its proof',
      html`It is entry ${entry} of the ledger. <a href="/v1/records/${entry}" download="statement.json">Download it with its proof.</a>`,
      emptyPart(
        'Anybody can verify it offline:',
        'countersign verify delivery statement.json --trust trust.json',
      ),
    ),
  ];
  return { kind: 'page', title, current: 'deployments', main };
}
