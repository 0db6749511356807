// SPDX-License-Identifier: Apache-2.0
// Some charts generate a password or a certificate in a hook. No set can list the result, so two writes of a hook's service account need no
// record while the approved hook runs: it may create a Secret in its namespace, and set the `caBundle` of an object of its own set.
import { listAt, textAt } from '../../../../base/json/fields.ts';
import type { ProjectDelivery } from '../../../config/delivery.ts';
import { ownerOf } from '../../../controllers/index.ts';
import type { JsonObject } from '../../../manifest/index.ts';
import type { ApprovedSet } from '../../bundle/set.ts';
import type { Catalogue } from '../../catalogue.ts';
import { isHook, isJob, parseApproved, splitObjectId } from '../../ids.ts';
import type { Situation } from '../../situation.ts';
import { storedDifferences } from '../../stored.ts';
import { validityOf } from '../../timeline/validity.ts';
import { kindName } from '../declared.ts';
import type { WriteRequest } from '../request.ts';
import { changesBeyond } from './controllers.ts';
import {
  type DerivationContext,
  type DerivationResult,
  describeLookup,
  isPassed,
  type ObjectLookup,
  passed,
  refused,
  unreadable,
} from './result.ts';

export interface HookContext extends DerivationContext {
  readonly project: ProjectDelivery;
  readonly situation: Situation;
}

/** A Job or a Pod of an approved set that is a hook. */
interface Hook {
  readonly set: ApprovedSet;
  readonly id: string;
}

/** The path of the `caBundle`, by kind. Kubernetes sends webhook configurations to no webhook, so they need no entry. */
const CA_BUNDLES: Readonly<Record<string, readonly string[]>> = {
  'apiextensions.k8s.io/CustomResourceDefinition': [
    'spec',
    'conversion',
    'webhook',
    'clientConfig',
    'caBundle',
  ],
  'apiregistration.k8s.io/APIService': ['spec', 'caBundle'],
};

/** The types of Secrets that only hold values. Other types can grant a token, or pose as a release of Helm. */
const PLAIN_TYPE = /^(?:Opaque|kubernetes\.io\/(?:tls|basic-auth|ssh-auth|dockerconfigjson|dockercfg))$/;

const APPROVE = 'have the object approved as part of the chart';

/** Evaluates a write by the service account of an approved hook. Undefined if the write must match an approved object instead. */
export async function hookOutcome(
  request: WriteRequest,
  context: HookContext,
): Promise<DerivationResult | undefined> {
  const { situation } = context;
  const isSecret = request.id.startsWith('/Secret/') && request.operation === 'CREATE';
  const caBundle = CA_BUNDLES[kindName(request.group, request.kind)];
  if (!isSecret && (caBundle === undefined || !setsOnly(caBundle, request, context))) return undefined;
  const mayWrite = ({ set, id }: Hook): boolean =>
    caBundle === undefined
      ? splitObjectId(id).namespace === request.namespace
      : leavesOpen(set, request.id, caBundle) && !isPinned(request.id, caBundle, situation);
  // A hook of an earlier set runs during a rollback. The webhook has checked that rollback when it admitted the hook.
  const hooks = (hooksByAccount(situation.catalogue).get(request.user.username) ?? []).filter(
    (hook) => mayWrite(hook) && counts(hook, situation, true),
  );
  if (hooks.length === 0 || (isSecret && isApproved(request.id, situation))) return undefined;
  const type = textAt(request.object?.value, 'type') ?? 'Opaque';
  if (isSecret && !PLAIN_TYPE.test(type))
    return refused(`a hook may not create a Secret of type ${JSON.stringify(type)}`, APPROVE);
  return whileOneRuns(hooks, request, context);
}

const counts = ({ set, id }: Hook, situation: Situation, mayRollBack: boolean): boolean =>
  validityOf(set, id, situation, { mayRollBack }).is !== 'refused';

const isApproved = (id: string, situation: Situation): boolean =>
  situation.catalogue.listing(id).some((set) => set.objects.has(id) && counts({ set, id }, situation, false));

const setsOnly = (steps: readonly string[], request: WriteRequest, { mutations }: HookContext): boolean =>
  request.subResource === undefined &&
  changesBeyond(request, [{ paths: [`/${steps.join('/')}`] }, ...mutations])?.length === 0;

/** Whether a set has an object and states no value at a path of it. A `caBundle` that people approved stays as it is. */
function leavesOpen(set: ApprovedSet, id: string, steps: readonly string[]): boolean {
  const object = set.objects.get(id);
  return object !== undefined && !textAt(parseApproved(object), ...steps);
}

