// SPDX-License-Identifier: Apache-2.0
// One server on loopback for all notifications. The path of a message tells its receiver.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { Webhook } from 'standardwebhooks';
import { freePort } from '../process.ts';

export interface Message {
  readonly path: string;
  readonly body: string;
  /** Whether it has the signature of Standard Webhooks for the secret. */
  readonly isSigned: boolean;
}

export interface Receiver {
  /** The variables that the template's files name. */
  readonly env: Readonly<Record<string, string>>;
  readonly messages: readonly Message[];
  close(): void;
}

export async function startReceiver(): Promise<Receiver> {
  const secret = `whsec_${randomBytes(32).toString('base64')}`;
  const messages: Message[] = [];
  const server = createServer(async (request, response) => {
    const body = await text(request).catch(() => undefined);
    if (body === undefined) return;
    const header = (name: string): string => String(request.headers[`webhook-${name}`]);
    // The library's `verify` would compare the timestamp with the real time.
    const signature = new Webhook(secret).sign(
      header('id'),
      new Date(Number(header('timestamp')) * 1000),
      body,
    );
    messages.push({ path: request.url ?? '', body, isSigned: header('signature') === signature });
    response.end('ok');
  });
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const addresses = ['OPS', 'LOG', 'PAY_CHAT', 'SHOP_CHAT'].map((name) => [
    `COUNTERSIGN_NOTIFY_${name}`,
    `http://127.0.0.1:${port}/${name}`,
  ]);
  return {
    env: { ...Object.fromEntries(addresses), COUNTERSIGN_NOTIFY_LOG_SECRET: secret },
    messages,
    close: () => void server.close().closeAllConnections(),
  };
}
