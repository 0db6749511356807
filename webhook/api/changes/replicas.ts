// SPDX-License-Identifier: Apache-2.0
// Makes every replica read a new request, statement or release within a moment, and says when all have.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { openReplicaTable, type ReplicaTable } from '../../../attest/ledger/postgres/replicas.ts';
import { oneAtATime, repeat, sharedRuns } from '../../../base/async.ts';

export interface Replicas {
  /** Tells the other replicas that something was stored. */
  announce(): Promise<void>;
  /** Reads what was stored until now. */
  catchUp(): Promise<void>;
  /** Whether every replica reads, within some seconds, all that was announced until now. */
  haveAllRead(): Promise<boolean>;
  /** Runs `work` while no other call on any replica does. */
  alone<T>(work: () => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

export interface ReplicasOptions {
  /** The shared database. Undefined for a single server. */
  readonly url: string | undefined;
  readonly read: () => Promise<void>;
  /** Whether the Project takes requests. Without them, the database is left alone. */
  readonly isNeeded: () => boolean;
  readonly failed: (error: unknown) => void;
}

const LOOK_MS = 200;
const REPORT_MS = 2_000;
/** Longer than a silent replica counts as living. */
const PATIENCE_MS = 12_000;

export function openReplicas({ url, read, isNeeded, failed }: ReplicasOptions): Replicas {
  const inTurn = oneAtATime();
  const table = url === undefined ? singleServer() : openReplicaTable(url, randomUUID());
  let known = -1;
  const catchUp = sharedRuns(async () => {
    const { news } = await table.look();
    if (news === known) return;
    await read();
    known = news;
    await table.report(known);
  });
  const every = (ms: number, work: () => Promise<void>): (() => void) =>
    repeat(0, async () => {
      if (isNeeded()) await work().catch(failed);
      return ms;
    });
  // A replica that is busy reading must still count as living.
  const stops =
    url === undefined ? [] : [every(LOOK_MS, catchUp), every(REPORT_MS, () => table.report(known))];
  return {
    announce: table.announce,
    catchUp,
    haveAllRead: async () => {
      const { news } = await table.look();
      await catchUp();
      for (const end = performance.now() + PATIENCE_MS; performance.now() < end; await sleep(50))
        if ((await table.look()).known >= news) return true;
      return false;
    },
    alone: (work) => inTurn(() => table.alone(work)),
    close: () => {
      for (const stop of stops) stop();
      return table.close();
    },
  };
}

/** The table of a server without a database. */
function singleServer(): ReplicaTable {
  const state = { news: 0, known: 0 };
  return {
    announce: async () => void state.news++,
    look: async () => ({ ...state }),
    report: async (known) => void Object.assign(state, { known }),
    alone: (work) => work(),
    close: async () => undefined,
  };
}
