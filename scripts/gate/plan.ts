// SPDX-License-Identifier: Apache-2.0
import type { Suite } from './steps.ts';

/** The suites are divided into this many groups. Each commit runs one group in turn. */
const TURNS = 5;

/**
 * The gate should end within 40 minutes, so a suite starts only this many minutes after the gate began. With its programs built, no suite
 * takes more than five minutes. A suite that runs in turn leaves time for its builds too.
 */
const LAST_START = 34;
const BUDGET = 40;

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
 * Selects the suites for this commit: first those whose subject has changed, with the most changed files first, then those of the current
 * group. Among equals, each commit begins with a different suite, so that a suite without enough time comes first in a later run.
 */
export function planSuites(suites: readonly Suite[], { commits, changed }: History): readonly Planned[] {
  const changesOf = ({ about }: Suite): number =>
    changed.filter((path) => about.some((subject) => isBelow(path, subject))).length;
  const isChanged = (suite: Suite): boolean => changesOf(suite) > 0;
  const first = commits % suites.length;
  const rotated = [...suites.slice(first), ...suites.slice(0, first)];
  const ofTurn = rotated.filter((suite) => suites.indexOf(suite) % TURNS === commits % TURNS);
  return [
    ...rotated
      .filter(isChanged)
      .sort((a, b) => changesOf(b) - changesOf(a))
      .map((suite) => ({ suite, reason: 'changed' }) as const),
    ...ofTurn.filter((suite) => !isChanged(suite)).map((suite) => ({ suite, reason: 'turn' }) as const),
  ];
}

/** Whether a suite may start now. */
export function fits({ suite, reason }: Planned, elapsedMinutes: number): boolean {
  if (reason === 'all') return true;
  return reason === 'changed'
    ? elapsedMinutes + (suite.ownBuildMinutes ?? 0) <= LAST_START
    : elapsedMinutes + suite.minutes <= BUDGET;
}
