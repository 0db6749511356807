// SPDX-License-Identifier: Apache-2.0
// Downloads one address. Each redirect passes the rules for hosts again, and only the first origin receives credentials.
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import type { NetworkRules } from '../../../attest/oci/address.ts';
import { basicAuthorization, type Credentials } from '../../../attest/oci/credentials.ts';
import { send } from '../../../attest/oci/http.ts';
import { redirectOf } from '../../../attest/oci/session.ts';
import { isLoopback } from '../../../base/proxy.ts';
import { MIB } from '../../../base/units.ts';
import type { RemoteFile } from '../../../engine/render/remote.ts';
import { type Access, type Download, failed } from './access.ts';

export const MAX_REDIRECTS = 5;
/** The limit for a packed chart, a layer or a file. */
export const MAX_BYTES = 64 * MIB;
const TIMEOUT_MS = 120_000;

/** How an address is read. */
export interface WebOptions {
  readonly rules: NetworkRules;
  /** Credentials, and the only origin that receives them. */
  readonly login?: { readonly origin: string; readonly credentials: Credentials } | undefined;
  readonly maxBytes?: number;
  /** If true, the server may compress the response. Archives are taken as they are sent, as Helm takes them. */
  readonly isText?: boolean;
}

/**
 * Parses a web address. http becomes https unless the host is this machine: anybody on the network could otherwise choose what is pinned.
 * @throws {EngineError} RENDER_FETCH
 */
export function webAddress(text: string, base?: string): URL {
  const url = URL.parse(text, base);
  if (url === null || !/^https?:$/.test(url.protocol)) throw failed('its address must begin with https://');
  if (!isLoopback(url)) url.protocol = 'https:';
  return url;
}

/** The user and the password in an address. */
export const loginIn = ({ origin, username, password }: URL): WebOptions['login'] =>
  username === '' && password === ''
    ? undefined
    : { origin, credentials: { user: decodeURIComponent(username), password: decodeURIComponent(password) } };

/** Reads an address. Rejects with {EngineError} RENDER_FETCH, or {AttestError} REGISTRY_… */
export async function readAddress(address: URL, options: WebOptions): Promise<Buffer> {
  const { rules, login = loginIn(address), maxBytes = MAX_BYTES, isText = false } = options;
  let url = new URL(address.origin + address.pathname + address.search);
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
    const headers = {
      ...(isText ? { 'accept-encoding': 'gzip' } : {}),
      ...(login?.origin === url.origin ? { authorization: basicAuthorization(login.credentials) } : {}),
    };
    const request = { method: 'GET', url, headers, maxBytes, timeoutMs: TIMEOUT_MS, isRaw: true } as const;
    const response = await send(request, rules);
    const next = redirectOf(response, url);
    if (next !== undefined) url = webAddress(next.href);
    else if (response.status !== 200) throw refusal(url, response.status);
    else if (isText && response.headers['content-encoding'] === 'gzip')
      return promisify(gunzip)(response.body, { maxOutputLength: maxBytes });
    else return response.body;
  }
  throw failed(`${JSON.stringify(address.host)} redirects more than ${MAX_REDIRECTS} times`);
}

const refusal = ({ host, pathname }: URL, status: number): Error =>
  failed(
    `${JSON.stringify(host + pathname)} answered HTTP ${status}`,
    status === 401 || status === 403
      ? 'for a chart repository, log in with helm repo add NAME URL --username USER; credentials go only to the host of that URL'
      : undefined,
  );

export async function downloadFile({ url }: RemoteFile, { rules }: Access): Promise<Download> {
  return { content: await readAddress(webAddress(url), { rules }) };
}
