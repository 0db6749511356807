// SPDX-License-Identifier: Apache-2.0
// `serve --client-ca`: lets only a caller with the API server's client certificate send admissions. The handshake asks every caller for a
// certificate and accepts those without one, because jobs, probes and Prometheus use the same port.
import { X509Certificate } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { WebhookError } from '../../error.ts';
import { refuse } from '../../http/reply.ts';

/** The callers that may send admissions. */
export interface ClientTrust {
  /** The CAs (PEM) that sign their certificates. */
  readonly ca: string;
  /** The common names that such a certificate may have. Empty: every name. */
  readonly names: readonly string[];
}

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** The certificates in a PEM text. Undefined if it has none or a damaged one, because Node would then trust other CAs than intended. */
export function certificatesIn(text: string): string | undefined {
  const blocks = text.match(PEM) ?? [];
  if (blocks.length === 0 || blocks.length !== text.split('-----BEGIN CERTIFICATE').length - 1)
    return undefined;
  try {
    return blocks.map((block) => new X509Certificate(block).toString()).join('');
  } catch {
    return undefined;
  }
}

/** After this time a connection is closed with its next answer, so that a removed CA or an expired certificate stops counting. */
const PROOF_MS = 60_000;
const HINT =
  'only the API server may send admissions: give it its certificate as docs/guides/webhook.md#require-the-api-servers-certificate shows';

/**
 * Returns a function that says whether an admission may be read. If not, the function has answered with HTTP 401 and called `refused`.
 * @param trust undefined if every caller may send admissions
 */
export function openClientGuard(
  trust: Pick<ClientTrust, 'names'> | undefined,
  refused: (error: unknown) => void,
  nowMs = (): number => performance.now(),
): (request: IncomingMessage, response: ServerResponse) => boolean {
  if (trust === undefined) return () => true;
  // Reading a certificate takes longer than a whole admission, so it happens once for each connection.
  const checked = new WeakMap<Socket, { readonly fault: string | undefined; readonly atMs: number }>();
  return (request, response) => {
    const { socket } = request;
    const result = checked.get(socket) ?? { fault: certificateFault(socket, trust.names), atMs: nowMs() };
    checked.set(socket, result);
    if (nowMs() - result.atMs > PROOF_MS) response.setHeader('connection', 'close');
    if (result.fault === undefined) return true;
    const error = new WebhookError('CALLER_REFUSED', result.fault, { hint: HINT });
    refused(error);
    refuse(request, response, error);
    return false;
  };
}

/** Why the caller of a connection may not send admissions. */
function certificateFault(socket: Socket, names: readonly string[]): string | undefined {
  // `authorized` alone is not enough: Node also sets it for a resumed session that never had a certificate.
  if (!(socket instanceof TLSSocket) || socket.getPeerX509Certificate() === undefined)
    return 'the caller sent no client certificate';
  if (!socket.authorized)
    return `the client certificate does not verify against --client-ca: ${socket.authorizationError}`;
  // A certificate with several common names gives a list here, which equals no name.
  const name: unknown = socket.getPeerCertificate().subject?.CN;
  return names.length === 0 || names.some((one) => one === name)
    ? undefined
    : `the client certificate is for ${JSON.stringify(name ?? '')}, which no --client-name lists`;
}
