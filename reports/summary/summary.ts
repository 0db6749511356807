// SPDX-License-Identifier: Apache-2.0
// The state of all environments as one plain value. The overview page, `/v1/reports/summary` and `countersign status` all show it.
// ui/overview/openapi.yaml describes each field. Times are RFC 3339, and days are dates in UTC.

import type { ClusterDrift, DriftState, GapState } from './drift.ts';
import type { FreezeState, Way } from './process.ts';

/** One thing that somebody should look at. */
export interface Attention {
  readonly state: 'failing' | 'unknown' | 'warning' | 'waiting';
  readonly text: string;
  /** The page with the details, as a path on the server. */
  readonly href: string;
}

/** A change. `set` is the digest of its objects, `stage` its progress as in `/v1/deployments`, and the optional fields are its owners. */
export interface NamedChange {
  readonly set: string;
  readonly name: string;
  readonly stage: string;
  readonly project?: string;
  readonly group?: string;
  readonly team?: string;
}

/** A role that lacks approvals, and the people who can give them. */
export interface MissingApprovals {
  readonly role: string;
  readonly missing: number;
  readonly people: readonly string[];
}

/** A change that waits for approvals, a soak, a metric or the end of a freeze. `since` is the time of its first check. */
export interface WaitingChange extends NamedChange {
  readonly since: string;
  /** The required roles that still lack approvals. */
  readonly needs: readonly MissingApprovals[];
  /** The rules of the process that hold it back, from when it can pass, and the roles that can lift them. Absent if there are none. */
  readonly waitsFor?: readonly string[];
  readonly notBefore?: string;
  readonly lifters?: readonly MissingApprovals[];
}

/** A change that goes no further until somebody acts. */
export interface StalledChange extends NamedChange {
  readonly since: string;
  /** Its stage in one sentence. */
  readonly note: string;
}

export interface ApprovedChange extends NamedChange {
  readonly time: string;
  /** Empty if the rules alone allowed the change. `forge` is an approval that was imported and not signed. */
  readonly approvers: readonly { readonly person: string; readonly how: 'key' | 'login' | 'forge' }[];
}

export interface EnvironmentChanges {
  readonly running: readonly NamedChange[];
  readonly lastApproved?: ApprovedChange;
  readonly waiting: readonly WaitingChange[];
  /** The changes that are blocked by more than a missing approval. Older servers omit this field. */
  readonly blocked?: readonly StalledChange[];
  /** The changes that a check has allowed, but that are not fully applied. Older servers omit this field. */
  readonly unapplied?: readonly StalledChange[];
}

/** The drift of a protected environment in each cluster, and its coverage gaps of the last seven days. */
export interface SignedDrift extends DriftState {
  readonly clusters: readonly ClusterDrift[];
  readonly gaps: readonly GapState[];
}

export interface EnvironmentState {
  readonly name: string;
  /** Denials in the last seven days. */
  readonly denied: number;
  /** Absent if the changes could not be read. */
  readonly changes?: EnvironmentChanges;
  /** Whether the cluster runs the approved objects. Only a protected environment has the lists. Others lack the field without a cluster. */
  readonly drift?: DriftState & Partial<SignedDrift>;
  /** Absent if the environment declares no freeze. Older servers omit this field. */
  readonly freezes?: FreezeState;
}

/** The decisions of one day or week. `from` and `to` are both included. */
export interface TrendPeriod {
  readonly from: string;
  readonly to: string;
  readonly decisions: number;
  readonly denied: number;
  /** Decisions that used a waiver, an exemption or break-glass. */
  readonly waived: number;
}

export interface Trend {
  readonly unit: 'day' | 'week';
  /** The trend in a few words. `text` says it in a sentence. */
  readonly finding: string;
  readonly text: string;
  /** The oldest first; the last one is still running. */
  readonly periods: readonly TrendPeriod[];
}

/** An exception in force. `covers` names its objects. `renewals` counts the earlier ones for the same rule and object, or incident. */
export interface OpenException {
  readonly kind: 'waiver' | 'exemption' | 'break-glass';
  readonly environments: readonly string[];
  /** Empty: every rule. */
  readonly rules: readonly string[];
  readonly covers: string;
  readonly reason: string;
  readonly ticket?: string;
  /** The Project states no start for an exemption. */
  readonly since?: string;
  readonly until: string;
  readonly renewals: number;
  readonly signers: readonly string[];
  readonly href?: string;
  /** The owners of the latest decisions that used the exception. */
  readonly owners: Readonly<Record<Dimension, readonly string[]>>;
}

export type HealthState = 'good' | 'warning' | 'failing' | 'unknown';

export interface Health {
  /** The worst state among the checks. */
  readonly state: HealthState;
  readonly checks: readonly {
    readonly part: string;
    readonly state: HealthState;
    readonly text: string;
    readonly next?: string;
  }[];
}

export const DIMENSIONS = ['project', 'team', 'group'] as const;
export type Dimension = (typeof DIMENSIONS)[number];

/** One project, team or group. The row without a name has the decisions that belong to none. */
export interface OwnerRow {
  readonly name?: string;
  readonly decisions: number;
  readonly denied: number;
  /** The denials in each period of the trend. */
  readonly trend: readonly number[];
  readonly waiting: number;
  readonly exceptions: number;
  /** The rule that denied most often. */
  readonly rule?: { readonly id: string; readonly denied: number };
}

export interface RuleRow {
  readonly id: string;
  readonly denied: number;
  readonly waived: number;
  /** The number of projects in which the rule denied. */
  readonly projects: number;
}

/** The decisions of the last days by owner and by rule. Each table begins with the most denials. */
interface Organisation {
  readonly from: string;
  readonly to: string;
  readonly projects: readonly OwnerRow[];
  readonly teams: readonly OwnerRow[];
  readonly groups: readonly OwnerRow[];
  readonly rules: readonly RuleRow[];
}

export interface Overview {
  readonly time: string;
  readonly headline: string;
  /** The most urgent first. */
  readonly attention: readonly Attention[];
  /** Why lists and counts may lack something. Empty if everything was read. */
  readonly incomplete: readonly string[];
  readonly hasDecisions: boolean;
  readonly environments: readonly EnvironmentState[];
  /** Only for a Project with a promotion or with teams. Older servers omit this field. */
  readonly ways?: readonly Way[];
  readonly trend: Trend;
  /** The oldest first. */
  readonly exceptions: readonly OpenException[];
  readonly health: Health;
}

export interface OverviewWithOrganisation extends Overview {
  readonly organisation: Organisation;
}
