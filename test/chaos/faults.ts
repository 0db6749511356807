// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { call } from '../cluster/api.ts';
import { setAlive } from '../cluster/nodes.ts';
import { waitFor } from '../cluster/process.ts';
import type { Fault } from './plan.ts';
import type { Victim } from './victims.ts';
import type { World } from './world.ts';

const PATIENCE = { patienceMs: 180_000 };

/** A starved program runs for 20 ms of every 400 ms, as under a CPU limit of 5 %. */
const STARVING = { runMs: 20, stopMs: 380 };

/**
 * Causes a fault, and returns when the fault has ended. For etcd, the API server and PostgreSQL, the fault lasts until they answer
 * again. For all other programs it ends when the process runs, so the time that a replica needs to start is not excused.
 */
export async function inflict(world: World, fault: Fault): Promise<void> {
  const { part, harm, node } = fault;
  const ms = fault.seconds * 1000;
  if (part === 'node') return loseNode(world, node, ms);
  const used = world.balancer.lastUsed();
  const replicas = part === 'replica' ? world.replicas.slice(used, used + 1) : world.replicas;
  if (harm === 'kill' || harm === 'pause' || harm === 'starve') {
    const victims = part === 'replica' || part === 'webhook' ? replicas : [world.victims[part]];
    await Promise.all(victims.map((victim) => PROCESS_HARMS[harm](victim, ms)));
    if (part === 'etcd' || part === 'kube-apiserver') await waitForApiServer(world);
    return;
  }
  for (const { fillDisk, database } of replicas) {
    const free = harm === 'fill the disk of' ? fillDisk() : undefined;
    if (free === undefined) database.set(harm === 'cut the database from' ? 'cut' : 'silent');
    await sleep(ms);
    free?.();
    database.set('open');
  }
}

const PROCESS_HARMS = {
  async kill(victim: Victim, ms: number): Promise<void> {
    await victim.kill();
    await sleep(ms);
    await victim.revive();
  },
  async pause(victim: Victim, ms: number): Promise<void> {
    victim.signal('SIGSTOP');
    await sleep(ms);
    victim.signal('SIGCONT');
  },
  async starve(victim: Victim, ms: number): Promise<void> {
    for (const end = performance.now() + ms; performance.now() < end; await sleep(STARVING.runMs))
      await PROCESS_HARMS.pause(victim, STARVING.stopMs);
  },
};

async function loseNode({ cluster }: World, name: string, ms: number): Promise<void> {
  // The other fault of the round may have taken the API server away.
  const set = (isAlive: boolean): Promise<true> =>
    waitFor(
      `${name} is switched`,
      () =>
        setAlive(cluster.access, name, isAlive).then(
          () => true as const,
          () => undefined,
        ),
      PATIENCE,
    );
  await set(false);
  await sleep(ms);
  await set(true);
}

async function waitForApiServer({ cluster }: World): Promise<void> {
  const isReady = (): Promise<true | undefined> =>
    call(cluster.access, 'GET', '/readyz').then(
      ({ status }) => status === 200 || undefined,
      () => undefined,
    );
  await waitFor('kube-apiserver is ready again', isReady, PATIENCE);
}
