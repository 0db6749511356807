// SPDX-License-Identifier: Apache-2.0
// The page of the web UI on which a second person reads a requested waiver (a time-limited exception from one rule), and approves or
// revokes it. An "answer" is such a signed approval or revocation.
import { mostDays, tooLongFor } from '../../../engine/approvals/index.ts';
import {
  areaField,
  durationText,
  headline,
  html,
  linesPart,
  listed,
  mark,
  type Part,
  plural,
  postForm,
  type SignatureLine,
  section,
  tablePart,
  timePart,
} from '../../../reports/html/parts/index.ts';
import { objectLabel } from '../../diff/index.ts';
import type { WaiverRequest } from '../../people/index.ts';
import { ADDRESSES, isNamedIn, type Reply, type Site, type Visit, type Visitor } from '../../site/index.ts';
import { answersIn, newestFirst } from '../entries.ts';
import { waiverApprovalRefusal, waiverRevocationRefusal } from '../sign/refusals.ts';
import { type WaiverSubject, waiverAt } from '../subjects.ts';
import {
  APPROVALS_LINK,
  answersTable,
  commandsPart,
  factsPart,
  incompleteNotices,
  notePart,
  refusalPart,
  wordsPart,
} from './parts.ts';

export async function waiverPage(site: Site, visit: Visit): Promise<Reply> {
  const subject = await waiverAt(site, visit);
  const { request, gathered } = subject;
  const { environment, id, rule, requester, notBefore } = request;
  const { unverified } = gathered.standing;
  const answers = newestFirst(
    answersIn(gathered, [request], site.host.now()).filter((one) => one.subject === id),
  );
  const first: SignatureLine = {
    kind: 'pen',
    name: requester,
    note: html`Requested it by ${request.how}, ${timePart(notBefore)}`,
  };
  const title = `Waiver of ${rule} in ${environment}`;
  const main = [
    headline({
      above: APPROVALS_LINK,
      title,
      lead: leadOf(request, unverified.length === 0),
      below: linesPart([first, secondLine(request, visit.visitor)]),
    }),
    incompleteNotices(unverified),
    scopeSection(site, subject),
    answers.length === 0
      ? undefined
      : section(
          `${plural(answers.length, 'answer')} so far`,
          'Each name leads to the signed file.',
          tablePart(answersTable(answers, false)),
        ),
    answerSection(site, visit.visitor, request),
  ];
  return { kind: 'page', title, current: 'approvals', main };
}

function leadOf({ state, waiver, expires }: WaiverRequest, isComplete: boolean): Part {
  if (state === 'waiting')
    return html`${mark('waits', 'Waiting.')} It counts once a second person has approved it.`;
  if (state === 'expired') return html`It expired on ${timePart(expires)}, so the rule denies again.`;
  if (state === 'revoked')
    return html`${mark('deny', 'Revoked.')} It no longer counts, and cannot be approved.`;
  if (state === 'invalid')
    return html`${mark('error', 'Invalid.')} It can never count: the Project allows no such waiver.`;
  if (!isComplete)
    return html`${mark('error', 'Suspended.')} No waiver counts while a statement cannot be read or verified.`;
  return html`${mark('waived', 'Approved.')} It counts until ${timePart(waiver?.expires ?? expires)}.`;
}

function secondLine({ state, waiver, able, requester }: WaiverRequest, visitor: Visitor): SignatureLine {
  if (waiver !== undefined && state !== 'waiting')
    return { kind: 'pen', name: waiver.approver, note: html`Approved it, ${timePart(waiver.notBefore)}` };
  if (state !== 'waiting') return { kind: 'open', name: 'Not signed', note: 'No approval counts' };
  if (requester !== visitor.person && isNamedIn(able, visitor))
    return { kind: 'yours', name: 'Your signature', note: 'You can approve it' };
  return {
    kind: 'open',
    name: 'Not signed',
    note:
      able.length === 0 ? 'Nobody in the Project can approve it' : html`${listed(able, 'or')} can approve it`,
  };
}

