// SPDX-License-Identifier: Apache-2.0
// Verifies the approvals, waivers and break-glass statements that the record in a change bundle rests on. The webhook does not take the
// pipeline's word for them: they must have been valid when the record was made, and must not have been revoked since.
import type { Trust } from '../../../attest/trust/index.ts';
import {
  type AnySignedStatement,
  type GatheredStatements,
  gather,
  onlyForText,
  requiredRules,
  type StatementFile,
} from '../../approvals/index.ts';
import type { Environment, Project } from '../../config/project.ts';
import { liftIn } from '../../process/recorded.ts';
import type { Lift } from '../../process/state.ts';
import type { DecisionPredicate } from '../../record/predicate.ts';
import { idOfFile, mayOmitExceptions, restsOnRecord } from './behind.ts';
import { peopleChecks } from './people.ts';
import { isAnyRevoked, type KnownRevocations, revokedAmong } from './revoked.ts';
import type { ApprovedSet, Refusal, VerifiedLift } from './set.ts';

/** The statements behind a record, with the settings and revocations that they are verified against. */
export interface BackingContext {
  readonly project: Project;
  readonly environment: Environment;
  readonly trust: Trust;
  /** The files of the statements that the record rests on. Their signatures are not verified yet. */
  readonly behind: readonly StatementFile[];
  /** The environment's verified statements as of now, in which revocations of the statements in `behind` are looked up. */
  readonly known: KnownRevocations;
  readonly now: Date;
}

/** The effect of people's statements on a record. `startRefusal` keeps its set from coming into force, and `revoked` also ends it. */
export interface ApprovalEffect {
  /** The people whose approvals count. */
  readonly approvers: readonly string[];
  /** Whether one of the counted approvals binds the whole Project. */
  readonly bindsProject: boolean;
  /** The earliest end of the statements that the record names, as Unix time in milliseconds. Infinity if it names none. */
  readonly endsAt: number;
  /** The lifts that hold. */
  readonly lifts: ApprovedSet['lifts'];
  readonly liftedFreezes: ApprovedSet['liftedFreezes'];
  readonly startRefusal: Refusal | undefined;
  readonly revoked: Refusal | undefined;
}

const APPROVE_AGAIN = 'have the change approved with countersign approve, then check and publish it again';

/**
 * Decides whether people's statements still support a record (`decided`). `gather` verifies them as of the record's time: first all of them
 * (`signed`), then without those revoked since (`standing`). A fault that follows a revocation revokes the record. Other faults only keep
 * its set from starting: too few approvals, an unproved requester, an ended or named break-glass, or an ended key.
 */
export function backingOf(decided: DecisionPredicate, context: BackingContext): ApprovalEffect {
  const { behind, known, now } = context;
  // Approvals are bound to the Project or the settings of their record. Whether those still count is a separate check.
  // A record without settings must be of the current Project, so it has the current ones.
  const project = {
    ...context.project,
    digest: decided.projectDigest?.sha256 ?? '',
    ...(decided.settingsDigest && {
      settingsDigests: { [context.environment.name]: decided.settingsDigest.sha256 },
    }),
  };
  const read = (files: readonly StatementFile[], at: Date): GatheredStatements =>
    gather(files, { ...context, project, at });
  const time = new Date(decided.time);
  const signed = read(behind, time);
  const revoked = revokedAmong(signed.signed, known);
  const left = behind.filter((file) => !revoked.some(({ id }) => id === idOfFile(file)));
  const standing = revoked.length === 0 ? signed : read(left, time);
  const fault = faultOf(decided, standing, revoked);
  const ids = restsOnRecord(decided);
  // A large record omits findings, and so may not name every waiver that it used. Any revoked waiver or break-glass then revokes it.
  const hasLostException = mayOmitExceptions(decided) && exceptionsIn(standing) < exceptionsIn(signed);
  const isRevoked =
    hasLostException || (fault !== undefined && (revoked.length > 0 || isAnyRevoked(ids, known)));
  const message =
    fault ??
    requesterFault(decided, context.environment) ??
    overFault(ids, standing, now) ??
    namedFault(decided, standing) ??
    (hasEndedKeys(context.trust, now) ? faultOf(decided, read(left, now), revoked) : undefined);
  return {
    approvers: (decided.approvalRule?.got ?? []).flatMap(({ digest, person }) =>
      standing.signed.some((one) => one.id === digest.sha256 && one.person === person) ? [person] : [],
    ),
    bindsProject: (standing.standing.approvals?.given ?? []).some(
      ({ id, binding }) => ids.has(id) && binding === undefined,
    ),
    endsAt: endOf(ids, standing),
    lifts:
      message === undefined
        ? decided.process?.lifted?.map((lift) => withPeople(lift, decided, standing))
        : undefined,
    liftedFreezes: message === undefined ? liftedFreezesOf(decided) : undefined,
    startRefusal: message === undefined || isRevoked ? undefined : { message, remedy: APPROVE_AGAIN },
    revoked: isRevoked ? { message: revokedText(revoked), remedy: APPROVE_AGAIN } : undefined,
  };
}

