// SPDX-License-Identifier: Apache-2.0
// Shows the approvals of a change in the web UI as signature lines, like those at the foot of a paper form.
import { liftsText } from '../../engine/process/waiting.ts';
import {
  html,
  listed,
  mark,
  type Part,
  type SignatureLine,
  timePart,
} from '../../reports/html/parts/index.ts';
import {
  type ApprovalState,
  type Change,
  type GivenApproval,
  isNamedIn,
  type RoleState,
  type Visitor,
} from '../site/index.ts';

type Viewer = Pick<Visitor, 'person' | 'alsoNamed'>;

const isOpenFor = ({ given, count, able, excluded }: RoleState, visitor: Viewer): boolean =>
  given.length < count &&
  isNamedIn(able, visitor) &&
  ![...given, ...excluded].some(({ person }) => person === visitor.person);

/** Whether a change lacks an approval or a lift that this visitor can give. */
export const waitsFor = ({ approvals }: Pick<Change, 'approvals'>, visitor: Viewer): boolean =>
  yourRole(approvals, visitor) !== undefined;

/** A person counts in one role only, and a required role comes before a lift. */
const yourRole = ({ state, roles }: ApprovalState, visitor: Viewer): RoleState | undefined =>
  roles
    .filter((role) => state === 'waiting' || (state === 'approved' && role.lifts !== undefined))
    .sort((a, b) => Number(a.lifts !== undefined) - Number(b.lifts !== undefined))
    .find((role) => isOpenFor(role, visitor));

const actText = ({ lifts }: RoleState): string => (lifts ? `lift ${liftsText(lifts)}` : 'approve');

/** What a visitor can do about a waiting change, such as `You can approve it.` Undefined if nothing. */
export function offerText({ approvals }: Pick<Change, 'approvals'>, visitor: Viewer): string | undefined {
  const role = yourRole(approvals, visitor);
  return role && `You can ${role.lifts ? actText(role) : 'approve it'}.`;
}

/** One line for each rejection and approval, and an open line for each missing one. `pen` looks signed; `yours` invites the visitor. */
export function approvalLines(approvals: ApprovalState, visitor: Viewer): SignatureLine[] {
  const { roles, rejections } = approvals;
  const yours = yourRole(approvals, visitor);
  return [
    ...rejections.map(
      ({ person, time }): SignatureLine => ({
        kind: 'pen',
        name: person,
        note: html`${mark('deny', 'Rejected')} ${timePart(time)}`,
      }),
    ),
    ...roles.flatMap((role) => [
      ...role.given.map((one) => givenLine(one, role)),
      ...Array.from(
        { length: Math.max(0, role.count - role.given.length) },
        (_, index): SignatureLine =>
          role === yours && index === 0
            ? { kind: 'yours', name: 'Your signature', note: `You can ${actText(role)} as ${role.role}` }
            : openLine(role, yours === undefined ? undefined : visitor.person),
      ),
    ]),
  ];
}

function givenLine(
  { person, how, time, source = 'GitLab or GitHub' }: GivenApproval,
  { role, lifts }: RoleState,
): SignatureLine {
  const when = time === undefined ? undefined : html`, ${timePart(time)}`;
  // Nobody signed an approval that was imported from GitLab or GitHub, so it does not get the style of a signature (`pen`).
  return how === 'forge'
    ? {
        kind: 'done',
        name: person,
        note: html`Approved as ${role} in ${source}${when}. Imported: it covers that request, not these objects`,
      }
    : {
        kind: 'pen',
        name: person,
        note: html`${lifts ? `Signed to lift ${liftsText(lifts)}` : 'Approved'} as ${role} by ${how}${when}`,
      };
}

/** Names as `a, b or c`. With more than `most` names, the last ones become `3 others`. */
export const anyOf = (names: readonly string[], most: number): Part =>
  listed(
    names.length > most ? [...names.slice(0, most - 1), `${names.length - most + 1} others`] : names,
    'or',
  );

function openLine(state: RoleState, but: string | undefined): SignatureLine {
  const { role, able, lifts } = state;
  const others = able.filter((name) => name !== but);
  const wanted = lifts ? `Needed as ${role} to ${actText(state)}` : `Needed as ${role}`;
  const note = others.length === 0 ? wanted : html`${anyOf(others, 4)} can ${actText(state)} as ${role}`;
  return { kind: 'open', name: lifts ? 'No exception' : 'Not signed', note };
}