/** What the waiver covers. `tooLong` are the severities whose limit in days it exceeds. `earlier` are the waivers that it renews. */
function scopeSection(site: Site, { request, requests }: WaiverSubject): Part {
  const { environment, id, rule, object, reason, ticket, notBefore, expires, requester } = request;
  const longestDays = site.found()?.project.waivers?.longestDays ?? {};
  const tooLong = tooLongFor(request.waiver ?? request, longestDays).map(
    (one) => `${one} findings (at most ${plural(mostDays(one, longestDays), 'day')})`,
  );
  const earlier = requests.filter(
    (one) =>
      one.rule === rule &&
      one.object === object &&
      one.waiver !== undefined &&
      Date.parse(one.notBefore) < Date.parse(notBefore),
  );
  const isBroad = object.endsWith('/*');
  const rows = factsPart([
    [
      'Rule',
      html`<a href="${ADDRESSES.rule(rule)}">${rule}</a>, and <a href="${ADDRESSES.decisions({ environment, rule })}">its decisions in ${environment}</a>`,
    ],
    ['Object', html`${objectLabel(object)}<br><small><code>${object}</code></small>`],
    ['Reason', wordsPart(reason)],
    ['Ticket', ticket],
    [
      'Length',
      html`${durationText(Date.parse(expires) - Date.parse(notBefore))}, until ${timePart(expires)}`,
    ],
    ['Too long for', tooLong.length === 0 ? undefined : listed(tooLong)],
    [
      'Renews',
      earlier.length === 0
        ? undefined
        : listed(
            earlier
              .slice(-5)
              .map(
                (one) =>
                  html`<a href="${ADDRESSES.waiver(environment, one.id)}">the waiver of ${timePart(one.notBefore)}</a>`,
              ),
          ),
    ],
    [
      'Statement',
      html`<a href="${ADDRESSES.statement(environment, id, requester)}"><code>sha256:${id}</code></a>`,
    ],
  ]);
  const broad = notePart(
    html`<p>${mark('warn', 'Broad.')} It covers every object of this kind in the namespace, also future ones.</p>`,
  );
  return section(
    isBroad ? 'One rule, many objects' : 'One rule, one object',
    'The waiver also covers later versions of an object.',
    html`<div class="stack">${isBroad ? broad : undefined}${rows}</div>`,
  );
}

/** The form to approve or revoke. `noApproval` and `noEnd` say why this visitor cannot approve or revoke; undefined if they can. */
function answerSection(site: Site, visitor: Visitor, request: WaiverRequest): Part {
  const { environment, id, state } = request;
  if (state !== 'waiting' && state !== 'approved') return undefined;
  const isWaiting = state === 'waiting';
  const [noApproval, noEnd] = [
    waiverApprovalRefusal(site, visitor, request),
    waiverRevocationRefusal(site, visitor, request),
  ];
  const commands = [...(isWaiting ? [['approve', 'FILE']] : []), ['revoke', 'FILE', '--reason', 'REASON']];
  const file = html`FILE is <a href="${ADDRESSES.statement(environment, id, request.requester)}/file" download>the signed request</a>.`;
  const terminal = commandsPart(environment, commands, noEnd !== undefined, file);
  if (noEnd !== undefined)
    return section(
      'You cannot answer here',
      'Reading the waiver needs no role.',
      html`<div class="stack">${refusalPart(noEnd)}${terminal}</div>`,
    );
  const refuse = !isWaiting ? 'Revoke' : visitor.person === request.requester ? 'Withdraw' : 'Refuse';
  const form = postForm(ADDRESSES.waiver(environment, id), visitor.formToken, [
    areaField({
      name: 'comment',
      label: noApproval ? 'Reason' : 'Comment',
      isRequired: true,
      help: `To ${refuse.toLowerCase()} the waiver, give a reason. The next page shows the exact bytes before you sign.`,
    }),
    html`<p class="buttons">${noApproval ? undefined : html`<button class="primary" name="answer" value="approve" formnovalidate>Approve</button>`}<button name="answer" value="revoke">${refuse}</button></p>`,
  ]);
  return section(
    isWaiting ? 'Your answer' : 'End it early',
    isWaiting
      ? 'A refusal is a signed revocation, and it is final.'
      : 'A revocation also ends each approved change whose record needs this waiver.',
    html`<div class="stack">${isWaiting && noApproval ? refusalPart(noApproval) : undefined}${form}${terminal}</div>`,
  );
}
