// SPDX-License-Identifier: Apache-2.0
// The two checks of a change: when somebody asks for it, and by the server itself when what it waits for may have come. Each is evaluated
// first, and then recorded while no other replica records one. So a change that a newer request has superseded is never released.
import { isApprovalRule, signerOfRequester } from '../../../engine/approvals/approval.ts';
import { REJECTED_RULE } from '../../../engine/approvals/rejection.ts';
import type { Signer } from '../../../engine/approvals/signers.ts';
import type { Identity } from '../../../engine/config/deployers.ts';
import { ADOPT_AGAIN, adoptionFault } from '../../../engine/delivery/request/owners.ts';
import { checkedMs, heldMsOf, isHeld, isSameProcess } from '../../../engine/delivery/request/process.ts';
import type { RequestedChange } from '../../../engine/delivery/request/request.ts';
import { countedNow } from '../../../engine/delivery/request/roles.ts';
import {
  bindingKey,
  type RequestFacts,
  statusOf,
  WAITING_MS,
} from '../../../engine/delivery/request/state.ts';
import { isInForce } from '../../../engine/delivery/timeline/timeline.ts';
import type { Decision } from '../../../engine/index.ts';
import { FREEZE_RULE, isProcessRule } from '../../../engine/process/rules.ts';
import { processRulesOf } from '../../../engine/process/state.ts';
import { awaitedOf } from '../../../engine/process/waiting.ts';
import { WebhookError } from '../../error.ts';
import type { CheckFacts, CheckResult } from '../check/checking.ts';
import type { RequestedSet } from '../check/requested.ts';
import { type ChangesContext, changeRefused, factsOf } from './context.ts';

const CHECK_MS = 60_000;

/** Checks and stores a request. If it repeats an earlier one, the result is that change, with its first requester. */
export async function ask(
  body: Uint8Array,
  {
    environment,
    identity,
    unsent,
  }: { readonly environment: string; readonly identity: Identity; readonly unsent: readonly string[] },
  context: ChangesContext,
): Promise<RequestedChange> {
  const { checks, deliveries, store, replicas } = context;
  await Promise.all([replicas.catchUp(), deliveries.readTimelines()]);
  const before = factsOf(environment, context);
  const requester = checks.requesterOf(environment, identity);
  const result = await evaluate(body, context, {
    ...{ environment, unsent, oidc: identity.oidc, requested: {} },
    ...(requester && { requester }),
    inForce: deliveries.heldSets(environment) ?? [],
    askedBefore: askedBefore(before.changes, before.now),
  });
  const change = await replicas.alone(async () => {
    await store.catchUp();
    const facts = factsOf(environment, context);
    const earlier = repeatedBy(result, facts);
    if (earlier !== undefined) {
      // The first request may have failed after it was stored, and before the other replicas were told.
      await replicas.announce();
      return earlier;
    }
    const fault = adoptionFault(result.requested, facts);
    if (fault !== undefined) throw changeRefused(fault, ADOPT_AGAIN);
    const { application, revision, sent, asked, purpose, needsSecrets } = result.requested;
    const { person, oidc, sshKey } = identity;
    const request = {
      ...{
        environment,
        application,
        sent,
        asked,
        set: result.decision.setDigest,
        time: result.decision.time,
      },
      ...(revision !== undefined && { revision }),
      ...(purpose && { purpose }),
      ...(needsSecrets && { needsSecrets }),
      identity: { oidc, ...(person && { person }), ...(sshKey !== undefined && { sshKey }) },
      binding: bindingKey(before.binding),
    };
    return record(request, result, context);
  });
  await replicas.catchUp();
  return change;
}

/** Checks a waiting change again, if that is due. An allow releases it. A denial is recorded only if it differs from the last one. */
export async function release(change: RequestedChange, context: ChangesContext): Promise<void> {
  const { environment } = change;
  const isDue = (): boolean => {
    const facts = factsOf(environment, context);
    return (
      facts.changes.some(({ check }) => check === change.check) && statusOf(change, facts).due !== undefined
    );
  };
  if (!isDue()) return;
  const before = factsOf(environment, context);
  const result = await evaluateAgain(change, context);
  if (result.decision.setDigest !== change.set)
    throw new WebhookError('INTERNAL', 'the stored objects of a change make another set');
  // Time makes every waiting change due, also one without approvals. So only a request of a person may use a break-glass.
  if (result.decision.basis === 'break-glass' && processRulesOf(before.environment) !== undefined) return;
  // A lift counts only if it is needed, and the check has just found out whether it is.
  const { process } = result.requested;
  const expected = countedNow({ ...change, ...(process && { process }) }, before).map(({ digest }) => digest);
  const uncounted = [...(change.uncounted ?? []), ...expected].filter(
    (id) => !result.requested.counted.some(({ digest }) => digest === id),
  );
  // Without its Secrets, such a change is evaluated only to fetch the evidence of its soak.
  if (change.needsSecrets || isSameDenial(change, uncounted, result)) return;
  await context.replicas.alone(async () => {
    await context.store.catchUp();
    if (!isDue()) return;
    const fault = adoptionFault(result.requested, factsOf(environment, context));
    const heldMs = heldMsOf(change, new Date(result.decision.time));
    if (fault === undefined)
      await record({ ...change, uncounted, ...(heldMs > 0 && { heldMs }) }, result, context);
    else await withhold(change, `${fault}; ${ADOPT_AGAIN}`, context);
  });
  await context.replicas.catchUp();
}

