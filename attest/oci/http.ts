// SPDX-License-Identifier: Apache-2.0
// The HTTP client for registries and other outside services. Unlike `fetch`, it uses the configured proxy, limits the size and time of each
// response, and can refuse private addresses.
import {
  type Agent,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request as requestHttp,
} from 'node:http';
import { request as requestHttps } from 'node:https';
import { isIP, type LookupFunction } from 'node:net';
import { errorField } from '../../base/error.ts';
import { isLoopback } from '../../base/proxy.ts';
import { AttestError } from '../error.ts';
import { checkAddress, checkedLookup, checkProxiedName, type NetworkRules } from './address.ts';
import { agentFor, usableProxyFor } from './proxy.ts';

/** One HTTP request. Redirects are not followed. */
export interface HttpRequest {
  readonly method: 'GET' | 'HEAD' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** The maximum size of the response's body. A longer one is an error. */
  readonly maxBytes: number;
  /** The time limit for the whole request. */
  readonly timeoutMs: number;
  /** If true, a body with a `Content-Encoding` is returned as it was sent. Otherwise it is an error. */
  readonly isRaw?: true;
  /** Keeps connections alive. It must use the proxy that applies, and its TLS settings replace all others. */
  readonly agent?: Agent;
}

/** A complete response. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/**
 * Sends one request and reads the whole response. https uses Node's root certificates, to which `NODE_EXTRA_CA_CERTS` and `--use-system-ca`
 * add others. http is allowed only to this machine, and only if the rules say so.
 * @throws {AttestError} REGISTRY_ADDRESS | REGISTRY_UNAVAILABLE | REGISTRY_CONTENT (too large, or compressed without being asked)
 */
export function send(request: HttpRequest, stated: NetworkRules): Promise<HttpResponse> {
  const { url } = request;
  const rules = stated.isForFiles
    ? { ...stated, plainHttp: url.protocol === 'http:' && isLoopback(url) }
    : stated;
  const host = url.hostname.replace(/^\[|\]$/g, '').toLowerCase();
  if (url.protocol !== 'https:' && !(url.protocol === 'http:' && rules.plainHttp))
    throw new AttestError('REGISTRY_ADDRESS', `${JSON.stringify(url.origin)} must be https`, {
      hint: 'use --plain-http only for a registry on this machine',
    });
  // Node does not call `lookup` for an IP address, so it is checked here.
  if (isIP(host) !== 0) checkAddress(host, host, rules);
  const connection = {
    lookup: checkedLookup(host, rules),
    signal: rules.signal,
    connectMs: rules.connectMs,
    ...trustedCertificates(url.host, rules),
    ...rules.clients?.get(url.host),
  };
  // Plain http is for this machine only, so a proxy must never see it.
  if (rules.plainHttp || usableProxyFor(url) === undefined)
    return exchange(request, { ...connection, isDirect: true });
  const checked = isIP(host) === 0 ? checkProxiedName(host, rules) : Promise.resolve();
  return checked.then(() => exchange(request, connection));
}

/** The settings of one connection. */
export interface ConnectionOptions {
  /** The certificates (PEM) that count instead of Node's own. */
  readonly ca?: string | string[] | undefined;
  /** A client certificate and its key (PEM). */
  readonly cert?: string;
  readonly key?: string;
  readonly signal?: AbortSignal | undefined;
  /** The time for connecting, which includes the tunnel of a proxy and the TLS handshake. */
  readonly connectMs?: number | undefined;
  /** Finds the addresses for a direct connection. */
  readonly lookup?: LookupFunction;
  /** If true, no proxy is used. */
  readonly isDirect?: boolean;
}

/**
 * Sends one request, through a proxy if one applies, without any rule for addresses. It is for addresses that the user has configured.
 * Addresses from manifests or from responses require {@link send}.
 * Rejects with {AttestError} REGISTRY_UNAVAILABLE | REGISTRY_CONTENT
 */
