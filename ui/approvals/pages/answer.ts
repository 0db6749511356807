// SPDX-License-Identifier: Apache-2.0
// The forms on the page of a change: approve or reject it, revoke it, or break the glass. Each says instead why the visitor cannot sign,
// and shows the command that signs the same in a terminal.
import { commandLine } from '../../../base/escape/shell.ts';
import { requiredRules } from '../../../engine/approvals/index.ts';
import { LIFT_SCOPE, liftsText } from '../../../engine/process/waiting.ts';
import { APPROVAL_DAYS, BREAK_GLASS_HOURS } from '../../../project/people/drafts.ts';
import {
  areaField,
  capitalised,
  commandPart,
  fold,
  hiddenField,
  html,
  inputField,
  mark,
  type Part,
  plural,
  postForm,
  section,
  selectField,
  shortDigest,
} from '../../../reports/html/parts/index.ts';
import { ADDRESSES, type Change, type Site, type UiError, type Visitor } from '../../site/index.ts';
import type { ApprovalEntry } from '../entries.ts';
import {
  answerRefusal,
  approveRefusal,
  approverRolesOf,
  breakGlassRefusal,
  isOpenForAnswers,
  rejectRefusal,
  setRevocationRefusal,
} from '../sign/refusals.ts';
import type { ChangeSubject } from '../subjects.ts';
import { refusalPart } from './parts.ts';

const command = (...words: readonly string[]): Part => commandPart(commandLine(['countersign', ...words]));

/** @param answers the signed answers to this change */
export function answerSection(
  site: Site,
  visitor: Visitor,
  subject: ChangeSubject,
  answers: readonly ApprovalEntry[],
): Part {
  const { change, approvals } = subject;
  const others = html`<div class="folds">${revokePart(site, visitor, subject)}${breakGlassPart(site, visitor, subject)}</div>`;
  if (approvals.state === 'unneeded' || !isOpenForAnswers(subject))
    return section(
      'Further actions',
      approvals.state === 'unneeded'
        ? 'This environment requires no approvals.'
        : 'It no longer waits for an answer.',
      others,
    );
  return section(
    'Your answer',
    `An approval covers exactly ${plural(change.objects, 'object')}, for ${change.environment} alone. ${releaseText(change)}`,
    html`<div id="answer" class="stack">${answerPart(site, visitor, subject, answers)}${others}</div>`,
  );
}

function releaseText({ isRequested, waitsFor }: Change): string {
  if (!isRequested) return 'After the last approval, a new check releases the change.';
  return waitsFor
    ? 'The server releases the change when nothing is missing.'
    : 'The last approval releases the change.';
}

/** Each `…Refusal` says why the visitor cannot sign. `roles` are the visitor's roles, and `able` those in which an approval would count. */
function answerPart(
  site: Site,
  visitor: Visitor,
  subject: ChangeSubject,
  answers: readonly ApprovalEntry[],
): Part {
  const { change, approvals } = subject;
  const { environment, set } = change;
  const roles = approverRolesOf(site.found()?.project, environment, visitor);
  const able = roles.filter((role) => approveRefusal(site, visitor, subject, role) === undefined);
  const open = approvals.roles.filter(({ given, count }) => given.length < count);
  // The preselected role is, if possible, one that the visitor can approve in and that still lacks approvals. A lift comes last.
  const lacking = [...new Set([...requiredRules(open), ...open])].map(({ role }) => role);
  const [role = 'ROLE'] = [...lacking.filter((one) => able.includes(one)), ...able, ...roles, ...lacking];
  const lifting = new Map(
    approvals.roles.flatMap((one) => (one.lifts ? [[one.role, liftsText(one.lifts)]] : [])),
  );
  const [noApproval, noRejection] = [
    approveRefusal(site, visitor, subject, role),
    rejectRefusal(visitor, subject),
  ];
  const [refusal, terminal] = [answerRefusal(site, visitor, subject), terminalPart(subject, role)];
  if (refusal !== undefined) return [refusalPart(refusal), terminal];
  const mine = answers
    .filter(({ person, counts }) => person === visitor.person && counts)
    .map(
      ({ statement = '', person = '', state }) =>
        html`<p><a href="${ADDRESSES.statement(environment, statement, person)}">Open your ${state === 'approved' ? 'approval' : 'rejection'}</a> to download or revoke it.</p>`,
    );
  const choices = able.length > 0 ? able : roles;
  const form = postForm(ADDRESSES.change(environment, set), visitor.formToken, [
    choices.length > 1
      ? selectField(
          { name: 'role', label: 'Your role', value: role, help: 'You count once, in one role.' },
          choices.map((one) => [one, lifting.has(one) ? `${one}: lifts ${lifting.get(one)}` : one]),
        )
      : hiddenField('role', role),
    areaField(
      {
        name: 'comment',
        label: noApproval ? 'Reason' : 'Comment',
        isRequired: true,
        help: 'A rejection needs a reason. The text is signed, and everybody who sees this change can read it.',
      },
      2,
    ),
    html`<p class="buttons">${noApproval ? undefined : html`<button class="primary" name="answer" value="approve" formnovalidate>${choices.length === 1 && lifting.has(role) ? `Lift ${lifting.get(role)}` : 'Approve'}</button>`}<button name="answer" value="reject">Reject</button></p>`,
  ]);
  const exceptions = able
    .filter((one) => lifting.has(one))
    .map(
      (one) =>
        html`<p class="notice">${mark('warn', 'An exception:')} an approval as ${one} lifts ${lifting.get(one)} for this change. ${capitalised(LIFT_SCOPE)}.</p>`,
    );
  const isEarly = Date.parse(change.notBefore ?? '') > site.host.now().getTime() + APPROVAL_DAYS * 86_400_000;
  const effect = html`<p><small>You sign on the next page. An approval lasts ${APPROVAL_DAYS} days and lifts no ${exceptions.length > 0 ? 'other ' : ''}finding.${isEarly ? ' It would expire before the change can pass, and be asked for again.' : ''} A rejection counts until you revoke it.</small></p>`;
  return [
    noApproval && refusalPart(noRejection ?? noApproval),
    mine,
    noRejection ? undefined : [exceptions, form, effect],
    fold(html`<span><b>Answer on the command line</b></span>`, terminal),
  ];
}

