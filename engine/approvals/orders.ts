// SPDX-License-Identifier: Apache-2.0
// Turns verified rollbacks and reinstatements into orders for the webhook. A rollback allows the return to an earlier approved set. A
// reinstatement brings approved sets into force in a rebuilt cluster, and needs a quorum. The webhook checks an order's times at each
// admission.

import { type ApprovalRule, DEFAULT_REINSTATE_QUORUM, type Person } from '../config/people.ts';
import type { Liftable } from '../config/process.ts';
import { type Environment, startSeconds } from '../config/project.ts';
import type { Order } from '../delivery/bundle/set.ts';
import { assignRoles } from './roles.ts';
import { type AnySignedStatement, revocationTimes, type SignedOf } from './signed.ts';
import { isSignerAmong, type Signer, underOneName } from './signers.ts';

type Reinstatement = SignedOf<'reinstatement'>;

export interface OrderContext {
  readonly environment: Environment;
  readonly people: readonly Person[];
}

/** The longest time that a reinstatement may last. */
export const REINSTATE_MOST_MS = 7 * 86_400_000;

/** The orders among the verified statements of one environment, oldest first. Expired orders are included. */
export const ordersIn = (signed: readonly AnySignedStatement[], context: OrderContext): readonly Order[] =>
  [...rollbacksIn(signed, context), ...reinstatementsIn(signed, context)].sort(
    (a, b) => Date.parse(a.time) - Date.parse(b.time) || (a.id < b.id ? -1 : 1),
  );

function rollbacksIn(signed: readonly AnySignedStatement[], { environment }: OrderContext): readonly Order[] {
  const revokedAt = revocationTimes(signed);
  return signed.flatMap((one): Order[] => {
    if (one.kind !== 'rollback' || revokedAt(one) !== undefined) return [];
    const { id, person, statement } = one;
    const { time } = statement.predicate;
    // A rollback lasts at most as long as an allow may wait to be applied in this environment.
    const until = new Date(endOf(one, startSeconds(environment) * 1000)).toISOString();
    const set = statement.subject[0]?.digest.sha256 ?? '';
    return [{ kind: 'rollback', id, environment: environment.name, time, set, until, person }];
  });
}

/** The end of a statement in milliseconds. A signer cannot exceed the limit by stating a later end. */
const endOf = ({ statement: { predicate } }: Reinstatement | SignedOf<'rollback'>, mostMs: number): number =>
  Math.min(Date.parse(predicate.until), Date.parse(predicate.time) + mostMs);

/** The rules for who must sign a reinstatement: the environment's `reinstate`, or else its approval rules. Without any, nobody can sign. */
export function reinstateRules({
  reinstate,
  approvals: all = [],
  promotion,
  freezes = [],
}: Environment): readonly ApprovalRule[] {
  if (reinstate !== undefined)
    return [{ role: 'reinstate', count: reinstate.quorum ?? DEFAULT_REINSTATE_QUORUM, from: reinstate.from }];
  // A reinstated set starts in a freeze and without a promotion, so a role that lifts each of them must sign too.
  const passed: readonly Liftable[] = [
    ...(promotion ? ['promotion' as const] : []),
    ...(freezes.length > 0 ? ['freezes' as const] : []),
  ];
  const lifters = passed.map((what) => all.find(({ lifts }) => lifts?.includes(what)));
  if (lifters.includes(undefined)) return [];
  const approvals = all.filter((rule) => rule.lifts === undefined || lifters.includes(rule));
  if (approvals.length > 1) return approvals;
  // A rule of one approval involves two people: requester and approver. A reinstatement has no requester, so it needs two signers.
  return approvals.map((rule) => ({ ...rule, count: Math.max(rule.count, DEFAULT_REINSTATE_QUORUM) }));
}

/** The rules that these signers do not satisfy, each with the number of signatures that it still needs. Each person counts once. */
export function missingSignatures(
  signers: readonly Signer[],
  { environment, people }: OrderContext,
): ApprovalRule[] {
  const rules = reinstateRules(environment);
  const eligible = underOneName(signers).flatMap((signer) =>
    rules
      .filter(({ from }) => isSignerAmong(signer, people, from))
      .map(({ role }) => ({ person: signer.person, role })),
  );
  const chosen = assignRoles(eligible, rules);
  return rules
    .map((rule) => ({ ...rule, count: rule.count - chosen.filter(({ role }) => role === rule.role).length }))
    .filter(({ count }) => count > 0);
}

const setsOf = ({ statement }: Reinstatement): readonly string[] =>
  [...new Set(statement.subject.map(({ digest }) => digest.sha256))].sort();

const contentOf = (one: Reinstatement): string => [one.statement.predicate.clusterUid, ...setsOf(one)].join();

/**
 * The reinstatements that count towards one quorum with the reinstatement `last`: they name the same sets and cluster, and are valid when
 * `last` is signed. Revoking one revokes all that were signed until then, so that spare signatures do not keep the order alive.
 */
export function signersOf(
  last: Reinstatement,
  signed: readonly AnySignedStatement[],
): readonly Reinstatement[] {
  const revokedAt = revocationTimes(signed);
  const content = contentOf(last);
  const alike = signed.flatMap((one) =>
    one.kind === 'reinstatement' && contentOf(one) === content ? [one] : [],
  );
  const revoked = Math.max(...alike.map((one) => revokedAt(one) ?? Number.NEGATIVE_INFINITY));
  const from = Date.parse(last.statement.predicate.time);
  return alike.filter((one) => {
    const time = Date.parse(one.statement.predicate.time);
    return (
      revokedAt(one) === undefined && time > revoked && time <= from && endOf(one, REINSTATE_MOST_MS) > from
    );
  });
}

/** Tries each reinstatement as the last signature of a quorum, and gives an order for each one that completes a quorum. */
function reinstatementsIn(signed: readonly AnySignedStatement[], context: OrderContext): readonly Order[] {
  const rules = reinstateRules(context.environment);
  const may = (signer: Signer): boolean =>
    rules.some(({ from }) => isSignerAmong(signer, context.people, from));
  const orders = signed.flatMap((last): Order[] => {
    if (last.kind !== 'reinstatement') return [];
    const together = signersOf(last, signed).filter(may);
    if (!together.includes(last)) return [];
    const lasting = (end: number): readonly Signer[] =>
      together.filter((one) => endOf(one, REINSTATE_MOST_MS) >= end);
    // The order lasts as long as enough signatures do.
    const end = together
      .map((one) => endOf(one, REINSTATE_MOST_MS))
      .sort((a, b) => b - a)
      .find((one) => missingSignatures(lasting(one), context).length === 0);
    if (end === undefined) return [];
    const { environment, clusterUid, time } = last.statement.predicate;
    const [until, people] = [
      new Date(end).toISOString(),
      [...new Set(lasting(end).map(({ person }) => person))].sort(),
    ];
    return [
      { kind: 'reinstate', id: last.id, environment, time, sets: setsOf(last), clusterUid, until, people },
    ];
  });
  // Two people who sign at the same moment sign the same bytes and so give the same id. Such an order is listed once.
  return [...new Map(orders.map((order) => [order.id, order])).values()];
}
