// SPDX-License-Identifier: Apache-2.0
// Says how much of a folder a check saw. A part is a file with objects, one rendering of a chart or overlay, a source of Flux or Argo CD,
// or a release of a helmfile.

import type { Location } from '../../error.ts';

/** A part whose objects were not evaluated, or not all of them. */
export interface UncheckedPart {
  /** Its name, such as `HelmRelease cert-manager` or `charts/web`. */
  readonly part: string;
  /** Why, as a clause in lower case, such as `"oci://…" is remote, and not fetched`. */
  readonly reason: string;
  /** What to do about it. */
  readonly remedy?: string;
  /** The place in the user's files that declares it. */
  readonly location?: Location;
}
