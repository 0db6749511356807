// SPDX-License-Identifier: Apache-2.0
// The figures about delivery as one plain value, by team and by week. `/ui/figures` and `/v1/reports/figures` show it.
// docs/reference/figures.md defines each figure. Weeks begin on Monday in UTC.

/** The figures of one team, or of all, in one week or in the whole period. A median or a share of nothing is absent. */
export interface FigureValues {
  /** Deployments and rollbacks. */
  readonly changes: number;
  readonly rollbacks: number;
  /** Between 0 and 1. */
  readonly rollbackShare?: number;
  /** The changes with a new image that an earlier environment had, and the median time since then. */
  readonly promoted: number;
  readonly secondsToProduction?: number;
  /** The changes that waited for approval, and the median of that wait. */
  readonly approved: number;
  readonly secondsToApproval?: number;
  readonly waivers: number;
  readonly breakGlass: number;
  readonly lifts: number;
  /** The objects that began to drift. */
  readonly drift: number;
  /** The changes whose record this server lacks. Their times and exceptions are unknown. */
  readonly withoutRecord: number;
  /** The statements that are left out, because no trusted key has signed them. */
  readonly unverified: number;
}

export interface WeekFigures extends FigureValues {
  /** The date of the Monday. */
  readonly from: string;
}

export interface PeriodFigures {
  readonly total: FigureValues;
  /** The oldest first; the last one is still running. */
  readonly weeks: readonly WeekFigures[];
}

/** The row without a name has the changes that belong to no team. */
export interface TeamFigures extends PeriodFigures {
  readonly name?: string;
}

export interface Figures extends PeriodFigures {
  readonly time: string;
  /** Why the figures may be too low. Empty if the whole ledger was read. */
  readonly incomplete: readonly string[];
  /** The environments that are counted. */
  readonly environments: readonly string[];
  /** The most changes first. */
  readonly teams: readonly TeamFigures[];
}
