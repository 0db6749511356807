// SPDX-License-Identifier: Apache-2.0
// Notes an allowed write in the timeline, so that the object can be understood when it is read back: which approved version it was admitted
// with, and whether an operator or a person changed it without a record. The response does not wait for these notes to reach the ledger.
import { isSecretId, overrideEvent, permittedEvent } from '../../engine/delivery/drift/index.ts';
import { asEnforced, isDenial } from '../../engine/delivery/findings.ts';
import { isEvidence, sightingOf } from '../../engine/delivery/timeline/effects.ts';
import { type DeliveryEvent, UNAPPROVED } from '../../engine/delivery/timeline/events.ts';
import { nextTime } from '../../engine/delivery/timeline/timeline.ts';
import type { DeliveryContext, DeliveryVerdict } from '../../engine/delivery/verdict.ts';
import type { Timekeeper } from './timekeeper.ts';

/**
 * @param verdict a denial here has been lifted by a break-glass, or the environment does not enforce records yet
 * @param isOperator whether the requester is listed under `derived` for this kind
 */
export function noteWrite(
  verdict: DeliveryVerdict,
  { request, situation }: DeliveryContext,
  timekeeper: Pick<Timekeeper, 'note' | 'readsCluster'>,
  isOperator: boolean,
): void {
  const { readsCluster } = timekeeper;
  if (!isEvidence(request, verdict, readsCluster)) return;
  const note = (event: DeliveryEvent | undefined): void =>
    event && timekeeper.note(situation.environment, event);
  const isUnapproved = verdict.findings.some(isDenial);
  const isRead = readsCluster && !isSecretId(request.id);
  // This event is computed from the version that was admitted before, and so before the new one is noted.
  const permitted =
    isRead && !isUnapproved && verdict.isOnCall !== true
      ? permittedEvent(request, { isOperator, version: verdict.match && verdict.seen }, situation)
      : undefined;
  // An approved deletion may precede a new object, so a missing object gets time. An unapproved one must not.
  const seen = isRead && isUnapproved ? UNAPPROVED : verdict.seen;
  if (seen !== undefined) note(sightingOf(request.id, seen, situation));
  const isBreakGlass = asEnforced(verdict.findings, situation.environment, situation.now).some(isDenial);
  const under = verdict.isOnCall ? 'on-call' : isBreakGlass && 'break-glass';
  note(
    isRead && under
      ? overrideEvent(request, { user: request.user.username, under }, situation)
      : permitted && { ...permitted, time: nextTime(situation.timeline, situation.now) },
  );
}
