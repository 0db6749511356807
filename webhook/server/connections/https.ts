// SPDX-License-Identifier: Apache-2.0
// Creates the webhook's HTTPS server with its TLS settings and timeouts, replaces its certificate, and opens its port.
import { createServer, type Server } from 'node:https';
import type { AddressInfo, Server as NetServer } from 'node:net';
import { WebhookError } from '../../error.ts';
import type { Limits } from '../../http/limits.ts';
import type { ClientTrust } from './clients.ts';

/** The server's key and certificate in PEM. */
export interface TlsIdentity {
  readonly key: string;
  readonly cert: string;
  /** Set if admissions require a client certificate. */
  readonly clients?: ClientTrust | undefined;
}

const MIN_VERSION = 'TLSv1.2';
const NO_IPV6: readonly unknown[] = ['EAFNOSUPPORT', 'EADDRNOTAVAIL', 'EPROTONOSUPPORT'];

/** Creates a server with limits against slow clients. @throws {WebhookError} CERTIFICATE_UNUSABLE */
export function httpsServer(tls: TlsIdentity, limits: Limits): Server {
  let server: Server;
  try {
    server = createServer({
      key: tls.key,
      cert: tls.cert,
      // The handshake refuses nobody. clients.ts refuses the admissions of a caller without a valid certificate.
      ...(tls.clients && { ca: tls.clients.ca, requestCert: true, rejectUnauthorized: false }),
      minVersion: MIN_VERSION,
      handshakeTimeout: limits.handshakeTimeoutMs,
      maxHeaderSize: limits.maxHeaderBytes,
      headersTimeout: limits.headersTimeoutMs,
      requestTimeout: limits.requestTimeoutMs,
      connectionsCheckingInterval: limits.checkIntervalMs,
      keepAliveTimeout: limits.keepAliveTimeoutMs,
      noDelay: true,
    });
  } catch (cause) {
    throw new WebhookError('CERTIFICATE_UNUSABLE', 'the key and certificate of the server cannot be used', {
      cause,
      hint: 'remove server.pem from the state folder: the next start creates a new one',
    });
  }
  server.maxConnections = limits.maxConnections;
  server.setTimeout(limits.idleTimeoutMs);
  return server;
}

/** Replaces the certificate and the clients' CAs for new connections. */
export function replaceCertificate(server: Server, { key, cert, clients }: TlsIdentity): void {
  server.setSecureContext({ key, cert, ...(clients && { ca: clients.ca }), minVersion: MIN_VERSION });
}

/**
 * Opens the port and resolves with its number. The host `::` takes IPv6 and IPv4, or IPv4 alone on a machine without IPv6.
 * Rejects with {WebhookError} LISTEN_FAILED
 */
export function listen(server: NetServer, host: string, port: number, flag = '--listen'): Promise<number> {
  return new Promise((resolve, reject) => {
    const onError = (cause: NodeJS.ErrnoException): void => {
      if (host === '::' && NO_IPV6.includes(cause.code))
        return void resolve(listen(server, '0.0.0.0', port, flag));
      const address = `${host.includes(':') ? `[${host}]` : host}:${port}`;
      const message = `cannot listen on ${JSON.stringify(address)}: ${cause.code ?? cause.message}`;
      reject(
        new WebhookError('LISTEN_FAILED', message, { hint: `choose a free HOST:PORT with ${flag}`, cause }),
      );
    };
    server.once('error', onError);
    server.listen({ host, port }, () => {
      server.off('error', onError);
      const address: AddressInfo | string | null = server.address();
      resolve(typeof address === 'object' && address !== null ? address.port : port);
    });
  });
}
