// SPDX-License-Identifier: Apache-2.0
// Finds the coverage gaps of an environment in the ledger, each with the result of the comparison after it. Only the webhook's keys count.
import { at } from '../../base/json/fields.ts';
import { tryParseJsonBytes } from '../../base/json/parse.ts';
import { comparisonAfter, gapResultOf } from '../../engine/delivery/drift/after_gap.ts';
import { statedComparison } from '../../engine/delivery/drift/stated.ts';
import { DELIVERY_TYPES } from '../../engine/record/delivery.ts';
import { gapText, joinGaps, readCoverageGap } from '../../engine/record/gap.ts';
import { isSignedBy } from '../../project/ledger/timeline.ts';
import type { GapState } from '../../reports/summary/drift.ts';
import type { RecordFilter, RecordIndex } from '../site/index.ts';
import type { TrustedRecordKeys } from './keys.ts';

const PAGE = 100;

/** The statements of one type that the webhook has signed, the newest first. */
async function signedIn(
  records: RecordIndex,
  keys: TrustedRecordKeys,
  filter: RecordFilter,
  type: string,
): Promise<readonly unknown[]> {
  const statements: unknown[] = [];
  let before: number | undefined;
  do {
    const page = records.list(filter, { limit: PAGE, before });
    for (const { entry } of page.records.filter(({ predicateType }) => predicateType === type)) {
      const row = await records.row(entry);
      if (row !== undefined && isSignedBy(row, keys.webhook)) statements.push(tryParseJsonBytes(row.payload));
    }
    before = page.next;
  } while (before !== undefined);
  return statements;
}

/**
 * The gaps that still last or ended at `from` or later, the oldest first. A gap may name several environments, so all are searched.
 * Rejects with {AttestError} LEDGER_* | ARCHIVE_*
 * @param from milliseconds of Unix time
 */
export async function gapsSince(
  records: RecordIndex,
  keys: TrustedRecordKeys,
  environment: string,
  from: number,
): Promise<readonly GapState[]> {
  const stated = await signedIn(
    records,
    keys,
    { scope: 'all', kind: 'other' },
    DELIVERY_TYPES['coverage-gap'],
  );
  const gaps = joinGaps(
    stated.flatMap((one) => readCoverageGap(at(one, 'predicate')) ?? []).map((gap) => ({ gap, sources: [] })),
  )
    .map(({ gap }) => gap)
    .filter(
      ({ environments, to }) =>
        environments.includes(environment) && (to === undefined || Date.parse(to) >= from),
    );
  const [first] = gaps;
  if (first === undefined) return [];
  const filter = { scope: [environment], kind: 'comparison', from: Date.parse(first.from) } as const;
  const comparisons = (await signedIn(records, keys, filter, DELIVERY_TYPES.comparison)).flatMap(
    (one) => statedComparison(one) ?? [],
  );
  return gaps.map((gap) => {
    const { result, text: afterwards } = gapResultOf(gap, comparisonAfter(gap, environment, comparisons));
    const text = `${gapText(gap)}${gap.cluster === undefined ? '' : `, in cluster ${JSON.stringify(gap.cluster)}`}`;
    return { from: gap.from, ...(gap.to === undefined ? {} : { to: gap.to }), text, result, afterwards };
  });
}
