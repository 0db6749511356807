// SPDX-License-Identifier: Apache-2.0
// The Express application for the webhook's health, metrics and proof, which also forwards the API of the web UI. Admissions and checks
// are routed before it, in server.ts.
import { createHash, timingSafeEqual } from 'node:crypto';
import type { RequestListener } from 'node:http';
import type { MessagePort } from 'node:worker_threads';
import express, { type NextFunction, type Request, type Response } from 'express';
import { PROOF_PATH } from '../../attest/requests/index.ts';
import { PAGE_STATUS, type PageErrorCode } from '../error.ts';
import { failureEvent, type Log } from '../observability/log.ts';
import type { Metrics } from '../observability/metrics.ts';
import { relayInTurn } from './connections/relay.ts';
import { type ProofSettings, proofRoute } from './proof.ts';

export interface RoutesOptions {
  readonly metrics: Metrics;
  readonly log: Log;
  /** The reasons why the server is not ready; empty if it is. */
  readonly notReady: () => readonly string[];
  /** Why parts of the storage fail, such as the ledger. A replica may be ready despite that. */
  readonly troubles?: () => readonly string[];
  /** If set, `/metrics` requires it as a bearer token. Otherwise `/metrics` answers only callers on this machine. */
  readonly metricsToken?: string;
  readonly proof?: ProofSettings | undefined;
  /** Returns the function that opens a channel to the web UI's thread; undefined without a web UI. */
  readonly ui?: (() => (() => MessagePort) | undefined) | undefined;
}

/** Serves `/healthz`, `/readyz`, `/proof`, `/metrics` and the API of the web UI, and a JSON 404 for unknown paths. */
export function createRoutes(options: RoutesOptions): RequestListener {
  const app = express();
  app.disable('x-powered-by').disable('etag');
  app.get('/healthz', (_, response) => void response.json({ status: 'ok' }));
  app.get('/readyz', (_, response) => {
    const reasons = options.notReady();
    const troubles = options.troubles?.() ?? [];
    if (reasons.length === 0)
      response.json({ status: 'ready', ...(troubles.length === 0 ? {} : { troubles }) });
    else response.status(503).json({ status: 'not ready', reasons });
  });
  app.get('/metrics', async (request, response) => {
    if (!mayReadMetrics(request, options.metricsToken)) {
      const message = '/metrics answers only callers on this machine, or with the configured bearer token';
      refuse(response, { code: 'REQUEST_FORBIDDEN', message });
      return;
    }
    options.metrics.ready(options.notReady().length === 0);
    response.type(options.metrics.contentType).send(await options.metrics.text());
  });
  if (options.proof !== undefined) app.get(PROOF_PATH, proofRoute(options.proof));
  // Only the web UI's thread verifies the credentials. Without the header, it would accept the session of a browser.
  app.get(/^\/v1\/./, (request, response, next) => {
    if (request.headers.authorization === undefined) return next();
    const open = options.ui?.();
    if (open !== undefined) return relayInTurn(request, response, open);
    const message = 'this path belongs to the API of the web UI, and the server runs without a web UI';
    const hint = 'run countersign install again, or start countersign serve with --ui-listen';
    refuse(response, { code: 'REQUEST_PATH', message, hint });
  });
  app.use((request, response) => {
    const message = `no endpoint accepts ${JSON.stringify(request.method)} at this path`;
    const hint =
      'POST /v1/admit receives admissions; docs/operate/monitoring.md#endpoints lists the other paths';
    refuse(response, { code: 'REQUEST_PATH', message, hint });
  });
  // Express recognises an error handler by its four parameters.
  app.use((error: unknown, _request: Request, response: Response, _next: NextFunction) => {
    options.log(failureEvent(error, {}));
    response.status(500).json({ error: { code: 'INTERNAL', message: 'internal error' } });
  });
  return app;
}

function refuse(
  response: Response,
  error: { readonly code: PageErrorCode; readonly message: string; readonly hint?: string },
): void {
  response.status(PAGE_STATUS[error.code]).json({ error });
}

function mayReadMetrics(request: Request, token: string | undefined): boolean {
  if (token === undefined) return isLoopback(request.socket.remoteAddress ?? '');
  const given = /^Bearer (.+)$/.exec(request.headers.authorization ?? '')?.[1] ?? '';
  // Digests have equal lengths, so the time of the comparison reveals neither the length nor the content of the token.
  return timingSafeEqual(
    createHash('sha256').update(given).digest(),
    createHash('sha256').update(token).digest(),
  );
}

// Uses the address of the connection, because a caller could forge a header.
function isLoopback(address: string): boolean {
  const bare = address.replace(/^::ffff:/, '');
  return bare === '::1' || bare.startsWith('127.');
}
