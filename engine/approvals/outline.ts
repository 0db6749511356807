// SPDX-License-Identifier: Apache-2.0
// The outline of a set of version 2, which an approval repeats in words: the objects, the application, the revision and the number of
// deletes. Only the digest of the set decides whether an approval counts. The outline lets a check say how an approved set differs from its own.
import { hash } from 'node:crypto';
import { plural } from '../../base/text.ts';
import {
  headingOf,
  type ListedObjects,
  type SetHeading,
  type Sha256,
  writeListing,
} from '../record/listing.ts';
import { type ObjectSet, setOfEntries } from '../record/set.ts';

/** The field `outline` of an approval. */
export interface ApprovedOutline extends SetHeading {
  /** The digest that the set would have in version 1 and without deletes. */
  readonly objects: Sha256;
  readonly deletes: number;
}

/** The outline for the approval of a set. Undefined for version 1, whose approvals have none. */
export const outlineOf = ({ objects, deletes = [], heading }: ListedObjects): ApprovedOutline | undefined =>
  heading && {
    ...headingOf(heading),
    objects: { sha256: hash('sha256', writeListing({ objects })) },
    deletes: deletes.length,
  };

/** The value of `objects` in the outline of a set. */
export const objectsDigest = ({ entries }: ObjectSet): string =>
  setOfEntries(entries.filter(({ digest }) => digest !== undefined)).digest;

/** Whether a set has the objects of an outline and as many deletes. A set of version 1 removes objects without listing them. */
export const isSameChange = (
  outline: ApprovedOutline,
  { objects, deletes = [], heading }: ListedObjects,
): boolean =>
  objects.length > 0 &&
  (heading === undefined || deletes.length === outline.deletes) &&
  hash('sha256', writeListing({ objects })) === outline.objects.sha256;

type ApprovalOfSet = { readonly digest: string; readonly outline?: ApprovedOutline };

/**
 * Returns a function that says how an approval of the same objects differs from a set, as a phrase that follows the name of the person.
 * That function returns undefined for an approval of other objects, or of this very set.
 */
export function differenceFrom(set: ObjectSet): (approval: ApprovalOfSet) => string | undefined {
  const { heading, entries } = set;
  const [objects, first] = [objectsDigest(set), setOfEntries(entries).digest];
  const deletes = entries.filter(({ digest }) => digest === undefined).length;
  const quoted = (text: string | undefined): string => (text === undefined ? 'none' : JSON.stringify(text));
  return ({ digest, outline }) => {
    const isSame =
      outline === undefined ? digest === objects || digest === first : outline.objects.sha256 === objects;
    if (!isSame || digest === set.digest) return undefined;
    if (outline === undefined)
      return `approved these objects ${heading === undefined ? 'without the deletes' : 'in a set of version 1, which names no application and revision'}`;
    if (heading === undefined) return 'approved these objects in a set of version 2, and others in version 1';
    const differs = (field: keyof SetHeading): string | undefined =>
      outline[field] === heading[field]
        ? undefined
        : `${field} ${quoted(outline[field])} instead of ${quoted(heading[field])}`;
    const count =
      outline.deletes === deletes ? undefined : `${plural(outline.deletes, 'delete')} instead of ${deletes}`;
    // The revision is named last: a check without --revision takes the approved one as soon as the rest agrees.
    const parts = [differs('application'), count].filter((part) => part !== undefined);
    return `approved these objects with ${parts.join(' and ') || differs('revision') || 'other deletes'}`;
  };
}
