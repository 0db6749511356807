// SPDX-License-Identifier: Apache-2.0
import { EngineError } from '../engine/error.ts';
import type { Summary } from '../reports/summary/summary.ts';
import { openSite } from './open.ts';
import { openSummaries } from './overview/index.ts';
import { environmentsOf } from './records/index.ts';
import { narrowed, openUpdates, type Sources } from './site/index.ts';

/**
 * The summary for `countersign status`, which has no server. The caller can read the ledger itself, and so sees all details.
 * Rejects with {EngineError} ENVIRONMENT_UNKNOWN
 */
export async function readSummary(
  sources: Omit<Sources, 'log' | 'updates'>,
  environment: string | undefined,
): Promise<Summary> {
  // The summary names every failure that the site would log.
  const site = await openSite({ ...sources, log: () => undefined, updates: openUpdates() });

  try {
    await site.records.catchUp();
    const known = environmentsOf(site, 'all');
    if (environment !== undefined && !known.includes(environment))
      throw new EngineError('ENVIRONMENT_UNKNOWN', `there is no environment ${JSON.stringify(environment)}`, {
        hint:
          known.length === 0
            ? 'neither a Project nor a record names an environment'
            : `use one of: ${known.join(', ')}`,
      });
    return await openSummaries(site).summary({
      scope: narrowed('all', environment),
      isAdministrator: true,
      now: site.host.now(),
    });
  } finally {
    await site.close();
  }
}
