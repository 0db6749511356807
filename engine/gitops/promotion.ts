// SPDX-License-Identifier: Apache-2.0
// Judges the commands of `kubectl argo rollouts`. A promotion requires that the Rollout is still the approved one.
import { at, isRecord, type Members } from '../../attest/members.ts';
import { parseJson } from '../../attest/parse.ts';
import type { AdmittedObject, WriteRequest } from '../actor/request.ts';
import type { ProjectDelivery } from '../context/delivery.ts';
import type { JsonObject } from '../manifest/index.ts';
import { exactText, parseExact } from '../record/canonical.ts';
import { changesOnly, type Gate, type GateResult, type Live, resultsOf } from './gate.ts';
import { isPromotion, rolloutControllers } from './rollout.ts';

/** The fields of a Rollout that pause, resume and restart it. */
export const ROLLOUT_FIELDS = ['/spec/paused', '/spec/restartAt'];

/** The members of `spec` that change while a Rollout runs, without changing what a promotion releases. */
const OPERATED = ['paused', 'restartAt', 'replicas'];

const { pass, deny } = resultsOf('delivery.promotion');

/** The gate of an update of a Rollout. Undefined if the update is no promotion and changes the Rollout itself. */
export function promotionGate(request: WriteRequest, project: ProjectDelivery): Gate | undefined {
  const { object, old, subResource, namespace, user, id } = request;
  if (object === undefined || old === undefined || (subResource ?? 'status') !== 'status') return undefined;
  const isStatus = subResource === 'status';
  const isComplete = isStatus || changesOnly(request, ROLLOUT_FIELDS);
  const gate = (needsRules: boolean, judge: Gate['judge']): Gate => ({
    ...(namespace === undefined ? {} : { namespace }),
    isComplete,
    needsRules,
    judge,
  });
  if (isStatus && rolloutControllers(project).includes(user.username))
    return gate(false, () => pass('the Rollouts controller writes the status'));
  if (isPromotion(old.value, object.value)) return gate(true, (live) => judgePromotion(object, id, live));
  if (!isComplete) return undefined;
  return gate(!isStatus, () => pass('aborting, retrying, pausing or restarting a Rollout needs no record'));
}

function judgePromotion(rollout: AdmittedObject, id: string, live: Live): GateResult {
  const approved = live.sets.flatMap(({ objects }) => objects.get(id) ?? []);
  const results = (
    approved.length === 0 ? [rollout] : approved.map(({ json }) => comparable(rollout, json))
  ).map((one) => live.matching(one, id));
  const match = results.find((result) => 'set' in result);
  if (match !== undefined) return pass(`record ${match.set.id} approves this Rollout`, match.set);
  const { findings } = deny(
    'the Rollout must not be promoted: it matches no approved set',
    'have this Rollout approved, or return to the stable version with kubectl argo rollouts abort',
    '/spec',
  );
  const [first] = results;
  return { findings: [...findings, ...(first !== undefined && 'findings' in first ? first.findings : [])] };
}

const specOf = (object: unknown): Members => {
  const spec = at(object, 'spec');
  return isRecord(spec) ? spec : {};
};

/** The Rollout with the approved metadata and operated fields. Deliverers, autoscalers and the controller have written to those since. */
function comparable(rollout: AdmittedObject, approvedJson: Uint8Array): AdmittedObject {
  const [given, approved] = [parseExact(rollout.json), parseExact(approvedJson)];
  const spec = Object.fromEntries([
    ...Object.entries(specOf(given)).filter(([key]) => !OPERATED.includes(key)),
    ...Object.entries(specOf(approved)).filter(([key]) => OPERATED.includes(key)),
  ]);
  const text = exactText({ ...(isRecord(approved) ? approved : {}), spec });
  const value: JsonObject = parseJson(text);
  return { json: Buffer.from(text), value };
}
