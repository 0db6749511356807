// SPDX-License-Identifier: Apache-2.0
// Gathers everything that the page of a decision shows: its current status, a later check, its change, and the messages of its findings.

import { hash } from 'node:crypto';
import { waitAtMost } from '../../base/async.ts';
import { workerFile } from '../../base/threads/worker.ts';
import type { GatheredStatements } from '../../engine/approvals/index.ts';
import { isApprovalRule } from '../../engine/approvals/index.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { type Explanation, unexplained } from '../../reports/explain/findings.ts';
import { openReadingThread, type ReadingThread } from '../diff/index.ts';
import type { Change, Site, Visitor } from '../site/index.ts';
import type { ExplainRequest } from './explainer.ts';
import type { VerifiedDecision } from './lookup.ts';
import { type DecisionStatus, decisionStatusOf, laterCheck } from './status.ts';

export type ExplainThread = ReadingThread<ExplainRequest, Explanation>;

/** What the findings and the evidence of a record need. A record from a change bundle has no more than this. */
export interface RecordView {
  readonly site: Site;
  readonly visitor: Visitor;
  readonly decision: DecisionPredicate;
  /** The signed statements of the decision's environment. */
  readonly gathered: GatheredStatements | undefined;
  readonly explanation: Explanation;
  /** Set while the thread still looks for the messages. */
  readonly isExplaining: boolean;
  /** Whether to offer a waiver: the Project has waivers, the record verifies, and no later check has allowed the set. */
  readonly mayWaive: boolean;
}

export interface DecisionView extends VerifiedDecision, RecordView {
  readonly status: DecisionStatus;
  /** A later check of the same set. */
  readonly later: VerifiedDecision | undefined;
  /** Set for a denial whose set a later check has allowed, for example with a waiver. Nothing is left to do then. */
  readonly isSettled: boolean;
  /** The change of a check. */
  readonly change: Change | undefined;
}

/** The page waits this long for messages. After that it is shown without them, and loads itself again. */
const WAIT_MS = 1500;
const NO_APPROVALS = { state: 'unneeded', roles: [], rejections: [] } as const;
const NOTHING_TO_EXPLAIN: Explanation = { findings: [], objects: new Map(), titles: new Map() };

export const openExplainThread = (): ExplainThread =>
  openReadingThread(workerFile('explain_worker.ts', import.meta.url));

/** The view of a record, which offers no waiver. */
export async function recordViewOf(
  site: Site,
  visitor: Visitor,
  decision: DecisionPredicate,
  explaining: ExplainThread,
): Promise<RecordView> {
  const { environment } = decision.scope;
  const request = { state: site.place.state, toolchain: site.installation.toolchain, decision };
  // The thread gives the messages, or a string that says why it failed. Undefined means that it is still working.
  const result = decision.findings.every(({ rule }) => isApprovalRule(rule))
    ? NOTHING_TO_EXPLAIN
    : await waitAtMost(
        explaining.ask(hash('sha256', JSON.stringify(decision)), () => request),
        WAIT_MS,
      );
  return {
    ...{ site, visitor, decision, mayWaive: false, isExplaining: result === undefined },
    gathered: environment === undefined ? undefined : await site.people.gathered(environment),
    explanation:
      typeof result === 'object'
        ? result
        : unexplained(result ?? 'they are still being read, and this page loads itself again'),
  };
}

/** The change of a check. A record that does not verify belongs to no change, even if it names the set of one. */
export const changeOf = async (
  { changes }: Site,
  { decision: { phase, scope, set }, proof }: VerifiedDecision,
): Promise<Change | undefined> =>
  phase === 'check' && scope.environment !== undefined && proof.fault === undefined
    ? changes.find(scope.environment, set.digest.sha256)
    : undefined;

/** @throws {UiError} UI_UNAVAILABLE if the status cannot be known */
export async function decisionViewOf(view: RecordView, own: VerifiedDecision): Promise<DecisionView> {
  const { site, decision } = view;
  const [status, change] = [await decisionStatusOf(site, own), await changeOf(site, own)];
  const later = status.by !== own ? status.by : change && (await laterCheck(site, own));
  const isSettled = status.by === own && decision.verdict === 'deny' && later?.decision.verdict === 'allow';
  return {
    ...view,
    ...own,
    ...{ later, isSettled, change },
    status: isSettled ? { ...status, approvals: NO_APPROVALS } : status,
    mayWaive: !isSettled && own.proof.fault === undefined && site.found()?.project.waivers !== undefined,
  };
}
