// SPDX-License-Identifier: Apache-2.0
// A change that somebody has asked a server for, as the server stores it after each check.
import type { ChangeOrigin } from '../../approvals/index.ts';
import type { Identity } from '../../config/deployers.ts';
import type { Decision } from '../../evaluate/decide/decision.ts';
import type { Purpose } from '../../record/purpose.ts';

/** The latest check of a requested change. Digests are SHA-256 in hex, and times are RFC 3339. */
export interface RequestedChange {
  readonly environment: string;
  readonly application: string;
  readonly revision?: string;
  readonly set: string;
  /** The digest of the objects and deletes that the requester has sent, without a heading. A repeated request has the same. */
  readonly sent: string;
  /** Numbers all checks of a server, so that no clock decides which request is newer. A release keeps the `order` of its request. */
  readonly order: number;
  readonly check: number;
  /** When it was requested. */
  readonly time: string;
  readonly identity: Identity;
  readonly asked: ChangeOrigin;
  readonly purpose?: Purpose;
  /** What denied it. Absent if it was allowed. */
  readonly deniedBy?: 'approvals' | 'rejection' | 'rules';
  /** Why the server has not released a change that had its approvals, with the next step. */
  readonly refusal?: string;
  /** The id of the decision. */
  readonly decision: string;
  /** The approvals that the check has counted. */
  readonly counted: readonly { readonly digest: string; readonly person: string; readonly role: string }[];
  /** The ids of approvals that seemed to count, and that a check has not counted. They cause no further check. */
  readonly uncounted?: readonly string[];
  /** Stands for the settings and policies of the check. */
  readonly binding: string;
  /** Set if a rule gives another result without the values of the Secrets, so that the server cannot repeat the check. */
  readonly needsSecrets?: true;
}

/** The large parts of a check. No part has the value of a Secret. */
export interface RequestContent {
  /** A CheckRequest with the same objects, and the deletes that the server has added to them. Empty unless the change waits. */
  readonly body: string;
  readonly removals: readonly string[];
  readonly listing: string;
  readonly objects: string;
  readonly decision: Decision;
  readonly titles: readonly { readonly code: string; readonly title: string; readonly remedy?: string }[];
  readonly record: unknown;
  /** The files of the statements that an allow rests on, in base64. */
  readonly statements: readonly string[];
}
