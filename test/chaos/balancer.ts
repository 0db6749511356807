// SPDX-License-Identifier: Apache-2.0
import { request } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { startRelay } from './relay.ts';

/** Stands in for a Service and for the readiness probes of its pods. */
export interface Balancer {
  readonly port: number;
  /** The ports of the replicas that get new connections. */
  readonly ready: () => readonly number[];
  /** The index of the replica that got the latest request. */
  readonly lastUsed: () => number;
  readonly close: () => void;
}

const PROBE = { periodMs: 2000, timeoutMs: 2000, failureThreshold: 2 };

/** Sends each new connection to the next ready replica. As with kube-proxy, an open connection stays with a replica that is no longer ready. */
export async function startBalancer(ports: readonly number[]): Promise<Balancer> {
  const failures = new Map(ports.map((port) => [port, PROBE.failureThreshold]));
  const ready = (): number[] =>
    [...failures].filter(([, count]) => count < PROBE.failureThreshold).map(([port]) => port);
  let turn = 0;
  let isOpen = true;
  const relay = await startRelay(() => ready()[turn++ % ready().length]);
  const keepProbing = async (port: number): Promise<void> => {
    while (isOpen) {
      const [isReady] = await Promise.all([probe(port), sleep(PROBE.periodMs)]);
      failures.set(port, isReady ? 0 : (failures.get(port) ?? 0) + 1);
    }
  };
  for (const port of ports) void keepProbing(port);
  const close = (): void => {
    isOpen = false;
    relay.close();
  };
  return {
    port: relay.port,
    ready,
    close,
    lastUsed: () => Math.max(0, ports.indexOf(relay.lastUsed() ?? 0)),
  };
}

function probe(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    // A kubelet does not verify the certificate either.
    const options = { host: '127.0.0.1', port, path: '/readyz', agent: false, rejectUnauthorized: false };
    request({ ...options, signal: AbortSignal.timeout(PROBE.timeoutMs) }, (response) =>
      resolve(response.resume().statusCode === 200),
    )
      .on('error', () => resolve(false))
      .end();
  });
}
