// SPDX-License-Identifier: Apache-2.0
// Tells which paths the environments of a Project have covered. scope.ts computes them.
import { relative, resolve, sep } from 'node:path';

/** What the checks of the environments have covered. */
export interface Covered {
  /** The environments that were checked. */
  readonly names: readonly string[];
  /** The paths of all environments. */
  readonly paths: readonly string[];
  /** The files, values files, charts and overlays that they evaluated, also outside their paths. */
  readonly read: readonly string[];
  /** The charts and folders that their sources of Flux or Argo CD apply. */
  readonly delivered: readonly string[];
}

/** Whether a file, chart or overlay lies in the paths of an environment, or was read for one. */
export const isCovered = (path: string, { paths, read }: Covered): boolean =>
  isWithin(path, paths) || read.some((one) => resolve(one) === resolve(path));

/** Whether a path is one of these, or below one. */
export const isWithin = (path: string, places: readonly string[]): boolean =>
  places.some((place) => {
    const below = relative(place, path);
    return below !== '..' && !below.startsWith(`..${sep}`);
  });
