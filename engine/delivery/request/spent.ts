// SPDX-License-Identifier: Apache-2.0
// Decides which stored checks of requested changes a server may delete. Records and change bundles are stored elsewhere, and stay.
import { isInForce } from '../timeline/timeline.ts';
import { checkedMs, isHeld } from './process.ts';
import type { RequestedChange } from './request.ts';
import { type RequestFacts, setsOfApplication, statusOf } from './state.ts';

/** Longer than a change waits, and than its requester is kept from approving the same objects. */
const KEPT_MS = 30 * 86_400_000;

/** Whether nothing needs this check any more. It may be the latest check of its change, or an earlier one. */
export function isSpent(check: RequestedChange, facts: RequestFacts): boolean {
  const { environment, changes, timeline, duty, now } = facts;
  const { set, application } = check;
  const isYoung = (one: RequestedChange): boolean => now.getTime() - checkedMs(one) < KEPT_MS;
  if (environment.legalHold === true || isYoung(check)) return false;
  if (!changes.includes(check)) return true;
  const latest = changes.find((one) => one.application === application) ?? check;
  const isNeeded =
    // The latest change supersedes the others, and carries the number from which the next check counts.
    latest === check ||
    // A freeze has held it back until the latest change came.
    (isHeld(check) && isYoung(latest)) ||
    isInForce(timeline, set) ||
    // Without its stored state, a superseded change could be requested again and released by its old approvals.
    duty?.given.some(({ digest, expires }) => digest === set && Date.parse(expires) > now.getTime()) ||
    statusOf(check, facts).state === 'released' ||
    setsOfApplication(application, facts).previous?.digest === set;
  return !isNeeded;
}
