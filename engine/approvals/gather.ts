// SPDX-License-Identifier: Apache-2.0
// Turns signed files into the statements that are in force in one environment. The two-person rules are enforced here: a second person
// must approve a waiver and an unlocking, and break-glass requires the quorum of its environment.

import { HOUR_MS } from '../../base/units.ts';
import { settingsDigestOf } from '../config/binding.ts';
import type { BreakGlassRule, Person, WaiverRule } from '../config/people.ts';
import type { Environment, Project } from '../config/project.ts';
import type { StatementsInForce } from './apply.ts';
import type { Approval } from './approval.ts';
import { type BreakGlass, environmentDigest } from './break_glass.ts';
import { authorsOf, type ImportOrigin, isAccepted } from './imported.ts';
import { type ReleaseLock, weakens } from './lock.ts';
import { type Rejection, roleFault } from './rejection.ts';
import {
  type AnySignedStatement,
  isSigned,
  readSigned,
  revocationsOf,
  type SignatureContext,
  type SignedOf,
  type StatementFile,
} from './signed.ts';
import { isSameSigner, isSignerAmong, type Signer, underOneName } from './signers.ts';
import type { Predicates } from './statement.ts';
import { keyUsesById, verifiedAt } from './unverified.ts';
import { isWaivable, scopeDigest, type Waiver } from './waiver.ts';

/** The result of reading the signed files for one environment. `standing` has the statements in force. */
export interface GatheredStatements {
  readonly standing: StatementsInForce;
  /** Every statement of this environment with a valid signature. */
  readonly signed: readonly AnySignedStatement[];
  /** One message for each file that is not accepted, with the reason. */
  readonly notes: readonly string[];
}

/** The Project and environment that signed files are read for. Signing keys must be valid in `trust` at the time `at`. */
export interface GatherOptions extends Pick<SignatureContext, 'trust' | 'at'> {
  readonly project: Project;
  readonly environment: Environment;
  /** Revocations and rejections after this time are ignored, because nobody knew of them yet. Absent: every revocation applies. */
  readonly knownUntil?: Date;
}

const DEFAULT_LONGEST_HOURS = 4;

/**
 * Verifies each file's signature as of `at`, keeps the statements of this environment, and applies revocations and the two-person rules.
 * The result's `standing` has what is left in force. The content of a file never makes this function throw.
 */
export function gather(files: readonly StatementFile[], options: GatherOptions): GatheredStatements {
  const { project, environment, trust, at } = options;
  const people = project.people ?? [];
  const notes: string[] = [];
  const unverified: string[] = [];
  const known = new Map<string, AnySignedStatement>();
  /** For each statement, the purpose (such as `waiver`) that a key must be trusted for to revoke it. */
  const uses = keyUsesById(files);
  for (const file of files) {
    // An unverifiable file in the Project's own folder denies (`unverified`) if it may be a lock, revocation or rejection.
    const read = readSigned(file, { trust, people, at: verifiedAt(file, at, options.knownUntil), uses });
    if (isSigned(read)) {
      if (read.statement.predicate.environment === environment.name)
        known.set(`${read.id} ${read.person}`, read);
    } else
      (read.mayRestrict && file.isOwn ? unverified : notes).push(
        `${JSON.stringify(read.file)} does not count: ${read.reason}`,
      );
  }
  const { knownUntil } = options;
  const signed = [...known.values()].filter(
    (one) =>
      (one.kind !== 'revocation' && one.kind !== 'set-revocation' && one.kind !== 'rejection') ||
      knownUntil === undefined ||
      new Date(one.statement.predicate.time) <= knownUntil,
  );
  const index = indexStatements(signed, people);
  const locks = locksOf(index, at, notes);
  const rejections = rejectionsOf(index, environment, notes);
  const settingsDigest = settingsDigestOf(project, environment.name);
  return {
    standing: {
      waivers: waiversOf(index, project.waivers, notes),
      longestDays: project.waivers?.longestDays ?? {},
      breakGlass: breakGlassOf(index, environment, notes),
      locks,
      unverified,
      ...(environment.approvals === undefined
        ? {}
        : {
            approvals: {
              rules: environment.approvals,
              people,
              requester: environment.requester ?? 'verified',
              ...(environment.deployers === undefined ? {} : { hasDeployers: true }),
              projectDigest: project.digest,
              ...(settingsDigest === undefined ? {} : { settingsDigest }),
              given: approvalsOf(index, options),
              ...(rejections.length === 0 ? {} : { rejections }),
            },
          }),
    },
    signed,
    notes,
  };
}

