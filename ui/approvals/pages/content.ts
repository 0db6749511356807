// SPDX-License-Identifier: Apache-2.0
// The sections about the heading, images, notices and findings on the page where a change is approved.
import { isApprovalRule, isWaivable, REJECTED_RULE } from '../../../engine/approvals/index.ts';
import { isSetNotice, SET_NOTICES } from '../../../engine/evaluate/decide/notices.ts';
import { isLarge } from '../../../engine/record/listing.ts';
import type { DecisionPredicate, RecordedFinding } from '../../../engine/record/predicate.ts';
import {
  capitalised,
  fold,
  type Html,
  html,
  mark,
  type Part,
  plural,
  section,
  severityMark,
  tableOf,
  tablePart,
  timePart,
} from '../../../reports/html/parts/index.ts';
import { objectLabel } from '../../diff/index.ts';
import type { WaiverRequest } from '../../people/index.ts';
import { ADDRESSES } from '../../site/index.ts';
import { factsPart } from './parts.ts';

const MOST = 100;

const morePart = (count: number, noun: string, { id }: DecisionPredicate): Part =>
  count <= 0
    ? undefined
    : html`<p class="note">This page leaves out ${plural(count, noun)}. <a href="${ADDRESSES.decision(id)}">The check</a> has the whole record.</p>`;

const listOf = (items: readonly Html[]): Html => html`<ul class="approvals-list">${items}</ul>`;

/** The application, the revision and the number of deletes, which a signature covers only in a set of version 2. */
export function headingSection({ set }: DecisionPredicate): Part {
  if (set.heading === undefined) return undefined;
  const { application = 'none', revision = 'none' } = set.heading;
  const deletes = isLarge(set) ? set.counts.deletes : (set.deletes?.length ?? 0);
  return section(
    'You also sign',
    'Nothing may be deleted but the objects that are listed below as to be deleted.',
    factsPart([
      ['Application', application],
      ['Revision', html`<code>${revision}</code>`],
      ['Deletes', plural(deletes, 'object')],
    ]),
  );
}

export function imagesSection(decision: DecisionPredicate): Part {
  const { images, omittedImages } = decision;
  const count = images.length + (omittedImages?.count ?? 0);
  if (count === 0) return undefined;
  const loose = images.filter(({ ref }) => !ref.includes('@')).length;
  const items = images.map(
    ({ ref }) =>
      html`<li><code>${ref}</code>${ref.includes('@') ? undefined : html` ${mark('warn', 'no digest')}`}</li>`,
  );
  return section(
    plural(count, 'image'),
    loose > 0
      ? 'The content of an image without a digest can change after you sign.'
      : 'Each image listed here is pinned by its digest.',
    [
      listOf(items.slice(0, MOST)),
      items.length > MOST
        ? fold(plural(items.length - MOST, 'more image'), listOf(items.slice(MOST)))
        : undefined,
      omittedImages &&
        html`<p class="note">The record only counts ${plural(omittedImages.count, 'more image')}. The objects above name them.</p>`,
    ],
  );
}

const NOTICE_NOUNS: Readonly<Record<string, string>> = {
  'set.unprotected': 'unprotected object',
  'set.unpinned': 'unpinned value',
  'set.test-hook': 'left-out test hook',
};

/** One section for each thing that an approval does not guarantee, with every object and path that the record lists. */
export const noticeSections = (decision: DecisionPredicate): readonly Html[] =>
  [...SET_NOTICES].flatMap(([rule, meaning]) => {
    const isOwn = (one: Pick<RecordedFinding, 'rule' | 'result'>): boolean =>
      isSetNotice(one) && one.rule === rule;
    const items = decision.findings
      .filter(isOwn)
      .map(({ object, path }) => html`<li>${objectLabel(object)}${path && html` <code>${path}</code>`}</li>`);
    const omitted = decision.omittedFindings?.find(isOwn)?.count ?? 0;
    const noun = NOTICE_NOUNS[rule] ?? rule;
    if (items.length + omitted === 0) return [];
    return section(plural(items.length + omitted, noun), `${capitalised(meaning)}.`, [
      listOf(items),
      omitted === 0
        ? undefined
        : html`<p class="note">The record only counts ${plural(omitted, `more ${noun}`)}.</p>`,
    ]);
  });

const ORDER = ['error', 'fail', 'skip', 'warn'];

