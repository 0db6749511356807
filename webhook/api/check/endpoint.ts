// SPDX-License-Identifier: Apache-2.0
// The HTTP endpoint `POST /v1/check`, with which a CI job has the server evaluate and sign a set of manifests. It verifies the caller,
// reads the body, has the set evaluated, records the result and responds.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { AttestError } from '../../../attest/index.ts';
import { type TokenUses, useOnce } from '../../../attest/tokens/index.ts';
import { failureOf } from '../../../base/error.ts';
import { at } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import type { Identity } from '../../../engine/config/deployers.ts';
import { EngineError } from '../../../engine/index.ts';
import { obstaclesAmong, onlyWaits } from '../../../engine/process/waiting.ts';
import { WebhookError } from '../../error.ts';
import { type BodyMemory, checkHeaders, readBody } from '../../http/body.ts';
import type { Limits } from '../../http/limits.ts';
import { isRequestError, refuse, sendJson, warningsField } from '../../http/reply.ts';
import { failureEvent, type Log } from '../../observability/log.ts';
import type { Metrics } from '../../observability/metrics.ts';
import { callerRefused } from '../identity.ts';
import type { JobWarnings } from '../warnings.ts';
import {
  type Caller,
  type CallerRules,
  queryOf,
  requestedEnvironment,
  requireDeployer,
  verifyCaller,
} from './caller.ts';
import type { CheckFacts, CheckResult } from './checking.ts';

/** What is stored of a result: the statement to sign, the object lists of a large set, the input for replays, and the change bundle. */
export type Recordable = Pick<CheckResult, 'statement' | 'lists' | 'storedInput' | 'change' | 'evidence'>;

/** The work behind the endpoint: evaluating, identifying callers and recording. service.ts implements it. */
export interface CheckService {
  /** Gathers what the promotion of a set needs, and evaluates the set. Rejects as `CheckThread.check` and `gatherPromotion` do. */
  readonly check: (body: Uint8Array, facts: CheckFacts, leftMs: number) => Promise<CheckResult>;
  /** The callers that are accepted; undefined if the server has no environments. */
  readonly callerRules: () => CallerRules | undefined;
  /** The person, login or job behind a verified caller. */
  readonly requesterOf: (environment: string, identity: Identity) => CheckFacts['requester'];
  /** Who has asked `/v1/changes` for objects that are not released. */
  readonly askedBefore?: ((environment: string) => CheckFacts['askedBefore']) | undefined;
  /** The files of the signed approvals and waivers with these ids, and the `evidence` of the check. They go into its change bundle. */
  readonly statementsBehind: (
    ids: readonly string[],
    evidence?: CheckResult['evidence'],
  ) => readonly Uint8Array[];
  /** The sets in force of an environment, from which the deletes of a change are computed. Undefined if they are not known here. */
  readonly heldSets?: ((environment: string) => CheckFacts['inForce']) | undefined;
  /** The tokens that were already used. */
  readonly uses: TokenUses;
  /** The record key (SPKI DER), which SSH signatures and logins name. */
  readonly serverKey: Uint8Array;
  /**
   * Signs a statement, appends it to the ledger, and stores the other parts of `Recordable`. Resolves with the signed record when all is
   * durable.
   */
  readonly record: (evaluated: Recordable) => Promise<object>;
}

/** The parts of the server that the endpoint uses. */
export interface CheckEndpointOptions {
  readonly service: CheckService | undefined;
  readonly limits: Limits;
  readonly metrics: Metrics;
  readonly log: Log;
  /** The reasons why no set can be checked now; empty if the server is ready. */
  readonly notReady: () => readonly string[];
  readonly isDraining: () => boolean;
  readonly now: () => Date;
  readonly newId: () => string;
  readonly warnings: JobWarnings;
  /** The address of a decision in the web UI; undefined if the server has no web UI. */
  readonly pageOf?: ((id: string) => string | undefined) | undefined;
}

/** Handles `POST /v1/check?environment=NAME`. */
export interface CheckEndpoint {
  handle(request: IncomingMessage, response: ServerResponse): void;
  /** Resolves when all checks have finished. */
  settled(): Promise<void>;
}

