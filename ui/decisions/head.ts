// SPDX-License-Identifier: Apache-2.0
// The top of a decision's page in the web UI: the verdict in words, and one line each for the requester, the policies, the approvers and
// the record. The lines are drawn like the signature lines of a paper form.

import { isApprovalRule } from '../../engine/approvals/index.ts';
import { recordedAct } from '../../engine/delivery/on_call/index.ts';
import { isProcessRule } from '../../engine/process/rules.ts';
import { liftsText } from '../../engine/process/waiting.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import {
  capitalised,
  type Html,
  headline,
  html,
  linesPart,
  type Mark,
  mark,
  type Part,
  plural,
  type SignatureLine,
  timePart,
} from '../../reports/html/parts/index.ts';
import { objectLabel } from '../diff/index.ts';
import { approvalLines } from '../people/index.ts';
import { ADDRESSES } from '../site/index.ts';
import { requesterLabel } from './columns.ts';
import type { DecisionView } from './view.ts';

export interface VerdictText {
  readonly kind: Mark;
  readonly title: string;
  readonly lead: Part;
}

type CountedFinding = { readonly rule: string; readonly result: string; readonly waiver?: string };

/** Counts findings, also those that the record only counts. */
const count = (
  { findings, omittedFindings = [] }: DecisionPredicate,
  is: (one: CountedFinding) => boolean,
): number => omittedFindings.filter(is).reduce((sum, one) => sum + one.count, findings.filter(is).length);

const failuresOf = (decision: DecisionPredicate): number =>
  count(decision, ({ rule, result }) => result === 'fail' && !isApprovalRule(rule));

const targetOf = ({ scope }: DecisionPredicate): string => scope.environment ?? 'the cluster';

/**
 * Words the status now, which can differ from the recorded verdict, as after a revocation. `status.by` is the record that decides now: this
 * one, or a later check of the same set. The first matching case wins.
 */
export function verdictTextOf(view: DecisionView): VerdictText {
  const { decision, status, proof, later } = view;
  const { code, message = '' } = status.reason ?? {};
  const why = `${capitalised(message)}.`;
  if (proof.fault !== undefined)
    return {
      kind: 'error',
      title: 'Not verified: this record proves nothing',
      lead: html`Verification failed: ${proof.fault}. Treat the change as denied. Everything below is only what the record claims.`,
    };
  if (decision.phase === 'audit') return scanWords(decision);
  const link =
    later && html`<a href="${ADDRESSES.decision(later.decision.id)}">A later check of the same objects</a>`;
  if (code === 'approval.rejected') return { kind: 'deny', title: 'Rejected', lead: why };
  if (code === 'record.revoked' || code === 'statement.revoked')
    return { kind: 'deny', title: 'Revoked: this decision allows nothing', lead: why };
  if ((code === 'record.superseded' || code === 'record.expired') && status.by.decision.verdict !== 'allow')
    return { kind: 'warn', title: 'Never released', lead: why };
  if (code === 'release.pending') return { kind: 'waits', title: 'Approved', lead: why };
  if (code === 'record.superseded')
    return {
      kind: 'warn',
      title: 'Allowed, and since superseded',
      lead: `${why} Going back to this one requires a rollback${view.change?.isRequested ? '' : ', or a new check'}.`,
    };
  if (code === 'record.refused')
    return { kind: 'deny', title: 'Allowed, but the webhook refuses it', lead: why };
  if (code === 'statement.unverified')
    return {
      kind: 'error',
      title: 'Blocked: signed statements cannot be verified',
      lead: `${why} An administrator sees the fault on the overview.`,
    };
  if (code === 'approval.missing')
    return {
      kind: 'waits',
      title: `Waits: ${message}`,
      lead: `No rule denies it. Nothing of this change may reach ${targetOf(decision)} until people have approved it.${status.hold ? ` It also ${status.hold.text}.` : ''}`,
    };
  if (isProcessRule(code ?? '')) return { kind: 'waits', title: 'Waits', lead: why };
  if (code === 'check.needed')
    return {
      kind: 'waits',
      title: 'Approved: check again to release it',
      lead: 'This record is still a denial. A new check counts the approvals, and writes the record that allows the change.',
    };
  if (status.by.indexed.entry !== view.indexed.entry)
    return status.by.decision.verdict === 'allow'
      ? {
          kind: 'allow',
          title: 'Approved, and allowed by a later check',
          lead: html`This check waited for approvals, so its own record is a denial. ${link} allowed them.${timeLimitOf(view)}`,
        }
      : {
          kind: 'deny',
          title: 'Denied by a later check',
          lead: html`This check waited for approvals. ${link} did not allow them.`,
        };
  const since =
    link && html` ${link} ${later?.decision.verdict === 'allow' ? 'allowed them' : 'did not allow them'}.`;
  const words = code === 'findings' ? deniedWords(view) : allowedWords(view);
  const isNews = later !== undefined && (code === 'findings' || later.decision.verdict !== 'allow');
  return isNews ? { ...words, lead: [words.lead, since] } : words;
}

function scanWords(decision: DecisionPredicate): VerdictText {
  const lead = 'This is a scan of running objects. It blocks nothing, and allows nothing.';
  if (decision.verdict === 'error') return { kind: 'error', title: 'The scan ended with an error', lead };
  const failures = failuresOf(decision);
  return {
    kind: failures === 0 ? 'allow' : 'warn',
    title: `The scan found ${failures === 0 ? 'no failure' : plural(failures, 'failure')}`,
    lead,
  };
}

