// SPDX-License-Identifier: Apache-2.0
// Caches compliance assessments for the web UI, one for each period and set of visible environments. An assessment reads the whole ledger
// in a background job, so a page shows the last result, marked if it is out of date, while the next one is made.

import { MINUTE_MS } from '../../base/units.ts';
import { DELIVERY_TYPES } from '../../engine/record/delivery.ts';
import { type BackgroundJob, type JobFailure, openJobs } from '../jobs/index.ts';
import { type Scope, type Site, UiError } from '../site/index.ts';
import type { ComplianceAssessment } from './result.ts';
import type { Runners } from './runners.ts';
import { complianceSettingsOf, type RequestedPeriod } from './work/settings.ts';

/** The last assessment of a period. */
export interface LatestAssessment {
  readonly assessed: ComplianceAssessment;
  /** Why it may be out of date; absent if nothing has changed since. */
  readonly outdated?: 'records' | 'project' | 'age';
  /** The job that makes the next assessment. */
  readonly next?: BackgroundJob<ComplianceAssessment>;
  /** Why the last attempt at a newer assessment failed. */
  readonly failure?: JobFailure;
}

export interface Assessments {
  /**
   * Returns the last assessment, and starts the next if that is out of date and due. Without a usable one it returns `{ first }`, the job
   * whose progress or failure the page shows. A `scope` is the visitor's environments.
   * @throws {UiError} UI_UNAVAILABLE if there is neither and the queue is full
   */
  latest(
    scope: Scope,
    period: RequestedPeriod,
  ): LatestAssessment | { readonly first: BackgroundJob<ComplianceAssessment> };
  idle(): Promise<void>;
  close(): Promise<void>;
}

/** Keys expire and policies change without a record, so no assessment counts as current for longer. */
const CURRENT_MS = 15 * MINUTE_MS;
/** The least pause after a failure. Without it, the page that waits for a job would start the next one and never show the failure. */
const RETRY_MS = 10_000;
const LIMITS = { deadlineMs: 30 * MINUTE_MS, cacheMs: 24 * 60 * MINUTE_MS };

export function openAssessments(site: Site, run: Runners['assess']): Assessments {
  const { now } = site.host;
  // `edition` counts the changes of the Project. An assessment of an earlier edition is out of date.
  let [edition, project] = [0, JSON.stringify(site.found())];
  // A server with --refresh also announces a Project that it has only read again.
  const stopListening = site.updates.listen((subject) => {
    const text = subject === 'project' ? JSON.stringify(site.found()) : project;
    if (text !== project) [edition, project] = [edition + 1, text];
  });
  // The time and the Project are taken when a job starts, because it may have waited for minutes.
  const jobs = openJobs<{ readonly scope: Scope; readonly period: RequestedPeriod }, ComplianceAssessment>(
    ({ scope, period }, options) =>
      run(
        { work: 'assess', setting: complianceSettingsOf(site, scope), period, edition, now: now() },
        options,
      ),
    now,
    LIMITS,
  );

  function outdatedBy(
    assessed: ComplianceAssessment,
    scope: Scope,
    period: RequestedPeriod,
  ): LatestAssessment['outdated'] {
    if (assessed.edition !== edition) return 'project';
    if (hasNewRecords(site, assessed, scope, period)) return 'records';
    return now().getTime() - Date.parse(assessed.at) > CURRENT_MS ? 'age' : undefined;
  }

  /** Whether the next job may start. A busy ledger outdates each result at once, so a pause of twice its duration follows each job. */
  function isDue(job: BackgroundJob<ComplianceAssessment>): boolean {
    if (!('endedAt' in job)) return false;
    const pauseMs = job.state === 'done' ? 2 * (job.endedAt.getTime() - Date.parse(job.result.at)) : RETRY_MS;
    return now().getTime() - job.endedAt.getTime() >= pauseMs;
  }

  return {
    latest(scope, period) {
      const key = `${period.from} ${period.to}`;
      const start = (): BackgroundJob<ComplianceAssessment> => jobs.start(scope, key, { scope, period });
      const known = jobs.withKey(scope, key);
      const [newest] = known;
      const assessed = known.find((job) => job.state === 'done')?.result;
      if (newest === undefined) return { first: start() };
      const ended = known.find((job) => 'endedAt' in job);
      // A damaged ledger proves nothing, so an earlier result must not go on showing that controls hold.
      const isDamaged = ended?.state === 'failed' && ended.failure.code === 'LEDGER_CORRUPT';
      if (assessed === undefined || isDamaged) return { first: isDue(newest) ? start() : newest };
      const outdated = outdatedBy(assessed, scope, period) ?? (newest.state === 'done' ? undefined : 'age');
      const next = outdated !== undefined && isDue(newest) ? unlessFull(start) : newest;
      return {
        assessed,
        ...(outdated && { outdated }),
        ...(next !== undefined && !('endedAt' in next) && { next }),
        ...(ended?.state === 'failed' && { failure: ended.failure }),
      };
    },
    idle: jobs.idle,
    close: () => {
      stopListening();
      return jobs.close();
    },
  };
}

function unlessFull<T>(start: () => T): T | undefined {
  try {
    return start();
  } catch (error) {
    if (error instanceof UiError) return undefined;
    throw error;
  }
}

const MOST_OTHERS = 50;

/** Whether a decision or coverage gap came after the assessed `entries`. True in doubt: with unindexed entries, or too many to search. */
function hasNewRecords(
  { records }: Site,
  { entries, from }: ComplianceAssessment,
  scope: Scope,
  { to }: RequestedPeriod,
): boolean {
  const { done, total } = records.progress();
  if (done < total && total > entries) return true;
  const after = entries - 1;
  const period = { from: Date.parse(from), to: to === undefined ? undefined : to - 1 };
  if (records.list({ scope, kind: 'decision', ...period }, { limit: 1, after }).records.length > 0)
    return true;
  // A comparison may be the result of a coverage gap.
  if (records.list({ scope, kind: 'comparison' }, { limit: 1, after }).records.length > 0) return true;
  const others = records.list({ scope: 'all', kind: 'other' }, { limit: MOST_OTHERS, after }).records;
  return (
    others.length === MOST_OTHERS ||
    others.some(({ predicateType }) => predicateType === DELIVERY_TYPES['coverage-gap'])
  );
}