/** Whether a check has found the change waiting for the same as before. */
function isSameDenial(change: RequestedChange, uncounted: readonly string[], result: RequestResult): boolean {
  const ids = ({ counted }: Pick<RequestedChange, 'counted'>): string =>
    counted.map(({ digest }) => digest).join();
  return (
    change.deniedBy === 'approvals' &&
    deniedBy(result) === 'approvals' &&
    uncounted.length === (change.uncounted ?? []).length &&
    ids(change) === ids(result.requested) &&
    isSameProcess(change.process, result.requested.process)
  );
}

/** Ends the wait of a change without a release. Its last record, a denial, stays the latest. */
async function withhold(
  change: RequestedChange,
  refusal: string,
  { store, replicas }: ChangesContext,
): Promise<void> {
  const content = await store.contentOf(change);
  await store.put(
    { ...change, check: nextCheck(store), deniedBy: 'rules', refusal },
    { ...content, body: '' },
  );
  await replicas.announce();
}

const nextCheck = (store: ChangesContext['store']): number =>
  store.changes().reduce((last, one) => Math.max(last, one.check), 0) + 1;

/** Evaluates the stored request of a waiting change, and records nothing. */
export async function evaluateAgain(
  change: RequestedChange,
  context: ChangesContext,
): Promise<RequestResult> {
  const { environment, identity, asked } = change;
  const { body, removals } = await context.store.contentOf(change);
  return evaluate(Buffer.from(body), context, {
    environment,
    oidc: identity.oidc,
    requested: { removals, asked },
  });
}

/** For the digest of sent objects: who has asked for them without success so far. Asking through somebody else must not let them approve. */
export function askedBefore(
  changes: readonly RequestedChange[],
  now: Date,
): ReadonlyMap<string, readonly Signer[]> {
  const open = changes.filter(
    (one) => one.deniedBy !== undefined && (isHeld(one) || now.getTime() - checkedMs(one) < WAITING_MS),
  );
  return new Map([...Map.groupBy(open, ({ sent }) => sent)].map(([sent, all]) => [sent, requestersOf(all)]));
}

/** Each requester once. A new check of a set replaces the earlier one, so it hands on the people who had asked before. */
function requestersOf(changes: readonly RequestedChange[]): readonly Signer[] {
  const all = changes.flatMap(({ asked: { requester, askedBefore: earlier = [] } }) => [
    ...earlier,
    ...(requester === undefined ? [] : [signerOfRequester(requester)]),
    ...(requester?.starter === undefined ? [] : [{ person: requester.starter }]),
  ]);
  return [...new Map(all.map((one) => [`${one.person}\n${one.account}`, one])).values()];
}

type RequestResult = CheckResult & { readonly requested: RequestedSet };

async function evaluate(
  body: Uint8Array,
  { checks, now, newId }: ChangesContext,
  facts: Omit<CheckFacts, 'time' | 'id'>,
): Promise<RequestResult> {
  const { requested, ...result } = await checks.check(
    body,
    { ...facts, acceptsVersion2: true, time: now(), id: newId() },
    CHECK_MS,
  );
  if (requested === undefined) throw new WebhookError('INTERNAL', 'the check of a change has no objects');
  return { ...result, requested };
}

/**
 * The change that a request repeats, unless that needs a new check. The same objects from another commit are the same change while it is
 * the latest one or in force, so a commit that changes nothing asks nobody.
 * @throws {WebhookError} CHANGE_REFUSED
 */
