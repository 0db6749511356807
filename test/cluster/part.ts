// SPDX-License-Identifier: Apache-2.0
import type { ClusterPrograms } from './build.ts';
import type { Tally } from './checks/tally.ts';

/** What one part of the suite gets. Each file in `parts/` exports a function `run` that takes it, and stops what it starts. */
export interface PartSetting {
  readonly programs: ClusterPrograms;
  /** An empty folder. If a check fails, the end of each `*.log` below it is printed. */
  readonly directory: string;
  readonly tally: Tally;
}
