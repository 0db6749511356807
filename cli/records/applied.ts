// SPDX-License-Identifier: Apache-2.0
// For `records show`: finds in the ledger whether clusters have applied the set of an allowed check. The webhook of each cluster reports
// that in signed "applied" statements.
import { parseJsonBytes } from '../../base/json/parse.ts';
import { EngineError } from '../../engine/index.ts';
import { DELIVERY_TYPES } from '../../engine/record/delivery.ts';
import { decisionOf } from '../../engine/record/predicate.ts';
import { summarizeStatement } from '../../engine/record/summary.ts';
import { appliedOf, appliedText } from '../../reports/ledger/delivered.ts';
import type { RecordRow, Records } from '../ledger/source.ts';

/** Only the newest statement of each cluster is shown, so older ones need not be read. */
const MOST = 1_000;

/** One line for each cluster that has reported on the set of an allowed check. Empty for other records. Nothing is verified. */
export async function appliedLines({ payload }: RecordRow, records: Records): Promise<readonly string[]> {
  const { phase, verdict, environment } = summarizeStatement(payload);
  const decision =
    phase === 'check' && verdict === 'allow' && environment !== undefined ? decisionOf(payload) : undefined;
  if (decision === undefined || decision instanceof EngineError) return [];
  // A statement must match both lists. The search returns the newest first, and `appliedOf` gets them in the order of the ledger.
  const terms = [
    [{ name: 'set', value: decision.set.digest.sha256 }],
    [{ name: 'type', value: DELIVERY_TYPES.applied }],
  ];
  const { rows } = await records.page({ terms, limit: MOST });
  const all = rows.toReversed().map((row) => ({ index: row.number, statement: parseJsonBytes(row.payload) }));
  return appliedOf(decision, all).map(appliedText);
}
