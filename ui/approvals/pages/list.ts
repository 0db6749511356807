// SPDX-License-Identifier: Apache-2.0
// `/ui/approvals`: the requests that the visitor can sign, then those that wait for other people, then the latest signed answers.

import { awaitedOf, liftsText } from '../../../engine/process/waiting.ts';
import {
  capitalised,
  durationText,
  emptyPart,
  headline,
  html,
  olderPart,
  type Part,
  plural,
  section,
  tableOf,
  tablePart,
  timePart,
} from '../../../reports/html/parts/index.ts';
import { objectLabel } from '../../diff/index.ts';
import { anyOf, waitsFor } from '../../people/index.ts';
import {
  ADDRESSES,
  isNamedIn,
  numberIn,
  type Reply,
  type Site,
  textIn,
  type Visit,
  type Visitor,
  withQuery,
} from '../../site/index.ts';
import { paginateEntries } from '../api.ts';
import { type ApprovalEntries, approvalEntriesOf } from '../entries.ts';
import { answersTable, incompleteNotices, namePart } from './parts.ts';

/** A change or waiver that waits. `needs` names the missing signatures, and `isMine` means that the visitor can give one. */
interface WaitingRow {
  readonly name: Part;
  readonly environment: string;
  readonly requester: string | undefined;
  readonly since: number;
  readonly needs: Part;
  readonly isMine: boolean;
}

const ROWS = 50;
const ANSWERS = 15;

function needsPart(text: string, able: readonly string[], { person }: Visitor): Part {
  const names = [
    ...able.filter((name) => name === person).map(() => 'you'),
    ...able.filter((name) => name !== person),
  ];
  return html`${text}<small>${names.length === 0 ? 'Nobody in the Project can sign this' : html`from ${anyOf(names, 5)}`}</small>`;
}

function waitingOf({ changes, requests }: ApprovalEntries, visitor: Visitor): readonly WaitingRow[] {
  const ofChanges = changes.map((change) => ({
    name: html`${namePart({ kind: 'change', name: change.name, href: ADDRESSES.change(change.environment, change.set) })}<small>${plural(change.objects, 'object')}</small>`,
    ...{ environment: change.environment, requester: change.requester, since: Date.parse(change.since) },
    needs: [
      change.approvals.roles
        .filter(({ given, count }) => given.length < count)
        .map(({ role, lifts, given, count, able }) =>
          needsPart(
            `${lifts ? `To lift ${liftsText(lifts)}: ` : ''}${plural(count - given.length, given.length > 0 ? 'more approval' : 'approval')} as ${role}`,
            able,
            visitor,
          ),
        ),
      change.waitsFor &&
        html`${capitalised(awaitedOf(change.waitsFor.map((rule) => ({ rule }))).join(' and '))}<small>${change.notBefore ? html`until ${timePart(change.notBefore)}` : 'no end is known'}</small>`,
    ],
    isMine: waitsFor(change, visitor),
  }));
  const ofWaivers = requests.map(({ environment, id, rule, object, requester, notBefore, able }) => ({
    name: html`${namePart({ kind: 'waiver', name: rule, href: ADDRESSES.waiver(environment, id) })}<small>${objectLabel(object)}</small>`,
    ...{ environment, requester, since: Date.parse(notBefore) },
    needs: needsPart('A second person', able, visitor),
    isMine: requester !== visitor.person && isNamedIn(able, visitor),
  }));
  return [...ofChanges, ...ofWaivers].sort((a, b) => a.since - b.since);
}

/** One page of a table of waiting requests. `name` is the query parameter with the number of rows to skip. */
function waitingPart(
  all: readonly WaitingRow[],
  { label, name, query, nowMs }: { label: string; name: string; query: URLSearchParams; nowMs: number },
): Part {
  const from = Math.min(numberIn(query, name) ?? 0, Math.max(0, all.length - 1));
  const table = tableOf<WaitingRow>(
    label,
    [
      { name: 'Subject', cell: (row) => ({ text: '', shown: row.name }) },
      { name: 'Environment', cell: (row) => row.environment },
      { name: 'Requested by', cell: (row) => row.requester ?? 'unknown' },
      { name: 'Still needs', cell: (row) => ({ text: '', shown: row.needs }) },
      { name: 'Waiting', cell: (row) => durationText(nowMs - row.since), isNumber: true },
    ],
    all.slice(from, from + ROWS),
  );
  const more =
    from + ROWS < all.length ? withQuery(ADDRESSES.approvals(), { [name]: from + ROWS }) : undefined;
  return [tablePart(table), olderPart(more, 'Newer requests')];
}

