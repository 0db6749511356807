// SPDX-License-Identifier: Apache-2.0
// Applies freezes to admissions. In a protected environment, a freeze keeps sets from starting. In every environment, it denies the changes
// that would need a record. A break-glass lifts the denial, as it lifts any other.

import type { Environment } from '../../engine/config/project.ts';
import type { WriteRequest } from '../../engine/delivery/actor/index.ts';
import { passed } from '../../engine/delivery/findings.ts';
import { type FrozenContext, freezeDenial, goesOnInFreeze } from '../../engine/delivery/freeze.ts';
import { hasFreezes } from '../../engine/delivery/guarded.ts';
import { thawed } from '../../engine/delivery/timeline/frozen.ts';
import { freezesAt, nextFreeze } from '../../engine/process/freeze.ts';
import type { DeliveryCheck } from '../admission/handler.ts';

/** The server's side of a freeze. `now` is its clock. */
export interface FreezeContext extends Pick<FrozenContext, 'project' | 'stored' | 'account'> {
  readonly now: () => Date;
}

const isObjected = ({ delivery }: DeliveryCheck): boolean =>
  delivery.findings.some(({ result, wouldDeny }) => result === 'fail' || wouldDeny === true);

/**
 * Runs the check of a protected environment. If it objects during a freeze, it runs again as if there were none. The denial then names only
 * the freeze for an approved set, and that set starts as usual if a break-glass lets the request through.
 */
export async function checkUnderFreezes(
  request: WriteRequest,
  environment: Environment,
  context: FreezeContext,
  check: (environment: Environment) => Promise<DeliveryCheck>,
): Promise<DeliveryCheck> {
  if (!hasFreezes(environment)) return check(environment);
  const now = context.now();
  const denial = freezeDenial(environment, now);
  // A request that has passed before a freeze is not overtaken by it while its record is written.
  if (denial === undefined) return check(thawed(environment));
  const frozen = await check(environment);
  if (!isObjected(frozen)) return frozen;
  const open = await check(thawed(environment));
  if (isObjected(open) && (await goesOnInFreeze(request, { ...context, environment, now }))) return open;
  const findings = [denial, ...open.delivery.findings];
  return { ...open, delivery: { ...open.delivery, findings } };
}

/** Checks a request in an environment that has freezes and requires no record. Undefined leaves the request to the rules. */
export async function checkFreezes(
  request: WriteRequest,
  environment: Environment,
  context: FreezeContext,
): Promise<DeliveryCheck | undefined> {
  const now = context.now();
  const denial = freezeDenial(environment, now);
  const isStopped =
    denial !== undefined && !(await goesOnInFreeze(request, { ...context, environment, now }));
  // The API server sends deletions and Secrets only because of the freezes. Adding a freeze must not expose them to the rules.
  const skipsRules = request.operation === 'DELETE' || request.id.startsWith('/Secret/');
  if (!isStopped && !skipsRules) return undefined;
  const finding = isStopped ? denial : passed('unprotected', 'no freeze stops this request');
  return { delivery: { findings: [finding], ...(skipsRules && { skipsRules }) } };
}

const MARKS = ['"DELETE"', '"Secret"'].map((text) => Buffer.from(text));

/** Returns a quick test whether `checkFreezes` may have something to say about a body, so that all others need not be parsed for it. */
export function openFreezeFilter(environments: readonly Environment[]): (body: Buffer, now: Date) => boolean {
  const rules = environments.flatMap(({ freezes = [] }) => freezes);
  if (rules.length === 0) return () => false;
  let known = { fromMs: 0, untilMs: 0, isFrozen: false };
  return (body, now) => {
    const ms = now.getTime();
    if (ms < known.fromMs || ms >= known.untilMs) {
      const current = freezesAt(rules, now);
      const changes = [nextFreeze(rules, now)?.start, ...current.map(({ end }) => end)];
      const untilMs = changes.reduce(
        (least, time) => Math.min(least, Date.parse(time ?? '') || least),
        Infinity,
      );
      known = { fromMs: ms, untilMs, isFrozen: current.length > 0 };
    }
    return known.isFrozen || MARKS.some((mark) => body.includes(mark));
  };
}
