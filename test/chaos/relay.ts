// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { freePort } from '../cluster/process.ts';

/** Passes TCP connections from one loopback port to another. */
export interface Relay {
  readonly port: number;
  /** `cut` resets all connections and refuses new ones. `silent` holds all bytes back, as a network that drops packets. */
  readonly set: (state: 'open' | 'cut' | 'silent') => void;
  /** The target port that got the latest bytes. */
  readonly lastUsed: () => number | undefined;
  readonly close: () => void;
}

/** Starts a relay. `target` chooses the port for each new connection; without a port, the connection is reset. */
export async function startRelay(target: () => number | undefined): Promise<Relay> {
  const sockets = new Set<Socket>();
  let state: Parameters<Relay['set']>[0] = 'open';
  let lastUsed: number | undefined;
  const pass = (from: Socket, to: Socket): void => {
    sockets.add(from);
    from.on('data', (chunk) => to.write(chunk));
    from.on('end', () => to.end());
    from.on('error', () => to.destroy());
    from.on('close', () => sockets.delete(from));
    if (state === 'silent') from.pause();
  };
  const server = createServer({ noDelay: true }, (client) => {
    const port = state === 'cut' ? undefined : target();
    if (port === undefined) return void client.resetAndDestroy();
    const upstream = connect({ host: '127.0.0.1', port, noDelay: true });
    pass(client, upstream);
    pass(upstream, client);
    client.on('data', () => {
      lastUsed = port;
    });
  });
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const set: Relay['set'] = (next) => {
    state = next;
    for (const socket of sockets) {
      if (state === 'cut') socket.destroy();
      else if (state === 'silent') socket.pause();
      else socket.resume();
    }
  };
  const close = (): void => {
    set('cut');
    server.close();
  };
  return { port, set, close, lastUsed: () => lastUsed };
}
