// SPDX-License-Identifier: Apache-2.0
// HTML fragments that the approval pages of the web UI share. An "answer" is a signed approval, rejection or revocation.
import { commandLine } from '../../../base/escape/shell.ts';
import {
  capitalised,
  commandPart,
  facts,
  fold,
  type Html,
  html,
  mark,
  type Part,
  type Table,
  tableOf,
  timePart,
} from '../../../reports/html/parts/index.ts';
import { ADDRESSES, type UiError } from '../../site/index.ts';
import type { ApprovalEntry } from '../entries.ts';

export const APPROVALS_LINK = html`<a href="${ADDRESSES.approvals()}">Approvals</a>`;

/** A text that a person wrote. It keeps its lines. */
export const wordsPart = (text: string): Html => html`<span class="approvals-words">${text}</span>`;

/** A list of labelled values. Rows without a value are left out. */
export const factsPart = (rows: readonly (readonly [string, Part])[]): Html =>
  html`<div class="approvals-plain">${facts(rows.filter(([, value]) => value !== undefined))}</div>`;

export const notePart = (content: Part): Html => html`<div class="note approvals-first">${content}</div>`;

/** Says why the visitor cannot sign, and what to do instead. */
export const refusalPart = ({ message, hint }: UiError): Html =>
  notePart(html`<p><b>${capitalised(message)}.</b> ${capitalised(hint)}.</p>`);

/** Shows a notice for each of the first five statements or sources that could not be read or verified. */
export const incompleteNotices = (troubles: readonly string[]): Part =>
  troubles
    .slice(0, 5)
    .map((text) => html`<p class="notice" role="status">${mark('error', 'Incomplete:')} ${text}.</p>`);

/** A collapsible list of the commands that sign the same thing in a terminal. `isOpen` expands it, and `sentence` comes first. */
export const commandsPart = (
  environment: string,
  commands: readonly (readonly string[])[],
  isOpen: boolean,
  sentence?: Part,
): Html =>
  html`<div class="folds">${fold(
    html`<span><b>On the command line</b></span>`,
    html`<div class="inside">${sentence === undefined ? undefined : html`<p>${sentence}</p>`}${commands.map(
      (words) => commandPart(commandLine(['countersign', ...words, '--env', environment])),
    )}</div>`,
    isOpen,
  )}</div>`;

const ANSWERS = {
  waiting: mark('waits', 'Waiting'),
  approved: mark('allow', 'Approved'),
  rejected: mark('deny', 'Rejected'),
  revoked: mark('deny', 'Revoked'),
} as const;

function answerPart({ state, counts, why, source, comment }: ApprovalEntry, longest: number): Html {
  const word = counts ? ANSWERS[state] : html`<span class="quiet">${capitalised(state)}, but ${why}</span>`;
  const quote =
    comment &&
    html`<small>“${wordsPart(comment.length > longest ? `${comment.slice(0, longest)}…` : comment)}”</small>`;
  return html`${word}${source && html`<small>Imported: it covers ${source}, not these objects</small>`}${quote}`;
}

/** The name of a change or waiver with its link. A set without a known check has only its digest. */
export const namePart = ({ kind, name, href }: Pick<ApprovalEntry, 'kind' | 'name' | 'href'>): Html =>
  html`<a href="${href}">${kind === 'waiver' ? 'Waiver of ' : ''}${name.replace(/^(sha256:[0-9a-f]{12})[0-9a-f]{52}$/, 'Set $1')}</a>`;

/** The table of signed answers. `isNamed` adds a column with the change or waiver of each answer. */
export function answersTable(entries: readonly ApprovalEntry[], isNamed: boolean): Table {
  const shown = (name: string, part: (entry: ApprovalEntry) => Part) => ({
    name,
    cell: (entry: ApprovalEntry) => ({ text: '', shown: part(entry) }),
  });
  const signer = shown(
    'Signed by',
    ({ environment, statement = '', person = '', role, kind }) =>
      html`<a href="${ADDRESSES.statement(environment, statement, person)}">${person}</a>${kind === 'change' ? html`<small>as ${role}</small>` : undefined}`,
  );
  return tableOf(
    'Answers',
    [
      ...(isNamed
        ? [shown('Subject', (entry) => html`${namePart(entry)}<small>in ${entry.environment}</small>`)]
        : []),
      signer,
      shown('Answer', (entry) => answerPart(entry, isNamed ? 160 : Number.POSITIVE_INFINITY)),
      shown('Time', ({ time }) => timePart(time)),
    ],
    entries,
  );
}
