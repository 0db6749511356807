// SPDX-License-Identifier: Apache-2.0
// The interface of the ledger's index, from which all lists and counts of the web UI come. ui/records implements it.
import type { LedgerRow } from '../../attest/ledger/reading/rows.ts';
import type { Verdict } from '../../engine/evaluate/decide/decision.ts';
import type { SignedMilestones } from './milestones.ts';
import type { Scope } from './visitor.ts';

/** The columns of one record. They are read from its statement; the signature is verified on the record's own page. */
export interface IndexedRecord {
  /** The number in the ledger, from 0. */
  readonly entry: number;
  /** SHA-256 (hex) of the statement. */
  readonly digest: string;
  readonly predicateType: string;
  readonly kind: 'decision' | 'applied' | 'delivery-event' | 'drift' | 'comparison' | 'other';
  readonly id?: string;
  /** RFC 3339. */
  readonly time?: string;
  readonly phase?: string;
  readonly verdict?: Verdict;
  /** What an allow rests on: the rules (`policy`), a waiver or break-glass. */
  readonly basis?: string;
  readonly environment?: string;
  readonly application?: string;
  /** The repository in the job's id token, or else the application. */
  readonly project?: string;
  /** The group or owner of that repository, or else the first group of the requester among the Project's people. */
  readonly group?: string;
  /** The team of the environment, or else the team label of the objects in the stored inputs, or else their namespace. */
  readonly team?: string;
  readonly requester?: string;
  /** SHA-256 (hex) of the set of objects. */
  readonly set?: string;
  /** For an admission or an `applied/v1`: the digest of the record that approved it. */
  readonly approval?: string;
  /** The record that this one supersedes, promotes, rolls back to or revokes. */
  readonly previous?: { readonly digest: string; readonly relation: string };
  /** The id of the first object, and the number of all objects. */
  readonly object?: string;
  readonly objects?: number;
  /** Rules with a finding that blocks, that warns, and that was waived or exempted. */
  readonly failed: readonly string[];
  readonly warned: readonly string[];
  readonly waived: readonly string[];
  /** Whether the decision is a denial that only missing approvals cause. Such a decision does not count as a denial in statistics. */
  readonly isPending: boolean;
}

/** As a filter for project, group or team, this value selects the records that have none. */
export const NO_OWNER = '(none)';

/** Selects records. All fields must match. */
export interface RecordFilter {
  readonly scope: Scope;
  readonly kind?: IndexedRecord['kind'] | undefined;
  readonly id?: string | undefined;
  readonly digest?: string | undefined;
  readonly phase?: string | undefined;
  /** `deny` leaves out pending decisions. */
  readonly verdict?: Verdict | 'pending' | undefined;
  readonly application?: string | undefined;
  readonly project?: string | undefined;
  readonly group?: string | undefined;
  readonly team?: string | undefined;
  readonly requester?: string | undefined;
  /** A statement about delivery matches each set that it names. */
  readonly set?: string | undefined;
  /** The first digits of the set's digest, and the first characters of the decision's id. */
  readonly setPrefix?: string | undefined;
  readonly idPrefix?: string | undefined;
  /** A part of the application, the project, the requester, the set's digest or the id, in lower case. No SQL index helps with it. */
  readonly text?: string | undefined;
  /** The id of the first object. */
  readonly object?: string | undefined;
  readonly approval?: string | undefined;
  /** The digest of the record that the selected ones name as their previous one. */
  readonly previous?: string | undefined;
  /** Only the latest check of each set in each environment, which gives one record for each change. */
  readonly isLatestCheck?: true | undefined;
  /** A rule that failed, warned or was waived. */
  readonly rule?: string | undefined;
  /** A waiver or an exemption that the decision used: see `waiverKey` and `exemptionKey` in ui/records. */
  readonly exception?: string | undefined;
  /** Leaves out background scans, which report the same objects again and refuse nothing. */
  readonly withoutAudits?: true | undefined;
  /** Milliseconds of Unix time, both inclusive. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
}

/** The keys by which counts of decisions can be grouped. `day` is a date in UTC, such as `2026-12-17`; `week` is the date of a Monday. */
export type CountKey = 'day' | 'week' | 'environment' | 'phase' | 'project' | 'group' | 'team' | 'rule';

/** The decisions with one combination of keys. Counted by `rule`, the numbers are decisions in which that rule failed, warned or was waived. */
export interface DecisionCount {
  readonly keys: Readonly<Partial<Record<CountKey, string>>>;
  readonly decisions: number;
  readonly denied: number;
  readonly pending: number;
  readonly errors: number;
  readonly warned: number;
  readonly waived: number;
}

/** Selects the decisions to count. Times are widened to whole days in UTC. */
export type CountFilter = Pick<
  RecordFilter,
  'scope' | 'phase' | 'project' | 'group' | 'team' | 'rule' | 'from' | 'to' | 'withoutAudits'
> & {
  /** Makes the query faster by skipping counts without a denial. Of the numbers, only `denied` is then complete. */
  readonly onlyDenials?: true | undefined;
};

/** One page of a list, the newest first. `next` is the value of `before` for the next page. */
interface RecordPage {
  readonly records: readonly IndexedRecord[];
  readonly next?: number;
}

export interface RecordIndex {
  /** How many records of the ledger are indexed, and why the last pass failed or left records out, if it did. */
  progress(): { readonly done: number; readonly total: number; readonly trouble?: string };
  /** Whether an entry after this one could not be read. */
  hasHoleAfter(entry: number): boolean;
  /** Reads the records that the ledger has now; the index also does this every second. Never rejects: `progress` has the failure. */
  catchUp(): Promise<void>;
  list(
    filter: RecordFilter,
    page: {
      readonly limit: number;
      readonly before?: number | undefined;
      /** Lists the entries above this number instead, the oldest first. -1 begins with the first record. */
      readonly after?: number | undefined;
    },
  ): RecordPage;
  /** The latest allowing check of each application in an environment, the newest first. Checks without an application count by project. */
  lastAllowed(environment: string): readonly IndexedRecord[];
  /** Keys that a decision does not have, such as a project, are absent from `keys`. */
  count(filter: CountFilter, by: readonly CountKey[]): readonly DecisionCount[];
  /** Up to `limit` entries above `after` that have a milestone at the time `from` or later, the oldest first. */
  milestones(page: {
    readonly from: number;
    readonly after: number;
    readonly limit: number;
  }): readonly SignedMilestones[];
  /** The stored row with its statement; undefined if retention has removed it. Rejects with {AttestError} LEDGER_* */
  row(entry: number): Promise<LedgerRow | undefined>;
  close(): Promise<void>;
}
