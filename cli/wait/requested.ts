// SPDX-License-Identifier: Apache-2.0
// For `wait ID`: finds a change that was requested from the server, and waits until it is released.
import { existsSync } from 'node:fs';
import { AttestError } from '../../attest/error.ts';
import { waitAtMost } from '../../base/async.ts';
import { oneLine } from '../../base/escape/log.ts';
import { requiredRules } from '../../engine/approvals/lifts.ts';
import { type ChangeSummary, ID_DIGITS } from '../../engine/delivery/request/view.ts';
import { recordedFrom } from '../../reports/ledger/recorded.ts';
import type { Args } from '../args.ts';
import type { Io } from '../io.ts';
import { readChange } from '../server/changes.ts';
import type { Server } from '../server/server.ts';
import { type FollowedChange, followedChangeOf } from './change.ts';

const CHANGE_ID = new RegExp(`^[0-9a-f]{${ID_DIGITS},64}$`);

/** The id of a change, if that is the only argument. A file with such a name wins. */
export const changeIdOf = ({ positionals: [id = '', second] }: Args): string | undefined =>
  second === undefined && CHANGE_ID.test(id) && !existsSync(id) ? id : undefined;

function noteOf({ state, note, approvals }: ChangeSummary): string {
  const missing = new Set(
    state === 'waiting' ? requiredRules(approvals).flatMap((role) => role.missing) : [],
  );
  return missing.size === 0 ? note : `${note}; these may approve: ${[...missing].join(', ')}`;
}

/**
 * Returns the change as soon as it waits no longer, or at `untilMs`. Only the signed statements can then show that it is applied.
 * Rejects with {AttestError} SERVER_*
 */
export async function requestedChange(
  server: Server,
  { id, untilMs }: { readonly id: string; readonly untilMs: number },
  args: Args,
  io: Io,
): Promise<{ readonly change: FollowedChange; readonly isWaiting: boolean }> {
  let view = await readChange(server, id, { environment: args.text('env') });
  let shown = '';
  while (view.state === 'waiting' && io.now().getTime() < untilMs) {
    if (noteOf(view) !== shown) io.err(`note: ${oneLine(noteOf(view))}\n`);
    shown = noteOf(view);
    const next = readChange(server, view.set, { environment: view.environment, after: view.version });
    view = (await waitAtMost(next, untilMs - io.now().getTime())) ?? view;
  }
  const { state, listing } = view;
  const recorded = recordedFrom(Buffer.from(JSON.stringify(view.record ?? null)), () => listing);
  if (recorded?.decision.set.digest.sha256 !== view.set)
    throw new AttestError('SERVER_ANSWER', `the server shows change ${id} without its record`);
  const change = followedChangeOf(recorded, view.environment, args);
  // The statements say what has become of a change that was released.
  const refusal = state === 'released' || state === 'replaced' ? change.refusal : { message: noteOf(view) };
  return { change: { ...change, refusal }, isWaiting: state === 'waiting' };
}
