// SPDX-License-Identifier: Apache-2.0
// Counts how often waivers and break-glass statements (emergency overrides) were used, from the records in the ledger. A finding that
// either one let through names the statement's id in its field `waiver`.

import { at } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import type { Args } from '../args.ts';
import type { Io } from '../io.ts';
import { withRecords } from '../ledger/records.ts';
import { countUses, type UseCounts, type WaiverSince, waiversIn } from './waivers.ts';

const PAGE = 1_000;

/**
 * Counts how often records of the ledger used these statements. The search begins at their earliest start: no earlier decision can
 * have used them, whenever they were approved.
 */
export async function usesInLedger(
  statements: readonly WaiverSince[],
  environment: string,
  args: Args,
  io: Io,
): Promise<UseCounts> {
  if (statements.length === 0) return new Map();
  const from = Math.min(...statements.map(({ since }) => Date.parse(since)));
  const terms = [[{ name: 'environment', value: environment }]];
  return withRecords(args, io, async (records) => {
    const used: string[] = [];
    let before: number | undefined;
    do {
      const more = before === undefined ? {} : { before };
      const page = await records.page({ terms, from, limit: PAGE, ...more });
      for (const { payload } of page.rows) used.push(...usedBy(payload));
      before = page.next;
    } while (before !== undefined);
    return countUses(used);
  });
}

function usedBy(payload: Uint8Array): readonly string[] {
  const predicate: unknown = at(parseStrict(payload)?.value, 'predicate');
  return waiversIn(predicate) ?? [];
}