export function exchange(
  request: HttpRequest,
  { isDirect, signal, connectMs = Infinity, ...connection }: ConnectionOptions = {},
): Promise<HttpResponse> {
  const { url, timeoutMs } = request;
  return new Promise((fulfil, reject) => {
    const proxy = isDirect ? undefined : usableProxyFor(url);
    const options = {
      method: request.method,
      headers: {
        'user-agent': 'countersign',
        'accept-encoding': 'identity',
        ...lengthOf(request),
        ...request.headers,
      },
      // The agent only drops its tunnel. It waits longer than the timer below, which names the cause.
      agent: request.agent ?? (proxy === undefined ? false : agentFor(url, timeoutMs + 250)),
      // Set explicitly, because job images may set NODE_TLS_REJECT_UNAUTHORIZED=0, which would trust anybody on the network path.
      rejectUnauthorized: true,
      ...(proxy === undefined
        ? connection
        : { ca: connection.ca, cert: connection.cert, key: connection.key }),
    };
    if (signal?.aborted) return reject(failureOf(ABORTED, url, proxy));
    const onResponse = (response: IncomingMessage): void => {
      collect(response, request).then(fulfil, fail).finally(end);
    };
    const sent =
      url.protocol === 'https:'
        ? requestHttps(url, options, onResponse)
        : requestHttp(url, options, onResponse);
    // A request that waits for a proxy has no socket yet and reports nothing, so both limits reject by themselves.
    const timer = setTimeout(() => fail(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs);
    const opening =
      connectMs < timeoutMs
        ? setTimeout(() => fail(new Error(`no answer within ${connectMs} ms`)), connectMs)
        : undefined;
    // A request is written only once its connection stands.
    sent.on('finish', () => clearTimeout(opening));
    const abort = (): void => fail(ABORTED);
    const end = (): void => {
      clearTimeout(timer);
      clearTimeout(opening);
      signal?.removeEventListener('abort', abort);
    };
    const fail = (cause: unknown): void => {
      end();
      sent.destroy();
      reject(failureOf(cause, url, proxy));
    };
    signal?.addEventListener('abort', abort);
    sent.on('error', fail);
    sent.end(request.body);
  });
}

/** The cause of a failure after the caller's signal. */
const ABORTED = 'over';

/** The certificates that a host must be verified with. If the rules list certificates for a host, no others count. */
function trustedCertificates(host: string, { certificates }: NetworkRules): { readonly ca?: string } {
  const ca = certificates?.get(host);
  return ca === undefined ? {} : { ca };
}

const lengthOf = ({ method, body }: HttpRequest): Record<string, string> =>
  method === 'POST' || method === 'PUT' ? { 'content-length': String(body?.length ?? 0) } : {};

async function collect(
  response: IncomingMessage,
  { method, maxBytes, url, isRaw }: HttpRequest,
): Promise<HttpResponse> {
  const chunks: Buffer[] = [];
  let size = 0;
  const encoding = response.headers['content-encoding'];
  if (encoding !== undefined && encoding !== 'identity' && !isRaw)
    throw new AttestError(
      'REGISTRY_CONTENT',
      `${JSON.stringify(url.host)} compressed its answer without being asked`,
    );
  const stated = Number(response.headers['content-length'] ?? 0);
  if (method !== 'HEAD' && stated > maxBytes) throw tooLarge(url, maxBytes);
  for await (const chunk of response) {
    const bytes = Buffer.from(chunk);
    size += bytes.length;
    if (size > maxBytes) throw tooLarge(url, maxBytes);
    chunks.push(bytes);
  }
  if (!response.complete) throw new Error('the answer is incomplete');
  return { status: response.statusCode ?? 0, headers: response.headers, body: Buffer.concat(chunks) };
}

const TOO_LARGE = 'too large';

const tooLarge = (url: URL, maxBytes: number): AttestError =>
  new AttestError(
    'REGISTRY_CONTENT',
    `${JSON.stringify(url.host)} sent an answer with more than ${maxBytes} bytes`,
    { cause: TOO_LARGE },
  );

function failureOf(cause: unknown, url: URL, proxy: URL | undefined): AttestError {
  if (cause instanceof AttestError) return cause;
  const code = errorField(cause, 'code');
  if (cause === ABORTED)
    return new AttestError(
      'REGISTRY_UNAVAILABLE',
      `${JSON.stringify(url.host)} took too long: the time limit for all requests is over`,
    );
  const status = errorField(cause, 'statusCode');
  const message = cause instanceof Error ? cause.message : 'unknown';
  const why =
    typeof status === 'number' ? `it answered HTTP ${status}` : typeof code === 'string' ? code : message;
  const route = proxy === undefined ? '' : ` through the proxy ${JSON.stringify(proxy.host)}`;
  return new AttestError(
    'REGISTRY_UNAVAILABLE',
    `${JSON.stringify(url.host)} cannot be reached${route}: ${why}`,
    {
      cause,
      hint: code === 'EPROTO' && isLoopback(url) ? NO_TLS : hintFor(proxy, status),
    },
  );
}

const NO_TLS =
  'this port does not speak TLS: add --plain-http for a registry, or write http:// in the address';

function hintFor(proxy: URL | undefined, status: unknown): string {
  if (proxy === undefined) return 'check the name and the network; set NODE_EXTRA_CA_CERTS for a private CA';
  if (status === 407)
    return 'the proxy requires a user and a password: write it as http://USER:PASSWORD@HOST:PORT';
  return 'check that the proxy allows this host, or add the host to NO_PROXY; set NODE_EXTRA_CA_CERTS if the proxy inspects TLS';
}

/** The message of a failed {@link exchange}, for the error of the service that was called. */
export const httpFailureReason = (cause: unknown): string =>
  cause instanceof AttestError ? cause.message : 'no answer';

/** Whether an {@link exchange} failed because the response had more than `maxBytes`. */
export const isTooLarge = (cause: unknown): boolean =>
  cause instanceof AttestError && cause.cause === TOO_LARGE;
