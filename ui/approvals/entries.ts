// SPDX-License-Identifier: Apache-2.0
// Builds the entries of the approvals page and of `/v1/approvals`: the requests that wait for a signature, and the signed answers. An
// answer is an approval, a rejection or a revocation.

import { hash } from 'node:crypto';
import {
  type AnySignedStatement,
  EXCLUSION_PHRASES,
  exclusionsOf,
  type GatheredStatements,
  revocationsOf,
} from '../../engine/approvals/index.ts';
import { USUAL_LAG } from '../changes/index.ts';
import { forgeText, type WaiverRequest } from '../people/index.ts';
import { ADDRESSES, type Change, type Scope, type Site, sees } from '../site/index.ts';
import { requestsIn } from './subjects.ts';

/** A role that lacks approvals, or one signed answer. `openapi.yaml` describes the fields. */
export interface ApprovalEntry {
  readonly id: string;
  readonly state: 'waiting' | 'approved' | 'rejected' | 'revoked';
  readonly kind: 'change' | 'waiver';
  readonly environment: string;
  readonly subject: string;
  readonly name: string;
  readonly time: string;
  readonly role: string;
  readonly href: string;
  readonly requester?: string | undefined;
  readonly missing?: number;
  readonly able?: readonly string[];
  readonly person?: string;
  readonly how?: AnySignedStatement['how'];
  readonly source?: string | undefined;
  readonly statement?: string;
  readonly comment?: string | undefined;
  readonly expires?: string;
  readonly counts?: boolean;
  readonly why?: string | undefined;
}

export interface ApprovalEntries {
  readonly changes: readonly Change[];
  readonly requests: readonly WaiverRequest[];
  /** The signed answers, without the name and requester of their change. `withChangeDetails` adds these. */
  readonly answers: readonly ApprovalEntry[];
  /** Why these lists may be incomplete: the ledger is not fully read, or a signed statement cannot be read or verified. */
  readonly troubles: readonly string[];
}

/** The changes and waivers that wait, the oldest first, and all answers. */
export async function approvalEntriesOf(site: Site, scope: Scope): Promise<ApprovalEntries> {
  const names = (site.found()?.project.environments ?? [])
    .map(({ name }) => name)
    .filter((name) => sees(scope, name));
  const all = await Promise.all(names.map((name) => requestsIn(site, name)));
  const unread = await indexTroublesOf(site);
  return {
    changes: await site.changes.waiting(scope),
    requests: all.flatMap(({ requests }) => requests.filter(({ state }) => state === 'waiting')),
    answers: all.flatMap(({ gathered, requests }) => answersIn(gathered, requests, site.host.now())),
    troubles: [...new Set([...unread, ...all.flatMap(({ gathered }) => gathered.standing.unverified)])],
  };
}

/**
 * Why the index of the ledger may lack changes. If it is at most `USUAL_LAG` records behind, this function waits for it instead. The cause
 * of a failure is left out, because it may name environments that the visitor must not see.
 */
async function indexTroublesOf({ records }: Site): Promise<readonly string[]> {
  const { done, total } = records.progress();
  if (total - done > USUAL_LAG) return ['the ledger is still being read'];
  if (total > done) await records.catchUp();
  return records.progress().trouble === undefined ? [] : ['the ledger could not be read completely'];
}

const idOf = (...parts: readonly string[]): string =>
  hash('sha256', JSON.stringify(parts), 'hex').slice(0, 32);
const isoTime = (time: string): string => new Date(time).toISOString();

const waiverName = ({ rule, object }: Pick<WaiverRequest, 'rule' | 'object'>): string =>
  `${rule} for ${object}`;

/** One entry for each role of a change that lacks approvals, and one for each waiver without an approval. */
export function waitingEntries({ changes, requests }: ApprovalEntries): readonly ApprovalEntry[] {
  const ofChanges = changes.flatMap(({ environment, set, name, since, requester, approvals }) =>
    approvals.roles
      .filter(({ given, count }) => given.length < count)
      .map(
        ({ role, count, given, able }): ApprovalEntry => ({
          ...{
            id: idOf(environment, set, role),
            state: 'waiting',
            kind: 'change',
            environment,
            subject: set,
            name,
          },
          ...{
            time: isoTime(since),
            role,
            href: ADDRESSES.change(environment, set),
            requester,
            missing: count - given.length,
            able,
          },
        }),
      ),
  );
  const ofWaivers = requests.map(
    (request): ApprovalEntry => ({
      ...{ id: idOf(request.id, request.requester), state: 'waiting', ...aboutWaiver(request) },
      ...{ time: isoTime(request.notBefore), missing: 1, able: request.able },
    }),
  );
  return [...ofChanges, ...ofWaivers];
}

const aboutWaiver = (request: WaiverRequest) => {
  const { environment, id, requester } = request;
  return {
    kind: 'waiver',
    environment,
    subject: id,
    name: waiverName(request),
    role: 'waiver',
    href: ADDRESSES.waiver(environment, id),
    requester,
  } as const;
};

/** The ordinary reasons why an approval stops counting. They are worded without blaming the signer. */
const ENDED: Readonly<Partial<Record<keyof typeof EXCLUSION_PHRASES, string>>> = {
  revoked: 'it was revoked',
  expired: 'it has expired since',
  project: 'the Project has changed since',
};

/**
 * Turns the signed statements of one environment into entries: approvals and rejections of sets, and approvals and revocations of waivers.
 * Other statements give no entry. An entry's `why` says why a check would not count it now; undefined means that it counts.
 * `signed` is every statement with a valid signature, even a revoked or expired one. `standing` is what the engine derives from them for a
 * check. `requests` are the requested waivers; answers to any other waiver are left out.
 */
