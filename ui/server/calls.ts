// SPDX-License-Identifier: Apache-2.0
// Runs in the server's main thread, and serves the calls of the web UI's thread, which has no key and no state of the webhook. `vitals` is
// the metrics for health checks, `published` the signed statements of people, and `sets` the change bundles.
import type { ApprovedSet } from '../../engine/delivery/bundle/set.ts';
import { reportStatement } from '../../reports/packs/sealed.ts';
import { packError } from '../../webhook/admission/packed_error.ts';
import type { ServerInternals } from '../../webhook/server/internals.ts';
import type { PublishedSet } from '../site/index.ts';
import type { CallMessage, CallResponse, CallResults, ServerCall } from './messages.ts';

async function resultOf(
  call: ServerCall,
  inside: ServerInternals,
  now: Date,
): Promise<CallResults[keyof CallResults]> {
  switch (call.method) {
    case 'vitals':
      return inside.vitals();
    case 'published':
      return inside.published();
    case 'sets':
      return inside.sets().map(withoutContent);
    case 'approvedSet': {
      // Several change bundles can carry one record. One that the webhook accepts is preferred.
      const sets = inside.sets().filter(({ record }) => record === call.record);
      return sets.find(({ refusal }) => refusal === undefined) ?? sets[0];
    }
    case 'requests':
      return inside.requests.list();
    case 'evidence':
      return inside.evidence.all();
    case 'requestContent':
      return inside.requests.content(call.environment, call.set);
    case 'reread':
      return void (await inside.reread());
    case 'vouchForLogin':
      return inside.vouchForLogin(call.text, now);
    case 'signReport':
      // The statement is built here, so that the web UI cannot get anything else signed.
      return inside.record(Buffer.from(reportStatement(call.list, now)).toString());
  }
}

function withoutContent(set: ApprovedSet): PublishedSet {
  const { digest, record, id, environment, time, startBy, application, refusal, startRefusal, revoked } = set;
  return {
    ...{ digest, record, id, environment, time },
    ...(startBy === undefined ? {} : { startBy }),
    ...(application === undefined ? {} : { application }),
    ...(refusal && { refusal }),
    ...(startRefusal && { startRefusal }),
    ...(revoked && { revoked }),
  };
}

/** Handles one call, and posts the result to its port. Never rejects: an error is posted too. */
export async function handleCall(message: CallMessage, inside: ServerInternals, now: Date): Promise<void> {
  const post = (response: CallResponse<CallResults[keyof CallResults]>): void =>
    message.port.postMessage(response);
  await resultOf(message, inside, now)
    .then((value) => post({ value }))
    .catch((error: unknown) => post({ error: packError(error) }));
  message.port.close();
}
