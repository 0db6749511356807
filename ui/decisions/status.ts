// SPDX-License-Identifier: Apache-2.0
// Decides whether a recorded decision allows its change now, for the web UI and for pipelines that poll `/v1/decisions/{id}`. An allow
// requires a verified record that has not been revoked, rejected, superseded or left to expire.

import { APPROVAL_RULE, REJECTED_RULE, requiredRules } from '../../engine/approvals/index.ts';
import { isProtected } from '../../engine/config/delivery.ts';
import { restsOnRecord } from '../../engine/delivery/bundle/behind.ts';
import {
  isAnyRevoked,
  type KnownRevocations,
  recordRevoked,
  revokedAmong,
  setRejected,
} from '../../engine/delivery/bundle/revoked.ts';
import type { ChangeSummary } from '../../engine/delivery/request/view.ts';
import { freezesAt } from '../../engine/process/freeze.ts';
import { FREEZE_RULE, METRIC_RULE, SOAK_RULE } from '../../engine/process/rules.ts';
import { onlyWaits } from '../../engine/process/waiting.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { plural } from '../../reports/html/parts/index.ts';
import { type Hold, holdOf, recordedApprovals } from '../people/index.ts';
import { type ApprovalState, type Change, type Site, UiError } from '../site/index.ts';
import { isCaughtUp, proverFor, readAndVerify, stillReading, type VerifiedDecision } from './lookup.ts';

/** The reason for a status other than `allow`. */
export type StatusCause =
  | 'record.unverified'
  | 'record.revoked'
  | 'record.expired'
  | 'record.superseded'
  | 'record.refused'
  | 'record.audit'
  | 'statement.revoked'
  | 'statement.unverified'
  | 'approval.rejected'
  | 'approval.missing'
  | 'process.soak'
  | 'process.metric'
  | 'process.freeze'
  | 'check.needed'
  | 'release.pending'
  | 'findings';

export interface DecisionStatus {
  readonly status: 'allow' | 'deny' | 'pending';
  /** Absent for an allow. */
  readonly reason?: { readonly code: StatusCause; readonly message: string };
  /** The record that the status rests on. For a decision that waited for approvals, this may be a later check of the same set. */
  readonly by: VerifiedDecision;
  readonly approvals: ApprovalState;
  /** The soaks, metrics and freezes that a pending decision waits for. */
  readonly hold?: Hold;
}

/** The most later checks that are looked at. */
const MOST_LATER = 20;

/**
 * Picks the record that decides (`by`): this one, or a later check if this one lacked only approvals. Then it looks for a reason against
 * that record. None gives `allow`; missing approvals, time or a needed new check give `pending`; any other gives `deny`.
 * @throws {UiError} UI_UNAVAILABLE if the index is incomplete, because a revocation could be among the unread records
 */
export async function decisionStatusOf(site: Site, own: VerifiedDecision): Promise<DecisionStatus> {
  const { decision, proof } = own;
  // Later records and statements can change the status only of a check that verifies.
  const isOpen = proof.fault === undefined && decision.phase === 'check';
  const waits = isOpen && onlyWaits(decision);
  if (isOpen && (waits || decision.verdict === 'allow') && !(await isCurrent(site))) throw stillReading();
  const by = (waits ? await laterCheck(site, own) : undefined) ?? own;
  // Only a verified, denied check can still gain approvals, so those are counted now. Any other record shows the approvals it counted.
  const isRecorded =
    by.proof.fault !== undefined || by.decision.phase !== 'check' || by.decision.verdict !== 'deny';
  const approvals = isRecorded ? recordedApprovals(by.decision) : await site.people.approvalsOf(by.decision);
  const hold = by.proof.fault === undefined ? await holdOn(site, by.decision, approvals) : undefined;
  const reason = await reasonOf(site, by, approvals, hold);
  if (reason === undefined && isOpen && site.records.hasHoleAfter(by.indexed.entry))
    throw new UiError(
      'UI_UNAVAILABLE',
      'a later record of the ledger cannot be read, and it may revoke this allow',
      'check the change again, or restore the ledger; countersign records verify lists the damage',
    );
  if (reason === undefined) return { status: 'allow', by, approvals };
  const isPending = [APPROVAL_RULE, ...PROCESS_CAUSES, 'check.needed', 'release.pending'].includes(
    reason.code,
  );
  return {
    status: isPending ? 'pending' : 'deny',
    reason,
    by,
    approvals,
    ...(isPending && hold && { hold }),
  };
}

const PROCESS_CAUSES = [SOAK_RULE, METRIC_RULE, FREEZE_RULE] as const;

