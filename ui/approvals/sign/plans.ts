// SPDX-License-Identifier: Apache-2.0
// Turns a posted form of the web UI into the statement to sign: an approval, a rejection, a waiver or a revocation. The same form, time and
// Project always give the same bytes, so the preview and the signature agree.
import { HOUR_MS } from '../../../base/units.ts';
import {
  type AnySignedStatement,
  EXCLUSION_PHRASES,
  exclusionsOf,
  type GatheredStatements,
  mostDays,
  revocationsOf,
} from '../../../engine/approvals/index.ts';
import { liftsText } from '../../../engine/process/waiting.ts';
import type { Draft } from '../../../project/people/draft.ts';
import {
  approvalDraft,
  BREAK_GLASS_HOURS,
  breakGlassDraft,
  type DraftContext,
  rejectionDraft,
  revocationDraft,
  secondDraft,
  setRevocationDraft,
  waiverDraft,
} from '../../../project/people/drafts.ts';
import { ADDRESSES, choiceIn, notFound, type Site, textIn, UiError, type Visit } from '../../site/index.ts';
import { changeAt, findingAt, requestsIn, statementAt, waiverAt } from '../subjects.ts';
import { daysIn, hoursIn, optionalTextIn, requiredTextIn, waiverScopesOf } from './fields.ts';
import {
  answerRefusal,
  approveRefusal,
  approverRolesOf,
  breakGlassRefusal,
  loginRefusal,
  rejectRefusal,
  setRevocationRefusal,
  waiverApprovalRefusal,
  waiverRequestRefusal,
  waiverRevocationRefusal,
} from './refusals.ts';

/** One statement that a visitor wants to sign. */
export interface SigningPlan {
  readonly draft: Draft;
  /** The statement in words, after "your": `approval of shop 2.1.0`. */
  readonly title: string;
  /** The page of the form, which is also the address that receives it. */
  readonly address: string;
  /** The form fields from which this plan can be rebuilt. */
  readonly fields: Readonly<Record<string, string | undefined>>;
  /** Called after signing, with all verified statements including the new one. Says why it would have no effect; undefined if it has. */
  faultIn(gathered: GatheredStatements, signed: AnySignedStatement): string | undefined;
}

/** Checks a form and drafts its statement, dated `time`. Rejects with {UiError} or {UsageError} if the visitor may not sign it */
export type Planner = (
  site: Site,
  visit: Pick<Visit, 'visitor' | 'params' | 'query' | 'form'>,
  time: Date,
) => Promise<SigningPlan>;

function refuseIf(refusal: UiError | undefined): void {
  if (refusal !== undefined) throw refusal;
}

function draftContextOf(site: Site, name: string, now: Date): DraftContext {
  const project = site.found()?.project;
  const environment = project?.environments.find((one) => one.name === name);
  if (project === undefined || environment === undefined) throw notFound('the environment');
  return { project, environment, now };
}

function answerIn<Word extends string>(form: URLSearchParams, words: readonly Word[]): Word {
  const answer = choiceIn(form, 'answer', words);
  if (answer !== undefined) return answer;
  throw new UiError('UI_REQUEST', 'the form has no answer', `go back, and choose ${words.join(' or ')}`);
}

