// SPDX-License-Identifier: Apache-2.0
// The entry to the check of derived writes. A protected environment admits only approved objects, but nobody approves the objects that
// controllers and operators create, such as Pods.
import type { ProjectDelivery } from '../../../config/delivery.ts';
import type { Environment } from '../../../config/project.ts';
import type { Situation } from '../../situation.ts';
import { deliverersOf, derivedOf } from '../declared.ts';
import type { WriteRequest } from '../request.ts';
import { controllerOutcome } from './controllers.ts';
import { hookOutcome } from './hooks.ts';
import { operatorOutcome } from './operators.ts';
import { type Derivation, isPassed, type StoredObjects } from './result.ts';

export interface DerivationSettings {
  readonly project: ProjectDelivery;
  readonly environment: Pick<Environment, 'name' | 'mutations'>;
  /** The approved sets of the environment. Without them, no hook may write. */
  readonly situation?: Situation;
}

/**
 * Decides whether a write passes without a record, because Kubernetes, an operator that the Project lists under `derived`, or an approved
 * hook makes it from an object in the cluster (`stored`). It tries these three checks in order; each gives undefined for a write that is
 * not its case. Resolves with the first pass, or else a denial, or undefined if only the comparison with the approved sets applies.
 * The owner of an object need not have been approved, so that workloads from before the protection still get their pods replaced.
 */
export async function derive(
  request: WriteRequest,
  { project, environment, situation }: DerivationSettings,
  stored: StoredObjects,
): Promise<Derivation | undefined> {
  const context = { stored, mutations: environment.mutations === undefined ? [] : [environment.mutations] };
  const byController = await controllerOutcome(request, context);
  if (byController !== undefined && isPassed(byController)) return { class: 'controller', ...byController };
  const entries = derivedOf(request.user.username, project, environment.name);
  const byOperator = await operatorOutcome(request, entries, context);
  if (byOperator !== undefined && isPassed(byOperator)) return { class: 'operator', ...byOperator };
  const byHook = situation && (await hookOutcome(request, { ...context, project, situation }));
  if (byHook !== undefined && isPassed(byHook)) return { class: 'operator', ...byHook };
  if (byController !== undefined) return { class: 'controller', ...byController };
  // A program can be both. Argo CD, for example, updates its Applications and applies approved ones.
  const isDeliverer = deliverersOf(request.user, project, environment.name).length > 0;
  const refusal = byOperator ?? byHook;
  return refusal === undefined || isDeliverer ? undefined : { class: 'operator', ...refusal };
}
