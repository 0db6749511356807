// SPDX-License-Identifier: Apache-2.0
// `GET /v1/decisions/{id}`: says whether a decision allows its change now, and what to do next. A pipeline polls it while the change waits.
// openapi.yaml describes the response.
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { isBlocking } from '../../reports/html/report/words.ts';
import { ADDRESSES, notFound, type Reply, type Site, type Visit } from '../site/index.ts';
import { findDecision, type VerifiedDecision } from './lookup.ts';
import { ruleTitle } from './rules.ts';
import { type DecisionStatus, decisionStatusOf, requestOf, type StatusCause } from './status.ts';

/** The next step of a pipeline. */
const NEXT = {
  'approval.missing': 'wait',
  'release.pending': 'wait',
  'process.soak': 'wait',
  'process.metric': 'wait',
  'process.freeze': 'wait',
  'check.needed': 'check-again',
  'record.expired': 'check-again',
  'statement.revoked': 'check-again',
  'statement.unverified': 'stop',
  'approval.rejected': 'stop',
  'record.unverified': 'stop',
  'record.revoked': 'stop',
  'record.superseded': 'stop',
  'record.refused': 'stop',
  'record.audit': 'stop',
  findings: 'stop',
} as const satisfies Record<StatusCause, string>;

const POLL_SECONDS = 10;
const MOST_REASONS = 100;

/** The JSON reply. In `approvals`, `count` is the number that a role requires, and `able` the people who can still approve. */
export async function decisionApi(site: Site, visit: Visit): Promise<Reply> {
  const own = await findDecision(site, visit);
  if (own === undefined)
    throw notFound(
      'the decision',
      'check the id and your access; a dry run and a check without a record leave nothing in the ledger',
    );
  // `status.by` is the record that decides now: this one, or a later check of the same set if this one waited for approvals.
  const status = await decisionStatusOf(site, own);
  const { id, phase, verdict, time, scope, set } = own.decision;
  const usual = status.reason === undefined ? 'apply' : NEXT[status.reason.code];
  // A check does not renew a change that `deploy` has requested.
  const next = usual === 'check-again' && (await requestOf(site, own.decision)) ? 'stop' : usual;
  const reasons = reasonsOf(site, status);
  const value = {
    id,
    status: status.status,
    next,
    ...(next === 'wait' && { pollSeconds: POLL_SECONDS }),
    ...(status.hold?.notBefore !== undefined && { notBefore: status.hold.notBefore }),
    reasons: reasons.slice(0, MOST_REASONS),
    ...omittedOf(status, reasons.length),
    ...(status.status === 'allow' && { allowedBy: referenceOf(status.by) }),
    ...(status.status !== 'allow' && status.by !== own && { laterCheck: referenceOf(status.by) }),
    // Nothing that an unverified record says is passed on, so that no client reads an allow in it.
    ...(own.proof.fault === undefined && {
      record: {
        ...referenceOf(own),
        phase,
        verdict,
        set: `sha256:${set.digest.sha256}`,
        ...scopeOf(scope),
        time,
      },
      approvals: status.approvals.roles.map(({ role, count, lifts, given, able }) => ({
        role,
        count,
        ...(lifts && { lifts }),
        given: given.map(({ person }) => person),
        able: given.length < count ? able : [],
      })),
    }),
    page: ADDRESSES.decision(id),
  };
  return { kind: 'json', value };
}

const scopeOf = ({ environment, application }: DecisionPredicate['scope']) => ({
  ...(environment !== undefined && { environment }),
  ...(application !== undefined && { application }),
});

const referenceOf = ({ indexed, decision: { id, time, startBy } }: VerifiedDecision) => ({
  id,
  entry: indexed.entry,
  digest: `sha256:${indexed.digest}`,
  time,
  ...(startBy !== undefined && { startBy }),
});

/** One reason for each blocking finding, or else the status's own. An object id that begins with `///` names no Kubernetes object. */
function reasonsOf(site: Site, { reason, by, hold }: DecisionStatus): readonly object[] {
  if (reason === undefined) return [];
  const findings = reason.code === 'findings' ? by.decision.findings.filter(isBlocking) : [];
  const others = (hold?.rules ?? []).filter((code) => code !== reason.code);
  if (findings.length === 0)
    return [reason, ...others.map((code) => ({ code, message: `it ${hold?.text}` }))];
  return findings.map(({ rule, severity, object, path }) => ({
    code: rule,
    message: ruleTitle(site, rule) ?? rule,
    severity,
    ...(!object.startsWith('///') && { object }),
    ...(path !== undefined && { path }),
  }));
}

/** The number of blocking findings that the reply leaves out: those beyond `MOST_REASONS`, and those that the record only counts. */
function omittedOf({ reason, by }: DecisionStatus, listed: number): { readonly omittedReasons?: number } {
  const unlisted = reason?.code === 'findings' ? (by.decision.omittedFindings ?? []).filter(isBlocking) : [];
  const omittedReasons = unlisted.reduce((sum, { count }) => sum + count, Math.max(0, listed - MOST_REASONS));
  return omittedReasons === 0 ? {} : { omittedReasons };
}