export function answersIn(
  { signed, standing }: GatheredStatements,
  requests: readonly WaiverRequest[],
  now: Date,
): readonly ApprovalEntry[] {
  const isRevoked = revocationsOf(signed);
  const waivers = new Map(requests.map((request) => [request.id, request]));
  // `duty` has the roles that the environment requires, the approvals given and the rejections in force. Undefined if it requires none.
  const { approvals: duty } = standing;
  const given = Map.groupBy(duty?.given ?? [], ({ digest }) => digest);
  return signed.flatMap((one): ApprovalEntry[] => {
    if (one.kind !== 'approval' && one.kind !== 'rejection' && one.kind !== 'revocation') return [];
    const { id, person, how } = one;
    const { environment, time } = one.statement.predicate;
    // The digest of what was answered: a set of objects, or another statement, such as the request for a waiver.
    const subject = one.statement.subject[0]?.digest.sha256 ?? '';
    const request = waivers.get(subject);
    const answer = (state: ApprovalEntry['state'], comment: string | undefined, why: string | undefined) => ({
      ...{
        id: idOf(id, person),
        state,
        time: isoTime(time),
        person,
        how,
        statement: id,
        comment,
        counts: why === undefined,
        why,
      },
    });
    // Only the revocation of a waiver gets an entry. A revoked approval or rejection says so in its own `why`.
    if (one.kind === 'revocation')
      return request?.state === 'revoked'
        ? [{ ...answer('revoked', one.statement.predicate.reason, undefined), ...aboutWaiver(request) }]
        : [];
    const { role } = one.statement.predicate;
    const ofSet = {
      kind: 'change',
      environment,
      subject,
      name: `sha256:${subject}`,
      role,
      href: ADDRESSES.statement(environment, id, person),
    } as const;
    if (one.kind === 'rejection') {
      // The engine drops a rejection that was revoked, or whose signer lacks the role.
      const isInForce = duty?.rejections?.some((each) => each.id === id && each.person === person);
      const why = isInForce
        ? undefined
        : `${person} ${isRevoked(one) ? 'revoked the rejection' : EXCLUSION_PHRASES.role}`;
      return [{ ...answer('rejected', one.statement.predicate.reason, why), ...ofSet }];
    }
    const { comment, expires, imported } = one.statement.predicate;
    if (role === 'waiver' && request !== undefined) {
      // A waiver rests on one approval, that of `approver`, so no other counts. If the waiver itself is over, `ended` says that instead.
      const unused = isRevoked(one) ? 'it was revoked' : 'the waiver does not rest on it';
      const why =
        request.state === 'approved' && request.waiver?.approver === person && !isRevoked(one)
          ? undefined
          : unused;
      const ended =
        request.state === 'expired' || request.state === 'revoked' ? `the waiver is ${request.state}` : why;
      return [{ ...answer('approved', comment, ended), ...aboutWaiver(request), expires }];
    }
    // Reserved roles approve no set: `waiver` a waiver (here, one not in `requests`), `review` a use of break-glass, `lock` a release lock.
    if (['waiver', 'review', 'lock'].includes(role)) return [];
    // An approval of a set. `alike` are all approvals of that set, and `own` is this one. `exclusionsOf` gives the reason why it does not
    // count, such as `expired`, or undefined. `authors` is empty because only the change knows them: `withChangeDetails` checks them later.
    const alike = given.get(subject) ?? [];
    const own = alike.find((each) => each.id === id && each.person === person);
    // Only a check knows the current policies, so the approval's own are assumed here.
    const policiesDigest = own?.binding?.policiesDigest;
    const context = { environment, setDigest: subject, time: now, origin: { authors: [] }, policiesDigest };
    // An environment that requires no approvals has no roles, so the reason there is `role`: "does not have the role".
    const excluded = duty && own ? exclusionsOf({ ...duty, given: alike }, context)(own) : 'role';
    const why = excluded && (ENDED[excluded] ?? `${person} ${EXCLUSION_PHRASES[excluded]}`);
    return [
      { ...answer('approved', comment, why), ...ofSet, expires, source: imported && forgeText(imported) },
    ];
  });
}

/** Adds the name and the requester of its change to an answer. An approval by the requester or an author is marked as not counting. */
export async function withChangeDetails(site: Site, entry: ApprovalEntry): Promise<ApprovalEntry> {
  const { kind, state, environment, subject, person } = entry;
  const change =
    kind === 'change' && state !== 'waiting' ? await site.changes.find(environment, subject) : undefined;
  if (change === undefined) return entry;
  const named = {
    ...entry,
    name: change.name,
    requester: change.requester,
    href: ADDRESSES.change(environment, subject),
  };
  const excluded = change.approvals.roles
    .find(({ role }) => role === entry.role)
    ?.excluded.find((one) => one.person === person);
  const why = person === change.requester ? EXCLUSION_PHRASES.requester : excluded?.why;
  return state === 'approved' && entry.counts && why !== undefined
    ? { ...named, counts: false, why: `${person} ${why}` }
    : named;
}

/** The pagination cursor of an entry: a string that sorts by time. */
export const cursorOf = ({ time, id }: ApprovalEntry): string => `${time.replace(/\D/g, '')}-${id}`;

export const newestFirst = (entries: readonly ApprovalEntry[]): readonly ApprovalEntry[] =>
  entries.toSorted((a, b) => (a.time === b.time ? (a.id < b.id ? 1 : -1) : a.time < b.time ? 1 : -1));
