// SPDX-License-Identifier: Apache-2.0
// The entry to the delivery check, which admits a write to a protected environment only if a signed record approves it. It collects the
// requester's permissions, and selects the check for the operation.

import type { ProjectDelivery } from '../config/delivery.ts';
import { deliverersOf, onCallOf } from './actor/index.ts';
import type { AdmittedObject, WriteRequest } from './actor/request.ts';
import { type Definitions, marksOf } from './compare/index.ts';
import { checkDelete } from './delete.ts';
import { passed } from './findings.ts';
import { gatedFields } from './gitops/index.ts';
import { checkReleaseSecret, isReleaseSecret, isRollingBack } from './helm.ts';
import { orHelmNamespace } from './namespace.ts';
import { withOnCall } from './on_call/index.ts';
import { isReaderBinding } from './reader.ts';
import { checkScale } from './scale.ts';
import type { Situation } from './situation.ts';
import type { DeliveryContext, DeliveryVerdict } from './verdict.ts';
import { checkWrite } from './write.ts';

/**
 * Builds the input of `checkDelivery`. `situation` has the environment's approved sets and their history. In the result:
 * - `mutations` are the allowed differences from an approved object: the labels that the requester's tools add (`marksOf`), the fields of
 *   Argo objects that have a check of their own (`gatedFields`), and those that the Project lists.
 * - `intent` says whether the requester may return to an older set: during its own `helm rollback`, or if the Project grants that right.
 */
export function deliveryContextOf(
  request: WriteRequest,
  situation: Situation,
  {
    project,
    definitions,
  }: { readonly project: ProjectDelivery; readonly definitions?: Definitions | undefined },
): DeliveryContext {
  const { environment } = situation;
  const deliverers = deliverersOf(request.user, project, environment.name);
  const stated = [environment, ...deliverers].flatMap(({ mutations }) => mutations ?? []);
  const isHelms = isRollingBack(request, situation);
  return {
    request,
    situation,
    project,
    deliverers,
    onCall: onCallOf(request.user, project, environment),
    definitions,
    mutations: [marksOf(deliverers.flatMap(({ tools }) => tools ?? [])), gatedFields(request), ...stated],
    intent: {
      mayRollBack: isHelms || deliverers.some(({ rollback }) => rollback === true),
      isRollingBack: isHelms,
    },
  };
}

/**
 * Checks that a request applies an approved object, or is an act of a person on call. It changes no state: `effectsOf` gives the events
 * that follow from an allow.
 */
export const checkDelivery = (context: DeliveryContext): DeliveryVerdict =>
  withOnCall(checkApproved(context), context);

function checkApproved(context: DeliveryContext): DeliveryVerdict {
  const { request } = context;
  if (request.operation === 'CONNECT')
    return { findings: [passed('connect', 'a connection changes no object, so only the rules evaluate it')] };
  // Helm stores its releases in Secrets that no manifest contains, so they have a check of their own.
  if (isReleaseSecret(request)) return checkReleaseSecret(context);
  if (request.operation === 'DELETE' || request.object === undefined) return checkDelete(context);
  const isReader = ({ value }: AdmittedObject): boolean =>
    isReaderBinding(request.id, value, context.situation.account);
  // A new one must not take the name of an approved RoleBinding, which no update could restore.
  const takesName = (): boolean =>
    request.old === undefined &&
    context.situation.catalogue
      .listing(request.id)
      .some((set) => set.refusal === undefined && set.objects.has(request.id));
  if (isReader(request.object) && isReader(request.old ?? request.object) && !takesName())
    return { findings: [passed('reader', 'this RoleBinding only lets the webhook read objects back')] };
  return request.subResource === 'scale'
    ? checkScale(request.object, context)
    : orHelmNamespace(checkWrite(request.object, context), context);
}
