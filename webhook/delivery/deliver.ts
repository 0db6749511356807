// SPDX-License-Identifier: Apache-2.0
// Chooses how one admission is checked against the approved sets:
// - A sync of Argo CD, or the promotion of an Argo Rollout, starts a deployment without containing its objects. Its check is called a gate,
//   and uses the sets of the environment that it deploys to (the target).
// - Any other write in a protected environment must match an approved set, or be a controller's own work (admit.ts).
// - An object without a namespace that an approved set names is checked in the protected `clusterScoped` environment, or else in that
//   of the set.
// - A request in an unprotected environment is checked only against its freezes (freezes.ts), and may get a warning.

import { isProtected } from '../../engine/config/delivery.ts';
import type { Environment } from '../../engine/config/project.ts';
import type { WriteRequest } from '../../engine/delivery/actor/index.ts';
import { passed, uncheckedWarning } from '../../engine/delivery/findings.ts';
import { type Gate, gateOf } from '../../engine/delivery/gitops/index.ts';
import { hasFreezes } from '../../engine/delivery/guarded.ts';
import { liveSets } from '../../engine/delivery/live.ts';
import { isRolloutPause } from '../../engine/delivery/on_call/index.ts';
import type { Delivery } from '../../engine/delivery/outcome.ts';
import type { Placement } from '../../engine/index.ts';
import type { DeliveryCheck } from '../admission/handler.ts';
import type { ParsedReview } from '../admission/review.ts';
import { checkProtectedWrite, deliveryInputFor, finalFindings, type WriteCheckContext } from './admit.ts';
import { checkFreezes, checkUnderFreezes } from './freezes.ts';
import { environmentOfNamed, environmentOfRequest } from './protection.ts';
import { type KindOf, writeRequestOf } from './request.ts';

export interface DeliveryCheckContext extends WriteCheckContext {
  readonly kindOf: KindOf;
  /** Finds the environment of a namespace from its labels or from a list in the cluster. */
  readonly place: (namespace: string | undefined) => Promise<Placement | undefined>;
}

/** The warning for an environment that has `approvals` but no `require`, so that admissions do not check the approvals. */
export function uncheckedApprovalsWarning(environment: Environment | undefined): DeliveryCheck | undefined {
  const warning = environment && uncheckedWarning(environment);
  return warning && { delivery: { findings: [warning] } };
}

/** Checks an admission in an environment that requires no record. Resolves with undefined if there is nothing to say. */
export async function checkUnprotected(
  review: ParsedReview,
  environment: Environment | undefined,
  { kindOf, freezing }: Pick<DeliveryCheckContext, 'kindOf' | 'freezing'>,
): Promise<DeliveryCheck | undefined> {
  const frozen =
    environment !== undefined && hasFreezes(environment)
      ? await checkFreezes(writeRequestOf(review, kindOf), environment, freezing)
      : undefined;
  return frozen ?? uncheckedApprovalsWarning(environment);
}

/** Checks one admission. `environment` is that of the request's own namespace. Resolves with undefined if there is nothing to check. */
export async function checkAdmissionDelivery(
  review: ParsedReview,
  environment: Environment | undefined,
  context: DeliveryCheckContext,
): Promise<DeliveryCheck | undefined> {
  const single = review.namespace === undefined ? writeRequestOf(review, context.kindOf) : undefined;
  const naming = single && environmentOfNamed(single.id, context.protection);
  if (single !== undefined && naming !== undefined) {
    const checked = await checkProtectedWrite(single, naming, context);
    return { ...checked, delivery: { ...checked.delivery, placement: { environment: naming.name } } };
  }
  const isInProtected = environment !== undefined && isProtected(environment);
  if (!isInProtected && review.group !== 'argoproj.io') return checkUnprotected(review, environment, context);
  const request = writeRequestOf(review, context.kindOf);
  const ordinary = async (): Promise<DeliveryCheck | undefined> =>
    isInProtected
      ? checkProtectedWrite(request, environment, context)
      : checkUnprotected(review, environment, context);
  const gate = gateOf(request, context.protection.found.project);
  if (gate === undefined) return ordinary();
  if (isInProtected && isRolloutPause(deliveryInputFor(request, environment, context))) return ordinary();
  const target = environmentOfRequest(
    gate.namespace,
    await context.place(gate.namespace),
    context.protection,
  );
  // An unprotected target needs no gate. An Application outside every environment is allowed, and anything else is an ordinary write.
  if (target === undefined || !isProtected(target))
    return environment === undefined && request.kind === 'Application' ? { delivery: OPEN_GATE } : ordinary();
  const { delivery: gated } = await checkUnderFreezes(request, target, context.freezing, async (one) => ({
    delivery: evaluateGate(gate, { request, target: one }, context),
  }));
  // `isComplete` means that the request changes only fields that the gate checks. The target environment then decides alone (`placement`),
  // so that a break-glass signed for the target counts. The same holds for an object outside every environment, as an Application usually
  // is. The target's policies apply only if both the gate and the target ask for them.
  if (gate.isComplete || environment === undefined) {
    const hasRules = gate.needsRules && target.require?.includes('policy') === true;
    return {
      delivery: { ...gated, placement: { environment: target.name }, ...(!hasRules && { skipsRules: true }) },
    };
  }
  // The request is a gate and an ordinary write at once, so both checks must pass.
  const delivered = await ordinary();
  const findings = [...gated.findings, ...(delivered?.delivery.findings ?? [])];
  return { ...delivered, delivery: { ...gated, ...delivered?.delivery, findings } };
}

/** The result for a sync into an unprotected namespace. The webhook also gets the syncs of Applications that belong to no environment. */
const OPEN_GATE: Delivery = {
  findings: [passed('unprotected', 'the destination requires no record')],
  placement: {},
  skipsRules: true,
};

function evaluateGate(
  gate: Gate,
  { request, target }: { readonly request: WriteRequest; readonly target: Environment },
  context: DeliveryCheckContext,
): Delivery {
  const input = deliveryInputFor(request, target, context);
  // `liveSets` gives the approved sets that may be applied now. The gate passes if one of them covers the deployment, and `approval` then
  // names that set's record.
  const { findings, approval } = gate.evaluate(liveSets(input));
  return { findings: finalFindings(findings, input, context), ...(approval && { approval }) };
}
