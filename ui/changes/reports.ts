// SPDX-License-Identifier: Apache-2.0
// Reads from a timeline how much of a set the webhook has reported as applied.
import type { Timeline } from '../../engine/delivery/timeline/timeline.ts';

/** An `applied/v1` as a timeline keeps it. A `complete` without `completeAt` is from an earlier release, which read nothing back. */
export interface TimelineReport {
  readonly time: string;
  readonly status: string | undefined;
  readonly missing: number;
  readonly extra: number;
  readonly completeAt: string | undefined;
  readonly readyAt: string | undefined;
}

/** The webhook's latest report on a set, unless the set has started again since. `appliedSummary` has written its text. */
export function reportOf({ started, reported }: Timeline, set: string): TimelineReport | undefined {
  const report = reported.get(set);
  if (report === undefined || report.time < (started.get(set)?.time ?? '')) return undefined;
  const [status, missing, extra, completeAt, readyAt] = report.summary.split(' ');
  return { time: report.time, status, missing: Number(missing), extra: Number(extra), completeAt, readyAt };
}
