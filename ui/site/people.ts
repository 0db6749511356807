// SPDX-License-Identifier: Apache-2.0
// The interface through which the web UI reads signed statements and the approvals of a change. ui/people implements it.

import type { GatheredStatements, StatementFile } from '../../engine/approvals/index.ts';
import type { Liftable } from '../../engine/config/process.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';

/** An approval that counts now. */
export interface GivenApproval {
  readonly person: string;
  readonly how: 'key' | 'login' | 'forge';
  readonly time?: string;
  /** For an imported approval: where it was given, such as `GitLab merge request 42`. */
  readonly source?: string;
}

/** One role of an environment's approval rules, for one change. */
export interface RoleState {
  readonly role: string;
  /** The number of approvals that the role requires. */
  readonly count: number;
  /** Set if the role is not required: its approvals would lift these, or have lifted them. Otherwise such a role is not listed. */
  readonly lifts?: readonly Liftable[];
  readonly given: readonly GivenApproval[];
  /** The people who can still approve in this role. */
  readonly able: readonly string[];
  /** People of the role who cannot, such as the requester. */
  readonly excluded: readonly { readonly person: string; readonly why: string }[];
}

export interface ApprovalState {
  /** `unneeded`: the environment asks for none. `approved`: enough people have signed, so a new check would count them. */
  readonly state: 'unneeded' | 'waiting' | 'approved' | 'rejected';
  readonly roles: readonly RoleState[];
  readonly rejections: readonly { readonly person: string; readonly time: string; readonly reason: string }[];
  /** Why approvals may be miscounted, such as a folder that cannot be read. Pages must show it. The state is never `approved` then. */
  readonly trouble?: string;
}

export interface People {
  /**
   * The signed statements of an environment, from the Project's folder and its record sources. They are cached until they change. Failures
   * are named in `standing.unverified`. An unknown environment has no statements.
   */
  gathered(environment: string): Promise<GatheredStatements>;
  /** The approvals of the decision's set as they stand now, counted by the same code as in `check`. */
  approvalsOf(decision: DecisionPredicate): Promise<ApprovalState>;
  /** The files behind `gathered`, with the proofs of their logins. */
  files(): Promise<readonly StatementFile[]>;
  /** Reads the statements again now. A file that was just published counts until the server has polled its source. */
  refresh(published?: StatementFile): Promise<void>;
  close(): Promise<void>;
}
