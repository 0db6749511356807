// SPDX-License-Identifier: Apache-2.0
// Waits until a change is approved and every replica of the server knows it, and says who is missing.
import { setTimeout as sleep } from 'node:timers/promises';
import { waitAtMost } from '../../base/async.ts';
import { codeOf, messageOf } from '../../base/error.ts';
import { oneLine } from '../../base/escape/log.ts';
import { idOf } from '../../engine/delivery/request/state.ts';
import type { ChangeView } from '../../engine/delivery/request/view.ts';
import { readChange } from '../server/changes.ts';
import { TRANSIENT_ERRORS } from '../wait/follow.ts';
import type { Change, Deployment, Plan } from './deployment.ts';
import { changeOf } from './request.ts';

const RETRY_MS = 1_000;
/** A released change needs only a moment to reach all replicas, so even `--no-wait` waits for that. */
const KNOWN_MS = 60_000;

/** One line for each role, such as `1 of 2 approvals, by bob; waiting for carol`. */
export function approvalLines({ approvals }: Pick<ChangeView, 'approvals'>): readonly string[] {
  return approvals.map(({ role, count, approvedBy, missing }) => {
    const lacking = count - approvedBy.length;
    const people = missing.length > lacking ? `${lacking} of ${missing.join(', ')}` : missing.join(' and ');
    const parts = [
      `${approvedBy.length} of ${count} approvals${approvedBy.length === 0 ? '' : `, by ${approvedBy.join(', ')}`}`,
      ...(lacking > 0 && missing.length > 0 ? [`waiting for ${people}`] : []),
    ];
    return oneLine(`${approvals.length > 1 ? `${role}: ` : ''}${parts.join('; ')}`);
  });
}

/**
 * Follows a change until it may be applied, has ended, or the time is up, and returns it as it is then. A change that expires meanwhile is
 * requested again. A server that restarts is tried again until the time is up.
 * Rejects with {AttestError} SERVER_REFUSED | SERVER_ANSWER
 */
export async function awaitRelease(
  first: Change,
  { ask }: Pick<Plan, 'ask'>,
  timeoutMs: number,
  run: Deployment,
): Promise<Change> {
  const { io, server, environment, stopped } = run;
  const startMs = io.now().getTime();
  let [change, printed, isAway] = [first, '', false];
  const print = (lines: readonly string[]): void => {
    const text = lines.map((line) => `${line}\n`).join('');
    if (text !== printed) io.err(text);
    printed = text;
  };
  const next = async ({ view, set, content }: Change): Promise<Change> => {
    const later = await readChange(server, set, { environment: environment.name, after: view.version });
    isAway = false;
    if (later.state !== 'expired') return changeOf(later, content.objects, run);
    const renewed = await ask();
    if (renewed.set !== set)
      io.err(`note: the change has expired, and is now change ${idOf(renewed)}; approvers need that id\n`);
    return renewed;
  };
  for (;;) {
    const { state, isKnown } = change.view;
    if (state === 'waiting' || (state === 'released' && first.view.state === 'waiting'))
      print(approvalLines(change.view));
    const leftMs = startMs + timeoutMs + (state === 'released' ? KNOWN_MS : 0) - io.now().getTime();
    if (isKnown || (state !== 'waiting' && state !== 'released') || leftMs <= 0) return change;
    const look = next(change).catch(async (error: unknown) => {
      if (!TRANSIENT_ERRORS.includes(codeOf(error))) throw error;
      if (!isAway) io.err(`note: ${oneLine(messageOf(error))}; trying again\n`);
      isAway = true;
      await (io.wait ?? sleep)(RETRY_MS);
      return undefined;
    });
    change = (await waitAtMost(look, Math.min(leftMs, 2 ** 31 - 1))) ?? change;
    stopped.throwIfAborted();
  }
}