/** Approves, rejects or revokes a change, or breaks the glass of its environment. Each `…Refusal` returns why the visitor may not sign, or undefined. */
export const changePlan: Planner = async (site, visit, time) => {
  const { visitor, form } = visit;
  const subject = await changeAt(site, visit);
  const { environment, set, name } = subject.change;
  const [answer, role = ''] = [
    answerIn(form, ['approve', 'reject', 'revoke', 'break-glass']),
    textIn(form, 'role'),
  ];
  const address = ADDRESSES.change(environment, set);
  if (answer === 'break-glass') {
    refuseIf(breakGlassRefusal(site, visitor, environment));
    return breakGlassPlan(form, address, draftContextOf(site, environment, time));
  }
  if (answer === 'revoke') {
    refuseIf(setRevocationRefusal(site, visitor, subject));
    const reason = requiredTextIn(form, 'reason', 'a revocation requires a reason');
    return {
      draft: setRevocationDraft({ set, reason }, draftContextOf(site, environment, time)),
      ...{ title: `revocation of ${name}`, address, fields: { answer, reason }, faultIn: () => undefined },
    };
  }
  refuseIf(answerRefusal(site, visitor, subject));
  const context = draftContextOf(site, environment, time);
  const roles = approverRolesOf(context.project, environment, visitor);
  if (!roles.includes(role))
    throw new UiError(
      'UI_FORBIDDEN',
      `you do not have the role ${JSON.stringify(role)}`,
      `answer as ${roles.join(' or ')}`,
    );
  if (answer === 'reject') {
    refuseIf(rejectRefusal(visitor, subject));
    const reason = requiredTextIn(form, 'comment', 'a rejection requires a reason');
    return {
      draft: rejectionDraft({ set, role, reason, outline: subject.outline }, context),
      ...{ title: `rejection of ${name}`, address, fields: { answer, role, comment: reason } },
      faultIn: ({ standing }, { id, person }) =>
        standing.approvals?.rejections?.some((one) => one.id === id && one.person === person)
          ? undefined
          : 'it was revoked',
    };
  }
  refuseIf(approveRefusal(site, visitor, subject, role));
  const comment = optionalTextIn(form, 'comment');
  const policiesDigest = subject.decision.policiesDigest?.sha256;
  const lifts = subject.approvals.roles.find((one) => one.role === role)?.lifts;
  return {
    draft: approvalDraft({ set, role, comment, policiesDigest, outline: subject.outline }, context),
    ...{
      title: lifts ? `lift of ${liftsText(lifts)} for ${name}` : `approval of ${name}`,
      address,
      fields: { answer, role, comment },
    },
    faultIn: ({ standing: { approvals: duty } }, { id, person }) => {
      // `duty` is the environment's requirement with all approvals given. `exclusionsOf` says why one does not count.
      const given = duty?.given.find((one) => one.id === id && one.person === person);
      if (duty === undefined || given === undefined) return 'the environment requires no approvals';
      const { requester } = subject.decision;
      // `authors` is empty, because `approveRefusal` above has already refused the authors of the change.
      const origin = { authors: [], ...(requester && { requester }) };
      const why = exclusionsOf(duty, {
        environment,
        setDigest: set,
        time: site.host.now(),
        origin,
        policiesDigest,
      })(given);
      return why && `${person} ${EXCLUSION_PHRASES[why]}`;
    },
  };
};

function breakGlassPlan(form: URLSearchParams, address: string, context: DraftContext): SigningPlan {
  const incident = requiredTextIn(form, 'incident', 'a break-glass requires the id of an incident');
  const hours = hoursIn(form, context.environment.breakGlass?.longestHours ?? BREAK_GLASS_HOURS);
  const [reason, users] = [optionalTextIn(form, 'reason'), optionalTextIn(form, 'users')];
  const until = new Date(context.now.getTime() + hours * HOUR_MS).toISOString();
  const named = users?.split(',').map((user) => user.trim()) ?? [];
  return {
    draft: breakGlassDraft({ incident, until, reason, users: named }, context),
    ...{ title: `break-glass for ${incident}`, address, faultIn: () => undefined },
    fields: { answer: 'break-glass', incident, hours: String(hours), reason, users },
  };
}

const revoking = (
  target: AnySignedStatement,
  reason: string,
  context: DraftContext,
): Pick<SigningPlan, 'draft' | 'faultIn'> => ({
  draft: revocationDraft(target, reason, context),
  faultIn: ({ signed }) =>
    revocationsOf(signed)(target) ? undefined : `the ${target.kind} would stay in force`,
});

