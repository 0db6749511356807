// SPDX-License-Identifier: Apache-2.0
import { hashLeaf, positionOf } from '../../log/index.ts';
import { leafBody } from '../grow.ts';
import type { Row, Rows } from './rows.ts';

/**
 * The first of these rows that differs from the hash that the log stored of it. This is much cheaper than a proof for each row.
 * Rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_CORRUPT
 */
export async function firstChanged(rows: Rows, entries: readonly Row[]): Promise<Row | undefined> {
  const positionFor = ({ number }: Row): number => positionOf({ level: 0, index: number });
  const leaves = await rows.nodes(entries.map(positionFor));
  return entries.find((entry) => {
    const leaf = leaves.get(positionFor(entry));
    return leaf === undefined || Buffer.compare(hashLeaf(leafBody(entry)), leaf) !== 0;
  });
}
