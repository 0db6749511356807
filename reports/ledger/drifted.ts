// SPDX-License-Identifier: Apache-2.0
// Finds the drift of a period for samples and evidence packs. The webhook signs a `drift/v1` when drift begins, and another when it ends.
import type { Drift } from '../../engine/delivery/drift/predicates.ts';
import { statedDrift } from '../../engine/delivery/drift/stated.ts';
import { driftText } from '../../engine/delivery/drift/words.ts';
import { type DeliveryLedgerEntry, deliveryFault, UNVERIFIED } from './delivered.ts';
import type { TrustAtTime } from './ended.ts';
import type { Span } from './scan.ts';

/** The drift of one object as a report shows it. */
export interface ShownDrift {
  readonly environment: string;
  readonly text: string;
  readonly statements: readonly DeliveryLedgerEntry[];
}

interface Episode {
  readonly environment: string;
  readonly drift: Drift;
  readonly holds: boolean;
  readonly statements: DeliveryLedgerEntry[];
  until?: string;
}

/** The drift that overlaps a period, the oldest first. An invalid statement is listed by itself, and ends no drift. */
export function driftWithin(
  all: readonly DeliveryLedgerEntry[],
  { from, to }: Span,
  believed: TrustAtTime,
): readonly ShownDrift[] {
  const stated = all
    .flatMap((entry) => [statedDrift(entry.statement) ?? []].flat().map((one) => ({ ...one, entry })))
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
  const episodes: Episode[] = [];
  const open = new Map<string, Episode>();
  for (const { environment, cluster, time, began, ended, entry } of stated) {
    const holds = deliveryFault(entry, believed) === undefined;
    const keyOf = (id: string): string => JSON.stringify([environment, cluster.uid, cluster.name, id]);
    const end = (id: string): void => {
      const episode = open.get(keyOf(id));
      if (episode === undefined || !holds) return;
      episode.until = time;
      episode.statements.push(entry);
      open.delete(keyOf(id));
    };
    for (const { id } of ended) end(id);
    for (const drift of began) {
      const known = open.get(keyOf(drift.id));
      // Each replica may state the same drift.
      if (known !== undefined && driftText(known.drift) === driftText(drift)) continue;
      end(drift.id);
      const episode = { environment, drift, holds, statements: [entry] };
      episodes.push(episode);
      if (holds) open.set(keyOf(drift.id), episode);
    }
  }
  return episodes
    .filter(({ drift }) => Date.parse(drift.since) < to.getTime())
    .filter(({ until }) => until === undefined || Date.parse(until) >= from.getTime())
    .map(({ environment, drift, until, holds, statements }) => ({
      environment,
      text: `${driftText(drift)}; ${until === undefined ? 'not ended' : `until ${until}`}${holds ? '' : UNVERIFIED}`,
      statements,
    }));
}
