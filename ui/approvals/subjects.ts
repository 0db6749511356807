// SPDX-License-Identifier: Apache-2.0
// Finds the change, waiver, finding or statement that the URL of an approval page names. Outside the visitor's environments, everything is
// reported as not found.

import type { AnySignedStatement, GatheredStatements } from '../../engine/approvals/index.ts';
import { type ApprovedOutline, outlineOf } from '../../engine/approvals/outline.ts';
import { SEVERITIES } from '../../engine/evaluate/decide/finding.ts';
import { EngineError } from '../../engine/index.ts';
import { type DecisionPredicate, decisionOf, type RecordedFinding } from '../../engine/record/predicate.ts';
import { listedIn, requestedListing } from '../changes/listing.ts';
import { proverFor, readAndVerify, type VerifiedDecision } from '../decisions/index.ts';
import { type WaiverRequest, waiverRequests } from '../people/index.ts';
import {
  type ApprovalState,
  type Change,
  notFound,
  type Site,
  sees,
  textIn,
  UiError,
  type Visit,
} from '../site/index.ts';

export type SubjectRequest = Pick<Visit, 'visitor' | 'params' | 'query'>;

/** @throws {UiError} UI_NOT_FOUND */
export function environmentIn({ visitor, params: { environment } }: SubjectRequest, what: string): string {
  if (environment !== undefined && sees(visitor.scope, environment)) return environment;
  throw notFound(what);
}

/** The error for a missing statement. While some statements are unreadable, it is "unavailable" instead of "not found". */
function missing(what: string, { standing: { unverified } }: GatheredStatements): UiError {
  const [trouble] = unverified;
  return trouble === undefined
    ? notFound(what)
    : new UiError(
        'UI_UNAVAILABLE',
        `${what} is not among the readable statements: ${trouble}`,
        'ask an administrator to fix this',
      );
}

export interface ChangeSubject {
  readonly change: Change;
  /** The record of its latest check. */
  readonly decision: DecisionPredicate;
  /** What an approval repeats of a set of version 2. Undefined for version 1, and if this server lacks the listing. */
  readonly outline?: ApprovedOutline | undefined;
  /** The approvals that a new check would count. */
  readonly approvals: ApprovalState;
  /** That record with its proof. Undefined if it comes from a change bundle, or if the ledger has lost it. */
  readonly proved: VerifiedDecision | undefined;
  /** Why that record does not verify; undefined if it does. */
  readonly fault: string | undefined;
}

export async function changeAt(site: Site, visit: SubjectRequest): Promise<ChangeSubject> {
  const environment = environmentIn(visit, 'the change');
  const { set = '' } = visit.params;
  const change = /^[0-9a-f]{64}$/.test(set) ? await site.changes.find(environment, set) : undefined;
  const decision = change && (await site.changes.detailOf(change))?.decision;
  if (change === undefined || decision === undefined) throw notFound('the change');
  const [approvals, proved] = [await site.people.approvalsOf(decision), await provedOf(site, change)];
  // A record without a ledger entry comes from a change bundle, which the server has already verified.
  const lost = change.entry === undefined ? undefined : 'the ledger no longer has this record';
  const listed =
    decision.set.heading && listedIn(decision, site.place.state, await requestedListing(site, decision));
  const fault = proved === undefined ? lost : proved.proof.fault;
  return { change, decision, approvals, proved, fault, outline: listed && outlineOf(listed) };
}

async function provedOf(site: Site, { environment, entry }: Change): Promise<VerifiedDecision | undefined> {
  if (entry === undefined) return undefined;
  // The index lists the newest first, so the first record before `entry + 1` is that entry, if it still exists.
  const [indexed] = site.records.list({ scope: [environment] }, { limit: 1, before: entry + 1 }).records;
  return indexed?.entry === entry ? readAndVerify(site, indexed, await proverFor(site)) : undefined;
}

export interface WaiverSubject {
  readonly request: WaiverRequest;
  readonly gathered: GatheredStatements;
  /** All requests of the environment. */
  readonly requests: readonly WaiverRequest[];
}

/** The requests for waivers in an environment. `gathered` is all signed statements of that environment. */
export async function requestsIn(site: Site, environment: string): Promise<Omit<WaiverSubject, 'request'>> {
  const gathered = await site.people.gathered(environment);
  const project = site.found()?.project;
  return {
    gathered,
    requests: project === undefined ? [] : waiverRequests(gathered, project, site.host.now()),
  };
}

export async function waiverAt(site: Site, visit: SubjectRequest): Promise<WaiverSubject> {
  const all = await requestsIn(site, environmentIn(visit, 'the waiver'));
  const request = all.requests.find(({ id }) => id === visit.params['id']);
  if (request === undefined) throw missing('the waiver', all.gathered);
  return { ...all, request };
}

export interface FindingSubject {
  readonly environment: string;
  readonly decision: string;
  readonly finding: RecordedFinding;
}

/** Finds the finding that the query names. If the rule has several in that object, the most severe is taken, as it limits the waiver. */
export async function findingAt({ records }: Site, visit: SubjectRequest): Promise<FindingSubject> {
  const environment = environmentIn(visit, 'the finding');
  const [rule, object, id] = ['rule', 'object', 'decision'].map((name) => textIn(visit.query, name));
  if (rule === undefined || object === undefined || id === undefined)
    throw new UiError(
      'UI_REQUEST',
      'a waiver requires the parameters "rule", "object" and "decision"',
      'open a denied decision, and choose the finding to waive',
    );
  const [record] = records.list({ scope: [environment], kind: 'decision', id }, { limit: 1 }).records;
  const row = record && (await records.row(record.entry));
  const decision = row && decisionOf(row.payload);
  const alike = (decision instanceof EngineError ? [] : (decision?.findings ?? [])).filter(
    (one) => one.rule === rule && one.object === object && one.result !== 'error',
  );
  const [finding] = SEVERITIES.flatMap((severity) => alike.filter((one) => one.severity === severity));
  if (finding === undefined) throw notFound('the finding');
  return { environment, decision: id, finding };
}

export async function statementAt(
  site: Site,
  visit: SubjectRequest,
): Promise<{ readonly signed: AnySignedStatement; readonly gathered: GatheredStatements }> {
  const gathered = await site.people.gathered(environmentIn(visit, 'the statement'));
  const { id, person } = visit.params;
  const signed = gathered.signed.find((one) => one.id === id && one.person === person);
  if (signed === undefined) throw missing('the statement', gathered);
  return { signed, gathered };
}
