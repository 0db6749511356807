// SPDX-License-Identifier: Apache-2.0
// A TCP proxy on loopback, as the way of one replica to PostgreSQL.
import { connect, createServer, type Socket } from 'node:net';
import { freePort } from '../process.ts';

export interface TcpProxy {
  /** The address of the database through this proxy. */
  readonly url: string;
  /** `cut` resets connections. `silent` keeps them open and passes nothing on, until another mode is set. */
  set(mode: 'open' | 'cut' | 'silent'): void;
  close(): void;
}

export async function startProxy(database: string): Promise<TcpProxy> {
  const url = new URL(database);
  const target = Number(url.port);
  const sockets = new Set<Socket>();
  let mode = 'open';
  const join = (from: Socket, to: Socket): void => {
    sockets.add(from);
    from.on('data', (bytes) => to.write(bytes));
    from.on('error', () => undefined);
    from.on('close', () => {
      sockets.delete(from);
      to.destroy();
    });
    if (mode === 'silent') from.pause();
  };
  const server = createServer((client) => {
    if (mode === 'cut') return void client.resetAndDestroy();
    const upstream = connect(target, '127.0.0.1');
    join(client, upstream);
    join(upstream, client);
  });
  url.port = String(await freePort());
  await new Promise<void>((resolve) => server.listen(Number(url.port), '127.0.0.1', resolve));
  const set: TcpProxy['set'] = (next) => {
    mode = next;
    for (const socket of sockets)
      if (next === 'cut') socket.destroy();
      else if (next === 'silent') socket.pause();
      else socket.resume();
  };
  return {
    url: url.href,
    set,
    close: () => {
      set('cut');
      server.close();
    },
  };
}