const waits = (count: number): string => `${plural(count, 'request')} ${count === 1 ? 'waits' : 'wait'}`;

function titleOf(mine: number, others: number, isComplete: boolean, { person }: Visitor): string {
  const count = person === undefined ? others : mine;
  const whom = person === undefined ? 'for approval' : `for you, ${person}`;
  if (count > 0) return `${isComplete ? '' : 'At least '}${waits(count)} ${whom}`;
  return isComplete ? `Nothing waits ${whom}` : 'It is not known what waits';
}

const csvOf = (state: string): Part =>
  html`<p class="csv"><a href="${withQuery('/v1/approvals', { state, limit: 500, format: 'csv' })}" download>Download ${state === 'waiting' ? 'the waiting requests' : 'the latest 500 answers'} as CSV</a></p>`;

export async function approvalsPage(site: Site, { visitor, query }: Visit): Promise<Reply> {
  const entries = await approvalEntriesOf(site, visitor.scope);
  const all = waitingOf(entries, visitor);
  const [mine, others] = [all.filter(({ isMine }) => isMine), all.filter(({ isMine }) => !isMine)];
  const [nowMs, isComplete, isPerson] = [
    site.host.now().getTime(),
    entries.troubles.length === 0,
    visitor.person !== undefined,
  ];
  const answers = await paginateEntries(site, entries.answers, {
    limit: ANSWERS,
    before: textIn(query, 'before'),
  });
  const [oldest] = isPerson ? mine : others;
  const lead = [
    oldest && `The oldest has waited ${durationText(nowMs - oldest.since)}. `,
    isPerson && others.length > 0 ? `${waits(others.length)} for other people.` : undefined,
    isComplete && all.length === 0 ? 'No change and no waiver needs a signature. ' : undefined,
    isComplete ? undefined : ' Not everything could be read, so this page may be incomplete.',
    visitor.how === 'local' ? 'The one-time address only views: signing needs your own login.' : undefined,
  ];
  const main = [
    headline({ title: titleOf(mine.length, others.length, isComplete, visitor), lead }),
    incompleteNotices(entries.troubles),
    mine.length === 0
      ? undefined
      : section(
          'Waits for you',
          'Open a request to read it and to answer.',
          waitingPart(mine, { label: 'Waits for you', name: 'mine', query, nowMs }),
        ),
    section(
      isPerson ? 'Waits for others' : 'Waiting',
      others.length > 0
        ? 'The oldest request comes first.'
        : isComplete
          ? 'No request waits here.'
          : 'No request is known.',
      others.length === 0
        ? nonePart(site)
        : [
            waitingPart(others, { label: 'Waits for others', name: 'others', query, nowMs }),
            isComplete ? csvOf('waiting') : undefined,
          ],
    ),
    section(
      'Recent answers',
      'Each answer is a signed file that anybody can verify offline.',
      answers.entries.length === 0
        ? emptyPart(
            'Signed approvals and rejections appear here. To see who can sign, run:',
            'countersign approvers --env NAME',
          )
        : [
            tablePart(answersTable(answers.entries, true)),
            isComplete ? csvOf('answered') : undefined,
            olderPart(
              answers.next && withQuery(ADDRESSES.approvals(), { before: answers.next }),
              'Older answers',
            ),
          ],
    ),
  ];
  return { kind: 'page', title: 'Approvals', current: 'approvals', main, isLive: true };
}

function nonePart(site: Site): Part {
  if (!site.found()?.project.environments.some(({ approvals }) => approvals !== undefined))
    return emptyPart(
      html`No environment requires approvals. To ask for them, set <code>approvals</code> for an environment in the Project, and start the server with <code>--project</code>.`,
    );
  return emptyPart(
    html`A change appears here when its check lacks only approvals or time. The check must write to this ledger, for example with <code>check --server</code>. To ask for a waiver, open a <a href="${ADDRESSES.decisions({ verdict: 'deny' })}">denied decision</a>.`,
  );
}