/** The result of a finding in words, with a link to its waiver. Break-glass is recorded as a warning whose `waiver` is set. */
function resultPart(
  finding: RecordedFinding,
  { id, scope: { environment = '' } }: DecisionPredicate,
  requests: readonly WaiverRequest[],
): Html {
  const { result, rule, object, waiver, exemption } = finding;
  if (result === 'error') return mark('error', 'Error');
  if (result === 'warn') return mark('warn', waiver === undefined ? 'Warns' : 'Passes by break-glass');
  if (exemption !== undefined && result !== 'fail') return mark('waived', 'Exempt by the Project');
  if (result !== 'fail') {
    const used = requests.find((one) => one.id === waiver)?.waiver;
    const link =
      used &&
      html`<small><a href="${ADDRESSES.waiver(environment, used.id)}">By ${used.requester} and ${used.approver}</a>, until ${timePart(used.expires)}</small>`;
    return html`${mark('waived', 'Waived')}${link}`;
  }
  const open = requests.find(
    (one) =>
      one.rule === rule && one.object === object && (one.state === 'waiting' || one.state === 'approved'),
  );
  const link = open
    ? html`<a href="${ADDRESSES.waiver(environment, open.id)}">A waiver ${open.state === 'waiting' ? 'waits' : 'is approved'}</a>`
    : html`<a href="${ADDRESSES.newWaiver(environment, { rule, object, decision: id })}">Ask for a waiver</a>`;
  return html`${mark('deny', 'Denies')}${isWaivable(rule) ? html`<small>${link}</small>` : undefined}`;
}

/**
 * The table of findings, the blocking ones first. A `skip` counts as an exception: a waiver or exemption has lifted the finding. A record
 * lists a limited number of findings and only counts the rest (`omittedFindings`); the heading includes those.
 */
export function findingsSection(decision: DecisionPredicate, requests: readonly WaiverRequest[]): Part {
  // The top of the page already shows missing approvals and rejections, and notices have their own sections. Other failures stay.
  const isShown = ({ rule, result }: Pick<RecordedFinding, 'rule' | 'result'>): boolean =>
    !isSetNotice({ rule, result }) &&
    (result !== 'fail' || (rule !== 'approval.missing' && rule !== REJECTED_RULE)) &&
    (result === 'fail' || !isApprovalRule(rule));
  const findings = decision.findings
    .filter((one) => isShown(one) && (one.result !== 'skip' || (one.waiver ?? one.exemption) !== undefined))
    .sort((a, b) => ORDER.indexOf(a.result) - ORDER.indexOf(b.result));
  const all = [
    ...findings.map(({ result }) => ({ result, count: 1 })),
    ...(decision.omittedFindings ?? []).filter(isShown),
  ];
  const sum = (...results: readonly string[]): number =>
    all.reduce((total, { result, count }) => total + (results.includes(result) ? count : 0), 0);
  const [blocking, waived, warned] = [sum('fail', 'error'), sum('skip'), sum('warn')];
  if (blocking + waived + warned === 0)
    return section(
      'No findings',
      'No rule denies or warns, and nothing is waived.',
      html`<p>${mark('allow', 'Passed:')} ${plural(decision.evaluated.rules, 'rule')} checked ${plural(decision.evaluated.objects, 'object')} on ${timePart(decision.time)}.</p>`,
    );
  const heading = [
    blocking && plural(blocking, 'blocking finding'),
    waived && plural(waived, 'exception'),
    warned && plural(warned, 'warning'),
  ]
    .filter(Boolean)
    .join(', ');
  const table = tableOf<RecordedFinding>(
    'Findings',
    [
      {
        name: 'Rule',
        cell: ({ rule }) => ({
          text: rule,
          shown: isWaivable(rule) ? html`<a href="${ADDRESSES.rule(rule)}">${rule}</a>` : rule,
        }),
      },
      {
        name: 'Object',
        cell: ({ object, path }) => ({
          text: object,
          shown: html`${objectLabel(object)}${path && html`<small><code>${path}</code></small>`}`,
        }),
      },
      { name: 'Severity', cell: ({ severity }) => ({ text: severity, shown: severityMark(severity) }) },
      { name: 'Result', cell: (one) => ({ text: one.result, shown: resultPart(one, decision, requests) }) },
    ],
    findings.slice(0, MOST),
  );
  return section(
    heading,
    blocking > 0
      ? 'An approval lifts no finding. The change needs a fix or a waiver too.'
      : 'None of these blocks the change.',
    [tablePart(table), morePart(blocking + waived + warned - table.rows.length, 'finding', decision)],
  );
}
