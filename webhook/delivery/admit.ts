// SPDX-License-Identifier: Apache-2.0
// Checks one write in a protected environment, where every change requires an approved record. A write is allowed in two cases:
// 1. It is derived: a controller makes it as a result of another object, as a ReplicaSet creates a Pod.
// 2. The object matches an approved set. The set "starts" (comes into force) when such an object is read back. This is recorded in the
//    environment's timeline, the history of its sets, which replicas share through the ledger.
import { setTimeout as sleep } from 'node:timers/promises';
import { waitAtMost } from '../../base/async.ts';
import type { Environment } from '../../engine/config/project.ts';
import { serverFor } from '../../engine/config/server.ts';
import { actorOf, recordedActor, type WriteRequest } from '../../engine/delivery/actor/index.ts';
import { checkDelivery, deliveryContextOf } from '../../engine/delivery/check.ts';
import type { Definitions } from '../../engine/delivery/compare/index.ts';
import { asEnforced, type DeliveryFinding, isDenial, withNextSteps } from '../../engine/delivery/findings.ts';
import { isReleaseSecret } from '../../engine/delivery/helm.ts';
import { effectsOf, previousOf } from '../../engine/delivery/timeline/effects.ts';
import { GONE } from '../../engine/delivery/timeline/events.ts';
import { hasStartingRival } from '../../engine/delivery/timeline/starts.ts';
import type { DeliveryContext, DeliveryVerdict } from '../../engine/delivery/verdict.ts';
import type { DeliveryCheck } from '../admission/handler.ts';
import type { Derivation, Derivations } from '../admission/owners/index.ts';
import { WebhookError } from '../error.ts';
import { checkUnderFreezes, type FreezeContext } from './freezes.ts';
import { noteWrite } from './notes.ts';
import type { ProtectionSettings } from './protection.ts';
import type { Timekeeper } from './timekeeper.ts';

/** `timekeeper` holds the timelines, `derivation` checks case 1, and `definitions` has the cluster's CustomResourceDefinitions. */
export interface WriteCheckContext {
  readonly protection: ProtectionSettings;
  readonly timekeeper: Timekeeper;
  readonly derivation: Pick<Derivations, 'evaluate'>;
  readonly definitions: Definitions | undefined;
  readonly freezing: FreezeContext;
  /** Reads the events that other replicas have added to the ledger. */
  readonly catchUp: () => Promise<void>;
  /** Says, for a denial, how long ago the record sources were read. */
  readonly sourcesAge: () => string;
}

/** The longest wait for the events of other replicas, before a denial that they could lift. */
const CATCH_UP_MS = 1_000;
/** The longest wait until an object that was just admitted for another set is read back. */
const READ_BACK_MS = 500;
const PAUSE_MS = 20;

/** Collects the input of the engine's delivery check, with the approved sets and the timeline as they are now. */
export const deliveryInputFor = (
  request: WriteRequest,
  environment: Environment,
  context: WriteCheckContext,
): DeliveryContext =>
  deliveryContextOf(request, context.timekeeper.situationOf(environment, context.protection), {
    project: context.protection.found.project,
    definitions: context.definitions,
  });

/** Adds to findings what the requester can do next. Denials become warnings or skips if the environment does not enforce records yet. */
export const finalFindings = (
  findings: readonly DeliveryFinding[],
  { situation }: DeliveryContext,
  context: WriteCheckContext,
) =>
  asEnforced(
    withNextSteps(
      findings,
      situation.environment,
      context.sourcesAge,
      serverFor(context.protection.found.project, situation.environment) !== undefined,
    ),
    situation.environment,
    situation.now,
  );

/**
 * Checks one write: first as derived (case 1), and then against the approved sets (case 2). `derived` is undefined if case 1 cannot apply.
 * The write passes if no finding in the result's `delivery` is a denial. `skipsRules` tells the caller not to evaluate the policies.
 * `approval` names the record that approves the object, and `previous` that of the set which this write replaces or rolls back to. The
 * caller runs `onAllowed` if the whole admission is allowed.
 */
export const checkProtectedWrite = (
  request: WriteRequest,
  environment: Environment,
  context: WriteCheckContext,
): Promise<DeliveryCheck> =>
  checkUnderFreezes(request, environment, context.freezing, (one) => checkWriteIn(request, one, context));

