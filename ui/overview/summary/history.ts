// SPDX-License-Identifier: Apache-2.0
// Assembles what ran in the environments at an earlier time, for `/v1/reports/history` and `countersign status --at`. A part that cannot
// be read is named in `incomplete`, and the other parts are still shown.
import { messageOf } from '../../../base/error.ts';
import type { EnvironmentHistory, History } from '../../../reports/summary/history.ts';
import { visibleEnvironments } from '../../records/index.ts';
import type { Site } from '../../site/index.ts';
import { truncationOf } from './health.ts';
import type { OverviewOptions } from './options.ts';
import { unreadIn } from './summaries.ts';

const UNREAD = 'its statements cannot be read';

/** The history at a time that is not in the future. Only administrators see the cause of a failure. */
export async function historyOf(
  site: Site,
  at: Date,
  { scope, isAdministrator }: Pick<OverviewOptions, 'scope' | 'isAdministrator'>,
): Promise<History> {
  const incomplete = [...unreadIn(site, await truncationOf(site))];
  const { trouble } = site.records.progress();
  if (trouble !== undefined && isAdministrator) incomplete.push(trouble);
  const environments: EnvironmentHistory[] = [];
  for (const name of visibleEnvironments(site, scope)) {
    const failed = (error: unknown): EnvironmentHistory => {
      incomplete.push(`In ${name}, ${UNREAD}${isAdministrator ? `: ${messageOf(error)}` : '.'}`);
      return { name, unknown: UNREAD, clusters: [], gaps: [] };
    };
    environments.push(await site.changes.history(name, at).catch(failed));
  }
  const sets = environments.flatMap(({ clusters }) => clusters.flatMap((one) => one.sets));
  const lost = sets.flatMap(({ records }) => records.filter(({ id }) => id === undefined));
  for (const digest of new Set(lost.map((record) => record.digest)))
    incomplete.push(
      `Neither the ledger nor a record source has record sha256:${digest}, so its details are unknown.`,
    );
  return { at: at.toISOString(), incomplete, environments };
}
