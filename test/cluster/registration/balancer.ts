// SPDX-License-Identifier: Apache-2.0
// Plays the Service before the replicas: passes each TCP connection to the next one in turn.
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { freePort } from '../process.ts';

export interface Balancer {
  readonly url: string;
  /** Sets the ports of the replicas. */
  use(ports: readonly number[]): void;
  /** The number of connections so far. */
  connections(): number;
  /** Ends all connections, and waits until the API server has closed its side. Its next request needs a new handshake. */
  disconnect(): Promise<void>;
  close(): void;
}

export async function startBalancer(): Promise<Balancer> {
  const open = new Map<Socket, Socket>();
  let ports: readonly number[] = [];
  let count = 0;
  const server = createServer({ noDelay: true }, (client) => {
    const port = ports[count++ % ports.length];
    if (port === undefined) return void client.destroy();
    const replica = connect({ port, host: '127.0.0.1', noDelay: true });
    open.set(client, replica);
    client.on('error', () => undefined).on('close', () => open.delete(client) && replica.destroy());
    replica.on('error', () => client.destroy());
    client.pipe(replica).pipe(client);
  });
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const end = ([client, replica]: readonly [Socket, Socket]): Promise<unknown> =>
    new Promise((resolve) => {
      replica.unpipe(client);
      client.unpipe(replica).on('close', resolve).resume().end();
    });
  return {
    url: `https://127.0.0.1:${port}`,
    use: (given) => {
      ports = given;
    },
    connections: () => count,
    disconnect: async () => void (await Promise.all([...open].map(end))),
    close: () => {
      server.close();
      for (const client of open.keys()) client.destroy();
    },
  };
}
