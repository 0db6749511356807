// SPDX-License-Identifier: Apache-2.0
// Sends one HTTP request to the Kubernetes API server, with limits on time and size. Network failures become a `ClusterError` that holds no
// credentials.

import { type IncomingMessage, request as requestHttp } from 'node:http';
import { type RequestOptions, request } from 'node:https';
import type { Duplex } from 'node:stream';
import { errorField } from '../base/error.ts';
import { FILE_MAX_BYTES } from '../engine/manifest/index.ts';
import { ClusterError } from './error.ts';
import type { RawResponse } from './retry.ts';

/** A request fails if the API server is silent for this time. */
const SILENCE_MS = 30_000;

/**
 * Sends one request and reads the response. The default method is GET. Does not follow redirects.
 * Rejects with {ClusterError} CLUSTER_UNAVAILABLE (`cause` is the error of the connection) | CLUSTER_TOO_LARGE
 */
export async function send(
  url: URL,
  options: RequestOptions,
  withinMs: number,
  sent?: string,
): Promise<RawResponse> {
  const late = AbortSignal.timeout(Math.max(1, Math.ceil(withinMs)));
  // Node sends no length for a DELETE by itself. The server would read the body as the start of the next request.
  const length = sent === undefined ? {} : { 'content-length': Buffer.byteLength(sent) };
  const headers = { accept: 'application/json', ...length, ...options.headers };
  try {
    const response = await responseTo(url, { ...options, headers, signal: late }, { sent });
    const body = await bodyOf(response, url);
    const retryAfter = response.headers['retry-after'];
    return { status: response.statusCode ?? 0, body, ...(retryAfter === undefined ? {} : { retryAfter }) };
  } catch (cause) {
    if (cause instanceof ClusterError) throw cause;
    const why = late.aborted ? `no complete answer within ${Math.ceil(withinMs / 1000)} s` : reasonOf(cause);
    throw unreachable(url, why, cause);
  }
}

const unreachable = (url: URL, why: string, cause?: unknown): ClusterError =>
  new ClusterError(
    'CLUSTER_UNAVAILABLE',
    `the API server ${JSON.stringify(url.host)} does not answer: ${why}`,
    { hint: 'check the network, and the context of the kubeconfig', cause },
  );

/** Explains a failed connection by its error code. For a proxy only the HTTP status is shown, because its address may hold a password. */
function reasonOf(cause: unknown): string {
  const status = /^Bad response: (\d{3})$/.exec(String(errorField(cause, 'message')))?.[1];
  if (status !== undefined) return `the proxy answered HTTP ${status}`;
  return String(errorField(cause, 'code') ?? 'no connection');
}

/**
 * Sends a GET and resolves when the response begins. The caller reads the body, which may be endless.
 * Rejects with {ClusterError} CLUSTER_UNAVAILABLE
 */
export function stream(url: URL, options: RequestOptions, silenceMs: number): Promise<IncomingMessage> {
  return responseTo(url, options, { silenceMs }).catch((cause: unknown) => {
    throw cause instanceof ClusterError ? cause : unreachable(url, reasonOf(cause), cause);
  });
}

/** Sends a request for another protocol. Resolves with the connection, or with the response that refuses. Rejects as `stream` does */
export function switchProtocol(
  url: URL,
  options: RequestOptions,
): Promise<{ readonly socket: Duplex } | { readonly refusal: IncomingMessage }> {
  return new Promise((resolve, reject) => {
    const sent = url.protocol === 'http:' ? requestHttp(url, options) : request(url, options);
    sent.setTimeout(SILENCE_MS, () =>
      sent.destroy(unreachable(url, `no data within ${SILENCE_MS / 1000} s`)),
    );
    sent.on('error', (cause) =>
      reject(cause instanceof ClusterError ? cause : unreachable(url, reasonOf(cause), cause)),
    );
    sent.on('upgrade', (_, socket, head) => {
      socket.setTimeout(0).setNoDelay().unshift(head);
      resolve({ socket });
    });
    sent.on('response', (refusal) => resolve({ refusal }));
    sent.end();
  });
}

function responseTo(
  url: URL,
  options: RequestOptions,
  { sent: body, silenceMs = SILENCE_MS }: { readonly sent?: string | undefined; readonly silenceMs?: number },
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const sent = url.protocol === 'http:' ? requestHttp(url, options) : request(url, options);
    sent.setTimeout(silenceMs, () => sent.destroy(unreachable(url, `no data within ${silenceMs / 1000} s`)));
    sent.on('error', reject);
    sent.on('response', resolve);
    sent.end(body);
  });
}

/** Reads the whole body of a response. Rejects with {ClusterError} CLUSTER_TOO_LARGE */
export async function bodyOf(response: IncomingMessage, { pathname }: URL): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response) {
    const bytes = Buffer.from(chunk);
    size += bytes.length;
    if (size > FILE_MAX_BYTES)
      throw new ClusterError(
        'CLUSTER_TOO_LARGE',
        `the API server sent more than ${FILE_MAX_BYTES} bytes at once for ${JSON.stringify(pathname)}`,
        { hint: '--without RESOURCE leaves one out and notes it in the result' },
      );
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}
