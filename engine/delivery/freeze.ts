// SPDX-License-Identifier: Apache-2.0
// Decides which requests a freeze stops where no approved set allows them: in an environment that requires or enforces no records. These
// are the requests that would otherwise need a record. timeline/frozen.ts decides about approved sets.
import { isProtected } from '../config/delivery.ts';
import type { Environment, Project } from '../config/project.ts';
import { componentOf, nodeOf } from '../controllers/index.ts';
import { usersOf } from '../controllers/users.ts';
import { freezeFinding } from '../process/findings.ts';
import { freezesAt } from '../process/freeze.ts';
import { processRulesOf } from '../process/state.ts';
import { derive, type StoredObjects } from './actor/derive/index.ts';
import type { WriteRequest } from './actor/request.ts';
import { catalogueOf } from './catalogue.ts';
import { checkDelivery, deliveryContextOf } from './check.ts';
import { type DeliveryFinding, isDenial } from './findings.ts';
import { gateOf } from './gitops/index.ts';
import { actOf, isStopping } from './on_call/acts.ts';
import { isNeverProtected, pluralOf } from './reach.ts';
import type { ServerAccount } from './reader.ts';
import { emptyTimeline } from './timeline/timeline.ts';

/** A frozen environment. `stored` reads the owners of objects, and `account` is the webhook's own. */
export interface FrozenContext {
  readonly project: Project;
  readonly environment: Environment;
  readonly now: Date;
  readonly stored: StoredObjects;
  readonly account?: ServerAccount | undefined;
}

const NO_SETS = catalogueOf([], [], new Map());

/** Whether a request goes on during a freeze although no record approves it. */
export async function goesOnInFreeze(request: WriteRequest, frozen: FrozenContext): Promise<boolean> {
  const { project, environment, now, stored, account } = frozen;
  // Kubernetes only acts on stored objects, which the freeze holds still. Its pods are not compared with their templates, because an
  // environment without records declares no `mutations`: a pod with an injected sidecar must come back too.
  if ((componentOf(request.user.username) ?? nodeOf(request.user)) !== undefined) return true;
  // Leases and events need no record, but a webhook configuration that somebody else manages may send them.
  const resource = { group: request.group, resource: pluralOf(request.kind) };
  if (request.namespace !== undefined && isNeverProtected(resource)) return true;
  // Such a request tells Argo to go on with stored objects, or to make writes that the freeze stops one by one.
  if (gateOf(request, project)?.isComplete === true) return true;
  const situation = { environment, now, account, catalogue: NO_SETS, timeline: emptyTimeline() };
  const context = deliveryContextOf(request, situation, { project });
  if (!checkDelivery(context).findings.some(isDenial)) return true;
  const act = actOf(context);
  if (act !== undefined && context.onCall.some(({ may }) => may.includes(act))) {
    // The ReplicaSet of an earlier version must not be made to run.
    if (act === 'scale') return request.kind !== 'ReplicaSet' || isStopping(act, request);
    if (act === 'pause') return true;
    if (act === 'run-job') return isRunOfCronJob(request, frozen);
  }
  const derived = await derive(request, { project, environment }, stored);
  return derived !== undefined && !derived.findings.some(isDenial);
}

/** Whether the controller of CronJobs could have made this Job from its stored CronJob. */
async function isRunOfCronJob(request: WriteRequest, frozen: FrozenContext): Promise<boolean> {
  const [username = ''] = usersOf('cronjob-controller');
  const derived = await derive(
    { ...request, user: { ...request.user, username } },
    { project: {}, environment: frozen.environment },
    frozen.stored,
  );
  return derived !== undefined && !derived.findings.some(isDenial);
}

/** The denial of a change, if the environment is frozen. Only a record carries a role's lift to the webhook, so others name no role. */
export function freezeDenial(environment: Environment, now: Date): DeliveryFinding | undefined {
  const freezes = freezesAt(environment.freezes, now);
  const rules = freezes.length === 0 ? undefined : processRulesOf(environment);
  return rules && freezeFinding(freezes, isProtected(environment) ? rules : { ...rules, lifters: [] }, now);
}