/**
 * Why the statements are not enough for the record; undefined if they are. `peopleChecks` compares them with those that the record names.
 * Revoked approvals are dropped from the record's list (`got`) first, because the others may still be enough.
 */
function faultOf(
  decided: DecisionPredicate,
  gathered: GatheredStatements,
  revoked: readonly AnySignedStatement[],
): string | undefined {
  const { approvalRule: rule } = decided;
  const got = rule?.got.filter(({ digest }) => !revoked.some(({ id }) => id === digest.sha256));
  const counted =
    rule === undefined || got === undefined ? decided : { ...decided, approvalRule: { ...rule, got } };
  const failed = peopleChecks(counted, gathered).find(({ holds }) => !holds);
  return (
    failed && `its ${failed.name} ${failed.name === 'break-glass' ? 'does' : 'do'} not hold: ${failed.detail}`
  );
}

/** Adds to a lift the people who have signed it, and the incident of its break-glass. */
function withPeople(
  lift: Lift,
  { approvalRule }: DecisionPredicate,
  { standing }: GatheredStatements,
): VerifiedLift {
  const glass = standing.breakGlass.find(({ id }) => id === lift.breakGlass);
  if (glass !== undefined) return { what: lift.what, incident: glass.incident, people: glass.people };
  const given = new Set(standing.approvals?.given.map(({ id }) => id));
  const got = (approvalRule?.got ?? []).filter(
    ({ role, digest }) => role === lift.role && given.has(digest.sha256),
  );
  return { ...lift, people: got.map(({ person }) => person) };
}

/** A lift covers the freezes that were in force when the record was made. A signer cannot add those of later weeks. */
function liftedFreezesOf({ process, time }: DecisionPredicate): ApprovedSet['liftedFreezes'] {
  if (liftIn(process, 'freezes') === undefined) return undefined;
  const ms = Date.parse(time);
  return process?.freezes?.filter(
    ({ start, end }) => Date.parse(start) <= ms && !(Date.parse(end ?? '') <= ms),
  );
}

const exceptionsIn = ({ standing }: GatheredStatements): number =>
  standing.waivers.length + standing.breakGlass.length;

function revokedText([first]: readonly AnySignedStatement[]): string {
  return first === undefined
    ? 'a statement that it rests on was revoked'
    : `the ${first.kind} of ${first.person} that it rests on was revoked`;
}

/** A requester must be proved, unless the environment accepts an asserted one. Otherwise an approver could approve their own change. */
function requesterFault(
  { requester, basis, process }: DecisionPredicate,
  environment: Environment,
): string | undefined {
  const { approvals } = environment;
  if (approvals === undefined || basis === 'break-glass') return undefined;
  // Nobody has approved if the only roles are those with `lifts`, and nothing was lifted.
  if (approvals.length > 0 && requiredRules(approvals).length === 0 && process?.lifted === undefined)
    return undefined;
  const isKnown =
    requester !== undefined && (requester.trust === 'verified' || environment.requester === 'asserted');
  return isKnown ? undefined : 'it does not prove who requested the change';
}

/** Names a break-glass that the record rests on (`ids`) and that has ended by now. Undefined if there is none. */
function overFault(
  ids: ReadonlySet<string>,
  { standing }: GatheredStatements,
  now: Date,
): string | undefined {
  const over = standing.breakGlass.find(({ id, until }) => ids.has(id) && now.getTime() >= Date.parse(until));
  return over && `it rests on break-glass ${JSON.stringify(over.incident)}, which ended at ${over.until}`;
}

/**
 * Names a break-glass for some users that the record rests on. Anybody may apply a set in force, so such a record would open the
 * environment for everybody. The named users need no record.
 */
function namedFault(decided: DecisionPredicate, { standing }: GatheredStatements): string | undefined {
  const ids = restsOnRecord(decided);
  const named = standing.breakGlass.find(
    ({ id, users }) => users !== undefined && (ids.has(id) || mayOmitExceptions(decided)),
  );
  return named && `it rests on break-glass ${JSON.stringify(named.incident)}${onlyForText(named)}`;
}

function endOf(
  ids: ReadonlySet<string>,
  { standing: { approvals, waivers, breakGlass } }: GatheredStatements,
): number {
  const ends = [
    ...(approvals?.given ?? []),
    ...waivers,
    ...breakGlass.map(({ id, until }) => ({ id, expires: until })),
  ];
  return Math.min(...ends.filter(({ id }) => ids.has(id)).map(({ expires }) => Date.parse(expires)));
}

/** Whether a trusted key has expired or was revoked. Only then can a signature that held at the time of the record fail now. */
export const hasEndedKeys = ({ keys }: Trust, now: Date): boolean =>
  keys.some(({ notAfter, revokedAt }) =>
    [notAfter, revokedAt].some((end) => Date.parse(end ?? '') <= now.getTime()),
  );