/** The verified statements by kind, with their revocations. */
interface StatementIndex {
  readonly people: readonly Person[];
  of<K extends AnySignedStatement['kind']>(kind: K): readonly SignedOf<K>[];
  isRevoked(one: AnySignedStatement): boolean;
  /** The approvals of a statement in a role, without revoked ones and without those of its own signer, `except`. */
  approversOf(id: string, role: string, except: Signer): readonly SignedOf<'approval'>[];
}

function indexStatements(all: readonly AnySignedStatement[], people: readonly Person[]): StatementIndex {
  const isKind = <K extends AnySignedStatement['kind']>(
    one: { readonly kind: AnySignedStatement['kind'] },
    kind: K,
  ): one is SignedOf<K> => one.kind === kind;
  const isRevoked = revocationsOf(all);
  const index: StatementIndex = {
    people,
    isRevoked,
    of: (kind) => all.filter((one) => isKind(one, kind)),
    approversOf: (id, role, except) =>
      index
        .of('approval')
        .filter((one) => !isRevoked(one) && !isSameSigner(one, except))
        .filter(
          ({ statement: { subject, predicate } }) =>
            predicate.role === role && subject[0]?.digest.sha256 === id,
        ),
  };
  return index;
}

/** The waivers in force. One person must have requested the waiver, and another person who may approve waivers must have approved it. */
function waiversOf(index: StatementIndex, rule: WaiverRule | undefined, notes: string[]): readonly Waiver[] {
  return index.of('waiver').flatMap((one): Waiver[] => {
    const { predicate, subject } = one.statement;
    const refuse = (reason: string): [] => {
      notes.push(`waiver ${JSON.stringify(one.file)} does not count: ${reason}`);
      return [];
    };
    if (index.isRevoked(one)) return refuse('it was revoked');
    if (subject[0]?.digest.sha256 !== scopeDigest(predicate))
      return refuse('its subject does not match its scope');
    if (!isWaivable(predicate.rule))
      return refuse(`rule ${JSON.stringify(predicate.rule)} can never be waived`);
    if (rule === undefined) return refuse('the Project allows nobody to approve waivers');
    const approvals = index
      .approversOf(one.id, 'waiver', one)
      .filter((approval) => isSignerAmong(approval, index.people, rule.from));
    const [approval] = [...approvals].sort(
      (a, b) => Date.parse(b.statement.predicate.expires) - Date.parse(a.statement.predicate.expires),
    );
    if (approval === undefined)
      return refuse(`nobody except ${one.person}, who requested it, has approved it`);
    const { time, expires } = approval.statement.predicate;
    const { environment, rule: code, object, ticket, reason } = predicate;
    return [
      {
        id: one.id,
        environment,
        rule: code,
        object,
        ticket,
        reason,
        notBefore: later(predicate.notBefore, time),
        expires: earlier(predicate.expires, expires),
        requester: one.person,
        approver: approval.person,
      },
    ];
  });
}

const later = (a: string, b: string): string => (Date.parse(a) < Date.parse(b) ? b : a);
const earlier = (a: string, b: string): string => (Date.parse(a) < Date.parse(b) ? a : b);

