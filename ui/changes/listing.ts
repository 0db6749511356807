// SPDX-License-Identifier: Apache-2.0
// Reads the ids and digests of the objects that a decision covers. The record of a large set has only the digest of that list, and the list
// itself is in the state folder, or in the request of `deploy`.
import { EngineError } from '../../engine/error.ts';
import { isLarge, type ListedObjects, objectsOf } from '../../engine/record/listing.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { listsIn } from '../../project/ledger/lists.ts';
import type { Sources } from '../site/index.ts';

/** Undefined if this server lacks the list of a large set. @param listing the result of `requestedListing`; its digest is checked */
export function listedIn(
  { set }: DecisionPredicate,
  state: string,
  listing?: string,
): ListedObjects | undefined {
  try {
    return objectsOf(set, listing === undefined ? listsIn(state) : () => listing);
  } catch (error) {
    if (error instanceof EngineError) return undefined;
    throw error;
  }
}

/** The list of a large set that `deploy` has requested, which every replica has. */
export const requestedListing = async (
  { server }: Pick<Sources, 'server'>,
  { set, scope }: DecisionPredicate,
): Promise<string | undefined> =>
  isLarge(set)
    ? (await server?.requestContent(scope.environment ?? '', set.digest.sha256))?.listing
    : undefined;
