// SPDX-License-Identifier: Apache-2.0
// The table of changes on the deployment pages, as HTML and as CSV.

import { areEnough, requiredRules } from '../../engine/approvals/index.ts';
import {
  type Column,
  html,
  type Part,
  type Table,
  tableOf,
  timePart,
} from '../../reports/html/parts/index.ts';
import { requesterText, stageMark, wayPart } from '../changes/index.ts';
import { anyOf, offerText } from '../people/index.ts';
import { ADDRESSES, type Change, type Visitor } from '../site/index.ts';

export const changeLink = ({ environment, set, name }: Pick<Change, 'environment' | 'set' | 'name'>): Part =>
  html`<a href="${ADDRESSES.change(environment, set)}">${name}</a>`;

/** The people who can give an approval that is missing. */
const ableFor = ({ stage, approvals }: Change): readonly string[] =>
  stage === 'waiting'
    ? [
        ...new Set(
          requiredRules(approvals.roles).flatMap(({ given, count, able }) =>
            given.length < count ? able : [],
          ),
        ),
      ]
    : [];

/** A sentence that names the people who can approve a waiting change. */
export function ablePart(change: Change, visitor: Visitor): Part {
  if (change.stage !== 'waiting') return undefined;
  const offer = offerText(change, visitor);
  if (offer) return html` <a href="${ADDRESSES.change(change.environment, change.set)}">${offer}</a>`;
  if (change.approvals.state !== 'waiting') return undefined;
  const able = ableFor(change);
  if (able.length === 0) return ' Nobody in the Project can approve it.';
  const isShort = requiredRules(change.approvals.roles).some(
    ({ able, given, count }) => !areEnough(able, count - given.length),
  );
  return html` Ask ${anyOf(able, 5)}.${isShort ? ' Too few people can approve it, so an administrator must add more.' : undefined}`;
}

const small = (content: Part): Part => (content === undefined ? undefined : html`<small>${content}</small>`);

/** A change that is fully applied or replaced needs no explanation in a list. */
const isPlain = ({ stage, remedy }: Change): boolean =>
  stage === 'superseded' || stage === 'rolled-back' || (stage === 'applied' && remedy === undefined);

/** @param hasEnvironment whether the page shows the environment too. CSV always does. */
export function changesTable(changes: readonly Change[], visitor: Visitor, hasEnvironment: boolean): Table {
  const csv = (name: string, cell: Column<Change>['cell']): Column<Change> => ({ name, cell, only: 'csv' });
  const why = (one: Change): Part => (isPlain(one) ? undefined : [one.note, ablePart(one, visitor)]);
  const columns: readonly Column<Change>[] = [
    { name: 'Change', cell: (one) => ({ text: one.name, shown: [changeLink(one), small(one.project)] }) },
    { name: 'Environment', cell: (one) => one.environment, ...(hasEnvironment ? {} : { only: 'csv' }) },
    csv('Project', (one) => one.project),
    csv('Group', (one) => one.group),
    csv('Team', (one) => one.team),
    { name: 'Stage', cell: (one) => ({ text: one.stage, shown: [stageMark(one.stage), small(why(one))] }) },
    csv('Note', (one) => one.note),
    csv('Can approve', (one) => ableFor(one).join(', ')),
    { name: 'History', only: 'page', cell: (one) => ({ text: '', shown: wayPart(one) }) },
    csv('Way', (one) => one.way.map(({ text }) => text).join(', ')),
    {
      name: 'Requested by',
      only: 'page',
      cell: (one) => ({
        text: '',
        shown: [requesterText(one.requester ?? 'not named'), small(timePart(one.since))],
      }),
    },
    csv('Asked by', (one) => one.requester ?? ''),
    csv('First check', (one) => one.since),
    csv('Objects', (one) => one.objects),
    csv('Images', (one) => one.images.join(' ')),
    csv('Set', (one) => one.set),
    csv('Decision', (one) => one.decision),
  ];
  return tableOf('Changes', columns, changes);
}