function deniedWords({ decision, status, isSettled }: DecisionView): VerdictText {
  const lead =
    decision.phase === 'check'
      ? `This check lets nothing of the change reach ${targetOf(decision)}.`
      : 'The webhook refused the request.';
  if (decision.verdict === 'error')
    return {
      kind: 'error',
      title: 'Error: the evaluation did not finish',
      lead: `${lead} An error is never an allow.`,
    };
  const failures = failuresOf(decision);
  if (isSettled)
    return { kind: 'deny', title: 'Denied, and allowed later', lead: 'This check denied the change.' };
  const then = status.approvals.state === 'waiting' ? ', then get it approved' : '';
  return {
    kind: 'deny',
    title:
      failures === 0
        ? 'Denied: the approvals do not count'
        : `Denied: fix ${plural(failures, 'failure')}${then}`,
    lead,
  };
}

/** Words an allow. `basis` says what it rests on: the rules (`policy`), a waiver, or break-glass. */
function allowedWords(view: DecisionView): VerdictText {
  const { decision } = view;
  const { objects, rules } = decision.evaluated;
  const warnings = count(decision, ({ result, waiver }) => result === 'warn' && waiver === undefined);
  const checked = `${plural(objects, 'object')} checked against ${plural(rules, 'rule')}.`;
  const isExempt = decision.findings.some(({ exemption }) => exemption !== undefined);
  const limit = timeLimitOf(view);
  if (decision.basis !== 'policy' || isExempt) {
    const by =
      decision.basis === 'policy' ? 'an exemption' : decision.basis === 'waiver' ? 'a waiver' : 'break-glass';
    return {
      kind: 'waived',
      title: `Allowed by ${by}`,
      lead: html`${checked} The rules alone would deny it.${limit}`,
    };
  }
  const lifts = decision.process?.lifted?.map(({ what }) => what) ?? [];
  if (lifts.length > 0)
    return {
      kind: 'waived',
      title: 'Allowed by an exception',
      lead: html`${checked} People have lifted ${liftsText(lifts)} for these objects.${limit}`,
    };
  const act = recordedAct(decision.findings);
  if (act !== undefined)
    return {
      kind: 'waived',
      title: `Allowed on call: ${act}`,
      lead: html`${checked} No record approves it, so it shows as drift until it is undone or approved.`,
    };
  return {
    kind: 'allow',
    title: warnings === 0 ? 'Allowed' : `Allowed, with ${plural(warnings, 'warning')}`,
    lead: html`${checked}${limit}`,
  };
}

function timeLimitOf({ status, change }: DecisionView): Part {
  const { startBy } = status.by.decision;
  if (startBy === undefined) return undefined;
  return status.reason?.code === 'record.expired'
    ? html` The time to start applying it ended on ${timePart(startBy)}, so a new deployment needs a new ${change?.isRequested ? 'request' : 'check'}.`
    : html` It must be applied for the first time by ${timePart(startBy)}.`;
}

/** The subject of a decision: `shop to production`, or `Update of Deployment shop/web in production`. */
export function decisionSubjectOf({ decision, indexed }: DecisionView): string {
  const { phase, scope, request } = decision;
  const object = indexed.object === undefined ? 'an object' : objectLabel(indexed.object);
  const where =
    scope.environment === undefined ? '' : ` ${phase === 'check' ? 'to' : 'in'} ${scope.environment}`;
  if (phase === 'check') return `${scope.application ?? object}${where}`;
  if (phase === 'audit') return `Scan of ${object}${where}`;
  const part = request?.subResource === undefined ? '' : ` (${request.subResource})`;
  return `Request to ${scope.operations.join(', ').toLowerCase()} ${object}${part}${where}`;
}

/** The headline and the signature lines. A line's `kind` is its look: `pen` for a proved signer, `open` for a missing one, else `done`. */
export function headPart(view: DecisionView, { kind, title, lead }: VerdictText): Html {
  const { decision, indexed, proof, status, visitor } = view;
  const { requester, time, policies, evaluated } = decision;
  const isProved = proof.fault === undefined;
  const record = `Record ${indexed.entry.toLocaleString('en-US')}`;
  const lines: readonly SignatureLine[] = [
    requester === undefined
      ? { kind: 'open', name: 'Requester unknown', note: html`Decided ${timePart(time)}` }
      : {
          kind: isProved && requester.trust === 'verified' ? 'pen' : 'done',
          name: requesterLabel(requester.id),
          note: html`Requested ${timePart(time)}${requester.trust === 'verified' ? '' : '. The name is not proved'}`,
        },
    {
      name: policies.map(({ name }) => name).join(', ') || 'No policy',
      note: `Evaluated by ${plural(evaluated.rules, 'rule')}`,
    },
    ...(isProved ? approvalLines(status.approvals, visitor) : []),
    isProved
      ? { name: record, note: html`<a href="#proof">Signed and in the ledger</a>` }
      : { kind: 'open', name: record, note: html`<a href="#proof">Does not verify</a>` },
  ];
  return headline({
    above: decisionSubjectOf(view),
    title: mark(kind, title),
    lead,
    below: linesPart(lines),
  });
}
