// SPDX-License-Identifier: Apache-2.0
// The warnings in the server's answers to jobs. A job would otherwise succeed without learning that the server uses an old Project, or that
// its change cannot start.
import type { Refusal } from '../../engine/delivery/bundle/set.ts';

/** The warnings for one answer. A caller that is not verified gets no details, such as the names of files and registries. */
export type JobWarnings = (isVerified: boolean) => readonly string[];

const NOT_LOADED =
  'the server cannot load its newest Project and uses an earlier one, so a namespace that only the newest protects is open';

/**
 * @param projectFailure why the last load of the Project failed; undefined if it succeeded
 * @param staleSource why no new set may start; undefined if the record sources are current
 */
export const jobWarnings =
  (projectFailure: () => string | undefined, staleSource: () => Refusal | undefined): JobWarnings =>
  (isVerified) => {
    const [failure, stale] = [projectFailure(), isVerified ? staleSource() : undefined];
    return [
      ...(failure === undefined ? [] : [isVerified ? `${NOT_LOADED}: ${failure}` : NOT_LOADED]),
      ...(stale === undefined ? [] : [stale.message]),
    ];
  };
