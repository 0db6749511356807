// SPDX-License-Identifier: Apache-2.0
// For `check --server`: builds the set that the server has decided on. The server may add a heading and deletes to the job's set. Objects and
// stated values are always the job's own, so a record of anything else never matches.
import { at, textAt, textsAt } from '../../../base/json/fields.ts';
import { bytewise } from '../../../base/text.ts';
import { REVISION } from '../../../engine/evaluate/metadata.ts';
import { headingOf, type SetHeading } from '../../../engine/record/listing.ts';
import { type ObjectSet, setOfEntries } from '../../../engine/record/set.ts';

/** The job's set, with the revision and the deletes from the field `set` of the response. The caller compares it with the signed record. */
export function decidedSet(response: unknown, own: ObjectSet, stated: SetHeading): ObjectSet {
  if (at(response, 'set') === undefined) return own;
  const chosen = textAt(response, 'set', 'heading', 'revision');
  const revision = stated.revision ?? (chosen !== undefined && REVISION.test(chosen) ? chosen : undefined);
  const known = new Set(own.entries.map(({ id }) => id));
  // An id with a line end could forge a line of the listing.
  const added = textsAt(response, 'set', 'deletes').filter((id) => !known.has(id) && !id.includes('\n'));
  const entries = [...own.entries, ...added.map((id) => ({ id, apiVersion: '' }))];
  return setOfEntries(
    entries.sort((a, b) => bytewise(a.id, b.id)),
    headingOf({ application: stated.application, revision }),
  );
}
