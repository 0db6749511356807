// SPDX-License-Identifier: Apache-2.0
// The HTTP side of the routes for changes. The caller is identified before anything is looked up or a body is read.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { failureOf, orUndefined } from '../../../base/error.ts';
import { MAX_ITEM_BYTES } from '../../../project/changes/items.ts';
import { WebhookError } from '../../error.ts';
import { type BodyMemory, checkHeaders, readBody } from '../../http/body.ts';
import type { Limits } from '../../http/limits.ts';
import { isRequestError, refuse, sendJson, warningsField } from '../../http/reply.ts';
import { failureEvent } from '../../observability/log.ts';
import { queryOf } from '../check/caller.ts';
import { httpStatusOf } from '../check/endpoint.ts';
import { callerRefused, identify } from '../identity.ts';
import type { JobWarnings } from '../warnings.ts';
import type { ChangesContext } from './context.ts';
import type { ChangeRoutes } from './routes.ts';

const PATH = /^(\/v1\/(?:changes|applications|rollbacks|statements))(?:\/([^/?]+)(\/objects)?)?(?:\?|$)/;
/** Each `deploy` that waits holds one request open. */
const MOST_OPEN = 512;

export const isChangesPath = ({ url = '' }: IncomingMessage): boolean => PATH.test(url);

export interface ChangesEndpoint {
  handle(request: IncomingMessage, response: ServerResponse): void;
  /** Answers the callers that wait, and resolves when all requests have finished. */
  settled(): Promise<void>;
}

interface EndpointOptions {
  readonly limits: Limits;
  readonly warnings: JobWarnings;
  readonly notReady: () => readonly string[];
}

export function openChangesEndpoint(
  { routes, context }: { readonly routes: ChangeRoutes; readonly context: ChangesContext },
  { limits, warnings, notReady }: EndpointOptions,
): ChangesEndpoint {
  const { checks, log, now } = context;
  const memory: BodyMemory = { bytes: 0 };
  const running = new Set<Promise<void>>();
  const stopping = new AbortController();
  let open = 0;

  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [, root, name, tail = ''] = PATH.exec(request.url ?? '') ?? [];
    const key = `${request.method} ${root}${name === undefined ? '' : '/*'}${tail}`;
    const route = routes[key];
    if (route === undefined)
      throw new WebhookError('REQUEST_METHOD', 'this path does not accept the method', {
        hint: 'docs/reference/api.md lists the routes',
      });
    const bounds = {
      ...limits,
      ...limits.check,
      ...(root !== '/v1/changes' && { maxBodyBytes: MAX_ITEM_BYTES.statement }),
    };
    if (request.method === 'POST') checkHeaders(request, bounds);
    const reasons = [
      ...notReady(),
      ...(stopping.signal.aborted ? ['draining'] : []),
      ...(open >= MOST_OPEN ? [`${MOST_OPEN} requests are open`] : []),
    ];
    if (reasons.length > 0)
      throw new WebhookError('SERVER_BUSY', `the server cannot answer now: ${reasons.join(', ')}`, {
        hint: 'try again',
      });
    const rules = checks.callerRules();
    if (rules === undefined) throw callerRefused('this server has no Project with environments');
    const identity = await identify(request, {
      ...rules,
      serverKey: checks.serverKey,
      uses: checks.uses,
      now: now(),
    });
    const gone = new AbortController();
    response.once('close', () => gone.abort());
    let held = 0;
    const body = async (): Promise<Uint8Array> => {
      const bytes = request.destroyed ? undefined : await readBody(request, bounds, memory);
      if (bytes === undefined) throw new WebhookError('REQUEST_EMPTY', 'the caller has gone');
      held = bytes.length;
      identity.checkBody(bytes);
      return bytes;
    };
    open += 1;
    try {
      const signal = AbortSignal.any([gone.signal, stopping.signal]);
      const answer = await route({
        identity,
        body,
        signal,
        query: queryOf(request),
        name: orUndefined(() => decodeURIComponent(name ?? '')) ?? '',
      });
      sendJson(
        response,
        200,
        JSON.stringify({ ...answer, ...warningsField(warnings(true)) }),
        stopping.signal.aborted,
      );
    } finally {
      open -= 1;
      memory.bytes -= held;
    }
  }

  function onError(request: IncomingMessage, response: ServerResponse, error: unknown): void {
    if (isRequestError(error)) {
      log({ level: 'warn', event: 'refused', code: error.code, message: error.message });
      if (error.code === 'CALLER_REFUSED') response.setHeader('www-authenticate', 'Bearer');
      refuse(request, response, error);
      return;
    }
    log(failureEvent(error, { about: 'check' }));
    sendJson(response, httpStatusOf(error), JSON.stringify({ error: failureOf(error) }), !request.complete);
  }

  return {
    handle(request, response) {
      const served = serve(request, response)
        .catch((error: unknown) => onError(request, response, error))
        .finally(() => running.delete(served));
      running.add(served);
    },
    async settled() {
      stopping.abort();
      while (running.size > 0) await Promise.all(running);
    },
  };
}
