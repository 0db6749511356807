// SPDX-License-Identifier: Apache-2.0
// Phrases about the summary of all environments that the web UI and `countersign status` share.
import { FREEZE_RULE, METRIC_RULE, SOAK_RULE } from '../../engine/process/rules.ts';
import { minuteText } from './process.ts';
import type { ApprovedChange, MissingApprovals, OpenException, WaitingChange } from './summary.ts';

const MOST_NAMES = 4;

/** Joins names as a sentence does, and counts those of a long list: `a, b, c or 9 others`. */
export function namesText(names: readonly string[], last: 'and' | 'or'): string {
  const shown =
    names.length > MOST_NAMES
      ? [...names.slice(0, MOST_NAMES - 1), `${names.length - MOST_NAMES + 1} others`]
      : names;
  return [shown.slice(0, -1).join(', '), ...shown.slice(-1)].filter((part) => part !== '').join(` ${last} `);
}

function roleText({ role, missing, people }: MissingApprovals): string {
  if (people.length < missing) return `${missing} more in the role ${role}, which too few people can give`;
  if (people.length === missing) return `${namesText(people, 'and')} (${role})`;
  return `${missing === 1 ? '' : `${missing} of `}${namesText(people, 'or')} (${role})`;
}

const AWAITED: Readonly<Record<string, string>> = {
  [SOAK_RULE]: 'its soak',
  [METRIC_RULE]: 'its metrics',
  [FREEZE_RULE]: 'the end of a freeze',
};

/** Everything that a change waits for, such as `bob or carol (security), and its soak`. */
export const needsText = ({ needs, waitsFor = [] }: WaitingChange): string =>
  [
    ...needs.map(roleText),
    ...(waitsFor.length === 0
      ? []
      : [
          namesText(
            waitsFor.map((rule) => AWAITED[rule] ?? rule),
            'and',
          ),
        ]),
  ].join(', and ') || 'approvals that cannot be counted now';

/** From when a change can pass, and who can let it pass earlier. Empty for a change that waits only for approvals. */
export const outlookText = ({ notBefore, lifters = [] }: WaitingChange): string =>
  [
    ...(notBefore === undefined ? [] : [`; not before ${minuteText(notBefore)}`]),
    ...(lifters.length === 0 ? [] : [`; a lift needs ${lifters.map(roleText).join(', or ')}`]),
  ].join('');

/** Whether a change waits for people. Any other waiting change has all its approvals. */
export const lacksApproval = ({ needs, waitsFor = [] }: WaitingChange): boolean =>
  needs.length > 0 || waitsFor.length === 0;

/** The people who approved a change; empty if the rules alone allowed it. */
export const approversText = ({ approvers }: ApprovedChange): string =>
  namesText(
    approvers.map(({ person, how }) => (how === 'forge' ? `${person} (imported)` : person)),
    'and',
  );

export const rulesText = ({ rules }: OpenException): string => rules.join(', ') || 'every rule';

export const renewalsText = (renewals: number): string =>
  ['never', 'once', 'twice'][renewals] ?? `${renewals} times`;

/** A count with its noun and the fitting form of a verb, such as `2 changes wait`. */
export const counted = (count: number, one: string, several: string): string =>
  `${count.toLocaleString('en-US')} ${count === 1 ? one : several}`;