/** All approvals as plain values. Revoked ones are marked, so that a denial can say why they do not count. */
function approvalsOf(index: StatementIndex, options: GatherOptions): readonly Approval[] {
  return index.of('approval').map((one) => {
    const { predicate, subject } = one.statement;
    return {
      id: one.id,
      person: one.person,
      ...(one.groups && { groups: one.groups }),
      ...(one.account && { account: one.account }),
      environment: predicate.environment,
      role: predicate.role,
      digest: subject[0]?.digest.sha256 ?? '',
      projectDigest: predicate.projectDigest.sha256,
      ...(predicate.settingsDigest &&
        predicate.policiesDigest && {
          binding: {
            settingsDigest: predicate.settingsDigest.sha256,
            policiesDigest: predicate.policiesDigest.sha256,
          },
        }),
      time: predicate.time,
      expires: predicate.expires,
      how: one.how,
      ...(predicate.outline && { outline: predicate.outline }),
      ...(predicate.imported === undefined
        ? {}
        : { imported: importedOf(predicate.imported, predicate, options) }),
      ...(index.isRevoked(one) ? { isRevoked: true as const } : {}),
    };
  });
}

/** The rejections in force, the oldest first. The signer must have the role in which they rejected (`roleFault`). */
function rejectionsOf(
  index: StatementIndex,
  environment: Environment,
  notes: string[],
): readonly Rejection[] {
  return index
    .of('rejection')
    .filter((one) => !index.isRevoked(one))
    .flatMap(({ id, person, groups = [], how, file, statement: { subject, predicate } }): Rejection[] => {
      const { role, reason, time, outline } = predicate;
      // A signer who has left the Project gets here only if a server verified the rejection, and the role, while they were still listed.
      const hasLeft = groups.length === 0 && !index.people.some(({ name }) => name === person);
      const fault = hasLeft ? undefined : roleFault({ person, groups, role }, environment, index.people);
      if (fault === undefined)
        return [
          {
            id,
            person,
            how,
            role,
            reason,
            time,
            digest: subject[0]?.digest.sha256 ?? '',
            ...(outline && { outline }),
          },
        ];
      notes.push(`rejection ${JSON.stringify(file)} does not count: ${fault}`);
      return [];
    })
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time) || (a.id + a.person < b.id + b.person ? -1 : 1));
}

/** Adds to an approval from GitLab or GitHub whether the rule of its role accepts such imports, and who wrote the change. */
function importedOf(
  imported: ImportOrigin,
  predicate: Predicates['approval'],
  { project, environment }: GatherOptions,
): NonNullable<Approval['imported']> {
  const rule = environment.approvals?.find(({ role }) => role === predicate.role)?.imported;
  const forges = project.forges ?? [];
  return {
    ...imported,
    isAccepted: isAccepted(imported, predicate, { rule, forges, environment: environment.name }),
    authorNames: authorsOf(imported, project.people ?? []),
  };
}

/**
 * The periods of break-glass. A period begins when a quorum has signed for the same incident and the same users, and lasts while a quorum
 * of signatures is valid.
 */
function breakGlassOf(
  index: StatementIndex,
  { name, breakGlass }: Environment,
  notes: string[],
): readonly BreakGlass[] {
  const valid = index.of('break-glass').filter((one) => {
    const fault = breakGlassFault(one, { rule: breakGlass, environment: name, index });
    if (fault !== undefined) notes.push(`break-glass ${JSON.stringify(one.file)} does not count: ${fault}`);
    return fault === undefined;
  });
  const quorum = breakGlass?.quorum ?? 1;
  return valid.flatMap((last): BreakGlass[] => {
    const { incident, time } = last.statement.predicate;
    const from = Date.parse(time);
    const users = last.statement.predicate.users?.toSorted();
    const together = valid.filter(
      ({ statement: { predicate } }) =>
        predicate.incident === incident &&
        JSON.stringify(predicate.users?.toSorted()) === JSON.stringify(users) &&
        Date.parse(predicate.time) <= from &&
        Date.parse(predicate.until) > from,
    );
    const untils = new Map<string, number>();
    for (const { person, statement } of underOneName(together))
      untils.set(person, Math.max(untils.get(person) ?? 0, Date.parse(statement.predicate.until)));
    // With the signers' ends sorted latest first, the quorum is lost at the end in position `quorum`. Undefined: too few have signed.
    const until = [...untils.values()].sort((a, b) => b - a)[quorum - 1];
    if (until === undefined) return [];
    const people = [...untils.keys()].sort();
    return [
      {
        id: last.id,
        environment: name,
        incident,
        people,
        ...(users && { users }),
        from: time,
        until: new Date(until).toISOString(),
      },
    ];
  });
}

