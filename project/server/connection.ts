// SPDX-License-Identifier: Apache-2.0
// The HTTPS client for a Countersign server. It keeps its connections alive, and turns failures and refusals into errors.
import { Agent as PlainAgent } from 'node:http';
import { Agent } from 'node:https';
import { type Duplex, PassThrough } from 'node:stream';
import { AttestError } from '../../attest/error.ts';
import { exchange, type HttpRequest, type HttpResponse, send } from '../../attest/oci/http.ts';
import { proxyAgentOptions, usableProxyFor } from '../../attest/oci/proxy.ts';
import { CodedError } from '../../base/error.ts';
import { oneLine } from '../../base/escape/log.ts';
import { at, textsAt } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { MIB } from '../../base/units.ts';
import { EngineError } from '../../engine/error.ts';

/** One request. With a body it is a POST, and otherwise a GET. */
export interface ServerRequest {
  /** The path with its query, such as `/v1/changes?environment=production`. */
  readonly path: string;
  readonly body?: Uint8Array;
  /** The name of the result in messages, such as `decision`. */
  readonly resultName: string;
  /** Two minutes by default. */
  readonly timeoutMs?: number;
}

/** The address of a server, and how its certificate is verified. */
export interface ServerAddress {
  /** The paths of requests are added to its path. */
  readonly url: URL;
  /** CA certificates (PEM) that must prove the server. Without them, those of Node apply. */
  readonly ca?: string | undefined;
  /** Opens a port-forward, which replaces the network. The certificate must still have the host name of `url`. */
  readonly dial?: (() => Promise<Duplex>) | undefined;
  /** What to do if the server cannot be reached. */
  readonly hint: string;
}

export interface Connection {
  /** The server's name in messages. */
  readonly host: string;
  /**
   * Returns the body of a response with the status 200. Redirects are not followed.
   * Rejects with {AttestError} SERVER_UNAVAILABLE | SERVER_REFUSED | SERVER_ANSWER; {EngineError} INPUT_TOO_LARGE; {ClusterError} CLUSTER_*
   */
  send(request: ServerRequest, authorization?: string): Promise<Uint8Array>;
  close(): void;
}

/** The size limit of a server for requests. */
const MAX_BYTES = 32 * MIB;
/** A server gives up after a minute, and sending takes time too. */
const TIMEOUT_MS = 120_000;

/** Connects with the first request. @param verifies false only to fetch the server's proof, which needs no credential and is signed */
export function openConnection(address: ServerAddress, verifies = true): Connection {
  let agent: PlainAgent | undefined;
  const { host } = address.url;
  return {
    host,
    async send(request, authorization) {
      const http = httpRequestOf(address.url, request, authorization);
      const response = await (async () => {
        agent ??= agentOf(address, verifies);
        return transmit({ ...http, agent }, address);
      })().catch((cause: unknown) => {
        throw failureOf(cause, request.resultName, address.hint);
      });
      if (response.status === 200) return response.body;
      throw refusalOf(response, host, request.resultName);
    },
    close: () => agent?.destroy(),
  };
}

function httpRequestOf(
  base: URL,
  { path, body, timeoutMs = TIMEOUT_MS }: ServerRequest,
  authorization: string | undefined,
): HttpRequest {
  if (body !== undefined && body.length > MAX_BYTES)
    throw new EngineError(
      'INPUT_TOO_LARGE',
      `the request has ${body.length} bytes, more than the limit of ${MAX_BYTES}`,
      {
        hint: 'a server accepts about 24 MiB of manifests at once',
      },
    );
  return {
    ...(body === undefined ? { method: 'GET' } : { method: 'POST', body }),
    url: new URL(`${base.href.replace(/\/+$/, '')}${path}`),
    headers: {
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      accept: 'application/json',
      ...(authorization === undefined ? {} : { authorization }),
    },
    maxBytes: MAX_BYTES,
    timeoutMs,
  };
}

