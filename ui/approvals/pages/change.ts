// SPDX-License-Identifier: Apache-2.0
// The web UI's page on which an approver reads a change (diff, images, findings), and signs an "answer": an approval or a rejection.

import { APPROVAL_DAYS } from '../../../project/people/drafts.ts';
import {
  areaField,
  capitalised,
  headline,
  hiddenField,
  html,
  linesPart,
  mark,
  type Part,
  plural,
  postForm,
  type SignatureLine,
  section,
  selectField,
  tablePart,
  timePart,
} from '../../../reports/html/parts/index.ts';
import { stageMark } from '../../changes/index.ts';
import { diffOf, diffPart, diffSummary, diffViewIn } from '../../diff/index.ts';
import { approvalLines, waitsFor } from '../../people/index.ts';
import { ADDRESSES, type Reply, type Site, type Visit, type Visitor } from '../../site/index.ts';
import { type ApprovalEntry, answersIn, newestFirst, withChangeDetails } from '../entries.ts';
import {
  answerRefusal,
  approveRefusal,
  approverRolesOf,
  isOpenForAnswers,
  rejectRefusal,
} from '../sign/refusals.ts';
import { type ChangeSubject, changeAt, requestsIn } from '../subjects.ts';
import { findingsSection, headingSection, imagesSection, noticeSections } from './content.ts';
import {
  APPROVALS_LINK,
  answersTable,
  commandsPart,
  incompleteNotices,
  refusalPart,
  wordsPart,
} from './parts.ts';

const MOST_ANSWERS = 100;

export async function changeApprovalPage(site: Site, visit: Visit): Promise<Reply> {
  const { visitor } = visit;
  const subject = await changeAt(site, visit);
  const { change, decision, approvals } = subject;
  const { environment, set, name } = change;
  const [diff, { gathered, requests }] = await Promise.all([
    diffOf(site, change, diffViewIn(visit.query)),
    requestsIn(site, environment),
  ]);
  // The answers to this set. The list of waivers is empty, because this page shows no answers to waivers.
  const own = newestFirst(answersIn(gathered, [], site.host.now()).filter((one) => one.subject === set));
  const answers = await Promise.all(own.slice(0, MOST_ANSWERS).map((one) => withChangeDetails(site, one)));
  // A released (allowed) change shows the approvals that its record counted, unless somebody has rejected it since.
  const shown = change.stage === 'released' && approvals.state === 'rejected' ? approvals : change.approvals;
  // The signature lines at the top. With `{}` instead of the visitor, no line invites the visitor to sign.
  const lines = [requesterLine(subject), ...approvalLines(shown, isOpenForAnswers(subject) ? visitor : {})];
  const main = [
    headline({
      above: html`${APPROVALS_LINK} <span aria-hidden="true">·</span> ${stageMark(change.stage)}`,
      title: `${name} to ${environment}`,
      lead: leadOf(subject, visitor),
      below: linesPart(lines),
    }),
    faultPart(subject),
    incompleteNotices(gathered.standing.unverified),
    headingSection(decision),
    section(
      capitalised(diffSummary(diff)),
      html`A signature covers exactly these objects. See also <a href="${ADDRESSES.decision(decision.id)}">the check</a> and <a href="${ADDRESSES.change(environment, set)}">the history of this change</a>.`,
      diffPart(diff, ADDRESSES.approval(environment, set)),
    ),
    ...noticeSections(decision),
    imagesSection(decision),
    findingsSection(decision, requests),
    answers.length === 0
      ? undefined
      : section(
          `${plural(own.length, 'answer')} so far`,
          'Each name leads to the signed file.',
          tablePart(answersTable(answers, false)),
        ),
    answerSection(site, visitor, subject, answers),
  ];
  // The page is not live, because new content would replace a comment that is being typed.
  return { kind: 'page', title: `${name} to ${environment}`, current: 'approvals', main };
}

const faultPart = ({ fault }: ChangeSubject): Part =>
  fault === undefined
    ? undefined
    : html`<p class="notice" role="status">${mark('error', 'Not verified:')} ${fault}. This page shows only what the record claims.</p>`;

function requesterLine({ change: { requester, since }, decision }: ChangeSubject): SignatureLine {
  if (requester === undefined)
    return { kind: 'open', name: 'Unknown requester', note: html`Checked ${timePart(since)}` };
  const claimed = decision.requester?.trust === 'asserted' ? '. The name is claimed, not proved' : undefined;
  return { name: requester, note: html`Requested it, ${timePart(since)}${claimed}` };
}

