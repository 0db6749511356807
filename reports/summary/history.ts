// SPDX-License-Identifier: Apache-2.0
// What ran in each environment at an earlier time, as one plain value. `/v1/reports/history` and `countersign status --at` show it.
// ui/overview/openapi.yaml describes each field. Times are RFC 3339 in UTC, and digests are SHA-256 in hex.
import type { Start } from '../../engine/delivery/timeline/events.ts';
import type { ClusterDrift, GapState } from './drift.ts';

/** A record that approved a set. If neither the ledger nor a record source has it, only its digest and the approvers' names are known. */
export interface ApprovingRecord {
  readonly digest: string;
  readonly id?: string;
  readonly time?: string;
  /** Empty if the rules alone allowed the set. */
  readonly approvers?: readonly { readonly person: string; readonly role?: string }[];
  /** Why the record no longer counted at that time. */
  readonly revoked?: string;
}

export interface SetInForce {
  readonly set: string;
  readonly since: string;
  readonly how: Start;
  /** The webhook's last report by then. `started`: it had made none. `admitted`: nothing was read back, as in all earlier releases. */
  readonly status: 'started' | 'admitted' | 'partial' | 'extra' | 'complete' | 'ready';
  readonly completeAt?: string;
  readonly readyAt?: string;
  /** The record that started the set comes first. The fields below are from the first one that is known. */
  readonly records: readonly ApprovingRecord[];
  readonly application?: string;
  readonly revision?: string;
  readonly images?: readonly string[];
  readonly objects?: number;
}

export interface EnvironmentHistory {
  readonly name: string;
  /** Why nothing is known about that time. `clusters` is then empty. */
  readonly unknown?: string;
  readonly clusters: readonly {
    readonly drift: ClusterDrift;
    readonly cluster: ClusterDrift['cluster'];
    readonly sets: readonly SetInForce[];
  }[];
  /** The coverage gaps that lasted at that time. */
  readonly gaps: readonly GapState[];
}

export interface History {
  readonly at: string;
  /** Why something may be missing. Empty if everything was read. */
  readonly incomplete: readonly string[];
  readonly environments: readonly EnvironmentHistory[];
}
