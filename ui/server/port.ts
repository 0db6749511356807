// SPDX-License-Identifier: Apache-2.0
// Opens the HTTP or HTTPS port of the web UI, with its limits, and reloads its certificate when the files change.
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { createSecureContext } from 'node:tls';
import type { MessagePort } from 'node:worker_threads';
import { whyOf } from '../../base/error.ts';
import { WebhookError } from '../../webhook/error.ts';
import { DEFAULT_LIMITS } from '../../webhook/http/limits.ts';
import { failureEvent, type Log } from '../../webhook/observability/log.ts';
import {
  httpsServer,
  listen,
  replaceCertificate,
  type TlsIdentity,
} from '../../webhook/server/connections/https.ts';
import { streamOver } from '../../webhook/server/connections/relay.ts';
import type { Exposure } from './exposure.ts';

/** The web UI shares the file descriptors of the process with the webhook, so it gets far fewer connections. */
const LIMITS = { ...DEFAULT_LIMITS, maxConnections: 600, maxHeaderBytes: 64 * 1024 };
const RELOAD_MS = 10_000;

export interface Port {
  readonly server: Server;
  readonly number: number;
  /** The certificate in use (PEM). Undefined without TLS. */
  certificate(): string | undefined;
  useCertificate(tls: TlsIdentity): void;
  /** Serves a request that the webhook forwards, like a connection that is already decrypted. */
  accept(channel: MessagePort): void;
  close(): void;
}

/** @param own the certificate of the webhook, if the web UI uses it. Rejects with {WebhookError} CERTIFICATE_UNUSABLE | LISTEN_FAILED */
export async function openPort(
  exposure: Exposure,
  own: TlsIdentity | undefined,
  log: Log,
  reloadMs = RELOAD_MS,
): Promise<Port> {
  const { certificate: files } = exposure;
  let current = files === undefined ? own : readIdentity(files);
  const secure = current && httpsServer(current, LIMITS);
  const server = secure ?? plainServer();
  const number = await listen(server, exposure.host, exposure.port, '--ui-listen');
  server.on('error', (error) => log(failureEvent(error, { about: 'ui' })));
  const useCertificate = (tls: TlsIdentity): void => {
    if (secure === undefined || tls.cert === current?.cert) return;
    replaceCertificate(secure, tls);
    current = tls;
    log({ level: 'info', event: 'ui', message: 'the web UI uses a new certificate' });
  };
  let lastLogged = '';
  const reload = (): void => {
    try {
      if (files !== undefined) useCertificate(readIdentity(files));
      lastLogged = '';
    } catch (error) {
      const event = failureEvent(error, { about: 'ui', lastGoodKept: true });
      if (event['message'] !== lastLogged) log(event);
      lastLogged = String(event['message']);
    }
  };
  const reloading = setInterval(reload, reloadMs).unref();
  return {
    server,
    number,
    certificate: () => current?.cert,
    useCertificate,
    accept(channel) {
      const stream = streamOver(channel);
      channel.once('close', () => stream.destroy());
      server.emit(secure === undefined ? 'connection' : 'secureConnection', stream);
    },
    close() {
      clearInterval(reloading);
      server.close();
      server.closeAllConnections();
    },
  };
}

function plainServer(): Server {
  const server = createServer({
    maxHeaderSize: LIMITS.maxHeaderBytes,
    headersTimeout: LIMITS.headersTimeoutMs,
    requestTimeout: LIMITS.requestTimeoutMs,
    connectionsCheckingInterval: LIMITS.checkIntervalMs,
    keepAliveTimeout: LIMITS.keepAliveTimeoutMs,
  });
  server.maxConnections = LIMITS.maxConnections;
  return server.setTimeout(LIMITS.idleTimeoutMs);
}

function readIdentity(files: NonNullable<Exposure['certificate']>): TlsIdentity {
  try {
    const tls = { cert: readFileSync(files.cert, 'utf8'), key: readFileSync(files.key, 'utf8') };
    if (tls.cert === '' || tls.key === '') throw new Error('a file is empty');
    createSecureContext(tls);
    return tls;
  } catch (cause) {
    const names = `${JSON.stringify(files.cert)} and ${JSON.stringify(files.key)}`;
    throw new WebhookError('CERTIFICATE_UNUSABLE', `cannot use ${names} for the web UI: ${whyOf(cause)}`, {
      cause,
      hint: 'give --ui-cert a certificate and --ui-key its unencrypted key, both in PEM',
    });
  }
}
