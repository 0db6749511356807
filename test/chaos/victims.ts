// SPDX-License-Identifier: Apache-2.0
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Postgres } from '../cluster/postgres.ts';
import type { Running } from '../cluster/process.ts';

/** A program that can be harmed. */
export interface Victim {
  readonly signal: (signal: 'SIGSTOP' | 'SIGCONT') => void;
  /** Ends the program with SIGKILL. It stays down until `revive`. */
  readonly kill: () => Promise<void>;
  readonly revive: () => Promise<void>;
}

/** Starts a program again when it ends by itself, as a kubelet does. `ended` is told about each such end. */
export function supervise(
  first: Running,
  ended: (running: Running) => void,
): Victim & { readonly pid: () => number } {
  let running = first;
  let isWanted = true;
  setInterval(() => {
    if (!isWanted || running.ended() === undefined) return;
    ended(running);
    running = running.again();
  }, 1000).unref();
  return {
    pid: () => running.pid,
    signal: (signal) => running.signal(signal),
    kill: async () => {
      isWanted = false;
      await running.stop('SIGKILL');
    },
    revive: async () => {
      running = running.again();
      isWanted = true;
    },
  };
}

/** PostgreSQL with all its processes. Each of them has a process group of its own, so they are found by their parent. */
export function postgresVictim(postgres: Postgres): Victim {
  const signal = (name: NodeJS.Signals): void => {
    const pid = postgres.pid();
    for (const one of pid === undefined ? [] : [pid, ...childrenOf(pid)]) {
      try {
        process.kill(one, name);
      } catch {
        // The process of a connection has ended meanwhile.
      }
    }
  };
  // A stopped server would outlive this process, because it could not act on the signal that ends it.
  process.on('exit', () => signal('SIGCONT'));
  return {
    signal,
    kill: async () => {
      signal('SIGSTOP');
      signal('SIGKILL');
      await postgres.crash();
    },
    // PostgreSQL refuses to start while the system still knows a process of its last run.
    revive: () => postgres.start().catch(() => sleep(2000).then(() => postgres.start())),
  };
}

function childrenOf(parent: number): number[] {
  const parentOf = (pid: string): number | undefined => {
    try {
      return Number(/^PPid:\s+(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
    } catch {
      return undefined;
    }
  };
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name) && parentOf(name) === parent)
    .map(Number);
}
