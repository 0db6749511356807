// SPDX-License-Identifier: Apache-2.0
// A change that somebody has asked a server for, as the server stores it after each check, and the facts that its state depends on.
import type { ApprovalRequirement } from '../../approvals/approval.ts';
import type { ChangeOrigin } from '../../approvals/index.ts';
import type { Identity } from '../../config/deployers.ts';
import type { Environment, Project } from '../../config/project.ts';
import type { EnvironmentBinding } from '../../evaluate/binding.ts';
import type { Decision } from '../../evaluate/decide/decision.ts';
import type { Freeze, PromotionEvidence, SetImage } from '../../process/facts.ts';
import type { Lift } from '../../process/state.ts';
import type { Obstacle } from '../../process/waiting.ts';
import type { Purpose } from '../../record/purpose.ts';
import type { ApprovedSet } from '../bundle/set.ts';
import type { Timeline } from '../timeline/timeline.ts';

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
  /** When it was checked. An earlier release of the server has stored neither this nor the `body` of an allowed change. */
  readonly checked?: string;
  /** How long freezes and running soaks had held it back before this check. */
  readonly heldMs?: number;
  readonly identity: Identity;
  readonly asked: ChangeOrigin;
  readonly purpose?: Purpose;
  /** What denied it. Absent if it was allowed. `approvals` stands for all that a change can wait for: also time, and a lift. */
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
  readonly process?: CheckedProcess;
}

/** The soaks and freezes as a check saw them. */
export interface CheckedProcess {
  readonly obstacles: readonly Obstacle[];
  /** The freezes in force, also those that were lifted. */
  readonly freezes: readonly Freeze[];
  /** The images that are new to the environment, and a digest that stands for their soaks. */
  readonly images: readonly SetImage[];
  readonly soaks: string;
  /** Set if a soak or a metric was missing, also if that was lifted. */
  readonly isUnpromoted?: true;
  readonly lifted?: readonly Lift[];
}

/** What a server knows about one environment at one moment. */
export interface RequestFacts {
  readonly project: Project;
  readonly environment: Environment;
  readonly binding: EnvironmentBinding | undefined;
  readonly duty: ApprovalRequirement | undefined;
  readonly timeline: Timeline;
  /** The change bundles, and the requested changes with the newest first. */
  readonly sets: readonly ApprovedSet[];
  readonly changes: readonly RequestedChange[];
  /** Whether the requester of a change is still among the deployers, with the same key and under the same name. */
  readonly mayAsk: (change: RequestedChange) => boolean;
  /** The last known evidence for the promotion of these images. */
  readonly evidence: (images: readonly SetImage[], application: string) => PromotionEvidence;
  readonly now: Date;
}

/** The large parts of a check. No part has the value of a Secret. */
export interface RequestContent {
  /** A CheckRequest with the same objects, and the deletes that the server has added to them. Empty if the change is denied. */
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
