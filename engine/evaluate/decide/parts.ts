// SPDX-License-Identifier: Apache-2.0
// Says how much of a folder a check saw. A part is a file with objects, one rendering of a chart or overlay, a source of Flux or Argo CD,
// or a release of a helmfile.

import type { Location } from '../../error.ts';
import type { Finding } from './finding.ts';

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

/** How many parts a check found, and those that it could not check. */
export interface Parts {
  readonly total: number;
  readonly checked: number;
  readonly unchecked: readonly Pick<UncheckedPart, 'part' | 'reason'>[];
}

/** The rule name of findings about parts that were not checked. */
export const UNCHECKED = 'manifest.unchecked';

/** Gives each part once, with all its reasons. */
export const mergedParts = (parts: readonly UncheckedPart[]): readonly UncheckedPart[] =>
  [...Map.groupBy(parts, ({ part }) => part).values()].flatMap((same) =>
    same
      .slice(0, 1)
      .map((first) => ({ ...first, reason: [...new Set(same.map(({ reason }) => reason))].join('; ') })),
  );

/** A warning for each part, so that every report and the record name it, and `--fail-on warn` fails for it. */
export const uncheckedFindings = (parts: readonly UncheckedPart[]): readonly Finding[] =>
  mergedParts(parts).map(({ part, reason, remedy, location }) => ({
    rule: UNCHECKED,
    result: 'warn',
    message: `not checked: ${reason}`,
    severity: 'high',
    controls: [],
    object: { apiVersion: '', kind: '', name: part },
    ...(remedy === undefined ? {} : { remedy }),
    ...(location === undefined ? {} : { location }),
  }));

/** A part of which only the name was sent or stored. */
export const namedPart = (part: string): UncheckedPart => ({
  part,
  reason: 'the job could not render it, and its report says why',
});

/** What a value of `unsent` in a request to a server begins with, if it names a part and not a type of file. */
export const UNSENT_PART = 'part:';
