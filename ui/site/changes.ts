// SPDX-License-Identifier: Apache-2.0
// A change is one set of objects in one environment, from its first check to its end. ui/changes implements this.
import type { ApprovalState } from './people.ts';
import type { Scope } from './visitor.ts';

/** Where a change stands. `approved` has its approvals and needs a new check. `released` has a record that allows it. */
export type Stage =
  | 'denied'
  | 'waiting'
  | 'rejected'
  | 'approved'
  | 'released'
  | 'applying'
  | 'applied'
  | 'superseded'
  | 'rolled-back'
  | 'revoked';

/** One step that a change has taken. */
export interface Step {
  readonly step:
    | 'checked'
    | 'approved'
    | 'rejected'
    | 'released'
    | 'applied'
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
  /** The id of its latest check. */
  readonly decision: string;
  /** The number of that record in this ledger. Absent if the record came from a record source. */
  readonly entry?: number;
  /** The time of its first check, RFC 3339. */
  readonly since: string;
  readonly stage: Stage;
  readonly way: readonly Step[];
  readonly approvals: ApprovalState;
  readonly objects: number;
  readonly images: readonly string[];
}

export interface Changes {
  /** The newest first. `next` is the value of `before` for the next page. */
  list(query: {
    readonly scope: Scope;
    readonly stage?: Stage | undefined;
    readonly project?: string | undefined;
    readonly limit: number;
    readonly before?: string | undefined;
  }): Promise<{ readonly changes: readonly Change[]; readonly next?: string }>;
  find(environment: string, set: string): Promise<Change | undefined>;
  /** All changes that wait for approvals, the oldest first. */
  waiting(scope: Scope): Promise<readonly Change[]>;
  /** The changes that run now as far as the ledger knows, one for each application. */
  running(environment: string): Promise<readonly Change[]>;
  /** The change that was approved or released last. */
  lastApproved(environment: string): Promise<Change | undefined>;
  /** The change of the same application that was released before this one. */
  before(change: Pick<Change, 'environment' | 'set'>): Promise<Change | undefined>;
  /** The statement of a change's latest check, from the ledger or from a record source. */
  statementOf(change: Pick<Change, 'environment' | 'set'>): Promise<Uint8Array | undefined>;
  close(): Promise<void>;
}