function breakGlassFault(
  one: SignedOf<'break-glass'>,
  {
    rule,
    environment,
    index,
  }: { rule: BreakGlassRule | undefined; environment: string; index: StatementIndex },
): string | undefined {
  const { predicate, subject } = one.statement;
  if (rule === undefined) return 'the Project does not allow break-glass in this environment';
  if (index.isRevoked(one)) return 'it was revoked';
  if (subject[0]?.digest.sha256 !== environmentDigest(environment))
    return 'its subject does not match its environment';
  if (!isSignerAmong(one, index.people, rule.from))
    return `${one.person} may not use break-glass in this environment`;
  const hours = (Date.parse(predicate.until) - Date.parse(predicate.time)) / HOUR_MS;
  const most = rule.longestHours ?? DEFAULT_LONGEST_HOURS;
  return hours > 0 && hours <= most
    ? undefined
    : `it lasts ${hours} hours, but must last more than 0 and at most ${most}`;
}

/**
 * The release locks in force, which pin images and objects to digests. Each lock names the one that it replaces (`previous`), and the
 * newest of a chain counts. A lock that unlocks something requires the approval of a second person and ends with that approval. If two
 * locks replace the same one, both are in force.
 */
function locksOf(index: StatementIndex, at: Date, notes: string[]): readonly ReleaseLock[] {
  const all = new Map(index.of('release-lock').map((one) => [one.id, one] as const));
  /** The locks that count: one without a known predecessor, one that unlocks nothing, or one with a second person's approval (`until`). */
  const counted = [...all.values()].flatMap((one): { one: typeof one; until?: string }[] => {
    const before = all.get(one.statement.predicate.previous?.sha256 ?? '')?.statement.predicate;
    const { entries, release } = one.statement.predicate;
    if (before === undefined) return [{ one }];
    if (before.release === release && !weakens(entries, before.entries)) return [{ one }];
    const ends = index
      .approversOf(one.id, 'lock', one)
      .map(({ statement }) => statement.predicate.expires)
      .sort((a, b) => Date.parse(b) - Date.parse(a));
    const [until] = ends;
    if (until !== undefined && at.getTime() < Date.parse(until)) return [{ one, until }];
    const why =
      until === undefined ? `nobody except ${one.person} has approved it` : 'its approval has expired';
    notes.push(`lock ${JSON.stringify(one.file)} does not count: it unlocks something, but ${why}`);
    return [];
  });
  const byId = new Map(counted.map((each) => [each.one.id, each] as const));
  const followed = new Set(counted.map(({ one }) => one.statement.predicate.previous?.sha256));
  return counted
    .filter(({ one: { id } }) => !followed.has(id))
    .map(({ one: { id, statement } }) => {
      const { environment, release, entries } = statement.predicate;
      const until = firstEnd(byId, id);
      return { id, environment, release, entries, ...(until === undefined ? {} : { until }) };
    });
}

/** The earliest end of a lock and the locks before it. At that time, whatever the ended lock had opened is locked again. */
function firstEnd(
  counted: ReadonlyMap<string, { readonly one: SignedOf<'release-lock'>; readonly until?: string }>,
  id: string,
): string | undefined {
  let first: string | undefined;
  for (let at = counted.get(id); at !== undefined; ) {
    if (at.until !== undefined) first = first === undefined ? at.until : earlier(first, at.until);
    at = counted.get(at.one.statement.predicate.previous?.sha256 ?? '');
  }
  return first;
}
