// SPDX-License-Identifier: Apache-2.0
// Decides whether `onCall` allows a request that no record approves. People on call may stop any workload, but start only approved ones.
import { at } from '../../../base/json/fields.ts';
import type { OnCall, OnCallAct } from '../../config/on_call.ts';
import { kindName } from '../actor/index.ts';
import type { ApprovedSet } from '../bundle/set.ts';
import { type DeliveryFinding, denied, differenceFindings, isDenial, passed } from '../findings.ts';
import { validityOf } from '../timeline/validity.ts';
import type { DeliveryContext, DeliveryVerdict } from '../verdict.ts';
import { actOf, cronJobOf, isStopping, ROLLOUT } from './acts.ts';
import { debugFaults } from './debug.ts';
import { differencesFromCronJob } from './job.ts';

/** A record has no messages, so the rule of the finding names the act. */
const ACT_RULE = /^delivery\.on-call\.(.+)$/;

/** The act that `onCall` allowed, from the findings of a record. Undefined for every other record. */
export const recordedAct = (findings: readonly { readonly rule: string }[]): string | undefined =>
  findings.map(({ rule }) => ACT_RULE.exec(rule)?.[1]).find((act) => act !== undefined);

const entriesFor = (act: OnCallAct, { onCall }: DeliveryContext): readonly OnCall[] =>
  onCall.filter(({ may }) => may.includes(act));

/** Whether a person on call pauses an Argo Rollout. Anybody may do that, but for such a person it is an act like the others. */
export const isRolloutPause = (context: DeliveryContext): boolean =>
  kindName(context.request.group, context.request.kind) === ROLLOUT &&
  at(context.request.object?.value, 'spec', 'paused') === true &&
  entriesFor('pause', context).length > 0 &&
  actOf(context) === 'pause';

/**
 * Allows a denied request if it is an act that its requester may do. Any other denial of an act then names `onCall`.
 * @param verdict the result of comparing the request with the approved sets
 */
export function withOnCall(verdict: DeliveryVerdict, context: DeliveryContext): DeliveryVerdict {
  const first = verdict.findings.find(isDenial);
  const act = first !== undefined || isRolloutPause(context) ? actOf(context) : undefined;
  if (act === undefined) return verdict;
  const entries = entriesFor(act, context);
  if (entries.length === 0)
    return {
      ...verdict,
      findings: verdict.findings.map((one) => (one === first ? withHint(one, act) : one)),
    };
  const faults = faultsOf(act, entries, context);
  if (faults.length > 0) return { ...verdict, findings: faults };
  const message = `onCall allows ${act} for ${JSON.stringify(context.request.user.username)}`;
  return { findings: [passed(`on-call.${act}`, message)], isOnCall: true };
}

function withHint(denial: DeliveryFinding, act: OnCallAct): DeliveryFinding {
  const hint = `people on call may do this: list the user under "onCall" with may: [${act}]`;
  return { ...denial, remedy: denial.remedy === undefined ? hint : `${denial.remedy}; ${hint}` };
}

/** The denials of an act that the requester may do in general. Empty if this request is allowed. */
function faultsOf(
  act: OnCallAct,
  entries: readonly OnCall[],
  context: DeliveryContext,
): readonly DeliveryFinding[] {
  const { request } = context;
  switch (act) {
    case 'scale':
    case 'pause': {
      // Otherwise a leftover or revoked workload, or the ReplicaSet of an earlier version, could be made to run.
      const id = cronJobOf(request) ?? request.id;
      return isStopping(act, request) || setsInForce(id, context).length > 0 ? [] : [notApproved(act, id)];
    }
    case 'run-job':
      return jobFaults(context);
    case 'label-pod':
      return [];
    case 'debug':
      return debugFaults(
        request,
        entries.flatMap(({ debugImages = [] }) => debugImages),
      );
  }
}

const setsInForce = (id: string, { situation }: DeliveryContext): readonly ApprovedSet[] =>
  situation.catalogue
    .listing(id)
    .filter(
      (set) =>
        set.objects.has(id) && validityOf(set, id, situation, { mayRollBack: false }).is === 'in-force',
    );

const notApproved = (act: OnCallAct, id: string): DeliveryFinding =>
  denied('on-call', {
    message: `onCall allows ${act} to start only approved workloads, and no set in force has ${id}`,
    remedy: 'have the workload approved',
  });

/** A Job may be created from an approved CronJob, and deleted again. It must not take the name of an approved Job. */
function jobFaults(context: DeliveryContext): readonly DeliveryFinding[] {
  const { request, situation } = context;
  const { object } = request;
  if (situation.catalogue.listing(request.id).some(({ objects }) => objects.has(request.id)))
    return [
      denied('on-call', {
        message: `onCall does not allow run-job for ${request.id}, which a set lists`,
        remedy: 'choose another name',
      }),
    ];
  if (object === undefined) return [];
  const id = cronJobOf(request) ?? request.id;
  const [nearest] = setsInForce(id, context)
    .map((set) => ({ set, differences: differencesFromCronJob(object, { set, id }, context) }))
    .sort((a, b) => a.differences.length - b.differences.length);
  if (nearest === undefined) return [notApproved('run-job', id)];
  if (nearest.differences.length === 0) return [];
  return [
    denied('on-call', {
      message: `onCall allows run-job only with the approved template of ${id}`,
      remedy: 'use kubectl create job --from, and restore the CronJob first if it has drifted',
    }),
    ...differenceFindings('content', nearest.set, nearest.differences),
  ];
}
