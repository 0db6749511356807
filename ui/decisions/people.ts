// SPDX-License-Identifier: Apache-2.0
// The parts of a decision's page about people: who can approve the change, and who signed for its waivers or break-glass.
import { onlyForText, requiredRules } from '../../engine/approvals/index.ts';
import { liftsText } from '../../engine/process/waiting.ts';
import {
  type Html,
  html,
  listed,
  mark,
  type Part,
  section,
  tableOf,
  tablePart,
  timePart,
} from '../../reports/html/parts/index.ts';
import { ADDRESSES, type ApprovalState, type Visitor } from '../site/index.ts';
import type { RecordView } from './view.ts';

interface Approver {
  readonly person: string;
  readonly role: string;
  readonly state: Part;
}

/** The people of each role, while the change still needs approvals. */
export function approversSection({ state, roles }: ApprovalState, visitor: Visitor): Part {
  if (state !== 'waiting') return undefined;
  const people = roles.flatMap(({ role, lifts, given, able, excluded }): readonly Approver[] => [
    ...given.map(({ person }) => ({ person, role, state: mark('allow', 'Has approved') })),
    ...able.map((person) => ({
      person,
      role,
      state: mark('waits', lifts ? `Can lift ${liftsText(lifts)}` : 'Can approve'),
    })),
    ...excluded.map(({ person, why }) => ({
      person,
      role,
      state: html`<span class="quiet">Cannot: ${why}</span>`,
    })),
  ]);
  const table = tableOf<Approver>(
    'People who can approve',
    [
      { name: 'Person', cell: ({ person }) => (person === visitor.person ? `${person} (you)` : person) },
      { name: 'Role', cell: ({ role }) => role },
      { name: 'State', cell: (one) => ({ text: '', shown: one.state }) },
    ],
    people,
  );
  const needs = listed(requiredRules(roles).map(({ role, count }) => `${count} as ${role}`));
  const nobody = html`<p class="note">Nobody can approve: the Project of this server names no person for these roles.</p>`;
  return section(
    'People who can approve',
    html`The environment requires approvals: ${needs}.`,
    people.length === 0 ? nobody : tablePart(table),
  );
}

/** The waiver or break-glass that let a finding through. */
export function exceptionPart(id: string, { gathered, decision }: RecordView): Html {
  const signed = gathered?.signed.find((one) => one.id === id);
  if (signed?.kind === 'break-glass') {
    const { incident, reason, until } = signed.statement.predicate;
    return html`<p>Break-glass by ${signed.person} for the incident ${incident}${onlyForText(signed.statement.predicate)}, until ${timePart(until)}${reason === undefined ? '.' : `: “${reason}”`}</p>`;
  }
  if (signed?.kind !== 'waiver')
    return html`<p>Signed for in <code>sha256:${id}</code>. This server has no valid copy of that statement.</p>`;
  const { ticket, reason } = signed.statement.predicate;
  const waiver = gathered?.standing.waivers.find((one) => one.id === id);
  const state =
    waiver === undefined
      ? ', but no longer counts'
      : html` and approved by ${waiver.approver}, until ${timePart(waiver.expires)}`;
  const link = html`<a href="${ADDRESSES.waiver(decision.scope.environment ?? '', id)}">The waiver</a>`;
  return html`<p>${link} was requested by ${signed.person}${state}. Ticket ${ticket}: “${reason}”</p>`;
}
