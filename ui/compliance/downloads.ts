// SPDX-License-Identifier: Apache-2.0
// Makes the reports that visitors order, and keeps them for some minutes.

import { once } from 'node:events';
import { type Job, openJobs, type Runner, unfinishedPage } from '../jobs/index.ts';
import { notFound, type Route, type Scope, type Site, type Visit } from '../site/index.ts';
import { PATHS } from './addresses.ts';
import { commandOf, orderIn, ordersPage } from './orders.ts';
import { BACK, KEPT_MINUTES, nameOf, type Report, readyPage, SUBJECTS } from './ready.ts';
import type { Runners } from './runners.ts';
import type { PackOrder } from './work/order.ts';
import { settingOf } from './work/setting.ts';

interface Ordered {
  readonly scope: Scope;
  readonly order: PackOrder;
}

const LIMITS = { deadlineMs: 600_000, keptMs: KEPT_MINUTES * 60_000 };

/** Rejects at the signal, so that a server that never signs cannot hold up the queue. */
async function stopped(signal: AbortSignal): Promise<never> {
  if (!signal.aborted) await once(signal, 'abort');
  throw signal.reason;
}

/** Collects the files, has the server sign their list, and archives them. If signing fails, no unsigned report takes its place. */
const maker =
  (site: Site, { collect, archive }: Runners): Runner<Ordered, Report> =>
  async ({ scope, order }, options) => {
    const isSigned = site.server !== undefined;
    const collected = await collect(
      { work: 'collect', setting: settingOf(site, scope), order, isSigned, now: site.host.now() },
      options,
    );
    if (collected.state === 'failed') return collected;
    const { facts: found, list, files } = collected.answer;
    const signature = await Promise.race([site.server?.signReport(list), stopped(options.signal)]);
    const archived = await archive({ work: 'archive', files, signature }, options);
    return archived.state === 'failed'
      ? archived
      : { ...archived, answer: { ...archived.answer, ...found, isSigned } };
  };

export function openDownloads(
  site: Site,
  runners: Runners,
): { readonly routes: readonly Route[]; idle(): Promise<void>; close(): Promise<void> } {
  const jobs = openJobs(maker(site, runners), site.host.now, LIMITS);

  function find({ visitor, params }: Visit): { readonly job: Job<Report>; readonly order: PackOrder } {
    const id = params['id'] ?? '';
    const [job, asked] = [jobs.find(visitor.scope, id), jobs.questionOf(visitor.scope, id)];
    if (job !== undefined && asked !== undefined) return { job, order: asked.order };
    throw notFound(
      'the report',
      `a report is kept for ${KEPT_MINUTES} minutes by the server that made it: make it again`,
    );
  }

  const ordering = (path: string, kind: PackOrder['kind']): Route => ({
    method: 'POST',
    path,
    handle: async (visit) => {
      const [{ scope }, order] = [visit.visitor, orderIn(site, visit, kind)];
      // The key has the fields of the form, so that a second click joins the first job although "now" has moved.
      const key = JSON.stringify({ ...order, from: visit.form.get('from'), to: visit.form.get('to') });
      return { kind: 'redirect', to: PATHS.download(jobs.start(scope, key, { scope, order }).id) };
    },
  });

  const routes: readonly Route[] = [
    { method: 'GET', path: PATHS.evidence, handle: async (visit) => ordersPage(site, visit) },
    ordering(PATHS.evidence, 'evidence'),
    ordering(PATHS.sample, 'sample'),
    {
      method: 'GET',
      path: PATHS.download(':id'),
      handle: async (visit) => {
        const { job, order } = find(visit);
        if (job.state === 'done') return readyPage(job, order, visit.visitor.scope);
        return unfinishedPage(job, {
          subject: SUBJECTS[order.kind],
          current: 'compliance',
          address: PATHS.download(job.id),
          above: BACK,
          command: commandOf(order),
        });
      },
    },
    {
      method: 'GET',
      path: `${PATHS.download(':id')}/file`,
      handle: async (visit) => {
        const { job, order } = find(visit);
        if (job.state !== 'done') return { kind: 'redirect', to: PATHS.download(job.id) };
        return {
          kind: 'file',
          name: `${nameOf(order, job.answer)}.tar.gz`,
          type: 'application/gzip',
          bytes: job.answer.bytes,
        };
      },
    },
  ];
  return { routes, idle: jobs.idle, close: jobs.close };
}
