// SPDX-License-Identifier: Apache-2.0
// Verifies the allows in a list of decisions, so that no list shows a forged record as allowed.
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Table } from '../../pages/parts/index.ts';
import type { IndexedRecord, Site } from '../site/index.ts';
import { decisionsTable } from './columns.ts';
import { provedOf, proverFor } from './lookup.ts';

/** The results for one Project. A trust file may change without it, so they are kept only for a minute. */
interface Results {
  readonly project: string | undefined;
  readonly until: number;
  readonly holds: Map<number, boolean>;
}

const KEPT_MS = 60_000;
const results = new WeakMap<Site, Results>();

/** The table of these decisions for a page. Each allow costs a verification of about 2 ms, so the list must be short. */
export async function verifiedTable(site: Site, records: readonly IndexedRecord[]): Promise<Table> {
  const [project, last] = [site.found()?.project.digest, results.get(site)];
  const isFresh = last !== undefined && last.project === project && performance.now() < last.until;
  const own = isFresh ? last : { project, until: performance.now() + KEPT_MS, holds: new Map() };
  results.set(site, own);
  const unknown = records.filter(({ verdict, entry }) => verdict === 'allow' && !own.holds.has(entry));
  const prover = unknown.length === 0 ? undefined : await proverFor(site);
  for (const record of unknown) {
    const proved = prover && (await provedOf(site, record, prover));
    own.holds.set(record.entry, proved !== undefined && proved.proof.fault === undefined);
    await nextTurn();
  }
  return decisionsTable(records, ({ entry }) => own.holds.get(entry) === true);
}