/** Only a new check learns that a soak has begun. Nobody makes one for a pipeline, so it is told to after this time. */
const UNKNOWN_SOAK_MS = 5 * 60_000;

/** What holds back a check that only waits, or an allowed set that a freeze has overtaken. */
async function holdOn(
  site: Site,
  decision: DecisionPredicate,
  approvals: ApprovalState,
): Promise<Hold | undefined> {
  if (decision.verdict === 'allow')
    return (await isFrozenOut(site, decision))
      ? holdOf(site, decision, { ...approvals, roles: [] }, undefined)
      : undefined;
  if (!onlyWaits(decision)) return undefined;
  const request = await requestOf(site, decision);
  const hold = holdOf(site, decision, approvals, request);
  const isUnknown = hold?.notBefore === undefined && hold?.rules.every((rule) => rule === SOAK_RULE);
  const isOld = site.host.now().getTime() - Date.parse(decision.time) > UNKNOWN_SOAK_MS;
  return request === undefined && isUnknown && isOld ? undefined : hold;
}

/** Whether a freeze that an allow has not lifted is in force, and its set has not started. */
async function isFrozenOut(site: Site, { phase, scope, set, process }: DecisionPredicate): Promise<boolean> {
  const environment = site.found()?.project.environments.find(({ name }) => name === scope.environment);
  if (phase !== 'check' || environment === undefined) return false;
  const isNew = freezesAt(environment.freezes, site.host.now()).some(
    (one) => !process?.freezes?.some(({ reason, start }) => reason === one.reason && start === one.start),
  );
  return isNew && !hasStarted(await site.changes.find(environment.name, set.digest.sha256));
}

const hasStarted = (change: Change | undefined): boolean =>
  ['applying', 'admitted', 'applied'].includes(change?.stage ?? '');

const holdReason = ({ rules: [first], text }: Hold): DecisionStatus['reason'] => ({
  code: PROCESS_CAUSES.find((code) => code === first) ?? SOAK_RULE,
  message: `it ${text}`,
});

/** Whether the index has every record. A failing index may not know that the ledger has grown, so the ledger's size is read then. */
async function isCurrent(site: Site): Promise<boolean> {
  if (!(await isCaughtUp(site))) return false;
  const { done, trouble } = site.records.progress();
  return trouble === undefined || done >= (await (await site.rows()).size());
}

/** The latest verified check of the same set, environment and application, if it is newer than this one. */
export async function laterCheck(
  site: Site,
  { indexed, decision }: VerifiedDecision,
): Promise<VerifiedDecision | undefined> {
  const { environment, application } = decision.scope;
  if (environment === undefined) return undefined;
  const filter = {
    scope: [environment],
    kind: 'decision',
    phase: 'check',
    set: decision.set.digest.sha256,
  } as const;
  const later = site.records
    .list(filter, { limit: MOST_LATER })
    .records.filter((one) => one.entry > indexed.entry && one.application === application);
  for (const one of later) {
    const proved = await readAndVerify(site, one, await proverFor(site));
    if (proved !== undefined && proved.proof.fault === undefined) return proved;
  }
  return undefined;
}

/** The first reason why a record does not allow its change now. Undefined means allow. */
async function reasonOf(
  site: Site,
  proved: VerifiedDecision,
  approvals: ApprovalState,
  hold: Hold | undefined,
): Promise<DecisionStatus['reason']> {
  const { decision, proof } = proved;
  const { verdict, phase, startBy } = decision;
  if (proof.fault !== undefined) return { code: 'record.unverified', message: proof.fault };
  const waits = onlyWaits(decision);
  if (verdict !== 'allow' && !waits)
    return {
      code: 'findings',
      message: verdict === 'error' ? 'the decision ended with an error' : 'rules deny it',
    };
  if (phase === 'audit')
    return { code: 'record.audit', message: 'a scan of running objects allows no deployment' };
  if (phase === 'admission') return undefined;
  const revocation = await revocationOf(site, proved);
  if (revocation !== undefined) return revocation;
  if (waits) return waitingFor(approvals, hold, await requestOf(site, decision));
  const isLate = startBy !== undefined && site.host.now().getTime() > Date.parse(startBy);
  return isLate
    ? { code: 'record.expired', message: `it had to be applied for the first time by ${startBy}` }
    : ((await refusalOf(site, proved)) ?? (hold && holdReason(hold)));
}

