// SPDX-License-Identifier: Apache-2.0
// Runs long work, such as a report or a replay, in a further thread, so that pages keep answering. jobs.ts queues the work and keeps
// the results, thread.ts starts and ends the threads, and page.ts shows work that has no result. A worker file imports only answer.ts.
export type { Job, JobFailure, Outcome, Progress, Runner, Work } from './job.ts';
export { type JobLimits, type Jobs, openJobs } from './jobs.ts';
export { failurePart, progressPart, REFRESH_SECONDS, unfinishedPage } from './page.ts';
export { inThread } from './thread.ts';
