// SPDX-License-Identifier: Apache-2.0
// Tells whether a server or a record is out of date when their Projects or policies differ. A digest has no order, so the answer comes from
// what the server has loaded, and when. It only chooses the advice of a refusal, and never admits anything.
import type { PolicyReference } from '../../evaluate/decide/decision.ts';

/** One version of the Project and of an environment's policies that a server has had. Times are Unix time in milliseconds. */
export interface Load {
  /** When the server first loaded this version. A refresh that changes nothing is no new load. */
  readonly timeMs: number;
  /** When the file of the Project was last written, if that is known. */
  readonly writtenMs?: number | undefined;
  /** The digests of the Project and of the environment's settings. */
  readonly digests: readonly string[];
  readonly policies: readonly PolicyReference[];
}

const MOST_LOADS = 32;

/** Adds a load to the earlier ones, unless nothing has changed. The oldest loads are forgotten. */
export function withLoad(loads: readonly Load[], next: Load): readonly Load[] {
  const versionOf = (load?: Load): string => JSON.stringify([load?.digests, load?.policies]);
  return versionOf(loads.at(-1)) === versionOf(next) ? loads : [...loads, next].slice(-MOST_LOADS);
}

/**
 * Whether a record that differs from the server has the newer version. It has if it was made after the server's last load, or if the server
 * never had its version although the server's own were there first. Without `loads`, as in a command, the answer is no.
 * @param isOwn whether a load has the version of the record
 * @param since when the version of a load began to exist
 */
export function isServerBehind(
  { time }: { readonly time: string },
  loads: readonly Load[],
  isOwn: (load: Load) => boolean,
  since: (load: Load) => number = ({ timeMs }) => timeMs,
): boolean {
  const [first, last, made] = [loads[0], loads.at(-1), Date.parse(time)];
  if (first === undefined || last === undefined) return false;
  return made > last.timeMs || (made > since(first) && !loads.some(isOwn));
}

/** The `since` of a Project, whose file may be older than the server. */
export const sinceWritten = ({ timeMs, writtenMs = timeMs }: Load): number => Math.min(timeMs, writtenMs);
