// SPDX-License-Identifier: Apache-2.0
// Takes the statements that people send, and signs the rollbacks that deployers ask for. Both go into the server's own record source.
import { envelopeText, PAYLOAD_TYPE, preAuthEncoding } from '../../../attest/sign/envelope.ts';
import { EXCLUSION_PHRASES, exclusionsOf } from '../../../engine/approvals/approval.ts';
import { gather, type StatementFile, statementId } from '../../../engine/approvals/index.ts';
import { digestOfAll } from '../../../engine/config/binding.ts';
import { durationMs } from '../../../engine/config/delivery.ts';
import { startSeconds } from '../../../engine/config/project.ts';
import type { ApprovedSet } from '../../../engine/delivery/bundle/set.ts';
import type { RequestedChange } from '../../../engine/delivery/request/request.ts';
import {
  idOf,
  type RequestFacts,
  setsOfApplication,
  statusOf,
} from '../../../engine/delivery/request/state.ts';
import { endOfSet } from '../../../engine/delivery/timeline/timeline.ts';
import { itemOf } from '../../../project/changes/items.ts';
import { claimOf, signerOf, UNKNOWN_STATEMENT } from '../../../project/changes/statement.ts';
import { besideLedger, openLedgerStore } from '../../../project/changes/stores/index.ts';
import { draftBytes } from '../../../project/people/draft.ts';
import { vouchForLogin } from '../../../project/people/login.ts';
import { provedFile, trustOf } from '../../../project/people/standing.ts';
import { type ChangesContext, changeRefused } from './context.ts';

/**
 * Stores a statement if it counts. Returns its id, and the digest that it is about.
 * Rejects with {WebhookError} CHANGE_REFUSED
 */
export async function takeStatement(
  text: string,
  facts: RequestFacts,
  context: ChangesContext,
): Promise<{ readonly id: string; readonly subject: unknown }> {
  const { project, environment, changes, now } = facts;
  const refused = (why: string): Error =>
    changeRefused(
      `the statement does not count: ${why}`,
      'nothing was stored; countersign approvers shows who can sign what',
    );
  const bytes = Buffer.from(await vouchForLogin(text, { project, signer: context.signer, now }));
  const claimed = claimOf(bytes);
  if (claimed === undefined) throw refused(UNKNOWN_STATEMENT);
  if (claimed.environment !== environment.name) throw refused('it is for another environment');
  const file = { name: 'statement', bytes, isOwn: false };
  const signer = await signerOf(file, project, now);
  if (typeof signer === 'string') throw refused(signer);
  const change = changes.find(({ set }) => set === claimed.subject);
  const fault = claimed.kind === 'approval' && change ? await approvalFault(file, change, facts) : undefined;
  if (fault !== undefined) throw refused(fault);
  await publish(bytes, context);
  return { id: statementId(claimed.payload), subject: claimed.subject };
}

/** Why the approval of a requested change would not count. */
async function approvalFault(
  file: StatementFile,
  change: RequestedChange,
  facts: RequestFacts,
): Promise<string | undefined> {
  const { project, environment, binding, now } = facts;
  const { state, note } = statusOf(change, facts);
  if (state === 'superseded' || state === 'replaced' || state === 'revoked') return note;
  const proved = await provedFile(file, project, now);
  const duty = gather([proved], { project, environment, trust: trustOf(project), at: now }).standing
    .approvals;
  const [approval] = duty?.given ?? [];
  if (duty === undefined || approval === undefined) return 'the environment takes no such approval';
  const policiesDigest = binding && digestOfAll(binding.policies);
  const why = exclusionsOf(duty, {
    environment: environment.name,
    setDigest: change.set,
    time: now,
    origin: change.asked,
    policiesDigest,
  })(approval);
  return why && `${approval.person} ${EXCLUSION_PHRASES[why]}`;
}

/**
 * Allows the return to an application's previous set, which people have approved before. A rollback that has begun needs no second statement.
 * Rejects with {WebhookError} CHANGE_REFUSED
 */
export async function allowRollback(
  {
    application,
    set,
    reason,
  }: { readonly application: string; readonly set: string; readonly reason: string },
  facts: RequestFacts,
  context: ChangesContext,
): Promise<ApprovedSet> {
  const { environment, timeline, now } = facts;
  const { current, previous } = setsOfApplication(application, facts);
  if (current?.digest === set) return current;
  if (previous?.digest !== set)
    throw changeRefused(
      `${idOf({ set })} is not the previous change of ${JSON.stringify(application)}`,
      'run deploy --rollback again',
    );
  const within = environment.rollback?.within ?? '90d';
  if (now.getTime() - Date.parse(endOfSet(timeline, set)?.time ?? '') >= durationMs(within))
    throw changeRefused(
      `${idOf({ set })} has ended more than ${within} ago ("rollback.within" of the environment)`,
      'deploy its objects as a new change',
    );
  const until = new Date(now.getTime() + startSeconds(environment) * 1000).toISOString();
  const statement = draftBytes({
    kind: 'rollback',
    subject: [{ name: 'set.txt', digest: { sha256: set } }],
    predicate: { environment: environment.name, time: now.toISOString(), until, reason },
  });
  const { signer } = context;
  const signature = await signer.sign(preAuthEncoding(PAYLOAD_TYPE, statement));
  await publish(Buffer.from(envelopeText(statement, signer.keyId, signature)), context);
  return previous;
}

async function publish(bytes: Uint8Array, { place, replicas }: ChangesContext): Promise<void> {
  const source = openLedgerStore(besideLedger(place));
  try {
    await source.put(itemOf('statement', bytes));
  } finally {
    await source.close();
  }
  await replicas.announce();
  await replicas.catchUp();
}
