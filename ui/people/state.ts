// SPDX-License-Identifier: Apache-2.0
// Counts the approvals of a change for the web UI, with the same code as `check`, and finds the people who can still approve.

import type { Trust } from '../../attest/trust/index.ts';
import {
  type Approval,
  type ApprovalRequirement,
  type ChangeOrigin,
  countApprovals,
  EXCLUSION_PHRASES,
  type GatheredStatements,
  type ImportOrigin,
  REJECTED_RULE,
  rejectionsOfRecord,
  requiredRules,
  signatoriesOf,
} from '../../engine/approvals/index.ts';
import { environmentAnywhere } from '../../engine/config/environments.ts';
import { providerGroups } from '../../engine/config/people.ts';
import type { Liftable } from '../../engine/config/process.ts';
import type { Project } from '../../engine/config/project.ts';
import { freezesAt } from '../../engine/process/freeze.ts';
import { liftedAs } from '../../engine/process/rules.ts';
import { canLiftInRole } from '../../engine/process/waiting.ts';
import { policiesDigestOf } from '../../engine/record/binding.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { trustOf } from '../../project/people/standing.ts';
import type { ApprovalState, GivenApproval, RoleState } from '../site/index.ts';

const VIA = {
  'merge-request': 'GitLab merge request',
  deployment: 'GitLab deployment',
  'pull-request': 'GitHub pull request',
  run: 'GitHub run',
} as const;

/** The origin of an imported approval, such as `GitLab merge request 42`. */
export const forgeText = ({ via, number }: ImportOrigin): string => `${VIA[via]} ${number}`;

const isMet = ({ given, count }: RoleState): boolean => given.length >= count;

/**
 * The approvals that a record itself counted. Use this for a change that was released, because its approvals expire later. The lists
 * `able`, `excluded` and `rejections` stay empty, because they describe the present, which a record does not know.
 */
export function recordedApprovals({ approvalRule, findings, process }: DecisionPredicate): ApprovalState {
  if (approvalRule === undefined) return { state: 'unneeded', roles: [], rejections: [] };
  const roles = approvalRule.required.map(({ role, count }) => ({
    role,
    count,
    ...liftsOf(role, process?.lifted),
    given: approvalRule.got
      .filter((one) => one.role === role)
      .map(({ person, how = 'key' }) => ({ person, how })),
    able: [],
    excluded: [],
  }));
  const isRejected = findings.some(({ rule }) => rule === REJECTED_RULE);
  return {
    state: isRejected
      ? 'rejected'
      : roles.length === 0
        ? 'unneeded'
        : roles.every(isMet)
          ? 'approved'
          : 'waiting',
    roles,
    rejections: [],
  };
}

/** The field `lifts` of a role, if it has made one of these lifts. */
function liftsOf(
  role: string,
  made: readonly { readonly what: Liftable; readonly role?: string }[] = [],
): Pick<RoleState, 'lifts'> {
  const lifts = made.flatMap((one) => (one.role === role ? one.what : []));
  return lifts.length === 0 ? {} : { lifts };
}

interface CountingContext {
  readonly project: Project;
  readonly gathered: GatheredStatements;
  readonly origin: ChangeOrigin;
  readonly now: Date;
}

// Cached, because every change of a list needs the same values.
const trusts = new WeakMap<Project, Trust>();
const bySet = new WeakMap<ApprovalRequirement, ReadonlyMap<string, readonly Approval[]>>();

/**
 * The approvals of a decision's set today. `duty` is the environment's requirement, with all approvals that were given. For each role,
 * `able` can still approve. `excluded` cannot, such as the requester and the authors (`origin`).
 */
