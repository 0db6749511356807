// SPDX-License-Identifier: Apache-2.0
// Decides whether a visitor may sign an approval, a rejection or a waiver in the browser. Each `…Refusal` function returns the reason why
// not, or undefined. A page shows that reason instead of its form, and plans.ts throws it if the form is posted anyway.

import {
  isSignerAmong,
  isWaivable,
  mostDays,
  roleFault,
  signatoriesOf,
} from '../../../engine/approvals/index.ts';
import type { Project } from '../../../engine/config/project.ts';
import { hasSameSettings } from '../../../engine/record/binding.ts';
import { trustOf } from '../../../project/people/standing.ts';
import { listed, shortDigest } from '../../../reports/html/parts/index.ts';
import type { WaiverRequest } from '../../people/index.ts';
import { isNamedIn, type Site, type Stage, UiError, type Visitor } from '../../site/index.ts';
import type { ChangeSubject, FindingSubject } from '../subjects.ts';

const forbidden = (message: string, hint: string): UiError => new UiError('UI_FORBIDDEN', message, hint);
const conflict = (message: string, hint: string): UiError => new UiError('UI_CONFLICT', message, hint);
const either = (names: readonly string[]): string => [listed(names, 'or')].flat(3).join('');
const ask = (names: readonly string[]): string =>
  names.length === 0 ? 'ask an administrator to name more people in the Project' : `ask ${either(names)}`;
const BY_KEY = 'sign with your key on the command line';

/** Why this visitor's login cannot sign approvals, waivers or a break-glass in an environment. */
export function loginRefusal(
  site: Site,
  { how, person, groups }: Visitor,
  environment: string,
  use: 'approval' | 'waiver' | 'break-glass',
): UiError | undefined {
  const project = site.found()?.project;
  if (!project?.environments.some(({ name }) => name === environment))
    return conflict(
      `this server has no Project with the environment ${JSON.stringify(environment)}`,
      'sign on the command line, beside the Project of that environment',
    );
  const { login } = project;
  if (login === undefined)
    return forbidden('the Project has no login, so nobody can sign in the browser', BY_KEY);
  if (how !== 'login')
    return forbidden('the one-time address only views', 'log in with your own account to sign');
  if (!login.uses.includes(use))
    return forbidden(`a login cannot sign this, because login.uses of the Project lacks "${use}"`, BY_KEY);
  if (!login.environments.some((name) => name === environment || name === '*'))
    return forbidden(
      `a login cannot sign here, because login.environments of the Project lacks ${JSON.stringify(environment)}`,
      BY_KEY,
    );
  return groups !== undefined || project.people?.some(({ name }) => name === person)
    ? undefined
    : forbidden(
        'your login belongs to no person in the Project',
        'ask an administrator to add you to "people"',
      );
}

/** The stages before a change reaches the cluster. Only in these does an "answer", an approval or a rejection, have an effect. */
const OPEN_STAGES: readonly Stage[] = [
  'denied',
  'waiting',
  'rejected',
  'approved',
  'unverified',
  'released',
  'refused',
  'expired',
];

export const isOpenForAnswers = ({ change }: ChangeSubject): boolean => OPEN_STAGES.includes(change.stage);

/** The roles in which a visitor may approve or reject changes in the environment `name`. */
export function approverRolesOf(
  project: Project | undefined,
  name: string,
  { person = '', groups = [] }: Pick<Visitor, 'person' | 'groups'>,
): readonly string[] {
  const environment = project?.environments.find((one) => one.name === name) ?? {};
  const { approvals = [] } = { approvals: undefined, ...environment };
  return approvals
    .map(({ role }) => role)
    .filter(
      (role) => roleFault({ person, groups, role }, { approvals }, project?.people ?? []) === undefined,
    );
}

/** Why this visitor can neither approve nor reject a change. */
export function answerRefusal(site: Site, visitor: Visitor, subject: ChangeSubject): UiError | undefined {
  const { change, approvals } = subject;
  if (approvals.state === 'unneeded')
    return conflict(
      'this environment requires no approvals',
      'set "approvals" for it in the Project to ask for them',
    );
  if (!isOpenForAnswers(subject))
    return conflict(
      `the change is ${change.stage.replace('-', ' ')}, so an answer has no effect`,
      change.successor === undefined
        ? 'to stop a change that has started, revoke it'
        : 'answer the newer change instead',
    );
  const refusal = loginRefusal(site, visitor, change.environment, 'approval');
  if (refusal !== undefined || approverRolesOf(site.found()?.project, change.environment, visitor).length > 0)
    return refusal;
  return forbidden(
    `you do not have the role ${either(approvals.roles.map(({ role }) => JSON.stringify(role)))}`,
    ask([...new Set(approvals.roles.flatMap(({ able }) => able))]),
  );
}

