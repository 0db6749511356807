// SPDX-License-Identifier: Apache-2.0
// Says what a change still needs after a signature.
import { oneLine } from '../../../base/escape/log.ts';
import { plural } from '../../../base/text.ts';
import { requiredRules } from '../../../engine/approvals/lifts.ts';
import { isOpenRole } from '../../../engine/delivery/request/roles.ts';
import type { ChangeSummary } from '../../../engine/delivery/request/view.ts';
import { liftsText } from '../../../engine/process/waiting.ts';
import type { Io } from '../../io.ts';
import { shortId } from '../context.ts';
import type { StoredStatement } from '../signing.ts';

/** The state of a change after a signature: who is still missing and what they run, or that it is released. */
export function progressText({ set, state, note, approvals, waitsFor }: ChangeSummary): string {
  const id = shortId(set);
  const required = requiredRules(approvals);
  const open = required.filter(isOpenRole);
  const missing = open.map(({ role, count, approvedBy, missing: people }) => {
    const as = required.length > 1 ? ` as ${JSON.stringify(role)}` : '';
    const lacking = count - approvedBy.length;
    if (people.length === lacking) return `${people.join(' and ')}${as}`;
    return `${plural(lacking, 'approval')} from ${people.join(' or ') || 'nobody'}${as}`;
  });
  const lines =
    state === 'released'
      ? [`change ${id} is released: a waiting countersign deploy applies it now`]
      : state === 'waiting' && missing.length > 0
        ? [`change ${id} waits for ${missing.join(', and for ')}`, `next: they run countersign approve ${id}`]
        : [`change ${id} is ${state}: ${note}`];
  const held = [
    ...(missing.length > 0 ? (waitsFor ?? []).map(({ message }) => `it also waits: ${message}`) : []),
    ...(state === 'waiting' ? approvals.filter(isOpenRole) : []).flatMap(
      ({ role, lifts, missing: people }) =>
        lifts && people.length > 0
          ? `${people.join(' or ')} can lift ${liftsText(lifts)}: countersign approve ${id} --role ${role}`
          : [],
    ),
  ];
  return `${[...lines, ...held].map(oneLine).join('\n')}\n`;
}

/** Prints the state of the change that a statement is about, if the server has named one. */
export function reportChange({ change }: StoredStatement, io: Io): void {
  if (change !== undefined) io.out(progressText(change));
}
