// SPDX-License-Identifier: Apache-2.0
// Computes the state of a requested change. The result only says when the server checks it again, and what people are told: the check
// itself decides whether the change is allowed.
import { plural } from '../../../base/text.ts';
import { type ApprovalRequirement, countApprovals } from '../../approvals/approval.ts';
import { rejectedText, rejectionRemedy } from '../../approvals/rejection.ts';
import { membersOf } from '../../approvals/signatories.ts';
import { digestOfAll } from '../../config/binding.ts';
import { isAmong, type Person } from '../../config/people.ts';
import type { Environment, Project } from '../../config/project.ts';
import type { EnvironmentBinding } from '../../evaluate/binding.ts';
import type { ApprovedSet } from '../bundle/set.ts';
import { endOfSet, isInForce, type Timeline } from '../timeline/timeline.ts';
import type { RequestedChange } from './request.ts';
import { type ChangeState, ID_DIGITS, type RoleProgress } from './view.ts';

/** What a server knows about one environment at one moment. */
export interface RequestFacts {
  readonly project: Project;
  readonly environment: Environment;
  readonly binding: EnvironmentBinding | undefined;
  readonly duty: ApprovalRequirement | undefined;
  readonly timeline: Timeline;
  /** The change bundles, and the requested changes with the newest first. */
  readonly sets: readonly ApprovedSet[];
  readonly changes: readonly RequestedChange[];
  /** Whether the requester of a change is still among the deployers, with the same key and under the same name. */
  readonly mayAsk: (change: RequestedChange) => boolean;
  readonly now: Date;
}

export interface ChangeStatus {
  readonly state: ChangeState;
  readonly note: string;
  readonly approvals: readonly RoleProgress[];
  /** Whether it waits, and has approvals enough that its last check did not see. */
  readonly isDue: boolean;
}

/** How long a change waits, and how long it is listed. */
export const WAITING_MS = 14 * 86_400_000;

export const idOf = ({ set }: Pick<RequestedChange, 'set'>): string => set.slice(0, ID_DIGITS);

/** Changes with the settings or the policies of an environment. */
export const bindingKey = (binding: EnvironmentBinding | undefined): string =>
  digestOfAll([binding?.settingsDigest ?? '', ...(binding?.policies ?? [])]);

const ASK_AGAIN = 'to ask for these objects again, make a new commit or add --revision TEXT';
const RENEW = 'run the same deploy again';

export function statusOf(change: RequestedChange, facts: RequestFacts): ChangeStatus {
  const counted = change.deniedBy === undefined ? change.counted : countedNow(change, facts);
  const approvals = progressOf(change, counted, facts);
  const lacking = approvals.reduce((sum, one) => sum + Math.max(0, one.count - one.approvedBy.length), 0);
  const [state, note] =
    change.deniedBy === undefined ? afterAllow(change, facts) : afterDenial(change, lacking, facts);
  const isNew = counted.some(({ digest }) => !change.counted.some((one) => one.digest === digest));
  return { state, note, approvals, isDue: state === 'waiting' && lacking === 0 && isNew };
}

type StateAndNote = readonly [ChangeState, string];

function afterAllow(change: RequestedChange, facts: RequestFacts): StateAndNote {
  const { timeline, sets, changes, now } = facts;
  const bundle = sets.find(({ id }) => id === change.decision);
  const fault = bundle?.revoked ?? bundle?.refusal;
  if (fault !== undefined)
    return [
      bundle?.revoked ? 'revoked' : 'expired',
      `${fault.message}; ${bundle?.revoked ? ASK_AGAIN : RENEW}`,
    ];
  if (isInForce(timeline, change.set)) return ['released', 'it is in force'];
  const isOvertaken = changes.some((one) => isNewer(one, change) && timeline.started.has(one.set));
  if (endOfSet(timeline, change.set) !== undefined || isOvertaken)
    return ['replaced', `another change has replaced it; to go back, run deploy --rollback; ${ASK_AGAIN}`];
  const rejected = rejection(change, facts);
  if (rejected !== undefined) return rejected;
  if (Date.parse(bundle?.startBy ?? '') <= now.getTime())
    return ['expired', `it was not applied in time; ${RENEW}`];
  if (bundle?.startRefusal !== undefined) return ['expired', `${bundle.startRefusal.message}; ${RENEW}`];
  return ['released', 'it may be applied'];
}