function repeatedBy(result: RequestResult, facts: RequestFacts): RequestedChange | undefined {
  const { decision, requested } = result;
  const own = facts.changes.filter(({ application }) => application === requested.application);
  const isSame = (one: RequestedChange): boolean =>
    one.sent === requested.sent && (!requested.isRevisionStated || one.revision === requested.revision);
  const [latest] = own;
  // A waiting change is superseded by a new commit that returns to the objects in force, so only the latest change can be the same.
  const earlier =
    own.find(({ set }) => set === decision.setDigest) ?? (latest && isSame(latest) ? latest : undefined);
  if (earlier === undefined) return undefined;
  const { state } = statusOf(earlier, facts);
  if (state === 'released') {
    refuseDeniedSecrets({ decision, requested });
    return earlier;
  }
  // A break-glass, a rule that denies now, or a further author gives a waiting change another result.
  const excluded = [earlier.asked.requester?.id, ...earlier.asked.authors];
  const isUnchanged =
    deniedBy(result) === 'approvals' && requested.asked.authors.every((name) => excluded.includes(name));
  if (state === 'waiting') return isUnchanged ? earlier : undefined;
  if (earlier.set !== decision.setDigest || state === 'denied' || state === 'expired') return undefined;
  const isLifted = state === 'rejected' && deniedBy(result) !== 'rejection' && earlier === latest;
  return isLifted && !isInForce(facts.timeline, earlier.set) ? undefined : earlier;
}

/** No digest covers the values of Secrets, so the release of a change says nothing about the values that this request has. */
function refuseDeniedSecrets({ decision, requested }: Pick<RequestResult, 'decision' | 'requested'>): void {
  const denial = blocking(decision).find(
    ({ rule, object }) =>
      !isApprovalRule(rule) && !isProcessRule(rule) && (object?.kind === 'Secret' || requested.needsSecrets),
  );
  if (denial !== undefined)
    throw changeRefused(
      `the change is released, but a rule denies it with these Secrets: ${JSON.stringify(denial.message)}`,
      'fix the Secrets, and run the same deploy again',
    );
}

const blocking = ({ verdict, findings }: Decision): Decision['findings'] =>
  verdict === 'allow' ? [] : findings.filter(({ result }) => result === 'fail' || result === 'error');

function deniedBy({ decision, requested }: RequestResult): RequestedChange['deniedBy'] {
  const { verdict } = decision;
  if (verdict === 'allow') return undefined;
  const rules = blocking(decision).map(({ rule }) => rule);
  if (rules.includes(REJECTED_RULE)) return 'rejection';
  return requested.onlyWaits ? 'approvals' : 'rules';
}

/** The note of a change that only its process denies. No waiver covers such a finding, so the usual note would mislead. */
function processRefusal(decision: Decision): Pick<RequestedChange, 'refusal'> {
  const found = blocking(decision).filter(({ rule }) => !isApprovalRule(rule));
  const lasting = found.find(({ rule, notBefore }) => rule !== FREEZE_RULE && notBefore === undefined);
  return lasting && found.every(({ rule }) => isProcessRule(rule)) ? { refusal: lasting.message } : {};
}

type Request = Omit<RequestedChange, 'order' | 'check' | 'decision' | 'counted'> & {
  readonly order?: number;
};

/** Signs the record of a check, which publishes an allow, and then stores the check. */
async function record(
  { deniedBy: _earlier, process: _seen, ...request }: Request,
  result: RequestResult,
  { checks, store, replicas, log }: ChangesContext,
): Promise<RequestedChange> {
  const denial = deniedBy(result);
  const { decision, titles, restsOn = [], requested } = result;
  const statements = checks
    .statementsBehind(restsOn, result.evidence)
    .map((bytes) => Buffer.from(bytes).toString('base64'));
  const signed = await checks.record(result);
  // A replica that sees the release then waits until all have read the change bundle.
  if (decision.verdict === 'allow') await replicas.announce();
  const check = nextCheck(store);
  const change = {
    ...request,
    order: request.order ?? check,
    check,
    decision: decision.id,
    checked: decision.time,
    counted: requested.counted,
    ...(requested.process && { process: requested.process }),
    ...(denial === 'rules' && processRefusal(decision)),
    ...(denial && { deniedBy: denial }),
  };
  const { removals, listing, objects } = requested;
  // A freeze may begin before a released change is applied, and the server then checks it again.
  const body = denial === undefined || denial === 'approvals' ? requested.body : '';
  await store.put(change, { body, removals, listing, objects, decision, titles, record: signed, statements });
  await replicas.announce();
  log({
    level: decision.basis === 'break-glass' ? 'warn' : 'info',
    event: 'change',
    message: `${JSON.stringify(change.application)} ${denial === undefined ? 'is released' : denial === 'approvals' ? `waits for ${awaitedOf(requested.process?.obstacles ?? []).join(' and ') || 'approvals'}` : 'is denied'}`,
    environment: change.environment,
    set: change.set,
    decision: decision.id,
  });
  return change;
}