/** Why the webhook of a protected environment would refuse this allowed set now; undefined if it would admit it. */
async function refusalOf(
  site: Site,
  { indexed, decision }: VerifiedDecision,
): Promise<DecisionStatus['reason']> {
  const environment = site
    .found()
    ?.project.environments.find(({ name }) => name === decision.scope.environment);
  if (environment === undefined || !isProtected(environment)) return undefined;
  const change = await site.changes.find(environment.name, decision.set.digest.sha256);
  if (change?.stage === 'superseded')
    return { code: 'record.superseded', message: 'a newer change has started in the cluster' };
  const bundles = ((await site.server?.sets()) ?? []).filter(({ record }) => record === indexed.digest);
  // Anybody who can publish can add a damaged copy of a change bundle.
  const bundle = bundles.find(({ refusal }) => refusal === undefined) ?? bundles[0];
  // `refusal`: the bundle is invalid. `revoked`: somebody took it back. `startRefusal`: its set may not be applied for the first time.
  const why = bundle?.refusal ?? bundle?.revoked ?? (hasStarted(change) ? undefined : bundle?.startRefusal);
  return why && { code: 'record.refused', message: `the webhook refuses its change bundle: ${why.message}` };
}

/** Why a revocation, a rejection or an unverifiable statement ends a record, by the same code as the webhook. Undefined if none does. */
async function revocationOf(
  site: Site,
  { indexed, decision }: VerifiedDecision,
): Promise<DecisionStatus['reason']> {
  const { environment } = decision.scope;
  if (hasRevoker(site, indexed.digest))
    return { code: 'record.revoked', message: 'its check failed afterwards, and took the allow back' };
  if (environment === undefined) return undefined;
  const { signed, standing } = await site.people.gathered(environment);
  const known: KnownRevocations = {
    signed,
    unverified: standing.unverified,
    rejections: standing.approvals?.rejections ?? [],
    // This field is for records that revoke other records. `hasRevoker` has already searched the ledger for those.
    undelivered: new Map(),
  };
  const [revoked, rejected] = [recordRevoked(decision, indexed.digest, known), setRejected(decision, known)];
  if (revoked !== undefined) return { code: 'record.revoked', message: revoked.message };
  if (rejected !== undefined) return { code: REJECTED_RULE, message: rejected.message };
  // These are the ids of the approvals, waivers and break-glass statements that the decision relied on.
  const ids = restsOnRecord(decision);
  const isLost =
    isAnyRevoked(ids, known) ||
    revokedAmong(
      signed.filter(({ id }) => ids.has(id)),
      known,
    ).length > 0;
  if (decision.verdict === 'allow' && isLost)
    return { code: 'statement.revoked', message: 'an approval or an exception that it rests on was revoked' };
  // The message of the fault is left out, because it may name files of other environments.
  if (known.unverified.length > 0)
    return {
      code: 'statement.unverified',
      message: 'a signed statement cannot be read or verified, and it may be a revocation',
    };
  return undefined;
}

/** Whether a later record revokes the record with this digest. Admissions also refer to records, so the search reads every page. */
function hasRevoker({ records }: Site, digest: string): boolean {
  let before: number | undefined;
  do {
    const page = records.list({ scope: 'all', previous: digest }, { limit: MOST_LATER, before });
    if (page.records.some(({ previous }) => previous?.relation === 'revokes')) return true;
    before = page.next;
  } while (before !== undefined);
  return false;
}

/** The request of `deploy` for the set of a check, if there is one. */
export const requestOf = async (
  { server }: Site,
  { scope, set }: DecisionPredicate,
): Promise<ChangeSummary | undefined> =>
  (await server?.requests())?.find(
    (one) => one.set === set.digest.sha256 && one.environment === scope.environment,
  );

function waitingFor(
  { state, roles }: ApprovalState,
  hold: Hold | undefined,
  request: ChangeSummary | undefined,
): DecisionStatus['reason'] {
  if (request?.state === 'superseded' || request?.state === 'revoked' || request?.state === 'expired')
    return { code: `record.${request.state}`, message: request.note };
  if (state !== 'waiting' && hold !== undefined) return holdReason(hold);
  if (state !== 'waiting' && request !== undefined)
    return {
      code: 'release.pending',
      message: `it has its approvals now, and the server releases it by itself${request.trouble ? `; its check has failed, and is tried again: ${request.trouble}` : ''}`,
    };
  if (state !== 'waiting')
    return { code: 'check.needed', message: 'it has its approvals now, and a new check must count them' };
  const needs = requiredRules(roles)
    .filter(({ given, count }) => given.length < count)
    .map(({ role, given, count }) => `${plural(count - given.length, 'approval')} as ${role}`);
  return { code: APPROVAL_RULE, message: `it needs ${needs.join(' and ') || 'approvals'}` };
}
