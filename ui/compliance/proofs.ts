// SPDX-License-Identifier: Apache-2.0
// The way from a control to the records that prove it, or that caused its gap.
import {
  emptyPart,
  html,
  mark,
  type Part,
  section,
  type Table,
  tableOf,
  timePart,
} from '../../pages/parts/index.ts';
import { ADDRESSES } from '../site/index.ts';
import { decisionsAddress, environmentText, pagedPart } from './frame.ts';
import type { Result } from './rules.ts';
import type { View } from './view.ts';

interface Row {
  readonly id: string;
  readonly environment: string;
  readonly isCause: boolean;
  readonly time?: string;
}

/** The environment that is closest to production comes first. */
const rowsOf = (results: readonly Result[]): readonly Row[] => [
  ...results
    .toReversed()
    .flatMap(({ name, causes }) => causes.map((id) => ({ id, environment: name, isCause: true }))),
  ...results
    .toReversed()
    .filter(({ status }) => status === 'covered')
    .flatMap(({ name, proofs }) =>
      proofs.toReversed().map(({ id, time }) => ({ id, time, environment: name, isCause: false })),
    ),
];

export const recordsTable = (results: readonly Result[]): Table =>
  tableOf<Row>(
    'Records',
    [
      {
        name: 'Decision',
        cell: ({ id, time }) => ({
          text: id,
          shown: html`<a href="${ADDRESSES.decision(id)}"><code>${id}</code></a>${time && html`<small>${timePart(time)}</small>`}`,
        }),
      },
      { name: 'Environment', cell: ({ environment }) => environmentText(environment) },
      {
        name: 'Shows',
        cell: ({ isCause }) =>
          isCause
            ? { text: 'gap', shown: mark('deny', 'the gap') }
            : { text: 'proof', shown: mark('allow', 'the control at work') },
      },
    ],
    rowsOf(results),
  );

export function recordsSection(view: View, path: string, results: readonly Result[], table: Table): Part {
  const all = html`<a href="${decisionsAddress(view)}">all decisions of the period</a>`;
  if (table.rows.length === 0)
    return section(
      'No record proves this control',
      'No single decision caused this either.',
      emptyPart(html`The reasons above say why. See ${all}.`),
    );
  const heading = results.some(({ causes }) => causes.length > 0)
    ? 'Records behind the gap'
    : 'Records that prove it';
  return section(
    heading,
    html`For each environment, the first causes of a gap or the latest proofs. See also ${all}.`,
    pagedPart(view, path, 'records', table),
  );
}
