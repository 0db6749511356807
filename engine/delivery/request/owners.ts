// SPDX-License-Identifier: Apache-2.0
// Says which application an object belongs to. An adopted change describes only what belongs to none: it would replace the approved form of
// any other object, and the application's own change would then never be complete again.
import { readListing } from '../../record/listing.ts';
import { idInCluster } from '../ids.ts';
import { ADOPTED } from '../situation.ts';
import { isInForce } from '../timeline/timeline.ts';
import type { RequestFacts } from './state.ts';

type Holdings = Pick<RequestFacts, 'sets' | 'timeline'>;

/** For the id of each object that a set in force decides: its application, which is empty if the set names none. */
export function ownersOf({ sets, timeline }: Holdings): ReadonlyMap<string, string> {
  return new Map(
    sets
      .filter(({ application, digest }) => application !== ADOPTED && isInForce(timeline, digest))
      .flatMap(({ application = '', objects }) =>
        [...objects]
          .filter(([id, { digest }]) => timeline.claims.get(id)?.digest === digest)
          .map(([id]) => [id, application] as const),
      ),
  );
}

/** Why a change must not be released, if it adopts an object of an application. */
export function adoptionFault(
  { application, listing }: { readonly application: string; readonly listing: string },
  facts: Holdings,
): string | undefined {
  if (application !== ADOPTED) return undefined;
  const owners = ownersOf(facts);
  const taken = readListing(listing)
    ?.objects.map(({ id }) => idInCluster(id))
    .find((id) => owners.has(id));
  return (
    taken &&
    `the application ${JSON.stringify(owners.get(taken))} has ${JSON.stringify(taken)}, so it cannot be adopted`
  );
}

export const ADOPT_AGAIN = 'run countersign adopt again, which leaves out the objects of applications';
