// SPDX-License-Identifier: Apache-2.0
// Sends the JSON responses of the server's endpoints, and the HTTP errors for requests that are malformed, too large or too slow.
import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import type { Server } from 'node:https';
import type { Duplex } from 'node:stream';
import { REQUEST_STATUS, type RequestErrorCode, WebhookError } from '../error.ts';
import type { Log } from '../observability/log.ts';

/** Sends JSON text. With `close` the connection is closed afterwards. */
export function sendJson(response: ServerResponse, status: number, json: string, close = false): void {
  if (response.headersSent || response.destroyed) return;
  response.writeHead(status, { ...headersOf(json), ...(close ? { connection: 'close' } : {}) });
  response.end(json);
}

const headersOf = (json: string): Record<string, string | number> => ({
  'content-type': 'application/json',
  'content-length': Buffer.byteLength(json),
});

/** The default hints for refused requests. */
const HINTS: Readonly<Partial<Record<RequestErrorCode, string>>> = {
  REQUEST_METHOD: 'send a POST',
  REQUEST_CONTENT_TYPE: 'send JSON with the header content-type: application/json',
  REQUEST_ENCODING: 'send the body uncompressed',
  REQUEST_TOO_LARGE: 'send fewer or smaller objects',
  REQUEST_TIMEOUT: 'send the whole request at once, and check the network',
  REQUEST_HEADERS: 'send fewer or shorter headers',
  REQUEST_EMPTY: 'send the request as JSON',
  REQUEST_SYNTAX: 'send one JSON value in UTF-8',
  REQUEST_DUPLICATE_KEY: 'name each key of an object once',
  REQUEST_SHAPE: 'docs/reference/webhook.md describes the request',
};

/** The field `warnings` of an answer to a job. It is absent if there are none. */
export const warningsField = (warnings: readonly string[] = []): { warnings?: readonly string[] } =>
  warnings.length === 0 ? {} : { warnings };

/** The JSON body for an error. */
function errorJson(
  { code, message, hint = HINTS[code] }: WebhookError<RequestErrorCode>,
  warnings?: readonly string[],
): string {
  return JSON.stringify({ error: { code, message, ...(hint ? { hint } : {}) }, ...warningsField(warnings) });
}

/** Whether an error turns a request away before any decision, as for a malformed body or a refused caller. It gets an HTTP error status. */
export function isRequestError(error: unknown): error is WebhookError<RequestErrorCode> {
  return error instanceof WebhookError && Object.hasOwn(REQUEST_STATUS, error.code);
}

/**
 * Refuses a request with an HTTP status and a JSON error. The rest of the request is read and discarded, within the request timeout,
 * before the answer ends. With `Connection: close`, the connection would otherwise be reset before the client has read the error.
 */
export function refuse(
  request: IncomingMessage,
  response: ServerResponse,
  error: WebhookError<RequestErrorCode>,
  warnings?: readonly string[],
): void {
  const { code } = error;
  if (code === 'REQUEST_METHOD') response.setHeader('allow', 'POST');
  if (code === 'SERVER_MEMORY') response.setHeader('retry-after', '1');
  const json = errorJson(error, warnings);
  // Nothing is left to read, or the connection stays open, so the answer can end at once.
  if (request.complete || response.shouldKeepAlive) {
    sendJson(response, REQUEST_STATUS[code], json);
    request.resume();
    return;
  }
  response.writeHead(REQUEST_STATUS[code], headersOf(json));
  response.write(json);
  request
    .once('close', () => response.end())
    .once('end', () => response.end())
    .resume();
}

/** Handles clients that send no complete HTTP request: answers and logs the error, then closes the connection. */
export function handleClientErrors(server: Server, log: Log): void {
  server.on('clientError', (cause: NodeJS.ErrnoException, socket) => {
    const error = errorOf(cause);
    // Send nothing to a client that has disconnected, or after an answer has begun, because the client would read both as one.
    if (error !== undefined && socket.writable && !isAnswered(socket)) {
      log({ level: 'warn', event: 'refused', code: error.code, message: error.message });
      const json = errorJson(error);
      const status = REQUEST_STATUS[error.code];
      socket.write(
        `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(json)}\r\n\r\n${json}`,
      );
    }
    socket.destroy(cause);
  });
}

function errorOf({ code }: NodeJS.ErrnoException): WebhookError<RequestErrorCode> | undefined {
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT')
    return new WebhookError('REQUEST_TIMEOUT', 'the request was not complete in time');
  if (code === 'HPE_HEADER_OVERFLOW') return new WebhookError('REQUEST_HEADERS', 'the headers are too large');
  return code?.startsWith('HPE_') === true
    ? new WebhookError('REQUEST_SYNTAX', 'the request is not valid HTTP', { hint: 'send HTTP/1.1 over TLS' })
    : undefined;
}

/** Whether an answer has begun on a connection. Node stores the current answer under this name and uses it for the same purpose. */
function isAnswered(socket: Duplex): boolean {
  const answer: ServerResponse | null | undefined = Reflect.get(socket, '_httpMessage');
  return answer?.headersSent === true;
}
