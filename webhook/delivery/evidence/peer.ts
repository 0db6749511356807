// SPDX-License-Identifier: Apache-2.0
// Asks the server of another cluster. That server first proves the key that the Project pins, and this one signs its requests.
import { createPublicKey } from 'node:crypto';
import { AttestError } from '../../../attest/error.ts';
import { bodyDigest, READ_VALID_MS, signServerRequest } from '../../../attest/requests/index.ts';
import type { Signer } from '../../../attest/sign/key.ts';
import { errorField } from '../../../base/error.ts';
import type { ServerSettings } from '../../../engine/config/server.ts';
import { askServer, type EvidenceReader } from '../../../project/process/exchange.ts';
import { type Connection, type ServerRequest, socketErrorOf } from '../../../project/server/connection.ts';
import { provenConnection } from '../../../project/server/proof.ts';

export interface Peer {
  /** Rejects with {AttestError} SERVER_* | KMS_* */
  readonly read: EvidenceReader;
  close(): void;
}

const MOST_HEADERS = 1_000;

export function openPeer(
  { url, ca, key, cluster }: ServerSettings,
  signer: Pick<Signer, 'sign'>,
  now: () => Date,
): Peer {
  const serverKey = createPublicKey(key).export({ format: 'der', type: 'spki' });
  /** A poll repeats its body, and so reuses its signature. A key in a KMS is then rarely needed. */
  const headers = new Map<string, { readonly header: string; readonly atMs: number }>();
  let current: Promise<Connection> | undefined;

  async function connect(): Promise<Connection> {
    if (url === undefined)
      throw new AttestError(
        'SERVER_UNAVAILABLE',
        `the server of cluster ${JSON.stringify(cluster ?? '')} has no url in the Project, so other servers cannot reach it`,
        {
          hint: 'run countersign install --url URL in that cluster, and then countersign install in this one',
        },
      );
    const hint = 'check the network between the clusters, and server.url in the Project';
    return (await provenConnection({ url: new URL(url), ca, hint }, key)).connection;
  }

  async function headerOf({ path, body }: ServerRequest): Promise<string> {
    const [digest, time] = [bodyDigest(body), now()];
    const known = headers.get(digest);
    if (known !== undefined && Math.abs(time.getTime() - known.atMs) < READ_VALID_MS / 2) return known.header;
    const header = await signServerRequest({ serverKey, path, now: time }, body, signer);
    if (headers.size >= MOST_HEADERS) headers.clear();
    headers.set(digest, { header, atMs: time.getTime() });
    return header;
  }

  function close(): void {
    current?.then(
      (connection) => connection.close(),
      () => undefined,
    );
    current = undefined;
  }

  /** After a failure of the network the server must prove itself again, because its pod or its CA may have changed. */
  async function attempt(request: ServerRequest): Promise<Uint8Array> {
    current ??= connect();
    const used = current;
    used.catch(() => current === used && close());
    return (await used).send(request, await headerOf(request)).catch((error: unknown) => {
      if (current === used && socketErrorOf(error) !== undefined) close();
      throw error;
    });
  }

  // The other side may have closed an idle connection.
  const send = (request: ServerRequest): Promise<Uint8Array> =>
    attempt(request).catch((error: unknown) => {
      if (errorField(socketErrorOf(error), 'code') === undefined) throw error;
      return attempt(request);
    });

  return { read: (questions) => askServer(questions, send), close };
}
