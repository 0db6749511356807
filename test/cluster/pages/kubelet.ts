// SPDX-License-Identifier: Apache-2.0
// A stand-in for the one route of a kubelet that the API server reads logs from. No container runs in this suite.
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { type Access, must } from '../api.ts';

export const NODE = 'node-1';

export interface Kubelet {
  /** Adds a line to the log of every container. */
  write(text: string): void;
  /** The number of open requests that follow a log. */
  followers(): number;
  close(): void;
}

/** Starts the kubelet on loopback, and adds its node. It borrows the certificate in the folder of the control plane. */
export async function startKubelet(access: Access, planeDirectory: string): Promise<Kubelet> {
  const [cert, key] = ['crt', 'key'].map((ending) =>
    readFileSync(join(planeDirectory, 'certificates', `apiserver.${ending}`)),
  );
  const lines: string[] = [];
  const followers = new Set<ServerResponse>();
  const stamped = (text: string): string =>
    `${new Date().toISOString().replace('Z', `${String(lines.length).padStart(6, '0')}Z`)} ${text}\n`;
  const server = createServer({ cert, key }, (request, response) => {
    const { pathname, searchParams: query } = new URL(request.url ?? '', 'https://kubelet');
    if (query.get('previous') === 'true') return void response.end(stamped(`the end of ${pathname}`));
    const since = Date.parse(query.get('sinceTime') ?? '') || 0;
    const kept = lines.filter((line) => Date.parse(line.split(' ')[0] ?? '') >= since);
    response.writeHead(200).flushHeaders();
    response.write(kept.slice(-Number(query.get('tailLines') ?? kept.length)).join(''));
    if (query.get('follow') !== 'true') return void response.end();
    followers.add(response);
    response.on('close', () => followers.delete(response));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  const status = {
    addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
    daemonEndpoints: { kubeletEndpoint: { Port: typeof address === 'object' ? address?.port : 0 } },
  };
  await must(access, 'POST', '/api/v1/nodes', { metadata: { name: NODE }, status });
  return {
    write(text) {
      const line = stamped(text);
      lines.push(line);
      for (const response of followers) response.write(line);
    },
    followers: () => followers.size,
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
}
