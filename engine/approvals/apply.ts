// SPDX-License-Identifier: Apache-2.0
// Applies the statements that people signed (approvals, waivers, break-glass and release locks) to one evaluation. Their signatures were
// verified before. Their times are checked again for each evaluation, so that a server that runs for weeks accepts nothing that has
// expired.

import type { Change } from '../evaluate/change.ts';
import type { Finding } from '../evaluate/decide/finding.ts';
import { inheritedOf } from '../evaluate/decide/inherited.ts';
import type { Document } from '../manifest/index.ts';
import {
  type ApprovalContext,
  type ApprovalCount,
  type ApprovalRequirement,
  approvalFindings,
  countApprovals,
} from './approval.ts';
import { activeBreakGlass, applyBreakGlass, type BreakGlass } from './break_glass.ts';
import { lockFindings, type ReleaseLock } from './lock.ts';
import { applyWaivers, type LongestDays, type Waiver } from './waiver.ts';

/** The signed statements that are in force in one environment. */
export interface StatementsInForce {
  readonly waivers: readonly Waiver[];
  readonly longestDays: LongestDays;
  readonly breakGlass: readonly BreakGlass[];
  readonly locks: readonly ReleaseLock[];
  readonly approvals?: ApprovalRequirement;
  /**
   * Messages about files that do not verify and may be a lock, revocation or rejection. Each denies, because ignoring it could allow more.
   */
  readonly unverified: readonly string[];
}

export interface StatementContext
  extends Pick<ApprovalContext, 'policiesDigest' | 'loadedMs' | 'hindrances'> {
  readonly environment: string | undefined;
  readonly change: Change;
  readonly setDigest: string;
  readonly set?: ApprovalContext['set'];
  readonly time: Date;
}

/** The signed statements, ready for one evaluation. */
export interface PreparedStatements {
  /**
   * The findings of release locks, which pin images and objects to digests. `isUnchanged`: the request is an update without a real change.
   */
  ofDocument(document: Document, isUnchanged: () => boolean): readonly Finding[];
  /** Adds findings about approvals, skips waived findings, and turns denials into warnings during a break-glass. */
  settle(findings: readonly Finding[]): readonly Finding[];
  /** The earliest end of all statements that this result depends on, as Unix time in milliseconds. Infinity if it depends on none. */
  endsAt(findings: readonly Finding[]): number;
  readonly approvalRule?: ApprovalCount;
}

const NOTHING: PreparedStatements = {
  ofDocument: () => [],
  settle: (findings) => findings,
  endsAt: () => Number.POSITIVE_INFINITY,
};

/**
 * Counts the approvals once, and returns the functions that the evaluator calls: `ofDocument` for each object, then `settle` and `endsAt`
 * for all findings. `standing` has the verified statements; without it, the functions change nothing.
 */
export function prepareStatements(
  standing: StatementsInForce | undefined,
  context: StatementContext,
): PreparedStatements {
  if (standing === undefined) return NOTHING;
  const { environment, change, time } = context;
  const approved = approvedBy(standing, context);
  // A lock may let certain roles change an image or object. An approval from a forge (GitLab, GitHub) covers a merge request and not the
  // content, so its role does not count for that.
  const weaker = new Set(
    standing.approvals?.given.filter(({ how }) => how === 'forge').map(({ id }) => id) ?? [],
  );
  const roles = new Set(
    approved?.count.got.filter(({ digest }) => !weaker.has(digest)).map(({ role }) => role),
  );
  return {
    // An update of only labels or replicas keeps a locked image that was already wrong, so `inheritedOf` turns that finding into a warning.
    // Findings about a locked object (they have no path) still deny, because the update changes that object.
    ofDocument: (document, isUnchanged) =>
      lockFindings(document, standing.locks, { change, hasRole: (role) => roles.has(role) }).map((finding) =>
        finding.result === 'fail' && finding.path !== undefined && isUnchanged()
          ? inheritedOf(finding)
          : finding,
      ),
    settle: (found) => {
      const own = [...unverifiedFindings(standing.unverified), ...(approved?.findings ?? [])];
      // A statement that does not verify could be the revocation of a waiver or break-glass, so neither is applied.
      if (environment === undefined || standing.unverified.length > 0) return [...found, ...own];
      const { waivers, longestDays } = standing;
      const waived = applyWaivers([...found, ...own], waivers, { environment, time, longestDays });
      const broken = activeBreakGlass(standing.breakGlass, { environment, time, change });
      return broken === undefined ? waived : applyBreakGlass(waived, broken);
    },
    endsAt: (findings) => endOf(standing, approved?.count, findings),
    ...(approved === undefined ? {} : { approvalRule: approved.count }),
  };
}

/** The earliest end of the waivers, break-glass, opened locks and counted approvals in use. An allow must not outlast any of them. */
function endOf(
  { waivers, breakGlass, approvals, locks }: StatementsInForce,
  count: ApprovalCount | undefined,
  findings: readonly Finding[],
): number {
  const used = new Set(findings.map(({ waiver }) => waiver));
  for (const { digest } of count?.got ?? []) used.add(digest);
  const ends = [
    ...waivers.map(({ id, expires }) => ({ id, end: expires })),
    ...breakGlass.map(({ id, until }) => ({ id, end: until })),
    ...(approvals?.given ?? []).map(({ id, expires }) => ({ id, end: expires })),
  ];
  // An unlocked image or object causes no finding that would show its use, so the end of every unlocking limits the allow.
  const opened = locks.flatMap(({ until }) => (until === undefined ? [] : [until]));
  return Math.min(
    ...[...ends.filter(({ id }) => used.has(id)).map(({ end }) => end), ...opened].map((end) =>
      Date.parse(end),
    ),
  );
}

/**
 * Counts approvals in a pipeline's check. Undefined if none are required, and at admission: it has one object, but approvals cover a set.
 * `change.asked` names the requester and the authors, whose approvals never count. Without it, no requester or author is known.
 */
function approvedBy(
  { approvals: duty }: StatementsInForce,
  { environment, change, ...others }: StatementContext,
): { readonly count: ApprovalCount; readonly findings: readonly Finding[] } | undefined {
  if (duty === undefined || environment === undefined || change.phase !== 'check') return undefined;
  const context: ApprovalContext = { ...others, environment, origin: change.asked ?? { authors: [] } };
  const count = countApprovals(duty, context);
  return { count, findings: approvalFindings(count, duty, context) };
}

const unverifiedFindings = (unverified: readonly string[]): readonly Finding[] =>
  unverified.map((message) => ({
    rule: 'statement.unverified',
    result: 'fail',
    message,
    severity: 'critical',
    controls: [],
    remedy: 'restore the file from version control, or remove it if you know what it was',
    object: { apiVersion: '', kind: '', name: 'statements' },
  }));

/** Combines several environments: all their restrictions apply, and none of their waivers, break-glass statements or approvals. */
export const restrictionsOfAll = (all: readonly (StatementsInForce | undefined)[]): StatementsInForce => ({
  waivers: [],
  longestDays: {},
  breakGlass: [],
  locks: all.flatMap((one) => one?.locks ?? []),
  unverified: [...new Set(all.flatMap((one) => one?.unverified ?? []))],
});
