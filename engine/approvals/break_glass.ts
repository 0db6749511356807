// SPDX-License-Identifier: Apache-2.0
// Break-glass is the emergency override: people on call sign a statement, and denials in one environment become warnings for a few hours. A
// statement can name the users that it holds for.
import { hash } from 'node:crypto';
import type { Change } from '../evaluate/change.ts';
import { denies, type Finding } from '../evaluate/decide/finding.ts';
import { REJECTED_RULE } from './rejection.ts';

/** A break-glass that enough people have signed, as plain values. */
export interface BreakGlass {
  /** The id of the statement that completed the quorum. */
  readonly id: string;
  readonly environment: string;
  readonly incident: string;
  readonly people: readonly string[];
  /** The only users that it holds for, sorted. Absent: everybody. */
  readonly users?: readonly string[];
  /** RFC 3339 in UTC. The break-glass is valid from `from` until just before `until`. */
  readonly from: string;
  readonly until: string;
}

/** The subject of a break-glass statement: SHA-256 of the environment's name as one line. */
export const environmentDigest = (environment: string): string => hash('sha256', `${environment}\n`, 'hex');

/**
 * The break-glass that is in force in this environment at this time. If there are several, one for everybody comes first, and then the one
 * that ends last. Without `change`, only one for everybody counts.
 */
export function activeBreakGlass(
  all: readonly BreakGlass[],
  {
    environment,
    time,
    change,
  }: { readonly environment: string; readonly time: Date; readonly change?: Requested },
): BreakGlass | undefined {
  const at = time.getTime();
  const [found] = all
    .filter(
      (one) => one.environment === environment && at >= Date.parse(one.from) && at < Date.parse(one.until),
    )
    .filter(({ users }) => users === undefined || isFor(users, change ?? {}))
    .sort(
      (a, b) =>
        Number(namesUsers([a])) - Number(namesUsers([b])) ||
        Date.parse(b.until) - Date.parse(a.until) ||
        (a.id < b.id ? -1 : 1),
    );
  return found;
}

/** The parts of a change that say who requests it. */
type Requested = Partial<Pick<Change, 'operation' | 'requester' | 'asked' | 'delivery'>>;

/**
 * Whether a named user has made a change. An admission takes the user from the API server, and a check from its verified requester. A
 * controller of Kubernetes counts too when it creates an object from a stored owner, so that a fix gets its pods.
 */
function isFor(users: readonly string[], { operation, requester, asked, delivery }: Requested): boolean {
  if (operation === 'CREATE' && delivery?.actor?.class === 'controller' && !delivery.findings.some(denies))
    return true;
  const name =
    requester?.username ?? (asked?.requester?.trust === 'verified' ? asked.requester.id : undefined);
  return name !== undefined && users.includes(name);
}

/** Whether any of these statements names its users. A check must then find out who requests it. */
export const namesUsers = (all: readonly BreakGlass[] = []): boolean =>
  all.some(({ users }) => users !== undefined);

/** The users of a break-glass, to append to its description. Empty if it holds for everybody. */
export const onlyForText = ({ users }: Pick<BreakGlass, 'users'>): string =>
  users === undefined ? '' : `, only for ${users.map((user) => JSON.stringify(user)).join(', ')}`;

/** Rules about the environment of an object. Break-glass never lifts them, because it is valid in one environment only. */
const ENVIRONMENT_RULES = /^environment\./;

/**
 * Turns every denial into a warning that names the break-glass statement in the field `waiver`. These findings still block:
 * - denials about objects of another environment
 * - errors, because nobody can take responsibility for something that was not evaluated
 * - rejections, because only their signer may lift them
 */
export const applyBreakGlass = (findings: readonly Finding[], { id }: BreakGlass): readonly Finding[] =>
  findings.map((finding) =>
    finding.result === 'fail' && !ENVIRONMENT_RULES.test(finding.rule) && finding.rule !== REJECTED_RULE
      ? { ...finding, result: 'warn', waiver: id }
      : finding,
  );
