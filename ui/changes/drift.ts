// SPDX-License-Identifier: Apache-2.0
// Reads the open drift of a protected environment from the webhook's timelines, with the coverage gaps of the last seven days.
import { DAY_MS } from '../../base/units.ts';
import { clusterDriftOf, worstDriftOf } from '../../reports/summary/drift.ts';
import type { SignedDrift } from '../../reports/summary/summary.ts';
import { type ChangeContext, isIndexComplete } from './context.ts';
import { gapsSince } from './gaps.ts';

/** Undefined if the environment is not protected. Rejects with {AttestError} LEDGER_* | ARCHIVE_* */
export async function signedDriftIn(context: ChangeContext): Promise<SignedDrift | undefined> {
  const { site, environment, keys, watched, now } = context;
  if (!context.isProtected && watched.length === 0) return undefined;
  const isBlind = site.server !== undefined && site.cluster === undefined;
  const clusters = watched.map((one) =>
    clusterDriftOf(
      isBlind && one.cluster.name === site.clusterName ? { ...one, isDisconnected: true } : one,
      now,
    ),
  );
  const gaps = await gapsSince(site.records, keys, environment, now - 7 * DAY_MS);
  const worst = worstDriftOf(clusters);
  if (worst.state !== 'same' || isIndexComplete(site.records)) return { ...worst, clusters, gaps };
  // A statement about drift may be among the records that were not read.
  const text = 'Drift: unknown, because the ledger has not been read completely.';
  return { state: 'unknown', text, clusters: [], gaps };
}
