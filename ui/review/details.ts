// SPDX-License-Identifier: Apache-2.0
// The parts of the page of a change that are folded away: its people and history, and the digests and the proof of its check.
import { isApprovalRule } from '../../engine/approvals/index.ts';
import {
  capitalised,
  fold,
  html,
  mark,
  type Part,
  plural,
  section,
  tableOf,
  tablePart,
  timePart,
} from '../../reports/html/parts/index.ts';
import { type ApprovalEntry, answersTable } from '../approvals/index.ts';
import { requesterText, stageMark } from '../changes/index.ts';
import {
  approversSection,
  type DecisionView,
  evidenceSection,
  type findingsOf,
  proofSection,
  type RecordView,
  rulesSection,
  verdictTextOf,
} from '../decisions/index.ts';
import { ADDRESSES, type Change, type ChangeStep, type IndexedRecord, type Site } from '../site/index.ts';

const MOST_CHECKS = 10;

interface Details {
  readonly change: Change;
  /** Undefined if the record is not in this ledger. */
  readonly check: DecisionView | undefined;
  readonly findings: ReturnType<typeof findingsOf>;
  readonly answers: readonly ApprovalEntry[];
}

export async function detailsPart(
  view: RecordView,
  { change, check, findings, answers }: Details,
): Promise<Part> {
  const folded = (title: string, content: Part): Part => fold(html`<span><b>${title}</b></span>`, content);
  const words = check && verdictTextOf(check);
  return html`<div class="folds review-more">${[
    folded('People and history', [
      change.successor === undefined ? approversSection(change.approvals, view.visitor) : undefined,
      answers.length === 0
        ? undefined
        : section(
            `${plural(answers.length, 'answer')} so far`,
            'Each name leads to the signed file.',
            tablePart(answersTable(answers, false)),
          ),
      historySection(change),
      checksSection(view.site, change),
    ]),
    folded('Rules, evidence and proof', [
      words &&
        section(
          'The check',
          'Its verdict, and whether it still holds.',
          html`<h3 id="check">${mark(words.kind, words.title)}</h3><p>${words.lead}</p>`,
        ),
      check?.proof.fault === undefined ? rulesSection(view, findings) : undefined,
      evidenceSection(view),
      check
        ? await proofSection(check)
        : section('The set', 'Its digest covers all objects.', html`<code>sha256:${change.set}</code>`),
    ]),
  ]}</div>`;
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

function verdictPart({ verdict, isPending, failed }: IndexedRecord): Part {
  if (isPending)
    return mark('waits', failed.every(isApprovalRule) ? 'approvals were missing' : 'had to wait');
  if (verdict === 'allow') return mark('allow', 'allowed');
  return verdict === 'deny'
    ? mark('deny', `denied by ${plural(failed.length, 'rule')}`)
    : mark('error', 'error');
}

function checksSection(site: Site, { environment, set, entry, decision }: Change): Part {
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
  ];
  return section(
    'Its checks',
    'Open one to see its findings and its proof.',
    html`<div class="stack">${parts}</div>`,
  );
}
