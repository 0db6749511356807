// SPDX-License-Identifier: Apache-2.0
// Lets the people under `onCall` in the Project operate a protected environment without an approval.
// - acts.ts recognises the act of a request, such as scaling.
// - check.ts decides whether the requester may do it, with job.ts for the Job of a CronJob and debug.ts for debug containers.
export { isRolloutPause, recordedAct, withOnCall } from './check.ts';