export function openCheckEndpoint(options: CheckEndpointOptions): CheckEndpoint {
  const { metrics, log, limits } = options;
  const memory: BodyMemory = { bytes: 0 };
  const running = new Set<Promise<void>>();
  const checkLimits: Limits = { ...limits, ...limits.check };

  /** Handles one check. The caller is verified before the body is read, so that strangers cannot make the server read 32 MiB. */
  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const arrivedMs = performance.now();
    const { service, environment } = checkRequestHead(request);
    refuseBusy();
    const caller = await callerFor(service, request, environment);
    // If the caller has disconnected meanwhile, reading the body would never end.
    if (request.destroyed) return;
    const body = await readBody(request, checkLimits, memory);
    if (body === undefined) return;
    try {
      caller.checkBody(body);
      await markTokenUsed(caller, service);
      const { oidc } = caller;
      const requester = service.requesterOf(environment, caller);
      // The types of the files that the job found but did not send, such as Dockerfiles. The check is refused if a rule needs them.
      const unsent = queryOf(request).getAll('unsent');
      const acceptsVersion2 = queryOf(request).get('set') === '2';
      const facts: CheckFacts = {
        ...(acceptsVersion2 && { acceptsVersion2, inForce: service.heldSets?.(environment) }),
        askedBefore: service.askedBefore?.(environment),
        environment,
        time: options.now(),
        id: options.newId(),
        oidc,
        ...(unsent.length === 0 ? {} : { unsent }),
        ...(requester === undefined ? {} : { requester }),
      };
      const leftMs = limits.check.timeoutMs - (performance.now() - arrivedMs);
      // `restsOn` is set if the caller builds a change bundle: the ids of the approvals and waivers whose files (`statements`) it needs.
      const { decision, titles, restsOn, set, ...evaluated } = await service.check(body, facts, leftMs);
      const statements =
        restsOn &&
        service
          .statementsBehind(restsOn, evaluated.evidence)
          .map((bytes) => Buffer.from(bytes).toString('base64'));
      const record = await service.record(evaluated);
      const answer = {
        apiVersion: 'countersign.dev/v1alpha1',
        kind: 'CheckAnswer',
        decision,
        titles,
        record,
        statements,
        set,
        page: options.pageOf?.(decision.id),
        ...warningsField(options.warnings(true)),
      };
      metrics.check(isHeldBack(decision, evaluated.statement) ? 'pending' : decision.verdict);
      log({
        level: decision.basis === 'break-glass' ? 'warn' : 'info',
        event: 'check',
        environment,
        verdict: decision.verdict,
        decision: decision.id,
        findings: decision.findings.length,
        ...(decision.basis === undefined ? {} : { basis: decision.basis }),
        ...(caller.token === undefined ? {} : { caller: caller.token.subject, issuer: caller.token.name }),
        durationMs: Math.round((performance.now() - arrivedMs) * 1000) / 1000,
      });
      sendJson(response, 200, JSON.stringify(answer), options.isDraining());
    } finally {
      memory.bytes -= body.length;
    }
  }

  /** Checks the method and the headers, and reads the environment from the URL. */
  function checkRequestHead(request: IncomingMessage): {
    readonly service: CheckService;
    readonly environment: string;
  } {
    checkHeaders(request, checkLimits);
    const environment = requestedEnvironment(request, '/v1/check');
    const { service } = options;
    if (service !== undefined) return { service, environment };
    throw new WebhookError('REQUEST_ENVIRONMENT', 'this server does not check sets');
  }

  function refuseBusy(): void {
    const reasons = [...options.notReady(), ...(options.isDraining() ? ['draining'] : [])];
    const { maxInFlight } = limits.check;
    if (running.size >= maxInFlight) reasons.push(`${maxInFlight} checks are in flight`);
    if (reasons.length > 0)
      throw new WebhookError('SERVER_BUSY', `the server cannot check sets now: ${reasons.join(', ')}`, {
        hint: 'try again',
      });
  }

  async function callerFor(
    service: CheckService,
    request: IncomingMessage,
    environment: string,
  ): Promise<Caller> {
    const rules = service.callerRules();
    if (rules === undefined)
      throw new WebhookError('REQUEST_ENVIRONMENT', 'this server has no Project with environments', {
        hint: 'start the server with serve --project FILE, because it uses only its own Project',
      });
    const { serverKey, uses } = service;
    const caller = await verifyCaller(request, environment, {
      ...rules,
      serverKey,
      uses,
      now: options.now(),
    });
    requireDeployer(rules.project, environment, caller);
    return caller;
  }

  /** Marks a token as used, because each token is valid for one check. @throws {WebhookError} CALLER_REFUSED */
  async function markTokenUsed({ token }: Caller, { uses }: CheckService): Promise<void> {
    if (token === undefined) return;
    const verdict = await useOnce(token, uses, options.now());
    if (!verdict.ok) throw callerRefused(verdict.reason);
  }

  function onError(request: IncomingMessage, response: ServerResponse, error: unknown): void {
    const failure = failureOf(error);
    metrics.failure(failure.code);
    if (isRequestError(error)) {
      log({ level: 'warn', event: 'refused', code: error.code, message: error.message });
      if (error.code === 'CALLER_REFUSED') response.setHeader('www-authenticate', 'Bearer');
      refuse(request, response, error, options.warnings(false));
      return;
    }
    log(failureEvent(error, { about: 'check' }));
    // If the body was not fully read, the connection is closed, so that the rest is not mistaken for another request.
    sendJson(
      response,
      httpStatusOf(error),
      JSON.stringify({ error: failure, ...warningsField(options.warnings(false)) }),
      !request.complete,
    );
  }

  return {
    handle(request, response) {
      const served = serve(request, response)
        .catch((error: unknown) => onError(request, response, error))
        .finally(() => running.delete(served));
      running.add(served);
    },
    async settled() {
      while (running.size > 0) await Promise.all(running);
    },
  };
}

/** Whether a denial only waits, and for its process among others. One that lacks only approvals has always been counted as `deny`. */
const isHeldBack = ({ findings }: CheckResult['decision'], statement: string): boolean =>
  obstaclesAmong(findings).length > 0 && onlyWaits(at(parseJson(statement), 'predicate'));

/** The HTTP status for an error: 422 for faulty input, 503 if the ledger, a key or the server is unavailable, 504 for a timeout. */
export function httpStatusOf(error: unknown): number {
  if (error instanceof EngineError) return /^(?:INPUT|RECORD)_/.test(error.code) ? 422 : 500;
  if (error instanceof AttestError) return 503;
  if (!(error instanceof WebhookError)) return 500;
  return error.code === 'DEADLINE' ? 504 : error.code === 'NOT_READY' ? 503 : 500;
}