export function approvalState(
  decision: DecisionPredicate,
  { project, gathered, origin, now }: CountingContext,
): ApprovalState {
  const { approvals: duty, unverified } = gathered.standing;
  if (duty === undefined) return { state: 'unneeded', roles: [], rejections: [] };
  const trust = trusts.get(project) ?? trustOf(project);
  const sets = bySet.get(duty) ?? Map.groupBy(duty.given, ({ digest }) => digest);
  trusts.set(project, trust);
  bySet.set(duty, sets);
  const [environment, setDigest] = [decision.scope.environment ?? '', decision.set.digest.sha256];
  const given = sets.get(setDigest) ?? [];
  const hindrances = {
    promotion: decision.findings.some(({ rule }) => liftedAs(rule) === 'promotion'),
    freezes: freezesAt(environmentAnywhere(project, environment)?.freezes, now),
  };
  const {
    got,
    lifts,
    lifting = [],
  } = countApprovals(
    { ...duty, given: given.filter(canLiftInRole(duty.rules, hindrances.freezes)) },
    { environment, setDigest, time: now, origin, hindrances, policiesDigest: policiesDigestOf(decision) },
  );
  // A role with `lifts` is shown only while it lifts something, or could.
  const possible = lifting.flatMap(({ role, lifts: open }) => open.map((what) => ({ role, what })));
  const rules = duty.rules.flatMap(({ lifts: stated, ...rule }) => {
    const own = liftsOf(rule.role, [...(lifts ?? []), ...possible]);
    return stated === undefined || own.lifts ? { ...rule, ...own } : [];
  });
  const authors = [...origin.authors, ...given.flatMap(({ imported }) => imported?.authorNames ?? [])];
  const counted = given.filter(({ id, person }) =>
    got.some((one) => one.digest === id && one.person === person),
  );
  const roles = rules.map(({ role, count, from, lifts: liftable }): RoleState => {
    const own = counted.filter((one) => one.role === role);
    // The people of the role who have not approved in it. `by` has their valid keys and logins. An empty `why` means that they can.
    const named = signatoriesOf(project, trust, { from, uses: ['approval'], environment, now });
    // A group of the provider may include the requester and the people who have approved, although the rule does not name them.
    const unnamed = [origin.requester?.id, ...counted.map(({ person }) => person)].flatMap((name) =>
      name === undefined || named.some((one) => one.name === name) ? [] : [{ name, by: ['login'] }],
    );
    const isOpen = providerGroups(project.login).some((group) => from.includes(group));
    const others = [...named, ...(isOpen ? unnamed : [])]
      .filter(({ name }) => !own.some(({ person }) => person === name))
      .map(({ name: person, by }) => {
        if (person === origin.requester?.id) return { person, why: EXCLUSION_PHRASES.requester };
        if (authors.includes(person)) return { person, why: EXCLUSION_PHRASES.author };
        if (by.length === 0) return { person, why: 'has no valid key or login for approvals' };
        const other = counted.find((one) => one.person === person);
        const rule = duty.rules.find((one) => one.role === other?.role);
        // A person counts in one role only. If their other role has more approvals than it needs, they may still approve in this one.
        const isNeeded =
          rule !== undefined && counted.filter((one) => one.role === rule.role).length <= rule.count;
        return { person, why: isNeeded ? `counts once, and has approved as ${rule.role}` : '' };
      });
    return {
      role,
      count,
      ...(liftable && { lifts: liftable }),
      given: own.map(givenOf).sort((a, b) => Date.parse(a.time) - Date.parse(b.time)),
      able: others
        .filter(({ person, why }) => why === '' && named.some(({ name }) => name === person))
        .map(({ person }) => person),
      excluded: others.filter(({ why }) => why !== ''),
    };
  });
  const rejections = rejectionsOfRecord(duty, decision.set).map(({ person, time, reason }) => ({
    person,
    time,
    reason,
  }));
  const [trouble] = unverified;
  const isApproved = trouble === undefined && requiredRules(roles).every(isMet);
  const met = roles.length === 0 ? 'unneeded' : 'approved';
  const state = rejections.length > 0 ? 'rejected' : isApproved ? met : 'waiting';
  return { state, roles, rejections, ...(trouble === undefined ? {} : { trouble }) };
}

const givenOf = ({ person, how, time, imported }: Approval): GivenApproval & { readonly time: string } => ({
  person,
  how,
  time: imported?.approvedAt ?? time,
  ...(imported && { source: forgeText(imported) }),
});
