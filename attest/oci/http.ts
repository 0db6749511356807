// SPDX-License-Identifier: Apache-2.0
import { type IncomingHttpHeaders, type IncomingMessage, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { isIP } from 'node:net';
import { AttestError } from '../error.ts';
import { checkAddress, guardedLookup, type NetworkRules } from './address.ts';

/** One HTTP request. Redirects are not followed. */
export interface HttpRequest {
  readonly method: 'GET' | 'HEAD' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** The maximum size of the answer's body. A longer one is an error. */
  readonly maxBytes: number;
  /** The time limit for the whole request. */
  readonly timeoutMs: number;
}

/** A complete answer. */
export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/**
 * Sends one request and reads the whole answer. https uses Node's root certificates, to which `NODE_EXTRA_CA_CERTS` and `--use-system-ca`
 * add others. http is allowed only to this machine, and only if the rules say so.
 * @throws {AttestError} REGISTRY_ADDRESS | REGISTRY_UNAVAILABLE | REGISTRY_CONTENT (too large, or compressed without being asked)
 */
export function send(request: HttpRequest, rules: NetworkRules): Promise<HttpAnswer> {
  const { url } = request;
  const host = url.hostname.replace(/^\[|\]$/g, '').toLowerCase();
  if (url.protocol !== 'https:' && !(url.protocol === 'http:' && rules.plainHttp))
    throw new AttestError('REGISTRY_ADDRESS', `${JSON.stringify(url.origin)} must be https`, {
      hint: 'use --plain-http only for a registry on this machine',
    });
  // Node does not call `lookup` for an IP address, so it is checked here.
  if (isIP(host) !== 0) checkAddress(host, host, rules);
  return new Promise((fulfil, reject) => {
    const options = {
      method: request.method,
      headers: {
        'user-agent': 'countersign',
        'accept-encoding': 'identity',
        ...lengthOf(request),
        ...request.headers,
      },
      lookup: guardedLookup(host, rules),
      agent: false,
      // Set explicitly, because job images may set NODE_TLS_REJECT_UNAUTHORIZED=0, which would trust anybody on the network path.
      rejectUnauthorized: true,
      ...proofOf(url.host, rules),
      ...(rules.signal === undefined ? {} : { signal: rules.signal }),
    } as const;
    const onAnswer = (response: IncomingMessage): void => {
      collect(response, request).then(fulfil, fail);
    };
    const sent =
      url.protocol === 'https:' ? requestHttps(url, options, onAnswer) : requestHttp(url, options, onAnswer);
    const timer = setTimeout(
      () => sent.destroy(new Error(`no answer within ${request.timeoutMs} ms`)),
      request.timeoutMs,
    );
    const fail = (cause: unknown): void => {
      sent.destroy();
      reject(failureOf(cause, url));
    };
    sent.on('error', fail);
    sent.on('close', () => clearTimeout(timer));
    sent.end(request.body);
  });
}

/** The certificates that a host must be verified with. If the rules list certificates for a host, no others count. */
function proofOf(host: string, { certificates }: NetworkRules): { readonly ca?: string } {
  const ca = certificates?.get(host);
  return ca === undefined ? {} : { ca };
}

const lengthOf = ({ method, body }: HttpRequest): Record<string, string> =>
  method === 'POST' || method === 'PUT' ? { 'content-length': String(body?.length ?? 0) } : {};

async function collect(
  response: IncomingMessage,
  { method, maxBytes, url }: HttpRequest,
): Promise<HttpAnswer> {
  const chunks: Buffer[] = [];
  let size = 0;
  const encoding = response.headers['content-encoding'];
  if (encoding !== undefined && encoding !== 'identity')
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

const tooLarge = (url: URL, maxBytes: number): AttestError =>
  new AttestError(
    'REGISTRY_CONTENT',
    `${JSON.stringify(url.host)} sent an answer with more than ${maxBytes} bytes`,
  );

function failureOf(cause: unknown, url: URL): AttestError {
  if (cause instanceof AttestError) return cause;
  const code: unknown = Reflect.get(Object(cause), 'code');
  if (code === 'ABORT_ERR')
    return new AttestError(
      'REGISTRY_UNAVAILABLE',
      `${JSON.stringify(url.host)} took too long: the time limit for all requests is over`,
      { cause },
    );
  const message = cause instanceof Error ? cause.message : 'unknown';
  return new AttestError(
    'REGISTRY_UNAVAILABLE',
    `${JSON.stringify(url.host)} cannot be reached: ${typeof code === 'string' ? code : message}`,
    { cause, hint: 'check the name and the network; set NODE_EXTRA_CA_CERTS for a private CA' },
  );
}
