// SPDX-License-Identifier: Apache-2.0
// Counts the approvals of a requested change for each role, and says who could give the missing ones.
import { sum } from '../../../base/numbers.ts';
import { type Approval, countApprovals } from '../../approvals/approval.ts';
import { requiredRules } from '../../approvals/lifts.ts';
import { membersOf } from '../../approvals/signatories.ts';
import { digestOfAll } from '../../config/binding.ts';
import { isAmong, type Person } from '../../config/people.ts';
import type { Environment } from '../../config/project.ts';
import { freezesAt } from '../../process/freeze.ts';
import { canLiftInRole, liftsFor, type Obstacle } from '../../process/waiting.ts';
import type { RequestedChange, RequestFacts } from './request.ts';
import type { ChangeSummary, RoleProgress } from './view.ts';

type Counted = RequestedChange['counted'];

/** The approvals that a check would count now. A check knows the objects too, and so may count fewer. */
export const countedNow = (change: RequestedChange, facts: RequestFacts): Counted =>
  count(change, facts, () => true);

/** The approvals that people are told of. A role that must sign again for the freeze of an incident has none. */
export function givenNow(change: RequestedChange, facts: RequestFacts): Counted {
  const { approvals = [], freezes } = facts.environment;
  return count(change, facts, canLiftInRole(approvals, freezesAt(freezes, facts.now)));
}

function count(
  { set, asked, uncounted = [], process }: RequestedChange,
  { duty, binding, environment, now }: RequestFacts,
  isUsable: (approval: Approval) => boolean,
): Counted {
  if (duty === undefined) return [];
  return countApprovals(
    {
      ...duty,
      given: duty.given.filter((one) => one.digest === set && !uncounted.includes(one.id) && isUsable(one)),
    },
    {
      environment: environment.name,
      setDigest: set,
      time: now,
      origin: asked,
      hindrances: { promotion: process?.isUnpromoted === true, freezes: freezesAt(environment.freezes, now) },
      policiesDigest: binding && digestOfAll(binding.policies),
    },
  ).got;
}

/** Each required role, and each lifting role that has lifted something or could lift one of the obstacles. */
export function progressOf(
  change: RequestedChange,
  counted: Counted,
  obstacles: readonly Obstacle[],
  { project, environment }: RequestFacts,
): readonly RoleProgress[] {
  return (environment.approvals ?? []).flatMap((rule) => {
    const { role, count, from } = rule;
    const approvedBy = counted.filter((one) => one.role === role).map(({ person }) => person);
    const wanted = liftsFor(rule, obstacles);
    const lifts =
      wanted.length > 0
        ? wanted
        : change.process?.lifted?.flatMap((one) => (one.role === role ? one.what : []));
    if (rule.lifts !== undefined && wanted.length === 0 && (!lifts?.length || approvedBy.length < count))
      return [];
    const groups = Object.entries(project.login?.groups?.map ?? {}).flatMap(([name, own]) =>
      own.some((group) => from.includes(group)) ? [membersOf(name)] : [],
    );
    const able = (project.people ?? []).filter(
      (person) => isAmong(person, from) && isFree(person, change, counted),
    );
    return {
      role,
      count,
      approvedBy,
      missing: approvedBy.length >= count ? [] : [...able.map(({ name }) => name), ...groups],
      ...(rule.lifts && lifts && { lifts }),
    };
  });
}

export const isOpenRole = ({ approvedBy, count }: RoleProgress): boolean => approvedBy.length < count;

/** The number of required approvals that are missing. */
export const lackingOf = (approvals: readonly RoleProgress[]): number =>
  sum(requiredRules(approvals).map(({ count, approvedBy }) => Math.max(0, count - approvedBy.length)));

/** Stands for the approvals of the lifting roles whose count is met. */
export const liftsKey = (counted: Counted, { approvals = [] }: Environment): string =>
  approvals
    .flatMap(({ role, count, lifts }) => {
      const own = counted.filter((one) => one.role === role).map(({ digest }) => digest);
      return lifts !== undefined && own.length >= count ? own : [];
    })
    .join();

/** Whether a person has neither requested, written nor approved the change. */
const isFree = (
  { name }: Person,
  { asked }: RequestedChange,
  counted: readonly { readonly person: string }[],
): boolean =>
  name !== asked.requester?.id &&
  !asked.authors.includes(name) &&
  !counted.some(({ person }) => person === name);

/** Whether the change waits for an approval or a lift that this person could give. */
export function waitsFor(
  person: Person,
  change: RequestedChange,
  { state, approvals }: Pick<ChangeSummary, 'state' | 'approvals'>,
  { approvals: rules = [] }: Environment,
): boolean {
  const counted = approvals.flatMap(({ approvedBy }) => approvedBy.map((name) => ({ person: name })));
  const isOpen = (role: string): boolean => approvals.some((one) => one.role === role && isOpenRole(one));
  return (
    state === 'waiting' &&
    isFree(person, change, counted) &&
    rules.some(({ role, from }) => isOpen(role) && isAmong(person, from))
  );
}
