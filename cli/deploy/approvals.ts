// SPDX-License-Identifier: Apache-2.0
// Waits until a change is released and every replica of the server knows it, and says which people and which time it waits for.
import { setTimeout as sleep } from 'node:timers/promises';
import { waitAtMost } from '../../base/async.ts';
import { codeOf, messageOf } from '../../base/error.ts';
import { oneLine } from '../../base/escape/log.ts';
import { HOUR_MS } from '../../base/units.ts';
import { requiredRules } from '../../engine/approvals/lifts.ts';
import { idOf } from '../../engine/delivery/request/state.ts';
import type { ChangeView } from '../../engine/delivery/request/view.ts';
import { shortTime } from '../../engine/process/findings.ts';
import { liftsText } from '../../engine/process/waiting.ts';
import { readChange } from '../server/changes.ts';
import { TRANSIENT_ERRORS } from '../wait/follow.ts';
import type { Change, Deployment, Plan } from './deployment.ts';
import { changeOf } from './request.ts';

const RETRY_MS = 1_000;
/** A released change needs only a moment to reach all replicas, so even `--no-wait` waits for that. */
const KNOWN_MS = 60_000;
/** A job should outlast a soak or a night by default, but should not hold its runner for a weekend. */
const LONGEST_USUAL_MS = 24 * HOUR_MS;

/** The time until which a run waits, in milliseconds. Without a timeout, the usual hour begins at `notBefore` if that is within a day. */
export function deadlineOf(
  { notBefore = '' }: Pick<ChangeView, 'notBefore'>,
  { startMs, timeoutMs }: Patience,
): number {
  if (timeoutMs !== undefined) return startMs + timeoutMs;
  const passMs = Date.parse(notBefore);
  return (passMs - startMs <= LONGEST_USUAL_MS ? Math.max(passMs, startMs) : startMs) + HOUR_MS;
}

/** When a run began to wait, and its `--timeout`. */
interface Patience {
  readonly startMs: number;
  readonly timeoutMs: number | undefined;
}

/** One line for each role, such as `1 of 2 approvals, by bob; waiting for carol`. */
export function approvalLines({ approvals }: Pick<ChangeView, 'approvals'>): readonly string[] {
  return approvals.map(({ role, count, approvedBy, missing, lifts }) => {
    const lacking = count - approvedBy.length;
    const people = missing.length > lacking ? `${lacking} of ${missing.join(', ')}` : missing.join(' and ');
    if (lifts !== undefined)
      return oneLine(
        lacking > 0
          ? `${role}: ${people || 'nobody'} can lift ${liftsText(lifts)}${approvedBy.length === 0 ? '' : `, together with ${approvedBy.join(', ')}`}`
          : `${role}: ${approvedBy.join(', ')} lifted ${liftsText(lifts)}`,
      );
    const parts = [
      `${approvedBy.length} of ${count} approvals${approvedBy.length === 0 ? '' : `, by ${approvedBy.join(', ')}`}`,
      ...(lacking > 0 && missing.length > 0 ? [`waiting for ${people}`] : []),
    ];
    return oneLine(`${requiredRules(approvals).length > 1 ? `${role}: ` : ''}${parts.join('; ')}`);
  });
}

/** What a change waits for besides people. */
const timeLines = ({ waitsFor = [], trouble }: Change['view']): readonly string[] =>
  [
    ...waitsFor.map(({ rule, message }) => `waiting: ${message} [${rule}]`),
    ...(trouble === undefined
      ? []
      : [`note: the server cannot check the change, and tries again: ${trouble}`]),
  ].map(oneLine);

/** Says early that the run will end before the change can pass by itself. */
function endLines({ notBefore }: Change['view'], endMs: number): readonly string[] {
  if (notBefore === undefined || !(Date.parse(notBefore) > endMs)) return [];
  const end = shortTime(new Date(endMs).toISOString());
  return [`note: this run waits until ${end} for a lift; a longer --timeout waits for the release`];
}

/**
 * Follows a change until it may be applied, has ended, or the time is up, and returns it as it is then. A change that expires meanwhile is
 * requested again. A server that restarts is tried again until the time is up.
 * Rejects with {AttestError} SERVER_REFUSED | SERVER_ANSWER
 */
export async function awaitRelease(
  first: Change,
  { ask }: Pick<Plan, 'ask'>,
  patience: Patience,
  run: Deployment,
): Promise<Change> {
  const { io, server, environment, stopped } = run;
  let [change, printed, isAway, endMs] = [first, '', false, 0];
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
    endMs = Math.max(endMs, deadlineOf(change.view, patience));
    const leftMs = endMs + (state === 'released' ? KNOWN_MS : 0) - io.now().getTime();
    if (state === 'waiting' || (state === 'released' && first.view.state === 'waiting'))
      print([
        ...timeLines(change.view),
        ...approvalLines(change.view),
        ...(leftMs > 0 ? endLines(change.view, endMs) : []),
      ]);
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

/** The change as it is now, if a freeze has overtaken its release. A rollback passes every freeze. */
export async function waitingAgain({ set, content }: Change, run: Deployment): Promise<Change | undefined> {
  if (run.args.has('rollback')) return undefined;
  // The caller has another result to report if the server gives none.
  const view = await readChange(run.server, set, { environment: run.environment.name }).catch(
    () => undefined,
  );
  return view?.state === 'waiting' ? changeOf(view, content.objects, run) : undefined;
}
