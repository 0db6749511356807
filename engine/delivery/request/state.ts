// SPDX-License-Identifier: Apache-2.0
// Computes the state of a requested change. The result only says when the server checks it again, and what people are told: the check
// itself decides whether the change is allowed.
import { plural } from '../../../base/text.ts';
import { rejectedText, rejectionRemedy } from '../../approvals/rejection.ts';
import { digestOfAll } from '../../config/binding.ts';
import type { EnvironmentBinding } from '../../evaluate/binding.ts';
import { shortTime } from '../../process/findings.ts';
import { freezesAt } from '../../process/freeze.ts';
import { FREEZE_RULE } from '../../process/rules.ts';
import { awaitedOf, freezeObstacle, notBeforeOf, type Obstacle } from '../../process/waiting.ts';
import type { ApprovedSet } from '../bundle/set.ts';
import { stoppingFreezes } from '../timeline/frozen.ts';
import { endOfSet, isInForce } from '../timeline/timeline.ts';
import { lostPromotion } from '../timeline/validity.ts';
import { haveFreezesChanged, heldMsOf, newFreezes, soakNews } from './process.ts';
import type { RequestedChange, RequestFacts } from './request.ts';
import { countedNow, givenNow, isOpenRole, lackingOf, liftsKey, progressOf } from './roles.ts';
import { type ChangeState, type ChangeSummary, ID_DIGITS } from './view.ts';

export type { RequestFacts } from './request.ts';

interface ChangeStatus
  extends Pick<ChangeSummary, 'state' | 'note' | 'approvals' | 'waitsFor' | 'notBefore'> {
  /** Why a new check of a waiting change may give another result: people have signed, or a soak or a freeze has changed. */
  readonly due?: 'people' | 'time';
}

/** How long a change waits besides its freezes and running soaks, and how long it is listed after its last check. */
export const WAITING_MS = 14 * 86_400_000;

export const idOf = ({ set }: Pick<RequestedChange, 'set'>): string => set.slice(0, ID_DIGITS);

/** Changes with the settings or the policies of an environment. */
export const bindingKey = (binding: EnvironmentBinding | undefined): string =>
  digestOfAll([binding?.settingsDigest ?? '', ...(binding?.policies ?? [])]);

const ASK_AGAIN = 'to ask for these objects again, make a new commit or add --revision TEXT';
const RENEW = 'run the same deploy again';

export function statusOf(change: RequestedChange, facts: RequestFacts): ChangeStatus {
  const isAllowed = change.deniedBy === undefined;
  const [state, note] = (isAllowed ? afterAllow(change, facts) : afterDenial(change, facts)) ?? [];
  if (state === undefined || note === undefined) return whileWaiting(change, facts);
  const counted = isAllowed ? change.counted : givenNow(change, facts);
  return { state, note, approvals: progressOf(change, counted, [], facts) };
}

/** Undefined for a change that waits. */
type StateAndNote = readonly [ChangeState, string] | undefined;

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
  const late =
    bundle?.startRefusal ??
    (bundle?.restsOn && lostPromotion(bundle, facts.evidence([], change.application)));
  if (late !== undefined) return ['expired', `${late.message}; ${RENEW}`];
  const isFrozenOut =
    bundle && newFreezes(change, facts).length > 0 && stoppingFreezes(bundle, facts).length > 0;
  return isFrozenOut ? afterFreeze(change, facts) : ['released', 'it may be applied'];
}

/** A freeze has begun after the release of a change, and keeps it from starting. */
const afterFreeze = (change: RequestedChange, facts: RequestFacts): StateAndNote =>
  change.checked === undefined
    ? ['expired', `a freeze began before it was applied; ${RENEW}`]
    : afterDenial(change, facts);

function afterDenial(change: RequestedChange, facts: RequestFacts): StateAndNote {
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
  if (now.getTime() - Date.parse(change.time) - heldMsOf(change, now) > WAITING_MS)
    return ['expired', `it has waited for two weeks; ${RENEW}`];
  if (!facts.mayAsk(change))
    return ['expired', `the key, the name or the role of its requester has changed; ${RENEW}`];
  return undefined;
}

/** The status of a change that nothing has ended. */
function whileWaiting(change: RequestedChange, facts: RequestFacts): ChangeStatus {
  const { environment } = facts;
  const counted = countedNow(change, facts);
  const obstacles = obstaclesOf(change, facts);
  const approvals = progressOf(change, givenNow(change, facts), obstacles, facts);
  const lacking = lackingOf(approvals);
  const isNew = counted.some(({ digest }) => !change.counted.some((one) => one.digest === digest));
  const isLiftNew = liftsKey(counted, environment) !== liftsKey(change.counted, environment);
  const [isFreezeNew, soaks] = [haveFreezesChanged(change, facts), soakNews(change, facts)];
  const mayPass = obstacles.length === 0 || isLiftNew || isFreezeNew || soaks === 'finished';
  if (change.needsSecrets && lacking === 0 && mayPass) {
    const note = `it is approved, but a rule reads the values of its Secrets, which the server does not store; ${RENEW}`;
    return { state: 'expired', note, approvals };
  }
  const due = isLiftNew || (lacking === 0 && isNew) ? 'people' : isFreezeNew || soaks ? 'time' : undefined;
  const isUnfrozen = approvals.some((one) => one.lifts?.includes('freezes') && !isOpenRole(one));
  const notBefore = notBeforeOf(obstacles, isUnfrozen ? [] : environment.freezes);
  const awaited = [...(lacking > 0 ? [plural(lacking, 'approval')] : []), ...awaitedOf(obstacles)];
  const note =
    awaited.length === 0
      ? 'it is approved, and the server checks it again'
      : `it waits for ${awaited.join(' and ')}${notBefore === undefined ? '' : `, and can pass from ${shortTime(notBefore)}`}`;
  return {
    ...{ state: 'waiting', note, approvals },
    ...(obstacles.length > 0 && { waitsFor: obstacles }),
    ...(notBefore !== undefined && { notBefore }),
    ...(due !== undefined && { due }),
  };
}

/** The obstacles of the last check, with the freezes of now until the next check has seen them. */
function obstaclesOf(change: RequestedChange, facts: RequestFacts): readonly Obstacle[] {
  const isFrozen = freezesAt(facts.environment.freezes, facts.now).length > 0;
  return [
    ...(change.process?.obstacles ?? []).filter(({ rule }) => rule !== FREEZE_RULE || isFrozen),
    ...newFreezes(change, facts).map(freezeObstacle),
  ];
}

const isNewer = (one: RequestedChange, { application, order }: RequestedChange): boolean =>
  one.application === application && one.order > order;

function rejection({ set, sent }: RequestedChange, { duty }: RequestFacts): StateAndNote {
  const one = duty?.rejections?.find(({ digest }) => digest === set || digest === sent);
  return one && ['rejected', `${rejectedText(one, 'it')}; ${rejectionRemedy(one)}`];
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
