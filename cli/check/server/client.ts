// SPDX-License-Identifier: Apache-2.0
// The HTTPS client for a Countersign server, used by `check --server`, `wait` and `status`.

import { AttestError } from '../../../attest/error.ts';
import { type HttpResponse, send } from '../../../attest/oci/http.ts';
import { oneLine } from '../../../base/escape/log.ts';
import { at, textsAt } from '../../../base/json/fields.ts';
import { parseStrict } from '../../../base/json/strict.ts';
import { MIB } from '../../../base/units.ts';
import { EngineError } from '../../../engine/index.ts';
import { readSource } from '../../../project/files/read.ts';
import type { Args } from '../../args.ts';
import { UsageError } from '../../exit.ts';

/** The address of a server, and how its certificate is verified. */
export interface ServerAddress {
  readonly url: URL;
  /** CA certificates (PEM) that must prove the server. Without them, those of Node apply. */
  readonly ca?: string;
}

/** One request to a server. */
interface ServerCall extends ServerAddress {
  /** The id token of the job. It is sent only to this server, after the certificate of the server is verified. */
  readonly token?: string;
  /** Two minutes by default. */
  readonly timeoutMs?: number;
}

/** A request to check a set of objects. */
interface CheckCall extends ServerCall {
  readonly environment: string;
  /** The types of the files that the job found and does not send. */
  readonly unsent?: readonly string[];
}

/** The size limit of a server for requests. Its responses are smaller. */
const MAX_BYTES = 32 * MIB;
/** A server gives up after a minute, and sending takes time too. */
const TIMEOUT_MS = 120_000;

/** @throws {UsageError} if the value is not an https URL @throws {EngineError} INPUT_UNREADABLE */
export function serverOf(args: Args): ServerAddress {
  const text = args.text('server') ?? '';
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== 'https:' || url.username !== '' || url.password !== '' || /[?#]/.test(text))
    throw new UsageError(
      '--server must be an https URL without user, query and fragment',
      'for example https://countersign.example:8443',
    );
  url.pathname = `${url.pathname.replace(/\/+$/, '')}/v1/check`;
  return { url, ...caOf(args) };
}

/** The certificates of `--server-ca`. @throws {UsageError} if the file has none @throws {EngineError} INPUT_UNREADABLE */
export function caOf(args: Args): Pick<ServerAddress, 'ca'> {
  const file = args.text('server-ca');
  if (file === undefined) return {};
  const ca = Buffer.from(readSource(file).bytes).toString('latin1');
  if (ca.includes('-----BEGIN CERTIFICATE-----')) return { ca };
  throw new UsageError(
    `--server-ca ${JSON.stringify(file)} holds no certificate`,
    'use a PEM file, such as ca.crt in the state folder of the server',
  );
}

/**
 * Sends a check request and returns the body of the response, which is not verified yet. Redirects are not followed.
 * @throws {EngineError} INPUT_TOO_LARGE
 * @throws {AttestError} SERVER_UNAVAILABLE | SERVER_REFUSED | SERVER_ANSWER
 */
export async function postCheck(request: object, call: CheckCall): Promise<Uint8Array> {
  const { environment } = call;
  const body = Buffer.from(JSON.stringify(request));
  if (body.length > MAX_BYTES)
    throw new EngineError(
      'INPUT_TOO_LARGE',
      `the request has ${body.length} bytes, more than the limit of ${MAX_BYTES}`,
      { hint: 'a server accepts about 24 MiB of manifests at once' },
    );
  const url = new URL(call.url);
  url.searchParams.set('environment', environment);
  // Earlier servers have no rules for files. They ignore this parameter, but would refuse a new field of the body.
  for (const type of call.unsent ?? []) url.searchParams.append('unsent', type);
  // Earlier servers ignore this one too, and answer with a set of version 1.
  url.searchParams.set('set', '2');
  return callServer({ ...call, url }, 'decision', body);
}

/**
 * Sends a POST with a body, or else a GET, and returns the body of a response with the status 200.
 * @param resultName the name of the result in messages, such as `decision`
 * @throws {AttestError} SERVER_UNAVAILABLE | SERVER_REFUSED | SERVER_ANSWER
 */
export async function callServer(
  call: ServerCall,
  resultName: string,
  body?: Uint8Array,
): Promise<Uint8Array> {
  const response = await sendCall(call, resultName, body);
  if (response.status === 200) return response.body;
  throw refusalOf(response, call.url.host, resultName);
}

async function sendCall(
  { url, ca, token, timeoutMs = TIMEOUT_MS }: ServerCall,
  resultName: string,
  body: Uint8Array | undefined,
): Promise<HttpResponse> {
  const headers = {
    ...(body === undefined ? {} : { 'content-type': 'application/json' }),
    accept: 'application/json',
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
  };
  // The caller named this host on the command line, so it may have a private address.
  const rules = {
    plainHttp: url.protocol === 'http:',
    privateHosts: [url.hostname.replace(/^\[|\]$/g, '').toLowerCase()],
    ...(ca === undefined ? {} : { certificates: new Map([[url.host, ca]]) }),
  };
  try {
    const bounds = { maxBytes: MAX_BYTES, timeoutMs };
    const request = body === undefined ? { method: 'GET' as const } : { method: 'POST' as const, body };
    return await send({ ...request, url, headers, ...bounds }, rules);
  } catch (cause) {
    if (!(cause instanceof AttestError)) throw cause;
    // `send` is shared with the client for registries, so an unusable response has a code that is named after them.
    const isAnswer = cause.code === 'REGISTRY_CONTENT';
    throw new AttestError(
      isAnswer ? 'SERVER_ANSWER' : 'SERVER_UNAVAILABLE',
      `the server gives no ${resultName}: ${cause.message}`,
      { cause, hint: 'check the URL and the network; --server-ca FILE names the CA of a server of your own' },
    );
  }
}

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
