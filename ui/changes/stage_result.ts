// SPDX-License-Identifier: Apache-2.0
// The result of deciding the stage of a change. stage.ts, delivered.ts and admitted.ts return it.
import type { Hold } from '../people/index.ts';
import type { ChangeStep, Stage } from '../site/index.ts';

/** The stage of a change, and the steps that it took after its release. */
export interface StageResult {
  readonly stage: Stage;
  /** The stage in one sentence. */
  readonly note: string;
  readonly hold?: Hold | undefined;
  /** The next thing to do, if the stage alone does not say it. */
  readonly remedy?: string | undefined;
  readonly steps?: readonly ChangeStep[];
  /** The digest of the set that has replaced it. */
  readonly successor?: string | undefined;
  /** Milliseconds of Unix time at which it stopped running. */
  readonly endedAt?: number;
}

export const isoTime = (time: number): string => new Date(time).toISOString();