/** Whether a set in force states the value. An earlier set with the same hook must not open it again. */
const isPinned = (id: string, steps: readonly string[], situation: Situation): boolean =>
  situation.catalogue
    .listing(id)
    .filter((set) => set.objects.has(id) && !leavesOpen(set, id, steps))
    .some((set) => validityOf(set, id, situation, { mayRollBack: false }).is === 'in-force');

const indexes = new WeakMap<Catalogue, ReadonlyMap<string, readonly Hook[]>>();

/** The hooks of all valid sets, by the user name of their service account. */
function hooksByAccount(catalogue: Catalogue): ReadonlyMap<string, readonly Hook[]> {
  const known = indexes.get(catalogue);
  if (known !== undefined) return known;
  const hooks = catalogue.sets.flatMap((set) =>
    [...set.objects].flatMap(([id, object]) => {
      if (!(isJob(id) || id.startsWith('/Pod/')) || !isHook(object)) return [];
      const spec = isJob(id) ? ['spec', 'template', 'spec'] : ['spec'];
      const [name, deprecated] = ['serviceAccountName', 'serviceAccount'].map((key) =>
        textAt(parseApproved(object), ...spec, key),
      );
      const user = `system:serviceaccount:${splitObjectId(id).namespace}:${name || deprecated || 'default'}`;
      return [{ set, id, user }];
    }),
  );
  const index = Map.groupBy(hooks, ({ user }) => user);
  indexes.set(catalogue, index);
  return index;
}

const hasEnded = (hook: JsonObject): boolean =>
  textAt(hook, 'metadata', 'deletionTimestamp') !== undefined ||
  ['Succeeded', 'Failed'].includes(textAt(hook, 'status', 'phase') ?? '') ||
  listAt(hook, 'status', 'conditions').some(
    (one) => ['Complete', 'Failed'].includes(textAt(one, 'type') ?? '') && textAt(one, 'status') === 'True',
  );

function lookupOf(id: string): ObjectLookup {
  const { kind, namespace, name } = splitObjectId(id);
  return { apiVersion: isJob(id) ? 'batch/v1' : 'v1', kind, namespace, name };
}

/** Hooks may share an account. A refusal speaks of the hook that runs, and names them all if none does. */
async function whileOneRuns(
  hooks: readonly Hook[],
  request: WriteRequest,
  context: HookContext,
): Promise<DerivationResult> {
  const byId = Map.groupBy(hooks, ({ id }) => id);
  let refusal: DerivationResult | undefined;
  for (const [id, versions] of byId) {
    const outcome = await whileRunning(id, versions, request, context);
    if (outcome !== undefined && isPassed(outcome)) return outcome;
    refusal ??= outcome;
  }
  const names = [...byId.keys()].map((id) => describeLookup(lookupOf(id))).sort();
  return (
    refusal ??
    refused(`this service account may write only while its hook ${names.join(' or ')} runs`, APPROVE)
  );
}

/** Passes if the cluster has the hook in one of its approved `versions`. Undefined if the hook does not run. */
async function whileRunning(
  id: string,
  versions: readonly Hook[],
  request: WriteRequest,
  context: HookContext,
): Promise<DerivationResult | undefined> {
  const { catalogue, environment } = context.situation;
  const lookup = lookupOf(id);
  const read = await context.stored.read(lookup);
  if ('cause' in read) return unreadable(lookup, read);
  const [value] = read.objects;
  if (value === undefined || hasEnded(value)) return undefined;
  const stored = { value, json: Buffer.from(JSON.stringify(value)) };
  const isAsApproved = versions.some(({ set }) => {
    const expected = catalogue.expected(set, id);
    return expected && storedDifferences(expected, stored, context.project, environment).length === 0;
  });
  return isAsApproved
    ? fromItsPod(value, lookup, request, context)
    : refused(
        `the running ${describeLookup(lookup)} differs from the approved hook`,
        'run the approved hook',
      );
}

/** A workload may share the hook's service account. The token of a pod names that pod, which must then be the hook's. */
async function fromItsPod(
  hook: JsonObject,
  lookup: ObjectLookup,
  { user }: WriteRequest,
  { stored }: HookContext,
): Promise<DerivationResult> {
  const allowed = passed(`the approved hook ${describeLookup(lookup)} makes this write`, lookup);
  const [name] = user.extra['authentication.kubernetes.io/pod-name'] ?? [];
  if (name === undefined) return allowed;
  const sender = { apiVersion: 'v1', kind: 'Pod', namespace: lookup.namespace, name };
  const read = await stored.read(sender);
  if ('cause' in read) return unreadable(sender, read);
  const uid = textAt(hook, 'metadata', 'uid');
  return read.objects.some((pod) => (ownerOf(pod)?.uid ?? textAt(pod, 'metadata', 'uid')) === uid)
    ? allowed
    : refused(`${describeLookup(sender)} does not belong to the hook ${describeLookup(lookup)}`, APPROVE);
}
