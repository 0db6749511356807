// SPDX-License-Identifier: Apache-2.0
// Computes the overview of the web UI for `countersign status`, directly from the ledger and without a server. The caller can read the
// ledger itself, so the results have all the details that an administrator sees.
import { EngineError } from '../engine/error.ts';
import type { History } from '../reports/summary/history.ts';
import type { EnvironmentState, OverviewWithOrganisation } from '../reports/summary/summary.ts';
import { storedStatuses } from './notify/status.ts';
import { openSite } from './open.ts';
import { driftIn, historyOf, openOverviews, truncationOf } from './overview/index.ts';
import { visibleEnvironments } from './records/index.ts';
import { narrowed, openUpdates, type Scope, type Site, type Sources } from './site/index.ts';

export type LocalSources = Omit<Sources, 'log' | 'updates'>;

/** The state now. Rejects with {EngineError} ENVIRONMENT_UNKNOWN */
export const readSummary = (
  sources: LocalSources,
  environment: string | undefined,
): Promise<OverviewWithOrganisation> =>
  withSite(sources, environment, (site, scope) =>
    openOverviews(site).summary({ scope, visible: 'all', isAdministrator: true, now: site.host.now() }),
  );

/** The state at a time in the past. Rejects with {EngineError} ENVIRONMENT_UNKNOWN */
export const readHistory = (
  sources: LocalSources,
  environment: string | undefined,
  at: Date,
): Promise<History> =>
  withSite(sources, environment, (site, scope) => historyOf(site, at, { scope, isAdministrator: true }));

/** The drift of one environment. Rejects with {EngineError} ENVIRONMENT_UNKNOWN */
export const readDrift = (sources: LocalSources, environment: string): Promise<EnvironmentState['drift']> =>
  withSite(sources, environment, async (site) =>
    driftIn(site, environment, { isHurried: false, lost: await truncationOf(site) }),
  );

async function withSite<T>(
  sources: LocalSources,
  environment: string | undefined,
  read: (site: Site, scope: Scope) => Promise<T>,
): Promise<T> {
  // Nothing is logged, because the result itself names every failure.
  const site = await openSite({
    ...sources,
    storedReceivers: () => storedStatuses(sources),
    log: () => undefined,
    updates: openUpdates(),
  });
  try {
    await site.records.catchUp();
    const known = visibleEnvironments(site, 'all');
    if (environment !== undefined && !known.includes(environment))
      throw new EngineError('ENVIRONMENT_UNKNOWN', `there is no environment ${JSON.stringify(environment)}`, {
        hint:
          known.length === 0
            ? 'neither a Project nor a record names an environment'
            : `use one of: ${known.join(', ')}`,
      });
    return await read(site, narrowed('all', environment));
  } finally {
    await site.close();
  }
}
