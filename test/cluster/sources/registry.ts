// SPDX-License-Identifier: Apache-2.0
// The real registry behind a relay on loopback. The relay can be switched off, or can damage a blob, while the registry keeps its content.
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { join } from 'node:path';
import { PATIENCE } from '../healing/scene.ts';
import { freePort, start, waitFor } from '../process.ts';

export interface Registry {
  /** `localhost:PORT` of the relay. */
  readonly host: string;
  /** While true, every connection is cut. */
  isDown: boolean;
  /** The digests (hex) of the blobs that are served with other bytes. */
  readonly damaged: Set<string>;
  /** Sends a request to the registry itself. The path is below `/v2/`. */
  direct(path: string, init?: RequestInit): Promise<Response>;
  stop(): Promise<unknown>;
}

export async function startRegistry(program: string, directory: string): Promise<Registry> {
  const [port, relayPort] = [await freePort(), await freePort()];
  const running = start({
    name: 'registry',
    program,
    args: ['-port', `${port}`],
    log: join(directory, 'registry.log'),
  });
  const relay = createServer((asked, answer) => {
    if (registry.isDown) return void asked.socket.destroy();
    const { method, url: path = '', headers } = asked;
    if (method === 'GET' && registry.damaged.has(path.split('/blobs/sha256:')[1] ?? ''))
      return void answer.end('other bytes');
    const passed = request({ host: '127.0.0.1', port, method, path, headers }, (given) =>
      given.pipe(answer.writeHead(given.statusCode ?? 502, given.headers)),
    );
    asked.pipe(passed.on('error', () => answer.destroy()));
  });
  const registry: Registry = {
    host: `localhost:${relayPort}`,
    isDown: false,
    damaged: new Set(),
    direct: (path, init) => fetch(`http://127.0.0.1:${port}/v2/${path}`, init),
    stop: () => {
      relay.close().closeAllConnections();
      return running.stop('SIGKILL');
    },
  };
  await once(relay.listen(relayPort, '127.0.0.1'), 'listening');
  await waitFor('the registry answers', () => registry.direct('').catch(() => undefined), {
    ...PATIENCE,
    running,
  });
  return registry;
}
