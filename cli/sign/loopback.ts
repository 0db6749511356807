// SPDX-License-Identifier: Apache-2.0
// Listens only on this machine, for the one request with which the browser returns from a login. See RFC 8252 §7.3.
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { AttestError } from '../../attest/error.ts';
import { type RedirectParameters, readRedirect } from '../../attest/login/index.ts';
import { codeOf } from '../../base/error.ts';

/** The port is fixed, because many providers compare the whole URI with the registered one. */
export const DEFAULT_URI = 'http://127.0.0.1:18250/callback';
const BROWSER_MS = 5 * 60_000;

/** An address on this machine that waits for the browser. */
export interface RedirectListener {
  readonly uri: string;
  /** Rejects with {AttestError} LOGIN_REFUSED after five minutes. */
  readonly received: Promise<RedirectParameters>;
  readonly close: () => void;
}

/**
 * Listens at the Project's redirect URI, or else at the default one. If the default port is taken, a free port is used, which some
 * providers accept.
 * @throws {AttestError} LOGIN_UNAVAILABLE if the port of the Project's URI cannot be used
 */
export async function openRedirectListener(
  stated: string | undefined,
  note: (text: string) => void,
): Promise<RedirectListener> {
  let uri = stated ?? DEFAULT_URI;
  const url = URL.parse(uri);
  if (url === null) throw unusable(uri, 'its port is not valid');
  const { promise: received, resolve, reject } = Promise.withResolvers<RedirectParameters>();
  const server = createServer((request, response) => {
    const requested = URL.parse(request.url ?? '/', url.origin);
    if (request.method !== 'GET' || requested?.pathname !== url.pathname) {
      response.writeHead(404).end();
      return;
    }
    response.writeHead(200, { 'content-type': 'text/plain; charset=utf-8', connection: 'close' });
    response.end('You may close this window and look at the terminal.\n', () =>
      resolve(readRedirect(requested.searchParams)),
    );
  });
  const host = url.hostname === '[::1]' ? '::1' : '127.0.0.1';
  try {
    await listen(server, host, Number(url.port || 80));
  } catch (cause) {
    const why = codeOf(cause) === 'EADDRINUSE' ? 'another program uses its port' : String(codeOf(cause));
    if (stated !== undefined) throw unusable(uri, why, cause);
    url.port = String(await listen(server, host, 0));
    uri = url.href;
    note(`cannot listen at ${DEFAULT_URI} (${why}), so the provider must accept ${uri}`);
  }
  const hint = `if the provider showed an error, check that its client has the redirect URI ${uri}`;
  const timer = setTimeout(
    () =>
      reject(new AttestError('LOGIN_REFUSED', 'nobody completed the login within five minutes', { hint })),
    BROWSER_MS,
  );
  const close = (): void => {
    clearTimeout(timer);
    server.close();
    // Browsers open spare connections, which would keep the command from ending.
    server.closeAllConnections();
  };
  return { uri, received, close };
}

async function listen(server: Server, host: string, port: number): Promise<number> {
  await once(server.listen(port, host), 'listening');
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : port;
}

const unusable = (uri: string, why: string, cause?: unknown): AttestError =>
  new AttestError('LOGIN_UNAVAILABLE', `cannot listen at ${JSON.stringify(uri)}: ${why}`, {
    cause,
    hint: 'free that port, use --login device, or change login.redirectUri in the Project and at the provider',
  });
