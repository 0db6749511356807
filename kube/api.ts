// SPDX-License-Identifier: Apache-2.0
// The Kubernetes client with which a running server reads, writes and watches objects. It reuses connections. `ask` sends any request and
// leaves retries to its callers; the inherited `get` only reads, and retries.

import { Agent, type RequestOptions } from 'node:https';
import { type ConnectionOptions, createSecureContext, type SecureContext } from 'node:tls';
import { orUndefined } from '../base/error.ts';
import { parseJson } from '../base/json/parse.ts';
import {
  type Cluster,
  type ClusterAccess,
  type ClusterOptions,
  clusterOf,
  openAccess,
  refusalOf,
} from './access.ts';
import { ClusterError } from './error.ts';
import { bodyOf, send, stream } from './request.ts';

/** One request to the API server. */
export interface ApiRequest {
  /** Default: GET. */
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** The path with its query, such as `/api/v1/namespaces/shop/pods?limit=1`. */
  readonly path: string;
  /** Bytes are JSON already, and are sent as they are. */
  readonly body?: object;
  /** Returns every status, with the body in `bytes`, instead of rejecting. */
  readonly returnsRefusal?: true;
  /** Default: `application/json`. A PATCH requires its own type, such as `application/merge-patch+json`. */
  readonly contentType?: string;
  readonly accept?: string;
  /** Default: 10 seconds. */
  readonly withinMs?: number;
}

/** The response of the API server: a success, 404 (the object is missing) or 409 (a conflict with another writer). */
export interface ApiResponse {
  readonly status: number;
  /** The parsed body. Undefined for 404 and 409. */
  readonly value: unknown;
  readonly bytes: Uint8Array;
}

/** Access to an API server for a program that runs for a long time. */
export interface ClusterApi extends Cluster {
  /** Sends a request once. Rejects with {ClusterError} CLUSTER_* for every status but 2xx, 404 and 409. */
  ask(request: ApiRequest): Promise<ApiResponse>;
  /**
   * Yields the lines of a watch until the API server ends it or the signal aborts.
   * Throws {ClusterError} CLUSTER_*, or the error of a connection that breaks.
   */
  lines(request: Pick<ApiRequest, 'path' | 'accept'>, signal: AbortSignal): AsyncIterable<string>;
  /** Closes the idle connections. */
  close(): void;
}

const WITHIN_MS = 10_000;
/** The API server ends each watch earlier than this (watch.ts), so a longer silence means that the connection is dead. */
const WATCH_SILENCE_MS = 75_000;
const RIGHTS_HINT =
  'give this right to the service account of the server; the Helm chart lists all rights that it uses';

/** Reads the address and the user. Sends no request yet. Rejects with {ClusterError} CLUSTER_CONFIG */
export async function openClusterApi(options: ClusterOptions): Promise<ClusterApi> {
  const opened = await openAccess(options);
  const agent = new Agent({ keepAlive: true, timeout: 20_000 });
  const withContext = sharingContext();
  const access: ClusterAccess = {
    ...opened,
    options: async () => withContext(keptAlive(await opened.options(), agent)),
  };
  return {
    ...clusterOf(access, options),
    ask: (request) => ask(access, request),
    lines: (request, signal) => lines(access, request, signal),
    close: () => agent.destroy(),
  };
}

/**
 * Swaps in the shared keep-alive agent, because the client library makes a new connection for each request. A proxy's agent is not
 * replaced.
 */
const keptAlive = (options: RequestOptions, agent: Agent): RequestOptions =>
  options.agent?.constructor === Agent ? { ...options, agent } : options;

/** Lets all connections with the same certificates share one TLS context. A server has hundreds of watches, each with a connection. */
function sharingContext(): (
  options: RequestOptions,
) => RequestOptions & Pick<ConnectionOptions, 'secureContext'> {
  let last: { readonly key: string; readonly secureContext: SecureContext | undefined } | undefined;
  return (options) => {
    if (options.agent?.constructor !== Agent) return options;
    const key = [options.ca, options.cert, options.key].join('\n');
    // A damaged certificate gives no context. The request then fails with its usual error.
    if (last?.key !== key) last = { key, secureContext: orUndefined(() => createSecureContext(options)) };
    return { ...options, secureContext: last.secureContext };
  };
}

async function optionsFor(access: ClusterAccess, request: ApiRequest): Promise<RequestOptions> {
  const { method = 'GET', body, contentType = 'application/json', accept = 'application/json' } = request;
  const options = await access.options();
  const type = body === undefined ? {} : { 'content-type': contentType };
  // The API server derives the name of the field manager from the user agent.
  return {
    ...options,
    method,
    headers: { ...options.headers, ...type, accept, 'user-agent': 'countersign' },
  };
}

async function ask(access: ClusterAccess, request: ApiRequest): Promise<ApiResponse> {
  const { path, withinMs = WITHIN_MS } = request;
  const text =
    request.body instanceof Uint8Array
      ? Buffer.from(request.body).toString()
      : request.body && JSON.stringify(request.body);
  const once = async (): ReturnType<typeof send> =>
    send(new URL(`${access.server}${path}`), await optionsFor(access, request), withinMs, text);
  const first = await once();
  const { status, body } = first.status === 401 && access.renew() ? await once() : first;
  if (status === 404 || status === 409 || (request.returnsRefusal && status > 299))
    return { status, value: undefined, bytes: body };
  if (status < 200 || status > 299) throw refusalOf(path, status, body, RIGHTS_HINT);
  try {
    return { status, value: parseJson(body.toString('utf8')), bytes: body };
  } catch {
    // The parser's own message quotes the body, which may hold a Secret.
    throw new ClusterError('CLUSTER_UNAVAILABLE', `the answer for ${JSON.stringify(path)} must be JSON`, {
      hint: 'check that the kubeconfig names a Kubernetes API server',
    });
  }
}

async function* lines(
  access: ClusterAccess,
  request: ApiRequest,
  signal: AbortSignal,
): AsyncGenerator<string> {
  const url = new URL(`${access.server}${request.path}`);
  const response = await stream(url, { ...(await optionsFor(access, request)), signal }, WATCH_SILENCE_MS);
  try {
    const { statusCode = 0 } = response;
    if (statusCode === 401) access.renew();
    if (statusCode !== 200)
      throw refusalOf(request.path, statusCode, await bodyOf(response, url), RIGHTS_HINT);
    let rest = '';
    for await (const chunk of response.setEncoding('utf8')) {
      const parts = `${rest}${chunk}`.split('\n');
      rest = parts.pop() ?? '';
      yield* parts.filter((line) => line !== '');
    }
  } finally {
    response.destroy();
  }
}
