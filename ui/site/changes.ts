// SPDX-License-Identifier: Apache-2.0
// The types of a change as the web UI shows it. A change is one set of objects in one environment, from its first check to its end.
// ui/changes implements `Changes`.
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import type { ClusterTimeline } from '../../reports/summary/drift.ts';
import type { EnvironmentHistory } from '../../reports/summary/history.ts';
import type { SignedDrift } from '../../reports/summary/summary.ts';
import type { PublishedSet } from './link.ts';
import type { ApprovalState } from './people.ts';
import type { Scope } from './visitor.ts';

/**
 * The stage of a change.
 * - `approved`: it has its approvals, and the check that counts them is still to come.
 * - `released`: a signed record allows it. `unverified`: no trusted key has signed that record.
 * - `admitted`: the webhook has admitted every object, and nothing confirms that they were stored.
 * - `refused`: the webhook does not accept its change bundle. `expired`: it has waited too long.
 */
export type Stage =
  | 'denied'
  | 'waiting'
  | 'rejected'
  | 'approved'
  | 'unverified'
  | 'released'
  | 'refused'
  | 'expired'
  | 'applying'
  | 'admitted'
  | 'applied'
  | 'superseded'
  | 'rolled-back'
  | 'revoked';

export interface ChangeStep {
  readonly step:
    | 'checked'
    | 'approved'
    | 'rejected'
    | 'released'
    | 'applied'
    | 'ready'
    | 'superseded'
    | 'rolled-back'
    | 'revoked';
  /** RFC 3339. */
  readonly time?: string;
  /** The step in words, such as `approved 1 of 2`. */
  readonly text: string;
  readonly by?: string;
}

export interface Change {
  readonly environment: string;
  /** SHA-256 (hex) of the set. */
  readonly set: string;
  /** A name for people, such as `shop 2.1.0`: application or main workload, and revision or image tag. */
  readonly name: string;
  readonly application?: string;
  readonly project?: string;
  readonly group?: string;
  readonly team?: string;
  readonly requester?: string;
  /** Set if `deploy` has requested it. The server then releases it by itself after the last approval. */
  readonly isRequested?: true;
  /** The id of its latest check. */
  readonly decision: string;
  /** The number of that record in this ledger. Absent if the record came from a record source. */
  readonly entry?: number;
  /** The time of its first check, RFC 3339. */
  readonly since: string;
  readonly stage: Stage;
  /** The stage in one sentence. */
  readonly note: string;
  /** The next thing to do, in lower case as a hint of an error. */
  readonly remedy?: string;
  /** For a waiting change: the rules of the soaks, metrics and freezes that hold it back, and from when it can pass without a lift. */
  readonly waitsFor?: readonly string[];
  readonly notBefore?: string;
  /** The digest of the set that has replaced it. */
  readonly successor?: string;
  /** The steps that the change has taken so far. */
  readonly way: readonly ChangeStep[];
  readonly approvals: ApprovalState;
  readonly objects: number;
  readonly images: readonly string[];
}

/** The content of a change, from its latest check. */
export interface ChangeDetail {
  readonly decision: DecisionPredicate;
  /** The digest of each object by its id. Undefined for a large set whose listing this server does not have. */
  readonly objects: ReadonlyMap<string, string> | undefined;
  readonly deletes: readonly string[];
  /** Of a set in force: the objects that the webhook reports as missing, and as left over. */
  readonly missing: readonly string[];
  readonly extra: readonly string[];
  /** Its objects that the server may not read, that it did not read back, and that were not available when the set was complete. */
  readonly unreadable: readonly string[];
  readonly unconfirmed: readonly string[];
  readonly unready: readonly string[];
}

export interface Changes {
  /** The newest first. `next` is the value of `before` for the next page. With a stage, a short page can have a next one. */
  list(query: {
    readonly scope: Scope;
    readonly stage?: Stage | undefined;
    readonly project?: string | undefined;
    readonly limit: number;
    readonly before?: string | undefined;
  }): Promise<{ readonly changes: readonly Change[]; readonly next?: string }>;
  find(environment: string, set: string): Promise<Change | undefined>;
  /** The changes whose digest begins with these digits. At most 20. */
  withId(scope: Scope, digits: string): Promise<readonly Change[]>;
  /** All changes that wait for approvals, the oldest first. */
  waiting(scope: Scope): Promise<readonly Change[]>;
  /** The changes of the last 14 days that are blocked, or released and not applied, the oldest first. Those that wait are left out. */
  stalled(environment: string): Promise<readonly Change[]>;
  /** The changes that run now as far as the ledger knows, one for each application. */
  running(environment: string): Promise<readonly Change[]>;
  /** The change that was approved or released last. */
  lastApproved(environment: string): Promise<Change | undefined>;
  /** The change of the same application that was released before this one, and not rolled back by then. */
  before(change: Pick<Change, 'environment' | 'set'>): Promise<Change | undefined>;
  /** The statement of a change's latest check, from the ledger or from a record source. */
  statementOf(change: Pick<Change, 'environment' | 'set'>): Promise<Uint8Array | undefined>;
  detailOf(change: Pick<Change, 'environment' | 'set'>): Promise<ChangeDetail | undefined>;
  /** The normal form of each object by its id. Undefined if the server has neither a verified change bundle nor a request of the set. */
  objectsOf(
    change: Pick<Change, 'environment' | 'set'>,
  ): Promise<ReadonlyMap<string, Uint8Array> | undefined>;
  /** The change bundles in the record sources that the webhook refuses, the newest first. */
  refused(environment: string): Promise<readonly PublishedSet[]>;
  /** The sets in force in each cluster, the most recently active first. Empty for an environment that requires no record. */
  timelines(environment: string): Promise<readonly ClusterTimeline[]>;
  /** The open drift and the recent coverage gaps. Undefined for an environment that requires no record. */
  drift(environment: string): Promise<SignedDrift | undefined>;
  /** The sets that were in force at an earlier time, with their records. */
  history(environment: string, at: Date): Promise<EnvironmentHistory>;
  /** Whether a key of the webhook has signed the statement about delivery at a ledger entry. */
  isByWebhook(environment: string, entry: number): Promise<boolean>;
  close(): Promise<void>;
}
