// SPDX-License-Identifier: Apache-2.0
// The change bundles in the server's record sources. A pipeline with a ledger of its own shows its releases only there.
import type { PublishedSet, Sources } from '../site/index.ts';

/** The bundles of one environment. All lists have the newest record first. */
export interface Published {
  /** The bundles that the server has verified. */
  readonly verified: readonly PublishedSet[];
  readonly bySet: ReadonlyMap<string, readonly PublishedSet[]>;
  /** The bundles that do not count. Nothing in them is proved, not even their set. */
  readonly refused: readonly PublishedSet[];
}

export const NOTHING_PUBLISHED: Published = { verified: [], bySet: new Map(), refused: [] };

/** A text that orders bundles by time. It has only digits and letters, so it can stand in a cursor. */
export const placeOf = ({ time, record }: PublishedSet): string =>
  `${String(Date.parse(time) || 0).padStart(14, '0')}${record.slice(0, 8)}`;

/** Asks the server for its bundles, and returns them by environment. */
export async function readPublished({ server }: Sources): Promise<ReadonlyMap<string, Published>> {
  const placed = ((await server?.sets()) ?? []).map((set) => ({ set, place: placeOf(set) }));
  const sets = placed.sort((a, b) => (a.place < b.place ? 1 : -1)).map(({ set }) => set);
  const groups = Map.groupBy(sets, ({ environment }) => environment);
  return new Map([...groups].map(([environment, own]) => [environment, publishedOf(own)]));
}

function publishedOf(sets: readonly PublishedSet[]): Published {
  const sound = sets.filter(({ refusal }) => refusal === undefined);
  // Several bundles can carry the same record.
  const byRecord = new Map(sound.map((set) => [set.record, set]));
  const verified = [...byRecord.values()];
  return {
    verified,
    bySet: Map.groupBy(verified, ({ digest }) => digest),
    refused: sets.filter(({ refusal, record }) => refusal !== undefined && !byRecord.has(record)),
  };
}