/** Approves or revokes a waiver that was requested earlier. `secondDraft` drafts the approval by the required second person. */
export const waiverPlan: Planner = async (site, visit, time) => {
  const { visitor, form } = visit;
  const { request, gathered } = await waiverAt(site, visit);
  const { environment, id, rule } = request;
  const answer = answerIn(form, ['approve', 'revoke']);
  refuseIf((answer === 'approve' ? waiverApprovalRefusal : waiverRevocationRefusal)(site, visitor, request));
  const target = gathered.signed.find((one) => one.id === id && one.person === request.requester);
  if (target?.kind !== 'waiver') throw notFound('the waiver');
  const [context, address] = [draftContextOf(site, environment, time), ADDRESSES.waiver(environment, id)];
  if (answer === 'revoke') {
    const comment = requiredTextIn(form, 'comment', 'a revocation requires a reason');
    return {
      ...revoking(target, comment, context),
      title: `revocation of the waiver of ${rule}`,
      address,
      fields: { answer, comment },
    };
  }
  const comment = optionalTextIn(form, 'comment');
  return {
    draft: secondDraft(target, { comment }, context),
    ...{ title: `approval of the waiver of ${rule}`, address, fields: { answer, comment } },
    faultIn: ({ standing }) =>
      standing.waivers.some((one) => one.id === id) ? undefined : 'the waiver would still not count',
  };
};

/** Requests a new waiver for one finding. */
export const requestPlan: Planner = async (site, visit, time) => {
  const { visitor, form } = visit;
  const subject = await findingAt(site, visit);
  refuseIf(waiverRequestRefusal(site, visitor, subject));
  const { environment, decision, finding } = subject;
  const { rule, severity } = finding;
  const context = draftContextOf(site, environment, time);
  const object = choiceIn(form, 'covers', waiverScopesOf(finding.object)) ?? finding.object;
  const days = daysIn(form, mostDays(severity, context.project.waivers?.longestDays), severity);
  const reason = requiredTextIn(form, 'reason', 'a waiver requires a reason');
  const ticket = requiredTextIn(form, 'ticket', 'a waiver requires a ticket');
  const { requests } = await requestsIn(site, environment);
  const waiting = requests.filter(
    ({ state, requester }) => state === 'waiting' && requester === visitor.person,
  );
  if (waiting.some((one) => one.rule === rule && one.object === object))
    throw new UiError(
      'UI_CONFLICT',
      'you have already asked for this waiver',
      'wait for its approval, or revoke it on its page and ask again',
    );
  const expires = new Date(time.getTime() + days * 86_400_000).toISOString();
  return {
    draft: waiverDraft({ rule, object, reason, ticket, expires }, context, severity),
    title: `request to waive ${rule}`,
    address: ADDRESSES.newWaiver(environment, { rule, object: finding.object, decision }),
    fields: { covers: object, days: String(days), reason, ticket },
    faultIn: ({ signed }, own) => (revocationsOf(signed)(own) ? 'it was revoked' : undefined),
  };
};

/** Whether a statement is an approval or rejection of a set (its subject is `set.txt`) that its signer can still revoke here. */
export const isRevocable = (
  signed: AnySignedStatement,
  gathered: GatheredStatements,
  { person }: Visit['visitor'],
): boolean =>
  (signed.kind === 'approval' || signed.kind === 'rejection') &&
  signed.statement.subject[0]?.name === 'set.txt' &&
  signed.person === person &&
  !revocationsOf(gathered.signed)(signed);

export const revocationPlan: Planner = async (site, visit, time) => {
  const { signed, gathered } = await statementAt(site, visit);
  const { environment } = signed.statement.predicate;
  refuseIf(loginRefusal(site, visit.visitor, environment, 'approval'));
  if (!isRevocable(signed, gathered, visit.visitor))
    throw new UiError(
      'UI_CONFLICT',
      'this page revokes only your own approvals and rejections, and each only once',
      'use countersign revoke for other statements',
    );
  const comment = requiredTextIn(visit.form, 'comment', 'a revocation requires a reason');
  return {
    ...revoking(signed, comment, draftContextOf(site, environment, time)),
    title: `revocation of your ${signed.kind}`,
    address: ADDRESSES.statement(environment, signed.id, signed.person),
    fields: { comment },
  };
};