/** Why the approval of a person who has the role would not count. `fault` says why the check's record does not verify. */
export function approveRefusal(
  site: Site,
  { person = '' }: Visitor,
  { change, decision, approvals, fault }: ChangeSubject,
  role: string,
): UiError | undefined {
  const hint = (text: string): string =>
    change.isRequested ? 'the requester must repeat countersign deploy' : text;
  const state = approvals.roles.find((one) => one.role === role);
  if (state === undefined)
    return conflict(
      `the role ${JSON.stringify(role)} only makes exceptions, and this change needs none`,
      'sign in that role when a freeze or its promotion holds the change back',
    );
  const project = site.found()?.project;
  const [checked = '', now = ''] = [decision.projectDigest?.sha256, project?.digest];
  // A person may still sign a change that they approved in GitLab or GitHub, because a signature is the stronger evidence.
  const own = state?.given.find((one) => one.person === person);
  if (own !== undefined && own.how !== 'forge')
    return conflict('you have already approved this change', 'each person counts once');
  const why = state?.excluded.find((one) => one.person === person)?.why;
  if (why !== undefined)
    return forbidden(`your approval would not count: ${person} ${why}`, ask(state?.able ?? []));
  if (approvals.rejections.some((one) => one.person === person))
    return conflict('you have rejected this change', 'revoke your rejection before you approve');
  if (approvals.trouble !== undefined)
    return new UiError(
      'UI_UNAVAILABLE',
      `approvals cannot be counted: ${approvals.trouble}`,
      'ask an administrator to fix this',
    );
  if (fault !== undefined)
    return conflict(
      'the record of this check does not verify, so its findings, images and requester may be false',
      hint('run the check again with check --server, or with a key that the Project trusts for records'),
    );
  if (decision.verdict === 'error')
    return conflict(
      'the objects could not be evaluated, so they cannot be approved',
      hint('fix the error, and check the change again'),
    );
  if (project !== undefined && hasSameSettings(decision, project)) return undefined;
  return conflict(
    `the change was checked with another Project (sha256:${shortDigest(checked)}) than this server has (sha256:${shortDigest(now)})`,
    hint(
      'run the check again with the current Project, because its rules may find other things; if the check has the newer one, ask an administrator to reload the server',
    ),
  );
}

export const rejectRefusal = ({ person }: Visitor, { approvals }: ChangeSubject): UiError | undefined =>
  approvals.rejections.some((one) => one.person === person)
    ? conflict('you have already rejected this change', 'the rejection counts until you revoke it')
    : undefined;

/** Why this visitor cannot revoke a change. As on the command line, a login for approvals or for break-glass may. */
export const setRevocationRefusal = (
  site: Site,
  visitor: Visitor,
  { change: { environment, stage } }: ChangeSubject,
): UiError | undefined =>
  stage === 'revoked'
    ? conflict('the change is already revoked', 'deploy another version')
    : loginRefusal(site, visitor, environment, 'break-glass') &&
      loginRefusal(site, visitor, environment, 'approval');

export function breakGlassRefusal(site: Site, visitor: Visitor, environment: string): UiError | undefined {
  const project = site.found()?.project;
  const rule = project?.environments.find(({ name }) => name === environment)?.breakGlass;
  if (rule === undefined)
    return conflict('this environment does not allow break-glass', 'set "breakGlass" for it in the Project');
  const isNamed = isSignerAmong(
    { person: visitor.person ?? '', groups: visitor.groups ?? [] },
    project?.people ?? [],
    rule.from,
  );
  return (
    loginRefusal(site, visitor, environment, 'break-glass') ??
    (isNamed ? undefined : forbidden('the Project does not let you use break-glass here', ask(rule.from)))
  );
}

export function waiverApprovalRefusal(
  site: Site,
  visitor: Visitor,
  { environment, state, requester, able }: WaiverRequest,
): UiError | undefined {
  if (state === 'approved') return conflict('the waiver already has its approval', 'one approval is enough');
  if (state !== 'waiting')
    return conflict(`the waiver is ${state}`, 'ask for a new waiver on the page of the denied decision');
  const refusal = loginRefusal(site, visitor, environment, 'waiver');
  if (refusal !== undefined || (requester !== visitor.person && isNamedIn(able, visitor))) return refusal;
  const why =
    visitor.person === requester
      ? 'you requested this waiver, so another person must approve it'
      : 'the Project does not let you approve waivers';
  return forbidden(why, ask(able));
}

/** Why this visitor cannot revoke a waiver. As on the command line, everybody who may sign a waiver may revoke one. */
export const waiverRevocationRefusal = (
  site: Site,
  visitor: Visitor,
  { environment, state }: WaiverRequest,
): UiError | undefined =>
  state === 'waiting' || state === 'approved'
    ? loginRefusal(site, visitor, environment, 'waiver')
    : conflict(`the waiver is already ${state}`, 'it covers no finding');

/** The other people who can approve a waiver that this visitor requests. `by` lists a person's valid keys and logins. */
export function waiverApprovers(site: Site, { person }: Visitor, environment: string): readonly string[] {
  const project = site.found()?.project;
  if (project === undefined) return [];
  const criteria = {
    from: project.waivers?.from ?? [],
    uses: ['waiver'],
    environment,
    now: site.host.now(),
  } as const;
  return signatoriesOf(project, trustOf(project), criteria).flatMap(({ name, by }) =>
    by.length > 0 && name !== person ? [name] : [],
  );
}

export function waiverRequestRefusal(
  site: Site,
  visitor: Visitor,
  { environment, finding }: FindingSubject,
): UiError | undefined {
  const FIX = 'fix what the rule found';
  if (!isWaivable(finding.rule))
    return conflict(`rule ${JSON.stringify(finding.rule)} can never be waived`, FIX);
  if (mostDays(finding.severity, site.found()?.project.waivers?.longestDays) === 0)
    return conflict(`the Project allows no waiver of ${finding.severity} findings`, FIX);
  if (waiverApprovers(site, visitor, environment).length === 0)
    return conflict(
      'no other person can approve a waiver here',
      `${FIX}, or ask an administrator to name people under waivers.from`,
    );
  return loginRefusal(site, visitor, environment, 'waiver');
}