function leadOf({ change, approvals }: ChangeSubject, visitor: Visitor): Part {
  const [rejection] = approvals.rejections;
  const jump = waitsFor(change, visitor) ? html` <a href="#answer">Go to your answer</a>` : undefined;
  if (rejection !== undefined && !['applying', 'admitted', 'applied'].includes(change.stage))
    return html`${rejection.person} rejected it: “${wordsPart(rejection.reason)}”`;
  const remedy =
    change.remedy === undefined || jump !== undefined ? undefined : ` ${capitalised(change.remedy)}.`;
  return html`${change.note}${remedy}${jump}`;
}

/**
 * The form, or the reason why this visitor cannot sign. Each `…Refusal` returns such a reason, or undefined if signing is allowed. `roles`
 * are the visitor's roles, and `able` those in which an approval would count. `terminal` shows the equivalent commands.
 */
function answerSection(
  site: Site,
  visitor: Visitor,
  subject: ChangeSubject,
  answers: readonly ApprovalEntry[],
): Part {
  const { change, approvals, decision } = subject;
  const { environment, set } = change;
  const path = decision.set.heading === undefined ? ['PATH'] : ['PATH', '--listing', 'set.txt'];
  const refusal = answerRefusal(site, visitor, subject);
  const roles = approverRolesOf(site.found()?.project, environment, visitor.person);
  const able = roles.filter((role) => approveRefusal(site, visitor, subject, role) === undefined);
  const lacking = approvals.roles.filter(({ given, count }) => given.length < count).map(({ role }) => role);
  // The preselected role is, if possible, one that the visitor can approve in and that still lacks approvals.
  const [role = 'ROLE'] = [...able.filter((one) => lacking.includes(one)), ...able, ...roles, ...lacking];
  const [noApproval, noRejection] = [
    approveRefusal(site, visitor, subject, role),
    rejectRefusal(visitor, subject),
  ];
  const commands = isOpenForAnswers(subject)
    ? [
        ['approve', ...path, '--role', role],
        ['reject', ...path, '--role', role, '--reason', 'REASON'],
      ]
    : [['revoke', `sha256:${set}`, '--reason', 'REASON']];
  const sentence = isOpenForAnswers(subject)
    ? html`PATH stands for the manifests${decision.set.heading && html`, and <a href="${ADDRESSES.decision(decision.id)}">the check</a> offers set.txt for download`}. The command prints their set, which must be <code>sha256:${set}</code>.`
    : undefined;
  const terminal =
    approvals.state === 'unneeded'
      ? undefined
      : commandsPart(environment, commands, refusal !== undefined, sentence);
  if (refusal !== undefined)
    return section(
      'You cannot answer here',
      'Reading the change needs no role.',
      html`<div id="answer" class="stack">${refusalPart(refusal)}${terminal}</div>`,
    );
  const mine = answers
    .filter(({ person, counts }) => person === visitor.person && counts)
    .map(
      ({ statement = '', person = '', state }) =>
        html`<p><a href="${ADDRESSES.statement(environment, statement, person)}">Open your ${state === 'approved' ? 'approval' : 'rejection'}</a> to download or revoke it.</p>`,
    );
  const choices = able.length > 0 ? able : roles;
  const form = postForm(ADDRESSES.approval(environment, set), visitor.formToken, [
    choices.length > 1
      ? selectField(
          { name: 'role', label: 'Your role', value: role, help: 'You count once, in one role.' },
          choices.map((one) => [one, one]),
        )
      : hiddenField('role', role),
    areaField({
      name: 'comment',
      label: noApproval ? 'Reason' : 'Comment',
      isRequired: true,
      help: 'A rejection needs a reason. The text is signed, and everybody who sees this change can read it.',
    }),
    html`<p class="buttons">${noApproval ? undefined : html`<button class="primary" name="answer" value="approve" formnovalidate>Approve</button>`}<button name="answer" value="reject">Reject</button></p>`,
  ]);
  const effect = html`<p><small>The next page shows the exact bytes before you sign. An approval lasts ${APPROVAL_DAYS} days and lifts no finding. A rejection counts until you revoke it.</small></p>`;
  return section(
    'Your answer',
    `You sign ${plural(change.objects, 'object')}, for ${environment} alone.`,
    html`<div id="answer" class="stack">${noApproval && refusalPart(noRejection ?? noApproval)}${mine}${noRejection ? undefined : [form, effect]}${terminal}</div>`,
  );
}
