// SPDX-License-Identifier: Apache-2.0
// The few facts of signed statements that the figures about delivery are computed from. The index of the ledger stores them, so that the
// figures read no record. Times are milliseconds of Unix time.

interface Placed {
  readonly environment: string;
  readonly at: number;
}

/** A check that allowed its set, or that counted approvals. */
export interface CheckMilestone extends Placed {
  readonly kind: 'check';
  /** The digests of the record's statement, and of its set. */
  readonly record: string;
  readonly set: string;
  readonly application?: string;
  readonly team?: string;
  readonly isAllow: boolean;
  readonly isRollback: boolean;
  readonly lacksApproval: boolean;
  /** The ids of the approvals that were counted. */
  readonly approvals: readonly string[];
  /** The images with a digest. `since` is the earliest start of a soak that the record lists. `isKnown`: the environment has had it. */
  readonly images: readonly { readonly digest: string; readonly since?: number; readonly isKnown?: true }[];
  readonly exceptions: readonly ('waivers' | 'breakGlass' | 'lifts')[];
}

/** A set came into force by a deployment or a rollback. */
export interface StartMilestone extends Placed {
  readonly kind: 'start';
  readonly record: string;
  readonly set: string;
  readonly application?: string;
  readonly isRollback: boolean;
}

/** An object began to differ from what is approved. */
interface DriftMilestone extends Placed {
  readonly kind: 'drift';
  readonly object: string;
  readonly set?: string;
}

/** A break-glass let a write in that no record approves. */
interface GlassMilestone extends Placed {
  readonly kind: 'break-glass';
  readonly id: string;
  readonly team?: string;
}

export type Milestone = CheckMilestone | StartMilestone | DriftMilestone | GlassMilestone;

/** The milestones of one ledger entry. `signer` is the public key (SPKI DER, base64) of a valid signature; the reader decides on trust. */
export interface SignedMilestones {
  readonly entry: number;
  readonly signer: string | undefined;
  readonly milestones: readonly Milestone[];
}