function agentOf({ url, ca, dial }: ServerAddress, rejectUnauthorized: boolean): PlainAgent {
  if (url.protocol === 'http:') return new PlainAgent({ keepAlive: true });
  const tls = { rejectUnauthorized, ...(ca === undefined ? {} : { ca }) };
  const proxy = dial === undefined ? usableProxyFor(url) : undefined;
  const agent = new Agent({ keepAlive: true, ...tls, ...(proxy && proxyAgentOptions(proxy)) });
  if (dial === undefined) return agent;
  const secure = agent.createConnection.bind(agent);
  agent.createConnection = (options, done) => {
    dial()
      .then((socket) => {
        const over = { ...options, socket };
        done?.(null, secure(over) ?? socket.destroy());
      })
      .catch((error: Error) => done?.(error, new PassThrough()));
    return undefined;
  };
  return agent;
}

function transmit(request: HttpRequest, { url, dial }: ServerAddress): Promise<HttpResponse> {
  if (dial !== undefined) return exchange(request, { isDirect: true });
  // The user has named this host, so it may have a private address.
  const privateHosts = [url.hostname.replace(/^\[|\]$/g, '').toLowerCase()];
  return send(request, { plainHttp: url.protocol === 'http:', privateHosts });
}

function failureOf(cause: unknown, resultName: string, hint: string): unknown {
  if (!(cause instanceof AttestError)) return cause;
  // A port-forward has failed. Callers try again while a server is unavailable, as during its restart.
  if (cause.cause instanceof CodedError && cause.cause.code.startsWith('CLUSTER_')) {
    const { code, message, hint: own = hint } = cause.cause;
    if (code !== 'CLUSTER_UNAVAILABLE') return cause.cause;
    return new AttestError('SERVER_UNAVAILABLE', `the server gives no ${resultName}: ${message}`, {
      cause,
      hint: own,
    });
  }
  // `send` is shared with the client for registries, so an unusable response has a code that is named after them.
  const code = cause.code === 'REGISTRY_CONTENT' ? 'SERVER_ANSWER' : 'SERVER_UNAVAILABLE';
  return new AttestError(code, `the server gives no ${resultName}: ${cause.message}`, { cause, hint });
}

/** The error of the socket behind a failed request. Undefined if the server has responded. */
export const socketErrorOf = (error: unknown): unknown =>
  error instanceof AttestError && error.cause instanceof AttestError ? error.cause.cause : undefined;

/** The warnings of a server's answer, ready to print. No signature covers them, so they are escaped and cut. */
export const warningsIn = (answer: unknown): readonly string[] =>
  textsAt(answer, 'warnings')
    .slice(0, 10)
    .map((text) => oneLine(text.slice(0, 1_000)));

/** The error for a response other than 200. The server's own message is untrusted, so it is quoted. */
function refusalOf({ status, body }: HttpResponse, host: string, resultName: string): AttestError {
  const answer: unknown = parseStrict(body)?.value;
  const error: unknown = at(answer, 'error');
  const [code, message, hint] = ['code', 'message', 'hint'].map((name): string | undefined => {
    const text: unknown = at(error, name);
    return typeof text === 'string' ? text.slice(0, 1_000) : undefined;
  });
  const quoted = message === undefined ? '' : `: ${JSON.stringify(message)}`;
  const named = code !== undefined && /^[A-Z_]{1,40}$/.test(code) ? ` ${code}` : '';
  const what = status >= 300 && status < 400 ? ', a redirect, which is not followed' : `${named}${quoted}`;
  const advice = [...(hint === undefined ? [] : [hint]), ...warningsIn(answer)].join('; ');
  return new AttestError(
    status >= 500 ? 'SERVER_UNAVAILABLE' : 'SERVER_REFUSED',
    `the server ${JSON.stringify(host)} gives no ${resultName}: ${status}${what}`,
    advice === '' ? {} : { hint: `the server says: ${advice}` },
  );
}
