// SPDX-License-Identifier: Apache-2.0
// The warnings in the server's answers to jobs. A job would otherwise succeed without learning that the server uses an old Project, or that
// its change cannot start or be confirmed.
import type { Refusal } from '../../engine/delivery/bundle/set.ts';
import type { UnreadableResource } from '../../engine/delivery/drift/predicates.ts';

/**
 * The warnings for one answer. A caller that is not verified gets no details, such as the names of files and registries.
 * @param awaited the environment in which the caller waits for a set
 */
export type JobWarnings = (isVerified: boolean, awaited?: string) => readonly string[];

const NOT_LOADED =
  'the server cannot load its newest Project and uses an earlier one, so a namespace that only the newest protects is open';
const MOST_UNREADABLE = 3;

const cannotRead = ({ group, resource }: UnreadableResource): string =>
  `the server cannot read ${[resource, group].filter(Boolean).join('.')}, so it confirms no change that has them: run countersign install again, or grant the right that countersign doctor prints`;

/**
 * @param projectFailure why the last load of the Project failed; undefined if it succeeded
 * @param staleSource why no new set may start; undefined if the record sources are current
 * @param unreadable the resources of an environment that the server may not read back
 */
export const jobWarnings =
  (
    projectFailure: () => string | undefined,
    staleSource: () => Refusal | undefined,
    unreadable: (environment: string) => readonly UnreadableResource[],
  ): JobWarnings =>
  (isVerified, awaited) => {
    const [failure, stale] = [projectFailure(), isVerified ? staleSource() : undefined];
    return [
      ...(failure === undefined ? [] : [isVerified ? `${NOT_LOADED}: ${failure}` : NOT_LOADED]),
      ...(stale === undefined ? [] : [stale.message]),
      ...(awaited === undefined ? [] : unreadable(awaited))
        .filter(({ why }) => why === 'forbidden')
        .slice(0, MOST_UNREADABLE)
        .map(cannotRead),
    ];
  };