async function checkWriteIn(
  request: WriteRequest,
  environment: Environment,
  context: WriteCheckContext,
): Promise<DeliveryCheck> {
  const { project } = context.protection.found;
  // Policies apply only if the environment requires them. They also skip Helm's release Secret, which is in no manifest: a rule such as
  // "each object has an owner" would stop Helm.
  const hasRules = environment.require?.includes('policy') && !isReleaseSecret(request);
  const base = hasRules ? {} : ({ skipsRules: true } as const);
  const derived =
    request.operation === 'CONNECT'
      ? undefined
      : await context.derivation.evaluate(request, {
          ...{ project, environment },
          situation: context.timekeeper.situationOf(environment, context.protection),
        });
  const asDerived = (derivation: Derivation): DeliveryCheck => {
    const input = deliveryInputFor(request, environment, context);
    return {
      delivery: {
        ...base,
        findings: finalFindings(derivation.findings, input, context),
        actor: actorFor(derivation, input, context),
      },
      isDerived: true,
      onAllowed: async () => {
        const verdict = {
          findings: derivation.findings,
          ...(request.operation === 'DELETE' && { seen: GONE }),
        };
        noteWrite(verdict, input, context.timekeeper, derivation.class === 'operator');
      },
    };
  };
  if (derived !== undefined && !derived.findings.some(isDenial)) return asDerived(derived);
  const { input, verdict } = await compareWithSets(request, environment, context);
  // A write that failed as derived may still match an approved set. If it does not, the reason why it is not derived helps most.
  if (derived !== undefined && verdict.findings.some(isDenial)) return asDerived(derived);
  const previous = verdict.match && previousOf(verdict.match, input.situation);
  return {
    delivery: {
      // No pipeline has checked an act of a person on call, so the rules evaluate it even if the environment requires only a record.
      ...(verdict.isOnCall ? {} : base),
      findings: finalFindings(verdict.findings, input, context),
      ...(verdict.match && { approval: verdict.match.set.record }),
      ...(previous && { previous }),
    },
    onAllowed: () => updateTimeline(verdict, input, context),
  };
}

/** The requester of a derived write, as the record names it. */
function actorFor(
  { class: kind, owner }: Derivation,
  { request, situation }: DeliveryContext,
  { protection }: WriteCheckContext,
) {
  const object = (request.object ?? request.old)?.value;
  const actor = actorOf(
    { user: request.user, ...(object && { object }) },
    protection.found.project,
    situation.environment.name,
  );
  return { ...recordedActor(actor), class: kind, ...(owner && { owner }) };
}

/**
 * Compares the write with the approved sets. It compares again if another set may just have started: one whose object is about to be read
 * back, or one that another replica has recorded.
 */
async function compareWithSets(request: WriteRequest, environment: Environment, context: WriteCheckContext) {
  const compare = () => {
    const input = deliveryInputFor(request, environment, context);
    return { input, verdict: checkDelivery(input) };
  };
  const first = compare();
  const isOvertaking = (): boolean =>
    hasStartingRival(
      request.id,
      first.verdict,
      context.timekeeper.situationOf(environment, context.protection),
    );
  if (first.verdict.mayBeStale !== true && !isOvertaking()) return first;
  for (let waitedMs = 0; waitedMs < READ_BACK_MS && isOvertaking(); waitedMs += PAUSE_MS)
    await sleep(PAUSE_MS);
  await waitAtMost(context.catchUp(), CATCH_UP_MS);
  return compare();
}

/**
 * Updates the timeline after an allowed request. `effectsOf` gives the events that must be recorded before the response, such as the start
 * of a set. Another request may have started a set meanwhile, so the check is repeated before they are recorded.
 */
async function updateTimeline(
  verdict: DeliveryVerdict,
  input: DeliveryContext,
  context: WriteCheckContext,
): Promise<void> {
  const { request, situation } = input;
  if (effectsOf(verdict, input, context.timekeeper.readsCluster).length > 0)
    await context.timekeeper.commit(situation.environment, () => {
      const latest = deliveryInputFor(request, situation.environment, context);
      const again = checkDelivery(latest);
      if (finalFindings(again.findings, latest, context).some(isDenial)) throw overtaken();
      return effectsOf(again, latest, context.timekeeper.readsCluster);
    });
  noteWrite(verdict, deliveryInputFor(request, situation.environment, context), context.timekeeper, false);
}

const overtaken = (): WebhookError =>
  new WebhookError('SET_OVERTAKEN', 'another set came into force while this request was checked', {
    hint: 'apply the object again; the answer then says whether its set still counts',
  });