function afterDenial(change: RequestedChange, lacking: number, facts: RequestFacts): StateAndNote {
  const { binding, changes, now } = facts;
  const rejected = rejection(change, facts);
  if (rejected !== undefined) return rejected;
  const newer = changes.find((one) => isNewer(one, change));
  if (change.deniedBy === 'rules')
    return ['denied', change.refusal ?? `a rule denies it; fix the objects or get a waiver, and ${RENEW}`];
  if (newer !== undefined)
    return ['superseded', `the newer change ${idOf(newer)} has superseded it; ${ASK_AGAIN}`];
  if (change.deniedBy === 'rejection')
    return ['rejected', `an approver had rejected these objects; if the rejection is revoked, ${RENEW}`];
  if (change.binding !== bindingKey(binding))
    return ['expired', `the environment's settings or policies have changed; ${RENEW}`];
  if (now.getTime() - Date.parse(change.time) > WAITING_MS)
    return ['expired', `it has waited for two weeks; ${RENEW}`];
  if (!facts.mayAsk(change))
    return ['expired', `the key, the name or the role of its requester has changed; ${RENEW}`];
  if (lacking > 0) return ['waiting', `it waits for ${plural(lacking, 'approval')}`];
  if (change.needsSecrets)
    return [
      'expired',
      `it is approved, but a rule reads the values of its Secrets, which the server does not store; ${RENEW}`,
    ];
  return ['waiting', 'it is approved, and the server checks it again'];
}

const isNewer = (one: RequestedChange, { application, order }: RequestedChange): boolean =>
  one.application === application && one.order > order;

function rejection({ set, sent }: RequestedChange, { duty }: RequestFacts): StateAndNote | undefined {
  const one = duty?.rejections?.find(({ digest }) => digest === set || digest === sent);
  return one && ['rejected', `${rejectedText(one, 'it')}; ${rejectionRemedy(one)}`];
}

/** The approvals that count now. A check knows the objects too, and so may count fewer. */
export function countedNow(
  { set, asked, uncounted = [] }: RequestedChange,
  { duty, binding, environment, now }: RequestFacts,
): RequestedChange['counted'] {
  if (duty === undefined) return [];
  return countApprovals(
    { ...duty, given: duty.given.filter(({ id, digest }) => digest === set && !uncounted.includes(id)) },
    {
      environment: environment.name,
      setDigest: set,
      time: now,
      origin: asked,
      policiesDigest: binding && digestOfAll(binding.policies),
    },
  ).got;
}

function progressOf(
  change: RequestedChange,
  counted: RequestedChange['counted'],
  { project, environment }: RequestFacts,
): readonly RoleProgress[] {
  return (environment.approvals ?? []).map(({ role, count, from }) => {
    const approvedBy = counted.filter((one) => one.role === role).map(({ person }) => person);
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
    };
  });
}

/** Whether a person has neither requested, written nor approved the change. */
const isFree = (
  { name }: Person,
  { asked }: RequestedChange,
  counted: readonly { readonly person: string }[],
): boolean =>
  name !== asked.requester?.id &&
  !asked.authors.includes(name) &&
  !counted.some(({ person }) => person === name);

/** Whether the change waits for an approval that this person could give. */
export function waitsFor(
  person: Person,
  change: RequestedChange,
  { state, approvals }: ChangeStatus,
  { approvals: rules = [] }: Environment,
): boolean {
  const counted = approvals.flatMap(({ approvedBy }) => approvedBy.map((name) => ({ person: name })));
  const isOpen = (role: string): boolean =>
    approvals.some((one) => one.role === role && one.approvedBy.length < one.count);
  return (
    state === 'waiting' &&
    isFree(person, change, counted) &&
    rules.some(({ role, from }) => isOpen(role) && isAmong(person, from))
  );
}

/** The sets of an application: the one in force, and the latest earlier one that has ended. */
export function setsOfApplication(
  application: string,
  { sets, timeline }: Pick<RequestFacts, 'sets' | 'timeline'>,
): Readonly<Record<'current' | 'previous' | 'undone', ApprovedSet | undefined>> {
  const startOf = ({ digest }: ApprovedSet): string => timeline.started.get(digest)?.time ?? '';
  const started = sets
    .filter(
      (one) =>
        one.application === application && one.refusal === undefined && timeline.confirmed.has(one.record),
    )
    .sort((a, b) => startOf(b).localeCompare(startOf(a)));
  const current = started.find(({ digest }) => isInForce(timeline, digest));
  // A set that was rolled back has a later record than the current one, so a second rollback never goes forward.
  const previous = started.find(
    (one) =>
      !isInForce(timeline, one.digest) &&
      one.revoked === undefined &&
      one.objects.size > 0 &&
      (current === undefined || one.time < current.time),
  );
  const undone = started.find(
    ({ digest, time }) =>
      current !== undefined &&
      digest !== current.digest &&
      time > current.time &&
      (endOfSet(timeline, digest)?.by === current.digest || isInForce(timeline, digest)),
  );
  return { current, previous, undone };
}
