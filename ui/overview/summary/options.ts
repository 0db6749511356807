// SPDX-License-Identifier: Apache-2.0
// The options of one overview, and helpers for its periods and filters.

import { DAY_MS } from '../../../base/units.ts';
import { dateOf, dayOf } from '../../records/index.ts';
import type { CountFilter, Scope } from '../../site/index.ts';

/** The visitor and the time that an overview is computed for. */
export interface OverviewOptions {
  readonly scope: Scope;
  /** Everything that the visitor may see, if `scope` is narrowed. A way also shows the neighbours of an environment. Default: `scope`. */
  readonly visible?: Scope;
  /** Whether the overview may name paths, hosts and errors of the server. */
  readonly isAdministrator: boolean;
  /** The visitor's name among the Project's people. */
  readonly person?: string | undefined;
  readonly now: Date;
  /** Set for a page. If reading the changes of a large ledger is slow, the page shows the previous result or a notice, and reloads. */
  readonly isHurried?: boolean;
  /** Set for a notification. It needs no ways, and leaves out the notes of changes, which can quote a refusal. */
  readonly isForMessage?: boolean;
}

/** Whole days in UTC, both included. */
export interface Days {
  readonly from: string;
  readonly to: string;
}

export function lastDays(now: Date, days: number): Days {
  const today = dayOf(now.getTime());
  return { from: dateOf(today - days + 1), to: dateOf(today) };
}

/** Selects the checks and admissions of some days. */
export const filterOf = (scope: Scope, { from, to }: Days): CountFilter => ({
  scope,
  withoutAudits: true,
  from: Date.parse(from),
  to: Date.parse(to) + DAY_MS - 1,
});

/** The environment that links keep, if the scope has only one. */
export const onlyEnvironment = (scope: Scope): string | undefined =>
  scope !== 'all' && scope.length === 1 ? scope[0] : undefined;
