// SPDX-License-Identifier: Apache-2.0
// The section of the web UI that answers "where is my deployment, why is it blocked, and who can unblock it?".
// - list.ts shows the changes of all environments or of one, with table.ts. api.ts is the same list under /v1.
// - drift.ts shows the objects that differ from what is approved, and statement.ts one statement of the webhook about that.
// - cluster.ts shows an environment in the cluster, with the tables of live.ts. workloads.ts and logs.ts are the pages below it.
import { closeCluster, type LogReader, openLogs } from '../cluster/index.ts';
import { visibleEnvironments } from '../records/index.ts';
import type { Route, Section, Site } from '../site/index.ts';
import { deploymentsApi } from './api.ts';
import { driftPage } from './drift.ts';
import { deploymentsPage } from './list.ts';
import { logEvents, logPage } from './logs.ts';
import { statementPage } from './statement.ts';
import { DEPLOYMENTS_STYLE } from './style.ts';
import { workloadPage, workloadsPage } from './workloads.ts';

export { changeDriftSection } from './drift.ts';
export { workloadsTable } from './live.ts';
export { requireEnvironment, whyIncomplete } from './query.ts';
export { ablePart, changeLink, changesTable } from './table.ts';

const get = (path: string, handle: Route['handle']): Route => ({ method: 'GET', path, handle });

/** Reads the timelines and the running changes after a start, so that the first visitor need not wait for them. */
async function warm(site: Site, signal: AbortSignal): Promise<void> {
  await site.records.catchUp();
  for (const environment of visibleEnvironments(site, 'all'))
    if (!signal.aborted) await site.changes.running(environment);
  if (!signal.aborted) await site.changes.waiting('all');
}

export function deploymentsSection(site: Site, logs: LogReader = openLogs()): Section {
  const base = '/ui/deployments/:environment';
  const closing = new AbortController();
  // A failure is ignored here, because the first page reads the same data and reports it.
  warm(site, closing.signal).catch(() => undefined);
  return {
    routes: [
      get('/ui/deployments', (visit) => deploymentsPage(site, visit)),
      get(base, (visit) => deploymentsPage(site, visit)),
      get(`${base}/drift`, (visit) => driftPage(site, visit)),
      get(`${base}/statements/:entry`, (visit) => statementPage(site, visit)),
      get(`${base}/workloads`, (visit) => workloadsPage(site, visit)),
      get(`${base}/workloads/:kind/:namespace/:name`, (visit) => workloadPage(site, visit)),
      get(`${base}/logs/:namespace/:pod`, (visit) => logPage(site, logs, visit)),
      get(`${base}/logs/:namespace/:pod/events`, (visit) => logEvents(site, logs, visit)),
      get('/v1/deployments', (visit) => deploymentsApi(site, visit)),
    ],
    style: DEPLOYMENTS_STYLE,
    async close() {
      closing.abort();
      closeCluster(site);
    },
  };
}
