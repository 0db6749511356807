// SPDX-License-Identifier: Apache-2.0
import type { Stage, Step } from '../site/index.ts';

/** The stage of a change, and how it got there after its release. */
export interface Fate {
  readonly stage: Stage;
  /** The stage in one sentence. */
  readonly note: string;
  /** The next thing to do, if the stage alone does not say it. */
  readonly remedy?: string | undefined;
  readonly steps?: readonly Step[];
  /** The set that has taken its place. */
  readonly successor?: string | undefined;
  /** Milliseconds of Unix time at which it stopped running. */
  readonly endedAt?: number;
}

export const stamp = (time: number): string => new Date(time).toISOString();
