// SPDX-License-Identifier: Apache-2.0
import type { Suite } from './steps.ts';

/** The suites are divided into this many groups. Each commit runs one group in turn. */
const TURNS = 5;

/** A suite starts only if it will finish within this many minutes since the gate began. */
export const LIMITS = { changed: 75, turn: 40 } as const;

export type Reason = 'changed' | 'turn' | 'all';

export interface Planned {
  readonly suite: Suite;
  readonly reason: Reason;
}

export interface History {
  /** The number of commits in the checkout. */
  readonly commits: number;
  /** The paths that the commits of the last eight hours changed. */
  readonly changed: readonly string[];
}

/** Whether a path is the subject itself or is inside it. */
const isBelow = (path: string, subject: string): boolean =>
  path === subject || path.startsWith(`${subject}/`);

/**
 * Selects the suites for this commit: first those whose subject has changed, then those of the current group. Both lists begin with a
 * different suite for each commit, so that a suite without enough time comes first in a later run.
 */
export function planSuites(suites: readonly Suite[], { commits, changed }: History): readonly Planned[] {
  const isChanged = ({ about }: Suite): boolean =>
    about.some((subject) => changed.some((path) => isBelow(path, subject)));
  const first = commits % suites.length;
  const rotated = [...suites.slice(first), ...suites.slice(0, first)];
  const ofTurn = rotated.filter((suite) => suites.indexOf(suite) % TURNS === commits % TURNS);
  return [
    ...rotated.filter(isChanged).map((suite) => ({ suite, reason: 'changed' }) as const),
    ...ofTurn.filter((suite) => !isChanged(suite)).map((suite) => ({ suite, reason: 'turn' }) as const),
  ];
}

/** Whether a suite would finish in time if it started now. */
export const fits = ({ suite, reason }: Planned, elapsedMinutes: number): boolean =>
  reason === 'all' || elapsedMinutes + suite.minutes <= LIMITS[reason];
