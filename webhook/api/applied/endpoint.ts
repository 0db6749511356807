// SPDX-License-Identifier: Apache-2.0
// The HTTP endpoint `POST /v1/applied`. A CI job (`countersign wait --server`) polls it to learn whether an approved set of objects has
// been applied. The response holds the signed records about that set, so that the job can verify them. With `?about=images` it
// gives the evidence for a promotion instead (evidence.ts).
import { hash } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { failureOf } from '../../../base/error.ts';
import { at, textAt } from '../../../base/json/fields.ts';
import { parseStrict } from '../../../base/json/strict.ts';
import { awaitedObjects } from '../../../engine/delivery/gitops/progress/ledger.ts';
import { readListing } from '../../../engine/record/listing.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import type { AppliedQuery } from '../../../project/ledger/applied.ts';
import type { LedgerLocation } from '../../../project/ledger/location.ts';
import type { EvidenceReader } from '../../../project/process/exchange.ts';
import { openAppliedThread } from '../../delivery/evidence/thread.ts';
import { WebhookError } from '../../error.ts';
import { type BodyMemory, checkHeaders, readBody } from '../../http/body.ts';
import type { Limits } from '../../http/limits.ts';
import { isRequestError, refuse, sendJson, warningsField } from '../../http/reply.ts';
import { failureEvent, type Log } from '../../observability/log.ts';
import { type CallerRules, queryOf, requestedEnvironment, verifyReader } from '../check/caller.ts';
import { type CheckService, httpStatusOf } from '../check/endpoint.ts';
import { callerRefused, type IdentityOptions } from '../identity.ts';
import type { JobWarnings } from '../warnings.ts';
import { verifyAsker } from './evidence.ts';

/** The ledger to search, and the client of the API server if the server has one. */
export interface AppliedSettings {
  readonly place: LedgerLocation;
  readonly api?: Pick<ClusterApi, 'ask'> | undefined;
  /** Answers questions about the images of the server's environments. */
  readonly evidence?: EvidenceReader;
}

interface AppliedEndpointOptions extends AppliedSettings {
  /** Knows the callers that are accepted. */
  readonly checks: Pick<CheckService, 'callerRules' | 'serverKey' | 'uses'> | undefined;
  readonly warnings: JobWarnings;
  readonly limits: Limits;
  readonly log: Log;
  readonly now: () => Date;
}

/** Handles `POST /v1/applied?environment=NAME`. */
export interface AppliedEndpoint {
  handle(request: IncomingMessage, response: ServerResponse): void;
  close(): Promise<void>;
}

/** Makes the answer to the body of a request whose headers are verified. */
type Responder = (body: Buffer) => Promise<object>;

const MOST_WAITING = 32;

export function openAppliedEndpoint({
  place,
  api,
  evidence,
  checks,
  warnings,
  limits,
  log,
  now,
}: AppliedEndpointOptions): AppliedEndpoint {
  const thread = openAppliedThread(place);
  const memory: BodyMemory = { bytes: 0 };
  let waiting = 0;
  let uid: string | undefined;

  /**
   * Verifies the caller, searches the ledger for the set that the body names, and responds with the records. The job's id token may be used
   * again, unlike in `/v1/check`: a job polls many times, and a search changes nothing.
   */
  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    checkHeaders(request, limits);
    const isAboutImages = evidence !== undefined && queryOf(request).get('about') === 'images';
    const respond = isAboutImages ? await aboutImages(request, evidence) : await aboutSet(request);
    // If the caller has disconnected meanwhile, reading the body would never end.
    const body = request.destroyed ? undefined : await readBody(request, limits, memory);
    if (body === undefined) return;
    waiting += 1;
    try {
      if (waiting > MOST_WAITING)
        throw new WebhookError('SERVER_BUSY', `${MOST_WAITING} searches are waiting`, { hint: 'try again' });
      sendJson(
        response,
        200,
        JSON.stringify({ apiVersion: 'countersign.dev/v1alpha1', ...(await respond(body)) }),
      );
    } finally {
      waiting -= 1;
      memory.bytes -= body.length;
    }
  }

  function callerRules(): CallerRules & IdentityOptions {
    const rules = checks?.callerRules();
    if (checks === undefined || rules === undefined)
      throw callerRefused('the Project of the server trusts no issuer of id tokens');
    return { ...rules, serverKey: checks.serverKey, uses: checks.uses, now: now() };
  }

  async function aboutImages(request: IncomingMessage, read: EvidenceReader): Promise<Responder> {
    const questionsIn = await verifyAsker(request, callerRules());
    return async (body) => ({ kind: 'EvidenceAnswer', environments: await read(questionsIn(body)) });
  }

  async function aboutSet(request: IncomingMessage): Promise<Responder> {
    const environment = requestedEnvironment(request, '/v1/applied');
    const caller = await verifyReader(request, environment, callerRules());
    return async (body) => {
      caller.checkBody(body);
      const records = await thread.about(parseAppliedRequest(body, environment));
      // Other clusters may share the ledger, so the caller must learn which cluster this is. The uid of kube-system identifies it.
      uid ??= textAt((await api?.ask({ path: '/api/v1/namespaces/kube-system' }))?.value, 'metadata', 'uid');
      return {
        kind: 'AppliedAnswer',
        cluster: { uid },
        records,
        ...warningsField(warnings(true, environment)),
      };
    };
  }

  function onError(request: IncomingMessage, response: ServerResponse, error: unknown): void {
    if (!isRequestError(error)) {
      log(failureEvent(error, {}));
      sendJson(
        response,
        httpStatusOf(error),
        JSON.stringify({ error: failureOf(error), ...warningsField(warnings(false)) }),
        !request.complete,
      );
      return;
    }
    log({ level: 'warn', event: 'refused', code: error.code, message: error.message });
    if (error.code === 'CALLER_REFUSED') response.setHeader('www-authenticate', 'Bearer');
    refuse(request, response, error, warnings(false));
  }

  return {
    handle: (request, response) =>
      void serve(request, response).catch((error) => onError(request, response, error)),
    close: thread.close,
  };
}

/**
 * Reads the body. `listing` is the text that names the set's objects with their digests; its SHA-256 identifies the set. `record` and
 * `time` are the digest and the time of the record that allowed the set. `drift: true` also asks for the drift of its objects.
 * @throws {WebhookError} REQUEST_SHAPE
 */
function parseAppliedRequest(body: Buffer, environment: string): AppliedQuery {
  const value: unknown = parseStrict(body)?.value;
  const [listing = '', record = '', time = ''] = ['listing', 'record', 'time'].map((key) =>
    textAt(value, key),
  );
  const listed = readListing(listing);
  const isComplete = listing !== '' && /^[0-9a-f]{64}$/.test(record) && !Number.isNaN(Date.parse(time));
  if (at(value, 'kind') === 'AppliedRequest' && isComplete && listed !== undefined)
    return {
      environment,
      set: hash('sha256', listing),
      record,
      time,
      objects: awaitedObjects(listed),
      withDrift: at(value, 'drift') === true,
    };
  throw new WebhookError(
    'REQUEST_SHAPE',
    'the body must be an AppliedRequest with listing, record and time',
    {
      hint: 'docs/reference/delivery.md#the-webhooks-statements describes the request',
    },
  );
}
