// SPDX-License-Identifier: Apache-2.0
// A requested change as the server's routes `/v1/changes` show it to `deploy` and `approve`. Only the records in it are signed.
import type { Liftable } from '../../config/process.ts';
import type { Decision } from '../../evaluate/decide/decision.ts';
import type { Obstacle } from '../../process/waiting.ts';

/** How many digits of the set's digest make the id of a change. */
export const ID_DIGITS = 12;

/**
 * - `waiting`: only approvals, time or a lift are missing. `denied`: a rule denies it, so it must be requested again after a fix or a waiver.
 * - `released`: a signed record allows it, and it may be applied or is in force.
 * - `superseded`: a newer request came while it waited. `replaced`: it was in force, and a newer change has ended it.
 * - `expired`: it has waited too long, was not applied in time, or the Project has changed. The same request renews it.
 */
export const CHANGE_STATES = [
  'waiting',
  'denied',
  'rejected',
  'released',
  'superseded',
  'replaced',
  'revoked',
  'expired',
] as const;

export type ChangeState = (typeof CHANGE_STATES)[number];

/** The approvals of one role. */
export interface RoleProgress {
  readonly role: string;
  readonly count: number;
  /** The people whose approvals count. */
  readonly approvedBy: readonly string[];
  /** The people and the groups of a login provider who could give a missing one. */
  readonly missing: readonly string[];
  /** Set if the role is not required: its approvals would lift these, or have lifted them. Otherwise such a role is not listed. */
  readonly lifts?: readonly Liftable[];
}

/** One change in a list. */
export interface ChangeSummary {
  /** SHA-256 (hex) of the listing. Its first digits are the id. */
  readonly set: string;
  readonly environment: string;
  readonly application: string;
  readonly revision?: string;
  readonly requester: string;
  readonly reason?: string;
  readonly ticket?: string;
  /** When it was requested, RFC 3339. */
  readonly time: string;
  readonly state: ChangeState;
  /** The state in one sentence, in lower case. */
  readonly note: string;
  readonly approvals: readonly RoleProgress[];
  /** What a waiting change waits for besides approvals. Absent if there is nothing. */
  readonly waitsFor?: readonly Obstacle[];
  /** From when it can pass without a lift. Absent if it waits for no time, or for an unknown one. */
  readonly notBefore?: string;
  /** Why the server's latest attempt to check it has failed. The server tries again. */
  readonly trouble?: string;
  /** Whether the change waits for an approval that the caller could give. */
  readonly isForCaller: boolean;
  /** Its address in the web UI. */
  readonly page?: string;
}

/** One change with its latest check. */
export interface ChangeView extends ChangeSummary {
  /** Changes whenever the state, its note, the approvals or `isKnown` change. `?after=VERSION` waits for that. */
  readonly version: string;
  /** Whether the change is released and every replica of the server would admit it. */
  readonly isKnown: boolean;
  /** The text whose SHA-256 is `set`. */
  readonly listing: string;
  /** The latest decision: the allow of a released change, otherwise a denial. */
  readonly decision: Decision;
  readonly titles: readonly { readonly code: string; readonly title: string; readonly remedy?: string }[];
  /** The signed record of that decision, as a Sigstore bundle. */
  readonly record: unknown;
  /** The signed statements that an allow rests on, each file in base64. */
  readonly statements: readonly string[];
}

/** The objects of a set, as the files `set.txt`, `objects.jsonl` and `record.json` of a change bundle hold them. */
export interface SetContent {
  readonly listing: string;
  readonly objects: string;
  readonly record: unknown;
}

/** What an application runs in an environment. */
export interface ApplicationView {
  /** The set in force. */
  readonly current?: SetContent;
  /** The set to which a rollback would return. */
  readonly previous?: SetContent;
  /** The newer set, if a rollback has put the current one in its place. */
  readonly undone?: SetContent;
}

/** The result of `POST /v1/rollbacks`, which resolves when every replica knows the rollback. */
export interface RollbackView extends SetContent {
  /** The statements of its change bundle, each file in base64. An earlier server sends none. */
  readonly statements?: readonly string[];
  readonly page?: string;
}