/** The server has the objects of a requested change, so its id is enough. Any other change needs its manifests. */
function terminalPart(
  { change: { environment, set, isRequested }, decision, approvals }: ChangeSubject,
  role: string,
): Part {
  const hasListing = decision.set.heading !== undefined;
  const words = isRequested
    ? [shortDigest(set), ...(approvals.roles.length > 1 ? ['--role', role] : [])]
    : [
        'PATH',
        ...(hasListing ? ['--listing', 'set.txt'] : []),
        '--role',
        role,
        '--env',
        environment,
        '--key',
        'KEY',
      ];
  const sentence = isRequested
    ? html`In the folder of <code>countersign.yaml</code>, these commands show the change, ask and sign:`
    : html`PATH stands for the manifests${hasListing ? html`, and <a href="#proof">the proof</a> offers set.txt` : undefined}. The command prints their set, which must be <code>sha256:${set}</code>.`;
  return html`<div><p>${sentence}</p>${command('approve', ...words)}${command('reject', ...words, '--reason', 'REASON')}</div>`;
}

const formFold = (
  title: string,
  effect: string,
  form: Part,
  refusal: UiError | undefined,
  terminal: Part,
): Part =>
  fold(
    html`<span><b>${title}</b></span>`,
    html`<div class="inside stack"><p>${effect}</p>${refusal ? refusalPart(refusal) : form}${terminal}</div>`,
  );

const button = (answer: string, text: string): Part =>
  html`<p class="buttons"><button name="answer" value="${answer}">${text}</button></p>`;

function revokePart(site: Site, visitor: Visitor, subject: ChangeSubject): Part {
  const { environment, set, isRequested } = subject.change;
  const named = isRequested ? [shortDigest(set)] : [`sha256:${set}`, '--env', environment, '--key', 'KEY'];
  return formFold(
    'Revoke the change',
    'Its records and approvals then no longer count, and the webhook denies it. Objects that already run stay.',
    postForm(ADDRESSES.change(environment, set), visitor.formToken, [
      inputField({ name: 'reason', label: 'Why it is revoked', isRequired: true }),
      button('revoke', 'Revoke'),
    ]),
    setRevocationRefusal(site, visitor, subject),
    command('revoke', ...named, '--reason', 'REASON'),
  );
}

function breakGlassPart(site: Site, visitor: Visitor, { change: { environment, set } }: ChangeSubject): Part {
  const rule = site.found()?.project.environments.find(({ name }) => name === environment)?.breakGlass;
  if (rule === undefined) return undefined;
  const { longestHours = BREAK_GLASS_HOURS, quorum = 1 } = rule;
  return formFold(
    'Break the glass in an emergency',
    `It lets every denied change into ${environment}, not only this one${quorum > 1 ? `, once ${quorum} people have signed for the incident` : ''}. Each is recorded, and another person must review it afterwards.`,
    postForm(ADDRESSES.change(environment, set), visitor.formToken, [
      inputField({ name: 'incident', label: 'Incident', isRequired: true }),
      inputField(
        { name: 'hours', label: 'Hours', value: '1', help: `At most ${longestHours}.`, isRequired: true },
        'number',
      ),
      inputField({
        name: 'users',
        label: 'Users',
        help: 'The names that the cluster or the Project knows, with commas. Empty means everybody.',
      }),
      inputField({ name: 'reason', label: 'What needs to be done' }),
      button('break-glass', 'Break the glass'),
    ]),
    breakGlassRefusal(site, visitor, environment),
    command('break-glass', '--incident', 'ID', '--for', '1h', '--env', environment),
  );
}
